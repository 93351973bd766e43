# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who can reach a node through its firewall. Pure: nothing here talks to anything.

Incoming traffic passes what enable_host_firewall in PVE/Firewall.pm (pve-firewall) sets up: the IP set blacklist, the rules of
the node, those of the cluster, then TCP 22 and 8006 (and others) for the IP set management, which always contains the node's own
network (the alias local_network, or the network of the node's address), and the policy.

The backend for nftables (proxmox-firewall.nft) accepts the IP set management before any rule. It has no blacklist, no exception
for the ports of a migration, and none for outgoing traffic, not even for corosync. Only this backend filters forwarded traffic.

In doubt, an administrator is locked out: a rule that accepts on one interface does not count, one that drops there does. For the
traffic of features it is the other way round, so that only a certain loss is reported.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..core import variables
from ..core.findings import Finding, listed
from ..core.parsers import tidied
from .rules import MACROS, NAME, Rule, check, shown

# What this collection connects to
SSH, API = 22, 8006
MANAGED = (API, 3128, SSH)
# Each node compares its own, so a plan has their changes only as lines
OF_NODES = ("firewall_node_rule", "firewall_node_options")
MIGRATION = range(60000, 60051)
_SERVICES = {"ssh": 22, "domain": 53, "bootps": 67, "bootpc": 68, "bgp": 179}
_PROTOCOLS = {"6": "tcp", "17": "udp", "ospf": "89", "ospfigp": "89", "vrrp": "112"}
Address = Any


@dataclass(frozen=True)
class Node:
    """C(networks): those that contain its own address. C(on): whether its firewall is enabled."""

    name: str
    address: str | None = None
    networks: Sequence[str] = ()
    rules: Sequence[Rule] = ()
    on: bool = True
    # interface names by address with prefix length
    interfaces: Mapping[str, str] = field(default_factory=dict)
    nftables: bool = False


@dataclass(frozen=True)
class Packet:
    """The first one of a connection. C(remote) and C(local): addresses or networks. What is None is unknown.

    C(lenient): in doubt, it passes.
    """

    remote: Address
    local: Address
    port: int
    proto: str = "tcp"
    iface: str | None = None
    direction: str = "in"
    lenient: bool = False


@dataclass(frozen=True)
class Firewall:
    """C(ipsets): name to members (cidr, nomatch); C(aliases): name in lower case to address."""

    on: bool = False
    policy: str = "DROP"
    rules: Sequence[Rule] = ()
    groups: Mapping[str, Sequence[Rule]] = field(default_factory=dict)
    ipsets: Mapping[str, Sequence[Mapping[str, Any]]] = field(default_factory=dict)
    aliases: Mapping[str, str] = field(default_factory=dict)
    nodes: Sequence[Node] = ()
    policy_out: str = "ACCEPT"
    policy_forward: str = "ACCEPT"

    def locked_out(self, source: str, port: int) -> Iterator[tuple[str, str]]:
        """The nodes that an address cannot reach, and the reason."""
        for node in self.nodes if self.on else ():
            local = ipaddress.ip_address(node.address) if node.address else None
            if node.on and (reason := self.refused(node, Packet(ipaddress.ip_address(source), local, port))):
                yield node.name, reason

    def refused(self, node: Node, packet: Packet) -> str | None:
        """Return why the enabled firewall of a node drops a packet, or None if it passes."""
        port = packet.port if packet.proto == "tcp" else 0
        if packet.direction == "forward" and not node.nftables:
            return None
        if packet.direction == "in" and node.nftables and port in MANAGED and self._managed(node, packet.remote):
            return None
        blacklist = self.ipsets.get("blacklist", ()) if packet.direction == "in" and not node.nftables else ()
        if any(self._member(entry, packet.remote) for entry in blacklist):
            return "it is in the IP set blacklist"
        for where, rules in ((f"of node {node.name}", node.rules), ("of the cluster", self.rules)):
            for number, rule in enumerate(rules):
                action = self._action(rule, node, packet)
                if action == "ACCEPT":
                    return None
                if action:
                    return f"rule {number} {where} ({shown(rule)}) blocks it"
        return self._refused_without_rule(node, packet, port)

    def _refused_without_rule(self, node: Node, packet: Packet, port: int) -> str | None:
        if packet.direction == "forward":
            passes = self.policy_forward == "ACCEPT"
            return None if passes else f"no rule accepts it, and policy_forward is {self.policy_forward}"
        if packet.direction == "out":
            is_exempt = not node.nftables and port in MANAGED and self._is_local(node, packet.remote)
            return (
                None
                if is_exempt or self.policy_out == "ACCEPT"
                else f"no rule accepts it, and policy_out is {self.policy_out}"
            )
        if not node.nftables and (port in MANAGED or port in MIGRATION) and self._managed(node, packet.remote):
            return None
        if self.policy == "ACCEPT":
            return None
        managed = "it is not in the IP set management" if port in MANAGED else "the IP set management does not apply"
        return f"no rule accepts it, {managed}, and policy_in is {self.policy}"

    def _is_local(self, node: Node, source: Address) -> bool:
        local = [self.aliases["local_network"]] if "local_network" in self.aliases else node.networks
        return any(inside(source, text) for text in local)

    def _managed(self, node: Node, source: Address) -> bool:
        members = self.ipsets.get("management", ())
        is_excluded = any(entry.get("nomatch") and self._member(entry, source) for entry in members)
        if self._is_local(node, source) and not (is_excluded and node.nftables):
            return True
        if is_excluded:
            return False
        return any(self._member(entry, source) for entry in members if not entry.get("nomatch"))

    def _member(self, entry: Mapping[str, Any], source: Address) -> bool:
        text = re.sub(r"^dc/", "", str(entry["cidr"]))
        return inside(source, self.aliases.get(text.lower(), text))

    def _action(self, rule: Rule, node: Node, packet: Packet) -> str | None:
        """The action of a rule for a new connection; None if it does not match."""
        # whoever forwards some ports has chosen them
        opens_any_port = packet.direction == "forward" and rule.get("action") == "ACCEPT"
        is_about_it = rule.get("type") == packet.direction and (
            opens_any_port or means(rule, packet.port, packet.proto)
        )
        if not is_about_it and rule.get("type") != "group":
            return None
        # Proxmox ignores a rule that is not valid
        if not rule.get("enable", True) or any(check(rule)):
            return None
        if rule["type"] == "group":
            for one in self.groups.get(rule["action"], ()):
                inner = {**one, "iface": rule["iface"]} if rule.get("iface") else one
                if action := self._action(inner, node, packet):
                    return action
            return None
        in_doubt = (rule["action"] == "ACCEPT") == packet.lenient
        if rule.get("sport") and not (packet.lenient and in_doubt):
            return None
        if rule.get("iface") and not (rule["iface"] == packet.iface if packet.iface else in_doubt):
            return None
        ends = ("source", "dest") if packet.direction == "in" else ("dest", "source")
        for end, address in zip(ends, (packet.remote, packet.local), strict=True):
            if packet.lenient and self._has_local_network(str(rule.get(end)), node, address):
                continue
            if not self._matches(str(rule.get(end) or ""), address, unknown=in_doubt):
                return None
        return str(rule["action"])

    def _has_local_network(self, text: str, node: Node, address: Address) -> bool:
        """Proxmox adds the node's own network to this IP set and alias."""
        return text.replace("dc/", "") in ("+management", "local_network") and self._is_local(node, address)

    def _matches(self, text: str, address: Address, *, unknown: bool) -> bool:
        if not text:
            return True
        if address is None:
            return unknown
        if text.startswith("+"):
            name = re.sub(r"^\+(?:dc/)?", "", text)
            if name not in self.ipsets and name != "management":
                # that of a VNet, which may be named without sdn/
                return unknown and ("/" in name or name.endswith(("-all", "-gateway", "-dhcp")))
            members = self.ipsets.get(name, ())
            if any(entry.get("nomatch") and self._member(entry, address) for entry in members):
                return False
            return any(self._member(entry, address) for entry in members if not entry.get("nomatch"))
        alias = re.sub(r"^dc/", "", text)
        if re.fullmatch(NAME, alias):
            known = self.aliases.get(alias.lower())
            return inside(address, known) if known else False
        return any(inside(address, one) for one in text.split(","))


def accepting(rules: Iterable[Rule], groups: Mapping[str, Sequence[Rule]]) -> Iterator[Rule]:
    """Rules that accept incoming traffic, including those of security groups in use."""
    for rule in rules:
        used = groups.get(str(rule.get("action")), []) if rule.get("type") == "group" else [rule]
        for one in used if rule.get("enable", True) else ():
            if one.get("type") == "in" and one.get("action") == "ACCEPT" and one.get("enable", True):
                yield one


def closed(accepted: Sequence[Rule]) -> list[int]:
    """The ports for administration that none of these rules is about."""
    return [port for port in (SSH, API) if not any(means(rule, port) for rule in accepted)]


def managed(ipsets: Iterable[Mapping[str, Any]], aliases: Iterable[Mapping[str, Any]]) -> bool:
    """Whether the IP sets or aliases of an inventory say who administrates the nodes."""
    for row in ipsets:
        members = row.get("members")
        if row.get("name") == "management" and isinstance(members, list):
            return any(isinstance(one, Mapping) and not _excluded(one) for one in members)
    return any(str(row.get("name")).lower() == "local_network" for row in aliases)


def _excluded(member: Mapping[str, Any]) -> bool:
    return tidied({"type": "bool"}, str(member.get("nomatch"))) is True


def means(rule: Rule, port: int, proto: str = "tcp") -> bool:
    """Whether a rule is about connections to a port. That is 0 for a protocol without ports."""
    if macro := rule.get("macro"):
        parts = [part.partition("/")[::2] for part in MACROS.get(str(macro), "").split()]
        return any(one == proto and (not ports or _has(ports, port)) for one, ports in parts)
    named = rule.get("proto") or proto
    if _PROTOCOLS.get(named, named) != proto:
        return False
    return not rule.get("dport") or _has(str(rule["dport"]), port)


def _has(ports: str, port: int) -> bool:
    for item in ports.split(","):
        first, _colon, last = item.partition(":")
        if first.isdigit() and (last or first).isdigit() and int(first) <= port <= int(last or first):
            return True
        if _SERVICES.get(item) == port:
            return True
    return False


def inside(address: Address, text: str) -> bool:
    """For a network as C(address), any of its addresses is enough."""
    try:
        own = ipaddress.ip_network(address)
        if "-" in text:
            first, last = (ipaddress.ip_address(part) for part in text.split("-", 1))
            return first.version == own.version and first <= own[-1] and own[0] <= last
        return own.overlaps(ipaddress.ip_network(text, strict=False))
    except ValueError:
        return False


def newly_locked_out(
    before: Firewall, after: Firewall, sources: Collection[str], ports: Collection[int]
) -> Iterator[Finding]:
    """Which addresses lose access to which nodes, once for each reason."""
    for source in sorted(sources):
        for port in sorted(ports):
            already = {name for name, _reason in before.locked_out(source, port)}
            nodes: dict[str, list[str]] = {}
            for name, reason in after.locked_out(source, port):
                if name not in already:
                    nodes.setdefault(reason, []).append(name)
            for reason, names in nodes.items():
                managed = "Add it to the IP set management, accept it with a rule"
                advice = managed if port in MANAGED else f"Accept TCP port {port} with a rule"
                problem = f"{source} would no longer reach TCP port {port} of {listed(names)}: {reason}"
                # an earlier task may still open a way in
                hint = f"{advice}, or set {variables.name('allow_lockout')}: true"
                yield Finding("", problem, hint, pending=True, awaits=OF_NODES)
