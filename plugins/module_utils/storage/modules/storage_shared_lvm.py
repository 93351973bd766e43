# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(storage_shared_lvm)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..shared_lvm import ARGUMENTS, converge


class StorageSharedLvm(Operation):
    module = "storage_shared_lvm"
    arguments = ARGUMENTS
    planned = True
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Create shared LVM storage on the LUNs of a SAN
description:
  - Creates a volume group on an empty LUN, or adopts the one that is on it, and defines it as a shared storage for all nodes.
  - Run it on one node of the cluster. It takes a cluster-wide lock and reads the LUN again before it writes.
  - A LUN is empty if it has no signature, and only zeros in its first and last 2 MiB. The module never wipes a LUN.
  - An existing storage is not changed. Use M(baremetal.proxmox.storage) for its options.
notes:
  - The node has to be connected to the SAN. For a new storage, the module waits up to a minute for the LUN.
  - Check mode assumes that a LUN is empty if the node does not see it yet.
  - A LUN with several paths needs a multipath device, see M(baremetal.proxmox.node_settings).
  - Only one cluster may use a volume group. The module cannot tell whether another one does.
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  config:
    description: List of shared storages.
    suboptions:
      name:
        description: Name of the storage.
      wwid:
        description: WWID of the LUN, as C(multipath -ll) or C(/usr/lib/udev/scsi_id -g -d /dev/sdX) shows it.
      vgname:
        description: Name of the volume group. Defaults to O(config[].name).
"""
    examples = """
- name: Store guests on a LUN of the SAN
  baremetal.proxmox.storage_shared_lvm:
    config:
      - {name: guests, wwid: 3600144f028f88a0000005037a95d0001}
  run_once: true
"""
    returns = """
changes:
  description: The volume groups and storages that were created.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: create, item: storage guests}
"""
