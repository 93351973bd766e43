# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ages, moments and sizes, as people type and read them."""

from __future__ import annotations

import re
import time
from datetime import UTC, datetime

from .findings import expected

DAY = 86400
_CLOCK_SKEW = 300
_LENGTHS = {"minute": 60, "hour": 3600, "day": DAY, "week": 7 * DAY}
_SPELLINGS = {one: length for unit, length in _LENGTHS.items() for one in (unit[0], unit, f"{unit}s")} | {"min": 60}
_UNITS = ("B", "KiB", "MiB", "GiB", "TiB", "PiB")


def read_age(value: object) -> int:
    """In seconds. A bare number could be any unit, and C(M) could be months."""
    match = re.fullmatch(r"([0-9]{1,6})\s*((?!M$)[A-Za-z]+)", str(value).strip())
    if not match or match[2].lower() not in _SPELLINGS:
        raise expected("an age such as 90m, 12h, 7d or 2w", value)
    return int(match[1]) * _SPELLINGS[match[2].lower()]


def read_time_span(value: object, most: int) -> int:
    """In seconds, as Proxmox Backup Server reads it: a sum such as C(1h 30min), in which a bare number counts seconds."""
    text = str(value).strip()
    parts = re.findall(r"([0-9]+)\s*([a-z]*)\s*", text)
    units = {**_SPELLINGS, **dict.fromkeys(("", "s", "sec", "second", "seconds"), 1), "hr": 3600}
    if re.fullmatch(r"(?:[0-9]++\s*+[a-z]*+\s*+)+", text) and all(unit in units for _count, unit in parts):
        seconds = sum(int(count) * units[unit] for count, unit in parts)
        if seconds <= most:
            return seconds
    raise expected(f"a time span such as 90s or 5min, and at most {age(most)}", value)


def read_moment(value: object) -> float:
    """Seconds since 1970. Without a zone it is UTC, like the names of backups on a backup server."""
    text = re.sub(r"\s*(?:Z|UTC)$", "+00:00", str(value).strip(), flags=re.IGNORECASE)
    try:
        if not re.match(r"\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d|$)", text):
            raise ValueError(text)
        found = datetime.fromisoformat(text)
    except ValueError:
        raise expected("a time such as 2026-11-21 or 2026-11-21T14:30+01:00", value) from None
    return (found if found.tzinfo else found.replace(tzinfo=UTC)).timestamp()


def size(value: float) -> str:
    """Bytes with three digits: 1.86 TiB."""
    unit = 0
    while value >= 1000 and unit < len(_UNITS) - 1:
        value, unit = value / 1024, unit + 1
    return f"{value:.3g} {_UNITS[unit]}"


def age(seconds: float) -> str:
    for length, unit in ((DAY, "day"), (3600, "hour"), (60, "minute")):
        if count := int(max(seconds, 0) // length):
            return f"{count} {unit}{'s' if count > 1 else ''}"
    return "less than a minute"


def in_future(seconds: float) -> bool:
    """By more than clocks differ. The client chooses the time of a backup, so it can be anything."""
    return seconds > time.time() + _CLOCK_SKEW


def moment(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(seconds))
