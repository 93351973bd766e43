# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create storage definitions for Proxmox Backup Server."""

from __future__ import annotations

import base64
import os
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils.core.errors import InputError
from . import key_files
from .observed import Observed
from .storages import Storage

# New secrets by server and token
Secrets = Mapping[tuple[str, str], str]


def storage_definitions(wanted: Sequence[Storage], observed: Observed, secrets: Secrets) -> list[dict[str, Any]]:
    """Return the config of the module storage. Raises InputError for a key file that cannot be used."""
    return [
        one.definition(observed.fingerprints.get(one.server.name))
        | _secret(secrets.get((one.server.name, one.token)))
        | _keys(one, observed.state(one))
        | ({"recreate": True} if one.leaves_address(observed.state(one)) else {})
        for one in wanted
    ]


def new_secrets(results: Sequence[Mapping[str, Any]]) -> Secrets:
    """C(results): of a loop over the servers, of M(resources) with M(pbs_token)."""
    return {
        (str(one["item"]), token): secret
        for one in results
        for token, secret in (one.get("modules", {}).get("pbs_token", {}).get("secrets") or {}).items()
    }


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
        raise InputError(f"master_pubkey_file: {path} cannot be read: No such file or directory")
    return base64.b64encode(text.encode()).decode()
