# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whose turn it is to write resources, and who has last changed some.

It has a file of its own: the lock of disruptive steps is held for hours, and earlier releases rewrite its file as a whole.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, replace

from ..core.errors import ProxmoxError
from ..core.formats import NewerFormat
from ..machine import cfs
from ..machine.machine import Machine
from ..machine.stored import Stored
from .lock import working
from .record import Holder

PATH = "/etc/pve/priv/baremetal-proxmox-turn.json"


@dataclass
class Turns:
    """C(last): the run that has last changed something. C(earlier): the C(mark) of the one before it."""

    holder: Holder | None = None
    last: Holder | None = None
    earlier: str = ""

    def mark(self, run: str) -> str:
        """Return a text that stays the same until a run other than this one changes something."""
        if self.last is None or self.last.id == run:
            return self.earlier
        return f"{self.last.id}-{self.last.renewed}"

    def note_change(self, by: Holder) -> None:
        self.earlier = self.mark(by.id)
        self.last = replace(by, workers={})


_TURNS = Stored(PATH, Turns, hint="", lock="baremetal-proxmox-turn")


def read(machine: Machine) -> Turns:
    """A damaged record counts as empty, because it must not stop a repair."""
    try:
        turns = _TURNS.parse(machine.path(PATH).read_text()) or Turns()
    except NewerFormat:
        raise
    except (OSError, ValueError, ProxmoxError):
        return Turns()
    if turns.holder and not working(turns.holder):
        # it was killed, and nobody knows how far it got
        turns.note_change(turns.holder)
        turns.holder = None
    return turns


@contextlib.contextmanager
def edit(machine: Machine, timeout: float = 150.0) -> Iterator[Turns]:
    with cfs.locked(machine.root, _TURNS.lock, timeout):
        turns = read(machine)
        yield turns
        _TURNS.update(machine, turns, None)
