# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The devices of a guest by their slot, such as C(net0) and C(mp1). Slots and keys that are not given stay as they are."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ..core.findings import Invalid, expected
from ..core.parsers import KIB, read_bytes, size_text
from ..definitions.kinds import Kind, option_name, parse_property_string
from ..guest_config.storage_types import UNITS, rounded_up

GIB = 2**30

Entry = dict[str, Any]


def number_of_bytes(size: str) -> int:
    return read_bytes(size, unit=None)


def read_size(value: Any) -> str:
    """A size with the largest unit that makes it a whole number, as Proxmox writes it."""
    size = number_of_bytes(value) // KIB * KIB
    return size_text(size) if size else "0G"


def is_rounded(actual: str, wanted: str) -> bool:
    """Return whether a storage has only rounded a size up. The volume may have moved to another type since."""
    size = number_of_bytes(wanted)
    return any(number_of_bytes(actual) == rounded_up(size, unit) for unit in UNITS)


def device(name: str, entry: Kind, short: str | None = None) -> Kind:
    """A kind of dict for one device. Null takes away a key."""

    def read(given: Any) -> Entry:
        values = parse_property_string(given, short) if isinstance(given, str) else given
        if not isinstance(values, Mapping):
            raise expected("a dictionary", given)
        gone = {option_name(str(key)): None for key, value in values.items() if value is None}
        return {**gone, **(entry.read(values) or {})}

    return Kind(name, read, str, {"type": "dict"}, entry.keys)


def keyed(entry: Kind, short: str | None = None) -> Kind:
    """A kind of dict for a setting with several keys. Null takes away a key."""
    return replace(entry, read=device(entry.name, entry, short).read)


def slots(name: str, pattern: str, entry: Kind, short: str | None = None) -> Kind:
    """A kind of dict whose keys are slots. Null takes away a slot, or a key of one."""
    one = device(name, entry, short)

    def read(given: Any) -> dict[str, Entry | None]:
        if not isinstance(given, Mapping):
            raise expected("a dictionary by slot", given)
        result = {}
        for slot, value in given.items():
            if not re.fullmatch(pattern, str(slot)):
                known = ", ".join(f"{name}N" for name in re.findall("[a-z]+", pattern))
                raise Invalid(f"no slot `{slot}`; expected {known}")
            try:
                result[str(slot)] = None if value is None else one.read(value)
            except Invalid as error:
                raise error.inside(str(slot)) from None
        return dict(sorted(result.items()))

    return replace(one, read=read)


def given(devices: Mapping[str, Entry | None] | None) -> dict[str, Entry]:
    """Without what null takes away."""
    return {
        slot: {name: value for name, value in entry.items() if value is not None}
        for slot, entry in (devices or {}).items()
        if entry
    }


def merged(given: Mapping[str, Any], present: Mapping[str, Any]) -> dict[str, Any] | None:
    """What a guest has after the given slots, or the given keys of one, have been written."""
    result = dict(present)
    for name, value in given.items():
        if isinstance(value, Mapping):
            value = merged(value, result.get(name) or {})
        if value is None:
            result.pop(name, None)
        else:
            result[name] = value
    return dict(sorted(result.items())) or None


def origin(volume: str) -> Entry:
    """The storage of a volume, or the path of anything else."""
    return {"storage": volume.partition(":")[0]} if re.match(r"[^/:]+:", volume) else {"source": volume}
