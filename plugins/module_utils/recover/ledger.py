# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The record of a recovery, and what one run has changed or would change."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from typing import Any

from ..core.effects import Declared
from ..core.findings import Finding
from ..core.reader import require_reader
from ..core.wait import despite_lost_answers
from ..history import recording
from ..lease import losses
from ..machine.machine import Machine


class Ledger:
    """In a preview, the record only changes in memory. C(kept): by node, the volumes that guests have left behind.

    C(unfinished): what a later run may still achieve. This run then fails at its end.
    C(obstacles): by VMID or node, what this run has tried in vain to release its entry.
    """

    def __init__(self, machine: Machine, *, is_preview: bool) -> None:
        self.machine, self.is_preview = machine, is_preview
        self.state = losses.read(machine)
        self.changes: list[dict[str, Any]] = []
        self.findings: list[Finding] = []
        self.kept: dict[str, list[str]] = {}
        self.unfinished: list[str] = []
        self.obstacles: dict[str, Finding] = {}

    @contextlib.contextmanager
    def editing(self) -> Iterator[losses.State]:
        """Store the state afterwards. This run holds the cluster, and so needs no further lock."""
        yield self.state
        if not self.is_preview:
            losses.LOSSES.update(self.machine, self.state, losses.LOSSES.find(self.machine))

    def make(self, change: Declared, work: Callable[[], object]) -> bool:
        """Make and list a quick change that can be repeated. C(work) returns False if Proxmox does not allow it now."""
        if not self.is_preview:
            require_reader()
            if despite_lost_answers(work) is False:
                return False
        if change not in self.changes:
            self.changes.append(change)
        return True

    @contextlib.contextmanager
    def making(self, change: Declared) -> Iterator[None]:
        """For a change that takes long, or may fail while others go on."""
        with recording.making_entry(change):
            yield
        self.changes.append(change)

    def warn(self, problem: str, hint: str = "") -> None:
        self.findings.append(Finding("", problem, hint, warning=True))

    def note_obstacle(self, entry: str, problem: str, hint: str) -> None:
        self.warn(problem, hint)
        self.obstacles[entry] = Finding("", problem)

    def leave_unfinished(self, entry: str, problem: str, hint: str) -> None:
        self.note_obstacle(entry, problem, hint)
        self.unfinished.append(problem)
