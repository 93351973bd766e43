# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: report
short_description: Write a report about a cluster
version_added: 0.1.0
description:
  - Returns a page with the health, hardware, guests, storages and backups of a cluster. The page needs no other files.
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
  format:
    description: Format of the page.
    type: str
    choices: [html, md, json]
    default: html
  findings:
    description: Problems, as returned by P(baremetal.proxmox.verify_findings#filter).
    type: list
    elements: str
    default: []
  changes:
    description: What the current run has changed.
    type: list
    elements: str
    default: []
  previous:
    description: An earlier report in HTML or JSON, to list the differences.
    type: str
    default: ''
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
page: "{{ nodes | baremetal.proxmox.report(facts, usage, format='md') }}"
"""

RETURN = r"""
_value:
  description: The page.
  type: str
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.node.answer import NodeInfo
from ..plugin_utils.report.document import Readings, report_text


def report(
    nodes: Mapping[str, NodeInfo],
    facts: Mapping[str, Any],
    usage: Mapping[str, Any],
    format: str = "html",
    findings: Sequence[str] | None = None,
    changes: Sequence[str] | None = None,
    previous: str = "",
) -> str:
    return report_text(Readings(nodes, facts, usage), format, findings or [], changes or [], previous)


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"report": report}
