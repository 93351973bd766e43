# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The geometry of the plots in a report: a dot for each measurement, in a column for each node."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

LEFT, RIGHT, TOP, BOTTOM = 52, 470, 16, 150
# With a wider spread, the scale is logarithmic
_LINEAR_SPREAD = 30
# Up to so many values are written beside their dots
_FEW = 8


def _ticks(low: float, high: float, logarithmic: bool) -> list[float]:
    if logarithmic:
        return [10.0**power for power in range(math.floor(math.log10(low)), math.ceil(math.log10(high)) + 1)]
    power = 10.0 ** math.floor(math.log10(high / 3))
    step = next(one * power for one in (1, 2, 5, 10) if one * power * 4 >= high)
    return [round(number * step, 9) for number in range(math.floor(high / step) + 2)]


def _apart(drawn: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Those whose values can be written without covering each other."""
    found: list[dict[str, Any]] = []
    for one in drawn:
        if all(abs(one["x"] - other["x"]) > 30 or abs(one["y"] - other["y"]) > 10 for other in found):
            found.append(one)
    return found


def dots(series: Mapping[str, Any]) -> dict[str, Any]:
    points, limit = series["points"], series["limit"]
    values = [one["value"] for one in points]
    low, high = min(values), max(*values, limit or 0) or 1
    logarithmic = low > 0 and max(values) / low > _LINEAR_SPREAD
    ticks = _ticks(min(low, limit or low), high, logarithmic)
    scale = math.log10 if logarithmic else float

    def height(value: float) -> float:
        part = (scale(value) - scale(ticks[0])) / (scale(ticks[-1]) - scale(ticks[0]))
        return round(BOTTOM - part * (BOTTOM - TOP), 1)

    groups: dict[str, list[Mapping[str, Any]]] = {}
    for one in points:
        groups.setdefault(one["node"], []).append(one)
    width = (RIGHT - LEFT) / len(groups)
    columns, drawn = [], []
    for number, (name, own) in enumerate(groups.items()):
        middle = LEFT + (number + 0.5) * width
        columns.append({"x": round(middle, 1), "name": name, "bad": any(one["bad"] for one in own)})
        for place, one in enumerate(own):
            x = middle + (place - (len(own) - 1) / 2) * 0.6 * width / len(own)
            drawn.append({**one, "x": round(x, 1), "y": height(one["value"])})
    bad = [one for one in drawn if one["bad"]]
    return {
        "ticks": [{"y": height(one), "text": f"{one:g}"} for one in ticks],
        "limit": height(limit) if limit else None,
        "columns": columns,
        "dots": sorted(drawn, key=lambda one: one["bad"]),
        "named": _apart(drawn if len(drawn) <= _FEW else bad),
        "few": len(drawn) <= _FEW,
        "upright": max(len(name) for name in groups) * 6.5 > width,
    }
