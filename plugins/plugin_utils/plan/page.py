# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A plan for people: subject, what happens to it, and effects, in 80 columns."""

from __future__ import annotations

import difflib
import json
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence

from ...module_utils.core.effects import DESTROYS, INTERRUPTS
from ...module_utils.core.readable import describe_line, describe_subject
from . import hook_lines, pending
from .lines import Line

# The callback indents by two
WIDTH, SUBJECT = 78, 28
LEGEND = {"!": "! interrupts or destroys", "x": "x fails", "?": "? not compared"}
_MIB = ("memory", "balloon", "swap")
_MOST_LINES, _MOST_ITEMS = 6, 20
# Up to this many characters, a list is shown as a whole, before and after
_SHORT = 40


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


def for_approval(lines: Sequence[Line], verdict: str) -> list[str]:
    """Return a page that is read from the top: the verdict, all that fails, destroys or interrupts, and then the rest."""
    grave = [one for one in lines if _mark(one) in "x!"]
    rest = [one for one in lines if _mark(one) not in "x!"]
    found = [*_wrapped(verdict, ""), *page(grave)]
    if grave and rest:
        found.append("The rest of the plan:")
    return [*found, *page(rest)]


def _mark(one: Line) -> str:
    grave = "!" if {DESTROYS, INTERRUPTS} & set(one["effects"]) else " "
    return {"problem": "x", "unknown": "?" if one["action"] in ("", pending.ACTION) else " "}.get(one["kind"], grave)


def _row(one: Line) -> Iterator[str]:
    details = list(_details(one))
    title = describe_subject(one["subject"]) if details and one["action"] == "update" else describe_line(one["change"])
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
    guest = one["subject"].startswith(("vm ", "container "))
    if hook_lines.is_task(one):
        yield from _of_task(one)
    elif one["action"] in ("update", "change", "recreate", "apply"):
        yield from _differences(one["old"], one["new"], guest=guest, whole=_mark(one) == "!")
        if summary := one.get("summary"):
            yield str(summary)
    elif summary := one.get("summary"):
        yield str(summary)
    elif one["action"] == "rebuild":
        # its title has the volumes and snapshots
        old = {key: value for key, value in one["old"].items() if key not in ("volumes", "snapshots")}
        yield from _differences(old, {key: one["new"].get(key) for key in old}, guest=True, whole=True)


def _of_task(one: Line) -> Iterator[str]:
    """The checksums are only for the approval."""
    for path, removed in one["old"].items():
        sides = (("-", removed), ("+", one["new"][path]))
        texts = [f"{sign} {text}" for sign, side in sides if isinstance(side, list) for text in side]
        yield f"{path}:" if texts else path
        yield from _first(texts, _MOST_ITEMS)
    if summary := one.get("summary"):
        yield str(summary)


def _differences(
    old: Mapping[str, object], new: Mapping[str, object], path: str = "", *, guest: bool = False, whole: bool = False
) -> Iterator[str]:
    for key in dict.fromkeys([*old, *new]):
        before, after = old.get(key), new.get(key)
        # a new file would fill the page
        if before == after or (key.startswith("/") and key not in old and not whole):
            continue
        if isinstance(before, dict) and isinstance(after, dict):
            yield from _differences(before, after, f"{path}{key}.", whole=whole)
        elif isinstance(before, list) and isinstance(after, list) and not key.isidentifier():
            # the lines of a file
            texts = [f"{sign} {text}" for sign, side in (("-", before), ("+", after)) for text in side if text]
            yield from texts if whole else _first(texts, _MOST_LINES)
        elif (items := _items(before, after)) and (texts := _changed(*items)):
            yield f"{path}{key}:"
            yield from texts if whole else _first(texts, _MOST_ITEMS)
        else:
            sized = guest and key in _MIB
            yield f"{path}{key} {_value(before, sized)} → {_value(after, sized)}"


def _first(texts: Sequence[str], most: int) -> list[str]:
    return [*texts[:most], *([f"and {len(texts) - most} more lines, see pve_plan_file"] if texts[most:] else [])]


def _items(*sides: object) -> list[list[str]]:
    """Each side as lines, if they are long lists, lists of entries such as rules, or texts of several lines."""
    given = [side for side in sides if side is not None]
    if all(isinstance(side, str) for side in given) and any("\n" in str(side).strip() for side in given):
        return [str(side or "").splitlines() for side in sides]
    lists = [side if isinstance(side, list) else [] for side in sides]
    long = any(len(_value(side)) > _SHORT or any(isinstance(one, dict) for one in side) for side in lists)
    return [list(map(_entry, side)) for side in lists] if long and all(isinstance(side, list) for side in given) else []


def _entry(value: object) -> str:
    if isinstance(value, dict):
        return ", ".join(f"{key} {_value(one)}" for key, one in sorted(value.items()) if one is not None)
    return _value(value)


def _changed(before: Sequence[str], after: Sequence[str]) -> list[str]:
    """An item that has moved goes and comes."""
    found = []
    for tag, start, end, new_start, new_end in difflib.SequenceMatcher(
        None, before, after, autojunk=False
    ).get_opcodes():
        if tag != "equal":
            found += [f"- {one}" for one in before[start:end]] + [f"+ {one}" for one in after[new_start:new_end]]
    return found


def _value(value: object, mebibytes: bool = False) -> str:
    if value is None or isinstance(value, bool):
        return {None: "unset", True: "yes", False: "no"}[value]
    if mebibytes and isinstance(value, int):
        return f"{value // 1024} GiB" if value and value % 1024 == 0 else f"{value} MiB"
    if isinstance(value, list):
        return ", ".join(map(_value, value)) or "none"
    return json.dumps(value, ensure_ascii=False) if isinstance(value, dict) or value == "" else str(value)
