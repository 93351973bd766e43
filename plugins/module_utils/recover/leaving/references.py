# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What names a node in the configuration of its cluster, and would do so for ever."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ...api.connection import Api
from ...backups.replication.copies import staying
from ...core import wording
from ...core.findings import Finding
from ...core.repeated import Repeated
from ...definitions.kinds import parse_property_string
from ...view.cluster import ClusterView
from ...view.ha import find_pinned_guest
from ...view.replication import JOBS


@dataclass(frozen=True)
class Edit:
    """A call that takes the node out of C(item)."""

    item: str
    method: str
    path: str
    params: Mapping[str, Any] = field(default_factory=dict)

    def carry_out(self, api: Api) -> None:
        getattr(api, self.method)(self.path, **self.params)

    def summary(self) -> dict[str, Any]:
        return wording.item({"put": "update", "delete": "delete"}[self.method], self.item)


def find(api: Api, node: str, places: Mapping[int, str], *, drops_storages: bool = False) -> Iterator[Edit | Finding]:
    """A finding where only the user knows what should be there instead, such as where nothing would be left.

    C(places): by VMID, the node that each guest will be on.
    """
    yield from _storages(api, node, drops_storages)
    yield from _placement(api, node, places)
    yield from _mappings(api, node)
    yield from _networks(api, node)
    for job in api.get("/cluster/backup"):
        if job.get("node") == node:
            yield Finding("", f"the backup job {job['id']} only runs on {node}", "Change or remove it first")
    yield from _replication(api, node, places)


def _replication(api: Api, node: str, places: Mapping[int, str]) -> Iterator[Edit | Finding]:
    """No replica is deleted: those on the node are lost with it, and those of its guests are the last copies."""
    view = ClusterView(api)
    for job in view.replication.jobs:
        # a job to a third node goes on: Proxmox corrects its source (PVE/ReplicationState.pm, job_status)
        pointless = job.source == node and places.get(job.vmid) in (None, job.target)
        if job.target != node and not pointless:
            continue
        yield Edit(f"replication job {job.id}", "delete", f"{JOBS}/{job.id}", {"force": True})
        if job.vmid not in places and (volumes := view.replication.find_replica_volumes(job.target, job.vmid)):
            yield staying(view, job.target, volumes, f"it is the last copy of guest {job.vmid}")


def _storages(api: Api, node: str, drops_own: bool) -> Iterator[Edit | Finding]:
    for name, storage in ClusterView(api).storages.by_name.items():
        if drops_own and storage.nodes == [node] and not storage.is_shared:
            yield Edit(f"storage {name}", "delete", f"/storage/{name}")
        else:
            yield from _shorter(f"storage {name}", f"/storage/{name}", storage.nodes, node, {})


def _placement(api: Api, node: str, places: Mapping[int, str]) -> Iterator[Edit | Finding]:
    """Rules replace the groups of Proxmox VE 8."""
    if api.client.version[0] >= 9:
        kind, rows = "rule", api.get("/cluster/ha/rules")
    else:
        kind, rows = "group", api.get("/cluster/ha/groups")
    for row in rows:
        item, path, names = f"HA {kind} {row[kind]}", f"/cluster/ha/{kind}s/{row[kind]}", _words(row.get("nodes"))
        more = {"type": row["type"]} if kind == "rule" else {}
        sid = find_pinned_guest(row[kind])
        place = places.get(int(sid.partition(":")[2]), node) if sid else node
        if sid and node in names and place not in names:
            yield Edit(item, "put", path, {"nodes": place, **more})
        elif sid and names == [node]:
            yield Edit(item, "delete", path)
        else:
            yield from _shorter(item, path, names, node, more)


def _mappings(api: Api, node: str) -> Iterator[Edit | Finding]:
    for kind in ("pci", "usb", "dir"):
        for row in api.get(f"/cluster/mapping/{kind}"):
            left = [one for one in row["map"] if parse_property_string(one, "")["node"] != node]
            item, path = f"{kind} mapping {row['id']}", f"/cluster/mapping/{kind}/{row['id']}"
            if not left:
                yield _only(item, node)
            elif left != row["map"]:
                yield Edit(item, "put", path, {"map": Repeated(left)})


def _networks(api: Api, node: str) -> Iterator[Finding]:
    """A change would only be staged, and applied together with those of others."""
    for kind in ("zone", "controller"):
        for row in api.get(f"/cluster/sdn/{kind}s"):
            if any(node in _words(row.get(key)) for key in ("nodes", "exitnodes", "exitnodes-primary", "node")):
                hint = "Change it afterwards, in the inventory if it is there"
                yield Finding("", f"the SDN {kind} {row[kind]} names {node}", hint, warning=True)
    for row in api.get("/cluster/sdn/fabrics/all")["nodes"] if api.client.version >= (9, 0) else ():
        if row["node_id"] == node:
            hint = "Remove it from there afterwards, in the inventory if it is there"
            yield Finding("", f"the SDN fabric {row['fabric_id']} names {node}", hint, warning=True)


def _words(text: Any) -> list[str]:
    return [word for word in str(text or "").split(",") if word]


def _shorter(
    item: str, path: str, names: Iterable[str], node: str, more: Mapping[str, Any]
) -> Iterator[Edit | Finding]:
    """C(names): nodes, maybe with a priority."""
    present = list(names)
    left = [name for name in present if name.partition(":")[0] != node]
    if left and left != present:
        yield Edit(item, "put", path, {"nodes": ",".join(left), **more})
    elif present and not left:
        yield _only(item, node)


def _only(item: str, node: str) -> Finding:
    return Finding("", f"the {item} only names {node}", "Change or remove it first")
