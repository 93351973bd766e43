# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_restore)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...definitions.operation import Result
from ...gate.on_cluster import OnCluster
from ...machine.machine import Machine
from ...resources.plain_vmids import TakesVmids
from ..restoring import ARGUMENTS, converge


class GuestRestore(TakesVmids, OnCluster):
    module = "guest_restore"
    arguments = ARGUMENTS
    with_ceph = False

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        return converge(module, api, machine, ceph)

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
options:
  guests:
    description:
      - Guests to restore. Each needs O(guests[].vmid), O(guests[].name) or O(guests[].backup).
      - An item can be a plain VMID, as in V([110, 120]).
    suboptions:
      vmid:
        description: Original VMID of the guest.
      name:
        description: Name of the guest. Together with O(guests[].vmid), the backup must have this name.
      backup:
        description: Volume ID of the backup. By default, the latest one.
      before:
        description: Take the last backup before this time, instead of O(before).
      new_vmid:
        description: Restore the guest under this VMID.
      node:
        description:
          - Node of the guest. By default, the suitable node that has allocated the smallest share of its memory. See
            C(docs/placement.md).
          - A guest that is replaced stays on its node.
      apart_from:
        description: VMIDs of guests whose nodes are avoided without O(guests[].node).
      avoid_nodes:
        description: Nodes that are avoided without O(guests[].node).
      start:
        description:
          - Start the guest. By default, it starts if its backup has C(onboot), or if it replaces a running guest.
          - Beside its original, it does not start by default, because it has the same IP address.
      onboot:
        description: Start the guest when its node boots. By default as in the backup, but V(false) beside its original.
      unique:
        description: Give the guest new MAC addresses. By default, only beside its original.
  all:
    description:
      - Also restore all other guests that have a backup and whose VMID is free.
      - One whose last backup is more than eight days older than the newest of all was probably removed on purpose. It is restored
        without C(onboot), and not started.
  exclude:
    description: VMIDs that O(all) leaves out.
  before:
    description:
      - >-
        Take the last backups before this time, such as V(2026-11-21) or V(2026-11-21T14:30+01:00). A time without an offset
        is read as UTC.
  allow_replace:
    description:
      - VMIDs and names of existing guests that are replaced, such as V(110 web). They lose their snapshots, and everything
        written since the backup. Every run with this option replaces them again.
      - The backup is first restored under a spare VMID, which proves that all of it can be read. That takes room for a second
        copy, and doubles the time. Only then is the guest shut down.
      - Its replication jobs pause during the restore. Afterwards, its old replicas are deleted, and the jobs run again.
  defer_start:
    description: Leave the start to a later task that lists the same guests, so that several nodes can restore at the same time.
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
