# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts, stops and restarts a guest. Each function returns the guest afterwards, because HA may start it on another node."""

from __future__ import annotations

from ....api.connection import Api
from ....core.wait import Deadline
from ....guests.guest import Guest
from .. import settling
from ..planning.plan import GuestPlan


def start_guest(api: Api, guest: Guest) -> Guest:
    return Guest.from_path(settling.switch(api, guest.path, True, None, guest.kind.noun))


def stop_guest(api: Api, guest: Guest, seconds: int | None) -> Guest:
    return Guest.from_path(settling.switch(api, guest.path, False, seconds, guest.kind.noun))


def apply_power_state(api: Api, plan: GuestPlan, *, is_outdated: bool) -> Guest:
    """C(is_outdated): the guest needs a restart for a change that Proxmox does not list as pending."""
    guest, seconds = plan.guest, plan.after.startup.down
    if plan.to_set.running is not None:
        return Guest.from_path(settling.switch(api, guest.path, plan.to_set.running, seconds, guest.kind.noun))
    may_restart = plan.existing and plan.existing.running and plan.wanted.restart
    if not may_restart or not (is_outdated or _has_pending_changes(api, guest)):
        return guest
    api.post(f"{guest.path}/status/reboot", timeout=seconds)
    # the task of a VM ends when it is off, before qmeventd starts it again
    return Guest.from_path(settling.until_switched(api, guest.path, True, Deadline(settling.SECONDS), guest.kind.noun))


def _has_pending_changes(api: Api, guest: Guest) -> bool:
    return any("pending" in row or row.get("delete") for row in api.get(f"{guest.path}/pending"))
