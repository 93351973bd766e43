# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_mon)."""

from __future__ import annotations

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from .. import daemons
from ..mon import Monitor
from ..node import CephNode
from ..options import MonitorOptions


class CephMon(Operation):
    module = "ceph_mon"
    options = MonitorOptions
    api = True
    lock = True

    def __init__(self, connect: Callable[[AnsibleModule], CephNode] = daemons.node) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        return daemons.converge(module, read_options(MonitorOptions, module.params), "monitor", Monitor, self.connect)

    documentation = """
short_description: Manage the Ceph monitor of a node
description:
  - Creates or removes a monitor on this node, and waits until it is in quorum.
  - Starts a stopped monitor, and completes one whose creation was interrupted.
  - Removes a monitor only if most of the other monitors are in quorum.
  - Never destroys the store of a monitor that may be all that is left of a Ceph cluster. Other stores that were in use are
    moved to C(/var/lib/ceph/set-aside).
notes:
  - Proxmox creates a manager together with the first monitor. M(baremetal.proxmox.ceph_mgr) waits for it.
  - Create the monitors of a cluster one at a time, with C(throttle=1) or C(serial=1).
extends_documentation_fragment:
  - baremetal.proxmox.ceph_daemon
  - baremetal.proxmox.ceph
  - ansible.builtin.action_common_attributes
seealso:
  - module: baremetal.proxmox.ceph_init
  - module: baremetal.proxmox.ceph_mgr
"""
    examples = """
- name: Create a monitor
  baremetal.proxmox.ceph_mon:

- name: Create a monitor on a node with several addresses in the public network
  baremetal.proxmox.ceph_mon:
    address: 10.98.0.11

- name: Create the monitor of pve3 anew if it does not start
  baremetal.proxmox.ceph_mon:
    recreate: [pve3]

- name: Remove the monitor
  baremetal.proxmox.ceph_mon:
    state: absent
"""
    returns = """
monitor:
  description: The monitor, or null if it does not exist.
  returned: success
  type: dict
  sample: {name: pve1, address: 10.98.0.11, in_quorum: true, running: true, enabled: true}
actions:
  description:
    - Steps in their order, in check mode those that would be taken. V(create) and V(destroy) are Proxmox's own tasks, the
      others complete or remove what an interrupted task has left.
  returned: success
  type: list
  elements: str
  sample: [create]
"""
