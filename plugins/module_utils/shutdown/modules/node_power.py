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
from ...machine.machine import Machine, require_root
from ..node import Node


class NodePower(Operation):
    module = "node_power"
    arguments = {
        "state": {"type": "str", "choices": ["held", "idle", "off", "ready", "released"], "required": True},
        "accept": {"type": "list", "elements": "str", "default": []},
        "patience": {"type": "int", "default": 900},
    }

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, ceph = Machine(), None
        if module.params["state"] == "ready" and machine.has_proxmox and not module.check_mode:
            # SSH answers earlier, and Ceph's configuration is in there
            Deadline(module.params["patience"]).until(
                "/etc/pve to be mounted", lambda: (machine.lstat("/etc/pve/local") is not None, None)
            )
            ceph = Ceph.from_module(module)
        with contextlib.closing(ceph) if ceph else contextlib.nullcontext():
            return Node(module, machine, lambda: Api(Client.local(reads=True)), ceph).run()

    documentation = """
short_description: Prepare a node for the shutdown of its cluster, and turn it off
description:
  - Performs the steps of C(shutdown.yml) and C(startup.yml) on each machine, around M(baremetal.proxmox.cluster_power).
  - A node only becomes V(idle) or V(off) if its cluster has been stopped, and none of its guests is running.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
options:
  state:
    description:
      - V(held) keeps the node from starting guests at boot while the cluster has the record of a shutdown.
      - V(idle) stops the job scheduler, C(pvestatd) and object gateways, and unmounts CephFS storages.
      - V(off) shuts the machine down. The module returns before that.
      - V(ready) waits until the node has booted and its OSDs are up. Without a reboot, it starts what V(idle) has stopped.
      - V(released) undoes V(held).
  accept:
    description: Health checks of Ceph that do not matter. With V(OSD_DOWN), V(ready) does not wait for OSDs.
  patience:
    description: Time in seconds to wait for services and OSDs.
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
