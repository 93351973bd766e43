# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The NAT rules of SDN subnets on this node.

Proxmox adds a copy with each reload, and removes one only when the VNet goes down (PVE/Network/SDN/Zones/SimplePlugin.pm). An
administrator's own rule looks the same, so only rules that were seen in the generated interfaces file are removed.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from ...machine.commands import Command
from ...machine.files import write
from ...machine.machine import Machine
from . import runtime

# A reboot removes it together with the rules
SEEN = "/run/baremetal-proxmox-sdn-nat"
_RULE = re.compile(r"-[AI] POSTROUTING -s '?([0-9a-f.:/]+)'? -o (\S+) -j SNAT --to-source ([0-9a-f.:]+)$", re.MULTILINE)


class NatRule(NamedTuple):
    subnet: str
    interface: str
    address: str

    def __str__(self) -> str:
        return f"POSTROUTING -s {self.subnet} -o {self.interface} -j SNAT --to-source {self.address}"

    @property
    def removal(self) -> Command:
        return Command((_program(self.subnet), "-w", "-t", "nat", "-D", *str(self).split()))


def outdated(machine: Machine) -> list[NatRule]:
    """Return the rules in the kernel that SDN once had and no longer has."""
    former = set(_parse(machine.read(SEEN))) - _configured(machine)
    return sorted(rule for rule in former if rule in _loaded(machine, _program(rule.subnet)))


def remove(machine: Machine, rule: NatRule) -> None:
    for _copy in range(_loaded(machine, _program(rule.subnet)).count(rule)):
        machine.cli.run(rule.removal)


def remember(machine: Machine) -> None:
    text = "".join(f"-A {rule}\n" for rule in _parse(machine.read(runtime.INTERFACES)))
    if text != (machine.read(SEEN) or ""):
        write(machine.path(SEEN), text, 0o644)


def unexplained(machine: Machine) -> Iterator[NatRule]:
    """Yield the rules of unknown origin for subnets that have C(snat) off."""
    subnets = set()
    for name, subnet in runtime.applied(machine, "subnets").items():
        if not int(subnet.get("snat") or 0):
            subnets.add("/".join(name.split("-")[1:]))
    known = _configured(machine) | set(_parse(machine.read(SEEN)))
    for program in sorted({_program(subnet) for subnet in subnets}):
        for rule in sorted(set(_loaded(machine, program)) - known):
            if rule.subnet in subnets:
                yield rule


def _program(subnet: str) -> str:
    return "ip6tables" if ":" in subnet else "iptables"


def _parse(text: str | None) -> list[NatRule]:
    return [NatRule(*parts) for parts in _RULE.findall(text or "")]


def _configured(machine: Machine) -> set[NatRule]:
    return {*_parse(machine.read(runtime.INTERFACES)), *_parse(machine.read("/etc/network/interfaces"))}


def _loaded(machine: Machine, program: str) -> list[NatRule]:
    """Unlike a listing of the NAT table, the program that saves rules loads no kernel module."""
    if not machine.path(f"/usr/sbin/{program}-save").exists():
        return []
    return _parse(machine.cli.run(Command((f"{program}-save",), ok=(0, 1))).stdout)
