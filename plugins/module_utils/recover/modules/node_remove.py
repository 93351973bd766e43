# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_remove)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...definitions.operation import Result
from ...gate.on_cluster import OnCluster
from ...machine.machine import Machine
from ..leaving.removal import ARGUMENTS, converge


class NodeRemove(OnCluster):
    module = "node_remove"
    arguments = ARGUMENTS

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        return converge(module, api, machine, ceph)

    documentation = """
short_description: Remove a node from its cluster
description:
  - Removes a node that is off, such as a dead one, from the cluster of the host on which the module runs.
  - Also removes it from storages, HA rules and hardware mappings that name it, and deletes its replication jobs, its SSH keys and
    its directory in C(/etc/pve). After that, a machine of the same name can join.
  - SDN zones and controllers that name it are reported in a warning, and not changed.
  - The directory is never deleted while it has the configuration of a guest.
  - If the module was interrupted, it continues.
notes:
  - Make sure that the node never starts again with its old installation in this network.
  - Before the first change, the module checks that the node is offline, that the others have quorum, and that no guest, no Ceph
    daemon and no backup job depends on it.
  - For a dead node, C(playbooks/recover.yml) does more. It recovers the guests first, and can keep the node's OSDs.
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  name:
    description: Name of the node to remove.
  ceph:
    description:
      - Also remove the OSDs, the monitor, the manager, the metadata server and the object gateway of a dead node from Ceph.
      - The module refuses to do so if the other OSDs do not have all data.
"""
    examples = """
- name: Remove a dead node that has no guests, with its Ceph daemons
  baremetal.proxmox.node_remove:
    name: pve3
    ceph: true
"""
    returns = """
changes:
  description: What was removed and changed.
  returned: success
  type: list
  elements: dict
  sample:
    - {action: remove, osd: 4}
    - {action: update, item: storage nas}
    - {action: remove, item: node pve3}
"""
