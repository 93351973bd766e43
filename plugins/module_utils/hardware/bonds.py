# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state of Linux bonds (bond_procfs.c and bond_sysfs_slave.c in drivers/net/bonding). Open vSwitch has its own."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ..machine.machine import Machine
from . import nics, sysfs

if TYPE_CHECKING:
    from ..machine.answer import BondInfo

_PROC, _NET = "/proc/net/bonding", "/sys/class/net"
# Bits of the state of an LACP port
_CARRIES, _DEFAULTED = 0x30, 0x40
_NOBODY = "00:00:00:00:00:00"


@dataclass
class Member:
    """All but C(up) is about LACP, and None where the kernel does not tell. C(switch) is the partner's address."""

    up: bool
    aggregator: str | None
    port_state: int | None
    switch: str | None = None
    switch_key: str | None = None

    @property
    def is_unanswered(self) -> bool:
        return self.switch == _NOBODY or bool((self.port_state or 0) & _DEFAULTED)


@dataclass
class Bond:
    mode: str
    aggregator: str | None
    active: str | None = None
    rate: str | None = None
    members: dict[str, Member] = field(default_factory=dict)

    @property
    def lacp(self) -> bool:
        return "802.3ad" in self.mode or self.aggregator is not None

    def works(self, member: Member) -> bool:
        """Return whether a member carries traffic, or can take over."""
        if not self.lacp:
            return member.up
        carries = member.port_state is None or member.port_state & _CARRIES == _CARRIES
        return member.up and carries and member.aggregator == self.aggregator and not member.is_unanswered


def read(machine: Machine) -> dict[str, Bond]:
    """Return the bonds by name. Only /proc has the partner of each member, so /sys is the second choice."""
    found = {}
    for name in sysfs.names(machine, _PROC):
        found[name] = parse(sysfs.text(machine, f"{_PROC}/{name}") or "")
    for name in sysfs.names(machine, _NET):
        if name not in found and machine.path(f"{_NET}/{name}/bonding").is_dir():
            found[name] = _from_sysfs(machine, name)
    return found


def _field(text: str, name: str) -> str | None:
    found = re.search(rf"(?m)^\s*{name}: (.*)$", text)
    return found[1].strip() if found else None


def parse(text: str) -> Bond:
    head, *parts = re.split(r"(?m)^Slave Interface: ", text)
    bond = Bond(
        mode=_field(head, "Bonding Mode") or "",
        aggregator=_field(head, "Aggregator ID"),
        active=_field(head, "Currently Active Slave"),
        rate=_field(head, "LACP rate"),
    )
    for part in parts:
        own, _heading, theirs = part.partition("details partner lacp pdu:")
        state = _field(own, "port state")
        bond.members[own.partition("\n")[0].strip()] = Member(
            up=_field(own, "MII Status") == "up",
            aggregator=_field(own, "Aggregator ID"),
            port_state=int(state) if state else None,
            switch=_field(theirs, "system mac address"),
            switch_key=_field(theirs, "oper key"),
        )
    return bond


def _from_sysfs(machine: Machine, name: str) -> Bond:
    folder = f"{_NET}/{name}/bonding"
    bond = Bond(sysfs.text(machine, f"{folder}/mode") or "", sysfs.text(machine, f"{folder}/ad_aggregator"))
    for member in (sysfs.text(machine, f"{folder}/slaves") or "").split():
        port = f"{_NET}/{member}/bonding_slave"
        bond.members[member] = Member(
            up=sysfs.text(machine, f"{port}/mii_status") == "up",
            aggregator=sysfs.text(machine, f"{port}/ad_aggregator_id"),
            port_state=sysfs.number(machine, f"{port}/ad_actor_oper_port_state"),
        )
    return bond


def states(machine: Machine) -> list[BondInfo]:
    """Return RV(baremetal.proxmox.node_info#module:node.bonds)."""
    bonds = read(machine)
    if not bonds:
        return []
    configured = {one["name"]: one["ports"] for one in nics.configured(machine)}
    found = []
    for name, bond in bonds.items():
        state: BondInfo = {"name": name, "members": list(bond.members), "down": []}
        for nic, member in bond.members.items():
            if not member.up:
                state["down"].append(nic)
            elif not bond.works(member):
                state.setdefault("outside", []).append(nic)
        if missing := _missing(machine, bond, configured.get(name, [])):
            state["missing"] = missing
        found.append(state)
    return found


def _missing(machine: Machine, bond: Bond, configured: list[str]) -> list[str]:
    """The configuration may call a member by an alternative name."""
    if len(configured) <= len(bond.members):
        return []
    present = set(bond.members)
    # without a member of another name, there is no need to ask
    if not present <= set(configured):
        for link in nics.links(machine):
            if link["ifname"] in bond.members:
                present.update(link.get("altnames", ()))
    return [name for name in configured if name not in present]
