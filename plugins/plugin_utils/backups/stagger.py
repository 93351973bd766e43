# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Distribute backup jobs over a time window."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.core.errors import InputError

_CLOCK = re.compile(r"(\d{1,2}):(\d{2})")
_DAY = 24 * 60


@dataclass(frozen=True)
class Window:
    """C(pve_backup_window). C(start) and C(end) are HH:MM. Start times are rounded to C(step) minutes."""

    start: str = "22:00"
    end: str = "06:00"
    step: int = 5


class InvalidWindow(InputError):
    """C(problem) starts with the name of the field."""

    def __init__(self, problem: str) -> None:
        super().__init__(f"backup_stagger: {problem}")
        self.problem = problem


def _minutes(name: str, text: object) -> int:
    match = _CLOCK.fullmatch(str(text))
    if match is None or int(match[1]) > 23 or int(match[2]) > 59:
        # without quotes, YAML parses 22:00 as a number
        raise InvalidWindow(f"{name}: expected a time such as '22:00', in quotes, found {text!r}")
    return int(match[1]) * 60 + int(match[2])


def _has_time(schedule: str) -> bool:
    """Keywords such as daily imply a time."""
    parts = schedule.split()
    return any(":" in part or part.isdigit() or part.endswith("ly") or part.startswith("*/") for part in parts)


def spread(jobs: Sequence[Mapping[str, Any]], window: Window) -> list[dict[str, Any]]:
    """Return the jobs, with a start time for each that has none. Raises InvalidWindow."""
    first = _minutes("start", window.start)
    length = (_minutes("end", window.end) - first) % _DAY or _DAY
    step = int(window.step)
    if not 1 <= step <= length:
        raise InvalidWindow(f"step: expected 1 to {length} minutes, found {window.step}")
    open_ones = [job for job in jobs if not _has_time(str(job.get("schedule") or ""))]
    result = []
    place = 0
    for job in jobs:
        days = str(job.get("schedule") or "")
        if _has_time(days):
            result.append(dict(job))
            continue
        after = place * length // len(open_ones) // step * step
        moment = (first + after) % _DAY
        result.append({**job, "schedule": f"{days} {moment // 60:02d}:{moment % 60:02d}".strip()})
        place += 1
    return result
