# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_gate)."""

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule

from ...ceph.connection import Ceph
from ...cluster.membership import read_membership
from ...core.wait import Deadline
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...lease.identity import Run
from ...lease.record import Record
from ...machine.machine import Machine, require_root
from .. import checks
from ..gate import Gate, connect_locally, describe_result
from ..options import GateOptions


def _is_open(machine: Machine) -> bool:
    """A step that was refused has nothing to wait for."""
    step = Record(machine).read().steps.get(machine.hostname)
    return step is not None and step.run == Run.current().id


class ClusterGate(Operation):
    module = "cluster_gate"
    options = GateOptions
    relations = {"required_if": [("state", "entered", ["step"])]}
    planned = True
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(GateOptions, module.params)
        require_root()
        machine = Machine()
        if not machine.has_proxmox:
            return describe_result(False, False)
        if options.state == "left" and read_membership(machine).mounted and not _is_open(machine):
            return describe_result(False, False)
        asks = options.state in ("entered", "left") and not options.force
        if asks and options.state == "left" and not module.check_mode:
            # Ceph's configuration is in /etc/pve
            checks.until_back(machine, None, Deadline(options.patience))
        ceph = Ceph.from_module(module) if asks else None
        with contextlib.closing(ceph) if ceph else contextlib.nullcontext():
            return Gate(module, options, machine, connect_locally, ceph).run()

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
