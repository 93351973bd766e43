# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What goes wrong, or has no effect, because a node uses nftables. See reachability.py for the differences. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from ipaddress import ip_network

from ..core import variables
from ..core.findings import Finding, listed
from . import traffic
from .gaps import Gap, as_yaml, gaps
from .reachability import API, OF_NODES, SSH, Firewall, Node, Packet
from .rules import Rule


def check_separation(before: Firewall, after: Firewall) -> Iterator[Finding]:
    """Refuse a change after which nodes could not open connections to each other. Tracked ones would hide that for a while."""
    old = {(gap.node, rule) for gap, rule in _list_cluster_gaps(before)}
    new = {(gap.node, rule) for gap, rule in _list_cluster_gaps(after)} - old
    if new:
        nodes, rules = sorted({node for node, _rule in new}), sorted({rule for _node, rule in new})
        problem = f"with nftables, {listed(nodes)} could no longer open connections to the other nodes"
        # an earlier task may still add the rules
        yield Finding(
            "",
            problem,
            f"Put {' and '.join(rules)} first in the rules, or set {variables.name('allow_lockout')}: true",
            pending=True,
            awaits=OF_NODES,
        )


def _list_cluster_gaps(firewall: Firewall) -> Iterator[tuple[Gap, str]]:
    """Yield each gap with the rule that closes it."""
    if len(firewall.nodes) < 2:
        return
    addresses = sorted(node.address for node in firewall.nodes if node.address)
    features = traffic.Features(addresses=addresses, nftables=[node.name for node in firewall.nodes if node.nftables])
    for need in traffic.needs(features):
        for gap in gaps(firewall, need):
            yield gap, as_yaml(need, "out")


def ignores_blacklist(firewall: Firewall, node: Node) -> bool:
    """Return whether the IP set blacklist has members, and nothing on this node makes use of them."""
    if not (node.on and node.nftables and firewall.ipsets.get("blacklist")):
        return False
    rules = [*node.rules, *firewall.rules]
    for group in firewall.groups.values():
        rules += group
    return not any(rule.get("source") in ("+blacklist", "+dc/blacklist") for rule in rules)


def list_overruled_drops(firewall: Firewall, node: Node) -> Iterator[str]:
    """Describe the rules that are meant to keep the management network from SSH or the API, but come too late for that."""
    if not (node.on and node.nftables):
        return
    with_iptables = replace(node, nftables=False, rules=_without_catch_all(node.rules))
    strict = replace(firewall, rules=_without_catch_all(firewall.rules))
    for source in _list_management_networks(firewall, node):
        for port in (SSH, API):
            packet = Packet(ip_network(source, strict=False), node.address, port)
            reason = strict.refused(with_iptables, packet) or ""
            if reason.startswith("rule") and not firewall.refused(node, packet):
                rule = reason.removesuffix(" blocks it")
                yield f"{rule} has no effect on TCP {port} from {source}, because nftables first accepts the management network"


def _without_catch_all(rules: Sequence[Rule]) -> list[Rule]:
    """A final rule that drops everything is not aimed at the administrators. The others keep their numbers."""
    kept = []
    for rule in rules:
        is_aimed = rule.get("type") == "group" or any(rule.get(key) for key in ("source", "dport", "macro"))
        kept.append(rule if is_aimed or rule.get("action") == "ACCEPT" else {**rule, "enable": False})
    return kept


def _list_management_networks(firewall: Firewall, node: Node) -> Iterator[str]:
    names = ["local_network"] if "local_network" in firewall.aliases else list(node.networks)
    names += [str(entry["cidr"]) for entry in firewall.ipsets.get("management", ()) if not entry.get("nomatch")]
    for name in names:
        text = firewall.aliases.get(name.removeprefix("dc/").lower(), name)
        try:
            yield str(ip_network(text, strict=False))
        except ValueError:
            # an alias that the inventory does not list
            continue
