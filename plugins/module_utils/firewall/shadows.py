# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rules without effect, because an earlier one differs only in its action. An edit of the action leaves such a pair. Pure."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Sequence

from ..core.findings import Finding
from .rules import Rule, key, matching, shown


def list_pairs(rules: Sequence[Rule]) -> Iterator[tuple[Rule, Rule]]:
    """Yield each such rule after the one that decides in its place."""
    deciding: dict[tuple[str, ...], Rule] = {}
    for rule in rules:
        if rule.get("enable", True) and rule.get("type") != "group":
            first = deciding.setdefault(key({**rule, "action": ""}), rule)
            if first["action"] != rule["action"]:
                yield first, rule


def is_unintended(first: Rule, rule: Rule, listed: Collection[tuple[str, ...]]) -> bool:
    """C(listed): the keys of the rules in the inventory."""
    return key(rule) in listed and key(first) not in listed


def describe(first: Rule, rule: Rule) -> tuple[str, str]:
    """Return the problem and a hint."""
    removal = json.dumps({**matching(first), "state": "absent"}, ensure_ascii=False)
    problem = f"the rule '{shown(rule)}' has no effect behind the unlisted rule '{shown(first)}'"
    return problem, f"To remove that one, add {removal} to the rules"


def check_added(before: Sequence[Rule], after: Sequence[Rule], given: Sequence[Rule]) -> Iterator[Finding]:
    """Refuse the pairs that a change would create."""
    listed = set(map(key, given))
    known = {(key(first), key(rule)) for first, rule in list_pairs(before)}
    for first, rule in list_pairs(after):
        if is_unintended(first, rule, listed) and (key(first), key(rule)) not in known:
            yield Finding("", *describe(first, rule))
