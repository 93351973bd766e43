# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that an item has beyond those that the inventory states. No plan shows them with the state C(merged)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..core.changes import Present, Wanted, read_present
from ..core.resource import Item, Resource
from ..resources.guests.common import ManagedGuest
from ..resources.guests.drained import own_tags

# The keys of a device that Proxmox or the modules choose
_FILLED_IN = {"hwaddr", "macaddr", "model", "type", "name", "format", "size", "storage", "volume", "backup", "media"}


def settings(resource: Resource, present: Present) -> Item:
    """Return the values without the tags that the maintenance of a node gives its guests."""
    if isinstance(resource, ManagedGuest) and "tags" in present.values:
        return {**present.values, "tags": own_tags(present.values["tags"]) or None}
    return present.values


def paths(resource: Resource, item: Wanted, everything: Mapping[str, Present]) -> Iterator[tuple[str, ...]]:
    present = everything[item.key]
    variant = resource.variants[present.label]
    original = everything.get(str(item.values.get("clone"))) or read_present(resource, resource.fresh).get(item.key)
    devices = {part.option for part in resource.parts} if isinstance(resource, ManagedGuest) else set()
    if isinstance(resource, ManagedGuest) and resource.copied(item.values) and not original:
        # any setting may be that of its source
        return
    inherited = original.values if original else {}
    initial = item.values.get("create_only") or ()
    for option, value in settings(resource, present).items():
        one, stated = resource.field(option), item.values.get(option)
        if value in (None, stated, inherited.get(option)) or one.transient or one.once:
            continue
        if option in devices:
            yield from _of_devices((option,), stated or {}, value, inherited.get(option) or {})
        elif one.generated and one.default is None:
            continue
        elif option not in item.values:
            if value != resource.default(variant, one):
                yield (option,)
        elif option in initial or _has_more_entries(value, stated):
            yield (option,)


def _has_more_entries(value: object, stated: object) -> bool:
    """Such as the rules of a firewall."""
    return isinstance(value, list) and isinstance(stated, list) and len(value) > len(stated)


def _of_devices(path: tuple[str, ...], stated: Item, found: Item, inherited: Item) -> Iterator[tuple[str, ...]]:
    for key, value in found.items():
        if isinstance(value, dict) and stated.get(key):
            yield from _of_devices((*path, key), stated[key], value, inherited.get(key) or {})
        elif key not in {*stated, *inherited, *_FILLED_IN}:
            yield (*path, key)
