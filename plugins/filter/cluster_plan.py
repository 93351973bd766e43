# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: cluster_plan
short_description: Plan which nodes create and join a cluster
version_added: 0.1.0
description:
  - Evaluates the results of M(baremetal.proxmox.node_info) for all members before any of them is changed.
  - The first member creates the cluster, but only if all members are reachable and none is in a cluster.
  - Other nodes join through a member with quorum.
options:
  _input:
    description:
      - RV(baremetal.proxmox.node_info#module:node) by inventory name, in the order of the inventory.
      - Empty or V(none) for unreachable members.
    type: dict
    required: true
  name:
    description: Name of the cluster (variable C(pve_cluster_name)).
    type: str
    required: true
  hosts:
    description: Inventory names of the members in this run. The default is all members.
    type: list
    elements: str
  links:
    description: Corosync links (variable C(pve_cluster_links)) by inventory name.
    type: dict
    default: {}
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
plan: "{{ nodes | baremetal.proxmox.cluster_plan(name='prod') }}"
"""

RETURN = r"""
_value:
  description: The plan.
  type: dict
  contains:
    names:
      description: Node names of all members. Empty if a member is unreachable.
      type: list
      elements: str
    creator:
      description: Inventory name of the member that creates the cluster, null if it exists.
      type: str
    seed:
      description: Inventory name of the member through which other nodes join.
      type: str
    members:
      description: Inventory names of the nodes in the cluster.
      type: list
      elements: str
    joiners:
      description: Inventory names of the nodes that join or complete an interrupted join, in order.
      type: list
      elements: str
    links:
      description: Value for O(baremetal.proxmox.cluster_links#module:nodes), with the nodes in the cluster that have O(links).
      type: list
      elements: dict
    findings:
      description: Problems that prevent the operation.
      type: list
      elements: str
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.node.answer import NodeInfo
from ..plugin_utils.cluster.plan import plan_cluster


def cluster_plan(
    nodes: Mapping[str, NodeInfo], name: str, hosts: Sequence[str] | None = None, links: Mapping[str, Any] | None = None
) -> dict[str, Any]:
    plan = plan_cluster(nodes, name, list(nodes) if hosts is None else hosts, links or {})
    return {
        "names": plan.names,
        "creator": plan.creator,
        "seed": plan.seed,
        "members": plan.members,
        "joiners": plan.joiners,
        "links": plan.links,
        "findings": [str(one) for one in plan.findings],
    }


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"cluster_plan": cluster_plan}
