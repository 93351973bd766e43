# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds items that contradict an item with C(state: absent). The modules and the validation share this."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ..core.findings import Finding
from .changes import Wanted
from .resource import OrderedList, Reference, Resource

Listing = tuple[Resource, Sequence[Wanted]]


class Absent:
    """The absent items of some lists."""

    def __init__(self, lists: Iterable[Listing]) -> None:
        self._by_name: dict[str, list[Resource]] = {}
        for resource, items in lists:
            for item in items:
                if item.absent:
                    name = resource.place(item.key)[1] if resource.typed else item.key
                    self._by_name.setdefault(name, []).append(resource)

    def __bool__(self) -> bool:
        return bool(self._by_name)

    def refusal(self, reference: Reference) -> Finding | None:
        """Return a finding if the target is absent, or is removed with its owner, as a token is with its user."""
        target = reference.resource
        if any(isinstance(one, target) for one in self._by_name.get(reference.name, ())):
            problem = f"refers to the {target.name} `{reference.name}`, which has state: absent"
            return Finding(reference.option, problem, "Remove the reference, or make this item absent, too")
        if self and target.key.refers:
            for owner in target().references({target.key.option: reference.name}):
                return self.refusal(Reference(reference.option, owner.resource, owner.name))
        return None


def contradictions(lists: Sequence[Listing]) -> Iterator[Finding]:
    """Yield a finding for each present item that needs an absent one."""
    absent = Absent(lists)
    for resource, items in lists:
        for item in items:
            if isinstance(resource, OrderedList):
                yield from _in_both_states(resource, item)
            if not absent or item.absent or resource.gone(item.values):
                continue
            given = {option: value for option, value in item.values.items() if value is not None}
            for reference in resource.references({**resource.head(item.key, item.label), **given}):
                if finding := absent.refusal(reference):
                    yield finding.inside(item.where)


def _in_both_states(resource: OrderedList, item: Wanted) -> Iterator[Finding]:
    given = item.values.get(str(resource.listed)) or []
    for entry in item.unwanted:
        if len(resource.combine("deleted", given, [entry])) < len(given):
            text = ", ".join(f"{key}: {value}" for key, value in entry.items())
            yield item.finding("", f"{{{text}}} is both present and absent")
