# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replication jobs, the replicas that they have left, and the guests that a recovery holds.

When a guest moves to the target of one of its jobs, Proxmox points that job at the node that the guest has left: at once after a
migration, and with the next run of the scheduler after a failover (PVE/ReplicationConfig.pm, PVE/ReplicationState.pm).
"""

from __future__ import annotations

import contextlib
from dataclasses import dataclass, field
from functools import cached_property

from ..core.errors import ApiError, ConnectionLost
from ..guest_config import storage_types
from ..guest_config.devices import CLOUD_INIT_VOLUME
from ..guest_config.guest import Guest
from ..guest_config.values import get_number, get_switch, get_text
from ..guest_config.volume_id import VolumeId
from ..lease.losses import LOSSES, State
from .answers import Answers, Row
from .guests import Guests
from .nodes import Nodes
from .storages import Storages

JOBS = "/cluster/replication"


@dataclass(frozen=True)
class Job:
    """C(synced): a run has succeeded. C(failures): failed runs in a row. C(leaving): it is marked for removal.

    Only the node of its guest tells this state. C(settings): its whole row.
    """

    id: str
    vmid: int
    of_vm: bool
    source: str
    target: str
    enabled: bool
    leaving: bool
    running: bool
    synced: bool
    failures: int
    error: str
    settings: Row = field(compare=False)

    @classmethod
    def of(cls, row: Row) -> Job:
        return cls(
            id=get_text(row, "id"),
            vmid=int(guest_of(get_text(row, "id"))),
            of_vm=row.get("vmtype") == "qemu",
            source=get_text(row, "source"),
            target=get_text(row, "target"),
            enabled=not get_switch(row, "disable"),
            leaving=bool(row.get("remove_job")),
            running=bool(row.get("pid")),
            synced=bool(row.get("last_sync")),
            failures=get_number(row, "fail_count") or 0,
            error=get_text(row, "error").partition("\n")[0],
            settings=row,
        )


def guest_of(job: str) -> str:
    """Return the VMID in the ID of a job."""
    return job.partition("-")[0]


class Replication:
    def __init__(self, answers: Answers, nodes: Nodes, storages: Storages, guests: Guests) -> None:
        self._answers = answers
        self._nodes = nodes
        self._storages = storages
        self._guests = guests

    @cached_property
    def jobs(self) -> list[Job]:
        return list(map(Job.of, self._answers.read_rows(JOBS)))

    def list_jobs(self, vmid: int | str) -> list[Job]:
        """Return the jobs of a VMID without their state. The guest need not exist."""
        return [job for job in self.jobs if job.vmid == int(vmid)]

    def list_jobs_on(self, node: str) -> list[Job]:
        """Return the jobs of a node's guests with their state. Reading that takes a lock of the cluster."""
        return list(map(Job.of, self._answers.read_rows(f"/nodes/{node}/replication")))

    def list_job_states(self, node: str, vmid: int | str) -> list[Job]:
        if not self.list_jobs(vmid):
            return []
        return [job for job in self.list_jobs_on(node) if job.vmid == int(vmid)]

    def list_job_targets(self, vmid: int | str) -> list[str]:
        return sorted({job.target for job in self.list_jobs(vmid)})

    def predict_target(self, job: Job) -> str:
        """Return the node to which the scheduler will replicate."""
        guest = self._guests.by_vmid.get(str(job.vmid))
        if job.source and guest and guest.node == job.target:
            return job.source
        return job.target

    def can_hold_replicas(self, node: str, name: str) -> bool:
        storage = self._storages.get(name)
        return storage_types.replicates(storage.settings) and storage.is_enabled_on(node)

    def find_replicas(self, node: str, vmid: int | str) -> dict[str, set[str]]:
        """Return by storage the IDs of a guest's ZFS volumes. A storage that cannot be listed is left out."""
        found = {}
        for name in sorted(self._storages.by_name):
            if self._nodes.is_online(node) and self.can_hold_replicas(node, name):
                with contextlib.suppress(ApiError, ConnectionLost):
                    found[name] = {volume.id for volume in self._storages.list_volumes(node, name, vmid=vmid)}
        return found

    def find_replica_volumes(self, node: str, vmid: int | str) -> list[str]:
        return sorted(set().union(*self.find_replicas(node, vmid).values()))

    @cached_property
    def losses(self) -> State:
        """The record of unfinished recoveries, which a remote run cannot read."""
        if self._answers.is_remote:
            return State()
        return LOSSES.read(self._answers.machine)

    def list_keeping_nodes(self, vmid: str) -> list[str]:
        """Return the nodes on which a recovery keeps old volumes of a guest under their live names."""
        affected = self.losses.guests.get(vmid)
        if not (affected and affected.outdated):
            return []
        nodes = set(affected.outdated)
        if vmid in self._guests.by_vmid and self._guests.by_vmid[vmid].node in nodes:
            # HA may have put the guest back on its old volumes. The targets then have all that it wrote since.
            nodes.update(map(self.predict_target, self.list_jobs(vmid)))
        return sorted(nodes)

    def is_kept(self, node: str, volume: str) -> bool:
        """Return whether a recovery keeps this copy of a volume, because it may be newer than the one in use."""
        parsed = VolumeId.parse(volume)
        if not parsed or node not in self.list_keeping_nodes(parsed.owner) or CLOUD_INIT_VOLUME.search(volume):
            return False
        guest = self._guests.by_vmid.get(parsed.owner)
        return not (guest and guest.node == node) and not self._storages.get(parsed.storage).is_shared

    def list_held_nodes(self, vmid: str) -> list[str]:
        """Return the nodes to which HA must not move a guest, because a recovery keeps its old volumes there.

        Any job counts, because a migration also runs one that the user has disabled.
        """
        nodes = self.list_keeping_nodes(vmid)
        if nodes and self.list_jobs(vmid):
            return nodes
        return []

    def looks_held(self, guest: Guest, node: str) -> bool:
        """Without the record. After a failover, a job has never succeeded, although its target has the volumes."""
        if all(job.enabled for job in self.list_jobs(guest.vmid)):
            return False
        for job in self.list_job_states(guest.node, guest.vmid):
            if job.target == node and not (job.enabled or job.synced):
                return bool(self.find_replica_volumes(node, guest.vmid))
        return False
