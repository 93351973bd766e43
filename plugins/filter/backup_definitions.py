# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: backup_definitions
short_description: Create storage definitions for Proxmox Backup Server
version_added: 0.1.0
description:
  - Returns the value for O(baremetal.proxmox.storage#module:config), with the secrets of new tokens, and encryption keys for
    storages that have none.
options:
  _input:
    description: Storages (variable C(pve_backup_storages)).
    type: list
    elements: dict
    required: true
  hostvars:
    description: Variables of all hosts.
    type: dict
    required: true
  user:
    description: Default user on the backup server.
    type: str
    required: true
  servers:
    description: Results of M(baremetal.proxmox.pbs_info) for all servers.
    type: list
    elements: dict
    required: true
  known:
    description: RV(baremetal.proxmox.storage_pbs_info#module:storages).
    type: dict
    required: true
  accounts:
    description: Results of M(baremetal.proxmox.resources) for all servers, with the secrets of new tokens.
    type: list
    elements: dict
  tokens:
    description:
      - Results of M(baremetal.proxmox.pbs_token) for all servers.
      - Deprecated, use O(accounts) instead. One of the two is required.
    type: list
    elements: dict
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
config: >-
  {{ pve_backup_storages | baremetal.proxmox.backup_definitions(hostvars=hostvars, user='rack@pbs', servers=servers.results,
     known=known.storages, accounts=accounts.results) }}
"""

RETURN = r"""
_value:
  description: Storage definitions, which contain secrets.
  type: list
  elements: dict
"""

import base64
import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils import key_files
from ..plugin_utils.backups import Storage
from .backup_plan import fingerprints, read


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
    """Existing encryption keys are never replaced."""
    found = {}
    if one.key_file and not known.get("encryption_key"):
        found["encryption_key"] = one.first_key()
    if one.get("master_pubkey_file") and not known.get("defined"):
        found["master_pubkey"] = _encoded(one.get("master_pubkey_file"), one.decrypt)
    return found


def _encoded(path: str, decrypt: key_files.Decrypt | None) -> str:
    text = key_files.read(os.path.expanduser(path), decrypt)
    if text is None:
        raise AnsibleFilterError(f"master_pubkey_file: {path} cannot be read: No such file or directory")
    return base64.b64encode(text.encode()).decode()


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"backup_definitions": key_files.with_vault(backup_definitions)}
