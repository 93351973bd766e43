# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Steps that are still open, because their run has failed or was killed. The node may be about to go down."""

from __future__ import annotations

import time

from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from ..network.transaction import DIRECTORY, Transaction
from ..node.commands import Command
from .checks import until_back
from .record import Record

SYSTEM_STATE = Command(("systemctl", "is-system-running"), ok=tuple(range(256)))


def finish_own(record: Record, deadline: Deadline, *, force: bool = False) -> None:
    """Only the node itself knows whether its step is over."""
    machine = record.machine
    if machine.hostname not in record.read().steps:
        return
    if machine.cli.run(SYSTEM_STATE).stdout.strip() == "stopping":
        raise ProxmoxError(f"{machine.hostname} is shutting down.", hint="Try again when it is back.")
    Transaction(machine.cli, machine.path(str(DIRECTORY))).await_end()
    if not force:
        until_back(machine, None, deadline)
    if record.writable:
        with record.edit() as state:
            state.steps.pop(machine.hostname, None)


def await_others(record: Record) -> None:
    """Until their nodes have finished them, or their time is over. From then on, the live cluster tells the truth."""

    def over() -> tuple[bool, str]:
        steps = record.read().steps
        waiting = [f"{step.kind} of {node}" for node, step in steps.items() if step.until > time.time()]
        return not waiting, ", ".join(waiting)

    if ends := [step.until for step in record.read().steps.values()]:
        Deadline(max(ends) - time.time() + 5).until("an interrupted step to end", over, interval=1)
        with record.edit() as state:
            state.steps = {node: step for node, step in state.steps.items() if step.until > time.time()}
