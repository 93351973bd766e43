# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The three full ratios. They have the names of settings, but a running cluster only reads them from its OSD map.

src/mon/OSDMonitor.cc takes each value without comparing it with the others. If they do not ascend, Ceph then reports
OSD_OUT_OF_ORDER_FULL (doc/rados/operations/health-checks.rst).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import pairwise
from typing import Any

from ...core.findings import expected

WHO = "global"
NEARFULL, BACKFILLFULL, FULL = "mon_osd_nearfull_ratio", "mon_osd_backfillfull_ratio", "mon_osd_full_ratio"
# In ascending order
DEFAULTS = {NEARFULL: 0.85, BACKFILLFULL: 0.9, FULL: 0.95}
# The default of osd_failsafe_full_ratio
FAILSAFE = 0.97
# By the identity of their item
NAMES = {f"{WHO} {name}": name for name in DEFAULTS}


def parse(text: object) -> float:
    """Raises C(Invalid). The map has single precision, which six digits survive."""
    try:
        ratio = round(float(str(text)), 6)
    except ValueError:
        ratio = 0
    if not 0 < ratio <= 1:
        raise expected("a ratio above 0 and up to 1, such as 0.85", text)
    return ratio


def read(api: Any) -> dict[str, float]:
    osd_map = api.command("osd dump")
    return {name: round(osd_map.get(name.removeprefix("mon_osd_"), usual), 6) for name, usual in DEFAULTS.items()}


def write(api: Any, name: str, ratio: float) -> None:
    api.tell(f"osd set-{name.removeprefix('mon_osd_').replace('_', '-')}", ratio=ratio)


def list_disorders(ratios: Mapping[str, float]) -> Iterator[tuple[str, str, str]]:
    """Yield the names of two ratios that are in the wrong order, and a sentence."""
    for lower, higher in pairwise(name for name in DEFAULTS if name in ratios):
        if ratios[lower] > ratios[higher]:
            yield lower, higher, f"{lower} ({ratios[lower]:g}) must not exceed {higher} ({ratios[higher]:g})"


def list_fuller_osds(api: Any, ratio: float) -> list[str]:
    rows = api.command("osd df")["nodes"]
    return [f"osd.{row['id']}" for row in rows if row["kb"] and row["kb_used"] / row["kb"] >= ratio]
