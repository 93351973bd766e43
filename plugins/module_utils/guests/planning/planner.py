# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The engine's planner, with what it needs to know about the guests of one run."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace

from ...definitions.changes import Change, Present, Wanted
from ...definitions.plan import Planner
from ...view.volume_users import list_templates
from ..options.definition import GuestDefinition, Values
from ..reading.settings import GuestState
from .merge import MergeRules, merge_item
from .plan import plan_change


class GuestPlanner(Planner):
    def __init__(
        self,
        definition: GuestDefinition,
        state: str,
        version: Callable[[], tuple[int, ...] | None],
        rules: MergeRules,
        allow: Collection[str] = (),
        keep: Collection[str] = (),
    ) -> None:
        super().__init__(definition, state, version, allow, keep)
        self._definition = definition
        self._rules = rules

    def prepare(self, values: Values, present: Values | None) -> Values:
        return merge_item(self._definition, values, present, self._rules)

    def outstanding(self, values: Values, present: Present) -> Values:
        """Return the restart that an interrupted run has left out. What waits for other options is not this item's change."""
        state = GuestState.from_row(present.raw)
        if not (values.get("restart") and state.running):
            return {}
        patterns = {option: self._definition.field(option).name for option in values}
        for part in self._definition.parts:
            if part.option in patterns:
                patterns[part.option] = part.slot
        for setting in state.pending:
            if self._rules.resets_omitted or re.fullmatch("|".join(patterns.values()), setting):
                return {"restart": True}
        return {}

    def plan(self, items: Sequence[Wanted], present: Mapping[str, Present]) -> list[Change]:
        given = {item.key: item for item in items}
        staying, removals = [], []
        for change in super().plan(items, present):
            if change.action == "delete":
                removals.append(change)
            elif change.action == "update":
                # it may be planned again, and the merged devices no longer say what null takes away
                staying.append(replace(change, wanted=given[change.key]))
            else:
                staying.append(change)
        return self._sort_by_startup(staying) + _put_clones_first(removals)

    def _sort_by_startup(self, changes: Sequence[Change]) -> list[Change]:
        """Existing guests that stop swap places among themselves, as do those that start. Sources stay before their clones."""
        plans = [plan_change(self._definition.kind, change) for change in changes]
        sources = {plan.wanted.clone for plan in plans if plan.is_new}
        ordered = list(changes)
        for starts in (False, True):
            places = []
            for place, plan in enumerate(plans):
                if not plan.is_new and plan.to_set.running is starts and plan.vmid not in sources:
                    places.append(place)
            by_order = sorted(places, key=lambda place: plans[place].after.startup.order, reverse=not starts)
            for place, old_place in zip(places, by_order, strict=True):
                ordered[place] = changes[old_place]
        return ordered


def _put_clones_first(removals: Sequence[Change]) -> list[Change]:
    """A template can only be removed after its linked clones, whose volumes are named after it."""
    clones: dict[str, list[Change]] = {}
    for removal in removals:
        if removal.present is None:
            continue
        for template in list_templates(GuestState.from_row(removal.present.raw).devices.disks.values()):
            if template != removal.key:
                clones.setdefault(template, []).append(removal)
    ordered: dict[str, Change] = {}

    def add_removal(removal: Change) -> None:
        if removal.key in ordered:
            return
        for clone in clones.get(removal.key, ()):
            add_removal(clone)
        ordered[removal.key] = removal

    for removal in removals:
        add_removal(removal)
    return list(ordered.values())
