# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_mgr)."""

from __future__ import annotations

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from .. import daemons
from ..mgr_mds import Manager
from ..node import CephNode
from ..options import ServiceOptions


class CephMgr(Operation):
    module = "ceph_mgr"
    options = ServiceOptions
    api = True
    lock = True

    def __init__(self, connect: Callable[[AnsibleModule], CephNode] = daemons.node) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        return daemons.converge(module, read_options(ServiceOptions, module.params), "manager", Manager, self.connect)

    documentation = """
short_description: Manage the Ceph manager of a node
description:
  - Creates or removes a manager on this node, and waits until Ceph lists it as active or standby.
  - Starts a stopped manager, completes one whose creation was interrupted, and replaces a key that Ceph does not accept.
notes:
  - Needs a monitor. Proxmox creates a manager together with the first one, which then stays as it is.
extends_documentation_fragment:
  - baremetal.proxmox.ceph_daemon
  - baremetal.proxmox.ceph
  - ansible.builtin.action_common_attributes
seealso:
  - module: baremetal.proxmox.ceph_mon
  - module: baremetal.proxmox.ceph_mgr_module
"""
    examples = """
- name: Create a manager
  baremetal.proxmox.ceph_mgr:

- name: Remove the manager
  baremetal.proxmox.ceph_mgr:
    state: absent
"""
    returns = """
manager:
  description: The manager, or null if it does not exist. Its C(state) is V(active) or V(standby).
  returned: success
  type: dict
  sample: {name: pve1, state: active, running: true, enabled: true}
actions:
  description:
    - Steps in their order, in check mode those that would be taken. V(create) and V(destroy) are Proxmox's own tasks, the
      others complete or remove what an interrupted task has left.
  returned: success
  type: list
  elements: str
  sample: [create]
"""
