# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What stands against a new clone, with its source as this run leaves it."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ...core.findings import Finding, dotted, listed, missing
from ...definitions.changes import Wanted
from ...guest_config import identity
from ...guest_config.devices import find_storage
from ...guest_config.guest import CONTAINER
from ...guest_config.options import GuestOptions
from ...network.transfer_addresses import check_addresses
from ...view.cluster import ClusterView
from ..planning.clone_route import CloneRoute
from ..planning.plan import CloneSource, GuestPlan
from ..planning.settle import find_templates, list_template_names
from .cloud_init import warn_of_hidden_drives
from .volumes import is_unlimited

_SET_ON_CLONE = "Set it on the clone instead"
_SET_FULL = "Set full: true"


def check_clone(plan: GuestPlan, view: ClusterView, removed: Collection[str]) -> Iterator[Finding]:
    """C(removed): the VMIDs that the same module removes."""
    if plan.source is None:
        return
    source = plan.source.options
    if plan.source.vmid in view.guests.by_vmid and view.nodes.is_offline(source.node):
        yield plan.refuse("clone", f"its source is on the node {source.node}, which is offline")
        return
    if view.nodes.is_offline(plan.wanted.node):
        yield plan.refuse("node", f"{plan.wanted.node} is offline")
        return
    yield from warn_of_hidden_drives(plan, source)
    if not source.node:
        return
    if plan.kind is CONTAINER and _is_running(plan.source, view):
        yield plan.refuse("clone", "its source is a running container", "Stop it first")
    route = CloneRoute(plan.kind, source, plan.wanted, view)
    if not {route.storage, *route.volume_storages.values()}.isdisjoint(view.planned.storages):
        return
    for finding in check_route(route):
        yield finding.inside(plan.where)
    if plan.source.vmid in removed and route.needs_source:
        yield plan.refuse("clone", "a linked clone needs its source, which this run removes", _SET_FULL)


def _is_running(source: CloneSource, view: ClusterView) -> bool:
    if source.options.template or source.vmid in view.planned.guests:
        return False
    if source.options.running is not None or source.vmid not in view.guests.by_vmid:
        return bool(source.options.running)
    return view.guests.read_status(view.guests.by_vmid[source.vmid]).is_running


def check_route(route: CloneRoute) -> Iterator[Finding]:
    yield from _check_volumes(route)
    if route.target != route.source.node:
        yield from _check_departure(route)
    if route.takes_detour:
        for finding in check_addresses(route.view, route.target):
            yield finding.inside("node")
    if route.storage or route.target != route.source.node:
        yield from _check_storages(route)


def _check_volumes(route: CloneRoute) -> Iterator[Finding]:
    paths, unlimited = [], []
    for slot, disk in route.source.disks.items():
        if disk.is_path:
            paths.append(slot)
        if slot in route.disk_storages and is_unlimited(disk):
            unlimited.append(slot)
    if paths:
        problem = f"{listed(paths)} of its source is a path of the node, which Proxmox cannot clone"
        yield Finding("clone", problem, _SET_ON_CLONE)
    if route.source.template and route.wanted.full is False and not route.is_linkable:
        storages = listed(sorted(set(route.disk_storages.values())))
        yield Finding("full", f"Proxmox cannot make a linked clone of its source on {storages}", _SET_FULL)
    if route.kind is CONTAINER and unlimited and route.view.storages.get(route.storage or "").needs_size:
        problem = f"{listed(unlimited)} of its source has no size limit, which {route.storage} requires"
        yield Finding("storage", problem, "Choose a ZFS storage")


def _check_departure(route: CloneRoute) -> Iterator[Finding]:
    home = route.source.node
    for slot, disk in route.source.disks.items():
        if route.select_local([find_storage(disk.file)]):
            yield Finding("clone", f"its source has the local image {disk.file} in {slot}", "Eject it there")
    slots = list(_list_hardware_of_node(route.source))
    if slots and route.takes_detour:
        yield Finding("clone", f"{listed(slots)} of its source only exists on {home}", _SET_ON_CLONE)
    if route.source.template and route.wanted.full is False and route.is_linkable and route.is_full:
        yield Finding("full", f"a linked clone on a local storage cannot leave {home}", _SET_FULL)


def _list_hardware_of_node(source: GuestOptions) -> Iterator[str]:
    for slot, disk in source.disks.items():
        if disk.has_disc and not find_storage(disk.file):
            yield slot
    for slot, device in source.passthrough.items():
        if device.has_bus_address:
            yield slot
    for slot, port in source.ports.items():
        if port != "socket":
            yield slot


def _check_storages(route: CloneRoute) -> Iterator[Finding]:
    stranded = route.stranded_storages
    if not route.storage:
        if stranded:
            problem = f"storage {listed(stranded)} of its source is not available on {route.target}"
            yield Finding("node", problem, "Set full: true and storage")
    elif not route.is_usable(route.storage, route.target):
        yield Finding("storage", f"{route.storage} is not available on {route.target}")
    elif route.moves_later and stranded and not _can_migrate(route, route.storage):
        problem = f"Proxmox cannot copy from {listed(stranded)} to {route.storage} on {route.target}"
        yield Finding("storage", problem, "Put its source on a storage that both nodes have")


def _can_migrate(route: CloneRoute, storage: str) -> bool:
    if route.select_local(route.stranded_storages) != route.stranded_storages:
        return False
    target = route.view.storages.get(storage)
    for name in route.select_local(route.volume_storages.values()):
        if not route.view.storages.get(name).migrates_raw_volume_to(target):
            return False
    return True


def check_target_version(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """The node of the source gives a clone its identity."""
    source, target = view.guests.by_vmid.get(plan.wanted.clone), plan.wanted.node
    if (
        source is None
        or source.node == target
        or not (view.nodes.is_online(source.node) and view.nodes.is_online(target))
    ):
        return
    if view.nodes.read_version(source.node) < identity.SINCE:
        return
    version = view.nodes.read_version(target)
    if version < identity.SINCE:
        problem = f"{target} has Proxmox VE {dotted(version)}, which would erase the identity of the clone"
        yield plan.refuse("node", problem, f"Upgrade {target} first")


def check_source_vmid(plan: GuestPlan, view: ClusterView, new_vmids: Collection[str]) -> Iterator[Finding]:
    source = plan.wanted.clone
    if not source.isdecimal():
        return
    vmids = {vmid for vmid, guest in view.guests.by_vmid.items() if guest.kind is plan.kind}.union(new_vmids)
    if source not in vmids:
        yield plan.refuse_for_now("clone", missing(plan.kind.noun, int(source), vmids), absent=f"guest {source}")


def check_source_name(plan: GuestPlan, view: ClusterView, items: Sequence[Wanted]) -> Iterator[Finding]:
    """A name that fits exactly one template has been replaced by its VMID."""
    name = plan.wanted.clone
    if not name or name.isdecimal():
        return
    templates = list_template_names(plan.kind, items, view)
    if vmids := find_templates(name, plan.vmid, templates):
        yield plan.refuse("clone", f"the templates {listed(vmids)} all have the name {name}", "Set a VMID")
    else:
        problem = missing(f"{plan.kind.noun} template", name, templates.values())
        yield plan.refuse_for_now(
            "clone", problem, "For a guest that is not a template, set its VMID", absent=f"guest {name}"
        )
