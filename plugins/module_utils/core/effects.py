# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a change does beyond its own settings. The code that decides a change declares this, and the plan shows it."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

DESTROYS = "destroys"
INTERRUPTS = "interrupts"
MOVES_DATA = "moves data"
EFFECTS = (DESTROYS, INTERRUPTS, MOVES_DATA)


class Declared(dict[str, object]):
    """An entry of C(changes), or a whole result without such a list, with its effects. Playbooks get a plain dict."""

    def __init__(self, values: Mapping[str, object] | None = None, effects: Iterable[str] = ()) -> None:
        super().__init__(values or {})
        self.effects = tuple(sorted(set(effects), key=EFFECTS.index))


def effects_of(change: object) -> tuple[str, ...]:
    return change.effects if isinstance(change, Declared) else ()
