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
from ...definitions.option import read_options
from ...lease import shutdown_record
from ...machine.machine import Machine, require_root
from ...resources.run import not_installed
from ..options import ClusterPowerOptions
from ..start import ClusterStart
from ..stop import Stop


class ClusterPower(Operation):
    module = "cluster_power"
    options = ClusterPowerOptions
    api = True
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        options = read_options(ClusterPowerOptions, module.params)
        machine, ceph, stops = Machine(), Ceph.from_module(module), options.state == "stopped"
        reads = module.check_mode or not (stops or shutdown_record.is_open(machine))
        with contextlib.closing(Api(Client.local(reads=reads), ceph)) as api:
            if not api.installed:
                raise not_installed(api)
            change = Stop if stops else ClusterStart
            return change(module, options, api, machine, ceph).run()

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
