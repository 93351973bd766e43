# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pools that the autoscaler skips without a health warning (src/pybind/mgr/pg_autoscaler/module.py).

Each device class is a CRUSH root of its own. If the roots of any two pools differ and share an OSD, no pool on them is scaled.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ...core.findings import Finding, listed
from ...definitions.resource import Item
from ...resources.relations.cluster_state import State
from .crush_rules import CrushRule
from .pool_defaults import completed

_DEFAULT_RULE = "replicated_rule"


@dataclass(frozen=True)
class _Use:
    pool: str
    root: str
    device_class: str | None
    rule: str | None = None


def _uses(state: State, name: str, pool: Item) -> Iterator[_Use]:
    """Leave out rules and profiles whose root is unknown. An erasure-coded pool has one use for its data."""
    coding = pool.get("erasure_coding")
    if isinstance(coding, Mapping) and (coding.get("device_class") or "profile" not in coding):
        yield _Use(name, "default", coding.get("device_class"))
    has_no_metadata = coding and "application" in pool and not pool.keys() & {"size", "add_storages", "crush_rule"}
    if has_no_metadata:
        return
    rule_name = pool.get("crush_rule", _DEFAULT_RULE)
    rule = state.items(CrushRule).get(rule_name, {})
    if rule.get("type") == "replicated":
        yield _Use(name, rule.get("root", "default"), rule.get("device_class"), rule_name)
    elif rule_name == _DEFAULT_RULE:
        yield _Use(name, "default", None)


def has_own_rule(pool: Mapping[str, object]) -> bool:
    return pool.get("crush_rule") not in (None, _DEFAULT_RULE)


def overlaps(state: State, pools: Mapping[str, Item], places: Mapping[str, str]) -> Iterator[Finding]:
    if not any(has_own_rule(pool) or pool.get("erasure_coding") for pool in pools.values()):
        return
    uses = [use for name, pool in sorted(pools.items()) for use in _uses(state, name, pool)]
    for root in sorted({use.root for use in uses}):
        with_class = [use for use in uses if use.root == root and use.device_class]
        without = [use for use in uses if use.root == root and not use.device_class]
        scaled = [use.pool for use in (*with_class, *without) if use.pool in places and _is_scaled(pools[use.pool])]
        if not (with_class and without and scaled):
            continue
        problem = (
            f"the autoscaler skips pools whose CRUSH roots overlap: {_names(with_class)} with a device class,"
            f" and {_names(without)} without"
        )
        example = f"{{name: {without[0].pool}, crush_rule: {with_class[0].rule or 'RULE'}}}"
        yield Finding(
            places[scaled[0]],
            problem,
            f"Give every pool a rule with a device class: once it exists, list {example}",
            warning=True,
        )


def _is_scaled(pool: Item) -> bool:
    return completed(pool, {})["pg_autoscale_mode"] != "off"


def _names(uses: list[_Use]) -> str:
    return listed(dict.fromkeys(use.pool for use in uses))
