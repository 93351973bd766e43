# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster-wide list of multipath LUNs (PVE/API2/Multipath.pm). pvestatd applies it on each node."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from ...api.connection import Api
from ...core.effects import INTERRUPTS
from ...core.findings import Finding
from ...definitions.changes import Change
from ...definitions.kinds import INT, SET
from ...definitions.resource import Field, Resource
from ...resources.cluster import Node
from ...resources.versions import on_all_nodes

SINCE = (9, 2, 34)


class MultipathLun(Resource):
    name = "multipath LUN"
    plural = "multipath LUNs"
    module = "multipath_lun"
    removal = "its data stays"
    only_settings = True
    variable = "pve_storage_multipath"
    essentials = {"alias": "alias {}", "nodes": ("on {}", "on all nodes")}
    state_variable = "pve_storage_state"
    since = SINCE
    instead = "node_settings"
    description = ("Manages the LUNs for which Proxmox VE configures multipath on all nodes.",)
    notes = (
        "The nodes apply a change some seconds after the module has ended.",
        "Removing a LUN removes its settings. Its WWID stays in C(/etc/multipath/wwids) of the nodes.",
    )
    examples = """
- name: Enable multipath for two LUNs
  baremetal.proxmox.multipath_lun:
    config:
      - {wwid: 3600144f028f88a0000005037a95d0001, paths_expected: 4, no_path_retry: queue}
      - {wwid: 3600144f028f88a0000005037a95d0002, alias: archive}
"""

    path = "/cluster/multipath/wwid"
    key = Field(
        "wwid",
        "WWID of the LUN. NVMe namespaces need no entry, because the kernel provides multipath for them.",
        pattern=r"(?!eui\.|uuid\.|nvme\.|\d+:-?\d)[A-Za-z0-9][A-Za-z0-9._:-]{0,127}",
        meaning="the WWID of a SCSI LUN",
    )
    fields = (
        Field(
            "alias",
            "Name of the device in C(/dev/mapper).",
            pattern=r"[A-Za-z0-9][A-Za-z0-9._-]{0,63}",
            meaning="at most 64 letters, digits, '.', '-' and '_'",
        ),
        Field("nodes", "Nodes that use the LUN. All nodes if unset.", SET, Node),
        Field(
            "no-path-retry",
            "How to handle I/O when all paths are down: V(queue), V(fail), or fail after this number of retries.",
            pattern=r"queue|fail|\d+",
            meaning="queue, fail or a number",
        ),
        Field(
            "paths-expected",
            "Expected number of paths. With fewer paths, the LUN counts as degraded.",
            INT,
            limits=(1, 2**31),
        ),
    )

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if change.action == "delete":
            yield INTERRUPTS

    def problems(self, api: Api, changes: Sequence[Change]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in (one for one in changes if one.action == "create"):
            yield from on_all_nodes(api, change, "wwid", "cluster-wide multipath", SINCE)
