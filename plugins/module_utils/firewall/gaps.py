# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where a firewall drops the traffic that a feature needs. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from ipaddress import IPv4Network, IPv6Network, ip_interface, ip_network

from .reachability import Firewall, Node, Packet
from .traffic import Need

Network = IPv4Network | IPv6Network  # pylint: disable=unsupported-binary-operation
_YAML_WORDS = ("yes", "no", "on", "off", "true", "false", "null")


@dataclass(frozen=True)
class Gap:
    """A packet that a node drops. Two gaps are the same regardless of their C(reason)."""

    node: str
    packet: Packet
    reason: str = field(compare=False)

    @property
    def blocker(self) -> str:
        """Return the reason as the end of a sentence, or nothing if only a rule is missing."""
        return "" if self.reason.startswith("no rule") else f": {self.reason}"


def gaps(firewall: Firewall, need: Need) -> Iterator[Gap]:
    if not firewall.on or need.optional:
        return
    remotes = _remotes(firewall, need)
    for node in firewall.nodes:
        if not node.on or (need.nodes and node.name not in need.nodes):
            continue
        for packet in _packets(need, node, remotes):
            if reason := firewall.refused(node, packet):
                yield Gap(node.name, packet, reason)


def as_yaml(need: Need, direction: str) -> str:
    """Return the rule for a need as a line to paste into an inventory."""
    parts = []
    for name, value in need.rule(direction).items():
        is_plain = re.fullmatch(r"[A-Za-z]\w*|[\d.]+/\d+", value) and value.lower() not in _YAML_WORDS
        parts.append(f"{name}: {value}" if is_plain else f"{name}: '{value}'")
    return "{" + ", ".join(parts) + "}"


def addresses_of(node: Node) -> set[Network]:
    return {ip_network(ip_interface(text).ip) for text in (node.address, *node.interfaces) if text}


def _remotes(firewall: Firewall, need: Need) -> list[Network | None]:
    """A network stands for the addresses that the nodes have in it, if any are known."""
    if not need.peers:
        return [ip_network(need.client) if need.client else None]
    of_nodes = {address for node in firewall.nodes for address in addresses_of(node)}
    found: list[Network | None] = []
    for peer in map(ip_network, need.peers):
        inside = [address for address in of_nodes if peer.overlaps(address)]
        found += sorted(inside, key=str) or [peer]
    return found


def _packets(need: Need, node: Node, remotes: list[Network | None]) -> Iterator[Packet]:
    own, service = addresses_of(node), need.service
    for remote in remotes:
        if remote in own:
            continue
        iface, local = _arrival(need, node, remote)
        for port in service.ports:
            yield Packet(remote, local, port, service.proto, iface, need.only or "in", lenient=True)
            if need.mutual and not need.only:
                yield Packet(remote, local, port, service.proto, iface, "out", lenient=True)
        if service.reply:
            yield Packet(None, None, service.reply, service.proto, iface, "out", lenient=True)


def _arrival(need: Need, node: Node, remote: Network | None) -> tuple[str | None, str | None]:
    """Return the interface and the address at which a node gets the packets, as far as they are known."""
    if need.iface or remote is None:
        return need.iface or None, need.local or None
    for text, name in node.interfaces.items():
        address = ip_interface(text)
        if address.network.overlaps(remote):
            return name, str(address.ip)
    return None, None
