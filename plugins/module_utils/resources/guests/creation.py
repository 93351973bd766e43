# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options that only apply to a new guest (C(create_only)), and how to recognize a guest whose creation was interrupted.

A creation takes several calls. Until the last one, the guest has a line in its notes: apart from the name, they are the only
setting that the call for a clone takes (clone_vm in PVE/API2/Qemu.pm and PVE/API2/LXC.pm).
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from ...core.findings import Finding, missing
from ...core.kinds import option_name
from ...core.resource import Item
from .fields import Part
from .slots import Entry, number_of_bytes

_NOTE = "baremetal.proxmox has not finished creating"
_TRANSIT = "baremetal.proxmox has not finished moving"


def marked(notes: str | None, name: str | None) -> str:
    """With the name, so that a copy of this guest does not count as unfinished."""
    return "\n\n".join(filter(None, [unmarked(notes), f"{_NOTE} {name or 'this guest'}."]))


def unmarked(notes: str | None) -> str | None:
    return _without(_NOTE, arrived(notes))


def sent(notes: str | None, name: str | None) -> str:
    """Return the notes of a clone that has yet to reach its node and storage."""
    return f"{marked(notes, name)}\n{_TRANSIT} it to its node."


def arrived(notes: str | None) -> str | None:
    return _without(_TRANSIT, notes)


def is_in_transit(notes: str | None, name: str | None) -> bool:
    return sent(None, name) in (notes or "")


def _without(line: str, notes: str | None) -> str | None:
    return re.sub(rf"\n*^{re.escape(line)} .*$", "", notes or "", flags=re.MULTILINE).rstrip() or None


def is_marked(notes: str | None, name: str | None) -> bool:
    return marked(None, name) in (notes or "").splitlines()


def drop_options(values: Item, paths: Collection[str], parts: Sequence[Part]) -> None:
    """Removes the options and whole devices that C(paths) names."""
    for path in paths:
        values.pop(path, None)
    for part in (one for one in parts if values.get(one.option) and not one.single):
        values[part.option] = {slot: one for slot, one in values[part.option].items() if part.place(slot) not in paths}


def device(entry: Entry, old: Entry | None, place: str, paths: Collection[str]) -> Entry:
    """The keys of a device that apply to an existing guest. C(old): the device that it has."""
    stated = {key: value for key, value in entry.items() if f"{place}.{key}" not in paths}
    if old or (stated and all(value is None for value in stated.values())):
        return stated
    # the image is the system of a new guest, not the content of a disk that is added later
    return {key: value for key, value in entry.items() if key in stated or key != "import_from"}


def with_least_size(device: Entry, size: str | None, old: Entry | None) -> Entry:
    """Return the keys for a volume that a new guest has copied. It grows to the initial size, but never shrinks."""
    if old is None:
        return {} if device.keys() == {"size"} else device
    if size and 0 < number_of_bytes(old.get("size", "0G")) < number_of_bytes(size):
        return {**device, "size": size}
    return device


def fit_memory(values: Item, present: Item, paths: Collection[str]) -> None:
    """A copy keeps its memory if its balloon or its NUMA nodes depend on it (PVE/QemuServer/Memory.pm)."""
    if "memory" not in paths or not values.get("memory"):
        return
    settings = {**present, **values}
    if settings.get("numa_nodes") or values["memory"] < (settings.get("balloon") or 0):
        del values["memory"]


def unknown_paths(item: Item, options: Collection[str], parts: Sequence[Part]) -> Iterator[Finding]:
    """A mistyped path would leave its option enforced."""
    patterns = [
        (one.option if one.single else rf"{one.option}\.{one.slot}")
        + rf"(\.({'|'.join(map(option_name, one.entry.keys))}))?"
        for one in parts
    ]
    unused = set(options) - item.keys()
    for path in (one for one in item.get("create_only") or () if one.partition(".")[0] not in unused):
        if path not in options and not any(re.fullmatch(one, path) for one in patterns):
            yield Finding("create_only", missing("option", path, options))
