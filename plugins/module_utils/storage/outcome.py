# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Making a list of planned steps, and the result that reports them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, Protocol

from ..core import variables
from ..core.effects import Declared
from ..core.errors import ProxmoxError
from ..core.reader import require_reader
from ..history import recording
from ..machine.machine import Machine


class Step(Protocol):
    def summary(self) -> Declared:
        pass

    def run(self, machine: Machine) -> None:
        pass


def run_steps(machine: Machine, steps: Iterable[Step]) -> None:
    """A failure reports the changes before it."""
    done: list[Declared] = []
    for step in steps:
        entry = step.summary()
        try:
            require_reader()
            with recording.making(entry.changes):
                step.run(machine)
        except ProxmoxError as error:
            error.message = f"{variables.name('config')}[{entry['item']}]: {error.message}"
            error.fields.update(changed=bool(done), changes=done)
            raise
        done.append(entry)


def describe_result(steps: Sequence[Step]) -> dict[str, Any]:
    entries = [step.summary() for step in steps]
    before, after = {}, {}
    for entry in entries:
        (change,) = entry.changes
        if change.action != "create":
            before[change.subject] = dict(change.old)
        if change.action not in ("destroy", "remove"):
            after[change.subject] = dict(change.new)
    return {"changed": bool(entries), "changes": entries, "diff": {"before": before, "after": after}}
