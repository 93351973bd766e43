# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The secret and the keys of PBS storages. The API returns none of them, so only a module on a node can compare or keep them."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ...api import master_key, storage_secrets
from ...api.connection import Api
from ...api.storage_secrets import KEY, MASTER_KEY, PASSWORD
from ...core.findings import Finding
from ...definitions.changes import Change, Wanted
from ...machine.machine import Machine
from ...view.cluster import ClusterView


def _pem(encoded: str) -> str:
    try:
        return base64.b64decode(encoded).decode(errors="replace")
    except ValueError:
        return ""


def check(item: Mapping[str, Any]) -> Iterator[Finding]:
    if problem := master_key.problem(_pem(item.get("master_pubkey") or "")):
        yield Finding("master_pubkey", problem, master_key.HINT)


def with_master_key(api: Api, row: Mapping[str, Any]) -> Mapping[str, Any]:
    """A row of the API with the digest of its master key, of which the API only says 1."""
    text = not api.host and row.get("master-pubkey") and storage_secrets.read(Machine(), row["storage"], MASTER_KEY)
    return {**row, "master-pubkey": storage_secrets.digest(text)} if text else row


def same_master_key(encoded: str, marker: object) -> bool | None:
    return None if str(marker) == "1" else storage_secrets.digest(_pem(encoded)) == marker


def same_key(key: str, marker: object) -> bool | None:
    """The API shows the fingerprint that is written in the key, or 1 for a key without one.

    Never False: older backups need the present key, so only C(update_password: always) replaces it.
    """
    if key == "autogen":
        return True
    try:
        return json.loads(key).get("fingerprint") == marker or None
    except (ValueError, AttributeError):
        return None


def carried_over(api: Api, item: Wanted) -> Wanted:
    """A storage that may be recreated, with what Proxmox VE deletes together with the old definition."""
    if api.host or not item.recreate or item.label not in (None, "pbs"):
        return item
    secret, key, master = (storage_secrets.read(Machine(), item.key, kind) for kind in (PASSWORD, KEY, MASTER_KEY))
    if not secret or ClusterView(api).storages.get(item.key).type != "pbs":
        return item
    stored = {"password": secret, "encryption_key": key, "master_pubkey": base64.b64encode(master.encode()).decode()}
    given = {
        name: one for name, one in item.values.items() if not (key and (name, one) == ("encryption_key", "autogen"))
    }
    return replace(item, values={**{name: one for name, one in stored.items() if one}, **given})


def drops_key(change: Change) -> bool:
    """Whether Proxmox VE deletes or overwrites the file with the encryption key."""
    if not (change.present and change.present.raw.get("encryption-key")):
        return False
    return change.action != "update" or "encryption-key" in (*change.to_set, *change.to_unset)


def save_key(api: Api, change: Change) -> None:
    """C(state=deleted) asks for the key to be deleted. Other changes must not cost it, even if they fail halfway."""
    if not api.host and (change.absent or change.action != "delete") and drops_key(change):
        storage_secrets.retire_key(Machine(), change.key)
