# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_migrate)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...definitions.operation import Result
from ...resources.on_guests import OnGuests
from ...resources.plain_vmids import TakesVmids
from ..migration import ARGUMENTS, converge


class GuestMigrate(TakesVmids, OnGuests):
    module = "guest_migrate"
    arguments = ARGUMENTS
    relations = {"mutually_exclusive": [("node", "all_of")]}
    shared = ("node",)

    def work(self, module: AnsibleModule, api: Api) -> Result:
        return converge(module, api)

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
options:
  guests:
    description:
      - Guests and their nodes. A guest waits for the earlier ones that leave its target.
      - With O(node), an item can be a plain VMID, as in V([110, 120]).
    suboptions:
      vmid:
        description: VMID of the guest.
      node:
        description: Node to migrate the guest to, unless O(node) names it.
      storage:
        description: Storage for local disks on the target. By default, they stay on the storage of the same name.
  node:
    description: Target of the O(guests) that name no node. Not valid with O(all_of).
    version_added: 0.6.0
  all_of:
    description:
      - Also migrate all other guests of this node, running or not, such as before its removal.
      - Each guest goes to the suitable node that has allocated the smallest share of its memory.
  restart:
    description: Allow running containers to be restarted. They cannot be migrated live.
  workers:
    description:
      - Most migrations at once from or to each node. V(1) handles all guests one after another.
      - The default is the datacenter option C(max_workers). Without it, there are two if the migration network carries no link of
        corosync, and otherwise one.
    version_added: 0.5.0
  pairs:
    description:
      - Lists of guests, by name or VMID, of which only one is restarted at a time. With V([]), there are no such guests.
      - By default, this applies to all guests.
    version_added: 0.5.0
  timeout:
    description: Time limit for each guest in seconds.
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
