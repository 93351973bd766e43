# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The format of calendar events: pve-docs, calendar-events.adoc; proxmox-time, calendar_event.rs.

[WEEKDAYS] [[YEAR-]MONTH-DAY] [[HOUR:]MINUTE[:SECOND]] [UTC]. Only what is certainly invalid is refused.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date, datetime, time

FORM = "a calendar event such as 'mon..fri 02:30'"
_WORDS = {
    "minutely": "*:*",
    "hourly": "*:0",
    "daily": "0:0",
    "weekly": "mon",
    "monthly": "*-1",
    "yearly": "1-1",
    "annually": "1-1",
    "quarterly": "1/3-1",
    "semiannually": "1/6-1",
    "semi-annually": "1/6-1",
}
_WEEKDAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
_DAY = r"(?:(?:mon|fri|sun)(?:day)?|tue(?:sday)?|wed(?:nesday)?|thu(?:rsday)?|sat(?:urday)?)"
_DAYS = re.compile(rf"{_DAY}(?:\.\.{_DAY})?(?:,{_DAY}(?:\.\.{_DAY})?)*", re.IGNORECASE)
_ONE = r"(?:\*|\d+(?:\.\.\d+)?)(?:/\d+)?"
_SEVERAL = rf"{_ONE}(?:,{_ONE})*"
_DATE = re.compile(rf"(?:{_SEVERAL}-)?{_SEVERAL}-{_SEVERAL}")
_TIME = re.compile(rf"{_SEVERAL}(?::{_SEVERAL}){{0,2}}")
_GREATEST = {"date": (9999, 12, 31), "time": (23, 59, 59)}


def is_event(text: str) -> bool:
    """Only the names of weekdays may have capitals."""
    text = text.strip().removesuffix("UTC").strip()
    if text in _WORDS:
        return True
    if any(int(first) > int(last) for first, last in re.findall(r"(\d{1,9})\.\.(\d{1,9})", text)):
        return False
    words = text.split()
    found = [_kind(word) for word in words]
    order = ["days", "date", "time"]
    return bool(words) and None not in found and found == [kind for kind in order if kind in found]


def _kind(word: str) -> str | None:
    if _DAYS.fullmatch(word):
        return "days"
    if _DATE.fullmatch(word):
        return "date" if _fits(word.split("-"), _GREATEST["date"]) else None
    if _TIME.fullmatch(word):
        parts = word.split(":")
        # a single number is a minute
        greatest = _GREATEST["time"][1:2] if len(parts) == 1 else _GREATEST["time"][: len(parts)]
        return "time" if _fits(parts, greatest) else None
    return None


def _fits(parts: list[str], greatest: tuple[int, ...]) -> bool:
    limits = greatest[-len(parts) :]
    return all(
        int(number) <= limit
        for part, limit in zip(parts, limits, strict=True)
        for number in re.findall(r"(?<!/)\b\d+", part)
    )


@dataclass(frozen=True)
class Event:
    """When a calendar event fires, to the minute, and regardless of year and time zone. Monday is weekday 0."""

    weekdays: list[int]
    months: list[int]
    days: list[int]
    hours: list[int]
    minutes: list[int]

    @classmethod
    def read(cls, text: str) -> Event:
        """C(text) has to pass C(is_event)."""
        text = text.strip().removesuffix("UTC").strip()
        parts = {_kind(word): word for word in _WORDS.get(text, text).split()}
        weekdays = re.sub("[a-z]+", lambda name: str(_WEEKDAYS.index(name[0][:3])), parts.get("days", "*").lower())
        months, days = parts.get("date", "*-*").split("-")[-2:]
        clock = parts.get("time", "0:0").split(":")
        hours, minutes = ["*", *clock] if len(clock) == 1 else clock[:2]
        return cls(
            _numbers(weekdays, 0, 6),
            _numbers(months, 1, 12),
            _numbers(days, 1, 31),
            _numbers(hours, 0, 23),
            _numbers(minutes, 0, 59),
        )

    def on(self, day: date) -> list[datetime]:
        if day.weekday() not in self.weekdays or day.month not in self.months or day.day not in self.days:
            return []
        return [datetime.combine(day, time(hour, minute)) for hour in self.hours for minute in self.minutes]


def _numbers(text: str, least: int, most: int) -> list[int]:
    """Expand a list such as C(1,4..6,10/5)."""
    found: set[int] = set()
    for part in text.split(","):
        span, _slash, step = part.replace("*", f"{least}..{most}").partition("/")
        first, _dots, last = span.partition("..")
        if not last:
            last = str(most) if step else first
        found.update(range(int(first), int(last) + 1, int(step or 1) or 1))
    return sorted(found)
