# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts an OSD that this installation has never run, with the data that it has."""

from __future__ import annotations

from ...machine import commands
from ...machine.files import write
from .. import conf
from ..connection import Ceph
from ..node import CHOWN
from ..osd_map import Osd
from .disk_safety import DiskSafety
from .disks import Disk

ACTIVATE_GROUP = commands.Command(("vgchange", "--activate", "y"), ("group",))
# Opens encrypted volumes, fills the OSD's directory, and enables and starts its units (ceph-volume, devices/lvm/activate.py)
ACTIVATE = commands.Command(("ceph-volume", "lvm", "activate"), ("number", "uuid"))
PRIME = commands.Command(
    ("ceph-bluestore-tool", "prime-osd-dir", "--no-mon-config"),
    options={"device": commands.value("--dev"), "path": commands.value("--path")},
)
_LINKS = {"block": "block", "db": "block.db", "wal": "block.wal"}


def activate(safety: DiskSafety, ceph: Ceph, osd: Osd, timeout: float) -> None:
    machine, disks = safety.machine, safety.disks.holding(osd.uuid)
    conf.link(machine.root)
    if safety.failed(osd):
        machine.cli.run(commands.SYSTEMCTL, verb="reset-failed", units=[f"ceph-osd@{osd.number}.service"])
    if not any(disk.groups for disk in disks):
        _without_lvm(safety, ceph, osd, disks)
        return
    # ceph-volume expects active volumes, and they are not if LVM was installed after the boot
    for group in sorted({group for disk in disks for group in disk.groups if group}):
        machine.cli.run(ACTIVATE_GROUP, group=group)
    machine.cli.run(ACTIVATE, timeout=timeout, number=osd.number, uuid=osd.uuid)


def _without_lvm(safety: DiskSafety, ceph: Ceph, osd: Osd, disks: list[Disk]) -> None:
    """C(ceph-volume raw activate) would only last until the next boot."""
    machine, unit = safety.machine, f"ceph-osd@{osd.number}.service"
    path = f"/var/lib/ceph/osd/ceph-{osd.number}"
    devices = {
        _LINKS[one["role"] or "block"]: disk.name if one["device"] == disk.path else one["device"]
        for disk in disks
        for one in disk.contents
        if one["what"] == "ceph_osd" and one["osd_fsid"] == osd.uuid
    }
    directory = machine.path(path)
    directory.mkdir(parents=True, exist_ok=True)
    machine.cli.run(PRIME, device=devices["block"], path=path)
    key = ceph.command("auth get", entity=osd.name)[0]["key"]
    write(directory / "keyring", f"[{osd.name}]\n\tkey = {key}\n", 0o600)
    drop_in = machine.path(f"/etc/systemd/system/{unit}.d/devices.conf")
    drop_in.parent.mkdir(parents=True, exist_ok=True)
    write(drop_in, f"[Service]\nExecStartPre=+/usr/bin/chown ceph:ceph {' '.join(sorted(devices.values()))}\n")
    for name, device in devices.items():
        (directory / name).unlink(missing_ok=True)
        (directory / name).symlink_to(device)
    machine.cli.run(CHOWN, path=path)
    machine.cli.run(commands.SYSTEMCTL, verb="enable", units=["--now", unit])
