# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd.disks import Disk
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.converge import create, plan

from .fake_disks import A, B, FakeApi, FakeDisks, disk, one, wanted

MIRROR = wanted(one("fast-1", A, B, type="btrfs", raidlevel="mirror"))
UNIT = r"mnt-pve-fast\x2d1.mount"


def with_btrfs(link: str, label: str = "fast-1", uuid: str = "u-1"):
    text = f"filesystem btrfs ({label})"
    return disk(
        link, {"device": link, "what": "filesystem", "text": text, "type": "btrfs", "label": label, "uuid": uuid}
    )


def made(root: Path, *known: Disk) -> tuple[list[str], str]:
    """The commands, and the mount unit."""
    units = root / "etc/systemd/system"
    units.mkdir(parents=True)
    disks = FakeDisks(*known, root=root)
    disks.cli.answers["systemd-escape"] = f"{UNIT}\n"
    api = FakeApi()
    create(api, disks, plan(api, disks, MIRROR).missing)
    assert api.calls == []
    return disks.cli.asked, (units / UNIT).read_text()


MOUNTED = [
    "systemd-escape --path --suffix=mount /mnt/pve/fast-1",
    "systemctl daemon-reload",
    f"systemctl enable --now {UNIT}",
]


def test_a_mirror(tmp_path: Path):
    commands, unit = made(tmp_path, disk(A), disk(B))
    mkfs = r"mkfs.btrfs --quiet --label fast-1 --uuid (\S+) --data raid1 --metadata raid1 /dev/sdb /dev/sdc"
    uuid = re.fullmatch(mkfs, commands[0])
    assert uuid, commands[0]
    assert commands[1:] == MOUNTED
    assert f"What=/dev/disk/by-uuid/{uuid[1]}\nWhere=/mnt/pve/fast-1\nType=btrfs\n" in unit


def test_what_an_interrupted_run_has_formatted_is_only_mounted(tmp_path: Path):
    commands, unit = made(tmp_path, with_btrfs(A), with_btrfs(B))
    assert commands == MOUNTED
    assert "What=/dev/disk/by-uuid/u-1\n" in unit


@pytest.mark.parametrize(
    "disks",
    [
        (with_btrfs(A, "other"), disk(B)),
        (with_btrfs(A), disk(B)),
        (with_btrfs(A), with_btrfs(B, uuid="u-2")),
    ],
)
def test_other_file_systems_are_refused(disks):
    with pytest.raises(InputError, match=r"ata-A is not empty: .*filesystem btrfs"):
        plan(FakeApi(), FakeDisks(*disks), MIRROR)


def test_it_is_recognized():
    """The kernel names one disk of a mounted file system only."""
    api = FakeApi(directories=["fast-1"])
    assert plan(api, FakeDisks(with_btrfs(A), with_btrfs(B)), MIRROR).missing == []
    # with a dead disk
    assert plan(api, FakeDisks(with_btrfs(A)), MIRROR).missing == []
    with pytest.raises(
        InputError, match=r"already exists on /dev/disk/by-id/ata-A, but the inventory lists /dev/disk/by-id/ata-B"
    ):
        plan(api, FakeDisks(with_btrfs(A), disk(B)), MIRROR)
    [storage] = MIRROR
    assert storage.definition["type"] == "btrfs"
