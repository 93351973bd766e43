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

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils.backups.definitions import new_secrets, storage_definitions
from ..plugin_utils.backups.inventory import read_storages
from ..plugin_utils.backups.key_files import Decrypt
from ..plugin_utils.backups.observed import Observed
from ..plugin_utils.common.filters import filter_errors, with_vault


def backup_definitions(
    config: Any,
    hostvars: Mapping[str, Any],
    user: str,
    servers: Sequence[Mapping[str, Any]],
    known: Mapping[str, Any],
    accounts: Sequence[Mapping[str, Any]] | None = None,
    tokens: Sequence[Mapping[str, Any]] | None = None,
    decrypt: Decrypt | None = None,
) -> list[dict[str, Any]]:
    if accounts is None and tokens is None:
        raise AnsibleFilterError("backup_definitions: accounts is required.")
    wanted = read_storages(config, hostvars, user, decrypt=decrypt)
    secrets = new_secrets([*(accounts or ()), *(tokens or ())])
    with filter_errors():
        return storage_definitions(wanted, Observed.read(servers, known), secrets)


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"backup_definitions": with_vault(backup_definitions)}
