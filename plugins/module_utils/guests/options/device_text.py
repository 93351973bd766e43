# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Converts between the text of a device and its keys, without losing the keys of a later release."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ...core.findings import Invalid
from ...definitions.kinds import Kind, option_name, parse_property_string
from ...guest_config.guest import CONTAINER, VM, GuestKind
from ..fields import Part
from . import container_devices, vm_devices


def parse_device(kind: GuestKind, part: Part, text: str) -> tuple[dict[str, str], list[str]]:
    """Return the keys that are understood, and the others as C(key=value). Raises C(Invalid)."""
    if part.volume and kind is CONTAINER:
        keys = container_devices.parse_mount(text)
    elif part.volume:
        keys = vm_devices.parse_drive(text)
    elif kind is VM and part.option == "networks":
        keys = vm_devices.parse_nic(text)
    else:
        keys = parse_property_string(text, part.short)
    if part.volume and "source" in keys:
        if not keys["source"]:
            raise Invalid("it names no volume")
        # Proxmox notes the size of a physical disk
        keys.pop("size", None)
    if keys.get("size", "").isdecimal():
        # bytes, where they are no whole number of KiB (format_size in PVE/JSONSchema.pm)
        keys["size"] = f"{int(keys['size']) // 1024}K"
    return split_known_keys(part.entry, keys)


def format_device(kind: GuestKind, part: Part, keys: Mapping[str, object], volume: str = "") -> str:
    """Return a device as Proxmox takes it. C(volume): the one that it has already."""
    if not part.volume:
        return str(part.entry.write(keys))
    if kind is CONTAINER:
        return container_devices.format_mount(keys, volume)
    return vm_devices.format_drive(part, keys, volume)


def split_known_keys(reader: Kind, keys: Mapping[str, str]) -> tuple[dict[str, str], list[str]]:
    known, unknown = {}, []
    for key, value in keys.items():
        try:
            reader.read({key: value})
            known[key] = value
        except Invalid:
            unknown.append(f"{key}={value}")
    return known, unknown


def append_unknown_keys(text: str, unknown: Iterable[str]) -> str:
    """A key that C(text) sets itself is left out."""
    stated = set(map(_normalize_key, text.split(",")))
    pairs = [text]
    for pair in unknown:
        if _normalize_key(pair) not in stated:
            pairs.append(pair)
    return ",".join(pairs)


def _normalize_key(pair: str) -> str:
    """The limits of a disk have older names (PVE/QemuServer/Drive.pm)."""
    key = option_name(pair.partition("=")[0])
    if key in ("bps", "bps_rd", "bps_wr"):
        return f"m{key}"
    return key.replace("_max_length", "_length")
