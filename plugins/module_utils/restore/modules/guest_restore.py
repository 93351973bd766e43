# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_restore)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...machine.machine import Machine
from ...resources.plain_vmids import TakesVmids
from ..options import RestoreOptions
from ..restoring import restore_guests


class GuestRestore(TakesVmids, OnCluster):
    module = "guest_restore"
    options = RestoreOptions
    with_ceph = False

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        return restore_guests(module, read_options(RestoreOptions, module.params), api, machine)

    documentation = """
short_description: Restore guests from their backups
description:
  - Restores VMs and containers on any node of the cluster, and starts them by their setting C(startup).
  - A guest that exists with the VMID, kind and name of the backup stays as it is, unless O(allow_replace) names it.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.restore
notes:
  - Backups, keys, VMIDs and storages of all guests are checked before the first one is restored.
  - If the chosen backup is damaged, the module fails. It never takes an older one by itself.
  - A cloud-init drive that a lost VM has left behind is replaced. Its other volumes stay.
  - Backups hold no snapshots, pool memberships or HA resources.
"""
    examples = """
- name: Get a removed guest back
  baremetal.proxmox.guest_restore:
    guests:
      - {name: web}
  run_once: true

- name: Restore Friday's state beside the original
  baremetal.proxmox.guest_restore:
    guests:
      - {vmid: 111, before: "2026-11-21", new_vmid: 511}
    storages: {"*": scratch}
  run_once: true

- name: Replace a guest by its latest backup
  baremetal.proxmox.guest_restore:
    guests: [110]
    allow_replace: [110 web]
  run_once: true
"""
    returns = """
changes:
  description:
    - What was done, in this order. C(source) is the VMID in the backup, C(time) and C(size) are those of the backup.
    - For a replicated guest, C(replicas) lists the volumes to delete by node. A warning names any that had to stay.
  returned: success
  type: list
  elements: dict
  sample:
    - action: restore
      vmid: 110
      name: web
      node: pve1
      backup: "pbs:backup/vm/110/2026-11-21T21:00:04Z"
      source: 110
      time: 1795294804
      size: 8589934592
      start: true
    - {action: start, vmid: 110, name: web}
kept:
  description: Listed guests that exist, and were not replaced.
  returned: success
  type: list
  elements: dict
  sample:
    - {vmid: 111, name: db, node: pve2}
resumed:
  description: Guests that an earlier task or an interrupted run has restored, but not started.
  returned: success
  type: list
  elements: dict
  sample:
    - {vmid: 120, backup: "pbs:backup/ct/120/2026-11-21T21:05:00Z", start: true}
"""
