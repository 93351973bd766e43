# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How each disk of a node can be tested without harm."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..core.errors import ProxmoxError
from ..hardware import contents, disks, sysfs
from ..hardware.devices import Devices
from ..machine.machine import Machine
from ..storage import luns

Disk = Mapping[str, Any]
# Nothing is written this close to the ends, where signatures are. The disk stays empty for all programs.
MARGIN = 8 * contents.MARGIN
# From the fastest
MEDIA = ("nvme", "ssd", "hdd")
_SMALLEST = 4 * MARGIN
_FREE = 256 << 20
_FILE_SYSTEMS = ("ext4", "xfs", "btrfs")
# Those of guests, of OSDs, and of other programs' work
_FOREIGN = re.compile(r"/(var/lib/(lxc|ceph)|run|tmp|mnt/vzsnap\d*)(/|$)")


@dataclass(frozen=True)
class Target:
    """C(method): V(raw) writes to the device C(path), V(file) to a file without a name in that directory, V(read) only reads."""

    name: str
    method: str
    path: str
    kind: str
    disk: Disk


def is_local(disk: Disk) -> bool:
    remote = disks.is_on_san(disk) or disk["transport"] == "usb"
    return bool(disk["size"]) and not (remote or disk["removable"])


def medium(disk: Disk) -> str:
    """Return one of MEDIA."""
    if disk["rotational"]:
        return "hdd"
    return "nvme" if disk["transport"] == "nvme" else "ssd"


def _claimed(machine: Machine, present: Sequence[Disk]) -> set[str]:
    """Devices that a storage or a guest of any node names. One that was never used looks empty."""
    files = ["/etc/pve/storage.cfg", "/etc/crypttab", "/etc/fstab"]
    for node in sysfs.names(machine, "/etc/pve/nodes"):
        for folder in (f"/etc/pve/nodes/{node}/qemu-server", f"/etc/pve/nodes/{node}/lxc"):
            files += [f"{folder}/{name}" for name in sysfs.names(machine, folder)]
    text = "\n".join(machine.read(path) or "" for path in files)
    claimed = {sysfs.real(machine, disks.current_name(machine, path)) for path in re.findall(r"/dev/[^\s,]+", text)}
    for disk in present:
        # a link leads to only one path of a LUN, and that of another node's multipath device to none
        digits = luns.wwn(disk.get("wwn") or "")
        if digits and digits in text:
            claimed.add(disk["device"])
    return claimed


def _writable(disk: Disk, claimed: Collection[str]) -> bool:
    """Zeros at both ends, too: data may have no signature, or have lost it."""
    proven = disk["empty"] is True and disk["blank"] is True and not disk["reason"]
    return proven and not disk["read_only"] and disk["size"] >= _SMALLEST and disk["device"] not in claimed


def _mounts(machine: Machine) -> Iterator[tuple[str, str, str]]:
    """Source, directory and type of the writable ones."""
    for line in (sysfs.text(machine, "/proc/self/mounts") or "").splitlines():
        source, place, kind, options = line.split()[:4]
        if "rw" in options.split(",") and not _FOREIGN.match(place) and "\\" not in place:
            yield source, place, kind


def _has_room(machine: Machine, place: str) -> bool:
    status = os.statvfs(machine.path(place))
    return machine.path(place).is_dir() and status.f_bavail * status.f_frsize >= _FREE


def _is_osd(disk: Disk) -> bool:
    return any(
        one["what"] == "ceph_osd" or (one.get("volume_group") or "").startswith("ceph-") for one in disk["contents"]
    )


def _model(disk: Disk) -> str:
    return str(disk["model"] or ("HDD" if disk["rotational"] else "SSD"))


def find(machine: Machine, skip: Collection[str]) -> list[Target]:
    """Without the disks of OSDs, which Ceph tests."""
    machine.require_pmxcfs()
    present = disks.disks(machine, Devices(machine), smart=False)
    claimed, mounts = _claimed(machine, present), list(_mounts(machine))
    found: dict[str, Target] = {}
    for disk in present:
        if is_local(disk) and disk["name"] not in skip and not _is_osd(disk):
            for target in _of_disk(machine, disk, claimed, mounts):
                first = found.setdefault(target.name, target)
                # a ZFS pool of hard disks may have an SSD as its cache
                if MEDIA.index(medium(disk)) > MEDIA.index(medium(first.disk)):
                    found[target.name] = target
    return list(found.values())


def _of_disk(
    machine: Machine, disk: Disk, claimed: Collection[str], mounts: list[tuple[str, str, str]]
) -> Iterator[Target]:
    name, model = disk["name"], _model(disk)
    if _writable(disk, claimed):
        yield Target(name, "raw", disk["device"], model, disk)
        return
    places = {place for one in disk["contents"] if one["what"] == "mounted" for place in one["places"]}
    own = [(place, kind) for _source, place, kind in mounts if place in places and kind in _FILE_SYSTEMS]
    if roomy := [(place, kind) for place, kind in own if _has_room(machine, place)]:
        yield Target(name, "file", roomy[0][0], f"{roomy[0][1]} on {model}", disk)
        return
    yield Target(name, "read", disk["device"], model, disk)
    for pool in {one["pool"] for one in disk["contents"] if one["what"] == "zfs"}:
        tops = [place for source, place, kind in mounts if kind == "zfs" and source == pool]
        if tops and _has_room(machine, tops[0]):
            yield Target(f"pool {pool}", "file", tops[0], f"ZFS on {model}", disk)


@contextlib.contextmanager
def reserved(machine: Machine, target: Target) -> Iterator[str]:
    """A path to the empty disk. Meanwhile, nobody can mount it or add it to a volume group or pool."""
    try:
        handle = os.open(machine.path(target.path), os.O_RDWR | os.O_EXCL | os.O_CLOEXEC)
    except OSError as error:
        raise ProxmoxError(f"{target.path} cannot be opened exclusively: {error.strerror}.") from error
    try:
        # it may have got a signature, or another disk its name, while earlier disks were tested
        size, length = os.lseek(handle, 0, os.SEEK_END), contents.MARGIN
        if size != target.disk["size"] or any(
            os.pread(handle, length, at) != bytes(length) for at in (0, size - length)
        ):
            raise ProxmoxError(f"{target.path} is no longer empty.")
        yield f"/proc/{os.getpid()}/fd/{handle}"
    finally:
        os.close(handle)
