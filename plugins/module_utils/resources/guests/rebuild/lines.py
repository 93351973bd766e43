# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rebuild as a line of the plan: the volumes and snapshots that are lost, and the settings that change."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ....core import effects
from ....core.changes import Change, outcome
from ....core.resource import Item
from ..goal import GuestGoal
from .journal import Rebuild

# Settings that the new guest gets without an option
_FILLED_IN = re.compile(
    r"running|pool|boot|vmgenid|ostype|arch|smbios1\.uuid|.*\.(macaddr|hwaddr|firewall|size|format|ms_cert)"
)


def declared(guest: GuestGoal, rebuild: Rebuild, creation: Change | None) -> effects.Declared:
    """The rest of an interrupted rebuild has no other values than the whole, so that an approved plan covers it."""
    vmid = rebuild.item.key
    new: Item = {}
    if creation:
        new = dict(_flat(outcome(guest, creation)[1]))
    old: Item = {}
    impact: list[str] = []
    details = ["the rest of an interrupted run"]
    lost = {"volumes": rebuild.volumes, "snapshots": rebuild.snapshots}
    if rebuild.old:
        old = {**_changing(guest, rebuild.old.values, new, copied=guest.copied(rebuild.item.values)), **lost}
        impact.append(effects.DESTROYS)
        if rebuild.old.raw["running"]:
            impact.append(effects.INTERRUPTS)
        details = [*rebuild.volumes, *(f"snapshot {name}" for name in rebuild.snapshots)]
        if details:
            details[0] = f"loses {details[0]}"
    action = "cancel the rebuild of" if rebuild.withdrawn else "rebuild"
    line = effects.Change(action, f"{guest.module} {vmid}", tuple(impact), old, new, tuple(details), rebuild.entry.name)
    return effects.Declared({"action": action, "item": vmid, **lost}, line)


def _changing(guest: GuestGoal, old: Item, new: Item, *, copied: bool) -> Item:
    """Return the old values that the new guest will not have. What a copy gets from its source is unknown."""
    defaults = {one.option: one.default for one in guest.fields}
    found = {}
    for path, value in _flat(old):
        if path not in new and (copied or _FILLED_IN.fullmatch(path)):
            continue
        if copied and path.endswith(".storage"):
            continue
        if value != new.get(path, defaults.get(path)):
            found[path] = value
    return found


def _flat(values: Mapping[str, object], prefix: str = "") -> Iterator[tuple[str, object]]:
    for key, value in values.items():
        if isinstance(value, Mapping):
            yield from _flat(value, f"{prefix}{key}.")
        else:
            yield f"{prefix}{key}", value
