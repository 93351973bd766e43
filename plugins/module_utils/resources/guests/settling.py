# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waiting for guests that the HA manager moves, starts or stops (PVE/HA/Manager.pm, PVE/HA/LRM.pm).

A configuration reaches its new node some rounds before the manager knows. Until then, its rules count the guest on both nodes, it
drops requests for it, and a container is off. It may also move a guest before it starts it.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from typing import Any

from ...api.connection import Api
from ...core.errors import ApiError, ProxmoxError, Timeout
from ...core.wait import Deadline
from .. import recovery_holds
from . import located

MOVING = ("migrate", "relocate", "request_start_balance")
UNSETTLED = (*MOVING, "request_start", "request_stop")
RECOVERY = "See its task log, and 'Error Recovery' in the manual of the HA manager."
# for a guest to start or stop, besides its own time limit
SECONDS = 120
_QUEUED = "queued"


def current(api: Api, path: str) -> tuple[str, Mapping[str, Any]]:
    """The path and status of a guest that may have left the node in C(path)."""
    try:
        return path, api.get(f"{path}/status/current")
    except ApiError:
        row = located.guests(api).get(path.rpartition("/")[2])
        if row is None or located.path(row) == path:
            raise
    return current(api, located.path(row))


def ha_state(status: Mapping[str, Any]) -> str | None:
    """A new resource has none until the next round."""
    ha = status.get("ha") or {}
    return ha.get("state") or (_QUEUED if ha.get("managed") else None)


def will_start(row: located.Row) -> bool:
    """Whether HA is about to start a guest that is off.

    Until the manager knows a resource, its row has the configured state, which is null by default (PVE/API2/Cluster.pm).
    """
    return "hastate" in row and row["hastate"] in ("request_start", "started", "enabled", None)


def until_settled(api: Api, path: str, deadline: Deadline, *, started: bool = False) -> str:
    """Returns the new path. C(started): also wait until it runs, if the manager wants that."""

    def settled() -> tuple[bool, str]:
        nonlocal path
        path, status = current(api, path)
        starting = started and ha_state(status) == "started" and status["status"] != "running"
        return ha_state(status) not in UNSETTLED and not starting, _shown(status)

    deadline.until("the HA manager to finish with the guest", settled, interval=1)
    return path


def after_move(api: Api, path: str) -> tuple[str, bool]:
    """The node of a guest, and whether it runs, once the manager has moved it."""
    path, status = current(api, until_settled(api, path, api.deadline(api.patience), started=True))
    return path.split("/")[2], status["status"] == "running"


def after_start(api: Api, path: str, deadline: Deadline) -> tuple[str, bool]:
    """The same for a guest that the manager is starting. If its LRM does not work, it stays off."""
    with contextlib.suppress(Timeout):
        if _manager_is_armed(api):
            path = until_receptive(api, path, deadline)
        path = until_settled(api, path, deadline, started=True)
    path, status = current(api, path)
    return path.split("/")[2], status["status"] == "running"


def _manager_is_armed(api: Api) -> bool:
    """Otherwise a new resource stays queued. A token without Sys.Audit cannot tell, and has to wait."""
    try:
        status = api.get("/cluster/ha/status/manager_status")["manager_status"]
    except ApiError as error:
        if error.status != 403:
            raise
        return True
    return bool(status.get("master_node")) and not status.get("disarm")


def until_receptive(api: Api, path: str, deadline: Deadline) -> str:
    """Returns the new path. The manager also forgets a request for a resource that is new to it, or frozen."""

    def known() -> tuple[bool, str]:
        nonlocal path
        path, status = current(api, path)
        return ha_state(status) not in (_QUEUED, "freeze"), _shown(status)

    try:
        Deadline(min(SECONDS, deadline.left)).until("the HA manager to take requests for the guest", known, interval=1)
    except Timeout as error:
        error.hint = "It may be disarmed or not running. See 'ha-manager status'."
        raise
    return until_settled(api, path, deadline)


def until_switched(api: Api, path: str, running: bool, deadline: Deadline, noun: str = "guest") -> str:
    """Returns the new path. For a guest in the HA manager, the task of a start or shutdown only passes the request on."""

    def switched() -> tuple[bool, str]:
        nonlocal path
        path, status = current(api, path)
        reached = (status["status"] == "running") is running
        if not reached and ha_state(status) == "error":
            verb = "start" if running else "stop"
            raise ProxmoxError(f"the HA manager has failed to {verb} the {noun}.", hint=RECOVERY)
        return reached and ha_state(status) not in UNSETTLED, _shown(status)

    deadline.until(f"the {noun} to be {'running' if running else 'stopped'}", switched, interval=1)
    return path


def switch(api: Api, path: str, running: bool, down: int | None = None, noun: str = "guest") -> str:
    """Starts a guest, or shuts it down within C(down) seconds. Returns the new path."""
    if running:
        recovery_holds.require_safe_start(api, path)
        api.post(f"{path}/status/start")
    else:
        path = until_receptive(api, path, Deadline(api.patience))
        # the shutdown of a container that has not started yet is refused before HA hears of it (PVE/API2/LXC/Status.pm)
        path = until_settled(api, path, Deadline(SECONDS), started=True)
        api.post(f"{path}/status/shutdown", forceStop=True, timeout=down or 60)
    return until_switched(api, path, running, Deadline(SECONDS + (down or 0)), noun)


def _shown(status: Mapping[str, Any]) -> str:
    state = ha_state(status)
    return f"{status['status']}, in the HA state {state}" if state else str(status["status"])
