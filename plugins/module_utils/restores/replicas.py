# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replication during a restore: the jobs pause, and the old replicas are deleted once the guest has its new volumes."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field

from ..api.connection import Api
from ..core.errors import ProxmoxError
from ..core.findings import Finding, listed
from ..resources.backups.catalog import reason
from ..resources.backups.saved import Saved
from ..resources.guests import located
from ..resources.replication import copies, runs
from .journal import Entry
from .space import Layout


@dataclass
class OldReplicas:
    """C(doomed): by node, the volumes that the restore deletes. C(warnings) name those that stay."""

    doomed: dict[str, list[str]] = field(default_factory=dict)
    warnings: list[Finding] = field(default_factory=list)

    @classmethod
    def of_guest(cls, api: Api, node: str, vmid: int, old: Saved, layout: Layout) -> OldReplicas:
        """A disk of a VM that is not in the backup survives, and so does its replica."""
        replaced = [volume for slot, volume in copies.replicated(old).items() if slot in layout.placed]
        found = cls()
        for replica in copies.survey(api, node, runs.of_guest(api, node, vmid), replaced):
            if not replica.volumes:
                continue
            if replica.kept:
                found.warnings.append(replica.warning())
            else:
                found.doomed[replica.job.target] = replica.volumes
        return found

    @classmethod
    def of_lost_guest(cls, api: Api, node: str, vmid: int, *, may_replace: bool) -> OldReplicas:
        """The jobs and volumes of a guest outlive its configuration."""
        found, pools = cls(), copies.Pools(api)
        for target in sorted({job.target for job in runs.configured(api, vmid)} - {node}):
            volumes = pools.all_volumes(target, vmid)
            if volumes and may_replace:
                found.doomed[target] = volumes
            elif volumes:
                found.warnings.append(copies.staying(target, volumes, "it may be newer than the backup"))
        return found


def failing_jobs(api: Api, vmid: int, saved: Saved, layout: Layout) -> Iterable[Finding]:
    """Warn of volumes that are restored to a storage from which they cannot be replicated."""
    places = {**layout.placed, **layout.moves}
    storages = {slot: places[slot] for slot in copies.replicated(saved) if slot in places}
    return copies.Pools(api).unfit(runs.configured(api, vmid), storages)


def survivors(api: Api, entry: Entry, local: Collection[str]) -> list[str]:
    """Return where the old data is after a failed restore. C(local): the volumes that are left on the guest's node."""
    places, pools = {entry.node: local}, copies.Pools(api)
    for job in runs.configured(api, entry.vmid):
        places[job.target] = pools.all_volumes(job.target, entry.vmid)
    return [f"{listed(volumes)} on {node}" for node, volumes in places.items() if volumes]


def renew(api: Api, entry: Entry) -> list[str]:
    """Delete the old replicas of a restored guest, and have its jobs run. Return warnings, so that the guest still starts."""
    if not (entry.replicas or entry.paused):
        return []
    warnings: list[str] = []
    # after a failover, a replica is the guest's own volume
    if located.guests(api).get(str(entry.vmid), {}).get("node") == entry.node:
        for job in runs.of_guest(api, entry.node, entry.vmid):
            warnings += _renew_one(api, entry, job)
    runs.resume(api, entry.paused)
    return warnings


def _renew_one(api: Api, entry: Entry, job: runs.Job) -> Iterator[str]:
    if job.enabled and job.synced and not job.failures:
        # after a killed run, somebody else has put it back to work
        return
    for volume in entry.replicas.get(job.target, ()):
        try:
            copies.delete(api, job.target, volume)
        except ProxmoxError as error:
            yield f"{copies.staying(job.target, [volume], f'deleting it has failed: {reason(error)}')}."
    if job.id in entry.paused and not job.running:
        runs.schedule(api, entry.node, job.id)
