# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waits for one guest that the HA manager moves, starts or stops (PVE/HA/Manager.pm, PVE/HA/LRM.pm).

A configuration reaches its new node some rounds before the manager knows. Until then, its rules count the guest on both nodes, it
drops requests for it, and a container is off. It may also move a guest before it starts it, so each wait returns the guest.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable

from ..api.connection import Api
from ..core.errors import ApiError, ProxmoxError, Timeout
from ..core.wait import Deadline
from ..guest_config.guest import Guest
from ..view.cluster import ClusterView
from ..view.guests import GuestStatus
from ..view.ha import QUEUED, UNSETTLED

ERROR_HINT = "See its task log, and 'Error Recovery' in the manual of the HA manager."
# for a guest to start or stop, besides its own time limit
SECONDS = 120


def follow(api: Api, guest: Guest) -> tuple[Guest, GuestStatus]:
    """Return where a guest is now, and its status."""
    view = ClusterView(api)
    try:
        return guest, view.guests.read_status(guest)
    except ApiError:
        listed = view.guests.by_vmid.get(guest.vmid, guest)
        if listed.path == guest.path:
            raise
    return follow(api, listed)


def _until(api: Api, guest: Guest, deadline: Deadline, what: str, is_reached: Callable[[GuestStatus], bool]) -> Guest:
    def probe() -> tuple[bool, str]:
        nonlocal guest
        guest, status = follow(api, guest)
        return is_reached(status), str(status)

    deadline.until(what, probe, interval=1)
    return guest


def until_settled(api: Api, guest: Guest, deadline: Deadline, *, started: bool = False) -> Guest:
    """C(started): also wait until it runs, if the manager wants that."""

    def is_settled(status: GuestStatus) -> bool:
        is_starting = started and status.ha_state == "started" and not status.has_process
        return status.ha_state not in UNSETTLED and not is_starting

    return _until(api, guest, deadline, "the HA manager to finish with the guest", is_settled)


def until_receptive(api: Api, guest: Guest, deadline: Deadline) -> Guest:
    """The manager also forgets a request for a resource that is new to it, or frozen."""
    what = "the HA manager to take requests for the guest"
    try:
        guest = _until(
            api, guest, deadline.within(SECONDS), what, lambda status: status.ha_state not in (QUEUED, "freeze")
        )
    except Timeout as error:
        error.hint = "It may be disarmed or not running. See 'ha-manager status'."
        raise
    return until_settled(api, guest, deadline)


def until_started_by_ha(api: Api, guest: Guest, deadline: Deadline) -> Guest:
    """If its LRM does not work, it stays off. Without an armed manager, a new resource stays queued."""
    with contextlib.suppress(Timeout):
        status = ClusterView(api).ha.find_status()
        if status is None or (status.has_manager and not status.is_disarmed):
            guest = until_receptive(api, guest, deadline)
        guest = until_settled(api, guest, deadline, started=True)
    return guest


def until_switched(api: Api, guest: Guest, seconds: int = 0, *, is_on: bool) -> Guest:
    """For a guest in the HA manager, the task of a start or shutdown only passes the request on."""
    verb, goal = ("start", "running") if is_on else ("stop", "stopped")

    def is_switched(status: GuestStatus) -> bool:
        if status.has_process != is_on and status.ha_state == "error":
            raise ProxmoxError(f"the HA manager has failed to {verb} the {guest.kind.noun}.", hint=ERROR_HINT)
        return status.has_process == is_on and status.ha_state not in UNSETTLED

    return _until(api, guest, Deadline(SECONDS + seconds), f"the {guest.kind.noun} to be {goal}", is_switched)
