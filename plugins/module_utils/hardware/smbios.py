# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""SMBIOS tables of the firmware (DMTF DSP0134), read from the kernel without dmidecode."""

from __future__ import annotations

import dataclasses
import struct
from collections.abc import Iterator
from typing import Any

from ..machine.machine import Machine, Unreadable
from . import sysfs

TABLES = "/sys/firmware/dmi/tables/DMI"
MEMORY_ARRAY, MEMORY_DEVICE, IPMI, END = 16, 17, 38, 127
SYSTEM_MEMORY = 3
NO_CORRECTION, CORRECTIONS = 3, (5, 6, 7)
IPMI_INTERFACES = {1: "KCS", 2: "SMIC", 3: "BT", 4: "SSIF"}
UNKNOWN_WIDTH = (0, 0xFFFF)


@dataclasses.dataclass(frozen=True)
class Structure:
    kind: int
    data: bytes

    def byte(self, offset: int) -> int:
        return self.data[offset] if offset < len(self.data) else 0

    def word(self, offset: int, size: int = 2) -> int:
        return int.from_bytes(self.data[offset : offset + size], "little")


def parse_tables(raw: bytes) -> Iterator[Structure]:
    """The structures in order. A truncated one ends the table."""
    position = 0
    while position + 4 <= len(raw):
        kind, length, _handle = struct.unpack_from("<BBH", raw, position)
        end = raw.find(b"\0\0", position + length)
        if length < 4 or end < 0:
            return
        yield Structure(kind, raw[position : position + length])
        position = end + 2
        if kind == END:
            return


def tables(machine: Machine) -> list[Structure]:
    try:
        return list(parse_tables(machine.read_bytes(TABLES) or b""))
    except Unreadable:
        return []


def ecc(structures: list[Structure]) -> bool | None:
    """Whether the memory has ECC, from the memory array (type 16) or the width of the modules (type 17)."""
    arrays = [part.byte(6) for part in structures if part.kind == MEMORY_ARRAY and part.byte(5) == SYSTEM_MEMORY]
    if any(kind in CORRECTIONS for kind in arrays):
        return True
    widths = [
        (part.word(8), part.word(10))
        for part in modules(structures)
        if part.word(8) not in UNKNOWN_WIDTH and part.word(10) not in UNKNOWN_WIDTH
    ]
    if arrays and all(kind == NO_CORRECTION for kind in arrays):
        return False
    return all(total > data for total, data in widths) if widths else None


def modules(structures: list[Structure]) -> list[Structure]:
    """The installed memory modules."""
    return [part for part in structures if part.kind == MEMORY_DEVICE and _size(part)]


def installed(structures: list[Structure]) -> int | None:
    """Installed memory in bytes, None if unknown."""
    return sum(_size(part) for part in modules(structures)) or None


def _size(part: Structure) -> int:
    size = part.word(0x0C)
    if size in (0, 0xFFFF):
        return 0
    if size == 0x7FFF:
        return (part.word(0x1C, 4) & 0x7FFFFFFF) << 20
    return (size & 0x7FFF) << 10 if size & 0x8000 else size << 20


def ipmi(structures: list[Structure]) -> str | None:
    """Type of the management controller's interface, None if the firmware reports none."""
    found = next((part for part in structures if part.kind == IPMI), None)
    return IPMI_INTERFACES.get(found.byte(4), "unknown") if found else None


def system(machine: Machine) -> dict[str, Any]:
    """Vendor, product and firmware of the machine."""

    def text(name: str) -> str | None:
        return sysfs.firmware_text(machine, f"/sys/class/dmi/id/{name}")

    return {
        "vendor": text("sys_vendor"),
        "product": text("product_name"),
        "serial": text("product_serial"),
        "uuid": text("product_uuid"),
        "board": text("board_name"),
        "firmware": {"vendor": text("bios_vendor"), "version": text("bios_version"), "date": text("bios_date")},
    }
