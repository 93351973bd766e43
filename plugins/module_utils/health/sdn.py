# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges an apply of SDN by the table of health."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping

from ..api import status
from ..core.errors import ProxmoxError, Timeout
from ..core.wait import Deadline
from ..machine.machine import Machine
from ..network.sdn import runtime
from ..network.sdn.readings import BgpSession, Reading
from .check import Consumer, Policy, typed
from .problem import Problem
from .rows.machine import Zone
from .table import Examination


def require_working(machine: Machine, known: Mapping[str, str], seconds: float, warn: Callable[[str], None]) -> None:
    """Wait for BGP, and raise ProxmoxError if this node lacks a part of SDN. C(known): accepted problems by ID."""
    policy = Policy(known=known)

    def has_converged() -> tuple[bool, None]:
        problems = _examine(machine, policy).problems
        return not any(one.fails and one.check.id in ("frr", "bgp") for one in problems), None

    with contextlib.suppress(Timeout):
        Deadline(seconds).until("the BGP sessions", has_converged, interval=2)
    examination = _examine(machine, policy)
    # a VNet that Proxmox could not generate only shows in the status of its zone
    for zone in status.read_status(machine, {"sdn": status.READERS["sdn"]})["sdn"]:
        examination.judge(typed(Zone, zone), machine.hostname)
    failures = []
    for problem in examination.problems:
        if problem.fails:
            failures.append(_sentence(problem))
        elif not problem.accepted:
            warn(_sentence(problem))
    if failures:
        raise ProxmoxError(" ".join(failures))


def _examine(machine: Machine, policy: Policy) -> Examination:
    examination = Examination(Consumer.VERIFY, policy)
    for reading in runtime.read(machine):
        examination.judge(reading, machine.hostname, only_warn=_peer_may_be_offline(reading))
    return examination


def _peer_may_be_offline(reading: Reading) -> bool:
    if not isinstance(reading, BgpSession):
        return False
    return reading.member in reading.offline if reading.member else bool(reading.offline)


def _sentence(problem: Problem) -> str:
    return f"{str(problem).rstrip('.')} [{problem.id}]. {problem.check.advice}."
