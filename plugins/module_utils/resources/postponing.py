# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The items that a run leaves to a later one, because a host is off.

C(api.skipped) has those that do not exist yet. Whatever names one of them waits for it.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ..api.connection import Api
from ..core.grouping import Sentence
from ..definitions.changes import Wanted
from ..definitions.resource import Resource
from .cluster import Guest

_NAMES = "it names the"


def reasons(resource: Resource, api: Api, wanted: Sequence[Wanted]) -> dict[str, str]:
    """Return the identities of the postponed items, each with the reason."""
    found = dict(resource.postponed(api, wanted))
    waiting: dict[str, str] = {}
    for item in wanted if api.skipped else ():
        for one in resource.references({**resource.head(item.key, item.label), **item.values}):
            if (one.resource, one.name) in api.skipped:
                waiting.setdefault(item.key, f"{_NAMES} {one.resource.name} {one.name}")
    if waiting and resource.awaited:
        api.skipped.update((type(resource), key) for key in waiting.keys() - resource.names(api))
    return waiting | found | _list_outdated(resource, api, wanted)


def _list_outdated(resource: Resource, api: Api, wanted: Sequence[Wanted]) -> dict[str, str]:
    """An ordered list is one item."""
    prefix = f"{resource.module} "
    identities = {key.removeprefix(prefix) for key in api.outdated if key.startswith(prefix)}
    keys = [item.key for item in wanted if item.key in identities or (identities and resource.listed)]
    return dict.fromkeys(keys, "this checkout lacks a commit that has changed it")


def warning(resource: Resource, key: str, reason: str) -> Sentence:
    common = "it names something that is postponed" if reason.startswith(_NAMES) else reason
    general = f"Each of the {resource.plural} {{}} is postponed, because {common}"
    return Sentence(f"{resource.name} {key} is postponed, because {reason}", key, general)


def missing_guests(api: Api, sids: Iterable[str]) -> set[tuple[type, str]]:
    """For C(api.skipped): the guests of these HA resources that do not exist, and that the plan would not create."""
    known = Guest().names(api) | api.expected(Guest)
    return {(Guest, vmid) for vmid in {sid.partition(":")[2] for sid in sids} - known}
