# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Removing the jobs and replicas of a guest before the guest itself. The parameter C(purge) only drops the lines of the jobs."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus

from ...api.connection import Api
from ...core.errors import ApiError
from ...core.findings import Finding
from ...guests.cluster_view import ClusterView, read_listing
from ...guests.lazy import LazyLookup
from ...guests.volume_users import list_linked_clones
from ..backups import gaps
from . import copies, runs
from .job_state import Job


@dataclass(frozen=True)
class ReplicaRemoval:
    api: Api
    node: str
    kind: str
    vmid: int

    def _replicas(self) -> list[copies.Replica]:
        jobs = runs.of_guest(self.api, self.node, self.vmid)
        if not jobs:
            return []
        volumes = copies.replicated(gaps.in_force(self.api, self.kind, self.node, self.vmid))
        return list(copies.survey(self.api, self.node, jobs, volumes.values()))

    def warnings(self) -> Iterator[Finding]:
        for replica in self._replicas():
            if replica.kept and replica.volumes:
                yield replica.warning()

    def carry_out(self) -> list[Finding]:
        """Return a warning for each replica that stays. The scheduler does the work, so that a kill leaves nothing half done."""
        if not runs.configured(self.api, self.vmid):
            return []
        runs.await_idle(self.api, self.node, [self.vmid], self.api.patience)
        replicas = self._replicas()
        pools = copies.Pools(self.api)
        removable = [one for one in replicas if not one.kept]
        view = ClusterView(listings=LazyLookup(partial(read_listing, self.api)))
        if any(list_linked_clones(view, self.node, one.volumes) for one in removable):
            # Proxmox refuses to remove this template
            return []
        marked = [one.job for one in removable if self._mark(one.job)]
        runs.await_turn(self.api, self.node, marked)
        runs.await_idle(self.api, self.node, [self.vmid], self.api.patience)
        warnings = []
        for replica in replicas:
            job = replica.job
            if replica.kept and replica.volumes:
                warnings.append(replica.warning())
            elif left := pools.all_volumes(job.target, self.vmid):
                warnings.append(copies.staying(job.target, left, f"it could not be removed with job {job.id}"))
        return warnings

    def _mark(self, job: Job) -> bool:
        """Return whether the job is now marked for removal. That takes a privilege which the guest's removal does not."""
        if job.leaving:
            return True
        try:
            self.api.delete(f"{runs.PATH}/{job.id}")
        except ApiError as error:
            if error.status != HTTPStatus.FORBIDDEN:
                raise
            return False
        return True
