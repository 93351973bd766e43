# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_rollback)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...resources.on_guests import OnGuests
from ...resources.plain_vmids import TakesVmids
from ..options.operations import RollbackOptions
from ..rollback import roll_back_guests


class GuestRollback(TakesVmids, OnGuests):
    module = "guest_rollback"
    options = RollbackOptions
    shared = ("snapshot",)

    def work(self, module: AnsibleModule, api: Api) -> Result:
        return roll_back_guests(module, read_options(RollbackOptions, module.params), api)

    documentation = """
short_description: Roll guests back to a snapshot
description:
  - Rolls VMs and containers back to a snapshot, with their disks and settings. Everything written since then is lost.
  - A running guest is stopped for this, without a shutdown of its system.
  - Every run rolls back again, so the module always reports a change.
extends_documentation_fragment:
  - baremetal.proxmox.connection
notes:
  - All guests are checked before the first one is rolled back.
  - ZFS only rolls back to the latest snapshot. Remove later ones with M(baremetal.proxmox.guest_snapshot) first.
"""
    examples = """
- name: Return to the state before the upgrade
  baremetal.proxmox.guest_rollback:
    guests:
      - {vmid: 110, snapshot: before-upgrade}
    allow_rollback: [110 web]
  run_once: true
"""
    returns = """
changes:
  description: The guests that were rolled back, in this order.
  returned: success
  type: list
  elements: dict
  sample:
    - {vmid: 110, name: web, snapshot: before-upgrade}
"""
