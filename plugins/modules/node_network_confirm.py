#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_network_confirm
short_description: Confirm a network change if the node is reachable
version_added: 0.1.0
description:
  - Connects to the node again after M(baremetal.proxmox.node_network) has changed its network, pings all addresses in O(pings)
    from there, and then makes the change permanent.
  - Corosync and Ceph must work as before, whatever O(pings) says. See O(cluster).
  - If a check fails, the node rolls the change back immediately. If the node is unreachable, it does so when the time limit
    expires. In both cases, the task waits for the rollback and fails.
  - Failed checks are repeated until shortly before the time limit, because other machines may still be changing.
options:
  transaction:
    description: Value of RV(baremetal.proxmox.node_network#module:transaction).
    type: dict
    required: true
    suboptions:
      id:
        description: ID of the change.
        type: str
        required: true
      timeout:
        description: Time limit for the confirmation in seconds.
        type: int
        required: true
  pings:
    description: Addresses that must answer a single unfragmented packet.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: Address to ping.
        type: str
        required: true
      mtu:
        description: Size of the IP packet.
        type: int
        default: 1500
      interface:
        description: Outgoing interface.
        type: str
      what:
        description: Description of the address for error messages.
        type: str
        default: the address
  cluster:
    description:
      - Whether the node must regain all corosync links and members that it had before the change, and reach the same Ceph hosts
        and QDevice.
      - Disable it only for a change that has to separate the nodes until all of them have it, such as a move to another VLAN.
    type: bool
    default: true
  look:
    description:
      - Only return the state of the change. The task uses this to wait for the change, so that it is confirmed over a new
        connection.
    type: bool
    default: false
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
attributes:
  check_mode:
    description: Skipped, because there is no change to confirm.
seealso:
  - module: baremetal.proxmox.node_network
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Confirm the change if the gateway and the other node are reachable
  baremetal.proxmox.node_network_confirm:
    transaction: "{{ network.transaction }}"
    pings:
      - {address: 192.0.2.1, interface: vmbr0, what: the gateway}
      - {address: 198.51.100.12, interface: bond0.40, mtu: 9000, what: pve2}
  when: network.transaction is defined
"""

RETURN = r"""
state:
  description: V(confirmed), or V(rolled_back) on failure.
  returned: always
  type: str
reason:
  description: Reason for the rollback.
  returned: after a rollback
  type: str
output:
  description: Output of ifreload.
  returned: unless empty
  type: str
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.core import errors
from ..module_utils.core.wait import Deadline
from ..module_utils.machine.machine import Machine
from ..module_utils.network import connectivity
from ..module_utils.network.transaction import Transaction, no_answer, unanswered

# seconds before the deadline at which pinging ends, so that the confirmation does not race the timer
MARGIN = 8
# seconds for new heartbeats of corosync, even if the time limit is near
LEAST = 4


def main_confirm(module: AnsibleModule) -> dict[str, Any]:
    change = Transaction()
    identity = module.params["transaction"]["id"]
    state = _answer(change.state(), identity)
    if state["state"] == "applied" and not module.params["look"]:
        until = time.monotonic() + state["remain"] - MARGIN
        failed = []
        if module.params["cluster"] and (before := change.baseline()):
            failed += connectivity.lost(Machine(), before, Deadline(max(until - time.monotonic(), LEAST)))
        failed += [no_answer(ping) for ping in unanswered(module.params["pings"], until)]
        if failed:
            change.reject("; ".join(failed))
        else:
            change.confirm()
        change.await_end()
    elif state["state"] == "rolling_back" or not state["remain"]:
        change.await_end()
    return {**_answer(change.state(), identity), "changed": False}


def _answer(state: dict[str, Any], identity: str) -> dict[str, Any]:
    if state["id"] != identity:
        return {
            **state,
            "state": "rolled_back",
            "reason": "the machine was rebooted, or another run changed its network",
        }
    return state


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "transaction": {
                "type": "dict",
                "required": True,
                "options": {"id": {"type": "str", "required": True}, "timeout": {"type": "int", "required": True}},
            },
            "cluster": {"type": "bool", "default": True},
            "look": {"type": "bool", "default": False},
            "pings": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "address": {"type": "str", "required": True},
                    "mtu": {"type": "int", "default": 1500},
                    "interface": {"type": "str"},
                    "what": {"type": "str", "default": "the address"},
                },
            },
        },
        supports_check_mode=True,
    )
    errors.run(module, main_confirm)


if __name__ == "__main__":
    main()
