# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A plan for people: subject, what happens to it, and effects, in 80 columns."""

from __future__ import annotations

import difflib
import itertools
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from typing import cast

from ...module_utils.core.effects import DESTROYS, INTERRUPTS
from ...module_utils.core.words.readable import adds_name, describe_line, describe_subject
from ...module_utils.core.words.values import Difference, describe_entry, describe_value, list_differences
from ...module_utils.definitions.changes import HIDDEN
from . import hook_lines, pending
from .lines import Line

# The callback indents by two
WIDTH, SUBJECT = 78, 28
LEGEND = {"!": "! interrupts or destroys", "x": "x fails", "?": "? not compared"}
_MOST_LINES, _MOST_ITEMS = 6, 20
# The action of a line that stands for one part of a change
_PART = "part"
# The options that say what a guest is made from
_ORIGINS = ("clone", "import_from", "ostemplate")


def page(lines: Sequence[Line]) -> list[str]:
    """Under each heading, the lines that these hosts have in common."""
    shown = [row for one in lines for row in _split(one)]
    found: list[str] = []
    heading = ""
    for hosts, one in _merge_hosts(shown):
        if heading != (heading := f"{one['step'].replace('_', ' ')} on {', '.join(map(str, hosts))}:"):
            found += textwrap.wrap(heading, WIDTH, break_on_hyphens=False)
        found += _row(one)
    marks = {_mark(one) for one in shown}
    return [*found, *filter(None, ["   ".join(text for mark, text in LEGEND.items() if mark in marks)])]


def _split(one: Line) -> Iterator[Line]:
    """Yield a line for each part of a change. Its remark and its own lines are in C(new)."""
    if "parts" not in one:
        yield one
    for part in one.get("parts", ()):
        details = [*filter(None, [part["remark"]]), *part["lines"]]
        words = f"{part['name']}: {part['text']}"
        yield {**one, "action": _PART, "change": words, "effects": part["effects"], "new": {_PART: details}}


def _merge_hosts(lines: Sequence[Line]) -> list[tuple[list[str], Line]]:
    """Return each line once, with its hosts. The parts of a change are sorted by their hosts, the common ones first."""
    rows: dict[tuple[str, str], tuple[list[str], Line]] = {}
    for one in lines:
        words = repr([one["change"], one["name"], one["effects"], *_details(one)])
        rows.setdefault((one["step"], words), ([], one))[0].append(one["host"])
    merged: list[tuple[list[str], Line]] = []
    for is_part, group in itertools.groupby(rows.values(), lambda row: row[1]["action"] == _PART):
        following = list(group)
        if is_part:
            following.sort(key=lambda row: (-len(row[0]), row[0]))
        merged += following
    return merged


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
    title = describe_line(one["change"])
    if details and one["action"] == "update":
        title = describe_subject(one["subject"])
    elif details and one["old"] and one["new"] and one["action"] not in (_PART, "rebuild"):
        # the details name the options
        title = describe_line(f"{one['action']} {one['subject']}") if one["action"] else title
    if adds_name(one["subject"], one["name"]):
        # what a rebuild loses follows the name
        head, colon, rest = title.partition(": ") if one["action"] == "rebuild" else (title, "", "")
        title = f"{head} ({one['name']}){colon}{rest}"
    effects = f"  ({', '.join(one['effects'])})" if one["effects"] else ""
    is_short = len(title) <= SUBJECT - 4 and one["action"] != _PART
    if details and is_short and not details[0].startswith(("- ", "+ ")):
        first, indent = f"{_mark(one)} {title}".ljust(SUBJECT), " " * SUBJECT
        details[0] += effects
    else:
        yield from _wrapped(title + effects, f"{_mark(one)} ")
        first = indent = " " * 6
    for number, text in enumerate(details):
        yield from _wrapped(text, indent if number else first)


def _wrapped(text: str, indent: str) -> list[str]:
    """Values come from hosts, which must not control the terminal."""
    printable = "".join(character if character.isprintable() else " " for character in text)
    return textwrap.wrap(
        printable, WIDTH, initial_indent=indent, subsequent_indent=" " * (len(indent) + 2), break_on_hyphens=False
    )


def _details(one: Line) -> Iterator[str]:
    if hook_lines.is_task(one):
        yield from _of_task(one)
    elif one["action"] == _PART:
        yield from cast("list[str]", one["new"][_PART])
    elif one["action"] == "rebuild" and not one.get("summary"):
        # its title has the volumes and snapshots
        old = {key: value for key, value in one["old"].items() if key not in ("volumes", "snapshots")}
        yield from _differences(one, old, {key: one["new"].get(key) for key in old})
        if origins := [value for key, value in one["new"].items() if key.rpartition(".")[2] in _ORIGINS]:
            yield f"created again from {describe_value(origins)}"
    elif _compares(one):
        yield from _differences(one, one["old"], one["new"])
    elif one["kind"] == "change" and not one.get("summary"):
        yield from filter(None, [_describe_rest(one)])
    if summary := one.get("summary"):
        yield str(summary)


def _compares(one: Line) -> bool:
    """Return whether to show the values before and after. For other actions than these, a summary takes their place."""
    has_both = one["old"] and one["new"] and one["action"] != "rebuild" and not one.get("summary")
    return bool(has_both) or one["action"] in ("update", "change", "recreate", "apply")


def _describe_rest(one: Line) -> str:
    """Return the new values that the title lacks, for a change that has no summary of its own."""
    said = {*re.split(r"[\s,()]+", one["change"]), one["name"]}
    rest = {}
    for key, value in one["new"].items():
        words = set(re.split(r"[\s,]+", describe_value(value)))
        if value and not key.startswith("/") and not words <= said:
            rest[key] = value
    return describe_entry(rest)


def _of_task(one: Line) -> Iterator[str]:
    """The checksums are only for the approval."""
    for path, removed in one["old"].items():
        sides = (("-", removed), ("+", one["new"][path]))
        texts = [f"{sign} {text}" for sign, side in sides if isinstance(side, list) for text in side]
        yield f"{path}:" if texts else path
        yield from _first(texts, _MOST_ITEMS)


def _differences(one: Line, old: Mapping[str, object], new: Mapping[str, object]) -> Iterator[str]:
    whole = _mark(one) == "!"
    for difference in list_differences(old, new, one["subject"]):
        if difference.lists and (difference.path.startswith("/") or " " in difference.path):
            yield from _of_file(*difference.lists, is_new=difference.old is None, whole=whole)
        elif (items := _items(difference)) and (texts := _changed(*items, is_ordered=difference.path == "rules")):
            # "firewall rules" need no heading "rules"
            yield from [] if describe_subject(one["subject"]).endswith(difference.path) else [f"{difference.path}:"]
            yield from texts if whole else _first(texts, _MOST_ITEMS)
        elif difference.new == HIDDEN:
            yield f"{difference.path} is {'set' if difference.old is None else 'replaced'}"
        else:
            yield str(difference)


def _of_file(gone: Sequence[object], come: Sequence[object], *, is_new: bool, whole: bool) -> list[str]:
    if is_new and not whole:
        # all its lines would fill the page
        settings = [str(text) for text in come if text and not str(text).startswith("#")]
        return [f"new file: {'; '.join(_first(settings, _MOST_LINES))}"] if settings else []
    texts = [f"- {text}" for text in gone if text] + [f"+ {text}" for text in come if text]
    return texts if whole else _first(texts, _MOST_LINES)


def _first(texts: Sequence[str], most: int) -> list[str]:
    return [*texts[:most], *([f"and {len(texts) - most} more lines, see pve_plan_file"] if texts[most:] else [])]


def _items(difference: Difference) -> list[list[str]]:
    """Each side as lines, if they are long lists, lists of entries such as rules, or texts of several lines."""
    sides = (difference.old, difference.new)
    given = [side for side in sides if side is not None]
    if all(isinstance(side, str) for side in given) and any("\n" in str(side).strip() for side in given):
        return [str(side or "").splitlines() for side in sides]
    return [list(map(describe_entry, side)) for side in difference.lists or ()] if difference.is_long_list else []


def _changed(before: Sequence[str], after: Sequence[str], *, is_ordered: bool) -> list[str]:
    """An item that has moved goes and comes."""
    found = []
    for tag, start, end, new_start, new_end in difflib.SequenceMatcher(
        None, before, after, autojunk=False
    ).get_opcodes():
        if tag != "equal":
            found += [f"- {one}" for one in before[start:end]] + [f"+ {one}" for one in after[new_start:new_end]]
        if is_ordered and tag in ("insert", "replace"):
            found += _describe_position(after[:new_start], after[new_end:])
    return found


def _describe_position(above: Sequence[str], below: Sequence[str]) -> list[str]:
    """The first rule that matches decides."""
    if not (above or below):
        return []
    return [
        f"  after: {above[-1]}" if above else "  at the top",
        f"  before: {below[0]}" if below else "  at the end",
    ]
