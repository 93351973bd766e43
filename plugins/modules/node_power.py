#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_power
short_description: Prepare a node for the shutdown of its cluster, and turn it off
version_added: 0.2.0
description:
  - Performs the steps of C(shutdown.yml) and C(startup.yml) on each machine, around M(baremetal.proxmox.cluster_power).
  - A node only becomes V(idle) or V(off) if its cluster has been stopped, and none of its guests is running.
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  state:
    description:
      - V(held) keeps the node from starting guests at boot while the cluster has the record of a shutdown.
      - V(idle) stops the job scheduler, C(pvestatd) and object gateways, and unmounts CephFS storages.
      - V(off) shuts the machine down. The module returns before that.
      - V(ready) waits until the node has booted and its OSDs are up. Without a reboot, it starts what V(idle) has stopped.
      - V(released) undoes V(held).
    type: str
    choices: [held, idle, 'off', ready, released]
    required: true
  accept:
    description: Health checks of Ceph that do not matter. With V(OSD_DOWN), V(ready) does not wait for OSDs.
    type: list
    elements: str
    default: []
  patience:
    description: Time in seconds to wait for services and OSDs.
    type: int
    default: 900
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Turn off a node of a stopped cluster
  baremetal.proxmox.node_power:
    state: 'off'
"""

RETURN = r"""
changes:
  description: What was done, in order.
  returned: success
  type: list
  elements: dict
  sample: [{action: unmount, item: /mnt/pve/cephfs}]
"""

import contextlib
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api.client import Client
from ..module_utils.api.connection import Api
from ..module_utils.ceph.connection import Ceph
from ..module_utils.core import errors
from ..module_utils.core.wait import Deadline
from ..module_utils.node.machine import Machine, require_root
from ..module_utils.power.node import Node

ARGUMENTS: dict[str, Any] = {
    "state": {"type": "str", "choices": ["held", "idle", "off", "ready", "released"], "required": True},
    "accept": {"type": "list", "elements": "str", "default": []},
    "patience": {"type": "int", "default": 900},
}


def converge(module: AnsibleModule) -> dict[str, Any]:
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


def main() -> None:
    errors.run(AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True), converge)


if __name__ == "__main__":
    main()
