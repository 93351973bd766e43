# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A type or a RAID level that an existing file system lacks is reported."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.converge import plan

from .fake_disks import A, B, FakeApi, FakeDisks, disk, mounted, one, wanted

BTRFS = {"what": "filesystem", "text": "btrfs", "type": "btrfs", "label": "data", "uuid": "1234"}
PLACE = "/mnt/pve/data"


def list_options(root, item, place, kind, *known):
    (root / "proc").mkdir()
    (root / "proc/mounts").write_text(f"/dev/sda1 / ext4 rw 0 0\n/dev/sdb1 {place} {kind} rw 0 0\n")
    found = plan(FakeApi(["data"]), FakeDisks(*known, root=root), wanted(item))
    return [mismatch.option for mismatch in found.mismatches]


@pytest.mark.parametrize(
    ("given", "place", "kind", "options"),
    [
        ({"type": "xfs"}, PLACE, "ext4", ["type"]),
        ({"type": "ext4"}, PLACE, "xfs", ["type"]),
        ({"type": "xfs"}, PLACE, "xfs", []),
        ({"filesystem": "xfs"}, "/mnt/datastore/data", "ext4", ["filesystem"]),
        ({}, "/mnt/datastore/data", "xfs", []),
    ],
)
def test_type_is_compared(tmp_path, given, place, kind, options):
    assert list_options(tmp_path, one("data", A, **given), place, kind, mounted(A, place)) == options


@pytest.mark.parametrize(("profile", "options"), [("single", ["raidlevel"]), ("raid1", [])])
def test_raid_level_of_btrfs_is_compared(tmp_path, profile, options):
    for name in (profile, "bytes_used"):
        (tmp_path / "sys/fs/btrfs/1234/allocation/data" / name).mkdir(parents=True)
    item = one("data", A, B, type="btrfs", raidlevel="mirror")
    in_use = {"what": "mounted", "text": "mounted", "places": [PLACE]}
    assert list_options(tmp_path, item, PLACE, "btrfs", disk(A, BTRFS, in_use), disk(B, BTRFS)) == options
