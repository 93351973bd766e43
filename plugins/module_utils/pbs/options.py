# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the operations on a backup server."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..definitions.mismatches import MismatchOptions
from ..definitions.option import option


@dataclass(frozen=True, kw_only=True)
class DatastoreDisk:
    name: str
    """Name of the file system, which is mounted on C(/mnt/datastore/NAME). Also the name of a ZFS pool."""
    devices: list[str] = option(elements="path")
    """Disks as C(/dev/disk/by-id/…). Only ZFS supports more than one disk."""
    filesystem: Literal["ext4", "xfs", "zfs"] = "ext4"
    """Type of the file system. V(zfs) requires a Proxmox kernel."""
    raidlevel: Literal["single", "mirror", "raid10", "raidz", "raidz2", "raidz3"] | None = None
    """RAID level of a ZFS pool. Defaults to V(single)."""
    special: list[str] | None = option(None, elements="path", added="0.7.0")
    """Disks for the metadata of a ZFS pool, which speed up a datastore on hard disks.

    They must be as redundant as the data vdevs, and cannot be removed."""
    replace_healthy: bool = False
    """Whether to also replace disks of a ZFS pool that have not failed."""


@dataclass(frozen=True, kw_only=True)
class DatastoreDiskOptions(MismatchOptions):
    config: list[DatastoreDisk] = option(origin="pbs_server_disks")
    """List of file systems."""


@dataclass(frozen=True, kw_only=True)
class Namespace:
    store: str
    """Name of the datastore on this server."""
    ns: str = ""
    """Namespace in it, such as V(site/rack). The root namespace if empty."""


@dataclass(frozen=True, kw_only=True)
class CleanupOptions:
    namespaces: list[Namespace]
    """Where to look."""


@dataclass(frozen=True, kw_only=True)
class BackupListOptions:
    namespaces: list[Namespace]
    """Where to look."""
    future: bool = option(False, added="0.3.0")
    """In place of C(backups), return as C(future) the groups of all types whose latest backup is dated in the future. This
    includes the namespaces below."""
