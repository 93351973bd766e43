# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a guest can migrate along its replication job.

The migration runs that job, and fails with it, after a container has been shut down (PVE/LXC/Migrate.pm, PVE/QemuMigrate.pm). But
the last error may be outdated: Proxmox waits for up to 30 minutes before it repeats a job whose target was rebooting.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator

from ...api.connection import Api
from ...control.volumes import advise_freeing
from ...core.errors import ApiError
from ...core.findings import Finding, listed
from ...guest_config.values import get_number
from ...view.cluster import ClusterView
from ...view.replication import Job
from . import runs

# These do not go away by themselves
_LASTING = re.compile("No common base snapshot|missing replicate feature|unable to replicate")


class Readiness:
    """C(retry): whether failed jobs may be run again to find out."""

    def __init__(self, api: Api, *, retry: bool) -> None:
        self._api, self._retry = api, retry
        self._jobs: dict[str, list[Job]] = {}
        self._retried_nodes: set[str] = set()
        self._fresh: set[str] = set()

    def findings(self, node: str, vmid: int, target: str) -> Iterator[Finding]:
        job = self._job(node, vmid, target)
        if job and job.failures and self._retry and node not in self._retried_nodes:
            self._run_failed_jobs(node)
            job = self._job(node, vmid, target)
        if job is None:
            return
        name = f"replication job {job.id} to {target}"
        if job.leaving:
            yield Finding(
                "", f"{name} is being removed", "Run again when Proxmox has removed it", warning=not job.of_vm
            )
        elif job.failures:
            doubtful = job.id not in self._fresh and not _LASTING.search(job.error)
            hint = (
                f"The migration needs that job. Repair and enable it, then run 'pvesr schedule-now {job.id}' on {node}"
            )
            yield Finding("", f"{name} has failed: {job.error}", hint, warning=doubtful)
        elif strays := self._list_strays(node, job):
            problem = f"{name} would fail, because {target} has {listed(strays)} from before the guest's restore"
            hint = advise_freeing(ClusterView(self._api), target, strays, "If that data is no longer needed,")
            yield Finding("", problem, hint)
        elif not job.synced:
            problem = "has never succeeded, so the migration may copy whole disks"
            yield Finding("", f"{name} {problem}", warning=True, general=f"the replication job to {target} {problem}")

    def _list_strays(self, node: str, job: Job) -> list[str]:
        """Return the volumes of the target whose names a restore has used again. They share no snapshot with the new ones.

        A job that is enabled has found that out by itself.
        """
        if job.enabled:
            return []
        view, last_sync = ClusterView(self._api), get_number(job.settings, "last_sync") or 0
        restores = [task for task in view.tasks.list_all(node, vmid=job.vmid) if task.action == "restore"]
        if not any(task.has_succeeded and task.began > last_sync for task in restores):
            return []
        disks = view.guests.read_settings(view.guests.by_vmid[str(job.vmid)]).disks.values()
        # a disk that no backup has outlasts the restore, with its snapshots
        restored = {disk.volume for disk in disks if disk.holds_data and disk.replicate and disk.backup is not False}
        return sorted(restored.intersection(view.replication.find_replica_volumes(job.target, job.vmid)))

    def _job(self, node: str, vmid: int, target: str) -> Job | None:
        if node not in self._jobs:
            self._jobs[node] = ClusterView(self._api).replication.list_jobs_on(node)
        for job in self._jobs[node]:
            if (job.vmid, job.target) == (vmid, target):
                return job
        return None

    def _run_failed_jobs(self, node: str) -> None:
        """All of a node together, so that they take one round of the scheduler."""
        self._retried_nodes.add(node)
        due, view = [], ClusterView(self._api)
        for job in self._jobs.pop(node):
            if not (job.failures and job.enabled and view.nodes.is_online(job.target)):
                continue
            # without the privilege, the last error has to do
            with contextlib.suppress(ApiError):
                if not job.running:
                    runs.schedule(self._api, node, job.id)
                due.append(job)
        self._fresh |= {job.id for job in due}.difference(runs.await_turn(self._api, node, due))
