# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an inventory cannot say about one item that exists.

Proxmox keeps names of removed nodes, values from older releases, and whatever was written into its files by hand. Validation
has to refuse these, because in an inventory they are mistakes. So they are left out, with a note. The state merged leaves them
as they are.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property

from ..access.users import Role
from ..api.connection import Api
from ..core.errors import Refused
from ..core.findings import Finding, Invalid, listed
from ..definitions.changes import Present, Wanted, read_present
from ..definitions.kinds import option_name
from ..definitions.plan import Planner
from ..definitions.resource import Item, Resource
from ..resources.cluster import Node

_UNSUPPORTED = "not supported by this collection"


def unsupported(variable: str, resource: Resource, present: Present) -> Iterator[str]:
    """Notes on what the definition does not know of an item."""
    what = variable if resource.single else f"{variable}: {resource.name} '{present.key}'"
    if not present.known(resource):
        yield f"{what} has type {present.label}, which this collection does not support"
    elif present.opaque(resource):
        yield f"{what} as a whole: {present.unknown_names}: {_UNSUPPORTED}"
    else:
        if harmless := [name for name in sorted(resource.harmless) if present.raw.get(name) not in (None, "", [])]:
            yield f"{what}: {listed(harmless)}: {_UNSUPPORTED}"
        yield from (f"{what}: {listed(names)}: {_UNSUPPORTED}" for names in present.unknown.values())


class Screen:
    """C(notes) collects what is left out."""

    def __init__(self, api: Api, notes: list[str]) -> None:
        self.api = api
        self.notes = notes

    @cached_property
    def nodes(self) -> set[str]:
        return Node().names(self.api)

    def item(self, resource: Resource, present: Present, item: Item) -> Item | None:
        """The item without the settings that fail validation or would plan a change. None if it needs one of them."""
        what = f"{resource.variable}: " + ("" if resource.single else f"{resource.name} '{present.key}': ")
        head = resource.head(present.key, present.label)
        needed = {*head, *map(option_name, resource.variants[present.label].needed)}
        notes = []
        item = dict(item)
        while fault := next(self._faults(resource, present, item), None):
            option = fault.path.partition("[")[0].partition(".")[0]
            reason = ": ".join(filter(None, [fault.path, fault.problem]))
            if option in needed or option not in item:
                self.notes.append(f"{resource.variable}: {resource.name} '{present.key}' as a whole: {reason}")
                return None
            notes.append(f"{what}{reason}")
            del item[option]
        self.notes += notes
        return item

    def _faults(self, resource: Resource, present: Present, item: Item) -> Iterator[Finding]:
        """Each check relies on the earlier ones, so only the first finding counts."""
        values: Item = {}
        for one in (resource.key, *resource.scope, *resource.fields):
            if one.option not in item:
                continue
            # the API's own value gives the better message where it could not be read
            raw, value = present.raw.get(one.name), item[one.option]
            try:
                values[one.option] = one.read(
                    raw if isinstance(value, str) and isinstance(raw, (list, dict)) else value
                )
            except Invalid as error:
                yield error.finding.inside(one.option)
        for reference in resource.references(item):
            if reference.resource is Node and reference.name not in self.nodes:
                yield Finding(reference.option, f"names {reference.name}, which is not a node of the cluster")
        if isinstance(resource, Role) and present.key.lower().startswith("pve"):
            yield Finding("", "names that begin with PVE are reserved since Proxmox VE 8")
        settings = {option: values[option] for option in values.keys() - resource.head(present.key, present.label)}
        yield from _planned(resource, present, Wanted(present.key, "", present.label, dict(sorted(settings.items()))))


def _planned(resource: Resource, present: Present, wanted: Wanted) -> Iterator[Finding]:
    """What a new installation refuses, as in the validation, and what would change here."""
    planner = Planner(resource, "merged", lambda: None)
    needed = map(resource.field, resource.variants[present.label].needed)
    secrets = {one.option: "not gathered" for one in needed if one.secret or one.transient}
    fresh = read_present(resource, resource.fresh).get(present.key)
    try:
        planner.item(Wanted(wanted.key, "", wanted.label, {**secrets, **wanted.values}), fresh)
        change = planner.item(wanted, present)
    except Refused as error:
        yield from error.findings
        return
    # the next run has to complete what an interrupted one has begun
    if change and change.action == "update" and not resource.outstanding(wanted.values, present.raw):
        for name in (*change.to_set, *change.to_unset):
            yield Finding(option_name(name), "a run would write it differently")
