# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_backup)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...resources.on_guests import OnGuests
from ...resources.plain_vmids import TakesVmids
from ..options import BackupOptions
from ..taking import take_backups


class GuestBackup(TakesVmids, OnGuests):
    module = "guest_backup"
    options = BackupOptions

    def work(self, module: AnsibleModule, api: Api) -> Result:
        return take_backups(module, api, read_options(BackupOptions, module.params))

    documentation = """
short_description: Back up guests now
description:
  - Backs up VMs and containers, unless they have a backup that is young enough. For a schedule, see
    M(baremetal.proxmox.backup_job).
  - The module never prunes other backups. The next job counts the new one, and may prune it, unless it is O(protected).
  - To exceed the retention of the storage, an API user needs the privilege C(Datastore.Allocate) on it.
extends_documentation_fragment:
  - baremetal.proxmox.connection
notes:
  - All guests are checked before the first one is backed up.
  - A backup only counts if it has the kind and name of the guest, the storage has its key, and no verification has found it
    damaged.
"""
    examples = """
- name: Keep the state before the migration of the database
  baremetal.proxmox.guest_backup:
    guests: [111]
    storage: pbs
    max_age: 1h
    notes: Before PostgreSQL 18
    protected: true
  run_once: true

- name: Require last night's backups
  baremetal.proxmox.guest_backup:
    running: true
    max_age: 1d
    create: false
  run_once: true
"""
    returns = """
changes:
  description: The guests that were backed up, or whose backup got other notes or protection.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: back up, vmid: 111, name: db}
backups:
  description: The backup of each guest, new or young enough. C(time) is in seconds since 1970, C(size) in bytes.
  returned: success
  type: list
  elements: dict
  sample:
    - backup: "pbs:backup/vm/111/2026-11-21T21:00:04Z"
      vmid: 111
      time: 1795294804
      size: 8589934592
      notes: db
      protected: false
"""
