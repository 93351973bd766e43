# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_frames)."""

from __future__ import annotations

from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ...core.errors import InputError
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ...machine.machine import Machine, require_root
from .. import echo, frames, nic_counters, switch_ports
from ..background import Background
from ..options import FramesOptions


class AcceptFrames(Operation):
    module = "accept_frames"
    options = FramesOptions

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, options = Machine(), read_options(FramesOptions, module.params)
        listener, nics = Background(machine, "listener"), [port.nic for port in options.ports]
        known = {link["ifname"] for link in machine.links()}
        for nic in nics:
            if nic not in known:
                raise InputError(f"ports: this node has no NIC {nic}.")
        if module.check_mode:
            return {"changed": False}
        if options.step == "listen":
            listener.start(partial(frames.listen, options.run, nics), max(options.timeout, 1))
            switch_ports.begin(machine, options.timeout)
            return {"changed": False, "listening": True, "counters": nic_counters.read(machine)}
        if options.step == "answer":
            Background(machine, "responder").start(partial(echo.answer, options.run, nics), max(options.timeout, 1))
            return {"changed": False, "listening": True}
        if options.step == "send":
            ports = [as_arguments(port) for port in options.ports]
            rounds = {port["nic"]: frames.rounds(port) for port in ports}
            return {"changed": False, "errors": frames.send(options.run, ports), "rounds": rounds}
        heard = listener.end()
        lldp = switch_ports.read(machine, nics, options.lldp_seconds)
        return {"changed": False, "heard": heard, "lldp": lldp, "counters": nic_counters.read(machine)}

    documentation = """
short_description: Send frames on each VLAN and NIC, and tell which arrive
description:
  - Broadcasts at least 400 Ethernet frames of an experimental type from each NIC, up to the full MTU.
  - It configures nothing, and is safe in service.
  - Run each O(step) on all nodes before the next. The NICs are promiscuous while they listen.
  - The members of a bond send with four made-up MAC addresses each, so that the switch does not move the bond's.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Send on VLAN 30
  baremetal.proxmox.accept_frames:
    step: send
    run: first try
    ports:
      - {nic: eno1, id: 1, segments: [{id: 1, vlan: 30, mtu: 9000}]}
"""
    returns = """
listening:
  description: Whether the node listens now.
  returned: with V(listen) and V(answer), except in check mode
  type: bool
errors:
  description: Why a NIC could not send, by its name.
  returned: with O(step=send), except in check mode
  type: dict
rounds:
  description: How often each NIC has sent each size in each of its segments.
  returned: with O(step=send), except in check mode
  type: dict
  version_added: 0.4.0
counters:
  description: The kernel's counters of packets, errors and carrier changes, by NIC.
  returned: with V(listen) and V(collect), except in check mode
  type: dict
  version_added: 0.4.0
heard:
  description:
    - The frames received, grouped by C(nic), C(vlan), C(segment) and largest C(size). C(ports) lists the sender IDs.
    - In the same order, C(counts) has the numbers of frames, and C(sources) those of their MAC addresses.
    - C(overflow) counts the frames of all segments that reached the NIC while the listener's buffer was full.
  returned: with O(step=collect), except in check mode
  type: list
  elements: dict
  sample: [{nic: eno1, vlan: 30, segment: 1, size: 9000, ports: 2 3, counts: 400 400, sources: 1 1, overflow: 0}]
lldp:
  description: The C(switch) and C(port) of each NIC, if lldpd is installed and the switch tells.
  returned: with O(step=collect), except in check mode
  type: dict
"""
