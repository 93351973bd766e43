# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the grants in the items of a resource, and writes the items that end them."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Protocol, cast, runtime_checkable

from ...definitions.changes import Present, Wanted
from ...definitions.resource import Item, OrderedList, Resource
from .grants import FEATURE, GUEST_FIREWALL, RULE_LISTS, USERS, Grant


@runtime_checkable
class Deriving(Protocol):
    """A resource that adds rules or addresses of its own to its lists."""

    def list_derived(self, identity: str, values: Item) -> Iterator[tuple[Grant, Item]]:
        """Yield those that an item has, each with its entry for C(withdrawn)."""

    def is_needed(self, identity: str, entry: Item) -> bool:
        """Return whether the cluster still depends on one. The resource has been read before."""


def list_grants(resource: Resource, identity: str, values: Item) -> Iterator[tuple[Grant, Item]]:
    """Yield what an item grants, each with the keys that identify it. C(values): in canonical form."""
    kind = resource.module
    if kind in (*RULE_LISTS, GUEST_FIREWALL):
        for rule in values.get("rules") or ():
            text, head = cast(OrderedList, resource).entry(rule)
            yield (Grant(kind, identity, text) if kind == GUEST_FIREWALL else Grant(kind, text)), head
        if isinstance(resource, Deriving):
            yield from resource.list_derived(identity, values)
        return
    head = resource.identifying(resource.head(identity, None))
    if values.get("enable", True) or kind not in USERS:
        yield Grant(kind, identity), head
    for group in values.get("groups") or ():
        yield Grant(kind, identity, group), head


def find_in_force(resource: Resource, present: Mapping[str, Present]) -> dict[Grant, Item]:
    """Leave out the account that the connection needs, which no run may take away."""
    found: dict[Grant, Item] = {}
    for item in present.values():
        if item.key not in resource.protected and not resource.held(item.raw):
            found.update(list_grants(resource, item.key, item.values))
    return found


def describe_removal(resource: Resource, grants: Mapping[Grant, Item]) -> str:
    """Return the lines that remove these grants, and the one that hands them over."""
    handles = json.dumps(sorted({grant.handle for grant in grants}), ensure_ascii=False)
    items = [{**head, "state": "absent"} for grant, head in sorted(grants.items()) if grant.part in ("", FEATURE)]
    lines = []
    if items:
        lines.append(f"To remove that, add to {resource.variable}:")
        lines += [f"  - {json.dumps(item, ensure_ascii=False)}" for item in items]
    for grant, head in sorted(grants.items()):
        if resource.module == GUEST_FIREWALL and "type" in head:
            rule = json.dumps({**head, "state": "absent"}, ensure_ascii=False)
            lines.append(f"To remove that, add to the rules of guest {grant.identity}: {rule}")
    if resource.module in USERS and any(grant.part for grant in grants):
        lines.append(
            f"To remove that, list the groups that stay, and run once with {resource.state_variable}: replaced"
        )
    return "\n".join([*lines, f"To keep it, add to pve_untracked: {handles}"])


def end_grants(
    resource: Resource, wanted: Sequence[Wanted], present: Mapping[str, Present], grants: Mapping[Grant, Item]
) -> list[Wanted]:
    """Return the items of a run that also takes these grants back."""
    items = {item.key: item for item in wanted}
    for grant, head in sorted(grants.items()):
        if resource.module in (*RULE_LISTS, GUEST_FIREWALL):
            item = items[resource.name if resource.single else grant.identity]
            items[item.key] = replace(item, withdrawn=(*item.withdrawn, head))
        elif resource.module in USERS:
            user = present[grant.identity]
            # with its settings, which the state replaced would reset
            item = items.get(user.key) or Wanted(user.key, _place(resource, grant), None, dict(user.values))
            items[user.key] = _without_group(item, user, grants) if grant.part else _with(item, {"enable": False})
        else:
            items[grant.identity] = Wanted(grant.identity, _place(resource, grant), None, {}, absent=True)
    return list(items.values())


def _place(resource: Resource, grant: Grant) -> str:
    return f"{resource.name} '{grant.identity}'"


def _with(item: Wanted, values: Item) -> Wanted:
    return replace(item, values={**item.values, **values})


def _without_group(item: Wanted, user: Present, grants: Collection[Grant]) -> Wanted:
    """A list that the item has is set as a whole anyway."""
    leaving = {grant.part for grant in grants if grant.identity == user.key}
    groups = item.values.get("groups", user.values["groups"]) or ()
    return _with(item, {"groups": [group for group in groups if group not in leaving] or None})
