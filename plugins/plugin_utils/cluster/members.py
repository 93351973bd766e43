# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which hosts may speak for the cluster. One that has not joined has an API too, with its own users and guests."""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils.node.answer import NodeInfo


def has_joined(node: NodeInfo, cluster_name: str) -> bool:
    """Return whether the answer of node_info is that of a member. Without a name, any cluster counts."""
    cluster = node.get("cluster")
    if not cluster or not cluster["member"]:
        return False
    return not cluster_name or cluster["name"] == cluster_name


def select_speakers(nodes: Mapping[str, NodeInfo], cluster_name: str = "") -> dict[str, NodeInfo]:
    """Return the answers of the members, by host. If no host is a member, each that has answered stands for itself."""
    answered = {host: node for host, node in nodes.items() if node}
    members = {host: node for host, node in answered.items() if has_joined(node, cluster_name)}
    return members or answered
