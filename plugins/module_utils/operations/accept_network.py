# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_network)."""

from __future__ import annotations

import ipaddress

from ansible.module_utils.basic import AnsibleModule

from ..accept import load, throughput
from ..core.errors import InputError
from ..core.operation import Operation, Result
from ..node.machine import Machine, require_root


class AcceptNetwork(Operation):
    module = "accept_network"
    arguments = {
        "address": {"type": "str", "required": True},
        "peer": {"type": "str"},
        "port": {"type": "int", "default": 60050},
        "seconds": {"type": "int", "default": 10},
        "mbit": {"type": "float", "default": 0.0},
        **load.ARGUMENTS,
    }

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, params = Machine(), module.params
        if params["address"] not in machine.addresses():
            raise InputError(f"address: this node does not have {params['address']}.")
        try:
            ipaddress.ip_address(params["address"] if params["peer"] is None else params["peer"])
        except ValueError as error:
            raise InputError(f"peer: {error}.") from None
        if params["seconds"] < 1 or params["mbit"] < 0 or not 1 <= params["port"] <= 65535:
            raise InputError("Expected seconds above 0, mbit of at least 0, and a port from 1 to 65535.")
        if module.check_mode:
            return {"changed": False}
        if params["peer"] is None:
            throughput.serve(machine, params["address"], params["port"], params["seconds"])
            return {"changed": False, "listening": True}
        guard = load.Guard(machine, params["stop_ms"])
        found = throughput.measure(
            guard, params["address"], params["peer"], params["port"], params["seconds"], params["mbit"]
        )
        return {"changed": False, **found}

    documentation = """
short_description: Measure the throughput to another node
description:
  - Fills the network with eight streams of iperf3, and measures the latency of corosync's links meanwhile.
  - The receiver ends after one test.
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  address:
    description: The address of this node in the network.
  peer:
    description: The address to send to. Without it, this node starts to receive.
  port:
    description: TCP port of the receiver. By default, the last one for migrations.
  seconds:
    description: How long to send, or the time after which the receiver ends by itself.
  mbit:
    description: The most to send, in Mbit/s. V(0) fills the network.
  stop_ms:
    description: Stop the load if a corosync link is lost, or exceeds this latency in milliseconds twice in a row.
"""
    examples = """
- name: Receive
  baremetal.proxmox.accept_network: {address: 203.0.113.12, seconds: 300}
  delegate_to: pve2

- name: Send
  baremetal.proxmox.accept_network: {address: 203.0.113.11, peer: 203.0.113.12}
  delegate_to: pve1
"""
    returns = """
listening:
  description: Whether the node receives now.
  returned: without O(peer), except in check mode
  type: bool
mbit:
  description: Mbit/s that have arrived.
  returned: with O(peer), except in check mode
  type: float
corosync:
  description: By link, the milliseconds that nine of ten measurements stayed below. Null if pings get no answer.
  returned: with O(peer), except in check mode
  type: dict
stopped:
  description: Why the load was stopped.
  returned: if corosync has suffered
  type: str
"""
