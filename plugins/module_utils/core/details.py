# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values of a change, for the output of a run and for the history.

Both reach more readers than a plan does. So they show numbers, switches and short names, but no text that could hold a secret.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace

from .effects import Change

MOST_MEMBERS = 12
_MOST_KEYS = 4
# Options with a text of the user's choice
_FREE_TEXT = re.compile(
    r"key|pass(?!through)|secret|token|auth|url|proxy|header|attributes|body|comment|description|notes|args|env"
    r"|lxc|data$|value|path_prefix"
)
# A name, an address, a size or a schedule. Neither a URL nor a login matches.
_PLAIN = re.compile(r"(?!.*(//|:.*@))[\w.:@!*/+-]{1,48}|[\w.*-]{1,16} [\d:*/]{1,8}")
_MEMBER = re.compile(r"(?<= )[+-]([\w/][^\s,;]*)")


def describe_change(change: Change) -> str:
    """Return the line of the plan, with the values after each option."""
    if not _list_options(change):
        return str(change)
    return f"{replace(change, options=())}: {describe_options(change)}"


def describe_options(change: Change) -> str:
    """Return a text such as C(memory 512 -> 1024, vms -200 +130, comment)."""
    parts = []
    for option in _list_options(change):
        values = _describe_values(option, change.old.get(option), change.new.get(option))
        parts.append(f"{option} {values}".rstrip())
    return ", ".join(parts)


def find_members(details: str) -> list[str]:
    """Return the members that a result of C(describe_options) adds or removes."""
    return _MEMBER.findall(details)


def split_change(change: Change) -> list[Change]:
    """Return parts of a change whose descriptions together name every member."""
    short, parts = [], []
    for option in _list_options(change):
        old, new = change.old.get(option) or [], change.new.get(option) or []
        if not (isinstance(old, list) and isinstance(new, list)):
            short.append(option)
            continue
        members = _subtract(old, new) + _subtract(new, old)
        if len(members) <= MOST_MEMBERS or not _describe_values(option, old, new):
            short.append(option)
            continue
        for start in range(0, len(members), MOST_MEMBERS):
            batch = members[start : start + MOST_MEMBERS]
            removed, added = _subtract(batch, new), _subtract(batch, old)
            parts.append(replace(change, options=(option,), old={option: removed}, new={option: added}))
    if short or not parts:
        parts.insert(0, replace(change, options=tuple(short)))
    return parts


def _list_options(change: Change) -> tuple[str, ...]:
    """The creation and the removal of a pool change the membership of its guests, too."""
    if not change.options and (change.old.get("vms") or change.new.get("vms")):
        return ("vms",)
    return change.options


def _describe_values(name: str, old: object, new: object) -> str:
    """Return an empty text if the values must not be shown."""
    if old == new:
        return ""
    if isinstance(old, Mapping) or isinstance(new, Mapping):
        return _describe_keys(name, old or {}, new or {})
    if isinstance(old, list) or isinstance(new, list):
        return _describe_members(name, old or [], new or [])
    if not (_may_show(name, old) and _may_show(name, new)):
        return ""
    if old is None:
        return f"-> {_format_value(new)}"
    return f"{_format_value(old)} -> {_format_value(new)}"


def _describe_members(name: str, old: object, new: object) -> str:
    if not (isinstance(old, list) and isinstance(new, list)):
        return ""
    removed, added = _name_members(_subtract(old, new)), _name_members(_subtract(new, old))
    if not all(_may_show(name, member) for member in removed + added):
        return ""
    words = [f"-{member}" for member in removed] + [f"+{member}" for member in added]
    return _join_first(words, MOST_MEMBERS, " ")


def _name_members(members: list[object]) -> list[object]:
    """The member of an IP set is known by its address, and that of a hardware mapping by its node."""
    names = []
    for member in members:
        if isinstance(member, Mapping):
            names.append(member.get("cidr") or member.get("node") or member)
        else:
            names.append(member)
    return names


def _describe_keys(name: str, old: object, new: object) -> str:
    if _FREE_TEXT.search(name) or not (isinstance(old, Mapping) and isinstance(new, Mapping)):
        return ""
    return _join_first(list(_list_changed_keys(old, new)), _MOST_KEYS, "; ")


def _list_changed_keys(old: Mapping[str, object], new: Mapping[str, object]) -> Iterator[str]:
    for key in {**old, **new}:
        before, after = old.get(key), new.get(key)
        if before is None and isinstance(after, Mapping):
            yield f"+{key}"
        elif after is None and isinstance(before, Mapping):
            yield f"-{key}"
        elif values := _describe_values(str(key), before, after):
            yield f"{key} {values}"


def _subtract(members: list[object], others: list[object]) -> list[object]:
    known = set(map(str, others))
    return [member for member in members if str(member) not in known]


def _may_show(name: str, value: object) -> bool:
    if value is None or isinstance(value, (int, float)):
        return True
    return isinstance(value, str) and not _FREE_TEXT.search(name) and bool(_PLAIN.fullmatch(value))


def _format_value(value: object) -> str:
    if value is None:
        return "unset"
    if isinstance(value, bool):
        return str(value).lower()
    return str(value)


def _join_first(texts: list[str], most: int, separator: str) -> str:
    text = separator.join(texts[:most])
    if len(texts) > most:
        text += f" and {len(texts) - most} more"
    return text
