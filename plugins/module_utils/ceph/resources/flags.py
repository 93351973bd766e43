# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Flags of Ceph's OSD map: PVE/API2/Cluster/Ceph.pm.

A flag exists while it is set. One call changes all flags. Its task continues after an error and then fails as a whole.
C(pause) stands for Ceph's C(pauserd) and C(pausewr).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...core.effects import INTERRUPTS
from ...core.findings import Finding, dotted, listed
from ...definitions.kinds import BOOL
from ...definitions.resource import AtOnce, Field, Item, Resource
from .common import CephResource, other_keys
from .filesystems import CephFs
from .pools import CephPool

FLAGS = (
    "nobackfill",
    "nodeep-scrub",
    "nodown",
    "noin",
    "noout",
    "norebalance",
    "norecover",
    "noscrub",
    "notieragent",
    "noup",
    "pause",
)
# With the version of pve-manager that adds each
NEWER = {"noautoscale": (9, 2, 23)}
KNOWN = (*FLAGS, *NEWER)


class Flag(CephResource, AtOnce):
    name = "Ceph flag"
    plural = "Ceph flags"
    module = "ceph_flags"
    runner = "ceph.resources.common.CephApiModule"
    variable = "pve_ceph_flags"
    essentials = {"value": "set"}
    description = (
        "Sets and clears the cluster-wide OSD flags of Ceph, such as C(noout).",
        "A flag exists while it is set. O(state=merged) only changes the listed flags, O(state=overridden) also clears all"
        " others, and O(state=deleted) clears the listed ones.",
    )
    notes = ("While a flag other than V(noautoscale) is set, Ceph reports the health warning C(OSDMAP_FLAGS).",)
    examples = """
- name: Prevent data movement during maintenance
  baremetal.proxmox.ceph_flags:
    config:
      - name: noout
      - {name: norebalance, value: false}

- name: Clear all flags
  baremetal.proxmox.ceph_flags:
    config: []
    state: overridden
"""

    path = "/cluster/ceph/flags"
    key = Field(
        "name",
        f"Name of the flag, one of {listed(f'V({one})' for one in KNOWN)}. V(pause) stops all reads and writes."
        " V(noautoscale) requires Proxmox VE 9.3.",
        pattern="|".join(KNOWN),
        meaning=f"one of {listed(KNOWN)}",
    )
    fields = (Field("value", "Set or clear the flag.", BOOL, default=True),)
    workers = frozenset({"cephsetflags"})

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        """Flags can block the data movement that changes of pools wait for, so they come last."""
        return {CephPool, CephFs}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        for row in api.get(self.path):
            if row["value"] and row["value"] != "0":
                others = other_keys(row, ("name", "description"), {"value": [1, "1"]})
                others += [] if row["name"] in KNOWN else [f"the flag {row['name']}"]
                yield {"name": row["name"], "value": True, "unsupported": others}

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            if change.key in NEWER and api.client.version < NEWER[change.key]:
                yield change.finding("name", f"requires Proxmox VE {dotted(NEWER[change.key])} or later")

    def gone(self, values: Item) -> bool:
        return values.get("value") is False

    def effects(self, change: Any) -> Iterable[str]:
        return [INTERRUPTS] if change.key == "pause" and change.action != "delete" else []

    def write_all(self, api: Any, changes: Sequence[Any]) -> None:
        api.put(self.path, **{change.key: change.action != "delete" for change in changes})

    def inventory_value(self, items: Sequence[Item]) -> Any:
        return {item["name"]: True for item in items}
