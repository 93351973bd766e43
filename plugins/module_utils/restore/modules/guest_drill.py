# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_drill)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...machine.machine import Machine
from ...resources.plain_vmids import TakesVmids
from ..drill import drill_guests
from ..options import DrillOptions


class GuestDrill(TakesVmids, OnCluster):
    module = "guest_drill"
    options = DrillOptions
    with_ceph = False

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        return drill_guests(module, read_options(DrillOptions, module.params), api, machine)

    documentation = """
short_description: Test that backups can be restored and booted
description:
  - Restores the latest backup of each guest on this node under a spare VMID, boots the copy, and removes it.
  - The copy has no network, no devices or directories of the node, and no hook script. Its name begins with C(drill-).
  - A VM has booted when its guest agent answers, a container when systemd has finished. Templates, VMs without the setting
    C(agent), and containers with an C(entrypoint) and no check are only restored.
  - The cluster keeps the result of each guest, which M(baremetal.proxmox.usage_info) returns.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.restore
"""
    examples = """
- name: Prove the backup of the database
  baremetal.proxmox.guest_drill:
    guests:
      - {name: db, check: pg_isready}
    max_age: 6d
  run_once: true
"""
    returns = """
changes:
  description: The guests that were tested, and the leftovers of interrupted runs that were removed.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: drill, vmid: 111, name: db}
drills:
  description:
    - The result for each guest. C(error) is null if it passed, C(seconds) is how long the restore took, and C(booted) whether
      the copy was seen to boot. C(time) and C(size) are those of the backup, and C(left_out) lists the volumes and bind mounts
      that it lacks.
  returned: success, or if a drill has failed
  type: list
  elements: dict
  sample:
    - vmid: 111
      name: db
      backup: "pbs:backup/vm/111/2026-11-21T21:00:04Z"
      time: 1795294804
      size: 8589934592
      seconds: 41.5
      booted: true
      left_out: []
      error: null
"""
