# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_power)."""

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...api.connection import Api
from ...ceph.connection import Ceph
from ...core.wait import Deadline
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from ..node import Node
from ..options import NodePowerOptions


class NodePower(Operation):
    module = "node_power"
    options = NodePowerOptions

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        options = read_options(NodePowerOptions, module.params)
        machine, ceph = Machine(), None
        if options.state == "ready" and machine.has_proxmox and not module.check_mode:
            # SSH answers earlier, and Ceph's configuration is in there
            Deadline(options.patience).until(
                "/etc/pve to be mounted", lambda: (machine.lstat("/etc/pve/local") is not None, None)
            )
            ceph = Ceph.from_module(module)
        with contextlib.closing(ceph) if ceph else contextlib.nullcontext():
            return Node(module, options, machine, lambda: Api(Client.local(reads=True)), ceph).run()

    documentation = """
short_description: Prepare a node for the shutdown of its cluster, and turn it off
description:
  - Performs the steps of C(shutdown.yml) and C(startup.yml) on each machine, around M(baremetal.proxmox.cluster_power).
  - A node only becomes V(idle) or V(off) if its cluster has been stopped, and none of its guests is running.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Turn off a node of a stopped cluster
  baremetal.proxmox.node_power:
    state: 'off'
"""
    returns = """
changes:
  description: What was done, in order.
  returned: success
  type: list
  elements: dict
  sample: [{action: unmount, item: /mnt/pve/cephfs}]
"""
