# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the backup servers say of their jobs and datastores: RV(baremetal.proxmox.pbs_info#module:health). Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ...module_utils.core.units import age, moment, size
from ...module_utils.health.capacity import FULL_PERCENT

Health = Mapping[str, Any]
DAY = 86400
# From here on, a backup may not fit, and a garbage collection needs room, too
_FAILING_PERCENT = 98
_SOON_DAYS = 30
_MOST_NAMES = 5


def _percent(store: Mapping[str, Any]) -> float:
    used, free = store["used"] or 0, store["free"] or 0
    return 100 * used / (used + free) if used + free > 0 else 0


def problems(name: str, health: Health, offline: Collection[str], now: float) -> Iterator[str]:
    """C(offline): the datastores that the inventory has in maintenance."""
    for store in (one for one in health["datastores"] if one["name"] not in offline):
        start = f"{name}: datastore {store['name']}"
        if store["error"]:
            yield f"{start} cannot be read: {store['error']}"
        elif _percent(store) > _FAILING_PERCENT:
            yield f"{start} is full, with {size(store['free'])} left"
        if damaged := store["damaged"]:
            more = f" and {len(damaged) - _MOST_NAMES} more" if damaged[_MOST_NAMES:] else ""
            yield f"{start} has damaged backups: {', '.join(damaged[:_MOST_NAMES])}{more}"
    for job in (one for one in health["jobs"] if one["failed"] and one["scheduled"] and one["store"] not in offline):
        yield f"{name}: {job['kind']} {job['id']} has failed: {job['result']}"
    if (health["certificate_expires"] or now) < now:
        yield f"{name}: its certificate has expired"


def advice(name: str, health: Health, now: float) -> Iterator[str]:
    """What is no failure yet."""
    for store in health["datastores"]:
        start = f"{name}: datastore {store['name']}"
        if FULL_PERCENT < _percent(store) <= _FAILING_PERCENT:
            yield f"{start} is {round(_percent(store))}% full"
        if store["full_at"] and store["full_at"] < now + _SOON_DAYS * DAY:
            yield f"{start} will be full in {age(store['full_at'] - now)}"
    for job in (one for one in health["jobs"] if one["failed"] and not one["scheduled"]):
        yield f"{name}: {job['kind']} {job['id']}, which has no schedule, has failed: {job['result']}"
    if 0 <= (left := (health["certificate_expires"] or 0) - now) < _SOON_DAYS * DAY:
        yield f"{name}: its certificate expires in {int(left // DAY)} days"


def summary(name: str, health: Health, now: float) -> Iterator[str]:
    for store in (one for one in health["datastores"] if not one["error"]):
        estimate = f", full around {moment(store['full_at']).split()[0]}" if store["full_at"] else ""
        yield f"{name}: datastore {store['name']} has {size(store['free'] or 0)} free{estimate}."
    for job in health["jobs"]:
        when = f", {age(max(0, now - job['time']))} ago" if job["time"] else ""
        yield f"{name}: {job['kind']} {job['id']}: {job['result'] or 'has not run yet'}{when}."
