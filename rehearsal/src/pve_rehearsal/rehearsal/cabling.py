# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The switch that an inventory implies: NICs that share a network, a bond or a bridge are on one Ethernet."""

from __future__ import annotations

import ipaddress
from collections.abc import Hashable, Iterator
from typing import Any

from pve_rehearsal.rack.model import Network
from pve_rehearsal.rehearsal.addresses import Subnet, Subnets, parsed
from pve_rehearsal.rehearsal.interfaces import Address, Interfaces
from pve_rehearsal.rehearsal.model import Host

MTU = 9216


class Cabling:
    def __init__(self, subnets: Subnets) -> None:
        self.subnets = subnets
        self._joined: dict[Hashable, Hashable] = {}
        self._fixed: set[Hashable] = set()
        self._untagged: dict[tuple[str, str], Subnet] = {}
        # Networks behind a machine, on a bridge without ports: {network: host}
        self.routed: dict[str, str] = {}
        self.owned: set[Address] = set()

    def _root(self, key: Hashable) -> Hashable:
        while (parent := self._joined.setdefault(key, key)) != key:
            key = parent
        return key

    def _join(self, one: Hashable, other: Hashable) -> None:
        one, other = self._root(one), self._root(other)
        if one not in self._fixed:
            self._joined[one] = other
        elif other not in self._fixed:
            self._joined[other] = one

    def fix(self) -> None:
        """What is plugged in stays as it is. A later inventory that expects other cables or VLANs finds none."""
        self._fixed = set(self._joined)

    def add(self, host: str, interfaces: Interfaces) -> None:
        self.subnets.add_routers(interfaces)
        for name in interfaces.items:
            ports = [(host, one.nic) for one in interfaces.exits(name)]
            for key in [*ports[1:], *([name] if ports and interfaces.is_bridge(name) else [])]:
                self._join(ports[0], key)
        for name, address in interfaces.addresses():
            self.owned.add(address.ip)
            if not (exits := interfaces.exits(name)):
                self.routed.setdefault(str(address.network), host)
                continue
            subnet = self.subnets.of(address)
            if subnet.net not in self._fixed:
                subnet.tag = subnet.tag or exits[0].tag
            for one in exits:
                if one.tag is None and (host, one.nic) not in self._fixed:
                    self._untagged.setdefault((host, one.nic), subnet)
                self._join((host, one.nic), subnet.net)

    def add_guests(self, host: Host) -> None:
        """Their networks are on their bridges, so that they reach their gateways."""
        for guest in guests(host):
            bridge, own = guest.get("bridge", "vmbr0"), parsed(guest.get("address"))
            if own and bridge in self._joined:
                subnet = self.subnets.of(ipaddress.ip_interface(guest["address"]))
                self.subnets.answer(subnet, guest.get("gateway"))
                if subnet.net not in self._joined:
                    self._join(subnet.net, bridge)

    def ethernet(self, key: Hashable) -> str:
        """The name in the rack's spec, for a (host, NIC) or a network."""
        root = self._root(key)
        return f"switch{list(self._joined).index(root)}"

    def native(self, host: str, nic: str) -> int:
        subnet = self._untagged.get((host, nic))
        return (subnet and subnet.tag) or 1

    def _own(self, subnet: Subnet) -> list[str]:
        """The rack is the router of every network. Link-local gateways are in all of them."""
        answering = [one for one in subnet.answering if one not in self.owned]
        inside = [one for one in answering if one in subnet.net] or list(filter(None, [self.subnets.free(subnet)]))
        outside = [f"{one}/{64 if one.is_link_local else one.max_prefixlen}" for one in answering if one not in inside]
        return [*(f"{one}/{subnet.net.prefixlen}" for one in inside), *outside]

    def networks(self, first: Subnet, ports: list[tuple[str, str]]) -> list[Network]:
        """One for each VLAN of each Ethernet. `first` has the package proxy."""
        found: dict[tuple[str, int | None], list[str]] = {}
        for subnet in [first, *(one for one in self.subnets.all if one is not first and one.net in self._joined)]:
            own = found.setdefault((self.ethernet(subnet.net), subnet.tag), [])
            own += [one for one in self._own(subnet) if one not in own]
        for port in ports:
            found.setdefault((self.ethernet(port), None), [])
        return [
            Network(f"{name}-{tag}" if tag else name, "0.0.0.0/0", MTU, name if tag else None, tag, own)
            for (name, tag), own in found.items()
        ]


def guests(host: Host) -> Iterator[dict[str, Any]]:
    for guest in host.values.get("pve_guests", ()):
        yield {**host.values.get("pve_guest_defaults", {}), **guest}
