# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What HA demands of rules: the checks of PVE/HA/Rules.pm, Rules/NodeAffinity.pm and Rules/ResourceAffinity.pm.

Proxmox checks all rules whenever one is written, and refuses that rule if it is part of a conflict. Here, all rules are checked
together before the first call. Disabled rules do not count. Pure: nothing here talks to anything.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class Rule:
    """C(nodes): priority by name, of a node affinity rule. C(affinity): only of a resource affinity rule."""

    name: str
    resources: frozenset[str]
    nodes: Mapping[str, int] = field(default_factory=dict)
    affinity: str | None = None
    avoids: bool = False

    @property
    def nodes_needed(self) -> int:
        """How many nodes the HA manager has to know before Proxmox surely accepts the rule."""
        if self.avoids:
            return len(self.nodes) + 1
        return len(self.resources) if self.affinity else 0

    def may_lead(self, sid: str, node: str) -> bool:
        """Return whether the rule may make the HA manager move a resource to a node."""
        return sid in self.resources and (bool(self.affinity) or (node in self.nodes) != self.avoids)

    @property
    def priorities(self) -> int:
        return len(set(self.nodes.values()))


def rule(item: Mapping[str, Any]) -> Rule | None:
    """From an item as C(config) has it; None for a disabled one, and for an empty item."""
    if not item or item.get("disable"):
        return None
    pairs = [str(one).partition(":") for one in item.get("nodes") or ()]
    return Rule(
        str(item["rule"]),
        frozenset(item.get("resources") or ()),
        {name: int(priority or 0) for name, _colon, priority in pairs},
        item.get("affinity") if item.get("type") == "resource-affinity" else None,
        item.get("type") == "node-affinity" and item.get("affinity") == "negative",
    )


def conflicts(rules: Collection[Rule]) -> Iterable[tuple[str, str]]:
    """The name of each rule that is part of a conflict, and the problem."""
    located = sorted((one for one in rules if one.affinity is None), key=lambda one: one.name)
    together = sorted((one for one in rules if one.affinity == "positive"), key=lambda one: one.name)
    apart = sorted((one for one in rules if one.affinity == "negative"), key=lambda one: one.name)
    yield from _located_twice(located)
    yield from _alone([*together, *apart])
    yield from _both(together, apart)
    yield from _priorities([*together, *apart], located)
    yield from _several_places(together, located)
    yield from _crowded(apart, located)


def _list(names: Iterable[str]) -> str:
    return ", ".join(sorted(names))


def _located_twice(located: Sequence[Rule]) -> Iterable[tuple[str, str]]:
    counts = Counter(sid for one in located for sid in one.resources)
    overlapping = [one for one in located if any(counts[sid] > 1 for sid in one.resources)]
    for one in overlapping:
        for other in overlapping:
            if one is not other and (common := one.resources & other.resources):
                yield one.name, f"node affinity rule '{other.name}' already contains {_list(common)}"


def _alone(rules: Sequence[Rule]) -> Iterable[tuple[str, str]]:
    for one in rules:
        if len(one.resources) < 2:
            yield one.name, f"expected at least 2 HA resources, found {len(one.resources)}"


def too_few_nodes(rules: Collection[Rule], nodes: Collection[str]) -> Iterable[tuple[str, str]]:
    for one in rules:
        if one.affinity == "negative" and len(one.resources) > len(nodes):
            yield one.name, f"keeps {len(one.resources)} HA resources apart, but the cluster has {len(nodes)} nodes"
        if one.avoids and len(one.nodes) >= len(nodes):
            yield one.name, "avoids all nodes of the cluster"


def _both(together: Sequence[Rule], apart: Sequence[Rule]) -> Iterable[tuple[str, str]]:
    for names, resources in _joined(together):
        for one in apart:
            common = resources & one.resources
            if len(common) > 1:
                text = f"{_list(common)} are kept together by {_quoted(names)}, but apart by '{one.name}'"
                yield from ((name, text) for name in [one.name, *names])


def _priorities(rules: Sequence[Rule], located: Sequence[Rule]) -> Iterable[tuple[str, str]]:
    for one in rules:
        meeting = [other for other in located if one.resources & other.resources]
        if graded := [other.name for other in meeting if other.priorities > 1]:
            text = (
                f"'{one.name}' contains HA resources of {_quoted(graded)}, whose nodes have different priorities. Proxmox"
                " only allows equal priorities there"
            )
            yield from ((name, text) for name in [one.name, *(other.name for other in meeting)])


def _several_places(together: Sequence[Rule], located: Sequence[Rule]) -> Iterable[tuple[str, str]]:
    for names, resources in _joined(together):
        meeting = [other.name for other in located if resources & other.resources]
        if len(meeting) > 1:
            text = (
                f"{_list(resources)} are kept together by {_quoted(names)}, but belong to more than one node affinity rule:"
                f" {_quoted(meeting)}"
            )
            yield from ((name, text) for name in [*names, *meeting])


def _crowded(apart: Sequence[Rule], located: Sequence[Rule]) -> Iterable[tuple[str, str]]:
    for one in apart:
        meeting = [other for other in located if one.resources & other.resources]
        placed = {sid for other in meeting for sid in one.resources & other.resources}
        allowed = {node for other in meeting for node in other.nodes}
        if len(allowed) < len(placed) and not any(other.avoids for other in meeting):
            text = (
                f"'{one.name}' keeps {_list(placed)} apart, but too few nodes are left by"
                f" {_quoted(other.name for other in meeting)}: {_list(allowed)}"
            )
            yield from ((name, text) for name in [one.name, *(other.name for other in meeting)])


def _joined(together: Sequence[Rule]) -> list[tuple[list[str], frozenset[str]]]:
    """Rules that share HA resources count as one (find_disjoint_rules_resource_sets in Rules/Helpers.pm)."""
    found: list[tuple[list[str], frozenset[str]]] = []
    for one in together:
        touching = [entry for entry in found if entry[1] & one.resources]
        names = [name for entry in touching for name in entry[0]]
        resources = one.resources.union(*(entry[1] for entry in touching))
        found = [entry for entry in found if entry not in touching] + [([*names, one.name], resources)]
    return found


def _quoted(names: Iterable[str]) -> str:
    return ", ".join(f"'{name}'" for name in sorted(names))


def arranged(steps: Sequence[tuple[str, Rule | None, Rule | None]]) -> list[int]:
    """The order in which Proxmox accepts all changes, as indexes of C(steps).

    A step is the name of a rule, the rule before and the rule after. Where there is no such order, the rest keeps its own.
    """
    now = {name: before for name, before, _after in steps if before is not None}
    left = [number for number, (_name, _before, after) in enumerate(steps) if after is not None]
    order = [number for number, (_name, _before, after) in enumerate(steps) if after is None]
    for number in order:
        now.pop(steps[number][0], None)
    while left:
        for number in left:
            name, _before, after = steps[number]
            trial = {**now, name: after} if after else now
            if name not in {found for found, _why in conflicts([one for one in trial.values() if one])}:
                break
        else:
            return order + left
        now[steps[number][0]] = steps[number][2]
        order.append(number)
        left.remove(number)
    return order
