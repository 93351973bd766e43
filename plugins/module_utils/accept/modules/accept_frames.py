# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_frames)."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...core.errors import InputError
from ...definitions.operation import Operation, Result
from ...machine.machine import Machine, require_root
from .. import echo, frames, nic_counters, switch_ports
from ..background import Background

_SEGMENT = {
    "id": {"type": "int", "required": True},
    "vlan": {"type": "int", "default": 0},
    "mtu": {"type": "int", "default": 1500},
}
_PORT = {
    "nic": {"type": "str", "required": True},
    "id": {"type": "int", "required": True},
    "bonded": {"type": "bool", "default": False},
    "segments": {"type": "list", "elements": "dict", "default": [], "options": _SEGMENT},
}


def _check(machine: Machine, ports: list[dict[str, Any]]) -> None:
    known = {link["ifname"] for link in machine.links()}
    for port in ports:
        if port["nic"] not in known:
            raise InputError(f"ports: this node has no NIC {port['nic']}.")
        for one in port["segments"]:
            numbers = (port["id"], one["id"], one["mtu"] - frames.SMALL - 4, one["mtu"])
            if one["vlan"] not in range(4095) or not all(number in range(1 << 16) for number in numbers):
                raise InputError(f"ports[{port['nic']}]: expected VLANs up to 4094, and IDs and MTUs up to 65535.")


class AcceptFrames(Operation):
    module = "accept_frames"
    arguments = {
        "step": {"type": "str", "choices": ["listen", "send", "collect", "answer"], "required": True},
        "run": {"type": "str", "required": True},
        "ports": {"type": "list", "elements": "dict", "required": True, "options": _PORT},
        "timeout": {"type": "int", "default": 900},
        "lldp_seconds": {"type": "int", "default": 35},
    }

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine, params = Machine(), module.params
        _check(machine, params["ports"])
        listener, nics = Background(machine, "listener"), [port["nic"] for port in params["ports"]]
        if module.check_mode:
            return {"changed": False}
        if params["step"] == "listen":
            listener.start(partial(frames.listen, params["run"], nics), max(params["timeout"], 1))
            switch_ports.begin(machine, params["timeout"])
            return {"changed": False, "listening": True, "counters": nic_counters.read(machine)}
        if params["step"] == "answer":
            Background(machine, "responder").start(partial(echo.answer, params["run"], nics), max(params["timeout"], 1))
            return {"changed": False, "listening": True}
        if params["step"] == "send":
            rounds = {port["nic"]: frames.rounds(port) for port in params["ports"]}
            return {"changed": False, "errors": frames.send(params["run"], params["ports"]), "rounds": rounds}
        heard = listener.end()
        lldp = switch_ports.read(machine, nics, params["lldp_seconds"])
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
options:
  step:
    description:
      - V(listen) starts a process that V(collect) ends.
      - V(answer) starts one that answers M(baremetal.proxmox.accept_fault) on these bonds or NICs.
  run:
    description: Any text that is the same on all nodes, and differs from that of other runs.
  ports:
    description: The NICs of this node.
    suboptions:
      nic:
        description: Its name.
      id:
        description: A number that no other NIC of any node has.
      bonded:
        description: Whether it is a member of a bond.
      segments:
        description: The networks to send on.
        suboptions:
          id:
            description: The number of the network, on all nodes.
          vlan:
            description: Its tag on this NIC, V(0) for none.
          mtu:
            description: The largest payload to send.
  timeout:
    description: Listener timeout in seconds.
  lldp_seconds:
    description: Time that V(collect) waits for the switches to name their ports.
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
