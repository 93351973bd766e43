# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which hosts may speak for the cluster.

One that has not joined has an API too, with its own users and guests. One that is cut off takes all other nodes for offline.
"""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils.machine.answer import NodeInfo


def has_joined(node: NodeInfo, cluster_name: str) -> bool:
    """Return whether the answer of node_info is that of a member. Without a name, any cluster counts."""
    cluster = node.get("cluster")
    if not cluster or not cluster["member"]:
        return False
    return not cluster_name or cluster["name"] == cluster_name


def lacks_quorum(node: NodeInfo) -> bool:
    """Return whether the answer is that of a member without quorum. A node whose join is unfinished does not count."""
    cluster = node.get("cluster", {})
    return bool(cluster.get("member") and not cluster.get("quorate") and not cluster.get("unfinished"))


def is_isolated(node: NodeInfo) -> bool:
    """Return whether a member lacks quorum although its corosync and pmxcfs run, so that starting them does not help."""
    if not lacks_quorum(node):
        return False
    cluster = node["cluster"]
    return bool(cluster["votes"]["total"]) and any(member["online"] for member in cluster["nodes"])


def select_speakers(nodes: Mapping[str, NodeInfo], cluster_name: str = "") -> dict[str, NodeInfo]:
    """Return the answers of the members by host, those with quorum first.

    If no host is a member, each that has answered stands for itself.
    """
    answered = {host: node for host, node in nodes.items() if node}
    members = {host: node for host, node in answered.items() if has_joined(node, cluster_name)}
    return dict(sorted(members.items(), key=lambda item: lacks_quorum(item[1]))) or answered
