# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_maintenance)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...machine.machine import Machine
from ..maintenance import change_maintenance
from ..options import MaintenanceOptions


class NodeMaintenance(OnCluster):
    module = "node_maintenance"
    options = MaintenanceOptions

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        return change_maintenance(module, read_options(MaintenanceOptions, module.params), api, machine, ceph)

    documentation = """
short_description: Empty a node for maintenance, and bring its guests back
description:
  - Before a node is upgraded, rebooted or opened, moves its running guests to other nodes. Afterwards, brings them back.
  - Guests in the HA manager are moved by the HA manager, in its maintenance mode. The module migrates the others live.
  - While the node is in maintenance, Ceph does not copy the data of its OSDs (C(noout) for this host).
  - If the module was interrupted, it continues. The tag C(back-to-NODE) shows where a moved guest belongs.
  - The maintenance is recorded in the cluster. The node takes no guests, and counts as away for quorum and Ceph.
notes:
  - The module is refused while another run holds the cluster, see M(baremetal.proxmox.cluster_gate).
  - Before the first guest moves, the module checks that the cluster keeps its quorum, that the other nodes have enough memory
    and whatever else the guests need (see C(docs/placement.md)), that no backup, migration or other task is running on the node,
    and that Ceph is healthy and can spare the node.
  - Guests that are not running stay on the node.
  - If a guest fails to leave, the module brings the others back and ends the maintenance that it has begun.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Empty the node
  baremetal.proxmox.node_maintenance:
    guests: {dns: interrupt, gpu: keep}

- name: End the maintenance
  baremetal.proxmox.node_maintenance:
    state: absent
"""
    returns = """
changes:
  description:
    - The guests that were moved or shut down, or with O(state=absent) returned or started. C(action) is V(migrate), V(stop) or
      V(start). In check mode, C(to) is null if the HA manager has a choice of nodes.
  returned: success
  type: list
  elements: dict
  sample:
    - {vmid: 110, name: web, action: migrate, from: pve1, to: pve2}
kept:
  description: VMIDs of the guests that keep running on the node.
  returned: success
  type: list
  elements: int
  sample: [130]
interrupted:
  description: VMIDs of the guests in RV(changes) that are shut down, or restarted on another node.
  returned: success
  type: list
  elements: int
  sample: [120]
  version_added: 0.8.0
active:
  description: Whether the node was already in maintenance, such as after an interrupted run.
  returned: success
  type: bool
maintenance:
  description: What the cluster has recorded about the node, or null.
  returned: success
  type: dict
  sample: {owner: root@admin (process 4242), reason: new memory, since: "2026-03-01 09:30:00 UTC"}
"""
