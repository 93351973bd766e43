# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The program that a timer runs on each node, to arm HA if accept.yml was killed while it was disarmed.

It only undoes what the gate has recorded, so HA that an administrator has disarmed stays so.
"""

from __future__ import annotations

import shutil
import sys
import time
from collections.abc import Callable

from ..api.client import Client
from ..api.connection import Api
from ..api.session import Pvesh
from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from ..gate.arming import Arming
from ..lease import lock, shutdown_record
from ..lease.record import Record, State
from ..machine.commands import SYSTEMCTL
from ..machine.machine import Machine

UNIT = "baremetal-proxmox-arm-ha"
HOME = f"/usr/local/lib/{UNIT}"
SERVICE, TIMER = f"/etc/systemd/system/{UNIT}.service", f"/etc/systemd/system/{UNIT}.timer"
# Has the ID of the run that has started the timer
RUN = f"{HOME}/run"
_PATIENCE = 120


def is_needless(machine: Machine) -> bool:
    """Whether the timer is installed although HA is armed. Without quorum, the record may be out of date."""
    record = Record(machine)
    return machine.lstat(HOME) is not None and record.writable and record.read().ha is None


def remove(machine: Machine) -> None:
    if machine.lstat(TIMER):
        machine.cli.run(SYSTEMCTL, verb="disable", units=["--now", f"{UNIT}.timer"])
    for path in (TIMER, SERVICE):
        machine.path(path).unlink(missing_ok=True)
    shutil.rmtree(machine.path(HOME), ignore_errors=True)
    machine.cli.run(SYSTEMCTL, verb="daemon-reload")


def _is_busy(state: State, run: str | None) -> bool:
    """The steps of our own run do not count: its links are back long before its lease expires."""
    now = time.time()
    if state.holder and now <= state.holder.renewed + lock.LEASE:
        return True
    return any(step.run != run and step.until > now for step in state.steps.values())


def attempt(machine: Machine, connect: Callable[[], Api]) -> bool:
    """Return whether the timer has done its job. If not, or after an error, its next round tries again."""
    record, run = Record(machine), machine.read(RUN)
    if not record.writable or _is_busy(record.read(), run):
        return False
    # After shutdown.yml, HA is for startup.yml to arm
    if record.read().ha is None or machine.lstat(shutdown_record.PATH):
        return True
    arming = Arming(connect(), record)
    arming.await_stranded(Deadline(0))
    with record.edit() as state:
        if _is_busy(state, run):
            return False
        # If the run was only paused, accept_fault now refuses it
        state.steps = {node: step for node, step in state.steps.items() if step.run != run}
    with lock.leased(machine, "arming HA after an interrupted acceptance", alone=True):
        arming.arm(Deadline(_PATIENCE))
    return record.read().ha is None


def main() -> int:
    machine = Machine()
    try:
        if attempt(machine, lambda: Api(Client(Pvesh(), local=True))):
            remove(machine)
    except (ProxmoxError, OSError) as error:
        # Not as a failed unit, which would outlast the timer
        sys.stderr.write(f"{error}\n")
    return 0
