# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the HA manager migrates guests under a set of rules (select_service_node in PVE/HA/Manager.pm, PVE/HA/Rules/). Pure."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from itertools import chain

from ..definitions.resource import Item
from ..view.ha import Rule
from .pins import Rules


@dataclass(frozen=True)
class Settings:
    """The items of the three HA modules, by identity."""

    resources: Mapping[str, Item]
    groups: Mapping[str, Item]
    rules: Mapping[str, Item]

    def list_started(self) -> list[str]:
        """The manager neither starts nor moves the others."""
        return sorted(sid for sid, item in self.resources.items() if item.get("state") in (None, "started"))

    def fails_back(self, sid: str) -> bool:
        item = self.resources[sid]
        return item.get("failback") is not False and not self.groups.get(item.get("group", ""), {}).get("nofailback")

    def list_rules(self) -> list[Rule]:
        rules = [read_rule(item, item.get("resources", ())) for item in self.rules.values() if not item.get("disable")]
        for name, group in self.groups.items():
            rules.append(read_rule(group, [sid for sid, item in self.resources.items() if item.get("group") == name]))
        return rules


def read_rule(item: Item, guests: Collection[str]) -> Rule:
    """C(item): of a rule or a group."""
    strict = item.get("strict") or item.get("restricted")
    nodes = ",".join(item.get("nodes") or ())
    return Rule.read("", {**item, "resources": ",".join(guests), "nodes": nodes, "strict": strict})


def predict_moves(settings: Settings, homes: Mapping[str, str], online: Collection[str]) -> dict[str, list[str]]:
    """Return the nodes to which each guest may be migrated, the choice of the basic scheduler first.

    C(homes): the node of each guest. The manager decides in alphabetical order, and each decision counts for the next.
    """
    rules = Rules(settings.list_rules(), online)
    used = {sid: [homes[sid]] for sid in settings.list_started() if homes.get(sid) in online}
    moves = {}
    for sid in used:
        if nodes := _choose_nodes(sid, rules, used, online, fails_back=settings.fails_back(sid)):
            moves[sid] = nodes
            used[sid] = [homes[sid], nodes[0]]
    return moves


def _choose_nodes(
    sid: str, rules: Rules, used: Mapping[str, list[str]], online: Collection[str], *, fails_back: bool
) -> list[str]:
    home, located = used[sid][0], rules.find_located(sid)
    taken: set[str] = set()
    for opponent in rules.list_opponents(sid):
        taken.update(used.get(opponent, ()))
    partners = Counter[str]()
    for partner in set(rules.list_bundle(sid)).intersection(used) - {sid}:
        partners[used[partner][-1]] += 1
    if not fails_back and home in rules.list_allowed(sid) and (home in partners or home not in taken):
        return []
    best = located.best(online) if located else set(online)
    best -= taken
    if not best.isdisjoint(partners):
        best = {max(sorted(best), key=partners.__getitem__)}
    if home in best:
        return []
    load = Counter(chain.from_iterable(used.values()))
    return sorted(best, key=lambda node: (load[node], node))
