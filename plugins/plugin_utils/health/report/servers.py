# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the backup servers say of their jobs and datastores: RV(baremetal.proxmox.pbs_info#module:health). Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ....module_utils.core.units import age, moment, size
from ....module_utils.health.backup_server import jobs_that_count
from ....module_utils.health.check import typed
from ....module_utils.health.rows.servers import Datastore, Job, ServerJobConflict, certificate

Health = Mapping[str, Any]


def machine_name(host: str, health: Health) -> str:
    """Return what the IDs of problems call a backup server."""
    return str(health.get("machine", {}).get("hostname") or host.partition(".")[0])


def readings(health: Health, offline: Collection[str], now: float) -> Iterator[object]:
    """Yield those for the table of health. C(offline): the datastores that the inventory has in maintenance."""
    for store in health["datastores"]:
        if store["name"] not in offline:
            yield typed(Datastore, store)
    for job in jobs_that_count(health["jobs"], health["datastores"], offline):
        yield typed(Job, job)
    for conflict in health.get("conflicts", ()):
        yield typed(ServerJobConflict, conflict)
    if health["certificate_expires"]:
        yield certificate(health["certificate_expires"], now)


def summary(name: str, health: Health, now: float) -> Iterator[str]:
    for store in (one for one in health["datastores"] if not one["error"]):
        estimate = f", full around {moment(store['full_at']).split()[0]}" if store["full_at"] else ""
        yield f"{name}: datastore {store['name']} has {size(store['free'] or 0)} free{estimate}."
    for store in health["datastores"]:
        if store.get("maintenance"):
            yield f"{name}: datastore {store['name']} is in maintenance."
        elif store.get("unplugged"):
            yield f"{name}: removable datastore {store['name']} is not mounted."
    for job in health["jobs"]:
        if job.get("running_since"):
            yield f"{name}: {job['kind']} {job['id']}: running for {age(now - job['running_since'])}."
            continue
        when = f", {age(max(0, now - job['time']))} ago" if job["time"] else ""
        yield f"{name}: {job['kind']} {job['id']}: {job['result'] or 'has not run yet'}{when}."
