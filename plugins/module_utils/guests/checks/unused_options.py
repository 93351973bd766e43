# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options that Proxmox only takes when it creates a guest or a volume, or only for some ways to create one."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...core.findings import Finding
from ...guest_config.config import DEFAULT_MEMORY
from ...guest_config.devices import Disk
from ...guest_config.options import GuestOptions, ImportSource
from ...view.cluster import ClusterView
from ..options.slot_choice import find_actual_slots
from ..options.written import DEFAULTS
from ..planning.plan import GuestPlan
from ..slots import number_of_bytes


def check_unused_options(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    yield from _check_way_of_creation(plan)
    yield from _check_memory(plan)
    yield from _check_storage_of_guest(plan)
    if plan.starts_empty:
        return
    actual_slots = find_actual_slots(plan.wanted, plan.before)
    for slot, disk in plan.wanted.disks.items():
        actual_slot = actual_slots.get(slot, slot)
        actual = plan.after.disks.get(actual_slot)
        if actual and actual.storage:
            yield from _check_volume(plan, _override(disk, plan.wanted.disks.get(actual_slot, disk)), actual)


def _check_way_of_creation(plan: GuestPlan) -> Iterator[Finding]:
    wanted = plan.wanted
    if not wanted.clone:
        if wanted.full and plan.is_new:
            yield from plan.warn_of_own_unused("full", "the guest is not a clone", is_harmless=True)
        return
    if wanted.source:
        yield from plan.warn_of_own_unused("clone", "the VM is imported from source")
    if wanted.ostemplate:
        yield from plan.warn_of_own_unused("ostemplate", "the container is a clone")
    if plan.is_new and wanted.unprivileged not in (None, bool(plan.before.unprivileged)):
        yield plan.refuse("unprivileged", "differs from the source of the clone, and cannot be changed")


def _check_memory(plan: GuestPlan) -> Iterator[Finding]:
    memory, hint = plan.wanted.memory, "Set memory in the entry"
    if memory is None or _is_default_for_new_copies(plan, "memory"):
        return
    if memory != (plan.after.memory or DEFAULT_MEMORY):
        reason = "an existing clone or imported VM keeps its own"
        if plan.is_new:
            reason = "it does not fit the balloon or the NUMA nodes of the source"
        yield from plan.warn_of_unused("memory", reason, hint)
        return
    inherited = plan.before.memory or DEFAULT_MEMORY
    if plan.is_new and plan.wanted.is_copy and plan.written.is_default("memory") and memory < inherited:
        problem = f"the new guest gets {memory} MiB from pve_guest_defaults, although its source has {inherited} MiB"
        yield plan.warn("memory", problem, hint)


def _is_default_for_new_copies(plan: GuestPlan, path: str) -> bool:
    """Return whether a value comes from C(pve_guest_defaults), and the guest is an existing clone or imported VM."""
    return plan.wanted.is_copy and not plan.is_new and plan.written.is_default(path)


def _check_storage_of_guest(plan: GuestPlan) -> Iterator[Finding]:
    """The key C(storage) has had its effect if any disk or file system is there."""
    storages = {"storage": plan.wanted.storage, "source.storage": (plan.wanted.source or ImportSource()).storage}
    for disk in _select_main_disks(plan, plan.wanted):
        storages[f"{disk.option}.storage"] = disk.storage
    used = {disk.storage for disk in _select_main_disks(plan, plan.after)}
    for path, storage in storages.items():
        if not storage or storage in used or not _is_storage_of_guest(plan, path):
            continue
        if not plan.is_new:
            hint = "To move a volume, set its own storage and move_volumes: true"
            yield from plan.warn_of_own_unused(path, "the existing volumes stay on their storages", hint)
        elif plan.wanted.clone and not plan.wanted.full:
            reason = "a linked clone stays on the storage of its template"
            yield from plan.warn_of_unused(path, reason, "Set full: true", is_harmless=True)
        else:
            yield from plan.warn_of_own_unused(path, "every volume has a storage of its own", is_harmless=True)


def _select_main_disks(plan: GuestPlan, options: GuestOptions) -> Iterator[Disk]:
    for disk in options.disks.values():
        if not (disk.is_firmware_state and plan.after.drives):
            yield disk


def _is_storage_of_guest(plan: GuestPlan, path: str) -> bool:
    return plan.written.find_key(path) in ("storage", f"{DEFAULTS}storage")


def _override(disk: Disk, named_slot: Disk) -> Disk:
    """What the item says about the actual slot wins, for the keys that both have."""
    return replace(
        disk,
        storage=disk.storage and (named_slot.storage or disk.storage),
        format=disk.format and (named_slot.format or disk.format),
        import_from=disk.import_from and (named_slot.import_from or disk.import_from),
        size=disk.size and (named_slot.size or disk.size),
    )


def _check_volume(plan: GuestPlan, wanted: Disk, actual: Disk) -> Iterator[Finding]:
    place = wanted.option
    if wanted.storage not in ("", actual.storage) and not _is_storage_of_guest(plan, f"{place}.storage"):
        hint = "To move it, set move_volumes: true"
        if plan.is_new:
            hint = "It takes full: true, and a storage for such volumes on the node of the clone"
        yield from plan.warn_of_unused(f"{place}.storage", f"the volume stays on {actual.storage}", hint)
    if wanted.format not in ("", actual.format):
        yield from plan.warn_of_unused(f"{place}.format", f"the volume is {actual.format or 'copied as it is'}")
    if wanted.import_from not in ("", actual.import_from) and plan.is_new and plan.wanted.clone:
        yield from plan.warn_of_unused(f"{place}.import_from", "the clone has the disk of its source in this slot")
    path = f"{place}.size"
    is_initial_size = wanted.size and path in plan.written.create_only and not _is_default_for_new_copies(plan, path)
    # a larger volume meets it, and so does one without a limit
    if is_initial_size and 0 < number_of_bytes(actual.size or "0G") < number_of_bytes(wanted.size):
        yield from plan.warn_of_unused(path, "this volume only gets it when it is created", "Set disk in the entry")
