# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The label of a disk in a ZFS pool, read from the disk itself. This works before ZFS is installed.

Format: OpenZFS, include/sys/vdev_impl.h (vdev_label_t), and the XDR encoding in module/nvpair/nvpair.c.
"""

from __future__ import annotations

import struct
from dataclasses import dataclass

from .lvm import Reader

# The first two of the four copies, each behind 16 KiB of padding
OFFSETS = (16 << 10, (256 + 16) << 10)
SIZE = 112 << 10
_XDR, _HEADER = 1, 12
_NUMBER, _STRING = 8, 9
_EXPORTED = 1
# The kernel's name before the system has set one
_UNNAMED = ("", "(none)")


@dataclass(frozen=True)
class PoolLabel:
    """C(host) has used the pool last."""

    host: str | None
    exported: bool


def read_label(reader: Reader) -> PoolLabel | None:
    """Return None if neither copy is that of a pool."""
    for offset in OFFSETS:
        values = _values(reader(offset, SIZE))
        if "pool_guid" in values:
            host = str(values.get("hostname", ""))
            return PoolLabel(None if host in _UNNAMED else host, values.get("state") == _EXPORTED)
    return None


def _values(block: bytes) -> dict[str, int | str]:
    """Return the numbers and strings at the top level of a list. Each pair starts with its size."""
    found: dict[str, int | str] = {}
    position = _HEADER
    try:
        while block[0] == _XDR and (size := struct.unpack_from(">I", block, position)[0]):
            name, after = _string(block, position + 8)
            (kind,) = struct.unpack_from(">I", block, after)
            if kind == _NUMBER:
                found[name] = struct.unpack_from(">Q", block, after + 8)[0]
            elif kind == _STRING:
                found[name] = _string(block, after + 8)[0]
            position += size
    except struct.error:
        return {}
    return found


def _string(block: bytes, position: int) -> tuple[str, int]:
    """Return it with the position behind its padding."""
    (length,) = struct.unpack_from(">I", block, position)
    start = position + 4
    return block[start : start + length].decode(errors="replace"), start + (length + 3) // 4 * 4
