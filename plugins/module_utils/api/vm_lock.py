# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Repeating the tasks of a VM that have timed out on the file lock of its configuration.

After every stop, qmeventd runs C(qm cleanup) (PVE/CLI/qm.pm in qemu-server). If the VM runs again by then, the cleanup holds
the lock for 30 seconds, and tasks wait for only 10. The status of the VM does not show this lock. Proxmox also causes it by
itself, in the rollback of a running VM, so a pause between our own calls would not be enough.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import TypeVar

from ..core.errors import TaskError
from ..core.wait import repeat

_Result = TypeVar("_Result")

TIMED_OUT = re.compile(r"can't lock file '[^']*/qemu-server/lock-(\d+)\.conf' - got timeout")
# Each one waits for 10 seconds in Proxmox
_ATTEMPTS = 6
# These take the lock before they change anything. A creation, restore or clone has already written a configuration by then.
_REPEATABLE = frozenset(
    {
        "qmconfig",
        "qmdelsnapshot",
        "qmdestroy",
        "qmigrate",
        "qmmove",
        "qmreboot",
        "qmrollback",
        "qmshutdown",
        "qmsnapshot",
        "qmstart",
        "qmstop",
        "qmtemplate",
        "resize",
        "vzdump",
    }
)
# Migrations and backups have the cause only in their log (PVE/AbstractMigrate.pm, PVE/VZDump.pm)
_LOGGED_CAUSE = re.compile(r"ERROR: (?:migration aborted \(duration [\d:]+\):|Backup of VM \d+ failed -) (.*)")


def repeat_while_locked(run_task: Callable[[], _Result]) -> _Result:
    """Call C(run_task), which starts a task and waits for it, until the task gets the lock or about a minute has passed."""
    return repeat(run_task, _ATTEMPTS, lambda error: isinstance(error, TaskError) and was_locked_out(error))


def was_locked_out(error: TaskError) -> bool:
    """Return whether a task has failed on the lock of its own VM, and may be repeated."""
    timeout = TIMED_OUT.match(_cause(error))
    if timeout is None:
        return False
    task_type, vmid = error.fields["upid"].split(":")[5:7]
    return task_type in _REPEATABLE and vmid == timeout[1]


def _cause(error: TaskError) -> str:
    for line in error.fields["log_tail"]:
        if logged := _LOGGED_CAUSE.search(line):
            return logged[1]
    return error.exitstatus
