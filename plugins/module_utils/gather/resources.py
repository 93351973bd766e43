# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All resources that exist as the variables of an inventory."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..catalog.all import RESOURCES
from ..core.findings import first_of
from ..definitions.changes import Present, read_present
from ..definitions.kinds import option_name
from ..definitions.resource import Item, Resource
from ..ha.objects import HaGroup, HaResource, HaRule
from ..resources.cluster import Node
from . import confidential, conflicts, firewall, ha
from .excluded import read_included
from .screening import Screen, unsupported

# Guests and firewalls have rules of their own for what Proxmox has accepted
_UNSCREENED = ("pve_guest_", "pve_firewall_")
# a directory may have thousands of users
_MOST_NAMES = 10
_INTO_VAULT = "Add it yourself, with the secret in the vault"


@dataclass
class Found:
    """C(variables) by name; C(secrets) that belong to them, each with where it is; C(notes): what is left out, and why."""

    variables: dict[str, Any] = field(default_factory=dict)
    secrets: list[dict[str, Any]] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)

    def add(self, variable: str, value: Any) -> None:
        if value not in (None, "", [], {}):
            self.variables[variable] = value


def of(part: str) -> list[Resource]:
    """The resources of a cluster, a node, Ceph or a backup server that variables hold."""
    return [one() for one in RESOURCES if one.part == part and one.variable]


def read(api: Any, part: str, found: Found) -> Found:
    """Raises what the API's refusal raises: half an inventory is none."""
    screen = Screen(api, found.notes)
    for resource in of(part):
        if resource.known_in(api.client.version):
            present = read_included(api, resource, found.notes)
            items = _items(resource, present, found, screen)
            found.add(resource.variable, resource.inventory_value(items))
            notes = [*resource.unreadable(api), *resource.describe_omissions(items, present)]
            found.notes += [f"{resource.variable}: {one}" for one in notes]
    return found


def adoptable(api: Any, resource: Resource, listed: Container[str]) -> Iterator[tuple[str, Item | None, list[str]]]:
    """Yield the key of each item that is not listed, what a gathered inventory would have of it, and the notes on the rest."""
    found = Found()
    screen = Screen(api, found.notes)
    for key, one in sorted(read_included(api, resource, []).items()):
        if key in listed or resource.not_adopted(one.raw):
            continue
        found.notes.clear()
        items = _items(resource, {key: one}, found, screen)
        if items or found.notes:
            yield key, next(iter(items), None), list(found.notes)


def _items(resource: Resource, present: Mapping[str, Present], found: Found, screen: Screen) -> list[Item]:
    items: list[Item] = []
    fresh = read_present(resource, resource.fresh)
    others: dict[str, list[str]] = {}
    for one in (present[key] for key in sorted(present)):
        what = f"{resource.variable}: {resource.name} '{one.key}'"
        if reason := resource.not_adopted(one.raw):
            others.setdefault(reason, []).append(one.key)
            continue
        if not resource.in_inventory(one.raw):
            continue
        found.notes += unsupported(resource.variable, resource, one)
        if not one.known(resource) or one.opaque(resource):
            continue
        if _only_secret(resource, one):
            found.notes.append(f"{what} looks like a secret, so it is not shown")
            continue
        item = _without_defaults(resource, one)
        if isinstance(resource, firewall.PARTS):
            item, notes = firewall.expressible(resource, item, one.raw)
            found.notes += [f"{resource.variable if resource.single else what}: {note}" for note in notes]
            if not item:
                continue
        variant = resource.variants[one.label]
        withheld = confidential.find_options(item)
        if set(withheld) & set(map(option_name, variant.needed)):
            found.notes.append(f"{what} as a whole: {confidential.REASON}. {_INTO_VAULT}")
            continue
        for option in withheld:
            found.notes.append(f"{what}: {option}: {confidential.REASON}. {_INTO_VAULT}")
            del item[option]
        secrets = [
            secret.option
            for secret in resource.fields
            if secret.secret and not secret.hides and secret.name in variant.names
            if resource.has_secret(secret, one.config(resource), one.raw)
        ]
        if resource.part == "cluster" and not resource.variable.startswith(_UNSCREENED):
            if (screened := screen.item(resource, one, item)) is None:
                continue
            item = screened
        # what every installation has is nothing to write down
        if one.key in fresh and _without_defaults(resource, fresh[one.key]) == item and not secrets:
            continue
        found.secrets += [_secret(resource, one, option, len(items)) for option in secrets]
        items.append(item)
    for reason, keys in others.items():
        found.notes.append(f"{resource.variable}: {first_of(keys, _MOST_NAMES)}: {reason}")
    return items


def _only_secret(resource: Resource, one: Present) -> bool:
    """Whether the value that is all there is to it is not shown."""
    hidden = [resource.field(secret.hides).option for secret in resource.fields if secret.hides]
    return bool(hidden) and not set(hidden) & set(one.values)


def _without_defaults(resource: Resource, one: Present) -> Item:
    variant = resource.variants[one.label]
    optional = [resource.field(name) for name in variant.names if name not in variant.needed]
    defaults = {field.option: resource.default(variant, field) for field in optional}
    item = {name: value for name, value in resource.gathered(one).items() if value != defaults.get(name)}
    return item | resource.state_consents(one)


def _secret(resource: Resource, one: Present, option: str, index: int) -> dict[str, Any]:
    return {
        "variable": resource.variable,
        "index": None if resource.single else index,
        "option": option,
        "table": resource.name,
        "item": "" if resource.single else one.key,
    }


def cluster(api: Any, found: Found) -> Found:
    """All that there is once in a cluster, but Ceph."""
    read(api, "cluster", found)
    found.notes += conflicts.resolve(found.variables)
    found.notes += firewall.of_vnets(api, found.variables.get("pve_sdn_vnets", ()))
    if firewall.only_local(found.variables):
        found.add("pve_firewall_local_network_suffices", True)
    if firewall.only_of_guests(found.variables):
        found.variables["pve_firewall_options"] = {**found.variables.get("pve_firewall_options", {}), "enable": False}
    options = found.variables.get("pve_datacenter_options", {})
    # has one place in the inventory, and that is with the rest of HA
    policy = options.pop("ha", {}).get("shutdown_policy")
    found.add("pve_ha_shutdown_policy", policy)
    if not options:
        found.variables.pop("pve_datacenter_options", None)
    guests, _complete = _of_ha(api, HaResource(), found)
    rules, _complete = _of_ha(api, HaRule(), found)
    homes, complete = _of_ha(api, HaGroup(), found)
    described = ha.described(guests, rules, homes)
    found.add("pve_ha_guests", described.guests)
    nodes = Node().names(api) if described.placement else ()
    groups = HaGroup.known_in(api.client.version)
    placement, notes = conflicts.placeable(described.placement, described.guests, nodes, groups=groups)
    if placement and not complete:
        placement, notes = [], [*notes, conflicts.GROUPS_LEFT_OUT]
    found.add("pve_ha_placement", placement)
    found.notes += [*described.notes, *notes]
    return found


def _of_ha(api: Any, resource: Resource, found: Found) -> tuple[list[Item], bool]:
    """The items that are understood, and whether these are all."""
    if not resource.known_in(api.client.version):
        return [], True
    present = read_included(api, resource, found.notes)
    items = []
    for one in (present[key] for key in sorted(present)):
        found.notes += unsupported(resource.variable or "pve_ha_placement", resource, one)
        if one.known(resource) and not one.opaque(resource):
            items.append(one.config(resource))
    return items, len(items) == len(present)
