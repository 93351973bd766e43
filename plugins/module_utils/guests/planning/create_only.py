# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Leaves out of an item what only applies to a new guest (C(create_only)), and moves its devices to their slots (C(adapt))."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ...guest_config.options import parse_options
from ...guest_config.values import get_list, get_number, get_table, get_text
from ..fields import Part
from ..options import cloud_init, notes
from ..options.definition import GuestDefinition, Keys, Values, is_copy, store_devices
from ..options.slot_choice import find_actual_slots
from ..slots import number_of_bytes
from .addresses import drop_stale_keys


def adapt_to_existing_guest(definition: GuestDefinition, values: Values, present: Values) -> None:
    wanted = parse_options(values)
    paths = set(wanted.create_only)
    is_unfinished = notes.is_unfinished(wanted, get_text(present, "description"))
    if not is_unfinished:
        _drop_options(definition, values, paths)
    else:
        if not is_copy(values):
            # the first call has set all the rest
            _drop_options(definition, values, paths - {"running", "template", cloud_init.PASSWORD})
        values.setdefault("description", notes.remove_marks(get_text(present, "description")))
        _keep_needed_memory(values, present, paths)
    actual_slots = find_actual_slots(parse_options(values), parse_options(present))
    for part in definition.parts:
        if values.get(part.option):
            _adapt_devices(part, values, present, actual_slots, paths, is_unfinished=is_unfinished)
    # a new clone stays in the VLAN of its source
    untagged = []
    if not is_unfinished:
        untagged = [actual_slots.get(slot, slot) for slot in wanted.adapt]
    drop_stale_keys(values, present, untagged)
    values.pop("adapt", None)


def drop_unused_cloud_init(values: Values, present: Values) -> None:
    """Remove the cloud-init settings that C(adapt) names if the VM has no drive for them."""
    optional = {"ipconfig", "sshkeys"}.intersection(get_list(values, "adapt"))
    if optional and not (parse_options(present).cloud_init_slots or parse_options(values).cloud_init_slots):
        for option in optional:
            values.pop(option, None)


def _drop_options(definition: GuestDefinition, values: Values, paths: Collection[str]) -> None:
    """Remove the options and the whole devices that C(paths) name."""
    for path in paths:
        values.pop(path, None)
    for part in definition.parts:
        devices = get_table(values, part.option)
        for slot in list(devices):
            if not part.single and part.place(slot) in paths:
                del devices[slot]


def _keep_needed_memory(values: Values, present: Values, paths: Collection[str]) -> None:
    """A copy keeps its memory if its balloon or its NUMA nodes depend on it (PVE/QemuServer/Memory.pm)."""
    memory = get_number(values, "memory")
    if "memory" not in paths or not memory:
        return
    settings = {**present, **values}
    if settings.get("numa_nodes") or memory < (get_number(settings, "balloon") or 0):
        del values["memory"]


def _adapt_devices(
    part: Part,
    values: Values,
    present: Values,
    actual_slots: Mapping[str, str],
    paths: Collection[str],
    *,
    is_unfinished: bool,
) -> None:
    given, existing = part.by_slot(values[part.option]), part.by_slot(present.get(part.option))
    devices: dict[str, Keys | None] = {}
    # what names a slot itself comes last, and wins
    for slot in sorted(given, key=lambda slot: slot not in actual_slots):
        actual = actual_slots.get(slot, slot)
        if given[slot] is None:
            devices[actual] = None
            continue
        keys = _select_keys(given[slot], existing.get(actual), part.place(slot), paths)
        if is_unfinished and given[slot] and f"{part.place(slot)}.size" in paths:
            keys = _apply_least_size(keys, get_text(given[slot], "size"), existing.get(actual))
        devices[actual] = {**(devices.get(actual) or {}), **keys}
    store_devices(values, part, devices)


def _select_keys(given: Keys, existing: Keys | None, place: str, paths: Collection[str]) -> Keys:
    """Return the keys of a device that apply to an existing guest."""
    enforced = {key: given[key] for key in given if f"{place}.{key}" not in paths}
    only_removes = enforced and all(value is None for value in enforced.values())
    if existing or only_removes:
        return enforced
    keys = dict(given)
    if "import_from" not in enforced:
        # the image is the system of a new guest, not the content of a disk that is added later
        keys.pop("import_from", None)
    return keys


def _apply_least_size(keys: Keys, size: str, existing: Keys | None) -> Keys:
    """A volume that a new guest has copied grows to the initial size, but never shrinks."""
    if existing is None and keys.keys() == {"size"}:
        return {}
    if existing and size and 0 < number_of_bytes(get_text(existing, "size") or "0G") < number_of_bytes(size):
        return {**keys, "size": size}
    return keys
