# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_gate)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..converge import ARGUMENTS, REQUIRED_IF, converge


class ClusterGate(Operation):
    module = "cluster_gate"
    arguments = ARGUMENTS
    relations = {"required_if": REQUIRED_IF}
    planned = True
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Ask the live cluster before and after a disruptive step
description:
  - Lets one run at a time reboot nodes, change their network or restart their daemons. A second run is refused, and told who
    holds the cluster and since when.
  - Before a step, checks that quorum and Ceph can spare the node. Nodes in maintenance count as away.
  - After the step, waits for quorum, for the members and corosync links that were up before, and for Ceph.
  - If a run was killed, the next one takes over, and arms HA if that run had disarmed it.
notes:
  - The module moves no guests, see M(baremetal.proxmox.node_maintenance).
  - It does nothing on a machine without Proxmox VE, and takes no lock in check mode.
  - A complete cluster that is too small to keep quorum, such as two nodes, passes, unless HA would fence the other node.
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  state:
    description:
      - V(entered) begins a step on this node, and V(left) ends it. The cluster is held in between.
      - V(locked) holds the cluster over several steps, until V(unlocked) with the same O(reason). Run both on all nodes.
  step:
    description:
      - What is about to happen. Required with O(state=entered).
      - V(network) disarms HA until the cluster is released.
      - V(reboot) waits for the node's backups and other tasks.
      - V(restart) is for daemons other than corosync, so the node keeps its vote.
  reason:
    description: What other runs are told.
  accept:
    description: Health checks of Ceph that do not matter, such as V(POOL_NO_REDUNDANCY).
  force:
    description: Ask neither quorum nor Ceph, for a step that repairs them. The lock of another run still counts.
  require_manager:
    description:
      - Whether Ceph needs an active manager before a restart of its daemons, and after a step. Without one, the state of its
        data is unknown. Only turn this off for restarts of monitors and managers.
    version_added: 0.3.0
  patience:
    description: Time in seconds to wait for tasks, HA, quorum and Ceph.
  timeout:
    description: Time in seconds that the step may take. After that, another controller may take the run for dead.
"""
    examples = """
- name: Check that the cluster can spare the node
  baremetal.proxmox.cluster_gate:
    state: entered
    step: reboot

- name: Reboot the node
  ansible.builtin.reboot:

- name: Wait until the cluster has the node back
  baremetal.proxmox.cluster_gate:
    state: left
"""
    returns = """
changes:
  description: Whether HA was disarmed or armed. Taking and releasing the lock does not count as a change.
  returned: success
  type: list
  elements: dict
  sample: [{action: disarm, item: HA}]
"""
