# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The replicas of a guest, and whether they may be deleted (PVE/Replication.pm, prepare_local_job in PVE/CLI/pvesr.pm).

Proxmox leaves them behind when it restores or removes a guest. A failover then starts the old data, and a job fails on a new
volume with the old name. A replica is only deleted while the guest's node has the original.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace

from ...api.connection import Api
from ...control import volumes
from ...core.findings import Finding, listed
from ...guest_config.devices import find_storage
from ...guest_config.guest import Guest
from ...view.cluster import ClusterView
from ...view.replication import Job
from ..gaps import in_force
from ..saved import Saved


def may_hold(view: ClusterView, node: str, volume: str) -> bool:
    """A token does not see the storages for which it has no privilege."""
    return find_storage(volume) not in view.storages.by_name or view.replication.can_hold_replicas(
        node, find_storage(volume)
    )


def warn_of_failing_jobs(view: ClusterView, jobs: Collection[Job], storages: Mapping[str, str]) -> Iterator[Finding]:
    """C(storages): where the volumes of their guest go, by slot."""
    for job in jobs:
        for slot, storage in storages.items():
            if not (
                job.leaving
                or view.storages.get(storage).is_shared
                or view.replication.can_hold_replicas(job.target, storage)
            ):
                problem = f"replication job {job.id} will fail, because {slot} goes to {storage}"
                hint = f"Choose a ZFS storage that {job.target} has too, set replicate: false, or remove the job"
                yield Finding("", problem, hint, warning=True)


def refuse_failing_jobs(view: ClusterView, jobs: Collection[Job], storages: Mapping[str, str]) -> Iterator[Finding]:
    """A disabled job, and one that the same call removes or disables, only gets the warning."""
    for job in jobs:
        is_needed = job.enabled and not _ends_in_batch(view, job)
        for finding in warn_of_failing_jobs(view, [job], storages):
            yield replace(finding, warning=not is_needed)


def _ends_in_batch(view: ClusterView, job: Job) -> bool:
    for part in view.api.forecast.parts if view.api.forecast else ():
        if part.name != "replication_job":
            continue
        for item in part.wanted:
            if item.key == job.id:
                return bool(item.absent or part.removes or item.values.get("disable"))
        return bool(part.params["state"] == "overridden")
    return False


@dataclass(frozen=True)
class Replica:
    """The volumes of a guest on the target of one job. C(kept): why they must not be deleted, if so.

    C(unique): their data exists nowhere else. C(hold): why a recovery keeps them.
    """

    job: Job
    volumes: list[str]
    kept: str = ""
    unique: bool = False
    hold: Finding | None = None

    def warning(self, view: ClusterView) -> Finding:
        return staying(view, self.job.target, self.volumes, self.kept)


def staying(view: ClusterView, node: str, replicas: Collection[str], reason: str) -> Finding:
    if hold := volumes.find_hold(view, node, replicas):
        return replace(hold, warning=True)
    risk = "Under this VMID, a failover can start its old data, and replication to that node can fail."
    hint = volumes.advise_freeing(view, node, replicas, f"{risk} If the data is no longer needed,")
    return Finding("", f"the replica {listed(replicas)} stays on {node}, because {reason}", hint, warning=True)


def replicated(guest: Saved) -> dict[str, str]:
    """Return the volume IDs by slot that a guest does not exempt from replication."""
    found = {slot: disk.location for slot, disk in guest.config.unused_disks.items()}
    for slot, disk in sorted(guest.config.disks.items()):
        if disk.storage and disk.holds_data and disk.replicate:
            found[slot] = disk.volume
    return found


def survey(api: Api, node: str, jobs: Collection[Job], originals: Collection[str]) -> Iterator[Replica]:
    """Yield the replica of these C(originals) for each job of a guest on C(node)."""
    view = ClusterView(api)
    for job in jobs:
        expected = sorted(one for one in originals if may_hold(view, job.target, one))
        there = view.replication.find_replicas(job.target, job.vmid)
        found = [one for one in expected if one in there.get(find_storage(one), ())]
        # the job would also delete those that the guest no longer has
        at_risk = sorted(set().union(*there.values()) if there else expected)
        if hold := volumes.find_hold(view, job.target, at_risk):
            yield Replica(job, at_risk, hold.problem, unique=True, hold=hold)
        elif job.target not in view.nodes.online:
            yield Replica(job, expected, "that node is offline")
        elif any(find_storage(one) not in there for one in expected):
            yield Replica(job, expected, "its storage cannot be listed")
        elif not set(found) <= set(view.replication.find_replica_volumes(node, job.vmid)):
            yield Replica(job, found, f"it may be the last copy: {node} does not have the original", unique=True)
        elif job.running and not job.failures:
            # a first run has not created all of them yet
            yield Replica(job, expected)
        elif found and not job.synced and not _has_just_begun(view, node, job):
            yield Replica(
                job, found, f"it may belong to an earlier guest: job {job.id} has never succeeded", unique=True
            )
        else:
            yield Replica(job, found)


def _has_just_begun(view: ClusterView, node: str, job: Job) -> bool:
    """Its first run may have created the volumes between the answers about the job and about its target."""
    view.api.client.forget_answers()
    for now in view.fresh().replication.list_job_states(node, job.vmid):
        if now.id == job.id:
            return bool(now.synced or (now.running and not now.failures))
    return False


def list_replicas(api: Api, guest: Guest) -> list[Replica]:
    """Return those of a guest as it is now."""
    view = ClusterView(api)
    if jobs := view.replication.list_job_states(guest.node, guest.vmid):
        return list(survey(api, guest.node, jobs, replicated(in_force(view, guest)).values()))
    return []
