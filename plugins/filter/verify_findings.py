# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: verify_findings
short_description: Check the health of a running cluster
version_added: 0.1.0
description:
  - Evaluates the results of M(baremetal.proxmox.node_info) for all nodes.
  - Covers quorum, each node's view of the members, corosync links, the QDevice, services, storages, disks, ZFS pools, LVM-thin
    pools, SDN zones, HA, certificates and the API.
options:
  _input:
    description:
      - RV(baremetal.proxmox.node_info#module:node) by inventory name, V(none) for unreachable nodes.
    type: dict
    required: true
  cluster_name:
    description: Name of the cluster, empty for standalone nodes.
    type: str
    required: true
  results:
    description:
      - Registered results of M(baremetal.proxmox.node_info) by inventory name, which have the reason for missing data.
    type: dict
    default: {}
  ha_guests:
    description: Guests that must be HA resources, such as V(vm:110).
    type: list
    elements: str
    default: []
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
findings: "{{ nodes | baremetal.proxmox.verify_findings(cluster_name='prod') }}"
"""

RETURN = r"""
_value:
  description: All problems, each with its host.
  type: list
  elements: str
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.health.check import Consumer
from ..module_utils.health.table import Examination
from ..module_utils.node.answer import NodeInfo
from ..plugin_utils.verify.findings import examine_cluster


def verify_findings(
    nodes: Mapping[str, NodeInfo],
    cluster_name: str,
    ha_guests: Sequence[str] | None = None,
    results: Mapping[str, Any] | None = None,
) -> list[str]:
    examination = Examination(Consumer.VERIFY)
    examine_cluster(examination, nodes, cluster_name, ha_guests or (), results or {}, names={})
    return [str(one) for one in examination.problems if one.fails]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"verify_findings": verify_findings}
