# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replicas that would not serve for a failover."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass

from ..check import HOURLY, Context, Fault, Faults, Quiet, Rows, Severity, Unknown

ROWS = Rows()


@dataclass
class MissingReplica:
    """C(volumes): those that the C(target) lacks, or None if that cannot be judged now."""

    job: str
    title: str
    target: str
    volumes: Sequence[str] | None


@dataclass
class StaleReplica:
    """C(last_sync): 0 if no run has succeeded. C(reason): why the job does not run."""

    job: str
    title: str
    target: str
    last_sync: int
    reason: str


@ROWS.add(
    "replica/{job}",
    MissingReplica,
    title="The target of a replication job lacks a volume of the guest",
    advice="Run 'pvesr schedule-now JOB' on the guest's node, and check 'pvesr status'",
    severity=Severity.WARNING,
    rounds=HOURLY,
    quiet=Quiet.RUN,
    explained_by=["replication/{job}"],
)
def missing(reading: MissingReplica, _context: Context) -> Faults:
    if reading.volumes is None:
        yield Unknown({"job": reading.job})
        return
    text = f"{reading.target} has no replica of {', '.join(reading.volumes)}, so {reading.title} cannot fail over to it"
    yield Fault(text, {"job": reading.job}, f"Run 'pvesr schedule-now {reading.job}', and check 'pvesr status'")


@ROWS.add(
    "stale-replica/{job}",
    StaleReplica,
    title="A replication job is disabled, has no next run, or is an hour overdue",
    advice="Enable the job, or check its schedule and 'journalctl -u pvescheduler'",
    severity=Severity.WARNING,
    rounds=HOURLY,
    quiet=Quiet.RUN,
)
def stale(reading: StaleReplica, context: Context) -> Faults:
    state = f"it has never copied {reading.title} to {reading.target}"
    if reading.last_sync:
        date = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(reading.last_sync))
        state = f"the replica of {reading.title} on {reading.target} is from {date}"
    text = f"replication job {reading.job} {reading.reason}, and {state}"
    yield Fault(text, {"job": reading.job}, context.check.advice)
