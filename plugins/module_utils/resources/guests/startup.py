# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The setting C(startup) of a guest, as a node applies it (startall and stopall in PVE/API2/Nodes.pm)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from math import inf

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
