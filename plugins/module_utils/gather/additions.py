# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that an item has beyond those that the inventory states. No plan shows them with the state C(merged)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ..api.connection import Api
from ..core.findings import listed
from ..definitions.changes import Present, Wanted, read_present
from ..definitions.resource import Item, Resource
from ..guests.common import ManagedGuest
from . import guest_additions
from .guest_additions import GuestComparison, Keys


@dataclass(frozen=True)
class Addition:
    """C(obstacle): why it cannot be written to the inventory."""

    path: Keys
    obstacle: str = ""


def settings(resource: Resource, present: Present) -> Item:
    return guest_additions.settings(present) if isinstance(resource, ManagedGuest) else present.values


def find(api: Api, resource: Resource, item: Wanted, everything: Mapping[str, Present]) -> Iterator[Addition]:
    present = everything[item.key]
    if names := present.unknown.get(""):
        yield Addition((), f"this collection does not support {listed(names)}")
    if isinstance(resource, ManagedGuest):
        source = everything.get(str(item.values.get("clone")))
        yield from _of_guest(GuestComparison(api, resource, item, present, source))
        return
    yield from map(Addition, _paths(resource, item, present))
    yield from _secrets(resource, item, present)


def _of_guest(comparison: GuestComparison) -> Iterator[Addition]:
    guest, present, source = comparison.guest, comparison.present, comparison.source
    if comparison.lacks_source:
        yield Addition((), "only the settings in the inventory are compared, because any other may be from its source")
        return
    for path in dict.fromkeys(comparison.paths()):
        if _is_missing_device(guest, present, path):
            yield Addition(path, "not on the cluster, although a new guest would get it")
        else:
            yield Addition(path)
    for secret in _secrets(guest, comparison.item, present):
        option = secret.path[0]
        is_inherited = source is not None and bool(source.raw.get(guest.field(option).name))
        if not (is_inherited or comparison.is_from_image(option)):
            yield secret


def _is_missing_device(guest: ManagedGuest, present: Present, path: Keys) -> bool:
    for part in guest.parts:
        if part.option == path[0] and len(path) == (1 if part.single else 2):
            slot = part.slot if part.single else path[1]
            return slot not in part.by_slot(present.values.get(part.option))
    return False


def _secrets(resource: Resource, item: Wanted, present: Present) -> Iterator[Addition]:
    for one in resource.fields:
        is_told = (one.marker or one.readable) and not one.hides
        if (
            is_told
            and one.option not in item.values
            and resource.has_secret(one, present.config(resource), present.raw)
        ):
            yield Addition((one.option,), "only on the cluster, but secrets are not taken over")


def _paths(resource: Resource, item: Wanted, present: Present) -> Iterator[Keys]:
    variant = resource.variants[present.label]
    fresh = read_present(resource, resource.fresh).get(item.key)
    inherited = fresh.values if fresh else {}
    for option, value in present.values.items():
        one, stated = resource.field(option), item.values.get(option)
        if value in (None, stated, inherited.get(option)) or one.transient or one.once:
            continue
        if one.generated and one.default is None:
            continue
        if option not in item.values:
            if value != resource.default(variant, one):
                yield (option,)
        elif _has_more_entries(value, stated):
            yield (option,)


def _has_more_entries(value: object, stated: object) -> bool:
    """Such as the rules of a firewall."""
    return isinstance(value, list) and isinstance(stated, list) and len(value) > len(stated)
