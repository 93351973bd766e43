# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether new guests are really new, whether Proxmox accepts them, and on which nodes they are created."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding, listed
from ...node.machine import Machine
from .. import versions
from ..new_vmids import NewVmids
from . import identity
from .active_storages import HINT, ActiveStorages
from .located import offline
from .needs import GuestNeeds
from .placement import Files, Placement
from .reading import on_offline_node


def namesakes(
    guest: GuestNeeds, api: Api, new: Sequence[Change], guests: Mapping[str, Any], known: Collection[str]
) -> Iterator[Finding]:
    """Guests that were probably meant by an item whose VMID has changed."""
    others = [row for vmid, row in guests.items() if new and row["type"] == guest.type and vmid not in known]
    away = offline(api, others)
    for row in others:
        name = row.get("name")
        if name is None and row in away:
            risk = "so a new one may have the same name"
            problem, general = f"{on_offline_node(guest, row)}, {risk}", f"on the offline node {row['node']}, {risk}"
            yield Finding(f"{guest.module}[{row['vmid']}]", problem, warning=True, general=general)
            continue
        # the list has the name of a new guest only after some seconds
        name = name or api.get(f"/nodes/{row['node']}/{guest.type}/{row['vmid']}/config").get(guest.title)
        for change in (one for one in new if name and one.goal.values.get(guest.title) == name):
            problem = f"the {guest.name} {name} already exists with the VMID {row['vmid']}"
            hint = f"Set vmid: {row['vmid']} to change it, or unique_name: false to create a second one"
            yield change.finding("vmid", problem, hint)


def outside_next_id(api: Api, new: Sequence[Change]) -> Iterator[Finding]:
    limits = NewVmids.read(api, Machine())
    for change in new:
        if objection := limits.objection(int(change.key)):
            hint = "Choose another VMID, or turn enforce off first"
            yield change.finding("vmid", f"the datacenter option next-id {objection}", hint)


def clones_to_older_nodes(api: Api, new: Sequence[Change], rows: Sequence[Mapping[str, Any]]) -> Iterator[Finding]:
    """The node of the source gives a clone its identity. C(rows): the answer of C(/cluster/resources)."""
    online = {row["node"] for row in rows if row["type"] == "node" and row.get("status") == "online"}
    homes = {str(row["vmid"]): row["node"] for row in rows if "vmid" in row}
    for change in new:
        source, target = homes.get(str(change.goal.values.get("clone"))), change.goal.values.get("node")
        if not (source and target and source != target and {source, target} <= online):
            continue
        if versions.of_node(api, source) >= identity.SINCE > (version := versions.of_node(api, target)):
            problem = f"{target} has Proxmox VE {versions.dotted(version)}, which would erase the identity of the clone"
            yield change.finding("node", problem, f"Upgrade {target} first")


def place(
    guest: GuestNeeds, api: Api, new: Sequence[Change], placement: Placement, files: Files, active: ActiveStorages
) -> Iterator[Finding]:
    """Fills in the nodes that the user has left open. Finds guests that are not apart, or for which no memory is left."""

    def is_ready(storages: Collection[str], volumes: Collection[str], node: str) -> bool:
        return not active.lacking(node, storages) and files.all_on(volumes, node)

    # those that have a node come first, so that others can avoid it
    for change in sorted(new, key=lambda one: not one.goal.values.get("node")):
        values = change.goal.values
        memory = int(values.get("memory") or guest.field("memory").default) * 2**20
        partners = [vmid for vmid in values.get("apart_from") or () if vmid in placement.nodes]
        if not values.get("node"):
            if values.get("clone") and not values.get("source"):
                yield from _beside_source(change, placement, memory)
                continue
            volumes = [volume for _place, volume in guest.files(values)]
            storages = _storages(guest, values)
            avoided = {placement.nodes[vmid] for vmid in partners}
            chosen = placement.choose(memory, storages, partial(is_ready, storages, volumes), avoided)
            chosen = chosen or placement.choose(memory, storages, partial(files.all_on, volumes), avoided)
            # without one, the node of this connection has the problems to name
            values["node"] = chosen or api.client.node
        node = str(values["node"])
        if not values.get("clone"):
            yield from _inactive_storages(guest, change, active)
        placement.promise(node, memory)
        placement.nodes[int(change.key)] = node
        for vmid in (one for one in partners if placement.nodes[one] == node):
            yield change.finding("apart_from", f"guest {vmid} is on the same node, {node}", warning=True)
        percent = placement.percent(node)
        if percent > values.get("overcommit", percent):
            problem = f"{percent} % of the memory of {node} would be allocated to guests, {values['overcommit']} % are allowed"
            yield change.finding("overcommit", problem)


def _beside_source(change: Change, placement: Placement, memory: int) -> Iterator[Finding]:
    """A clone without a node belongs to the node of its source."""
    values = change.goal.values
    node = placement.nodes.get(values["clone"]) or placement.templates.get(values["clone"])
    if node is None:
        return
    placement.promise(node, memory)
    placement.nodes[int(change.key)] = node
    problem = f"has no effect, because a clone is created on the node of its source, {node}"
    for vmid in values.get("apart_from") or ():
        if placement.nodes.get(vmid) == node:
            yield change.finding("apart_from", f"guest {vmid} is on the same node, {node}", "Set node", warning=True)
    if values.get("overcommit") and placement.percent(node) > values["overcommit"]:
        yield change.finding("overcommit", problem, "Set node", warning=True)


def _storages(guest: GuestNeeds, values: dict[str, Any]) -> dict[str, str]:
    """Return the storages that a new guest needs, each with an option that names it."""
    found = {storage: place for place, storage in guest.storages(values)}
    if values.get("source"):
        found[values["source"]["storage"]] = "source.storage"
    return found


def _inactive_storages(guest: GuestNeeds, change: Change, active: ActiveStorages) -> Iterator[Finding]:
    """Only a warning, because an earlier phase of the same run may set up the disks."""
    node = change.goal.values["node"]
    places = _storages(guest, change.goal.values)
    for storage in active.lacking(node, places):
        problem = f"storage {storage} is not active on {node}"
        if others := active.nodes_with(storage):
            problem += f", only on {listed(others)}"
        yield change.finding(places[storage], problem, HINT, warning=True)
