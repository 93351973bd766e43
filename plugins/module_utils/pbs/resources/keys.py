# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keys with which sync jobs encrypt and decrypt backups (src/api2/config/encryption_keys.rs).

The API tells only the fingerprint of a key. One call archives a key, and the same call takes that back. Only an archived
key can be removed.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...api.file_backup_jobs import key_text
from ...core.findings import Finding, Invalid, listed
from ...definitions.kinds import BOOL, JSON, Kind
from ...definitions.resource import Field, Item
from .common import ID, BackupServerResource


def _read_key(value: Any) -> str:
    text = key_text(value)
    if text is None or not _fingerprint(text):
        raise Invalid("not a key")
    return text


def _fingerprint(text: str) -> str:
    return str(json.loads(text).get("fingerprint") or "").lower()


class EncryptionKey(BackupServerResource):
    name = "encryption key"
    plural = "encryption keys of sync jobs"
    module = "pbs_encryption_key"
    variable = "pbs_server_encryption_keys"
    essentials = {"archived": ("archived", "active")}
    since = (4, 1, 9)
    description = (
        "Adds, archives and removes the keys with which sync jobs encrypt what they push, and decrypt what they pull.",
    )
    notes = (
        "Create a key with C(proxmox-backup-client key create --kdf none FILE), and keep it in your vault. The module never"
        " generates one, because its only copy would be lost with the server.",
        "A key is never replaced. Add the new one under another ID.",
        "Backups cannot be read without their key, so O(allow_remove) has to list it. No sync job may name it.",
    )
    examples = """
- name: Add the key for the copy at a provider
  baremetal.proxmox.pbs_encryption_key:
    config:
      - {id: provider, key: "{{ vault_provider_key }}"}
"""

    path = "/config/encryption-keys"
    reported = ("path", "kdf", "created", "modified", "fingerprint", "hint", "archived-at")
    key = Field("id", "ID of the key.", **ID)
    fields = (
        Field(
            "key",
            "Contents of the key file, without a passphrase.",
            Kind("key file", _read_key, str, JSON.option),
            required=True,
            secret=True,
            marker=True,
            pattern=r"\{.*\}",
            meaning="the text of a key file from 'proxmox-backup-client key create --kdf none'",
        ),
        Field("archived", "Use the key only for decryption.", BOOL, default=False),
    )
    guarded = True
    recreatable = False

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        rows = api.get(self.path, **{"include-archived": True})
        return [{**row, "key": row.get("fingerprint"), "archived": "archived-at" in row} for row in rows]

    def names(self, api: Any) -> set[str]:
        return {str(row["id"]) for row in self.rows(api)}

    def same_secret(self, one: Field, secret: Any, marker: Any) -> bool | None:
        return _fingerprint(secret) == str(marker).lower()

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[str]]:
        jobs = api.get("/config/sync", **{"sync-direction": "all"})
        found = {
            name: [
                f"sync job '{job['id']}'"
                for job in jobs
                if name in (job.get("active-encryption-key"), *job.get("associated-key", ()))
            ]
            for name in identities
        }
        return {name: users for name, users in found.items() if users}

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        for change in changes:
            if change.action == "update" and "key" in change.to_set:
                problem = f"the server has another key, with the fingerprint {change.present.raw['fingerprint']}"
                yield change.finding("key", problem, "Add this one under another ID")
            elif change.action == "delete" and (users := self.users(api, [change.key]).get(change.key)):
                yield change.finding("", f"used by {listed(users)}", pending=True, awaits=("pbs_sync_job",))

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.post(self.path, id=change.key, key=form["key"])
        if change.to_set.get("archived"):
            api.post(self.address(change.key))

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.post(self.address(change.key), **change.digest)

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if not change.present.raw["archived"]:
            api.post(self.address(change.key), **change.digest)
        api.delete(self.address(change.key))

    def explain(self, item: Item, reason: str) -> str | None:
        return "Give the sync job another active_encryption_key first." if "in use by sync job" in reason else None
