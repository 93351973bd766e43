# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the record of an inventory keeps a run from removing.

A list of members with the state C(merged) only loses what the inventory has listed before. A checkout that is behind has not
dropped what it lacks, so it removes neither such members nor, with the state C(overridden), such objects.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace

from ...core.changes import Present, Wanted
from ...core.grouping import collecting, some
from ...core.resource import Item, Resource
from ..member_lists import MemberList
from .record import Members, Objects, Record

_BEHIND = "because this checkout is behind"


class Memory:
    """C(own): the record before this run. C(others): those of other inventories.

    C(lacking): the objects of the record that this checkout does not declare, or None unless it is behind.
    C(applied): the members to record for the items that this run has seen.
    """

    def __init__(self, own: Record, others: Iterable[Record] = (), lacking: Objects | None = None) -> None:
        self._own = deepcopy(own)
        self._others = list(others)
        self._lacking = lacking
        self._listed: dict[tuple[str, str, str], set[str]] = {}
        self.applied: Members = {}

    def keep_members(
        self,
        resource: Resource,
        state: str,
        wanted: Sequence[Wanted],
        present: Mapping[str, Present],
        show: Callable[[str], None],
    ) -> list[Wanted]:
        """Return the items with the members that stay although they are not listed."""
        items = []
        with collecting(show) as warn:
            for item in wanted:
                current = present[item.key].values if item.key in present else {}
                values = dict(item.values)
                for members in resource.member_lists:
                    unlisted = self._observe(resource.module, item, members, current)
                    if not (unlisted and members.is_managed(item, state)):
                        continue
                    staying, reason = self._choose_staying(resource.module, item, members, unlisted, state)
                    kept = [entry for entry in members.read_entries(current) if members.name_member(entry) in staying]
                    if kept:
                        together = members.read_entries(values) + kept
                        values[members.option] = resource.field(members.option).kind.read(together)
                    if kept and reason:
                        problem = f"does not list {some(sorted(staying))}, but that is kept {reason}"
                        warn(item.finding(members.option, problem, warning=True))
                items.append(replace(item, values=values))
        return items

    def keep_objects(self, resource: Resource, unlisted: Iterable[str], warn: Callable[[str], None]) -> list[str]:
        """Return the identities that C(overridden) must not remove."""
        lacking = (self._lacking or {}).get(resource.module, {})
        kept = sorted(lacking.keys() & unlisted)
        if kept:
            warn(f"The {resource.plural} {some(kept)} are not listed, but kept {_BEHIND}.")
        return kept

    def forget_departed(self, resource: Resource, present: Mapping[str, Present]) -> None:
        """After the changes: a member that has left belongs to whoever adds it again."""
        for identity, options in self.applied.get(resource.module, {}).items():
            current = present[identity].values if identity in present else {}
            for members in resource.member_lists:
                known = self._listed[resource.module, identity, members.option] | members.read_names(current)
                options[members.option] = sorted(known.intersection(options[members.option]))

    def lists_all_members(self) -> bool:
        """Return whether this run has listed every member that the record has."""
        for kind, items in self._own.members.items():
            for identity, options in items.items():
                for option, members in options.items():
                    if not self._listed.get((kind, identity, option), set()).issuperset(members):
                        return False
        return True

    def _observe(self, kind: str, item: Wanted, members: MemberList, current: Item) -> set[str]:
        """Note what the item lists, and return the existing members that it does not list."""
        option = members.option
        named = members.read_names(item.values)
        unlisted = members.read_names(current) - named
        self._listed[kind, item.key, option] = named
        dropped = unlisted & self._list_earlier_members(kind, item, members)
        self.applied.setdefault(kind, {}).setdefault(item.key, {})[option] = sorted(named | dropped)
        return unlisted

    def _choose_staying(
        self, kind: str, item: Wanted, members: MemberList, unlisted: set[str], state: str
    ) -> tuple[set[str], str]:
        """Return the unlisted members that stay, and the end of a warning about them, if one is due."""
        dropped = unlisted & self._list_earlier_members(kind, item, members)
        if dropped and self._lacking is not None:
            return (unlisted if state == "merged" else dropped), _BEHIND
        if state != "merged":
            return set(), ""
        for other in self._others:
            dropped -= set(other.members.get(kind, {}).get(item.key, {}).get(members.option, ()))
        is_first_run = item.key not in self._own.members.get(kind, {})
        if is_first_run or members.grants_access:
            return unlisted - dropped, "because no earlier run has listed it. To remove it, use the state replaced"
        return unlisted - dropped, ""

    def _list_earlier_members(self, kind: str, item: Wanted, members: MemberList) -> set[str]:
        recorded = self._own.members.get(kind, {})
        if item.key in recorded:
            return set(recorded[item.key].get(members.option, ()))
        if item.key not in self._own.without_members.get(kind, ()) or members.option not in item.values:
            return set()
        # Release 0.5.0 removed all others on each run, so the inventory's own objects are members because it listed them
        own: set[str] = set()
        for member_kind in members.kinds:
            own.update(self._own.declared.get(member_kind, ()), self._own.former.get(member_kind, ()))
        return own
