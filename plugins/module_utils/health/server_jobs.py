# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The jobs of a backup server and their last runs (src/api2/admin). Nothing here reads the backups or chunks of a datastore."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from typing import Any

from ..api.client import Client
from ..machine.machine import Machine
from . import server_scheduler, server_task_logs
from .rows.servers import LATE_SECONDS, SHORTEST_SILENCE, Job

Row = dict[str, Any]
# A job, a datastore or a task, as the API lists it
Listed = Mapping[str, Any]
_KINDS = {"gc": "garbage collection", "prune": "prune job", "verify": "verification job", "sync": "sync job"}
_TASKS = "/nodes/localhost/tasks"


def read(client: Client) -> list[Row]:
    """Return C(jobs) of RV(baremetal.proxmox.pbs_info#module:health)."""
    machine = Machine() if client.runs_on("localhost") else None
    stores = {store["store"]: store for store in client.get("/admin/datastore")}
    jobs = [_collection(client, machine, listed) for listed in _list_collections(client, stores)]
    # the server lists them in random order
    jobs.sort(key=lambda job: job.store)
    for job_type in ("prune", "verify", "sync"):
        jobs += [_job(client, job_type, listed) for listed in _list_jobs(client, job_type)]
    for job in jobs:
        store = stores.get(job.store, {})
        job.maintenance = bool(store.get("maintenance"))
        job.unplugged = store.get("mount-status") == "notmounted"
        _add_progress(client, job)
    late_jobs = [job for job in jobs if _is_late(job)]
    if late_jobs and server_scheduler.is_catching_up(client, machine):
        for job in late_jobs:
            job.catching_up = True
    return [asdict(job) for job in jobs]


def _list_collections(client: Client, stores: Mapping[str, Listed]) -> Iterator[Listed]:
    collections = client.get("/admin/gc")
    yield from collections
    # That list omits a datastore that cannot be opened, whose chunks would then no longer seem to be missing
    omitted = stores.keys() - {collection["store"] for collection in collections}
    if omitted:
        for settings in client.get("/config/datastore"):
            if settings["name"] in omitted:
                yield {"store": settings["name"], "schedule": settings.get("gc-schedule")}


def _list_jobs(client: Client, job_type: str) -> list[Listed]:
    options = {}
    if job_type == "sync" and client.version >= (3, 3):
        options["sync-direction"] = "all"
    return list(client.get(f"/admin/{job_type}", **options))


def _parse(job_type: str, listed: Listed) -> Job:
    result = listed.get("last-run-state")
    return Job(
        kind=_KINDS[job_type],
        type=job_type,
        id=listed.get("id") or listed["store"],
        store=listed["store"],
        scheduled=bool(listed.get("schedule")) and not listed.get("disable"),
        result=result,
        failed=result is not None and not _has_completed(result),
        time=listed.get("last-run-endtime"),
        task=listed.get("last-run-upid"),
        next_run=listed.get("next-run"),
    )


def _has_completed(result: str | None) -> bool:
    return result is not None and (result == "OK" or result.startswith("WARNINGS"))


def _job(client: Client, job_type: str, listed: Listed) -> Job:
    job = _parse(job_type, listed)
    if job.task and job.result is None:
        job.running_task = job.task
        job.task = None
    if job.task and job.has_warnings and job_type == "prune":
        warnings = server_task_logs.read_warnings(client, job.task)
        job.warning = warnings.first_other if warnings else None
    return job


def _collection(client: Client, machine: Machine | None, listed: Listed) -> Job:
    """Return a garbage collection. Its C(upid) in /admin/gc is the last complete run, even if a later run has failed."""
    # there is no result while a collection runs, or before the first one completes
    has_result = listed.get("last-run-state") is not None
    last_run: Row = {}
    running_task = None
    if not has_result:
        last_run, running_task = _collection_tasks(client, listed["store"])
    job = _parse("gc", {**listed, **last_run})
    job.running_task = running_task
    if has_result and not job.failed:
        job.task = listed.get("upid")
    complete_task = listed.get("upid") if job.failed else job.task
    if complete_task and job.result != "OK":
        _add_collection_warnings(client, job, complete_task)
    if machine and job.scheduled:
        # The server counts from the last result, or else from now. Its scheduler counts from a change of the schedule.
        start = server_scheduler.collection_scheduled_at(machine, job.store)
        if start is None and not has_result:
            start = job.time
        if start is not None:
            job.next_run = server_scheduler.next_event(listed["schedule"], start)
    return job


def _collection_tasks(client: Client, store: str) -> tuple[Row, str | None]:
    """Return the last garbage collection that has ended, with the keys of a job, and the UPID of a running one."""
    running_task = None
    for task in client.get(_TASKS, typefilter="garbage_collection", store=store, limit=2):
        if task.get("status"):
            last_run = {
                "last-run-state": task["status"],
                "last-run-endtime": task.get("endtime"),
                "last-run-upid": task.get("upid"),
            }
            return last_run, running_task
        running_task = task.get("upid")
    return {}, running_task


def _add_collection_warnings(client: Client, job: Job, upid: str) -> None:
    warnings = server_task_logs.read_warnings(client, upid)
    if warnings is None:
        return
    job.missing_chunks = warnings.missing_chunks
    job.damaged = warnings.damaged
    if job.has_warnings:
        job.warning = warnings.first_other


def _add_progress(client: Client, job: Job) -> None:
    if not job.running_task:
        return
    # UPID:node:pid:pstart:task:starttime:type:id:user:
    job.running_since = int(job.running_task.split(":")[5], 16)
    if job.scheduled and time.time() - job.running_since > SHORTEST_SILENCE:
        job.silent_since = server_task_logs.last_entry_time(client, job.running_task) or job.running_since
        job.first_sync = job.type == "sync" and not _has_synced(client, job)


def _has_synced(client: Client, job: Job) -> bool:
    for task in client.get(_TASKS, typefilter="syncjob", store=job.store, until=job.running_since, limit=1000):
        if task["worker_id"].endswith(f":{job.id}") and _has_completed(task.get("status")):
            return True
    return False


def _is_late(job: Job) -> bool:
    return job.can_start and job.next_run is not None and time.time() - job.next_run > LATE_SECONDS
