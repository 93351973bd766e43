# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whose turn it is to write resources, and who has last changed some.

It has a file of its own: the lock of disruptive steps is held for hours, and earlier releases rewrite its file as a whole.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from dataclasses import asdict, dataclass, replace

from ..node import cfs
from ..node.files import write
from ..node.machine import Machine
from .lock import working
from .record import Holder

PATH = "/etc/pve/priv/baremetal-proxmox-turn.json"
FORMAT = 1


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


def read(machine: Machine) -> Turns:
    """A damaged record counts as empty, because it must not stop a repair."""
    try:
        data = json.loads(machine.path(PATH).read_text())
        turns = Turns(_holder(data["holder"]), _holder(data["last"]), str(data["earlier"]))
        if turns.holder and not working(turns.holder):
            # it was killed, and nobody knows how far it got
            turns.note_change(turns.holder)
            turns.holder = None
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return Turns()
    return turns


def _holder(data: object) -> Holder | None:
    if not isinstance(data, dict):
        return None
    holder = Holder(**data)
    return replace(holder, since=float(holder.since), renewed=float(holder.renewed))


@contextlib.contextmanager
def edit(machine: Machine, timeout: float = 150.0) -> Iterator[Turns]:
    with cfs.locked(machine.root, "baremetal-proxmox-turn", timeout):
        turns = read(machine)
        yield turns
        if turns == Turns():
            machine.path(PATH).unlink(missing_ok=True)
        else:
            write(machine.path(PATH), json.dumps({"format": FORMAT, **asdict(turns)}, indent=2) + "\n", 0o600)
