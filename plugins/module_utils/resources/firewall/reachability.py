# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who can reach a node through its firewall. Pure: nothing here talks to anything.

Incoming traffic passes what enable_host_firewall in PVE/Firewall.pm (pve-firewall) sets up: the IP set blacklist, the rules of
the node, those of the cluster, then TCP 22 and 8006 (and others) for the IP set management, which always contains the node's own
network (the alias local_network, or the network of the node's address), and the policy.

In doubt, an address is locked out: a rule that accepts on one interface does not count, one that drops there does.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...core.findings import Finding, listed
from ...core.parsers import tidied
from .rules import MACROS, NAME, Rule, check, shown

# What this collection connects to
SSH, API = 22, 8006
MANAGED = (API, 3128, SSH)
_SERVICES = {"ssh": 22}
Address = Any


@dataclass(frozen=True)
class Node:
    """C(networks): those that contain its own address. C(on): whether its firewall is enabled."""

    name: str
    address: str | None = None
    networks: Sequence[str] = ()
    rules: Sequence[Rule] = ()
    on: bool = True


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

    def locked_out(self, source: str, port: int) -> Iterator[tuple[str, str]]:
        """The nodes that an address cannot reach, and the reason."""
        for node in self.nodes if self.on else ():
            if node.on and (reason := self._refused(node, ipaddress.ip_address(source), port)):
                yield node.name, reason

    def _refused(self, node: Node, source: Address, port: int) -> str | None:
        if any(self._member(entry, source) for entry in self.ipsets.get("blacklist", ())):
            return "it is in the IP set blacklist"
        for where, rules in ((f"of node {node.name}", node.rules), ("of the cluster", self.rules)):
            for number, rule in enumerate(rules):
                action = self._action(rule, node, source, port)
                if action == "ACCEPT":
                    return None
                if action:
                    return f"rule {number} {where} ({shown(rule)}) blocks it"
        if port in MANAGED and self._managed(node, source):
            return None
        if self.policy == "ACCEPT":
            return None
        managed = "it is not in the IP set management" if port in MANAGED else "the IP set management does not apply"
        return f"no rule accepts it, {managed}, and policy_in is {self.policy}"

    def _managed(self, node: Node, source: Address) -> bool:
        local = [self.aliases["local_network"]] if "local_network" in self.aliases else node.networks
        if any(inside(source, text) for text in local):
            return True
        members = self.ipsets.get("management", ())
        if any(entry.get("nomatch") and self._member(entry, source) for entry in members):
            return False
        return any(self._member(entry, source) for entry in members if not entry.get("nomatch"))

    def _member(self, entry: Mapping[str, Any], source: Address) -> bool:
        text = re.sub(r"^dc/", "", str(entry["cidr"]))
        return inside(source, self.aliases.get(text.lower(), text))

    def _action(self, rule: Rule, node: Node, source: Address, port: int) -> str | None:
        """The action of a rule for a new connection; None if it does not match."""
        # Proxmox ignores a rule that is not valid
        if not rule.get("enable", True) or any(check(rule)):
            return None
        if rule["type"] == "group":
            for one in self.groups.get(rule["action"], ()):
                inner = {**one, "iface": rule["iface"]} if rule.get("iface") else one
                if action := self._action(inner, node, source, port):
                    return action
            return None
        accepts = rule["action"] == "ACCEPT"
        if rule["type"] != "in" or (rule.get("iface") and accepts) or rule.get("sport"):
            return None
        if not means(rule, port) or not self._matches(str(rule.get("source") or ""), source, unknown=not accepts):
            return None
        if dest := str(rule.get("dest") or ""):
            here = ipaddress.ip_address(node.address) if node.address else None
            if here is None or not self._matches(dest, here, unknown=not accepts):
                return None
        return str(rule["action"])

    def _matches(self, text: str, address: Address, *, unknown: bool) -> bool:
        if not text:
            return True
        if text.startswith("+"):
            name = re.sub(r"^\+(?:dc/)?", "", text)
            if name not in self.ipsets and name != "management":
                return unknown and "/" in name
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


def means(rule: Rule, port: int) -> bool:
    """Whether a rule is about TCP connections to a port."""
    if macro := rule.get("macro"):
        parts = [part.partition("/")[::2] for part in MACROS.get(str(macro), "").split()]
        return any(proto == "tcp" and _has(ports, port) for proto, ports in parts)
    if rule.get("proto") not in (None, "tcp", "6"):
        return False
    return not rule.get("dport") or _has(str(rule["dport"]), port)


def _has(ports: str, port: int) -> bool:
    for item in ports.split(","):
        first, _colon, last = item.partition(":")
        if first.isdigit() and int(first) <= port <= int(last or first):
            return True
        if _SERVICES.get(item) == port:
            return True
    return False


def inside(address: Address, text: str) -> bool:
    try:
        if "-" in text:
            first, last = (ipaddress.ip_address(part) for part in text.split("-", 1))
            return first.version == address.version and first <= address <= last
        return address in ipaddress.ip_network(text, strict=False)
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
                yield Finding("", problem, f"{advice}, or set allow_lockout: true", pending=True)
