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

from typing import Any

from ..plugin_utils.backups import key_files
from ..plugin_utils.backups.definitions import backup_definitions


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"backup_definitions": key_files.with_vault(backup_definitions)}
