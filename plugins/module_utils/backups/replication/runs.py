# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The runs of replication jobs: their state, waiting for them, and pausing them (PVE/API2/Replication.pm).

Once a minute, the scheduler of a node runs the due jobs of its guests, one after another. A run has the migration lock of its
guest, and holds ZFS snapshots. Restores and removals ignore that lock, and then fail halfway.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Collection
from typing import TypeVar

from ...api.connection import Api
from ...core.errors import ApiError, ProxmoxError, TaskError, Timeout
from ...core.findings import listed
from ...core.wait import Deadline, repeat
from ...view.cluster import ClusterView
from ...view.replication import JOBS, Job

_Result = TypeVar("_Result")

# An idle scheduler that has missed two of its rounds is not working
_IDLE_SECONDS = 150
_INTERVAL = 2
_LOCKED_OUT = re.compile(r"/pve-migrate-\d+' - got timeout|Failed to obtain guest migration lock")
_ATTEMPTS = 3


def await_idle(api: Api, node: str, vmids: Collection[int], seconds: float) -> None:
    """Wait until no job of these guests is running."""

    def idle() -> tuple[bool, str]:
        running = [
            job.id for job in ClusterView(api).replication.list_jobs_on(node) if job.vmid in vmids and job.running
        ]
        return not running, f"job {listed(running)} is running"

    if any(job.vmid in vmids for job in ClusterView(api).replication.jobs):
        Deadline(seconds).until("the replication to finish", idle, interval=_INTERVAL)


def between_runs(api: Api, node: str, vmid: int, run_task: Callable[[], _Result]) -> _Result:
    """Repeat a migration, rollback or snapshot removal that a job has locked out. They take the lock before any change."""

    def has_waited_for_job(error: ProxmoxError) -> bool:
        if not (isinstance(error, TaskError) and _LOCKED_OUT.search(error.exitstatus)):
            return False
        await_idle(api, node, [vmid], api.patience)
        return True

    return repeat(run_task, _ATTEMPTS, has_waited_for_job)


def await_turn(api: Api, node: str, due: Collection[Job]) -> list[str]:
    """Wait until each of these failed or marked jobs has run once more. Return the IDs of those that have not."""
    failures = {job.id: job.failures for job in due}
    waiting = list(failures)
    idle = Deadline(_IDLE_SECONDS)

    def had_turn() -> tuple[bool, None]:
        nonlocal idle, waiting
        jobs = ClusterView(api).replication.list_jobs_on(node)
        if any(job.running for job in jobs):
            idle = Deadline(_IDLE_SECONDS)
        waiting = [job.id for job in jobs if failures.get(job.id) == job.failures]
        return not (waiting and idle.left), None

    with contextlib.suppress(Timeout):
        Deadline(api.patience).until("the scheduler", had_turn, interval=_INTERVAL)
    return waiting


def schedule(api: Api, node: str, job_id: str) -> None:
    """Have a job run in the next round. Proxmox refuses that while any job of the guest is running."""
    api.post(f"/nodes/{node}/replication/{job_id}/schedule_now")


def catch_up(api: Api, node: str, vmid: int) -> list[str]:
    """Schedule the jobs of a guest whose volumes have changed, because a failover would start the old ones. Return warnings."""
    warnings = []
    for job in ClusterView(api).replication.list_jobs(vmid):
        if job.leaving:
            continue
        outdated = f"The replica of guest {vmid} on {job.target} is outdated until job {job.id} runs"
        if not job.enabled:
            warnings.append(f"{outdated}, and that job is disabled.")
            continue
        try:
            await_idle(api, node, [vmid], api.patience)
            schedule(api, node, job.id)
        except (ApiError, Timeout) as error:
            warnings.append(f"{outdated}. It could not be scheduled: {error.message}.")
    return warnings


def pause(api: Api, job_ids: Collection[str]) -> None:
    """A run that has begun goes on."""
    for job_id in job_ids:
        api.put(f"{JOBS}/{job_id}", disable=True)


def resume(api: Api, job_ids: Collection[str]) -> None:
    """Enable those of the jobs that still exist."""
    if not job_ids:
        return
    for job in ClusterView(api).replication.jobs:
        if job.id in job_ids and not job.enabled:
            api.put(f"{JOBS}/{job.id}", delete="disable")
