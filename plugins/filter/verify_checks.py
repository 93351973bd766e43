# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: verify_checks
short_description: Run your own checks on a cluster
version_added: 0.1.0
description:
  - Runs JMESPath queries on the data of a report, which is what P(baremetal.proxmox.report#filter) returns as JSON.
requirements:
  - jmespath
options:
  _input:
    description:
      - RV(baremetal.proxmox.node_info#module:node) by inventory name, empty for unreachable nodes.
    type: dict
    required: true
  facts:
    description: RV(baremetal.proxmox.node_facts#module:facts) by inventory name.
    type: dict
    required: true
  usage:
    description: Result of M(baremetal.proxmox.usage_info).
    type: dict
    required: true
  checks:
    description: Checks with C(name), C(query), C(expect) (V(true) by default) and C(message).
    type: list
    elements: dict
    required: true
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
findings: "{{ nodes | baremetal.proxmox.verify_checks(facts, usage, pve_verify_checks) }}"
"""

RETURN = r"""
_value:
  description: The checks whose query did not return what was expected, each with its message.
  type: list
  elements: str
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.node.answer import NodeInfo
from ..plugin_utils.report.checks import findings
from ..plugin_utils.report.document import Readings


def verify_checks(
    nodes: Mapping[str, NodeInfo],
    facts: Mapping[str, Any],
    usage: Mapping[str, Any],
    checks: Sequence[Mapping[str, Any]],
) -> list[str]:
    return [str(one) for one in findings(checks, Readings(nodes, facts, usage).data())]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"verify_checks": verify_checks}
