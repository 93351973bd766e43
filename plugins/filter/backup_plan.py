# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: backup_plan
short_description: Plan users, tokens and permissions on backup servers
version_added: 0.1.0
description:
  - Determines what the storages of the role C(pve_backup) require on each backup server, and checks them. The result contains
    no secrets.
options:
  _input:
    description: Storages (variable C(pve_backup_storages)).
    type: list
    elements: dict
    required: true
  host:
    description: Inventory name of the cluster's first host for messages.
    type: str
    required: true
  hostvars:
    description: Variables of all hosts.
    type: dict
    required: true
  user:
    description: Default user on the backup server (variable C(pve_backup_user)).
    type: str
    required: true
  servers:
    description: Results of M(baremetal.proxmox.pbs_info) for all servers, with the inventory name as C(item).
    type: list
    elements: dict
    default: []
  known:
    description: RV(baremetal.proxmox.storage_pbs_info#module:storages), if available.
    type: dict
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
plan: "{{ pve_backup_storages | baremetal.proxmox.backup_plan(host='pve1', hostvars=hostvars, user='rack@pbs') }}"
"""

RETURN = r"""
_value:
  description:
    - C(findings) has all problems.
    - C(servers) has the value for O(baremetal.proxmox.resources#module:config) of each server, by inventory name.
    - C(asked) is the value for O(baremetal.proxmox.storage_pbs_info#module:config).
    - C(new) has the storages that need a new secret, C(save) those whose encryption key is missing on the controller.
  type: dict
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..plugin_utils.backups.inventory import read_storages
from ..plugin_utils.backups.key_files import Decrypt
from ..plugin_utils.backups.observed import Observed
from ..plugin_utils.backups.plan import plan_backups
from ..plugin_utils.common.filters import with_vault


def backup_plan(
    config: Any,
    host: str,
    hostvars: Mapping[str, Any],
    user: str,
    servers: Sequence[Mapping[str, Any]] = (),
    known: Mapping[str, Any] | None = None,
    decrypt: Decrypt | None = None,
) -> dict[str, Any]:
    variables = hostvars[host]
    wanted = read_storages(config, hostvars, user, str(variables.get("pve_cluster_name") or host), decrypt)
    plan = plan_backups(host, wanted, variables, Observed.read(servers, known))
    return {
        "findings": [str(one) for one in plan.findings],
        "servers": plan.accounts,
        "asked": plan.logins,
        "new": plan.new,
        "save": [{"storage": one.name, "path": one.key_file} for one in plan.unsaved],
    }


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"backup_plan": with_vault(backup_plan)}
