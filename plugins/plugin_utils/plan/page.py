# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A plan for people: subject, what happens to it, and effects, in 80 columns."""

from __future__ import annotations

import json
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence

from ...module_utils.core.effects import DESTROYS, INTERRUPTS
from .lines import Line

# The callback indents by two
WIDTH, SUBJECT = 78, 28
LEGEND = {"!": "! interrupts or destroys", "x": "x fails", "?": "? not compared"}
_MIB = ("memory", "balloon", "swap")
_MOST_LINES = 6


def page(lines: Sequence[Line]) -> list[str]:
    """Under each heading, the lines that these hosts have in common."""
    rows: dict[tuple[str, str], tuple[list[str], Line]] = {}
    for one in lines:
        rows.setdefault((one["step"], repr([one["change"], one["effects"], *_details(one)])), ([], one))[0].append(
            one["host"]
        )
    found: list[str] = []
    heading = ""
    for hosts, one in rows.values():
        if heading != (heading := f"{one['step'].replace('_', ' ')} on {', '.join(map(str, hosts))}:"):
            found += textwrap.wrap(heading, WIDTH, break_on_hyphens=False)
        found += _row(one)
    marks = {_mark(one) for one in lines}
    return [*found, *filter(None, ["   ".join(text for mark, text in LEGEND.items() if mark in marks)])]


def _mark(one: Line) -> str:
    grave = "!" if {DESTROYS, INTERRUPTS} & set(one["effects"]) else " "
    return {"problem": "x", "unknown": " " if one["action"] else "?"}.get(one["kind"], grave)


def _row(one: Line) -> Iterator[str]:
    details = list(_details(one))
    title = one["subject"] if details and one["action"] == "update" else one["change"]
    title += f" ({one['name']})" if one["name"] else ""
    effects = f"  ({', '.join(one['effects'])})" if one["effects"] else ""
    if details and len(title) <= SUBJECT - 4 and not details[0].startswith(("- ", "+ ")):
        first, indent = f"{_mark(one)} {title}".ljust(SUBJECT), " " * SUBJECT
        details[0] += effects
    else:
        yield from _wrapped(title + effects, f"{_mark(one)} ")
        first = indent = " " * 6
    for number, text in enumerate(details):
        yield from _wrapped(text, indent if number else first)


def _wrapped(text: str, indent: str) -> list[str]:
    """Values come from hosts, which must not control the terminal."""
    printable = re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", text)
    return textwrap.wrap(
        printable, WIDTH, initial_indent=indent, subsequent_indent=" " * (len(indent) + 2), break_on_hyphens=False
    )


def _details(one: Line) -> Iterator[str]:
    """What is created or removed has all its values in the JSON."""
    if one["action"] in ("update", "change", "recreate"):
        yield from _differences(one["old"], one["new"], guest=one["subject"].startswith(("vm ", "container ")))


def _differences(
    old: Mapping[str, object], new: Mapping[str, object], path: str = "", *, guest: bool = False
) -> Iterator[str]:
    for key in dict.fromkeys([*old, *new]):
        before, after = old.get(key), new.get(key)
        # a new file would fill the page
        if before == after or (key.startswith("/") and key not in old):
            continue
        if isinstance(before, dict) and isinstance(after, dict):
            yield from _differences(before, after, f"{path}{key}.")
        elif isinstance(before, list) and isinstance(after, list) and not key.isidentifier():
            # the lines of a file
            texts = [f"{sign} {text}" for sign, side in (("-", before), ("+", after)) for text in side if text]
            yield from texts[:_MOST_LINES]
            yield from [f"and {len(texts) - _MOST_LINES} more lines"] if texts[_MOST_LINES:] else []
        else:
            sized = guest and key in _MIB
            yield f"{path}{key} {_value(before, sized)} → {_value(after, sized)}"


def _value(value: object, mebibytes: bool = False) -> str:
    if value is None or isinstance(value, bool):
        return {None: "unset", True: "yes", False: "no"}[value]
    if mebibytes and isinstance(value, int):
        return f"{value // 1024} GiB" if value and value % 1024 == 0 else f"{value} MiB"
    if isinstance(value, list):
        return ", ".join(map(_value, value)) or "none"
    return json.dumps(value, ensure_ascii=False) if isinstance(value, dict) or value == "" else str(value)
