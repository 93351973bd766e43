# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The effects of a change to an existing guest, for the plan."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...core.changes import Change, Present
from ...core.effects import DESTROYS, INTERRUPTS, MOVES_DATA
from . import moving, pool_membership
from .fields import Part
from .hardware import media
from .slots import Entry

# Settings that never wait for a restart (vmconfig_hotplug_pending in PVE/QemuServer.pm and PVE/LXC/Config.pm).
# For the others, only Proxmox can tell, and only afterwards.
_COMMON = {"description", "hookscript", "onboot", "pool", "protection", "startup", "tags"}
_AT_ONCE = {"qemu": {*_COMMON, "name"}, "lxc": {*_COMMON, "hostname", "cores", "memory", "swap"}}


def of_change(change: Change, kind: str, parts: Sequence[Part]) -> Iterator[str]:
    """C(kind): V(qemu) or V(lxc)."""
    present = change.present
    if present is None:
        return
    devices = list(_changed_devices(change, present, parts))
    detached = any(part.volume and media(old) == "disk" and not new for part, old, new in devices)
    if change.action == "delete" or change.to_set.get("template") or detached:
        yield DESTROYS
    if present.raw["running"] and (_stops(change, present, kind) or any(_disconnects(*one) for one in devices)):
        yield INTERRUPTS
    if pool_membership.find_left_pool(change):
        yield INTERRUPTS
    if moving.targets(change, parts):
        yield MOVES_DATA


def _changed_devices(change: Change, present: Present, parts: Sequence[Part]) -> Iterator[tuple[Part, Entry, Entry]]:
    """Before and after. A removed device is empty afterwards."""
    for part in (one for one in parts if one.option in (*change.to_set, *change.to_unset)):
        goal = part.by_slot(change.to_set.get(part.option))
        for slot, old in part.by_slot(present.values.get(part.option)).items():
            if goal.get(slot) != old:
                yield part, old, goal.get(slot, {})


def _stops(change: Change, present: Present, kind: str) -> bool:
    if change.action == "delete" or change.to_set.get("running") is False:
        return True
    waits = present.raw["waiting"] or {*change.to_set, *change.to_unset} - _AT_ONCE[kind]
    return bool(waits and change.goal.values.get("restart"))


def _disconnects(part: Part, old: Entry, new: Entry) -> bool:
    if part.volume:
        return media(old) == "disk" and (not new or old.get("source") != new.get("source"))
    if part.option == "networks":
        return {**old, "rate": None} != {**new, "rate": None}
    # these only take effect at the next start
    return part.option not in ("ipconfig", "virtiofs", "numa_nodes")
