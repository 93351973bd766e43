# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the record of an inventory keeps a run from removing.

A list of members with the state C(merged) only loses what the inventory has listed before. A checkout that is behind has not
dropped what it has never had, so the removal of such members and objects is held back.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace

from ...core.grouping import collecting, some
from ...definitions.changes import Present, Wanted
from ...definitions.resource import Item, Resource
from ..member_lists import MemberList
from .lineage import Lineage, describe_remedy
from .record import Members, Objects, Record, label_members, label_objects, mark
from .revisions import Checkout

_UNKNOWN = "because no earlier run has listed it. To remove it, use the state replaced"
_GUESSED = "An inventory that resembles this one may have listed that. Give this one a pve_inventory_name"


class Memory:
    """C(own): the record before this run. C(others): those of other inventories.

    C(lacking): the objects of the record that this checkout does not declare.
    C(replaced): the kinds whose lists are not those of the inventory. C(is_guessed): the record may be that of another one.
    C(listed): the members that the items of this run list. C(applied): the members to record for these items.
    C(repairs): the run is a recovery, which no refusal may stop.
    """

    def __init__(
        self,
        own: Record,
        others: Iterable[Record] = (),
        lacking: Objects | None = None,
        lineage: Lineage | None = None,
        *,
        replaced: Collection[str] = (),
        is_guessed: bool = False,
        repairs: bool = False,
    ) -> None:
        self.repairs = repairs
        self._own = deepcopy(own)
        self._others = list(others)
        self._lacking = lacking or {}
        self._lineage = lineage or Lineage(Checkout(), ())
        self._held_back: dict[str, None] = {}
        self._held_labels: set[str] = set()
        self._replaced, self._is_guessed = replaced, is_guessed
        self._doubted: dict[str, None] = {}
        self.listed: Members = {}
        self.applied: Members = {}

    @property
    def has_held_back(self) -> bool:
        return bool(self._held_labels)

    def take_held_back(self) -> list[str]:
        """Return a message for each removal that was held back since the last call."""
        remedy = describe_remedy(self._lineage.list_protecting(self._held_labels))
        texts = [f"Not removed, because this checkout is behind: {what}. {remedy}" for what in self._held_back]
        texts += [f"Not removed: {what}. {_GUESSED}" for what in self._doubted]
        self._held_back.clear()
        self._doubted.clear()
        return texts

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
                    staying = self._choose_staying(resource.module, item, members, unlisted, state)
                    if staying and item.key not in self._own.members.get(resource.module, {}):
                        problem = f"does not list {some(sorted(staying))}, but that is kept {_UNKNOWN}"
                        warn(item.finding(members.option, problem, warning=True))
                    if self._is_guessed and state == "merged" and unlisted - staying:
                        self._doubted[_describe(resource, item, members, unlisted - staying)] = None
                        staying = unlisted
                    staying |= self._hold_members(resource, item, members, unlisted - staying)
                    kept = [entry for entry in members.read_entries(current) if members.name_member(entry) in staying]
                    if kept:
                        together = members.read_entries(values) + kept
                        values[members.option] = resource.field(members.option).kind.read(together)
                items.append(replace(item, values=values))
        return items

    def has_declared(self, kind: str, identity: str, name: str) -> bool:
        """Return whether an earlier run has recorded a guest with this name."""
        marks = {**self._own.former.get(kind, {}), **self._own.declared.get(kind, {})}
        return marks.get(identity) == mark(name)

    def list_foreign(self, kind: str, item: Wanted, members: MemberList, current: Item) -> set[str]:
        """Note what the item lists, and return the existing members that this inventory has never listed."""
        return self._observe(kind, item, members, current) - self._list_earlier_members(kind, item, members)

    def keep_objects(self, resource: Resource, unlisted: Iterable[str]) -> list[str]:
        """Return the identities that C(overridden) must not remove."""
        lacking = self._lacking.get(resource.module, {})
        kept = []
        for identity in sorted(lacking.keys() & unlisted):
            if self._hold(label_objects({resource.module: {identity: lacking[identity]}})):
                self._held_back[f"{resource.name} {identity}"] = None
                kept.append(identity)
        return kept

    def _hold_members(self, resource: Resource, item: Wanted, members: MemberList, leaving: set[str]) -> set[str]:
        """Return those of the leaving members that the checkout may never have had."""
        held = set()
        for name in leaving & self._list_earlier_members(resource.module, item, members):
            if self._hold(label_members({resource.module: {item.key: {members.option: [name]}}})):
                held.add(name)
        if held:
            self._held_back[_describe(resource, item, members, held)] = None
        return held

    def _hold(self, labels: set[str]) -> bool:
        is_protected = bool(self._lineage.list_protecting(labels))
        if is_protected:
            self._held_labels |= labels
        return is_protected

    def forget_departed(self, resource: Resource, present: Mapping[str, Present]) -> None:
        """After the changes: a member that has left belongs to whoever adds it again."""
        for identity, options in self.applied.get(resource.module, {}).items():
            current = present[identity].values if identity in present else {}
            for members in resource.member_lists:
                known = {*self.listed[resource.module][identity][members.option], *members.read_names(current)}
                options[members.option] = sorted(known.intersection(options[members.option]))

    def _observe(self, kind: str, item: Wanted, members: MemberList, current: Item) -> set[str]:
        """Note what the item lists, and return the existing members that it does not list."""
        option = members.option
        named = members.read_names(item.values)
        unlisted = members.read_names(current) - named
        if kind in self._replaced:
            return unlisted
        self.listed.setdefault(kind, {}).setdefault(item.key, {})[option] = sorted(named)
        dropped = unlisted & self._list_earlier_members(kind, item, members)
        self.applied.setdefault(kind, {}).setdefault(item.key, {})[option] = sorted(named | dropped)
        return unlisted

    def _choose_staying(self, kind: str, item: Wanted, members: MemberList, unlisted: set[str], state: str) -> set[str]:
        """Return the unlisted members that belong to somebody else."""
        if state != "merged":
            return set()
        dropped = self._list_earlier_members(kind, item, members)
        for other in self._others:
            dropped -= set(other.members.get(kind, {}).get(item.key, {}).get(members.option, ()))
        return unlisted - dropped

    def _list_earlier_members(self, kind: str, item: Wanted, members: MemberList) -> set[str]:
        recorded = self._own.members.get(kind, {})
        if kind in self._replaced:
            return set()
        if item.key in recorded:
            return set(recorded[item.key].get(members.option, ()))
        if item.key not in self._own.without_members.get(kind, ()) or members.option not in item.values:
            return set()
        # Release 0.5.0 removed all others on each run, so the inventory's own objects are members because it listed them
        own: set[str] = set()
        for member_kind in members.kinds:
            own.update(self._own.declared.get(member_kind, ()), self._own.former.get(member_kind, ()))
        return own


def _describe(resource: Resource, item: Wanted, members: MemberList, names: set[str]) -> str:
    return f"{some(sorted(names))} in `{members.option}` of {resource.name} {item.key}"
