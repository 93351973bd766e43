# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The replicas of a guest, and whether they may be deleted (PVE/Replication.pm, prepare_local_job in PVE/CLI/pvesr.pm).

Proxmox leaves them behind when it restores or removes a guest. A failover then starts the old data, and a job fails on a new
volume with the old name. A replica is only deleted while the guest's node has the original.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ...api.connection import Api
from ...core.errors import ApiError, ConnectionLost
from ...core.findings import Finding, listed
from ...core.kinds import read_bool
from ...guests import storage_types
from ..backups.saved import Saved
from .job_state import Job


class Pools:
    """The storages that can hold replicas."""

    def __init__(self, api: Api) -> None:
        self._api = api

    @cached_property
    def _storages(self) -> dict[str, Mapping[str, Any]]:
        return {str(row["storage"]): row for row in self._api.get("/storage")}

    @cached_property
    def online(self) -> set[str]:
        return {str(row["node"]) for row in self._api.get("/nodes") if row["status"] != "offline"}

    def on(self, node: str) -> list[str]:
        found = []
        for name, row in sorted(self._storages.items()):
            nodes = str(row.get("nodes") or node).split(",")
            if storage_types.replicates(row) and node in nodes and not read_bool(row.get("disable", 0)):
                found.append(name)
        return found

    def may_hold(self, node: str, volume: str) -> bool:
        """A token does not see the storages for which it has no privilege."""
        return _storage(volume) not in self._storages or _storage(volume) in self.on(node)

    def volumes(self, node: str, vmid: int) -> dict[str, set[str]]:
        """Return the volume IDs with a VMID by storage. A storage that cannot be listed is left out."""
        found: dict[str, set[str]] = {}
        if node not in self.online:
            return found
        for storage in self.on(node):
            try:
                rows = self._api.get(f"/nodes/{node}/storage/{storage}/content", vmid=vmid)
            except (ApiError, ConnectionLost):
                continue
            found[storage] = {str(row["volid"]) for row in rows}
        return found

    def all_volumes(self, node: str, vmid: int) -> list[str]:
        return sorted(set().union(*self.volumes(node, vmid).values()))

    def unfit(self, jobs: Collection[Job], storages: Mapping[str, str]) -> Iterator[Finding]:
        """Warn of volumes that would make a job fail. C(storages): where they go, by slot."""
        for job in jobs:
            for slot, storage in storages.items():
                shared = read_bool(self._storages.get(storage, {}).get("shared", 0))
                if job.leaving or shared or storage in self.on(job.target):
                    continue
                problem = f"replication job {job.id} will fail, because {slot} goes to {storage}"
                hint = f"Choose a ZFS storage that {job.target} has too, set replicate: false, or remove the job"
                yield Finding("", problem, hint, warning=True)


@dataclass(frozen=True)
class Replica:
    """The volumes of a guest on the target of one job. C(kept): why they must not be deleted, if so.

    C(unique): their data exists nowhere else.
    """

    job: Job
    volumes: list[str]
    kept: str = ""
    unique: bool = False

    def warning(self) -> Finding:
        return staying(self.job.target, self.volumes, self.kept)


def staying(node: str, volumes: Collection[str], reason: str) -> Finding:
    problem = f"the replica {listed(volumes)} stays on {node}, because {reason}"
    commands = "; ".join(f"pvesm free {volume}" for volume in volumes)
    hint = (
        "Under this VMID, a failover can start its old data, and replication to that node can fail."
        f" If the data is no longer needed, run '{commands}' there"
    )
    return Finding("", problem, hint, warning=True)


def replicated(guest: Saved) -> dict[str, str]:
    """Return the volume IDs by slot that a guest does not exempt from replication."""
    found = {slot: disk.location for slot, disk in guest.config.unused_disks.items()}
    for slot, disk in sorted(guest.config.disks.items()):
        if disk.storage and disk.holds_data and disk.replicate:
            found[slot] = disk.volume
    return found


def survey(api: Api, node: str, jobs: Collection[Job], volumes: Collection[str]) -> Iterator[Replica]:
    """Yield the replica of these C(volumes) for each job of a guest on C(node)."""
    pools = Pools(api)
    for job in jobs:
        expected = sorted(one for one in volumes if pools.may_hold(job.target, one))
        there = pools.volumes(job.target, job.vmid)
        found = [one for one in expected if one in there.get(_storage(one), ())]
        if job.target not in pools.online:
            yield Replica(job, expected, "that node is offline")
        elif any(_storage(one) not in there for one in expected):
            yield Replica(job, expected, "its storage cannot be listed")
        elif not set(found) <= set(pools.all_volumes(node, job.vmid)):
            yield Replica(job, found, f"it may be the last copy: {node} does not have the original", unique=True)
        elif job.running and not job.failures:
            # a first run has not created all of them yet
            yield Replica(job, expected)
        elif found and not job.synced:
            yield Replica(
                job, found, f"it may belong to an earlier guest: job {job.id} has never succeeded", unique=True
            )
        else:
            yield Replica(job, found)


def delete(api: Api, node: str, volume: str) -> None:
    api.delete(f"/nodes/{node}/storage/{_storage(volume)}/content/{volume}")


def _storage(volume: str) -> str:
    return volume.partition(":")[0]
