# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The host that a ZFS label or a volume group records."""

import struct

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware import lvm, zfs_label


def string(text):
    return struct.pack(">I", len(text)) + text.encode() + bytes(-len(text) % 4)


def label(**values):
    pairs = b""
    for name, value in values.items():
        if isinstance(value, int):
            body = string(name) + struct.pack(">IIQ", 8, 1, value)
        else:
            body = string(name) + struct.pack(">II", 9, 1) + string(value)
        pairs += struct.pack(">II", len(body) + 8, 32) + body
    return b"\1\1\0\0" + struct.pack(">II", 0, 1) + pairs + bytes(8)


def read(first, second=b""):
    copies = dict(zip(zfs_label.OFFSETS, (first, second), strict=True))
    return zfs_label.read_label(lambda offset, size: copies[offset].ljust(size, b"\0"))


@pytest.mark.parametrize("name, host", [("pve3", "pve3"), ("pve10", "pve10"), ("(none)", None), ("", None)])
@pytest.mark.parametrize("state", [0, 1])
def test_label_of_a_pool(name, host, state):
    found = label(version=5000, name="tank", state=state, pool_guid=77, hostname=name)
    assert read(found) == read(b"", found) == zfs_label.PoolLabel(host, exported=bool(state))


@pytest.mark.parametrize("block", [b"", b"\1" + b"\xff" * 200, label(version=5000, state=4, guid=3)])
def test_anything_else_has_no_label(block):
    assert read(block) is None


@pytest.mark.parametrize("line, system_id", [('system_id = "pve2"', "pve2"), ('system_id = ""', None), ("", None)])
def test_volume_group_names_the_host_of_its_last_change(line, system_id):
    volume = 'logical_volumes {\nthin {\ncreation_host = "pve1"\n}\n}'
    found = lvm._parse(f'thin {{\n{line}\n{volume}\n}}\ncreation_host = "pve3"\t# Linux pve3 6.17\n')
    assert (found.host, found.system_id) == ("pve3", system_id)
