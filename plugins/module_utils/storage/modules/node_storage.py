# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_storage)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..converge import STORAGE_ARGUMENTS, converge_storages


class NodeStorage(Operation):
    module = "node_storage"
    arguments = STORAGE_ARGUMENTS
    planned = True
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge_storages(module)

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
options:
  config:
    description: List of pools, volume groups and file systems.
    suboptions:
      name:
        description:
          - Name of the storage, and of its ZFS pool, volume group or file system, which is mounted on C(/mnt/pve/NAME).
          - An LVM-thin pool has the same name as its volume group.
      devices:
        description: Disks as C(/dev/disk/by-id/…). Only ZFS and Btrfs support more than one disk.
      type:
        description: What to create.
      raidlevel:
        description: RAID level of a ZFS pool or Btrfs, which only has the first three. Defaults to V(single).
      vdevs:
        description:
          - Number of mirror or RAIDZ vdevs of a ZFS pool. O(config.devices) is split into as many equal groups, in its order.
          - Defaults to V(1).
      draid:
        description: Layout of a dRAID pool.
        suboptions:
          data:
            description: Number of data disks in each redundancy group.
          spares:
            description: Number of distributed spares.
      log:
        description: Log devices (SLOG) of a ZFS pool. Several are a mirror.
      cache:
        description: Cache devices (L2ARC) of a ZFS pool. Remove failed cache devices with C(zpool remove).
      special:
        description:
          - Disks for the metadata of a ZFS pool. Several are a mirror.
          - They cannot be removed from the pool again. If they fail, the pool is lost, so they must be as redundant as
            O(config.devices).
      replace_healthy:
        description: Whether to also replace disks of a ZFS pool that have not failed.
      ashift:
        description: Sector size of the ZFS pool, as a power of two. Proxmox VE defaults to V(12), which means 4 KiB sectors.
      compression:
        description: Compression of a ZFS pool. Proxmox VE uses V(on) by default.
  allow_import:
    description:
      - Names of ZFS pools to import if they are on the listed disks. Without this, such disks are refused.
      - A pool that another host or an earlier installation has not exported also needs O(force_import).
  force_import:
    description:
      - Names of ZFS pools to import even if another host has not exported them. Includes O(allow_import).
      - If that host still uses the pool, the import destroys it.
  allow_extend:
    description:
      - Names of ZFS pools that get the additional empty disks in O(config), as further disks of a mirror, as further vdevs,
        or as a special vdev.
      - A new vdev has the level and width of the others. Adding it cannot be undone.
  take_back_from:
    description:
      - The name of this node, if it has been reinstalled. What the listed disks hold is then used again, if it has the name and
        type of its item. ZFS pools are imported with force, thin pools are activated, and file systems get a mount unit.
      - Refuses a pool or volume group that another host has used last, and a LUN of a SAN that does not record this name.
      - Also imports the pools that are not in O(config), if a storage of this node uses them, and they pass the same checks.
    version_added: 0.6.0
  on_mismatch:
    description:
      - What to do if an existing ZFS pool lacks the RAID level or C(ashift) of its item, which only its creation can apply.
      - V(fail) fails after all other changes, unless O(take_back_from) is set.
    version_added: 0.8.0
  take_back_pools:
    description: Further ZFS pools to import with O(take_back_from), if they pass the same checks.
    version_added: 0.6.0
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
