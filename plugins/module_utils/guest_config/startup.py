# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The setting C(startup) of a guest, as a node applies it (startall and stopall in PVE/API2/Nodes.pm)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from math import inf

from .values import get_number, split_keys


@dataclass(frozen=True)
class Startup:
    """Guests start by ascending C(order), those without one last, and stop in reverse.

    C(up): seconds before the next guest starts. C(down): seconds that a shutdown may take.
    """

    order: float = inf
    up: int = 0
    down: int | None = None

    @classmethod
    def read(cls, setting: object) -> Startup:
        """C(setting) is the text of a configuration, or the option of an item."""
        keys: Mapping[str, object] = {}
        if isinstance(setting, Mapping):
            keys = setting
        elif setting is not None:
            keys = split_keys(str(setting), "order")
        order = get_number(keys, "order")
        return cls(inf if order is None else order, get_number(keys, "up") or 0, get_number(keys, "down") or None)
