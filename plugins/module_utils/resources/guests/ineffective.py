# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options that Proxmox only takes when it creates a guest or a volume, or only for some ways to create one."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...core.findings import Finding
from .fields import Part
from .hardware import actual_slots
from .outlook import Outlook
from .slots import Entry, given, number_of_bytes
from .written import DEFAULTS

# in MiB, for a configuration without a value
_MEMORY = 512
_FULL = "Set full: true"


def findings(outlook: Outlook, parts: Sequence[Part]) -> Iterator[Finding]:
    yield from _way_of_creation(outlook)
    yield from _container_login(outlook)
    yield from _memory(outlook)
    volumes = [part for part in parts if part.volume]
    yield from _storage_of_guest(outlook, volumes)
    if not outlook.before:
        return
    slots = actual_slots(outlook.item.values, outlook.before)
    for part in volumes:
        after = part.by_slot(outlook.after.get(part.option))
        stated = given(part.by_slot(outlook.item.values.get(part.option)))
        for slot, wanted in stated.items():
            found = slots.get(slot, slot)
            # what names the actual slot wins
            winning = {key: stated.get(found, {}).get(key, value) for key, value in wanted.items()}
            if "storage" in after.get(found, ()):
                yield from _volume(outlook, part.place(slot), winning, after[found])


def of_vm(outlook: Outlook) -> Iterator[Finding]:
    """Find what does not fit the hardware that a VM has or inherits (PVE/API2/Qemu.pm)."""
    before, after = outlook.before, outlook.after
    resized = any(after.get(name) not in (None, before.get(name)) for name in ("memory", "balloon"))
    memory = after.get("memory") or _MEMORY
    if before and resized and isinstance(memory, int) and (after.get("balloon") or 0) > memory:
        yield outlook.item.finding("memory", f"{memory} MiB is less than balloon, {after['balloon']} MiB")
    if after.get("agent") not in (None, before.get("agent")) and "enabled" not in after["agent"]:
        yield outlook.item.finding("agent.enabled", "required with the other keys of agent")
    if before.get("tpmstate") and after.get("tpmstate"):
        version = before["tpmstate"].get("version", "v1.2")
        if after["tpmstate"].get("version", "v1.2") != version:
            yield outlook.item.finding("tpmstate.version", f"cannot change, because the TPM state is for {version}")
    if before.get("efidisk") and after.get("efidisk"):
        for key, unset in (("pre_enrolled_keys", False), ("efitype", "2m")):
            if after["efidisk"].get(key, unset) != before["efidisk"].get(key, unset):
                hint = "Remove the EFI disk in one run, and add it again in the next"
                yield from outlook.without_effect(f"efidisk.{key}", "the existing EFI disk keeps its content", hint)


def _way_of_creation(outlook: Outlook) -> Iterator[Finding]:
    values = outlook.item.values
    if not values.get("clone"):
        if values.get("full") and outlook.new:
            yield from outlook.own_without_effect("full", "the guest is not a clone")
        return
    if values.get("source"):
        yield from outlook.own_without_effect("clone", "the VM is imported from source")
    if values.get("ostemplate"):
        yield from outlook.own_without_effect("ostemplate", "the container is a clone")
    inherited = bool(outlook.before.get("unprivileged"))
    if outlook.new and values.get("unprivileged") not in (None, inherited):
        yield outlook.item.finding("unprivileged", "differs from the source of the clone, and cannot be changed")


def _container_login(outlook: Outlook) -> Iterator[Finding]:
    """Proxmox writes them into the file system while it unpacks the image (PVE/API2/LXC.pm)."""
    values, hint = outlook.item.values, "Set it inside the container"
    if outlook.new and values.get("clone"):
        reason = "a clone keeps the login of its source"
        for name in ("password", "ssh_public_keys"):
            # a source from the same inventory has got the defaults itself
            if values.get(name) and not (outlook.written.is_default(name) and outlook.listed_source):
                yield from outlook.without_effect(name, reason, hint)
    if not outlook.new and values.get("password") and outlook.item.always:
        yield from outlook.without_effect("password", "Proxmox only sets it when it creates a container", hint)


def _memory(outlook: Outlook) -> Iterator[Finding]:
    wanted = outlook.item.values.get("memory")
    if wanted is None or _is_default_for_new_copies(outlook, "memory"):
        return
    if wanted == outlook.after.get("memory", _MEMORY):
        yield from _less_memory_than_source(outlook, wanted)
        return
    reason = "an existing clone or imported VM keeps its own"
    if outlook.new:
        reason = "it does not fit the balloon or the NUMA nodes of the source"
    yield from outlook.without_effect("memory", reason, "Set memory in the entry")


def _is_default_for_new_copies(outlook: Outlook, path: str) -> bool:
    """Return whether a value comes from C(pve_guest_defaults), and the guest is an existing clone or imported VM."""
    is_copy = bool(outlook.item.values.get("clone") or outlook.item.values.get("source"))
    return is_copy and not outlook.new and outlook.written.is_default(path)


def _less_memory_than_source(outlook: Outlook, memory: int) -> Iterator[Finding]:
    if not (outlook.new and outlook.before and outlook.written.is_default("memory")):
        return
    inherited = outlook.before.get("memory", _MEMORY)
    if isinstance(inherited, int) and memory < inherited:
        problem = f"the new guest gets {memory} MiB from pve_guest_defaults, although its source has {inherited} MiB"
        yield outlook.item.finding("memory", problem, "Set memory in the entry", warning=True)


def _storage_of_guest(outlook: Outlook, parts: Sequence[Part]) -> Iterator[Finding]:
    """The key C(storage) has had its effect if any disk or file system is there."""
    values = outlook.item.values
    wanted = {"storage": values.get("storage"), "source.storage": (values.get("source") or {}).get("storage")}
    used = set()
    for part in parts:
        if part.option in ("efidisk", "tpmstate") and outlook.after.get("disks"):
            continue
        used |= {entry.get("storage") for entry in part.by_slot(outlook.after.get(part.option)).values()}
        for slot, entry in given(part.by_slot(values.get(part.option))).items():
            wanted[f"{part.place(slot)}.storage"] = entry.get("storage")
    for path, storage in wanted.items():
        if storage is None or storage in used or not _is_storage_of_guest(outlook, path):
            continue
        if not outlook.new:
            hint = "To move a volume, set its own storage and move_volumes: true"
            yield from outlook.own_without_effect(path, "the existing volumes stay on their storages", hint)
        elif values.get("clone") and not values.get("full"):
            yield from outlook.without_effect(path, "a linked clone stays on the storage of its template", _FULL)
        else:
            yield from outlook.own_without_effect(path, "every volume has a storage of its own")


def _is_storage_of_guest(outlook: Outlook, path: str) -> bool:
    return outlook.written.key(path) in ("storage", f"{DEFAULTS}storage")


def _volume(outlook: Outlook, place: str, wanted: Entry, actual: Entry) -> Iterator[Finding]:
    differing = {key for key in wanted if wanted[key] != actual.get(key)}
    if "storage" in differing and not _is_storage_of_guest(outlook, f"{place}.storage"):
        hint = "To move it, set move_volumes: true"
        if outlook.new:
            hint = "It takes full: true, and a storage for such volumes on the node of the clone"
        yield from outlook.without_effect(f"{place}.storage", f"the volume stays on {actual['storage']}", hint)
    if "format" in differing:
        yield from outlook.without_effect(f"{place}.format", f"the volume is {actual.get('format', 'copied as it is')}")
    if "import_from" in differing and outlook.new and outlook.item.values.get("clone"):
        yield from outlook.without_effect(f"{place}.import_from", "the clone has the disk of its source in this slot")
    if "size" in differing and f"{place}.size" in outlook.written.create_only:
        yield from _initial_size(outlook, f"{place}.size", wanted["size"], actual)


def _initial_size(outlook: Outlook, path: str, size: str, actual: Entry) -> Iterator[Finding]:
    """A larger volume meets it, and so does one without a limit."""
    if _is_default_for_new_copies(outlook, path):
        return
    if 0 < number_of_bytes(actual.get("size", "0G")) < number_of_bytes(size):
        yield from outlook.without_effect(path, "this volume only gets it when it is created", "Set disk in the entry")
