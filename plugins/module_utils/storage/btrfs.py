# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Btrfs on whole disks, with a mount unit as Proxmox VE makes it for ext4 and XFS (PVE/API2/Disks/Directory.pm).

The API does not create Btrfs, but it lists every file system with such a unit.
"""

from __future__ import annotations

import uuid

from ..ceph.osd.disks import Disks
from ..machine.commands import SYSTEMCTL, Command, value
from ..machine.files import write
from .file_systems import FileSystem

MKFS = Command(
    ("mkfs.btrfs", "--quiet"),
    options={name: value(f"--{name}") for name in ("label", "uuid", "data", "metadata")},
    rest="devices",
)
ESCAPE = Command(("systemd-escape", "--path", "--suffix=mount"), ("path",))
# Of data and metadata. A single disk has two copies of the metadata (mkfs.btrfs(8)).
PROFILES = {"single": ("single", "dup"), "mirror": ("raid1", "raid1"), "raid10": ("raid10", "raid10")}
UNIT = """\
[Unit]
Description=Mount storage '{name}' under /mnt/pve

[Install]
WantedBy=multi-user.target

[Mount]
What=/dev/disk/by-uuid/{uuid}
Where={path}
Type=btrfs
Options=defaults
"""


def unmounted(disks: Disks, one: FileSystem) -> str | None:
    """UUID of the file system if it is on exactly these disks already, after an interrupted run or a new installation."""
    found = {
        (entry["uuid"], disk.path)
        for disk in disks.all.values()
        for entry in disk.contents
        if entry.get("type") == "btrfs" and entry.get("label") == one.name
    }
    uuids = {identity for identity, _path in found}
    same = len(uuids) == 1 and {path for _uuid, path in found} == {disks.real(device) for device in one.devices}
    return uuids.pop() if same else None


def create(disks: Disks, one: FileSystem) -> None:
    cli = disks.machine.cli
    identity = unmounted(disks, one)
    if not identity:
        devices = [disks.real(device) for device in one.devices]
        identity = str(uuid.uuid4())
        data, metadata = PROFILES[str(one.raidlevel)]
        cli.run(MKFS, label=one.name, uuid=identity, data=data, metadata=metadata, devices=devices, timeout=300)
    unit = cli.run(ESCAPE, path=one.path).stdout.strip()
    write(disks.machine.path(f"/etc/systemd/system/{unit}"), UNIT.format(name=one.name, uuid=identity, path=one.path))
    cli.run(SYSTEMCTL, verb="daemon-reload")
    # waits until udev has created the link
    cli.run(SYSTEMCTL, verb="enable", units=["--now", unit], timeout=120)
