# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_storage)."""

from __future__ import annotations

import contextlib
from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ..converge import set_up_disks
from ..file_systems import FileSystem
from ..options import LocalStorageOptions


class NodeStorage(Operation):
    module = "node_storage"
    options = LocalStorageOptions
    planned = True
    api = True

    def __init__(self, connect: Callable[..., Client] = Client.local) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(LocalStorageOptions, module.params)
        consents = as_arguments(options)
        wanted = [FileSystem.from_config(as_arguments(item), consents) for item in options.config]
        with contextlib.closing(self.connect(reads=module.check_mode)) as client:
            return set_up_disks(
                module,
                client,
                wanted,
                on_mismatch=options.on_mismatch,
                reinstalled=options.take_back_from or "",
                pools=options.take_back_pools,
            )

    documentation = """
short_description: Create ZFS pools, volume groups and file systems on the disks of a node
description:
  - Creates storage for guests on empty disks of a node, and adds it to the storages of the cluster. A storage of the same name is
    extended to this node, and otherwise not changed.
  - The module checks all disks before it changes any, and fails if one of them is not empty. It never wipes a disk.
  - Replaces disks of ZFS pools that have failed. In O(config), put the new disk in the place of the old one. The module starts
    the resilver and does not wait for it. The role C(pve_verify) shows its progress.
  - Imports the ZFS pools in O(allow_import), and extends those in O(allow_extend).
  - With O(take_back_from), brings back the storage that a reinstalled node has left on its other disks.
notes:
  - Otherwise, existing pools, volume groups and file systems are not changed, except that log and cache devices are added.
  - A run that imports a pool does not change its disks. The next run compares them.
  - A new disk of a pool that the node boots from also gets the partitions of the other disks, and a boot loader.
  - A disk without partitions, file systems or other signatures counts as empty, even if it has encrypted data without a header.
  - On several nodes, run the task with C(throttle=1), because they change the same storage.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Create a mirror for guests
  baremetal.proxmox.node_storage:
    config:
      - name: tank
        type: zfs
        raidlevel: mirror
        devices: [/dev/disk/by-id/nvme-SAMSUNG_S5Y1NX0, /dev/disk/by-id/nvme-SAMSUNG_S5Y1NX1]

- name: Replace its second disk, which has failed
  baremetal.proxmox.node_storage:
    config:
      - name: tank
        type: zfs
        raidlevel: mirror
        devices: [/dev/disk/by-id/nvme-SAMSUNG_S5Y1NX0, /dev/disk/by-id/nvme-SAMSUNG_S5Y1NX7]

- name: Add a second mirror
  baremetal.proxmox.node_storage:
    config:
      - name: tank
        type: zfs
        raidlevel: raid10
        devices:
          - /dev/disk/by-id/nvme-SAMSUNG_S5Y1NX0
          - /dev/disk/by-id/nvme-SAMSUNG_S5Y1NX7
          - /dev/disk/by-id/nvme-SAMSUNG_S5Y1NX8
          - /dev/disk/by-id/nvme-SAMSUNG_S5Y1NX9
    allow_extend: [tank]
"""
    returns = """
mismatches:
  description: The settings of O(on_mismatch), each with C(subject), C(option), C(problem) and C(hint).
  returned: if there are any
  type: list
  elements: dict
  version_added: 0.8.0
changes:
  description: >-
    What was created, and other changes with their C(action), V(add), V(replace), V(import), V(attach), V(extend), V(activate),
    V(mount), or V(start) for a stopped mount unit.
  returned: success
  type: list
  elements: dict
  sample:
    - {name: tank, devices: [/dev/disk/by-id/nvme-SAMSUNG_S5Y1NX0], filesystem: zfs, raidlevel: single}
wwns:
  description: World Wide Names of the listed disks that other nodes may see, too. Without SATA, NVMe and USB disks.
  returned: success
  type: list
  elements: str
  sample: [600144f028f88a0000005037a95d0001]
"""
