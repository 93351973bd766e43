# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create storage definitions for Proxmox Backup Server. The filter backup_definitions documents the arguments."""

from __future__ import annotations

import base64
import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError

from . import key_files
from .plan import fingerprints, read
from .storages import Storage


def backup_definitions(
    config: Any,
    hostvars: Mapping[str, Any],
    user: str,
    servers: Sequence[Mapping[str, Any]],
    known: Mapping[str, Any],
    accounts: Sequence[Mapping[str, Any]] | None = None,
    tokens: Sequence[Mapping[str, Any]] | None = None,
    decrypt: key_files.Decrypt | None = None,
) -> list[dict[str, Any]]:
    if accounts is None and tokens is None:
        raise AnsibleFilterError("backup_definitions: accounts is required.")
    pins = fingerprints(servers)
    secrets = {
        (str(one["item"]), token): secret
        for one in (*(accounts or ()), *(tokens or ()))
        # by their form, because both may be passed in the same position
        for token, secret in ((one["modules"]["pbs_token"] if "modules" in one else one).get("secrets") or {}).items()
    }
    return [
        one.definition(pins.get(one.server.name))
        | _secret(secrets.get((one.server.name, one.token)))
        | _keys(one, known.get(one.name) or {})
        for one in read(config, hostvars, user, decrypt=decrypt)
    ]


def _secret(secret: str | None) -> dict[str, str]:
    return {"password": secret, "update_password": "always"} if secret else {}


def _keys(one: Storage, known: Mapping[str, Any]) -> dict[str, str]:
    """Existing encryption keys are never replaced. The module compares the master key."""
    found = {}
    if one.key_file and not known.get("encryption_key"):
        found["encryption_key"] = one.first_key()
    if one.master_file and (os.path.exists(one.master_file) or not known.get("defined")):
        found["master_pubkey"] = _encoded(one.get("master_pubkey_file"), one.decrypt)
    return found


def _encoded(path: str, decrypt: key_files.Decrypt | None) -> str:
    text = key_files.read(os.path.expanduser(path), decrypt)
    if text is None:
        raise AnsibleFilterError(f"master_pubkey_file: {path} cannot be read: No such file or directory")
    return base64.b64encode(text.encode()).decode()
