# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""LUNs by their WWID, as the devices of multipath or as single disks."""

from __future__ import annotations

from dataclasses import dataclass

from ..machine.machine import Machine
from . import contents, sysfs
from .devices import DISK, Devices

BY_ID = "/dev/disk/by-id"
MULTIPATH = "dm-uuid-mpath-"
# The names that udev gives a disk, before its WWID
SINGLE = ("scsi-", "nvme-")
WWIDS = "/etc/multipath/wwids"


@dataclass(frozen=True)
class Lun:
    """C(paths): the disks that lead to it without multipath. C(unused): no signature, no user, and zeros at both ends."""

    link: str
    paths: int
    groups: tuple[str | None, ...]
    volumes: tuple[str, ...]
    unused: bool
    description: str


def link(machine: Machine, wwid: str) -> str | None:
    """None if this node does not see the LUN, or multipath has yet to take it."""
    expected = f"/{wwid}/" in (machine.read(WWIDS) or "").splitlines()
    names = [f"{BY_ID}/{start}{wwid}" for start in (MULTIPATH, *(() if expected else SINGLE))]
    return next((name for name in names if machine.path(name).exists()), None)


def wwids(machine: Machine, device: str) -> list[str]:
    """Of the names of a device, those that are unique in the world."""
    names = [name for name in sysfs.names(machine, BY_ID) if sysfs.real(machine, f"{BY_ID}/{name}") == device]
    starts: dict[str, tuple[str, ...]] = {MULTIPATH: ("",), "scsi-": ("2", "3"), "nvme-": ("eui.", "uuid.")}
    found = [(name.removeprefix(one), kinds) for name in names for one, kinds in starts.items() if name.startswith(one)]
    return [wwid for wwid, kinds in found if wwid.startswith(kinds) and "-part" not in wwid]


def inspect(machine: Machine, devices: Devices, name: str) -> Lun:
    """Reads the LUN itself, not what LVM or udev remember of it."""
    path, nodes = sysfs.real(machine, name), devices.nodes()
    number = next((one for one, node in nodes.items() if node == path), "")
    base = sysfs.real(machine, f"/sys/dev/block/{number}")
    size = (sysfs.number(machine, f"{base}/size") or 0) * 512
    found = contents.inspect_disk(contents.Usage.read(machine, devices, nodes), path, number, base, size)
    identities = [_identity(machine, one) for one, node in nodes.items() if DISK.fullmatch(node)]
    own = _identity(machine, number)
    physical = [one for one in found["contents"] if one["what"] == "lvm"]
    texts = [one["text"] for one in found["contents"]] + ([found["reason"]] if found["reason"] else [])
    return Lun(
        name,
        identities.count(own) if own else 1,
        tuple(one["volume_group"] for one in physical),
        tuple(volume for one in physical for volume in one["logical_volumes"]),
        bool(found["empty"] and found["blank"]),
        "; ".join(texts) or "data without a signature",
    )


def _identity(machine: Machine, number: str) -> str | None:
    base = f"/sys/dev/block/{number}"
    return sysfs.text(machine, f"{base}/wwid") or sysfs.text(machine, f"{base}/device/wwid")
