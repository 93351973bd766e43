# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The items of a resource after changes that have not been made yet."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from ...api.connection import Api
from ...definitions.changes import Change, Present, Wanted, outcome, read_present
from ...definitions.plan import Planner
from ...definitions.resource import Item, Resource


def read_items(api: Api, resource: Resource) -> dict[str, Item]:
    """Return the existing items in the format of C(config), by identity."""
    return _as_items(resource, read_present(resource, resource.rows(api)))


def _as_items(resource: Resource, present: Mapping[str, Present]) -> dict[str, Item]:
    return {key: item.config(resource) for key, item in present.items()}


def apply_changes(resource: Resource, items: Mapping[str, Item], changes: Iterable[Change]) -> dict[str, Item]:
    after = dict(items)
    for change in changes:
        if change.action == "delete":
            after.pop(change.key, None)
        else:
            after[change.key] = outcome(resource, change)[1]
    return after


def apply_list(api: Api, resource: Resource, state: str, wanted: Sequence[Wanted]) -> dict[str, Item]:
    """Return the items that a module would leave. Raises C(Refused) if it would refuse the list."""
    present = read_present(resource, resource.rows(api))
    changes = Planner(resource, state, lambda: api.client.version).plan(wanted, present)
    return apply_changes(resource, _as_items(resource, present), changes)


def read_after_batch(api: Api, resource: Resource) -> Mapping[str, Item]:
    """Return the items that the current call of C(resources) leaves, also if their module comes later in it."""
    for part in api.forecast.parts:
        if part.name == resource.module and part.params["state"] != "gathered":
            return apply_list(api, resource, part.params["state"], part.wanted)
    recorded: Mapping[str, Item] | None = api.forecast.items.get(type(resource))
    return read_items(api, resource) if recorded is None else recorded
