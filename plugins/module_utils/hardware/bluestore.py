# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""BlueStore labels, which show the OSD that a device belongs to. They also contain the OSD's key, which is never read.

Format: ceph, src/os/bluestore/BlueStore.cc (_read_bdev_label) and bluestore_types.cc (bluestore_bdev_label_t).
Tags of logical volumes: ceph-volume, devices/lvm.
"""

from __future__ import annotations

import struct
import uuid
from typing import Any

MAGIC = b"bluestore block device\n"
BLOCK = 4096
PREAMBLE = 60  # the magic, the OSD's UUID as text, a line feed
# offsets of label copies since Ceph Tentacle (BlueStore.cc, bdev_label_positions)
COPIES = tuple(gib << 30 for gib in (1, 10, 100, 1000))
WANTED = {"whoami": "osd_id", "ceph_fsid": "cluster_fsid"}


def parse_label(block: bytes) -> dict[str, Any] | None:
    """{osd_fsid, osd_id, cluster_fsid, role}, None for unreadable values. Returns None if it is not a label."""
    if not block.startswith(MAGIC):
        return None
    found: dict[str, Any] = {"osd_fsid": None, "osd_id": None, "cluster_fsid": None, "role": None}
    try:
        found["osd_fsid"] = str(uuid.UUID(block[len(MAGIC) : PREAMBLE - 1].decode()))
        # version, compat, length; then uuid, size, time
        position = PREAMBLE + 6 + 16 + 8 + 8
        description, position = _string(block, position)
        (count,) = struct.unpack_from("<I", block, position)
        position += 4
        found["role"] = {"main": "block", "bluefs db": "db", "bluefs wal": "wal"}.get(description, description)
        for _number in range(min(count, 256)):
            key, position = _string(block, position)
            value, position = _string(block, position)
            if key in WANTED:
                found[WANTED[key]] = value
    except (ValueError, struct.error):
        pass
    return found


def _string(block: bytes, position: int) -> tuple[str, int]:
    (length,) = struct.unpack_from("<I", block, position)
    end = position + 4 + length
    if end > len(block):
        raise ValueError("string exceeds the label")
    return block[position + 4 : end].decode(errors="replace"), end


def parse_tags(tags: list[str]) -> dict[str, Any] | None:
    """The same from the tags of a logical volume, None if it is not an OSD."""
    values = dict(tag.partition("=")[::2] for tag in tags if tag.startswith("ceph."))
    if not values:
        return None
    return {
        "osd_fsid": values.get("ceph.osd_fsid"),
        "osd_id": values.get("ceph.osd_id"),
        "cluster_fsid": values.get("ceph.cluster_fsid"),
        "role": values.get("ceph.type"),
    }
