# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_network)."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...core.errors import InputError
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from ...network.ping import Target
from .. import load, nic_counters, throughput
from ..options import NetworkOptions

_PINGS = 11


class AcceptNetwork(Operation):
    module = "accept_network"
    options = NetworkOptions

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, options = Machine(), read_options(NetworkOptions, module.params)
        if options.address not in machine.addresses():
            raise InputError(f"address: this node does not have {options.address}.")
        ports = range(options.port, options.port - options.processes, -1)
        if module.check_mode:
            return {"changed": False}
        found: dict[str, Any] = {"changed": False}
        if options.ping:
            found["idle_ms"] = load.ping([Target(options.address, options.ping)], _PINGS, 1.0)[0]
        if options.peer is None:
            throughput.serve(machine, options.address, ports, options.seconds)
            found["listening"] = True
        else:
            guard = load.Guard(machine, options.stop_ms)
            found |= throughput.measure(guard, options.address, options.peer, ports, options.seconds, options.mbit)
        return found | {"counters": nic_counters.read(machine)}

    documentation = """
short_description: Measure the throughput to another node
description:
  - Fills the network with eight streams of iperf3, and measures the latency of corosync's links meanwhile.
  - The receiver ends after one test.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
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
