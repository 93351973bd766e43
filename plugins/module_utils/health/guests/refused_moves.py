# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Moves by HA that Proxmox refuses before it starts a task, such as that of a VM to a node without its storage.

The LRM then only leaves an exit code, and an error in its journal that does not name the guest (PVE/HA/LRM.pm).
"""

from __future__ import annotations

from collections import Counter

from ...cluster.membership import parse_json
from ...guest_config.guest import Guest
from ...machine.commands import Command, value
from .survey import Survey

_MOVING = ("migrate", "relocate")
# The exit code of a worker of the LRM that has died. After a failed task, it is 1.
_DIED = 255
_ERRORS = Command(
    ("journalctl", "--quiet", "--output=cat", "--priority=err", "--unit=pve-ha-lrm"),
    options={"since": value("--since")},
)


def find_guests(survey: Survey) -> list[Guest]:
    """Return those that HA is moving, and whose last move was refused."""
    moving = [guest for guest in survey.own if survey.ha_state(guest) in _MOVING and not survey.is_busy(guest)]
    if not moving:
        return []
    results = parse_json(survey.machine.read(f"/etc/pve/nodes/{survey.node}/lrm_status")).get("results") or {}
    refused = {
        one.get("sid") for one in results.values() if one.get("state") in _MOVING and one.get("exit_code") == _DIED
    }
    return [guest for guest in moving if guest.sid in refused]


def list_repeated_errors(survey: Survey, times: int, seconds: int) -> list[str]:
    """Return the recent errors of the LRM, without those about tasks and about guests that they name."""
    lines = survey.machine.cli.run(_ERRORS, since=f"-{seconds}s", timeout=10).stdout.splitlines()
    of_tasks = {task.status for task in survey.tasks}
    counts = Counter(line for line in lines if line and line not in of_tasks and "service " not in line)
    return [line for line, count in counts.items() if count >= times]
