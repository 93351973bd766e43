# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Records what only a step knows: the changes of Ansible's own modules, and that the run has failed."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import replace

from ansible.playbook.task import Task

from ...module_utils.history.events import BEGUN, DONE, FAILED, REPLACED, RUN_FAILED, Event
from ..common import ledger
from ..steps.context import Data, Run
from ..steps.members import membership
from ..steps.model import Call
from .actions import Delivers, can_change, event, target


class RecordsSteps(Delivers):
    def record_call(self, run: Run, call: Call, make: Callable[[], Data]) -> Data:
        """Return the answer of a module that does not record its changes itself."""
        if not can_change(self._task):
            return make()
        ledger.put(ledger.STARTED)
        first = event(BEGUN, target(self._task, run.variables), str(self._task.name))
        begun = [replace(first, number=number, subject=str(one)) for number, one in enumerate(call.changes or ())]
        self._record(run, begun, BEGUN)
        answer = make()
        events = begun or ([first] if answer.get("changed") else [])
        if answer.get("failed"):
            self._record(run, events, FAILED)
        elif not answer.get("unreachable"):
            self._record(run, events, DONE if answer.get("changed") else REPLACED)
        return answer

    def _record(self, run: Run, events: Sequence[Event], state: str) -> None:
        if not events:
            return
        events = [replace(one, state=state, time=int(time.time())) for one in events]
        ledger.put(ledger.CHANGED)
        if events[0].host in (*run.nodes, *run.servers):
            self.deliver(events, run.variables)
        else:
            ledger.keep(events)

    def record_outcome(self, run: Run, result: Data) -> None:
        """After a failure, no later task may run. So it is recorded at once, or by a host that is still at work."""
        task, host = self._task, target(self._task, run.variables)
        unreachable = result.get("unreachable")
        if unreachable:
            failed = not task.ignore_unreachable
        else:
            failed = bool(result.get("failed")) and not (task.ignore_errors or task.failed_when or task.until)
        if failed and (unreachable or not has_rescue(task)):
            line = event(RUN_FAILED, host, str(task.name)).line()
            ledger.put(ledger.FAILURE, line)
            ledger.put(ledger.UNTOLD, line)
        if unreachable or not (failed or result.get("changed")):
            return
        untold = ledger.get(ledger.UNTOLD)
        if untold and ledger.get(ledger.CHANGED) and _speaks_for_cluster(run, host):
            ledger.put(ledger.UNTOLD, "")
            self.deliver([Event.parse(untold)], run.variables, with_kept=True)


def _speaks_for_cluster(run: Run, host: str) -> bool:
    if host not in run.nodes:
        return False
    found = membership(run.host(host))
    return host not in (*found.outsiders, *found.cut_off)


def has_rescue(task: Task) -> bool:
    return count_rescues(task) > 0


def count_rescues(task: Task) -> int:
    """Ansible has no public way to the blocks around a task."""
    inner, outer, count = task, task._parent, 0
    while outer is not None:
        if getattr(outer, "rescue", None) and any(one._uuid == inner._uuid for one in outer.block):
            count += 1
        inner, outer = outer, getattr(outer, "_parent", None)
    return count
