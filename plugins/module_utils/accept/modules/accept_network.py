# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_network)."""

from __future__ import annotations

import ipaddress
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...core.errors import InputError
from ...definitions.operation import Operation, Result
from ...machine.machine import Machine, require_root
from ...network.ping import Target
from .. import load, nic_counters, throughput

_PINGS = 11


def _check_address(name: str, address: str | None) -> None:
    if address is None:
        return
    try:
        ipaddress.ip_address(address)
    except ValueError as error:
        raise InputError(f"{name}: {error}.") from None


class AcceptNetwork(Operation):
    module = "accept_network"
    arguments = {
        "address": {"type": "str", "required": True},
        "peer": {"type": "str"},
        "port": {"type": "int", "default": 60050},
        "processes": {"type": "int", "default": 1, "choices": [1, 2, 4, 8]},
        "ping": {"type": "str"},
        "seconds": {"type": "int", "default": 10},
        "mbit": {"type": "float", "default": 0.0},
        **load.ARGUMENTS,
    }

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, params = Machine(), module.params
        if params["address"] not in machine.addresses():
            raise InputError(f"address: this node does not have {params['address']}.")
        for name in ("peer", "ping"):
            _check_address(name, params[name])
        ports = range(params["port"], params["port"] - params["processes"], -1)
        if params["seconds"] < 1 or params["mbit"] < 0 or min(ports) < 1 or max(ports) > 65535:
            raise InputError("Expected seconds above 0, mbit of at least 0, and a port from 1 to 65535.")
        if module.check_mode:
            return {"changed": False}
        found: dict[str, Any] = {"changed": False}
        if params["ping"]:
            found["idle_ms"] = load.ping([Target(params["address"], params["ping"])], _PINGS, 1.0)[0]
        if params["peer"] is None:
            throughput.serve(machine, params["address"], ports, params["seconds"])
            found["listening"] = True
        else:
            guard = load.Guard(machine, params["stop_ms"])
            found |= throughput.measure(
                guard, params["address"], params["peer"], ports, params["seconds"], params["mbit"]
            )
        return found | {"counters": nic_counters.read(machine)}

    documentation = """
short_description: Measure the throughput to another node
description:
  - Fills the network with eight streams of iperf3, and measures the latency of corosync's links meanwhile.
  - The receiver ends after one test.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
options:
  address:
    description: The address of this node in the network.
  peer:
    description: The address to send to. Without it, this node starts to receive.
  port:
    description: TCP port of the receiver. By default, the last one for migrations.
  processes:
    description: Number of iperf3 processes that share the streams, the same at both ends. They use the ports from O(port) down.
    version_added: 0.4.0
  ping:
    description: An address to which the latency is measured first.
    version_added: 0.4.0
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
cpu:
  description: The load of the busiest iperf3 at either end, in percent of the processors that it can use.
  returned: with O(peer), except in check mode
  type: float
  version_added: 0.4.0
retransmitted:
  description: The part of the TCP segments that were sent again. Null if iperf3 does not tell.
  returned: with O(peer), except in check mode
  type: float
  version_added: 0.4.0
idle_ms:
  description: The median latency in milliseconds. Null if pings get no answer.
  returned: with O(ping), except in check mode
  type: float
  version_added: 0.4.0
counters:
  description: The kernel's counters of packets, errors and carrier changes at the end, by NIC.
  returned: success, except in check mode
  type: dict
  version_added: 0.4.0
stopped:
  description: Why the load was stopped.
  returned: if corosync has suffered
  type: str
"""
