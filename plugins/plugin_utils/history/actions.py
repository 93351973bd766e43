# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks modules to record their changes, and takes to a node what they could not record (see core/history)."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from typing import Any

from ansible.errors import AnsibleError
from ansible.playbook.task import Task
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ...module_utils.health.history_options import RecordOptions
from ...module_utils.history import recorder
from ...module_utils.history.events import OF_CHANGES, RUN_FAILED, Event, short
from ..common import ledger
from . import origin

Variables = Mapping[str, Any]
# Its lock and its checks surround a change, but are none
_GATE = "cluster_gate"


def target(task: Task, variables: Variables) -> str:
    return str(task.delegate_to or variables.get("inventory_hostname", ""))


def can_change(task: Task) -> bool:
    return not task.check_mode and task.changed_when not in (False, [False])


def now() -> int:
    """Return the C(call) of an event."""
    return time.monotonic_ns() // 1000


def event(state: str, host: str, subject: str = "") -> Event:
    return Event(now(), 0, int(time.time()), state, host, subject=subject)


def _warn(host: str, problem: object) -> None:
    if problem and not ledger.get(ledger.WARNED):
        ledger.put(ledger.WARNED)
        Display().warning(
            f"{host}: the history cannot be written: {short(problem)}. This does not stop the run."
            " To see its changes on a host, run 'journalctl -t baremetal-proxmox-history'."
        )


class Recorded(ActionBase):
    # a step knows that its call only reads, or what it will change
    reads = False
    intent = ""

    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        task, variables = self._task, kwargs.get("task_vars") or {}
        module = task.action.rpartition(".")[2]
        if self.reads or module.endswith("_info") or module == _GATE or not can_change(task):
            return dict(super()._execute_module(*args, **kwargs))
        ledger.put(ledger.STARTED)
        # the host of such a task is not in the cluster that it changes
        if task.args.get("api_host"):
            return dict(super()._execute_module(*args, **kwargs))
        host, environment = target(task, variables), task.environment
        request = recorder.Request(origin.of_run(variables), now(), host, module, short(self.intent))
        others = environment if isinstance(environment, list) else [environment]
        task.environment = [*others, {recorder.VARIABLE: request.encode()}]
        try:
            result = dict(super()._execute_module(*args, **kwargs))
        finally:
            task.environment = environment
        receipt = result.pop(recorder.RECEIPT, None)
        if isinstance(receipt, Mapping):
            ledger.put(ledger.CHANGED)
            ledger.keep(own_events(receipt.get("unsafe"), request))
            _warn(host, receipt.get("problem"))
        if origin.is_whole_run(module) and not result.get("unreachable"):
            self._end_run(host, variables, failed=bool(result.get("failed")))
        return result

    def _end_run(self, host: str, variables: Variables, *, failed: bool) -> None:
        """An ad hoc command has no later task. Each of its hosts records the end, with the failures of those before it."""
        if failed:
            ledger.put(ledger.FAILURE, event(RUN_FAILED, host, self._task.action.rpartition(".")[2]).line())
        task = self._task.copy()
        task.action, task.args = "baremetal.proxmox.history_record", {}
        action = self._shared_loader_obj.action_loader.get(
            task.action,
            task=task,
            connection=self._connection,
            play_context=self._play_context,
            loader=self._loader,
            templar=self._templar,
            shared_loader_obj=self._shared_loader_obj,
        )
        action.run(task_vars=variables)


def own_events(lines: object, request: recorder.Request) -> list[Event]:
    """A host can only speak for itself and for this call."""
    found = []
    for line in lines if isinstance(lines, list) else ():
        with contextlib.suppress(ValueError):
            found.append(replace(Event.parse(line), host=request.host, call=request.call))
    return [one for one in found if one.state in OF_CHANGES]


class Delivers(ActionBase):
    def deliver(self, events: Sequence[Event], variables: Variables, *, with_kept: bool = False) -> None:
        """Record events on the host of this task, in one remote execution that cannot fail the task."""
        kept = ledger.kept() if with_kept else {}
        options = RecordOptions(
            origin=asdict(origin.of_run(variables)),
            events=[one.line() for one in events],
            earlier=[line for lines in kept.values() for line in lines],
        )
        try:
            answer = self._execute_module("baremetal.proxmox.history_record", asdict(options), task_vars=variables)
        except AnsibleError:
            answer = {"problem": "the host does not answer"}
        finally:
            with contextlib.suppress(AnsibleError):
                self.cleanup()
        _warn(target(self._task, variables), answer.get("msg") if answer.get("failed") else answer.get("problem"))
        if not answer.get("safe"):
            ledger.keep(events)
            return
        for name in kept:
            ledger.put(name, "")
