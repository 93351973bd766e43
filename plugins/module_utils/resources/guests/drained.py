# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the modules C(vm) and C(container) from putting guests on a node in maintenance, and from starting locked ones."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any

from ...api import guest_locks
from ...api.connection import Api
from ...core.changes import Change, Wanted
from ...core.findings import Finding
from ...core.kinds import read_bool
from ...lease.away import HOME_TAG
from . import located
from .migration import storages_of
from .placement import Placement


class DrainedNodes:
    """The cluster is only asked when a guest is about to be created or started."""

    def __init__(self, api: Api) -> None:
        self._api = api
        # the VMID of each guest that is not started, with the reason
        self.warnings: list[tuple[str, str]] = []

    @cached_property
    def reasons(self) -> dict[str, str]:
        return located.drained(self._api)

    def without_start(self, item: Wanted, row: Mapping[str, Any] | None) -> Wanted:
        """C(row): the guest, if it exists."""
        enforced = item.values.get("running") and "running" not in (item.values.get("create_only") or ())
        if not enforced or row is None or row["running"] or row.get("template"):
            return item
        if row["lock"] in guest_locks.RESTARTING:
            reason = f"it is locked ({row['lock']})"
        elif row["location"] in self.reasons:
            reason = self.reasons[row["location"]]
        else:
            return item
        self.warnings.append((item.key, reason))
        return replace(item, values={**item.values, "running": None})

    def divert_clones(self, new: Iterable[Change], rows: Sequence[located.Row]) -> Iterator[Finding]:
        """Fills in a node for clones of a guest on a node in maintenance. That requires shared storages.

        C(rows): the answer of C(/cluster/resources).
        """
        shared = {row["storage"] for row in rows if row["type"] == "storage" and read_bool(row.get("shared", 0))}
        sources = {row["vmid"]: row for row in rows if "vmid" in row and row["node"] in self.reasons}
        placement = Placement(rows, self.reasons)
        for change in new:
            values = change.goal.values
            source = sources.get(values.get("clone"))
            if source is None or values.get("node"):
                continue
            config = self._api.get(f"{located.path(source)}/config")
            storages, memory = storages_of(config.items()), int(source.get("maxmem") or 0)
            if values.get("storage") and (values.get("full") or not read_bool(config.get("template", 0))):
                storages.add(values["storage"])
            if storages <= shared and (chosen := placement.choose(memory, storages, lambda _node: True)):
                values["node"] = chosen
                placement.promise(chosen, memory)
            else:
                problem = f"{self.reasons[source['node']]}, and no other node shares the storages of this clone"
                yield change.finding("clone", problem, "End the maintenance first")


def own_tags(tags: Iterable[str]) -> list[str]:
    """Without those of a maintenance. On a copy of the guest, they would keep their node in maintenance."""
    return [tag for tag in tags if not tag.startswith(HOME_TAG)]
