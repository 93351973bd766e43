# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_power)."""

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...api.connection import Api
from ...ceph.connection import Ceph
from ...definitions.operation import Operation, Result
from ...lease import shutdown_record
from ...machine.machine import Machine, require_root
from ...resources.run import not_installed
from ..start import ClusterStart
from ..stop import Stop


class ClusterPower(Operation):
    module = "cluster_power"
    arguments = {
        "state": {"type": "str", "choices": ["stopped", "started"], "required": True},
        "confirm": {"type": "str"},
        "nodes": {"type": "list", "elements": "str"},
        "offline": {"type": "list", "elements": "str", "default": []},
        "force": {"type": "list", "elements": "int", "default": []},
        "skip": {"type": "list", "elements": "int", "default": []},
        "controller_macs": {"type": "list", "elements": "str", "default": []},
        "accept": {"type": "list", "elements": "str", "default": []},
        "patience": {"type": "int", "default": 900},
    }
    api = True
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, ceph, stops = Machine(), Ceph.from_module(module), module.params["state"] == "stopped"
        reads = module.check_mode or not (stops or shutdown_record.is_open(machine))
        with contextlib.closing(Api(Client.local(reads=reads), ceph)) as api:
            if not api.installed:
                raise not_installed(api)
            return Stop(module, api, machine, ceph).run() if stops else ClusterStart(module, api, machine, ceph).run()

    documentation = """
short_description: Stop all guests of a cluster for a shutdown, and start them again
description:
  - V(stopped) sets HA resources to C(ignored), disarms HA, shuts the guests down in reverse C(startup) order, and sets the Ceph
    flag C(noout). It refuses running tasks, locked or paused guests, nodes in maintenance, and an unhealthy Ceph.
  - V(started) waits for all nodes and for Ceph, and undoes what V(stopped) has recorded on the cluster.
  - Run it on one node. The playbooks C(shutdown.yml) and C(startup.yml) combine it with M(baremetal.proxmox.node_power).
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
options:
  state:
    description: State of the cluster. Either one can follow an interrupted run.
  confirm:
    description: Name of the cluster, or of a node without one. Required with O(state=stopped), except in check mode.
  nodes:
    description: Nodes that will be turned off. If set, O(state=stopped) requires that exactly these are online.
  offline:
    description: Nodes that may be offline.
  force:
    description: >-
      VMIDs of guests that may be stopped forcibly if they are paused or do not shut down in time. They lose unsaved data.
  skip:
    description: VMIDs of guests that O(state=started) leaves stopped.
  controller_macs:
    description: MAC addresses of the controller. O(state=stopped) is refused if a running guest has one of them.
  accept:
    description: Health checks of Ceph that do not matter, such as V(POOL_NO_REDUNDANCY).
  patience:
    description: Time in seconds for each wait, such as for the nodes, Ceph, HA, or the start of a guest.
"""
    examples = """
- name: Stop all guests
  baremetal.proxmox.cluster_power:
    state: stopped
    confirm: lab
  run_once: true

- name: Start the guests that ran before
  baremetal.proxmox.cluster_power:
    state: started
  run_once: true
"""
    returns = """
changes:
  description: What was done, in order.
  returned: success
  type: list
  elements: dict
  sample: [{action: shut down, vmid: 100, name: web}, {action: set, item: the Ceph flag noout}]
monitors:
  description: Nodes with a Ceph monitor, which should be turned off last. Empty if the cluster was stopped already.
  returned: with O(state=stopped)
  type: list
  elements: str
recorded:
  description: Whether the cluster had the record of a shutdown.
  returned: with O(state=started)
  type: bool
"""
