# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_migrate)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...resources.on_guests import OnGuests
from ...resources.plain_vmids import TakesVmids
from ..migration import migrate_guests
from ..options.operations import MigrateOptions


class GuestMigrate(TakesVmids, OnGuests):
    module = "guest_migrate"
    options = MigrateOptions
    relations = {"mutually_exclusive": [("node", "all_of")]}
    shared = ("node",)

    def work(self, module: AnsibleModule, api: Api) -> Result:
        return migrate_guests(module, read_options(MigrateOptions, module.params), api)

    documentation = """
short_description: Migrate guests to other nodes
description:
  - Migrates VMs and containers to the nodes that you name, or all guests of a node to the others.
  - Guests that are already there stay as they are.
  - Running VMs are migrated live, with their local disks. Running containers are restarted, if O(restart) allows it.
  - For guests in the HA manager, the module requests the migration and waits until they have arrived.
extends_documentation_fragment:
  - baremetal.proxmox.connection
notes:
  - Before the first migration, the module checks all guests for whatever would stop it, such as nodes that are offline, local
    ISO images, devices without a hardware mapping, storages that the target does not have, and HA rules.
  - A running guest also needs its bridges and its hook script there. Other doubts, such as a missing VLAN, another CPU model or
    too little space, cause a warning. See C(docs/placement.md).
  - A node in maintenance takes no guests.
"""
    examples = """
- name: Move two guests to another node
  baremetal.proxmox.guest_migrate:
    guests: [110, 120]
    node: pve2
    restart: true
  run_once: true

- name: Empty a node that will be removed
  baremetal.proxmox.guest_migrate:
    all_of: pve3
    restart: true
  run_once: true
"""
    returns = """
changes:
  description: The guests that were migrated, in the order of O(guests).
  returned: success
  type: list
  elements: dict
  sample:
    - {vmid: 110, name: web, from: pve1, to: pve2}
"""
