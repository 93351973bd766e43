# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: verify_summary
short_description: Summarize the state of a cluster
version_added: 0.1.0
description:
  - Converts the results of M(baremetal.proxmox.node_info) for all nodes to readable lines.
options:
  _input:
    description: RV(baremetal.proxmox.node_info#module:node) by inventory name.
    type: dict
    required: true
  ceph:
    description: RV(baremetal.proxmox.node_info#module:node.ceph) by inventory name.
    type: dict
    default: {}
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
lines: "{{ nodes | baremetal.proxmox.verify_summary }}"
"""

RETURN = r"""
_value:
  description: The lines.
  type: list
  elements: str
"""

from collections.abc import Callable, Mapping

from ..module_utils.node.answer import CephInfo, NodeInfo
from ..plugin_utils.verify.summary import summary_lines


def verify_summary(nodes: Mapping[str, NodeInfo], ceph: Mapping[str, CephInfo] | None = None) -> list[str]:
    return summary_lines(nodes, ceph or {})


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"verify_summary": verify_summary}
