# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which addresses a host needs, and which networks they are in."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Interface, IPv4Network, IPv6Interface, IPv6Network

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rehearsal.interfaces import VARIABLE, Address, Interfaces
from pve_rehearsal.rehearsal.model import QDEVICE, Host

Net = IPv4Network | IPv6Network
# Purposes of the networks in which every node has an address
OF_NODES = {"cluster", "migration", "storage", "ceph_public", "ceph_cluster"}


def parsed(text: object) -> Address | None:
    """Without its prefix. None for a name, or for a word such as dhcp."""
    try:
        return ipaddress.ip_interface(str(text).strip()).ip
    except ValueError:
        return None


def main_address(host: Host) -> IPv4Address:
    own = {"pve": "pve_host_address", "pbs": "pbs_server_address"}.get(host.group or "", "ansible_host")
    variable = own if own in host.given else "ansible_host"
    text = host.given.get(own) or host.others.get("ansible_host") or host.name
    text = text if parsed(text) else host.others.get(QDEVICE, text)
    if not isinstance(found := parsed(text), IPv4Address) or found.is_loopback:
        raise RackError(f"{host.name}: {variable}: a rehearsal needs the IPv4 address of the machine, found {text!r}")
    return found


def login_address(host: Host) -> IPv4Address:
    """The main address stands in for a name, and for an address of NAT or a VPN, which the inventory does not describe."""
    found = parsed(host.others.get("ansible_host"))
    networks = [ipaddress.ip_network(one["cidr"], strict=False) for one in host.values.get("pve_networks", {}).values()]
    if isinstance(found, IPv4Address) and (_listed(host).holder(found) or any(found in one for one in networks)):
        return found
    return main_address(host)


def _listed(host: Host) -> Interfaces:
    return Interfaces(host.values.get(VARIABLE, []) if host.group == "pve" else [])


@dataclass
class Subnet:
    """`answering`: addresses of what is no machine, such as gateways. `tag`: its VLAN on the cables."""

    net: Net
    mtu: int | None = None
    purposes: frozenset[str] = frozenset()
    answering: list[Address] = field(default_factory=list)
    tag: int | None = None


class Subnets:
    def __init__(self, hosts: list[Host]) -> None:
        self.all: list[Subnet] = []
        self._hosts = hosts
        # Every address that the inventories mention
        words = {word for host in hosts for word in re.findall(r"[0-9a-fA-F.:]{3,}", repr([host.given, host.others]))}
        self.taken = {found for word in words if (found := parsed(word))}
        for host in hosts:
            for one in host.values.get("pve_networks", {}).values():
                net = ipaddress.ip_network(one["cidr"], strict=False)
                if not any(other.net.version == net.version and other.net.overlaps(net) for other in self.all):
                    self.all.append(Subnet(net, one.get("mtu"), frozenset(one.get("purposes") or ())))
                self.answer(self.of(ipaddress.ip_interface(net)), one.get("gateway"))
        for host in hosts:
            self.add_routers(_listed(host))

    def add_routers(self, interfaces: Interfaces) -> None:
        for name, address in interfaces.addresses():
            item, subnet = interfaces.items[name], self.of(address)
            self.answer(subnet, item["gateway" if address.version == 4 else "gateway6"])
            for route in item["routes"]:
                if (via := parsed(route["via"])) and via in subnet.net:
                    self.answer(subnet, via)

    def find(self, address: Address) -> Subnet | None:
        return next((one for one in self.all if address in one.net), None)

    def of(self, address: IPv4Interface | IPv6Interface) -> Subnet:
        """An address without a network is taken to be in a /24 or /64."""
        if found := self.find(address.ip):
            return found
        alone = address.network.num_addresses == 1
        usual = ipaddress.ip_network((address.ip, 24 if address.version == 4 else 64), strict=False)
        self.all.append(Subnet(usual if alone else address.network))
        return self.all[-1]

    def answer(self, subnet: Subnet, text: object) -> None:
        if (address := parsed(text)) and address not in subnet.answering:
            subnet.answering.append(address)

    def free(self, subnet: Subnet) -> Address | None:
        """From the end, because pools for guests are filled from their beginning."""
        for distance in range(2, min(subnet.net.num_addresses, 4096)):
            if (address := subnet.net[-distance]) not in self.taken:
                self.taken.add(address)
                return address
        return None

    def _only(self, host: Host) -> list[str]:
        """The values that no other host has."""
        common = {text for one in self._hosts if one.name != host.name for text in one.others.values()}
        return [text for text in host.others.values() if text not in common]

    def wanted(self, host: Host, has: list[Address]) -> Iterator[Address]:
        """Those that the host needs besides `has`. For a network of all nodes, any variable of the host may give one."""
        has = list(has)
        links = [parsed(link["address"]) for link in host.values.get("pve_cluster_links", ())]
        further = links if host.group == "pve" else [parsed(host.others.get(QDEVICE))]
        for address in (login_address(host), main_address(host), *further):
            if address and address not in has:
                has.append(address)
                yield address
        ceph = [host.values.get(name) for name in ("pve_ceph_network", "pve_ceph_cluster_network")]
        declared = [
            one["cidr"] for one in host.values.get("pve_networks", {}).values() if OF_NODES & {*one.get("purposes", ())}
        ]
        for cidr in filter(None, [*declared, *ceph] if host.group == "pve" else ()):
            subnet = self.of(ipaddress.ip_interface(cidr))
            if not any(address in subnet.net for address in has):
                own = (found for text in self._only(host) if (found := parsed(text)) and found in subnet.net)
                if address := next(own, None) or self.free(subnet):
                    has.append(address)
                    yield address
