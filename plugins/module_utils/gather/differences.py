# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How the resources that exist differ from the listed ones, value by value. It only reads."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field, replace
from typing import Any, Literal

from ..api.connection import Api
from ..catalog.batch import Batch, Part
from ..core.errors import Refused
from ..definitions.changes import Present, Wanted, read_present
from ..definitions.plan import Planner
from ..definitions.resource import Item, Resource
from ..guests.common import ManagedGuest
from ..guests.planning.merge import MergeRules
from ..guests.planning.planner import GuestPlanner
from ..guests.planning.settle import settle_items
from ..resources import postponing
from ..view.cluster import ClusterView
from ..view.ha import find_pinned_guest
from . import additions, confidential
from .guest_additions import compare_leaves
from .resources import adoptable

Keys = tuple[str, ...]


@dataclass(frozen=True)
class Difference:
    """C(path): the keys that lead to a value inside the item. C(found), C(wanted): the whole option in which the path starts.

    For a new item, C(found) is that item, if any of it can be adopted, and C(left_out) explains the rest.
    For the kind C(other), it is a sentence.
    """

    variable: str
    key: str
    kind: Literal["changed", "added", "removed", "new", "other"]
    path: Sequence[str] = field(default_factory=tuple)
    found: Any = None
    wanted: Any = None
    left_out: Sequence[str] = field(default_factory=list)

    @property
    def value(self) -> Any:
        return at(self.found, self.path[1:])


def at(value: Any, path: Sequence[str]) -> Any:
    for key in path:
        value = value.get(key) if isinstance(value, Mapping) else None
    return value


def of_batch(batch: Batch) -> Iterator[Difference]:
    for part in batch.parts:
        api = part.runner.api(part, batch.connections.client(part.runner), part.ceph)
        api.skipped, api.exclusion = part.skipped, part.exclusion
        for resource, items in part.listings:
            if not api.installed:
                yield Difference(_variable(resource), "", "other", found=f"{api.product} is not set up")
            elif resource.known_in(api.client.version):
                yield from _of_list(part, api, resource, items)


def _variable(resource: Resource) -> str:
    return resource.variable or resource.module


def _of_list(part: Part, api: Api, resource: Resource, items: Sequence[Wanted]) -> Iterator[Difference]:
    variable = _variable(resource)
    later = postponing.reasons(resource, api, items)
    if api.exclusion and isinstance(resource, ManagedGuest):
        for vmid in api.exclusion.reasons.keys() & {item.key for item in items}:
            later[vmid] = f"it is excluded by {api.exclusion.reasons[vmid]}. Delete its entry"
    for key, reason in later.items():
        yield Difference(variable, key, "other", found=f"not compared: {reason}")
    readable = [item for item in items if item.key not in later and not _is_pin(resource, item.key)]
    present = read_present(resource, resource.named(api, [item.key for item in readable]))
    if api.exclusion:
        present = api.exclusion.hide_members(resource, present, readable)
    staying = []
    for item in readable:
        if item.absent or resource.gone(item.values):
            if item.key in present:
                yield Difference(variable, item.key, "other", found="it has state: absent, but exists")
        elif item.key in present:
            staying.append(item)
        else:
            yield Difference(variable, item.key, "removed")
    planner, settled = _settle(api, resource, part.params["state"], staying, present)
    sources = {str(item.values["clone"]) for item in settled if item.values.get("clone")}
    if not sources <= present.keys():
        present = read_present(resource, resource.rows(api)) | present
    for item in settled:
        yield from _of_item(api, planner, item, present)
    if not resource.single and resource.part != "files":
        listed = {*(item.key for item in items), *(part.params.get("keep") or ())}
        yield from _new(api, resource, listed)


def _is_pin(resource: Resource, key: str) -> bool:
    """No inventory lists these."""
    return resource.module in ("ha_rule", "ha_group") and bool(find_pinned_guest(key))


def _settle(
    api: Api, resource: Resource, state: str, items: Sequence[Wanted], present: Mapping[str, Present]
) -> tuple[Planner, Sequence[Wanted]]:
    if not isinstance(resource, ManagedGuest):
        return Planner(resource, state, lambda: api.client.version), resource.settle(api, items)
    view = ClusterView(api)
    planner = GuestPlanner(resource, state, lambda: api.client.version, MergeRules(view=view))
    return planner, list(settle_items(resource, items, present, view).items.values())


def _new(api: Api, resource: Resource, listed: set[str]) -> Iterator[Difference]:
    nodes = {}
    if isinstance(resource, ManagedGuest):
        nodes = {vmid: guest.node for vmid, guest in ClusterView(api).guests.by_vmid.items()}
    for key, item, notes in adoptable(api, resource, listed):
        if _is_pin(resource, key):
            continue
        new = Difference(_variable(resource), key, "new", found=item, left_out=notes)
        if item and isinstance(resource, ManagedGuest):
            new = replace(new, found={**resource.inventory_value([item])[0], "node": nodes.get(key)})
        yield new


def identity(resource: Resource, item: Item) -> str:
    """Return the key by which the engine knows a canonical item."""
    label = item.get(resource.discriminator.option) if resource.discriminator else None
    *scopes, key = [one.kind.read(str(item.get(one.option))) for one in (*resource.scope, resource.key)]
    return resource.identity(label, str(key), scopes)


def _of_item(api: Api, planner: Planner, item: Wanted, everything: Mapping[str, Present]) -> Iterator[Difference]:
    resource, present = planner.resource, everything[item.key]
    about = Difference(_variable(resource), item.key, "other")
    if not present.known(resource) or item.label not in (None, present.label):
        yield replace(about, found=f"it now has the type {present.label}")
        return
    found = _with_defaults(resource, present)
    try:
        changed = list(_changed(planner, replace(item, values=deepcopy(item.values), always=False), present))
    except Refused as error:
        yield replace(about, found=error.findings[0].problem)
        return
    added = []
    for addition in additions.find(api, resource, item, everything):
        if addition.path and _overlaps(addition.path, changed):
            continue
        if addition.obstacle:
            yield replace(about, path=addition.path, found=addition.obstacle)
        else:
            added.append(addition.path)
    withheld = set(confidential.find_options(present.config(resource)))
    withheld.update(confidential.find_options({**resource.head(item.key, present.label), **item.values}))
    hidden = {resource.field(one.hides).option for one in resource.fields if one.hides and one.option in item.values}
    for path in (*changed, *added):
        option = path[0]
        if (resource.module, option) == ("ha_resource", "group") and find_pinned_guest(str(item.values.get(option))):
            continue
        if resource.field(option).secret or option in hidden or resource.part == "files":
            if path in changed:
                yield replace(about, path=path[:1], found="secrets and files are not taken over")
        elif option in withheld:
            yield replace(about, path=path, found=f"differs, but {confidential.REASON}")
        elif option in present.unknown:
            yield replace(about, path=path, found=f"this collection does not support {present.unknown_names}")
        else:
            values = replace(about, path=path, found=found.get(option), wanted=item.values.get(option))
            yield replace(values, kind="changed" if path in changed else "added")


def _overlaps(path: Keys, others: Sequence[Keys]) -> bool:
    return any(path[: len(other)] == other[: len(path)] for other in others)


def _with_defaults(resource: Resource, present: Present) -> Item:
    variant = resource.variants[present.label]
    defaults = {one.option: resource.default(variant, one) for one in resource.fields}
    return defaults | additions.settings(resource, present)


def _changed(planner: Planner, item: Wanted, present: Present) -> Iterator[Keys]:
    """Yield what the plan would set back, and what it would refuse to, such as a disk that has grown. Changes C(item)."""
    resource = planner.resource
    found = _with_defaults(resource, present)
    while True:
        try:
            change = planner.item(replace(item, recreate=False), present)
            break
        except Refused as error:
            suspects = [tuple(one.path.removeprefix(f"{item.where}.").split(".")) for one in error.findings]
            variant = resource.variants[present.label]
            suspects += [(resource.field(name).option,) for name in (*variant.fixed.split(), *variant.fixed_since)]
            differing = [path for path in suspects if at(item.values, path) not in (None, at(found, path))]
            differing = [path for path in differing if at(found, path) is not None]
            if not differing:
                raise
            for path in differing:
                at(item.values, path[:-1])[path[-1]] = at(found, path)
                yield path
    if change is None:
        return
    for name in (*change.to_set, *change.to_unset):
        one = resource.field(name)
        if not (one.transient or one.once):
            for path, _new, _old in compare_leaves((one.option,), change.to_set.get(name), found.get(one.option)):
                yield path
