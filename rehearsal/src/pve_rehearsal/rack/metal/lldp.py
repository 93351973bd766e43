"""What the switch says about its ports (IEEE 802.1AB)."""

from __future__ import annotations

import struct

from pve_rehearsal.rack.metal.lacp import SYSTEM

NAME = "sw1"
PAUSE_SECONDS = 5
_NEAREST_BRIDGE = bytes.fromhex("0180c200000e")
_TYPE = b"\x88\xcc"
_END, _CHASSIS, _PORT, _LIFETIME, _SYSTEM_NAME = 0, 1, 2, 3, 5
_BY_ADDRESS, _BY_NAME = b"\x04", b"\x05"


def label(number: int) -> str:
    return f"Eth1/{number}"


def announcement(number: int) -> bytes:
    fields = [
        (_CHASSIS, _BY_ADDRESS + SYSTEM),
        (_PORT, _BY_NAME + label(number).encode()),
        (_LIFETIME, struct.pack("!H", 4 * PAUSE_SECONDS)),
        (_SYSTEM_NAME, NAME.encode()),
        (_END, b""),
    ]
    body = b"".join(struct.pack("!H", kind << 9 | len(value)) + value for kind, value in fields)
    return (_NEAREST_BRIDGE + SYSTEM + _TYPE + body).ljust(60, b"\0")
