# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The firewall rules of the cluster and of a node: PVE/API2/Firewall/Rules.pm of pve-firewall."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..api.connection import Api
from ..core.findings import Finding
from ..definitions.changes import Wanted
from ..definitions.resource import Field, Item, OrderedList, Reference, Resource, Variant
from ..resources.tracking.grants import FEATURE, Grant
from ..sdn.objects import Vnet
from . import existing, feature_rules, icmp, lockout, reorder, rules, shadows
from .feature_rules import FeatureRules, Request
from .lockout import CLUSTER, FirewallResource
from .objects import LOCKOUT_NOTE, ORDER_NOTE, Alias, IpSet, SecurityGroup, references, write_rules
from .reachability import Firewall
from .rules import Rule
from .run import WithLists

_STATES = (
    "Proxmox rules have no names. Two rules are the same if they differ at most in O(config[].enable), O(config[].log) and"
    " O(config[].comment).",
    "With O(state=merged), missing rules are added, and the given rules get the given order. Other rules are kept. A new rule"
    " comes directly after the given rule before it. If none of the given rules exists yet, they come first.",
    "The module refuses to add or enable a rule behind an unlisted one that differs only in its action.",
    "With O(state=replaced) or O(state=overridden), the result is exactly the given list, except that rules with settings"
    " that this collection does not know are kept.",
    "With O(state=deleted), the given rules are removed.",
)
_LISTED_RULES = replace(
    rules.GIVEN_RULES, option={**rules.GIVEN_RULES.option, "options": {**rules.SPEC, "state": rules.STATE}}
)


class _Rules(FirewallResource, OrderedList):
    notes = (ORDER_NOTE, LOCKOUT_NOTE)

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        return {Alias, IpSet, SecurityGroup, Vnet}

    def references(self, item: Item) -> Iterator[Reference]:
        return references(item.get("rules") or ())

    def named_anew(self, change: Any) -> Item:
        """The rules as they were given, because their positions are those that the user knows."""
        added = existing.added(change.to_set.get("rules") or (), change.present.values.get("rules", ()))
        goal = {rules.key(rule) for rule in added if rule}
        return {"rules": [rule if rules.key(rule) in goal else {} for rule in change.goal.values.get("rules") or ()]}

    def check(self, item: Item) -> Iterable[Finding]:
        for index, rule in enumerate(item.get("rules") or ()):
            yield from (one.inside(f"[{index}]") for one in rules.check(rule) if rule)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            yield from icmp.problems(api, change, "", self.named_anew(change)["rules"])
            before, after = change.present.values.get("rules", ()), change.to_set.get("rules") or ()
            for finding in shadows.check_added(before, after, change.goal.values.get("rules") or ()):
                yield finding.inside(change.where)

    def entry(self, entry: Mapping[str, Any]) -> tuple[str, Item]:
        return rules.identify(entry)

    def withdraw(self, item: Any, present: Item) -> Item:
        return {"rules": reorder.withdraw(present.get("rules", ()), item.withdrawn, item.values.get("rules") or ())}

    def combine(self, state: str, present: Sequence[Any], given: Sequence[Any]) -> Sequence[Any]:
        return reorder.combine(state, present, given)

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        found = api.get(self.path)
        digest = found[0]["digest"] if found else ""
        return [{"rules": lockout.rules_of(found), "digest": digest, "answers": {"rules": found}}]

    def unknown(self, row: Mapping[str, Any], variant: Variant) -> Iterable[tuple[str, str]]:
        return existing.unknown(row.get("answers", {}))

    def gathered(self, present: Any) -> Item:
        return existing.understood(present.values.get("rules", ()))

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        write_rules(api, self.path, change.to_set.get("rules") or [])


class ClusterRules(_Rules, WithLists):
    name = "firewall rules"
    plural = "firewall rules of the cluster"
    module = "firewall_rule"
    variable = "pve_firewall_rules"
    description = ("Manages the firewall rules of the cluster as one list, in which the order counts.", *_STATES)
    examples = """
- name: Define who can reach the nodes
  baremetal.proxmox.firewall_rule:
    config:
      - {type: group, action: monitoring}
      - {type: in, action: ACCEPT, macro: Ceph, source: ceph}
      - {type: in, action: ACCEPT, macro: SSH, source: +admins, log: info, comment: Also from home}
      - {type: in, action: DROP, source: 203.0.113.0/24}
    state: overridden
"""

    path = f"{CLUSTER}/rules"
    fields = (Field("rules", "Firewall rules in their order.", _LISTED_RULES),)
    options = {**FirewallResource.options, "features": feature_rules.OPTION}

    def __init__(self) -> None:
        self._offered: list[Rule] = []
        self._present: Sequence[Rule] = ()
        # the rules for features that stay whatever the state, and those that are added
        self._kept: list[Rule] = []
        self._missing: list[Rule] = []
        self._features: FeatureRules | None = None

    def begin(self, api: Api, wanted: Sequence[Wanted]) -> None:
        """Before Proxmox VE is installed, the plan has all rules of a firewall that is to be enabled."""
        request = Request.parse(api.options["features"] or {})
        self._offered = []
        if api.options["features"] and wanted and (api.installed or not request.options.get("enable")):
            self._offered = [rule for rule in wanted[0].values.get("rules") or () if request.is_offered(rule)]

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        (row,) = super().rows(api, identity)
        self._present = row["rules"]
        self._features = self._features or FeatureRules(api, Request.parse(api.options.get("features") or {}))
        return [row]

    def withdraw(self, item: Any, present: Item) -> Item:
        """An offered rule must not take the place of a withdrawn one, because it may not be needed."""
        listed = [rule for rule in item.values.get("rules") or () if rule not in self._offered]
        return super().withdraw(replace(item, values={"rules": listed}), present)

    def list_derived(self, _identity: str, values: Item) -> Iterator[tuple[Grant, Item]]:
        for rule in filter(rules.is_for_feature, values.get("rules") or ()):
            text, head = rules.identify(rule)
            yield Grant(self.module, text, FEATURE), {**head, "comment": rule["comment"]}

    def is_needed(self, _identity: str, entry: Item) -> bool:
        return self._features is None or self._features.is_still_needed(entry)

    def settle(self, api: Api, items: Sequence[Wanted]) -> Sequence[Wanted]:
        if not (api.options["features"] and items and self._features):
            return items
        self.begin(api, items)
        item, offered = items[0], set(map(rules.key, self._offered))
        given = [rule for rule in item.values.get("rules") or () if rule not in self._offered]
        for rule in filter(rules.is_for_feature, self._present if self.state != "merged" else ()):
            is_unlisted = rules.key(rule) not in map(rules.key, [*given, *item.unwanted])
            if is_unlisted and (rules.key(rule) in offered or self._features.is_still_needed(rule)):
                self._kept.append(rule)
        staying = reorder.withdraw(self._present, [*item.withdrawn, *map(rules.matching, item.unwanted)], given)
        unwanted = set(map(rules.key, item.unwanted))
        wanted = [rule for rule in self._offered if rules.key(rule) not in unwanted]
        self._missing = self._features.list_missing(wanted, self.combine(self.state, staying, given))
        return items

    def combine(self, state: str, present: Sequence[Any], given: Sequence[Any]) -> Sequence[Any]:
        """The rules for features come first, except that the blacklist precedes them."""
        if state == "deleted":
            return super().combine(state, present, given)
        listed = [rule for rule in given if rule not in self._offered]
        goal = super().combine(state, present, [*self._kept, *listed])
        if not self._missing:
            return goal
        missing = set(map(rules.key, self._missing))
        others = [rule for rule in goal if not (rules.is_for_feature(rule) and rules.key(rule) in missing)]
        return sorted([*self._missing, *others], key=lambda rule: rule != rules.BLACKLIST)

    def after(self, api: Any, firewall: Firewall, changes: Sequence[Any]) -> Firewall:
        return replace(firewall, rules=changes[0].to_set.get("rules") or [])


class NodeRules(_Rules):
    name = "node firewall rules"
    plural = "firewall rules of a node"
    module = "firewall_node_rule"
    variable = "pve_firewall_node_rules"
    part = "node"
    description = (
        "Manages the firewall rules of a node as one list, in which the order counts. They apply before those of the cluster"
        " (M(baremetal.proxmox.firewall_rule)).",
        *_STATES,
    )
    examples = """
- name: Allow access to the exporter of this node
  baremetal.proxmox.firewall_node_rule:
    config:
      - {type: in, action: ACCEPT, proto: tcp, dport: '9100', source: monitoring}
"""

    path = "/nodes/{node}/firewall/rules"
    fields = ClusterRules.fields

    def after(self, api: Any, firewall: Firewall, changes: Sequence[Any]) -> Firewall:
        return lockout.with_node(api, firewall, rules=changes[0].to_set.get("rules") or [])
