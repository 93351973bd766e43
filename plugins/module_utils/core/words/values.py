# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The words for values and their differences, which the plan, the output of a run and the history share."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

# Up to this many characters, a list stays in one line
_SHORT = 40
_ORDERED = ("boot", "nameserver", "search", "searchdomain", "servers")
_OF_GUESTS = ("vm ", "container ")
_IN_MEBIBYTES = ("memory", "balloon", "swap")
# The values that an entry of a list begins with, without their keys. A firewall rule thus reads "in ACCEPT".
_LEADING = ("type", "action", "cidr")
# Options with a text of the user's choice
_FREE_TEXT = re.compile(
    r"key|pass(?!through)|secret|token|auth|url|proxy|header|attributes|body|comment|description|notes|args|env"
    r"|lxc|data$|value|path_prefix"
)
# A name, an address, a size or a schedule. Neither a URL nor a login matches.
_PLAIN = re.compile(r"(?!.*(//|:.*@))[\w.:@!*/+,-]{1,48}|[\w.*,-]{1,16} [\d:*/]{1,8}")


@dataclass(frozen=True)
class Difference:
    """One setting before and after. C(path) has the keys that lead to it, such as C(rootfs.size)."""

    path: str
    old: object
    new: object
    is_in_mebibytes: bool = False

    def __str__(self) -> str:
        if members := self.list_members():
            return f"{self.path} {' '.join(sign + describe_value(member) for sign, member in members)}"
        old, new = (self._describe(value) for value in (self.old, self.new))
        return f"{self.path} {old} → {new}"

    def _describe(self, value: object) -> str:
        return describe_memory(value) if self.is_in_mebibytes and isinstance(value, int) else describe_value(value)

    @property
    def lists(self) -> tuple[list[object], list[object]] | None:
        """Both sides, if they are lists."""
        old, new = ([] if side is None else side for side in (self.old, self.new))
        return (old, new) if isinstance(old, list) and isinstance(new, list) else None

    def list_members(self) -> list[tuple[str, object]]:
        """Return the entries of a list that go and come, with their signs. Nothing if it is their order that counts."""
        if not self.lists or self.path in _ORDERED:
            return []
        old, new = self.lists
        return [*(("-", one) for one in subtract(old, new)), *(("+", one) for one in subtract(new, old))]

    @property
    def is_long_list(self) -> bool:
        """Whether a plan gives each entry a line of its own."""
        for side in self.lists or ():
            if len(describe_value(side)) > _SHORT or any(isinstance(entry, Mapping) for entry in side):
                return True
        return False


def list_differences(old: Mapping[str, object], new: Mapping[str, object], subject: str = "") -> Iterator[Difference]:
    """Yield the innermost values that differ. C(subject): that of the change."""
    for key in dict.fromkeys([*old, *new]):
        before, after = old.get(key), new.get(key)
        if isinstance(before, Mapping) and isinstance(after, Mapping):
            for inner in list_differences(before, after):
                yield Difference(f"{key}.{inner.path}", inner.old, inner.new)
        elif before != after:
            yield Difference(str(key), before, after, subject.startswith(_OF_GUESTS) and key in _IN_MEBIBYTES)


def subtract(members: list[object], others: list[object]) -> list[object]:
    known = set(map(str, others))
    return [member for member in members if str(member) not in known]


def describe_memory(mebibytes: int) -> str:
    return f"{mebibytes // 1024} GiB" if mebibytes and mebibytes % 1024 == 0 else f"{mebibytes} MiB"


def describe_value(value: object) -> str:
    if value is None:
        return "unset"
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, (list, tuple)):
        return ", ".join(map(describe_value, value)) or "none"
    if isinstance(value, Mapping):
        return f"({describe_entry(value)})"
    return '""' if value == "" else str(value)


def describe_entry(entry: object) -> str:
    """Return an entry of a list, or a group of settings, without brackets."""
    if not isinstance(entry, Mapping):
        return describe_value(entry)
    facts = [" ".join(str(entry[key]) for key in _LEADING if entry.get(key))]
    for key in sorted(entry, key=lambda key: (key == "comment", str(key))):
        if key not in _LEADING and entry[key] is not None:
            facts.append(f"{key} {describe_value(entry[key])}")
    return ", ".join(filter(None, facts))


def is_public(name: str, value: object) -> bool:
    """Return whether a value only has numbers, switches and short names, and so no text that could hold a secret."""
    if value is None or isinstance(value, (int, float)):
        return True
    if isinstance(value, (list, tuple)):
        return all(is_public(name, entry) for entry in value)
    if is_free_text(name):
        return False
    if isinstance(value, Mapping):
        return all(is_public(str(key), inner) for key, inner in value.items())
    return isinstance(value, str) and bool(_PLAIN.fullmatch(value))


def is_free_text(name: str) -> bool:
    return bool(_FREE_TEXT.search(name))
