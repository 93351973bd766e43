# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_datasets)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...machine.machine import Machine
from ..datasets.converge import ARGUMENTS, converge


class NodeDatasets(Operation):
    module = "node_datasets"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module, Machine())

    documentation = """
short_description: Manage ZFS datasets and their properties
version_added: 0.6.0
description:
  - Creates file systems and volumes in the imported ZFS pools of a host, sets their properties, and destroys them on request.
  - Datasets and properties that are not listed stay as they are. All items are checked before the first change.
notes:
  - A dataset is not mounted on a directory that contains files or other mounts.
  - A dataset is neither moved nor destroyed while it holds volumes of guests, or while a storage, a datastore, a directory
    mapping or a guest of this host uses it.
  - Requires OpenZFS 2.2 or later.
extends_documentation_fragment: [baremetal.proxmox.node]
options:
  config:
    description: List of datasets.
    suboptions:
      name:
        description: Full name, such as V(tank/media). Missing parents are created.
      properties:
        description:
          - Native and user properties with the values of C(zfs set). V(null) makes the dataset inherit a property, or
            resets it if it cannot be inherited.
          - A dataset with C(volsize) is a volume.
      state:
        description: V(absent) destroys the dataset and its snapshots, if O(allow_remove) lists it.
  allow_remove:
    description: Names of the absent datasets that may be destroyed.
  new_pools:
    description: Pools that an earlier task creates. Check mode takes them as empty if they do not exist.
  imported_pools:
    description: Pools that an earlier task may import. While one is missing, its datasets are skipped with a warning.
  removed_storages:
    description: Storages that an earlier task removes. Check mode ignores them.
  storages:
    description: Storages of the type C(zfspool) that a later task defines. Check mode reports those without a dataset.
    suboptions:
      storage:
        description: Storage ID.
      dataset:
        description: The storage's option C(pool).
  bind_mounts:
    description: Bind mounts that a later task adds. Check mode reports those whose directory is missing in a dataset.
    suboptions:
      vmid:
        description: VMID of the container.
      path:
        description: Directory on the host.
      here:
        description: Whether the container is created on this host if it does not exist.
"""
    examples = """
- name: Create datasets for media and for a database
  baremetal.proxmox.node_datasets:
    config:
      - name: tank/media
        properties: {recordsize: 1M, quota: 2T, mountpoint: /srv/media}
      - name: tank/db
        properties: {recordsize: 16K, "com.sun:auto-snapshot": "false"}

- name: Destroy a dataset with its snapshots
  baremetal.proxmox.node_datasets:
    config:
      - {name: tank/scratch, state: absent}
    allow_remove: [tank/scratch]
"""
    returns = """
changes:
  description: The datasets that were created, updated or destroyed.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: update, item: tank/media, set: [quota]}
"""
