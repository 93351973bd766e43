# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the modules that create storage."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..definitions.mismatches import MismatchOptions
from ..definitions.option import option
from .raid_levels import RAID


@dataclass(frozen=True, kw_only=True)
class Draid:
    data: int | None = None
    """Number of data disks in each redundancy group."""
    spares: int | None = None
    """Number of distributed spares."""


@dataclass(frozen=True, kw_only=True)
class LocalStorage:
    name: str
    """Name of the storage, and of its ZFS pool, volume group or file system, which is mounted on C(/mnt/pve/NAME).

    An LVM-thin pool has the same name as its volume group."""
    devices: list[str] = option(elements="path")
    """Disks as C(/dev/disk/by-id/…). Only ZFS and Btrfs support more than one disk."""
    type: Literal["zfs", "lvmthin", "lvm", "ext4", "xfs", "btrfs"]
    """What to create."""
    raidlevel: str | None = option(None, choices=list(RAID))
    """RAID level of a ZFS pool or Btrfs, which only has the first three. Defaults to V(single)."""
    vdevs: int | None = None
    """Number of mirror or RAIDZ vdevs of a ZFS pool. O(config.devices) is split into as many equal groups, in its order.

    Defaults to V(1)."""
    draid: Draid | None = None
    """Layout of a dRAID pool."""
    log: list[str] | None = option(None, elements="path")
    """Log devices (SLOG) of a ZFS pool. Several are a mirror."""
    cache: list[str] | None = option(None, elements="path")
    """Cache devices (L2ARC) of a ZFS pool. Remove failed cache devices with C(zpool remove)."""
    special: list[str] | None = option(None, elements="path")
    """Disks for the metadata of a ZFS pool. Several are a mirror.

    They cannot be removed from the pool again. If they fail, the pool is lost, so they must be as redundant as
    O(config.devices)."""
    replace_healthy: bool = False
    """Whether to also replace disks of a ZFS pool that have not failed."""
    ashift: int | None = None
    """Sector size of the ZFS pool, as a power of two. Proxmox VE defaults to V(12), which means 4 KiB sectors."""
    compression: Literal["on", "off", "gzip", "lz4", "lzjb", "zle", "zstd"] | None = None
    """Compression of a ZFS pool. Proxmox VE uses V(on) by default."""


@dataclass(frozen=True, kw_only=True)
class LocalStorageOptions(MismatchOptions):
    config: list[LocalStorage] = option(origin="pve_storage_local")
    """List of pools, volume groups and file systems."""
    allow_import: list[str] = option([], variable="pve_storage_allow_import")
    """Names of ZFS pools to import if they are on the listed disks. Without this, such disks are refused.

    A pool that another host or an earlier installation has not exported also needs O(force_import)."""
    force_import: list[str] = option([], variable="pve_storage_force_import")
    """Names of ZFS pools to import even if another host has not exported them. Includes O(allow_import).

    If that host still uses the pool, the import destroys it."""
    allow_extend: list[str] = option([], variable="pve_storage_allow_extend")
    """Names of ZFS pools that get the additional empty disks in O(config), as further disks of a mirror, as further vdevs, or
    as a special vdev.

    A new vdev has the level and width of the others. Adding it cannot be undone."""
    take_back_from: str | None = option(None, added="0.6.0")
    """The name of this node, if it has been reinstalled. What the listed disks hold is then used again, if it has the name
    and type of its item. ZFS pools are imported with force, thin pools are activated, and file systems get a mount unit.

    Refuses a pool or volume group that another host has used last, and a LUN of a SAN that does not record this name.

    Also imports the pools that are not in O(config), if a storage of this node uses them, and they pass the same checks."""
    take_back_pools: list[str] = option([], added="0.6.0")
    """Further ZFS pools to import with O(take_back_from), if they pass the same checks."""


@dataclass(frozen=True, kw_only=True)
class SharedStorage:
    name: str
    """Name of the storage."""
    wwid: str
    """WWID of the LUN, as C(multipath -ll) or C(/usr/lib/udev/scsi_id -g -d /dev/sdX) shows it."""
    vgname: str | None = None
    """Name of the volume group. Defaults to O(config[].name)."""


@dataclass(frozen=True, kw_only=True)
class SharedStorageOptions:
    config: list[SharedStorage] = option(origin="pve_storage_shared")
    """List of shared storages."""


@dataclass(frozen=True, kw_only=True)
class CephConfOptions:
    storage: str
    """Identifier of the storage."""
    conf: str = option(no_log=True)
    """Contents of the file, with sections such as C([global])."""
