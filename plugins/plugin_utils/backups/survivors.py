# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The backups that a backup server holds for a cluster which has no storage for them yet."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...module_utils.backups.catalog import Backup, key_problem
from ...module_utils.core.errors import InputError
from ...module_utils.core.findings import Finding, listed
from ...module_utils.core.units import in_future
from ..common.findings import Place
from .storages import STORAGES, Storage, fingerprint_of


class Survivors:
    """C(namespace): an item in the result of M(baremetal.proxmox.pbs_backup_info)."""

    def __init__(self, storage: Storage, namespace: Mapping[str, Any]) -> None:
        self.storage, self.error = storage, namespace.get("error")
        self._rows: Sequence[Mapping[str, Any]] = namespace.get("backups", ())

    def latest(self, before: float | None = None) -> dict[int, Backup]:
        """By VMID. A token only sees the backups that it owns."""
        own = (one for one in self._rows if one["owner"] == self.storage.token and not in_future(one["time"]))
        rows = [one for one in own if one["time"] < (before or float("inf"))]
        return {one["vmid"]: self._backup(one) for one in sorted(rows, key=lambda one: (one["vmid"], one["time"]))}

    def _backup(self, row: Mapping[str, Any]) -> Backup:
        known = {key: row[key] for key in ("vmid", "type", "time", "size", "notes", "damaged")}
        return Backup(f"{self.storage.name}:", key=row["fingerprint"] or "", **known)

    def findings(self, host: str, chosen: Sequence[Backup]) -> Iterator[Finding]:
        """The cluster never replaces a key, so it must not get a wrong or a new one."""
        place = Place(host, f"{STORAGES}[{self.storage.name}]")
        if self._rows and all(one["owner"] != self.storage.token for one in self._rows):
            owners = listed(sorted({str(one["owner"]) for one in self._rows}))
            problem = f"the backups in {self.storage.path} belong to {owners}, but the cluster logs in as {self.storage.token}"
            yield place.finding(problem, "Keep the names of the cluster and the storage, or set user and token")
        file, hint = place.inside("encryption_key_file"), "Provide the key of the backups"
        if self.storage.key_missing:
            yield file.finding(f"{self.storage.key_file} does not exist, and a new key could read no backup", hint)
            return
        try:
            key = self.storage.key()
        except InputError as error:
            yield file.finding(error.message)
            return
        present = "" if key is None else fingerprint_of(key)
        if present is None:
            yield file.finding(f"{self.storage.key_file} contains no Proxmox key", hint)
            return
        holder = self.storage.key_file or "the inventory"
        unreadable: dict[str, list[int]] = {}
        for backup in chosen:
            if why := key_problem(backup.key, present, holder):
                unreadable.setdefault(why, []).append(backup.vmid)
        for why, vmids in unreadable.items():
            other = "" if len(vmids) == len(chosen) else ", or add these VMIDs to pve_restore_exclude"
            yield file.finding(f"the backup of {listed(vmids)} cannot be read: {why}", hint + other)
