# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the scheduler of a backup server goes by, where the lists of jobs do not say it (src/bin/proxmox-backup-proxy.rs)."""

from __future__ import annotations

import json
import re
import time
from contextlib import suppress
from datetime import UTC, datetime, timedelta

from ..api.client import Client
from ..core.errors import ApiError
from ..definitions.calendar import Event, is_event
from ..machine.machine import Machine

# The scheduler runs once a minute
_CATCH_UP_SECONDS = 180
_BOOT_SECONDS = 600
_JOB_STATES = "/var/lib/proxmox-backup/jobstates"
# Written when the proxy starts, when a maintenance mode ends, and when a prune job is enabled
_WRITTEN_ON_RESUME = (
    "/run/proxmox-backup/proxy.pid",
    "/etc/proxmox-backup/datastore.cfg",
    "/etc/proxmox-backup/prune.cfg",
)


def is_catching_up(client: Client, machine: Machine | None) -> bool:
    """Return whether jobs that could not start have only just got the chance. C(machine): the server, if this runs on it."""
    now = time.time()
    if machine:
        for path in _WRITTEN_ON_RESUME:
            with suppress(OSError):
                if abs(now - machine.path(path).stat().st_mtime) < _CATCH_UP_SECONDS:
                    return True
    # a token may lack the privilege
    with suppress(ApiError):
        if client.get("/nodes/localhost/status")["uptime"] < _BOOT_SECONDS:
            return True
    since = int(now) - _CATCH_UP_SECONDS
    return bool(client.get("/nodes/localhost/tasks", typefilter="mount-device", since=since, limit=1))


def collection_scheduled_at(machine: Machine, store: str) -> int | None:
    """Return when a garbage collection got its schedule, if it has not run since (src/server/jobstate.rs)."""
    try:
        state = json.loads(machine.read(f"{_JOB_STATES}/garbage_collection-{store}.json") or "{}")
    except ValueError:
        return None
    scheduled_at: int | None = state.get("created", {}).get("time") or state.get("finished", {}).get("updated")
    return scheduled_at


def next_event(schedule: str, after: int) -> int | None:
    """Return the first time of a schedule within a year, in this machine's time zone. None if the schedule names a year."""
    if not is_event(schedule) or re.search(r"\d{4}", schedule):
        return None
    event = Event.read(schedule)
    zone = UTC if schedule.strip().endswith("UTC") else None
    first_day = datetime.fromtimestamp(after, zone).date()
    for days in range(367):
        for moment in event.on(first_day + timedelta(days)):
            seconds = int(moment.replace(tzinfo=zone).timestamp())
            if seconds > after:
                return seconds
    return None
