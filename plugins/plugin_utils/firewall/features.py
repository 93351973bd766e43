# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The features of an inventory that need traffic through the firewall, and the rules that accept it."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ...module_utils.datacenter.datacenter import DatacenterOptions
from ...module_utils.firewall import rules, traffic
from ...module_utils.firewall.options import FirewallNodeOptions
from ...module_utils.sdn.layout import Layout
from ...module_utils.sdn.objects import TABLES
from ..common.ip import address
from ..inventory.inventory import Host
from ..inventory.resources import readable
from ..network import ceph_networks

ADD_RULES = "pve_firewall_feature_rules"
_SDN = {option: table for option, table in TABLES.items() if not table.immediate}
# What this file reads of the cluster, and of each node
OF_CLUSTER = (
    *(str(table.variable) for table in _SDN.values()),
    *("pve_ceph_mons", "pve_ceph_network", "pve_ceph_cluster_network"),
    *("pve_ceph_rgw", "pve_ceph_rgw_port", "pve_ceph_rgw_address"),
    *("pve_datacenter_options", "pve_firewall_options", "pve_networks"),
)
OF_NODE = ("pve_host_name", "pve_host_address", "pve_firewall_node_options")


def node_name(host: Host) -> str:
    return str(host.get("pve_host_name", host.name))


def uses_nftables(node: Host) -> bool:
    return any(options.get("nftables") for options in readable(node, FirewallNodeOptions()).values())


def names_nodes(cluster: Host) -> bool:
    """Return whether a setting of the cluster needs rules that depend on its nodes."""
    datacenter = next(iter(readable(cluster, DatacenterOptions()).values()), {})
    transfers = [datacenter.get(name) or {} for name in ("migration", "replication")]
    return bool(cluster.get("pve_ceph_rgw")) or any(transfer.get("type") == "insecure" for transfer in transfers)


def needs(cluster: Host, nodes: Mapping[str, Host], servers: Collection[str]) -> list[traffic.Need]:
    """C(cluster): any node. C(nodes) and C(servers) are by inventory name."""
    addresses = [address(node.get("pve_host_address")) for node in nodes.values()]
    features = traffic.Features(
        sdn=Layout({option: readable(cluster, table) for option, table in _SDN.items()}),
        datacenter=next(iter(readable(cluster, DatacenterOptions()).values()), {}),
        ceph=_ceph_networks(cluster),
        gateways=[node_name(nodes[name]) for name in cluster.get("pve_ceph_rgw", ()) if name in nodes],
        gateway_port=cluster.get("pve_ceph_rgw_port", 0),
        gateways_share_address=bool(cluster.get("pve_ceph_rgw_address")),
        backup_servers=[node_name(node) for name, node in nodes.items() if name in servers],
        addresses=sorted(str(one) for one in addresses if one),
        nftables=[node_name(node) for node in nodes.values() if uses_nftables(node) and len(nodes) > 1],
    )
    return list(traffic.needs(features))


def drops_blacklist(
    ipsets: Iterable[Mapping[str, Any]] | None, absent: Iterable[Mapping[str, Any]], state: str
) -> bool:
    """Return whether a run removes that IP set. C(ipsets): None if the inventory has no such list."""
    if any(ipset.get("name") == "blacklist" for ipset in absent):
        return True
    return state == "overridden" and ipsets is not None and all(ipset.get("name") != "blacklist" for ipset in ipsets)


def with_blacklist(listed: list[rules.Rule]) -> list[rules.Rule]:
    """For nftables, to which that IP set means nothing."""
    if rules.key(rules.BLACKLIST) in {rules.key(rules.read_rule(rule)) for rule in listed}:
        return listed
    return [dict(rules.BLACKLIST), *listed]


def with_needed(cluster: Host, needed: list[traffic.Need], listed: list[rules.Rule]) -> list[rules.Rule]:
    """Return the rules for these needs that are not listed, and then the listed ones, which may end with one that drops all."""
    filters_output = str(cluster.get("pve_firewall_options", {}).get("policy_out") or "ACCEPT").upper() != "ACCEPT"
    known = {rules.key(rules.read_rule(rule)) for rule in listed}
    added = []
    for need in needed:
        for direction in need.directions:
            if direction == "out" and not filters_output:
                continue
            rule = need.rule(direction)
            if not need.private and rules.key(rule) not in known:
                known.add(rules.key(rule))
                added.append({**rule, "comment": f"For {need.feature}"})
    return added + listed


def _ceph_networks(cluster: Host) -> list[str] | None:
    if not cluster.get("pve_ceph_mons"):
        return None
    found: list[str] = []
    for variable, purpose in (ceph_networks.PUBLIC, ceph_networks.CLUSTER):
        chosen = ceph_networks.chosen(cluster.get(variable), cluster.get("pve_networks", {}), purpose)
        found += (chosen or "").replace(",", " ").split()
    return found
