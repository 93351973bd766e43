# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells modules which run they belong to, and whether the run that holds the cluster still exists (see lease/lock.py)."""

from __future__ import annotations

import dataclasses
import hashlib
import multiprocessing
import os
import pwd
import socket
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase

from ...module_utils.catalog import locking
from ...module_utils.core import wording
from ...module_utils.core.errors import without_all_clear
from ...module_utils.history.recorder import RECEIPT
from ...module_utils.lease.identity import VARIABLE, Run

# These take the lock to rebuild a guest
_REBUILDING = ("vm", "container", "resources")


class PartOfRun(ActionBase):
    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        execute, environment = super()._execute_module, self._task.environment
        if self._task.action.rpartition(".")[2] not in (*locking.NAMES, *_REBUILDING):
            return dict(execute(*args, **kwargs))

        def attempt(run: Run) -> dict[str, Any]:
            others = environment if isinstance(environment, list) else [environment]
            self._task.environment = [*others, {VARIABLE: run.encode()}]
            try:
                return dict(execute(*args, **kwargs))
            finally:
                self._task.environment = environment

        run = this_run(kwargs.get("task_vars") or {})
        result = attempt(run)
        # More than once, because the waiting module of another killed run may get the lock first
        while (ended := _dead_holder(result, run)) and ended != run.ended:
            run = dataclasses.replace(run, ended=ended)
            result = _joined(result, attempt(run))
        result.pop("holder", None)
        return result


def _joined(first: Mapping[str, Any], second: dict[str, Any]) -> dict[str, Any]:
    """A module may have changed something before it needed the lock."""
    if not first.get("changed"):
        return second
    joined = {key: first[key] for key in first.keys() & {RECEIPT}} | second
    if "msg" in second:
        joined["msg"] = without_all_clear(str(second["msg"]))
    return {**joined, "changed": True, "done": [*wording.done(first), *wording.done(second)]}


def this_run(variables: Mapping[str, Any]) -> Run:
    """The same in all workers: they have one parent, and one temporary directory with a random name."""
    parent = multiprocessing.parent_process()
    pid = (parent and parent.pid) or os.getpid()
    if "awx_job_id" in variables:
        owner = f"{variables.get('awx_user_name') or 'a schedule'} (AWX job {variables['awx_job_id']})"
    else:
        owner = f"{login()}@{socket.gethostname()} (process {pid})"
    process = _process(pid)
    return Run(
        _digest(socket.gethostname(), constants.DEFAULT_LOCAL_TMP), owner, _controller() if process else "", process
    )


def _dead_holder(result: Mapping[str, Any], run: Run) -> str | None:
    """The id of the run for which a module was refused, if that run has ended."""
    holder = result.get("holder")
    if result.get("failed") and isinstance(holder, Mapping) and has_ended(holder, run):
        return str(holder.get("id"))
    return None


def has_ended(holder: Mapping[str, Any], run: Run) -> bool:
    """False if this controller cannot know."""
    process = str(holder.get("process"))
    pid = process.partition("-")[0]
    visible = bool(run.controller) and holder.get("controller") == run.controller
    return visible and pid.isdecimal() and _process(int(pid)) != process


def _process(pid: int) -> str:
    """PID and start time (proc_pid_stat(5)), because PIDs are reused. Empty if it has ended, or without /proc."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].decode().split()
    except OSError:
        return ""
    return "" if fields[0] == "Z" else f"{pid}-{fields[19]}"


def _controller() -> str:
    """With the user, because /proc may hide the processes of others."""
    try:
        return _digest(
            Path("/proc/sys/kernel/random/boot_id").read_text(), os.readlink("/proc/self/ns/pid"), os.getuid()
        )
    except OSError:
        return ""


def login() -> str:
    try:
        return os.environ.get("SUDO_USER") or pwd.getpwuid(os.getuid()).pw_name
    except KeyError:
        return str(os.getuid())


def _digest(*parts: object) -> str:
    return hashlib.sha256(" ".join(map(str, parts)).encode()).hexdigest()[:16]
