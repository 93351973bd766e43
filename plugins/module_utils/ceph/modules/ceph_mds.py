# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_mds)."""

from __future__ import annotations

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from .. import daemons
from ..mgr_mds import MetadataServer
from ..node import CephNode
from ..options import ServiceOptions


class CephMds(Operation):
    module = "ceph_mds"
    options = ServiceOptions
    api = True
    lock = True

    def __init__(self, connect: Callable[[AnsibleModule], CephNode] = daemons.node) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        return daemons.converge(
            module, read_options(ServiceOptions, module.params), "mds", MetadataServer, self.connect
        )

    documentation = """
short_description: Manage Ceph metadata servers of a node
description:
  - Creates or removes a metadata server (MDS) on this node, and waits until Ceph lists it.
  - Starts a stopped MDS, completes one whose creation was interrupted, and replaces a key that Ceph does not accept.
notes:
  - Needs a monitor. A new MDS is a standby until a file system needs it. Its name must not start with a digit.
  - Create and remove the metadata servers of a cluster one at a time, with C(throttle=1). Proxmox changes C(ceph.conf) for them
    without a lock.
  - Since Ceph 14.1.1, standby-replay (Proxmox's C(hotstandby)) is a setting of the file system, not of the server.
extends_documentation_fragment:
  - baremetal.proxmox.ceph_daemon
  - baremetal.proxmox.ceph
  - ansible.builtin.action_common_attributes
seealso:
  - module: baremetal.proxmox.ceph_mon
"""
    examples = """
- name: Create a metadata server
  baremetal.proxmox.ceph_mds:

- name: Create a second one on the same node
  baremetal.proxmox.ceph_mds:
    name: pve1-b
"""
    returns = """
mds:
  description: The metadata server, or null if it does not exist. Its C(state) is that of Ceph, such as V(up:standby).
  returned: success
  type: dict
  sample: {name: pve1, state: 'up:standby', running: true, enabled: true}
actions:
  description:
    - Steps in their order, in check mode those that would be taken. V(create) and V(destroy) are Proxmox's own tasks, the
      others complete or remove what an interrupted task has left.
  returned: success
  type: list
  elements: str
  sample: [create]
"""
