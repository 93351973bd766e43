# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The changes of a guest that its storages would refuse (PVE/API2/Qemu.pm, PVE/API2/LXC.pm, PVE/LXC.pm)."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.findings import Finding, listed
from ...guest_config import storage_types
from ...guest_config.devices import Disk
from ...guest_config.guest import CONTAINER, VM
from ...guest_config.volume_id import VolumeId
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan
from ..slots import number_of_bytes


def check_volumes(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    for slot, disk in plan.after.disks.items():
        if not disk.holds_data:
            continue
        old = plan.before.disks.get(slot)
        if old is None or disk.replaces(old):
            findings = list(_check_new_volume(plan, view, disk))
            is_written = True
        else:
            findings = list(_check_existing_volume(plan, view, disk, old))
            # moving and growing are calls of their own, which do not look at replication
            is_written = disk.differs_beyond_storage_and_size(old)
        if is_written and not plan.is_new:
            findings += _check_replication(plan, view, disk)
        for finding in findings:
            yield finding.inside(disk.option).inside(plan.where)
    if plan.after.template and not plan.before.template:
        yield from _check_conversion(plan, view)


def is_unlimited(disk: Disk) -> bool:
    return bool(disk.size) and number_of_bytes(disk.size) == 0


def _check_content_type(plan: GuestPlan, view: ClusterView, disk: Disk) -> Iterator[Finding]:
    storage = view.storages.get_settled(disk.storage)
    if storage.is_known and not storage.takes(plan.kind):
        problem = f"{disk.storage} does not have the content type {plan.kind.content}"
        yield Finding("storage", problem, "Choose another storage, or add that type to its content")


def _check_new_volume(plan: GuestPlan, view: ClusterView, disk: Disk) -> Iterator[Finding]:
    if disk.source and not disk.is_path:
        hint = "Use source for a device of the node, storage for a new volume, or import_from for a copy"
        yield Finding("source", "existing volumes cannot be attached", hint if plan.kind is VM else "")
    if disk.storage:
        yield from _check_content_type(plan, view, disk)
    if plan.kind is CONTAINER and is_unlimited(disk) and view.storages.get_settled(disk.storage).needs_size:
        yield Finding("size", f"{view.storages.get(disk.storage).title} has no volumes without a size limit")
    # an import falls back to the format of the storage
    if not disk.format or disk.import_from or not disk.is_on_bus:
        return
    storage = view.storages.get_settled(disk.storage)
    if storage.abilities and storage.abilities.checks_format and disk.format not in storage.abilities.formats:
        yield Finding("format", f"{storage.title} cannot hold {disk.format}", "Remove format")


def _check_existing_volume(plan: GuestPlan, view: ClusterView, disk: Disk, old: Disk) -> Iterator[Finding]:
    if disk.storage != old.storage:
        storage = view.storages.get_settled(disk.storage)
        yield from _check_content_type(plan, view, disk)
        if plan.kind is CONTAINER and is_unlimited(old) and storage.needs_size:
            hint = "Choose a ZFS storage"
            if _can_grow(plan, view, old, old.storage):
                hint = "Set its size first, in a run without move_volumes"
            yield Finding("storage", f"a volume without a size limit cannot move to {storage.title}", hint)
    if disk.size != old.size and not _can_grow(plan, view, old, disk.storage):
        yield Finding("size", f"{view.storages.get(disk.storage).title} cannot resize this kind of volume")


def _can_grow(plan: GuestPlan, view: ClusterView, old: Disk, storage: str) -> bool:
    abilities = view.storages.get_settled(storage).abilities
    return abilities is None or _find_format(plan, old) not in abilities.fixed_size


def _find_format(plan: GuestPlan, old: Disk) -> str:
    if plan.kind is CONTAINER and is_unlimited(old):
        return storage_types.SUBVOL
    if plan.kind is CONTAINER:
        return storage_types.RAW
    if plan.existing and (volume := VolumeId.parse(plan.existing.devices.disks.get(old.slot, old).location)):
        return volume.format
    return old.format or storage_types.RAW


def _check_replication(plan: GuestPlan, view: ClusterView, disk: Disk) -> Iterator[Finding]:
    if not disk.replicate or not view.replication.list_jobs(plan.vmid):
        return
    if disk.is_path:
        problem = f"the guest has a replication job, which cannot copy {disk.source}"
        yield Finding("", problem, "Set replicate: false for it")
        return
    storage = view.storages.get_settled(disk.needed_storage)
    if storage.breaks_replication:
        hint = "Choose a ZFS storage"
        if not disk.is_firmware_state:
            hint += ", or set replicate: false for it"
        yield Finding("", f"the guest has a replication job, which cannot copy a volume on {storage.title}", hint)


def _check_conversion(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    if plan.existing and (snapshots := view.guests.list_snapshots(plan.guest)):
        yield plan.refuse("template", f"the guest has snapshots ({listed(snapshots)})", "Remove them first")
    if plan.kind is not CONTAINER:
        return
    for disk in plan.after.disks.values():
        storage = view.storages.get_settled(disk.storage)
        if disk.is_path:
            problem = f"{disk.option} is a path of the node, which a template cannot have"
            yield plan.refuse("template", problem, "Set it on the clones instead")
        elif storage.abilities and not storage.abilities.base_volumes:
            problem = f"{disk.option} is on {storage.title}, which has no container templates"
            yield plan.refuse("template", problem, "Choose another storage, or clone the stopped container")
