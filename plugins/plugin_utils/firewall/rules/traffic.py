# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether an enabled firewall lets through what the rest of the inventory sets up."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace

from ....module_utils.core.findings import Finding
from ....module_utils.definitions.resource import Item, Resource
from ....module_utils.firewall import backends, lockout, traffic
from ....module_utils.firewall.gaps import Gap, as_yaml, gaps
from ....module_utils.firewall.objects import Alias, IpSet, SecurityGroup
from ....module_utils.firewall.options import FirewallNodeOptions, FirewallOptions
from ....module_utils.firewall.reachability import Firewall, Node, accepting, means
from ....module_utils.firewall.rule_lists import ClusterRules, NodeRules
from ....module_utils.firewall.rules import references
from ...common.switches import read_switch
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import readable
from ...network.rules import addresses
from .. import features
from .firewall import LOCKOUT, NODE_OPTIONS, OPTIONS, RULES_OF_CLUSTER, STATE

CONNTRACK_ZONE = "PREROUTING -i fwbr+ -j CT --zone 1"


def dropped(inventory: Inventory) -> Iterator[Finding]:
    """These variables are the same on all nodes, so the first one speaks for the cluster."""
    first = next(iter(inventory), None)
    if first is None or not _settings(first, FirewallOptions()).get("enable"):
        return
    if first.get(RULES_OF_CLUSTER) and not _settings(first, ClusterRules()):
        # another rule reports what is wrong with them
        return
    needed = features.needs(first, inventory.hosts, inventory.installed_servers)
    firewall = _firewall(inventory, first)
    if first.get(features.ADD_RULES):
        firewall = replace(firewall, rules=features.with_needed(first, needed, list(firewall.rules)))
    hosts = {features.node_name(host): host for host in inventory}
    said = set()
    for need in needed:
        for gap in gaps(firewall, need):
            missing = (gap.node, as_yaml(need, gap.packet.direction))
            if missing not in said:
                said.add(missing)
                yield _finding(hosts[gap.node], firewall, need, gap)


def _finding(host: Host, firewall: Firewall, need: traffic.Need, gap: Gap) -> Finding:
    hint = f"Add {as_yaml(need, gap.packet.direction)} to {RULES_OF_CLUSTER}"
    if gap.blocker:
        hint = f"Accept it before that with {as_yaml(need, gap.packet.direction)}"
    elif need.private:
        hint += "" if need.only else ", with the clients as its source"
    elif not host.get(features.ADD_RULES):
        hint += f", or set {features.ADD_RULES}: true"
    stops_ceph = need.service == traffic.CEPH and host.get(STATE) != "merged" and _ignores_monitors(firewall)
    # with merged, the cluster may have rules that the inventory does not list. The modules see those.
    stops_cluster = need.only == "out" and host.get(STATE) != "merged" and host.get(RULES_OF_CLUSTER) is not None
    is_refused = stops_ceph or (stops_cluster and not host.get(LOCKOUT))
    place = host.place(OPTIONS).inside("enable")
    problem = f"the firewall drops {need.feature}{gap.blocker}"
    return place.finding(problem, hint, warning=not is_refused)


def _ignores_monitors(firewall: Firewall) -> bool:
    """Return whether no rule at all accepts the port of Ceph's monitors."""
    listed = [*firewall.rules, *(rule for node in firewall.nodes for rule in node.rules)]
    has_rule = any(means(rule, traffic.CEPH.ports[0]) for rule in accepting(listed, firewall.groups))
    return firewall.policy != "ACCEPT" and not has_rule


def _settings(host: Host, resource: Resource) -> Item:
    return next(iter(readable(host, resource).values()), {})


def _firewall(inventory: Inventory, first: Host) -> Firewall:
    options = _settings(first, FirewallOptions())
    main_addresses = [str(use.ip) for host in inventory for use in addresses.main_use(host)]
    return Firewall(
        on=True,
        policy=options.get("policy_in") or "DROP",
        policy_out=options.get("policy_out") or "ACCEPT",
        policy_forward=options.get("policy_forward") or "ACCEPT",
        rules=_rules(first, _settings(first, ClusterRules())),
        groups={name: _rules(first, one) for name, one in readable(first, SecurityGroup()).items()},
        ipsets={name: one.get("members") or [] for name, one in readable(first, IpSet()).items()},
        aliases={name.lower(): one.get("cidr", "") for name, one in readable(first, Alias()).items()},
        nodes=[_node(host, main_addresses) for host in inventory],
    )


def _rules(host: Host, item: Item) -> list[Item]:
    """An alias or IP set that is not listed may exist with any address, so it does not limit a rule that accepts."""
    listed = {
        "alias": {"local_network", *map(str.lower, readable(host, Alias()))},
        "ipset": {"management", *readable(host, IpSet())},
    }
    found = []
    for rule in item.get("rules") or ():
        unlisted = []
        if rule.get("action") == "ACCEPT" and rule.get("type") != "group":
            unlisted = [option for option, kind, name in references(rule) if name not in listed[kind]]
        found.append({option: value for option, value in rule.items() if option not in unlisted})
    return found


def _node(host: Host, main_addresses: list[str]) -> Node:
    """If the inventory does not describe a node's own network, all nodes are taken to be in it."""
    address = next((str(use.ip) for use in addresses.main_use(host)), None)
    interfaces = {str(use.net): str(use.interface["name"]) for use in addresses.interface_uses(host) if use.interface}
    return Node(
        name=features.node_name(host),
        address=address,
        networks=lockout.around(address, interfaces) or main_addresses,
        rules=_rules(host, _settings(host, NodeRules())),
        on=_settings(host, FirewallNodeOptions()).get("enable") is not False,
        interfaces=interfaces,
        nftables=features.uses_nftables(host),
    )


def without_effect(inventory: Inventory) -> Iterator[Finding]:
    """Find what only blocks traffic with iptables."""
    first = next(iter(inventory), None)
    if first is None or not _settings(first, FirewallOptions()).get("enable"):
        return
    if not any(map(features.uses_nftables, inventory)):
        return
    firewall = _firewall(inventory, first)
    for host, node in zip(inventory, firewall.nodes, strict=True):
        place = host.place(NODE_OPTIONS).inside("nftables")
        if backends.ignores_blacklist(firewall, node) and not first.get(features.ADD_RULES):
            hint = f"Put {{type: in, action: DROP, source: +blacklist}} first in {RULES_OF_CLUSTER}"
            yield place.finding("the IP set blacklist blocks nothing with nftables", hint, warning=True)
        for problem in backends.list_overruled_drops(firewall, node):
            hint = "Exclude these addresses in the IP set management with nomatch, or set the alias local_network"
            yield place.finding(problem, hint, warning=True)


def nat(inventory: Inventory) -> Iterator[Finding]:
    """A connection is first tracked on the firewall bridge of its guest, where the NAT rule does not match."""
    for host in inventory:
        if not _settings(host, FirewallOptions()).get("enable") or not _has_guest_firewall(host):
            continue
        interfaces = addresses.interfaces(host)
        if "--zone" in str(interfaces) or _settings(host, FirewallNodeOptions()).get("nftables"):
            continue
        for interface in interfaces:
            if re.search(r"iptables .*-j (MASQUERADE|SNAT)", str(interface)):
                yield addresses.interface_place(host, interface, "post_up").finding(
                    "guests with a firewall cannot use this NAT",
                    f"Add 'iptables -t raw -C {CONNTRACK_ZONE} || iptables -t raw -I {CONNTRACK_ZONE}'",
                    warning=True,
                )


def _has_guest_firewall(host: Host) -> bool:
    firewalls = list(host.get("pve_guest_firewalls", ()))
    for entry in (host.get("pve_guest_defaults"), *host.get("pve_guests", ())):
        if isinstance(entry, Mapping):
            firewalls.append(entry.get("firewall"))
    return any(isinstance(one, Mapping) and read_switch(one.get("enable")) for one in firewalls)


RULES = (dropped, without_effect, nat)
