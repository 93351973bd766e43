# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Show planned changes on one page."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils.core.words.readable import describe_line

LEGEND = "Lines with ! interrupt a host or destroy data. All others do not."


def plan_summary(changes: Sequence[Mapping[str, Any]]) -> list[str]:
    rows: dict[tuple[str, str], tuple[list[str], Mapping[str, Any]]] = {}
    for one in changes:
        rows.setdefault((one["step"], one["change"]), ([], one))[0].append(str(one["host"]))
    names = [", ".join(hosts) for hosts, _one in rows.values()]
    width = max(map(len, names), default=0)
    lines = [_line(name.ljust(width), one) for name, (_hosts, one) in zip(names, rows.values(), strict=True)]
    return [*lines, LEGEND] if any(line.startswith("!") for line in lines) else lines


def _line(hosts: str, one: Mapping[str, Any]) -> str:
    grave = {"destroys", "interrupts"} & set(one["effects"])
    effects = f"  ({', '.join(one['effects'])})" if one["effects"] else ""
    return f"{'!' if grave else ' '} {hosts}  {describe_line(one['change'])}{effects}"
