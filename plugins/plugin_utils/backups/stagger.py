# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Distribute backup jobs over a time window. The filter backup_stagger documents the arguments."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError

_CLOCK = re.compile(r"(\d{1,2}):(\d{2})")
_DAY = 24 * 60


def _minutes(name: str, text: Any) -> int:
    match = _CLOCK.fullmatch(str(text))
    if match is None or int(match[1]) > 23 or int(match[2]) > 59:
        # without quotes, YAML parses 22:00 as a number
        raise AnsibleFilterError(f"backup_stagger: {name}: expected a time such as '22:00', in quotes, found {text!r}")
    return int(match[1]) * 60 + int(match[2])


def _has_time(schedule: str) -> bool:
    """Keywords such as daily imply a time."""
    parts = schedule.split()
    return any(":" in part or part.isdigit() or part.endswith("ly") or part.startswith("*/") for part in parts)


def backup_stagger(
    jobs: Sequence[Mapping[str, Any]], start: str = "22:00", end: str = "06:00", step: int = 5
) -> list[dict[str, Any]]:
    first = _minutes("start", start)
    length = (_minutes("end", end) - first) % _DAY or _DAY
    if not 1 <= int(step) <= length:
        raise AnsibleFilterError(f"backup_stagger: step: expected 1 to {length} minutes, found {step}")
    open_ones = [job for job in jobs if not _has_time(str(job.get("schedule") or ""))]
    result = []
    place = 0
    for job in jobs:
        days = str(job.get("schedule") or "")
        if _has_time(days):
            result.append(dict(job))
            continue
        after = place * length // len(open_ones) // int(step) * int(step)
        moment = (first + after) % _DAY
        result.append({**job, "schedule": f"{days} {moment // 60:02d}:{moment % 60:02d}".strip()})
        place += 1
    return result
