# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the items of a resource without what belongs to the excluded guests."""

from __future__ import annotations

from ..api.connection import Api
from ..core.grouping import some
from ..definitions.changes import Present, read_present
from ..definitions.resource import Resource
from ..resources.exclusion import GUESTS, Exclusion


def read_included(api: Api, resource: Resource, notes: list[str]) -> dict[str, Present]:
    """Return the items by identity, and add to C(notes) what is left out."""
    present = read_present(resource, resource.rows(api))
    exclusion: Exclusion | None = api.exclusion
    if exclusion is None:
        return present
    variable = resource.variable or "pve_ha_placement"
    included = {}
    by_reason: dict[str, list[str]] = {}
    for key, one in sorted(present.items()):
        if not exclusion.owns(resource, api, one):
            included[key] = one
        elif resource.module in GUESTS:
            by_reason.setdefault(f"excluded by {exclusion.reasons[key]}", []).append(key)
        else:
            by_reason.setdefault("for excluded guests", []).append(key)
    for reason, keys in by_reason.items():
        notes.append(f"{variable}: {some(keys)}: {reason}")
    for key, one in included.items():
        if members := exclusion.list_members(resource, one):
            notes.append(f"{variable}: {resource.name} '{key}': its excluded guests {some(list(map(str, members)))}")
    return exclusion.hide_members(resource, included)
