# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How code tells the history what it is changing. Without a recorder, as in a plan, nothing happens."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import AbstractContextManager, nullcontext
from typing import ClassVar, Protocol

from ..core.effects import Change
from ..core.wording import Result, changes_in


class Listener(Protocol):
    def making(self, changes: Iterable[Change]) -> AbstractContextManager[None]:
        pass

    def announce(self, text: str) -> None:
        pass


class Active:
    recorder: ClassVar[Listener | None] = None


def making(changes: Iterable[Change]) -> AbstractContextManager[None]:
    """Record changes as begun, and then as done or failed. They stand for all that this thread makes meanwhile."""
    return Active.recorder.making(changes) if Active.recorder else nullcontext()


def making_entry(entry: Result) -> AbstractContextManager[None]:
    """C(making) for an entry of the list C(changes) in a result."""
    return making(changes_in(entry))


def made(changes: Iterable[Change]) -> None:
    """Record changes that are over."""
    with making(changes):
        pass


def announce(text: str) -> None:
    """Say that long work begins. When the module ends, the changes in its result take the place of this text."""
    if Active.recorder:
        Active.recorder.announce(text)
