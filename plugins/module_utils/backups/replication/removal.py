# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Removing the jobs and replicas of a guest before the guest itself. The parameter C(purge) only drops the lines of the jobs."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from http import HTTPStatus

from ...api.connection import Api
from ...core.errors import ApiError
from ...core.findings import Finding
from ...guest_config.guest import Guest
from ...view.cluster import ClusterView
from ...view.replication import JOBS, Job
from ...view.volume_users import list_linked_clones
from . import copies, runs


@dataclass(frozen=True)
class ReplicaRemoval:
    api: Api
    guest: Guest

    def warnings(self) -> Iterator[Finding]:
        for replica in copies.list_replicas(self.api, self.guest):
            if replica.kept and replica.volumes:
                yield replica.warning(ClusterView(self.api))

    def carry_out(self) -> list[Finding]:
        """Return a warning for each replica that stays. The scheduler does the work, so that a kill leaves nothing half done."""
        if not ClusterView(self.api).replication.list_jobs(self.guest.vmid):
            return []
        runs.await_idle(self.api, self.guest.node, [int(self.guest.vmid)], self.api.patience)
        replicas = copies.list_replicas(self.api, self.guest)
        removable = [one for one in replicas if not one.kept]
        if any(list_linked_clones(ClusterView(self.api), self.guest.node, one.volumes) for one in removable):
            # Proxmox refuses to remove this template
            return []
        marked = [one.job for one in removable if self._mark(one.job)]
        runs.await_turn(self.api, self.guest.node, marked)
        runs.await_idle(self.api, self.guest.node, [int(self.guest.vmid)], self.api.patience)
        warnings = []
        for replica in replicas:
            job = replica.job
            if replica.kept and replica.volumes:
                warnings.append(replica.warning(ClusterView(self.api)))
            elif left := ClusterView(self.api).replication.find_replica_volumes(job.target, self.guest.vmid):
                warnings.append(
                    copies.staying(
                        ClusterView(self.api), job.target, left, f"it could not be removed with job {job.id}"
                    )
                )
        return warnings

    def _mark(self, job: Job) -> bool:
        """Return whether the job is now marked for removal. That takes a privilege which the guest's removal does not."""
        if job.leaving:
            return True
        try:
            self.api.delete(f"{JOBS}/{job.id}")
        except ApiError as error:
            if error.status != HTTPStatus.FORBIDDEN:
                raise
            return False
        return True
