# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values of a change, for the output of a run and for the history.

Both reach more readers than a plan does. So they have its words, but leave out the values that could hold a secret.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace

from ..effects import Change
from ..findings import first_of
from .readable import adds_name
from .values import Difference, describe_value, is_free_text, is_public, list_differences, subtract

MOST_MEMBERS = 12
_MOST_KEYS = 4
_MEMBER = re.compile(r"(?<= )[+-]([\w/][^\s,;]*)")


def describe_change(change: Change) -> str:
    """Return a text such as C(update vm 100 (web): cores 1 → 2), or C(create vm 100 (web) on pve1)."""
    name = f"({change.name})" if adds_name(change.subject, change.name) else ""
    words = [change.action, change.subject, name, change.node and f"on {change.node}"]
    title = " ".join(filter(None, words))
    return f"{title}: {describe_options(change)}" if _list_options(change) else title


def describe_options(change: Change) -> str:
    """Return a text such as C(cores 1 → 2; vms -200 +130; comment)."""
    texts = []
    for option in _list_options(change):
        old, new = {option: change.old.get(option)}, {option: change.new.get(option)}
        is_hidden = is_free_text(option) and not (is_public(option, old[option]) and is_public(option, new[option]))
        differences = [] if is_hidden else list_differences(old, new, change.subject)
        found = list(map(_describe_difference, differences))
        texts.append(first_of(found, _MOST_KEYS, "; ") or option)
    # values may have commas
    return (", " if tuple(texts) == change.options else "; ").join(texts)


def find_members(details: str) -> list[str]:
    """Return the members that a result of C(describe_options) adds or removes."""
    return _MEMBER.findall(details)


def split_change(change: Change) -> list[Change]:
    """Return parts of a change whose descriptions together name every member."""
    if change.parts is not None:
        return change.split()
    short, parts = [], []
    for option in _list_options(change):
        old, new = change.old.get(option) or [], change.new.get(option) or []
        if not (isinstance(old, list) and isinstance(new, list)):
            short.append(option)
            continue
        members = subtract(old, new) + subtract(new, old)
        if len(members) <= MOST_MEMBERS or not _describe_members(Difference(option, old, new)):
            short.append(option)
            continue
        for start in range(0, len(members), MOST_MEMBERS):
            batch = members[start : start + MOST_MEMBERS]
            removed, added = subtract(batch, new), subtract(batch, old)
            parts.append(replace(change, options=(option,), old={option: removed}, new={option: added}))
    if short or not parts:
        parts.insert(0, replace(change, options=tuple(short)))
    return parts


def _list_options(change: Change) -> tuple[str, ...]:
    """The creation and the removal of a pool change the membership of its guests, too."""
    if not change.options and (change.old.get("vms") or change.new.get("vms")):
        return ("vms",)
    return change.options


def _describe_difference(one: Difference) -> str:
    """Return only the path if the values must not be shown."""
    if one.list_members():
        return f"{one.path} {_describe_members(one)}".rstrip()
    is_plain = is_public(one.path, one.old) and is_public(one.path, one.new)
    return str(one) if is_plain and not one.is_long_list else one.path


def _describe_members(difference: Difference) -> str:
    words = []
    for sign, member in difference.list_members():
        name = _name_member(member)
        if name == {} or not is_public(difference.path, name):
            return ""
        words.append(sign + describe_value(name))
    return first_of(words, MOST_MEMBERS, " ")


def _name_member(member: object) -> object:
    """The member of an IP set is known by its address, that of a hardware mapping by its node, and a rule by its settings."""
    if not isinstance(member, Mapping):
        return member
    settings = {key: value for key, value in member.items() if is_public(str(key), value)}
    return member.get("cidr") or member.get("node") or settings
