# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The setting C(startup) of a guest, as a node applies it (startall and stopall in PVE/API2/Nodes.pm)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from math import inf

from ...core.changes import Change
from ...core.kinds import parse_property_string


@dataclass(frozen=True)
class Startup:
    """Guests start by ascending C(order), those without one last, and stop in reverse.

    C(up): seconds before the next guest starts. C(down): seconds that a shutdown may take.
    """

    order: float = inf
    up: int = 0
    down: int | None = None

    @classmethod
    def read(cls, setting: str | Mapping[str, object] | None) -> Startup:
        given = parse_property_string(str(setting), "order") if isinstance(setting, (str, int)) else setting or {}
        numbers = {key: int(str(value)) for key, value in given.items() if str(value).isdigit()}
        return cls(numbers.get("order", inf), numbers.get("up", 0), numbers.get("down") or None)

    @classmethod
    def after(cls, change: Change) -> Startup:
        before = change.present.raw.get("startup") if change.present and "startup" not in change.to_unset else None
        return cls.read(change.to_set.get("startup", before))


def in_startup_order(changes: Sequence[Change]) -> list[Change]:
    """Existing guests that stop swap places among themselves, as do those that start. Sources stay before their clones."""
    ordered = list(changes)
    sources = {str(one.goal.values.get("clone")) for one in changes if one.action == "create"}
    for running in (False, True):
        places = [
            place
            for place, one in enumerate(changes)
            if one.action == "update" and one.to_set.get("running") is running and one.key not in sources
        ]
        moved = sorted(
            (changes[place] for place in places), key=lambda one: Startup.after(one).order, reverse=not running
        )
        for place, one in zip(places, moved, strict=True):
            ordered[place] = one
    return ordered
