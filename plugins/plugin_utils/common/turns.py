# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells a module that writes resources to take its turn, and the user whom it waits for (see lease/turn.py)."""

from __future__ import annotations

import multiprocessing
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ...module_utils.catalog.index import DEFINITIONS
from ...module_utils.core.findings import one_line
from ...module_utils.lease import identity, turn
from .runs import this_run


class TakesTurns(ActionBase):
    # the mark under which the approved plan was checked
    compared: str | None = None

    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        task, execute = self._task, super()._execute_module
        module = task.action.rpartition(".")[2]
        waits = module == "planned_changes" and task.args.get("wait")
        if task.check_mode or not (waits or writes_resources(module, task.args)):
            return dict(execute(*args, **kwargs))
        environment = task.environment
        others = environment if isinstance(environment, list) else [environment]
        run = this_run(kwargs.get("task_vars") or {})

        def attempt(*, announce: bool) -> dict[str, Any]:
            request = turn.Request(_age(), announce, self.compared)
            task.environment = [*others, {identity.VARIABLE: run.encode(), turn.VARIABLE: request.encode()}]
            try:
                return dict(execute(*args, **kwargs))
            finally:
                task.environment = environment

        # nobody reads the first answer of a task in the background
        result = attempt(announce=not task.async_val)
        if result.get("failed") and result.get("busy"):
            self._display.warning(one_line(str(result.get("msg"))))
            result = attempt(announce=False)
        return result


def writes_resources(module: str, arguments: Mapping[str, Any]) -> bool:
    """Over C(api_host), a module cannot reach the record."""
    if arguments.get("api_host"):
        return False
    if module != "resources":
        return module in DEFINITIONS and arguments.get("state") != "gathered"
    parts = arguments.get("config")
    if not isinstance(parts, Mapping):
        return True
    return any(not isinstance(part, Mapping) or part.get("state") != "gathered" for part in parts.values())


def _age() -> float:
    """Return the seconds since Ansible has started (proc_pid_stat(5)), or 0 without /proc."""
    parent = multiprocessing.parent_process()
    try:
        fields = Path(f"/proc/{parent.pid if parent else 'self'}/stat").read_bytes().rpartition(b")")[2].split()
        now = float(Path("/proc/uptime").read_text().split()[0])
    except OSError:
        return 0.0
    return max(0.0, round(now - int(fields[19]) / os.sysconf("SC_CLK_TCK"), 2))
