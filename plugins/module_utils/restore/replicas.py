# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replication during a restore: the jobs pause, and the old replicas are deleted once the guest has its new volumes."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field, replace

from ..api.connection import Api
from ..backups.catalog import reason
from ..backups.replication import copies, runs
from ..backups.replication.copies import warn_of_failing_jobs
from ..backups.saved import Saved
from ..control.volumes import advise, find_hold, free
from ..core.errors import ProxmoxError
from ..core.findings import Finding, listed
from ..view.cluster import ClusterView
from ..view.replication import Job
from .journal import Entry
from .space import Layout


@dataclass
class OldReplicas:
    """C(doomed): by node, the volumes that the restore deletes. C(warnings) name those that stay.

    C(halted): jobs that stay disabled, because a run deletes each replica that the guest does not use, even a last copy.
    """

    doomed: dict[str, list[str]] = field(default_factory=dict)
    warnings: list[Finding] = field(default_factory=list)
    halted: list[str] = field(default_factory=list)

    def add(self, view: ClusterView, replica: copies.Replica) -> None:
        job = replica.job
        if not replica.volumes:
            return
        if replica.kept:
            self.warnings.append(replica.warning(view))
        else:
            self.doomed[job.target] = replica.volumes
        if replica.unique:
            self.halted.append(job.id)
        if replica.unique or not job.enabled:
            problem = f"replication job {job.id} is left disabled, so {job.target} does not get the restored data"
            hint = f"When no old data there is needed any more, run 'pvesr enable {job.id}'"
            self.warnings.append(Finding("", problem, advise(view, job.target, replica.volumes, hint), warning=True))

    @classmethod
    def of_guest(
        cls, api: Api, node: str, vmid: int, old: Saved, layout: Layout, paused: Collection[str] = ()
    ) -> OldReplicas:
        """A disk of a VM that is not in the backup survives, and so does its replica. C(paused): by this restore."""
        replaced = [volume for slot, volume in copies.replicated(old).items() if slot in layout.placed]
        found, view = cls(), ClusterView(api)
        jobs = [
            replace(job, enabled=job.enabled or job.id in paused)
            for job in view.replication.list_job_states(node, vmid)
        ]
        for replica in copies.survey(api, node, jobs, replaced):
            found.add(view, replica)
        return found

    @classmethod
    def of_lost_guest(cls, api: Api, node: str, vmid: int, saved: Saved, *, may_replace: bool) -> OldReplicas:
        """The jobs and volumes of a guest outlive its configuration."""
        found, view = cls(), ClusterView(api)
        backed_up = [one.source for one in saved.volumes if one.held]
        for job in view.replication.list_jobs(vmid):
            if job.target == node:
                continue
            volumes = view.replication.find_replica_volumes(job.target, vmid)
            if job.target not in view.nodes.online:
                found.add(view, copies.Replica(job, backed_up, "that node is offline", unique=True))
            elif may_replace and set(volumes) <= set(backed_up) and not find_hold(view, job.target, volumes):
                found.add(view, copies.Replica(job, volumes))
            else:
                found.add(view, copies.Replica(job, volumes, "it may have data that the backup lacks", unique=True))
        return found


def failing_jobs(view: ClusterView, vmid: int, saved: Saved, layout: Layout) -> Iterable[Finding]:
    """Warn of volumes that are restored to a storage from which they cannot be replicated."""
    places = {**layout.placed, **layout.moves}
    storages = {slot: places[slot] for slot in copies.replicated(saved) if slot in places}
    return warn_of_failing_jobs(view, view.replication.list_jobs(vmid), storages)


def survivors(api: Api, entry: Entry, local: Collection[str]) -> list[str]:
    """Return where the old data is after a failed restore. C(local): the volumes that are left on the guest's node."""
    places, view = {entry.node: local}, ClusterView(api)
    for job in view.replication.list_jobs(entry.vmid):
        places[job.target] = view.replication.find_replica_volumes(job.target, entry.vmid)
    return [f"{listed(volumes)} on {node}" for node, volumes in places.items() if volumes]


def renew(api: Api, entry: Entry) -> list[str]:
    """Delete the old replicas of a restored guest, and have its jobs run. Return warnings, so that the guest still starts."""
    if not (entry.replicas or entry.paused):
        return []
    warnings: list[str] = []
    # after a failover, a replica is the guest's own volume
    view = ClusterView(api)
    if view.guests.by_vmid.get(str(entry.vmid), entry.guest.on("")).node == entry.node:
        for job in view.replication.list_job_states(entry.node, entry.vmid):
            warnings += _renew_one(api, entry, job)
    runs.resume(api, entry.paused)
    return warnings


def _renew_one(api: Api, entry: Entry, job: Job) -> Iterator[str]:
    if job.enabled and job.synced and not job.failures:
        # after a killed run, somebody else has put it back to work
        return
    for volume in entry.replicas.get(job.target, ()):
        try:
            free(api, job.target, volume)
        except ProxmoxError as error:
            cause = f"deleting it has failed: {reason(error)}"
            yield f"{copies.staying(ClusterView(api), job.target, [volume], cause)}."
    if job.id in entry.paused and not job.running:
        try:
            runs.schedule(api, entry.node, job.id)
        except ProxmoxError as error:
            yield f"Guest {entry.vmid} has no replica on {job.target} until job {job.id} runs: {reason(error)}."
