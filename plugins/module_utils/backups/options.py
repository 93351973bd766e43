# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the modules that take and test backups."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..apt.repository_options import Repository
from ..core import units
from ..core.findings import Invalid
from ..core.parsers import matching
from ..definitions.option import option

_read_fingerprint = matching(r"(?:[0-9A-Fa-f]{2}:){31}[0-9A-Fa-f]{2}", "a SHA-256 fingerprint")


def _read_age(text: str) -> str:
    units.read_age(text)
    return text


@dataclass(frozen=True, kw_only=True)
class GuestToBackUp:
    vmid: int
    """VMID of the guest."""


@dataclass(frozen=True, kw_only=True)
class BackupOptions:
    guests: list[GuestToBackUp] = option([])
    """Guests to back up. An item can be a plain VMID, as in V([110, 120])."""
    running: bool = False
    """Also back up all guests that are running."""
    storage: str | None = option(None, read=str.strip, origin="pve_upgrade_backup_storage")
    """Storage for the backups. Only with O(create=false) can it be left out, so that backups on all storages count."""
    max_age: str | None = option(None, read=_read_age, origin="pve_upgrade_backup_max_age")
    """A backup that is younger than this is enough, such as V(90m), V(12h), V(7d) or V(2w).

    Without it, every run takes new backups."""
    create: bool = True
    """With V(false), the module takes no backup, and fails if a guest has none within O(max_age)."""
    mode: Literal["snapshot", "suspend", "stop"] = "snapshot"
    """V(suspend) and V(stop) interrupt a running guest."""
    notes: str | None = None
    """Notes of the backup, also of one that is young enough. A new one has the name of the guest by default."""
    protected: bool | None = None
    """Protect the backup from pruning and removal, also one that is young enough."""

    def __post_init__(self) -> None:
        if self.create and not self.storage:
            raise Invalid("required to take a backup", path="storage")
        if not self.create and self.max_age is None:
            raise Invalid("required with create: false", path="max_age")


@dataclass(frozen=True, kw_only=True)
class FileJob:
    name: str
    """Name of the job. The job's systemd units are named C(baremetal-file-backup-NAME)."""
    state: Literal["present", "absent"] = "present"
    """V(absent) removes the timer and the secrets of the job, and keeps its backups."""
    paths: list[str] = option([])
    """Directories to back up. Tar archives can also include single files. Local file systems that are mounted below these
    paths are included. The job fails for any other, until you list it here or in O(config[].exclude_mounts). It also fails if
    a path or file system is empty that had content in the last backup."""
    exclude_mounts: list[str] = option([], added="0.8.0")
    """Leave out the file systems that are mounted on or below these directories."""
    node_configuration: bool = False
    """Back up C(/etc), C(/etc/pve) and a consistent copy of the pmxcfs database."""
    before: list[str] = option([])
    """Command to run first, such as a database dump, as a list of arguments. If the command fails, the backup fails."""
    schedule: str = "daily"
    """Schedule as a systemd calendar event, such as V(daily) or V(Sun 03:00)."""
    storage: str | None = None
    """Storage of this node on a backup server. The job uses its token and encryption key."""
    repository: str | None = None
    """Backup server to back up to, as C(USER@REALM!TOKEN@SERVER:DATASTORE)."""
    namespace: str | None = None
    """Namespace in O(config[].repository)."""
    fingerprint: str | None = None
    """Fingerprint of the certificate of O(config[].repository). If omitted, the stored one is kept. An empty string removes
    the stored fingerprint."""
    secret: str | None = option(None, no_log=True)
    """Secret of the token in O(config[].repository). If omitted, the stored one is kept."""
    encryption_key: object = option(None, no_log=True)
    """Text of a key file without a passphrase, for O(config[].repository). Older backups need the key that they were made
    with."""
    nfs: str | None = None
    """NFS share for tar archives, as C(SERVER:/EXPORT). It is only mounted while the job runs."""
    mount: str | None = None
    """Mount point of a share or disk for tar archives. The job fails if nothing is mounted there."""
    directory: str | None = None
    """Directory for the archives, relative to the share. Defaults to C(file-backups/HOSTNAME)."""
    keep: int | None = None
    """Number of tar archives to keep. Required with C(nfs) and C(mount)."""
    encrypt_to: list[str] = option([])
    """Public keys of age or SSH for which tar archives are encrypted."""
    unencrypted: bool = False
    """Allow C(node_configuration) without encryption, although it contains keys and passwords."""
    notify: Literal["failure", "always"] = "failure"
    """When to notify. Nodes use the notification system of Proxmox VE, in addition to C(webhook) and C(mail)."""
    webhook: str | None = option(None, no_log=True)
    """URL to which notifications are posted as JSON."""
    mail: list[str] = option([])
    """Recipients of notifications. Requires C(/usr/sbin/sendmail)."""
    test: bool = option(False, added="0.3.0")
    """With O(config[].repository), back up and restore 4 KiB if the address, the secret or the key is new. This is not
    reported as a change. M(baremetal.proxmox.pbs_test_cleanup) removes that backup."""


@dataclass(frozen=True, kw_only=True)
class FileBackupOptions:
    config: list[FileJob] = option(origin="pve_backup_files")
    """List of jobs."""
    client_source: Repository | None = None
    """APT source of C(proxmox-backup-client-static). It is only added if a job needs the client and it is missing."""


@dataclass(frozen=True, kw_only=True)
class StorageTestOptions:
    storages: list[str]
    """IDs of storages of the type C(pbs)."""
    force: bool = False
    """Also test storages that have passed with their present settings."""


@dataclass(frozen=True, kw_only=True)
class FingerprintOptions:
    previous: str = option(read=_read_fingerprint)
    """SHA-256 fingerprint of the former certificate."""
    fingerprint: str = option(read=_read_fingerprint)
    """That of the new one."""
