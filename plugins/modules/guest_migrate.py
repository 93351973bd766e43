#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: guest_migrate
short_description: Migrate guests to other nodes
version_added: 0.1.0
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
  - A node in maintenance takes no guests.
options:
  guests:
    description: Guests and their nodes. They are migrated one after another.
    type: list
    elements: dict
    default: []
    suboptions:
      vmid:
        description: VMID of the guest.
        type: int
        required: true
      node:
        description: Node to migrate the guest to.
        type: str
        required: true
      storage:
        description: Storage for local disks on the target. By default, they stay on the storage of the same name.
        type: str
  all_of:
    description:
      - Also migrate all other guests of this node, running or not, such as before its removal.
      - Each of them goes to the node that has promised the smallest part of its memory and can take it.
    type: str
  restart:
    description: Allow running containers to be restarted. They cannot be migrated live.
    type: bool
    default: false
  timeout:
    description: Time limit for each guest in seconds.
    type: int
    default: 3600
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Move two guests to another node
  baremetal.proxmox.guest_migrate:
    guests:
      - {vmid: 110, node: pve2}
      - {vmid: 120, node: pve2}
    restart: true
  run_once: true

- name: Empty a node that will be removed
  baremetal.proxmox.guest_migrate:
    all_of: pve3
    restart: true
  run_once: true
"""

RETURN = r"""
changes:
  description: The guests that were migrated, in this order.
  returned: success
  type: list
  elements: dict
  sample:
    - {vmid: 110, name: web, from: pve1, to: pve2}
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.api.client import Client
from ..module_utils.resources.guests import actions
from ..module_utils.resources.guests.migration import ARGUMENTS, converge


def run(connect: Callable[[Any], Client] = Client.from_module) -> None:
    actions.run(ARGUMENTS, converge, connect)


def main() -> None:
    run()


if __name__ == "__main__":
    main()
