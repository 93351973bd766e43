# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan which nodes create and join a cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.core import identifiers
from ...module_utils.core.findings import Finding
from ...module_utils.machine.answer import NodeInfo

# Results of node_info by host, empty for those that did not answer
Nodes = Mapping[str, NodeInfo]


@dataclass(frozen=True)
class ClusterPlan:
    """Hosts have their inventory names. The default is the plan without a cluster.

    names    the node names of all hosts, empty unless all have answered
    seed     the host through which the joiners join. It creates the cluster, if that does not exist.
    links    the option C(nodes) of the module cluster_links
    """

    names: list[str] = field(default_factory=list)
    seed: str | None = None
    members: list[str] = field(default_factory=list)
    joiners: list[str] = field(default_factory=list)
    links: list[Any] = field(default_factory=list)
    findings: list[Finding] = field(default_factory=list)


def _state(node: NodeInfo | None, name: str) -> str:
    """One of unread, foreign, member, unfinished (a create or join of this cluster), alone."""
    if not node:
        return "unread"
    cluster = node["cluster"]
    if cluster["name"] and cluster["name"] != name:
        return "foreign"
    if cluster["unfinished"]:
        return "unfinished"
    return "member" if cluster["member"] else "alone"


def _findings(nodes: Nodes, name: str, states: dict[str, str], members: list[str]) -> list[Finding]:
    findings = []
    if not identifiers.CLUSTER.fullmatch(name):
        findings.append(Finding("pve_cluster_name", f"expected {identifiers.CLUSTER_MEANING}, found '{name}'"))
    findings += [
        Finding(
            "pve_cluster_name",
            f"this node is in the cluster '{nodes[host]['cluster']['name']}', not '{name}'",
            "",
            host,
        )
        for host, state in states.items()
        if state == "foreign"
    ]
    keys: dict[str, list[str]] = {}
    for host in members:
        keys.setdefault(nodes[host]["cluster"]["authkey_sha256"] or "unknown", []).append(host)
    if len(keys) > 1:
        groups = " and ".join(", ".join(hosts) for hosts in keys.values())
        findings.append(Finding("pve_cluster_name", f"{len(keys)} different clusters are named '{name}': {groups}"))
    unread = [host for host, state in states.items() if state == "unread"]
    if unread and not members:
        hint = f"All members have to be reachable before the cluster '{name}' is created"
        findings.append(Finding("pve_cluster_members", f"unreachable: {', '.join(unread)}", hint))
    return findings


def _name_findings(nodes: Nodes) -> list[Finding]:
    hosts: dict[str, list[str]] = {}
    for host, node in nodes.items():
        if node:
            hosts.setdefault(node["hostname"], []).append(host)
    return [
        Finding("pve_host_name", f"several hosts are named '{name}': {', '.join(users)}")
        for name, users in hosts.items()
        if len(users) > 1
    ]


def _listed(nodes: Nodes, members: list[str]) -> set[str]:
    return {node["name"] for host in members for node in nodes[host]["cluster"]["nodes"]}


def _offline(nodes: Nodes, members: list[str], present: Sequence[str]) -> list[str]:
    """Members that are required for quorum, but are offline and not in this run."""
    listed = {node["name"]: node for host in members for node in nodes[host]["cluster"]["nodes"]}
    coming = {nodes[host]["hostname"] for host in members if host in present}
    coming |= {node["name"] for host in members for node in nodes[host]["cluster"]["nodes"] if node["online"]}
    missing = sorted(set(listed) - coming)
    votes = sum(node["votes"] for node in listed.values())
    # a QDevice also has votes
    expected = max([votes, *(nodes[host]["cluster"]["votes"]["expected"] or 0 for host in members)])
    left = expected - sum(listed[name]["votes"] for name in missing)
    return missing if left <= expected / 2 else []


def plan_cluster(nodes: Nodes, name: str, present: Sequence[str], links: Mapping[str, Any]) -> ClusterPlan:
    """C(present): the hosts of this run. C(links): C(pve_cluster_links) by host."""
    states = {host: _state(node, name) for host, node in nodes.items()}
    members = [host for host, state in states.items() if state == "member"]
    unfinished = [host for host, state in states.items() if state == "unfinished"]
    alone = [host for host, state in states.items() if state == "alone"]
    findings = _findings(nodes, name, states, members) + _name_findings(nodes)
    creator = None if members else next(iter(unfinished + alone), None)
    seed = next((host for host in members if nodes[host]["cluster"]["quorate"]), creator)
    joiners = [host for host in nodes if host in unfinished + alone and host != creator and host in present]
    if creator and creator not in present:
        problem = f"{creator} creates the cluster '{name}', but is not in this run ({', '.join(present)})"
        findings.append(Finding("pve_cluster_members", problem, "Check --limit"))
    if members and seed is None:
        # a node counts from the start of its join, so an interrupted join can cost a small cluster its quorum; completing
        # the join restores it, and any member can be the peer
        waiting = [host for host in joiners if host in unfinished or nodes[host]["hostname"] in _listed(nodes, members)]
        seed = members[0] if waiting else None
        joiners.sort(key=lambda host: host not in waiting)
        if not waiting and (offline := _offline(nodes, members, present)):
            problem = f"no quorum in the cluster '{name}': {', '.join(offline)} offline"
            findings.append(Finding("pve_cluster_members", problem, "Start these nodes and try again"))
    if members and joiners and seed is None:
        problem = f"{', '.join(joiners)} cannot join '{name}': no quorum on {', '.join(members)}"
        findings.append(Finding("pve_cluster_members", problem))
    names = [node["hostname"] for node in nodes.values() if node]
    if len(names) < len(nodes):
        names = []
    return ClusterPlan(
        names=names,
        seed=seed,
        members=members,
        joiners=joiners,
        links=[{"name": nodes[host]["hostname"], "links": links[host]} for host in members if links.get(host)],
        findings=findings,
    )
