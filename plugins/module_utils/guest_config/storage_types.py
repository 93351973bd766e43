# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What each type of storage can do with the volumes of guests.

The facts are those of the plugins in PVE/Storage, of storage_migrate in PVE/Storage.pm, and of PVE/QemuMigrate.pm and
PVE/LXC/Migrate.pm. Nothing is known of other types, so nothing may be refused for them.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from ..core.parsers import KIB, MIB
from ..definitions.kinds import read_bool

RAW, QCOW2, VMDK, SUBVOL = "raw", "qcow2", "vmdk", "subvol"
_ALL_GUESTS = ("qemu", "lxc")


@dataclass(frozen=True)
class Abilities:
    """One row of the table."""

    formats: Collection[str] = (RAW,)
    # a new volume of another format is refused. Other types ignore the wish, or grant it
    checks_format: bool = False
    # formats that have snapshots
    snapshots: Collection[str] = ()
    # a rollback cannot skip later snapshots
    only_latest: bool = False
    # the volumes of a template become base volumes, which a container requires
    base_volumes: bool = False
    # kinds of guests that have linked clones
    linked_clones: Collection[str] = ()
    # a linked clone has its base volume in its ID, and cannot exist without it
    needs_base: bool = False
    replicates: bool = False
    # sizes of images are rounded up to so many bytes. For LVM, it is the default size of an extent
    unit: int = KIB
    # formats that cannot grow
    fixed_size: Collection[str] = ()
    # an image takes its whole size at once
    reserves: bool = False
    # a copy can take less than its data
    may_compress: bool = False
    # a container can have a volume of the size 0
    unlimited: bool = False
    # an offline migration needs the same stream on both sides. None if that is not known
    stream: str | None = None
    # formats that it sends and receives, and those whose snapshots come along
    streamed: Collection[str] = ()
    streamed_snapshots: Collection[str] = ()

    def allocated(self, size: int, kind: str) -> int:
        """Return the bytes that a volume of a V(qemu) or V(lxc) guest really has."""
        if self._is_dataset(kind):
            return size
        return rounded_up(size, self.unit)

    def reserves_for(self, kind: str) -> bool:
        return self.reserves and not self._is_dataset(kind)

    def _is_dataset(self, kind: str) -> bool:
        return kind == "lxc" and self.stream == "zfs"


_SHARE = Abilities(
    formats=(RAW, QCOW2, VMDK),
    snapshots=(QCOW2,),
    base_volumes=True,
    linked_clones=("qemu",),
    needs_base=True,
    fixed_size=(VMDK, SUBVOL),
    unlimited=True,
    stream="bytes",
    streamed=(RAW, QCOW2, VMDK),
)
_COPY_ON_WRITE = Abilities(snapshots=(RAW,), base_volumes=True, linked_clones=_ALL_GUESTS)
_WITH_SUBVOLUMES = replace(
    _COPY_ON_WRITE,
    formats=(RAW, SUBVOL),
    snapshots=(RAW, SUBVOL),
    may_compress=True,
    unlimited=True,
    streamed=(RAW, SUBVOL),
    streamed_snapshots=(RAW, SUBVOL),
)
_LUNS = Abilities(fixed_size=(RAW,))

TYPES = {
    "dir": replace(
        _SHARE, formats=(RAW, QCOW2, VMDK, SUBVOL), streamed=(RAW, QCOW2, VMDK, SUBVOL), streamed_snapshots=(QCOW2,)
    ),
    "nfs": _SHARE,
    "cifs": _SHARE,
    "glusterfs": _SHARE,
    "btrfs": replace(_WITH_SUBVOLUMES, fixed_size=(SUBVOL,), stream="bytes"),
    "lvm": Abilities(checks_format=True, unit=4 * MIB, reserves=True, stream="bytes", streamed=(RAW,)),
    "lvmthin": replace(_COPY_ON_WRITE, checks_format=True, unit=4 * MIB, stream="bytes", streamed=(RAW,)),
    "zfspool": replace(
        _WITH_SUBVOLUMES,
        checks_format=True,
        only_latest=True,
        needs_base=True,
        replicates=True,
        unit=MIB,
        reserves=True,
        stream="zfs",
    ),
    "zfs": replace(
        _COPY_ON_WRITE,
        checks_format=True,
        only_latest=True,
        needs_base=True,
        unit=MIB,
        reserves=True,
        may_compress=True,
    ),
    "rbd": replace(_COPY_ON_WRITE, needs_base=True, unit=MIB, may_compress=True, stream="bytes", streamed=(RAW,)),
    "iscsi": _LUNS,
    "iscsidirect": _LUNS,
}
UNITS = sorted({one.unit for one in TYPES.values()})


def rounded_up(size: int, unit: int) -> int:
    return size + -size % unit


def has_volume_chains(storage: Mapping[str, object]) -> bool:
    """Return whether each snapshot is a qcow2 volume of its own. Plugins of other vendors have that option, too."""
    return read_bool(storage.get("snapshot-as-volume-chain", 0))


def abilities(storage: Mapping[str, object]) -> Abilities | None:
    """Return what a row of C(/storage) can do, or None if its type is unknown."""
    found = TYPES.get(str(storage.get("type")))
    if found is None:
        return None
    if has_volume_chains(storage):
        formats = {*found.formats, QCOW2}
        found = replace(found, formats=formats, snapshots=(QCOW2,), only_latest=True, streamed_snapshots=())
    if read_bool(storage.get("sparse") or 0):
        found = replace(found, reserves=False)
    return found


def migrates(form: str, source: Mapping[str, object], target: Mapping[str, object], *, snapshots: bool = False) -> bool:
    """Return False if an offline migration is known to refuse a volume of this format between two storages."""
    sender, receiver = abilities(source), abilities(target)
    if not (sender and sender.stream and receiver and receiver.stream):
        return True
    if snapshots and form not in sender.streamed_snapshots:
        return False
    # the snapshots of qcow2 are inside its file
    if snapshots and form != QCOW2 and form not in receiver.streamed_snapshots:
        return False
    return sender.stream == receiver.stream and form in sender.streamed and form in receiver.streamed


def replicates(storage: Mapping[str, object]) -> bool:
    """Return whether a storage is known to replicate."""
    found = TYPES.get(str(storage.get("type")))
    return found is not None and found.replicates


def breaks_replication(storage: Mapping[str, object]) -> bool:
    """Return whether a job is known to fail on a volume of this storage. It skips shared ones."""
    found = abilities(storage)
    return found is not None and not found.replicates and not read_bool(storage.get("shared", 0))


def needs_size(storage: Mapping[str, object]) -> bool:
    """Return whether a storage is known to refuse a container's volume of the size 0."""
    found = abilities(storage)
    return found is not None and not found.unlimited
