# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rebuild as a line of the plan: the volumes and snapshots that are lost, and the settings that change."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...core import effects
from ...definitions.changes import Change, outcome
from ..options.definition import GuestDefinition, Values
from .journal import Rebuild

# Settings that the new guest gets without an option
_FILLED_IN = re.compile(
    r"running|pool|boot|vmgenid|ostype|arch|smbios1\.uuid|.*\.(macaddr|hwaddr|firewall|size|format|ms_cert)"
)


def declare_rebuild(definition: GuestDefinition, rebuild: Rebuild, creation: Change | None) -> effects.Declared:
    """The rest of an interrupted rebuild has no other values than the whole, so that an approved plan covers it."""
    vmid = rebuild.item.key
    new: Values = {}
    if creation:
        new = dict(_flatten(outcome(definition, creation)[1]))
    old: Values = {}
    impact: list[str] = []
    details = ["the rest of an interrupted run"]
    lost = {"volumes": rebuild.volumes, "snapshots": rebuild.snapshots}
    if rebuild.old:
        old = {**_select_changing_values(definition, rebuild.old.values, new, copied=rebuild.wanted.is_copy), **lost}
        impact.append(effects.DESTROYS)
        if rebuild.old.raw["running"]:
            impact.append(effects.INTERRUPTS)
        details = [*rebuild.volumes, *(f"snapshot {name}" for name in rebuild.snapshots)]
        if details:
            details[0] = f"loses {details[0]}"
    action = "rebuild"
    if rebuild.withdrawn:
        action = "cancel the rebuild of"
    line = effects.Change(
        action, f"{definition.module} {vmid}", tuple(impact), old, new, tuple(details), rebuild.entry.name
    )
    return effects.Declared({"action": action, "item": vmid, **lost}, line)


def _select_changing_values(definition: GuestDefinition, old: Values, new: Values, *, copied: bool) -> Values:
    """Return the old values that the new guest will not have. What a copy gets from its source is unknown."""
    defaults = {field.option: field.default for field in definition.fields}
    found = {}
    for path, value in _flatten(old):
        if path not in new and (copied or _FILLED_IN.fullmatch(path)):
            continue
        if copied and path.endswith(".storage"):
            continue
        if value != new.get(path, defaults.get(path)):
            found[path] = value
    return found


def _flatten(values: Mapping[str, object], prefix: str = "") -> Iterator[tuple[str, object]]:
    for key, value in values.items():
        if isinstance(value, Mapping):
            yield from _flatten(value, f"{prefix}{key}.")
        else:
            yield f"{prefix}{key}", value
