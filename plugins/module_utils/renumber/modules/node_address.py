# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_address)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...gate.gate import connect_locally
from ...machine.machine import Machine, require_root
from ..options import AddressOptions
from ..own_address import Move


class NodeAddress(Operation):
    module = "node_address"
    options = AddressOptions
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        move = Move(Machine(), lambda: Api(connect_locally()), read_options(AddressOptions, module.params))
        return move.run(check_mode=module.check_mode)

    documentation = """
short_description: Move a node to another of its addresses
version_added: 0.8.0
description:
  - Makes the node's name resolve to the address in C(/etc/hosts), and to no other address of that family.
  - If the other nodes know this one by another address, restarts C(pve-cluster) on it, once its tasks have ended. Meanwhile,
    HA is stopped on this node, so that it cannot be fenced. Guests keep running.
  - If the certificate from the cluster's CA lacks the address, renews it. That changes its fingerprint.
notes:
  - Run it on one node at a time. It does not change interfaces or corosync links.
extends_documentation_fragment: [baremetal.proxmox.node]
seealso:
  - module: baremetal.proxmox.node_network
"""
    examples = """
- name: Let the other nodes use the new address
  baremetal.proxmox.node_address:
    fqdn: pve3.example.org
    address: 192.0.2.23
  throttle: 1
"""
    returns = """
changes:
  description: What was done.
  returned: success
  type: list
  elements: dict
  sample: [{action: restart, item: pve-cluster}]
"""
