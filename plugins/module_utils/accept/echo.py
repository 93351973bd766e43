# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A ping with frames, for a bond that only carries the VLANs of guests, where the nodes have no address."""

from __future__ import annotations

import contextlib
import os
import select
import threading
from collections.abc import Callable, Sequence

from ..core.wait import Deadline
from . import frames
from .options import SMALL_FRAME

# In the place of a segment's ID
_QUESTION, _ANSWER = 0, 1
_PATIENCE = 0.5


def answer(run: str, uplinks: Sequence[str], ready: Callable[[], None], ended: threading.Event) -> None:
    """C(uplinks): bonds, or NICs without one."""
    with contextlib.ExitStack() as stack:
        wires = [stack.enter_context(frames.tap(name)) for name in uplinks]
        ready()
        while not ended.is_set():
            for wire in select.select(wires, [], [], 0.2)[0]:
                for one in (one for one in frames.arrived(wire, run) if one.segment == _QUESTION):
                    reply = {"id": _ANSWER, "vlan": one.vlan}
                    with contextlib.suppress(OSError):
                        wire.send(frames.frame(run, wire.getsockname()[4], one.port, reply, SMALL_FRAME, one.source))


class Asker:
    """Each call asks from several addresses, as several guests would, and tells whether all have got an answer."""

    def __init__(self, run: str, uplink: str, vlan: int) -> None:
        self.run, self.uplink, self.question = run, uplink, {"id": _QUESTION, "vlan": vlan}
        self.wire = frames.tap(uplink)

    def __call__(self) -> bool:
        # so that a late answer does not count for the next call
        waiting = {int.from_bytes(os.urandom(2), "big") for _address in range(frames.ROUNDS)}
        for number, ticket in enumerate(waiting):
            source = frames.spare_address(self.uplink, number)
            self.wire.send(frames.frame(self.run, source, ticket, self.question, SMALL_FRAME))
        deadline = Deadline(_PATIENCE)
        while waiting and deadline.left and select.select([self.wire], [], [], deadline.left)[0]:
            waiting -= {one.port for one in frames.arrived(self.wire, self.run) if one.segment == _ANSWER}
        return not waiting
