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
from ..plugin_utils.validation.inventory import plain

WORDS = {"problem": "fails: ", "change": "", "unknown": "not compared: "}

LEGEND = "Lines with ! fail, interrupt a host, or destroy data. All others do not."


def plan_page(changes: Sequence[Mapping[str, Any]], values: bool = False) -> list[str]:
    if values:
        return page([complete(plain(one)) for one in changes])
    rows: dict[tuple[str, str], tuple[list[str], Mapping[str, Any]]] = {}
    for one in changes:
        rows.setdefault((one["step"], one["change"]), ([], one))[0].append(str(one["host"]))
    names = [", ".join(hosts) for hosts, _one in rows.values()]
    width = max(map(len, names), default=0)
    lines = [_line(name.ljust(width), one) for name, (_hosts, one) in zip(names, rows.values(), strict=True)]
    return [*lines, LEGEND] if any(line.startswith("!") for line in lines) else lines


def _line(hosts: str, one: Mapping[str, Any]) -> str:
    grave = one["kind"] == "problem" or {"destroys", "interrupts"} & set(one["effects"])
    effects = f"  ({', '.join(one['effects'])})" if one["effects"] else ""
    return f"{'!' if grave else ' '} {hosts}  {WORDS[one['kind']]}{one['change']}{effects}"


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"plan_page": plan_page}
