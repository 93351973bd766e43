# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What runs of this collection are doing to the cluster, so that the watch does not report it."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..core.errors import ProxmoxError
from ..health.check import Quiet, Severity
from ..health.problem import Problem
from ..lease.record import Record
from ..machine.machine import Machine

# A run only renews its lease in the modules that disrupt. After this time without one, it counts as interrupted.
_PAUSE_SECONDS = 900


@dataclass
class Work:
    """C(disrupted): the nodes in a step of a run. C(disarmed): a run has disarmed HA, and may have ended since."""

    running: bool = False
    disarmed: bool = False
    maintenance: set[str] = field(default_factory=set)
    disrupted: set[str] = field(default_factory=set)

    @classmethod
    def read(cls, machine: Machine, now: float) -> Work:
        try:
            state = Record(machine).read()
        except ProxmoxError:
            # the gate reports a damaged record, which excuses nothing
            return cls()
        disrupted = {node for node, step in state.steps.items() if step.until > now}
        is_held = state.holder is not None and now < state.holder.renewed + _PAUSE_SECONDS
        return cls(is_held or bool(disrupted), state.ha is not None, set(state.nodes), disrupted)

    def excuses(self, problem: Problem) -> bool:
        is_critical = problem.severity is Severity.CRITICAL
        if problem.check.quiet is Quiet.NEVER or (is_critical and problem.fault.independent):
            return False
        if problem.node in self.disrupted:
            return True
        in_maintenance = problem.node in self.maintenance
        if problem.check.quiet is Quiet.NODE:
            return in_maintenance
        # a node in maintenance also sees the problems of the whole cluster, and must not mute them for the others
        is_about_node = problem.node in problem.id.split("/")[1:]
        return (in_maintenance and is_about_node) or (self.running and not is_critical)
