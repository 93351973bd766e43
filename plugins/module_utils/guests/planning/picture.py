# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Draws the picture of a guest that a run creates or changes (relations/picture.py)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...guest_config.devices import Disk
from ...guest_config.guest import CONTAINER, Guest
from ...guest_config.options import GuestOptions
from ...resources.relations.equipment import Equipment
from ...resources.relations.picture import Allocation, Picture, count_bytes
from ...view.cluster import ClusterView
from ..options.written import DEFAULTS, DESCRIPTIVE
from .clone_route import CloneRoute
from .effects import stops_guest
from .plan import GuestPlan


def draw_picture(plan: GuestPlan, view: ClusterView) -> Picture:
    """C(plan): for a new copy, with what it inherits, and with its C(source) if it is a clone."""
    existing, after = plan.existing, plan.after
    is_complete = bool(existing or plan.starts_empty or plan.before.node)
    if is_complete:
        # the disks say where its copied volumes are
        after = replace(after, storage="")
    ran = bool(existing and existing.running)
    runs = ran if existing and plan.to_set.running is None else bool(after.running)
    restarts = bool(existing and ran and runs and stops_guest(plan, existing))
    allocations = list(_list_allocations(plan, view))
    return Picture(
        Guest(plan.vmid, plan.kind, plan.guest.node, after.name),
        Equipment(after),
        plan.where,
        stored=existing.devices if existing else None,
        ran=ran,
        runs=runs and not after.template,
        restarts=restarts,
        added=_list_added(plan, after, allocations),
        allocations=allocations,
        leftovers=_list_leftovers(plan, stays_on=ran and runs and not restarts),
        is_created=plan.is_new,
        is_complete=is_complete,
        changes_devices=restarts or ran != runs or _list_devices(plan.before) != _list_devices(after),
    )


def _list_devices(options: GuestOptions) -> dict[str, object]:
    return {**options.disks, **options.passthrough}


def _list_names(options: GuestOptions) -> dict[str, str]:
    """Return the option that names each thing of the node."""
    names = {storage: option for option, storage in options.list_storages().items()}
    for disk in options.disks.values():
        names.setdefault(disk.needed_storage, disk.option)
    for slot, nic in options.nics.items():
        names.setdefault(nic.bridge, f"networks.{slot}.bridge")
    for slot, device in options.passthrough.items():
        names.setdefault(device.mapping, f"{device.option}.{slot}")
    names.update(dict.fromkeys(options.snippets.values(), "cicustom"))
    names[options.hookscript] = "hookscript"
    names.pop("", None)
    return names


def _list_added(plan: GuestPlan, after: GuestOptions, allocations: Sequence[Allocation]) -> dict[str, str]:
    kept = set(_list_names(plan.before)) if plan.existing else set()
    kept -= {allocation.storage for allocation in allocations}
    added = {}
    for name, option in _list_names(after).items():
        if name not in kept:
            added[name] = (plan.written.find_key(option) or option).removeprefix(DESCRIPTIVE).removeprefix(DEFAULTS)
    return added


def _list_allocations(plan: GuestPlan, view: ClusterView) -> Iterator[Allocation]:
    node, route = plan.guest.node, None
    if plan.source and plan.source.options.node:
        route = CloneRoute(plan.kind, plan.source.options, plan.wanted, view)
    for slot, disk in plan.after.disks.items():
        old = plan.before.disks.get(slot)
        if not disk.storage or disk.is_cd_drive:
            continue
        volume = Allocation(node, disk.storage, count_bytes(disk), is_replicated=disk.holds_data and disk.replicate)
        if plan.source and route and route.is_full and slot in route.disk_storages:
            yield from _list_copies(plan.source.vmid, route, slot, volume)
        elif old is None or disk.replaces(old) or (plan.wanted.source and plan.is_new):
            yield volume
        elif plan.existing and slot in plan.moves:
            yield replace(volume, original=(node, plan.existing.devices.disks[slot].volume))
        elif volume.size > count_bytes(old) > 0:
            yield replace(volume, size=volume.size - count_bytes(old), is_growth=True)


def _list_copies(source: str, route: CloneRoute, slot: str, volume: Allocation) -> Iterator[Allocation]:
    """A full clone that takes a detour first needs room beside its source."""
    guest, home = route.view.guests.by_vmid.get(source), route.source.node
    stored = (
        route.view.guests.read_config(guest, current=True).disks if guest and route.view.nodes.is_online(home) else {}
    )
    if slot in stored:
        volume = replace(volume, original=(home, stored[slot].volume))
    yield volume
    first = route.first_storage or route.disk_storages[slot]
    if route.takes_detour and route.select_local([first]):
        yield replace(volume, node=home, storage=first, size=count_bytes(route.source.disks[slot]), is_replicated=False)


def _list_leftovers(plan: GuestPlan, *, stays_on: bool) -> dict[str, Disk]:
    """A volume that is moved or detached becomes an unused one."""
    if plan.existing is None:
        return {}
    leftovers = dict(plan.existing.devices.unused_disks)
    for slot, old in plan.existing.devices.disks.items():
        disk = plan.after.disks.get(slot)
        if stays_on and _waits_for_restart(plan, old, disk):
            leftovers[slot] = old
        elif old.holds_data and old.storage and (disk is None or disk.replaces(old) or slot in plan.moves):
            leftovers[slot] = replace(old, slot=f"the former {slot}", replicate=True)
    return leftovers


def _waits_for_restart(plan: GuestPlan, old: Disk, disk: Disk | None) -> bool:
    """See vmconfig_hotplug_pending in PVE/QemuServer.pm and PVE/LXC/Config.pm."""
    if disk is None:
        return not old.slot.startswith(("scsi", "virtio"))
    return plan.kind is CONTAINER and disk.replicate != old.replicate
