# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: plan_page
short_description: Show planned changes on one page
version_added: 0.1.0
description:
  - Returns one line for each change. Hosts with the same change share a line.
  - An exclamation mark precedes what fails, interrupts a host or destroys data. The last line says so.
options:
  _input:
    description: Changes of all hosts, as returned by M(baremetal.proxmox.planned_changes), in the order of the run.
    type: list
    elements: dict
    required: true
  values:
    description: Show old and new values, under a heading for each phase and its hosts, as C(plan.yml) does.
    type: bool
    default: false
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
page: "{{ changes | baremetal.proxmox.plan_page }}"
"""

RETURN = r"""
_value:
  description: The lines.
  type: list
  elements: str
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ..plugin_utils.plan.lines import complete
from ..plugin_utils.plan.page import page
from ..plugin_utils.report.change_summary import plan_summary
from ..plugin_utils.validation.raw import plain


def plan_page(changes: Sequence[Mapping[str, Any]], values: bool = False) -> list[str]:
    return page([complete(plain(one)) for one in changes]) if values else plan_summary(changes)


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"plan_page": plan_page}
