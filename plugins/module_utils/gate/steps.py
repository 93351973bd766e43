# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Steps that are still open, because their run has failed or was killed. The node may be about to go down."""

from __future__ import annotations

import time
from dataclasses import replace

from ..core.errors import ProxmoxError, Timeout
from ..core.wait import Deadline
from ..lease.record import Disruption, Record
from ..machine.commands import Command
from ..network.transaction import DIRECTORY, Transaction
from .checks import until_back

SYSTEM_STATE = Command(("systemctl", "is-system-running"), ok=tuple(range(256)))


def end_own(record: Record) -> Disruption | None:
    """Only the node itself knows that its step is over. The step stays in the record until it is confirmed."""
    machine = record.machine
    step = record.read().steps.get(machine.hostname)
    if step is None:
        return None
    if machine.cli.run(SYSTEM_STATE).stdout.strip() == "stopping":
        raise ProxmoxError(f"{machine.hostname} is shutting down.", hint="Try again when it is back.")
    Transaction(machine.cli, machine.path(str(DIRECTORY))).await_end()
    if record.writable:
        with record.edit() as state:
            state.steps[machine.hostname] = replace(step, until=0)
    return step


def finish_own(record: Record, deadline: Deadline, *, force: bool = False, links: bool = False) -> None:
    """C(links): the members and links from before the step have to be back, not only quorum."""
    if not (step := end_own(record)):
        return
    try:
        if not force:
            until_back(record.machine, step if links else None, deadline)
    except Timeout as error:
        error.hint = f"Repair that, or give the {step.kind} up with cluster_gate and state: unlocked on this node."
        raise
    if record.writable:
        with record.edit() as state:
            state.steps.pop(record.machine.hostname, None)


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
