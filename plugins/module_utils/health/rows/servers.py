# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Datastores and jobs of a backup server: RV(baremetal.proxmox.pbs_info#module:health)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ...core.units import age, size
from ..check import DAY, OFTEN, SENT_BY_PROXMOX, Consumer, Context, Fault, Faults, Rows, Severity, Unknown
from .backups import first_of
from .machine import Certificate
from .storages import is_filling

ROWS = Rows()
# The estimate moves with each backup and garbage collection
_RELIEF_DAYS = 10


@dataclass
class Datastore:
    """C(used) and C(free) are bytes. C(full_at) is the server's estimate."""

    name: str
    used: int | None
    free: int | None
    full_at: float | None
    error: str | None
    damaged: Sequence[str]
    unplugged: bool = False
    maintenance: bool = False

    @property
    def names(self) -> dict[str, str]:
        return {"datastore": self.name}

    @property
    def percent(self) -> float:
        used, free = self.used or 0, self.free or 0
        return 100 * used / (used + free) if used + free > 0 else 0


@dataclass
class Job:
    kind: str
    id: str
    scheduled: bool
    failed: bool
    result: str | None


def certificate(expires: float, now: float) -> Certificate:
    return Certificate("proxy.pem", int((expires - now) // DAY))


@ROWS.add(
    "datastore/{node}/{datastore}",
    Datastore,
    title="A datastore cannot be read, or is more than {limit}% full",
    advice="Check its mount, or free some space",
    severity=Severity.CRITICAL,
    # from here on, a backup may not fit, and a garbage collection needs room, too
    limit=98,
    rounds=OFTEN,
)
def unusable(reading: Datastore, context: Context) -> Faults:
    if reading.unplugged or reading.maintenance:
        return
    if reading.error:
        yield Fault(f"datastore {reading.name} cannot be read: {reading.error}", reading.names)
    elif reading.percent > context.check.limit:
        yield Fault(f"datastore {reading.name} is full, with {size(reading.free or 0)} left", reading.names)


@ROWS.add(
    "datastore-filling/{node}/{datastore}",
    Datastore,
    title="A datastore is above `pve_alerts_full_percent`, or will be full within {limit} days",
    advice="Prune and collect garbage, or extend it",
    severity=Severity.WARNING,
    limit=30,
    rounds=OFTEN,
)
def filling(reading: Datastore, context: Context) -> Faults:
    if reading.error or reading.percent > unusable.limit:
        yield Unknown(reading.names)
        return
    if is_filling(reading.percent, reading.names, context):
        yield Fault(f"datastore {reading.name} is {round(reading.percent)}% full", reading.names)
    days = context.check.limit
    if context.is_open(reading.names):
        days += _RELIEF_DAYS
    if reading.full_at and reading.full_at < context.now + days * DAY:
        yield Fault(f"datastore {reading.name} will be full in {age(reading.full_at - context.now)}", reading.names)


@ROWS.add(
    "datastore-damage/{node}/{datastore}",
    Datastore,
    title="A datastore has damaged backups",
    advice="Make new backups, remove these, and check the disks",
    left_out={Consumer.WATCH: "The cluster reports each backup as `damaged`"},
)
def damage(reading: Datastore, _context: Context) -> Faults:
    if reading.damaged:
        yield Fault(f"datastore {reading.name} has damaged backups: {first_of(reading.damaged, 5)}", reading.names)


@ROWS.add(
    "job/{node}/{job}",
    Job,
    title="A job or garbage collection of a backup server has failed. Only a warning if the job has no schedule",
    advice="Read the log of its task",
    left_out=SENT_BY_PROXMOX,
)
def job(reading: Job, _context: Context) -> Faults:
    subject, names = f"{reading.kind} {reading.id}", {"job": reading.id}
    if reading.failed and reading.scheduled:
        yield Fault(f"{subject} has failed: {reading.result}", names)
    elif reading.failed:
        yield Fault(f"{subject}, which has no schedule, has failed: {reading.result}", names, severity=Severity.WARNING)
