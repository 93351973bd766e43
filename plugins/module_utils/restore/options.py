# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a user can ask of a restore, and of a drill."""

from __future__ import annotations

from dataclasses import dataclass

from ..core import units
from ..core.identifiers import read_storage_mapping, read_vmid
from ..definitions.option import option

SPARE_VMID = 9_000_000


def _check_moment(text: str) -> str:
    units.read_moment(text)
    return text


def _check_age(text: str) -> str:
    units.read_age(text)
    return text


@dataclass(frozen=True, kw_only=True)
class CopyOptions:
    backup_storage: str | None = option(None, variable="pve_restore_backup_storage pve_drill_backup_storage")
    """The only storage on which to look for backups. By default, all storages for backups have to answer."""
    storages: dict[str, str] = option({}, read=read_storage_mapping, variable="pve_restore_storages pve_drill_storages")
    """New storages for the volumes, by the names of the old ones. The key V(*) stands for all others."""
    check_space: bool = option(True, variable="pve_restore_check_space pve_drill_check_space")
    """Require that the storages have room. A storage that compresses may need less than estimated.

    A backup server does not tell how much of a VM's disk is used. If the whole disk does not fit on a thin storage, a restore
    only warns, but a drill fails."""
    spare_vmid: int = option(SPARE_VMID, read=read_vmid, variable="pve_restore_spare_vmid pve_drill_spare_vmid")
    """Temporary copies, for a drill or for the trial before a replacement, get the first VMID from this one on that has no
    guest and no volume.

    If the datacenter option C(next-id) enforces a range without this VMID, they get the last free VMID of that range."""


@dataclass(frozen=True, kw_only=True)
class BackupChoice:
    vmid: int | None = None
    """VMID of the guest in the backup."""
    name: str | None = None
    """Name of the guest. Together with O(guests[].vmid), the backup must have this name."""
    backup: str | None = None
    """Volume ID of the backup. By default, the latest one."""


@dataclass(frozen=True, kw_only=True)
class RestoredGuest(BackupChoice):
    before: str | None = None
    """Take the last backup before this time, instead of O(before)."""
    new_vmid: int | None = None
    """Restore the guest under this VMID."""
    node: str | None = None
    """Node of the guest. By default, the suitable node that has allocated the smallest share of its memory. See
    C(docs/placement.md).

    A guest that is replaced stays on its node."""
    apart_from: list[int] | None = None
    """VMIDs of guests whose nodes are avoided without O(guests[].node)."""
    avoid_nodes: list[str] | None = None
    """Nodes that are avoided without O(guests[].node)."""
    start: bool | None = None
    """Start the guest. By default, it starts if its backup has C(onboot), or if it replaces a running guest.

    Beside its original, it does not start by default, because it has the same IP address."""
    onboot: bool | None = None
    """Start the guest when its node boots. By default as in the backup, but V(false) beside its original."""
    unique: bool | None = None
    """Give the guest new MAC addresses. By default, only beside its original."""


@dataclass(frozen=True, kw_only=True)
class RestoreOptions(CopyOptions):
    guests: list[RestoredGuest] = option([])
    """Guests to restore. Each needs O(guests[].vmid), O(guests[].name) or O(guests[].backup).

    An item can be a plain VMID, as in V([110, 120])."""
    all: bool = False
    """Also restore all other guests that have a backup and whose VMID is free.

    One whose last backup is more than eight days older than the newest of all was probably removed on purpose. It is restored
    without C(onboot), and not started."""
    exclude: list[int] = option([])
    """VMIDs that O(all) leaves out."""
    before: str | None = option(None, read=_check_moment, variable="pve_restore_before")
    """Take the last backups before this time, such as V(2026-11-21) or V(2026-11-21T14:30+01:00). A time without an offset is
    read as UTC."""
    allow_replace: list[str] = option([])
    """VMIDs and names of existing guests that are replaced, such as V(110 web). They lose their snapshots, and everything
    written since the backup. Every run with this option replaces them again.

    The backup is first restored under a spare VMID, which proves that all of it can be read. That takes room for a second
    copy, and doubles the time. Only then is the guest shut down.

    Its replication jobs pause during the restore. Afterwards, its old replicas are deleted, and the jobs run again."""
    defer_start: bool = False
    """Leave the start to a later task that lists the same guests, so that several nodes can restore at the same time."""


@dataclass(frozen=True, kw_only=True)
class DrilledGuest(BackupChoice):
    check: str | None = None
    """A command that runs in the copy until it exits with 0, through C(pct exec) or the guest agent.

    It is split into words as by a shell, but no shell runs it. Others can see it, so it must hold no secret."""


@dataclass(frozen=True, kw_only=True)
class DrillOptions(CopyOptions):
    guests: list[DrilledGuest] = option([])
    """Guests to test, one after another. Each needs O(guests[].vmid), O(guests[].name) or O(guests[].backup).

    An item can be a plain VMID, as in V([110, 120])."""
    max_age: str | None = option(None, read=_check_age)
    """Leave out guests whose last drill has passed within this time, such as V(7d). By default, all are tested again."""
    timeout: int = option(600, least=1, variable="pve_drill_timeout")
    """Time limit in seconds for a copy to boot and pass its check."""
    fail: bool = True
    """Fail after the last guest if a drill has failed. With V(false), look at RV(drills)."""
