# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The new replication jobs that Proxmox refuses (create in PVE/API2/ReplicationConfig.pm), or that could never run."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...core import awaited
from ...core.findings import Finding
from ...guest_config import storage_types
from ...view.cluster import ClusterView
from .picture import Allocation, Picture, PlannedJob
from .space import check_space, describe_space

_HINT = "Only volumes on ZFS can be replicated"


def check_job(view: ClusterView, picture: Picture, job: PlannedJob, *, is_repair: bool) -> Iterator[Finding]:
    guest = picture.guest
    if guest.node == job.target and guest.vmid not in view.guests.by_vmid:
        yield Finding("target", f"the new guest {guest.vmid} would be on {job.target}", "Give it another node")
        return
    if guest.node == job.target:
        hint = "Name another node, or migrate the guest first"
        yield Finding("target", f"guest {guest.vmid} runs on {job.target}", hint, pending=True)
        return
    problems = list(_check_volumes(view, picture))
    yield from problems
    if job.is_enabled and job.target in view.nodes.by_name and not (problems or is_repair):
        yield from _check_target(view, picture, job.target)


def list_growing_replicas(view: ClusterView, picture: Picture) -> Iterator[Allocation]:
    """Yield what the existing jobs of a guest copy because of this run."""
    for job in picture.jobs:
        for allocation in picture.allocations if job.is_enabled and not job.is_new else ():
            if allocation.is_replicated and _is_replicated(view, allocation.storage):
                yield replace(allocation, node=job.target)


def _is_replicated(view: ClusterView, storage: str) -> bool:
    return storage_types.replicates(view.storages.get_settled(storage).settings)


def _check_volumes(view: ClusterView, picture: Picture) -> Iterator[Finding]:
    vmid, disks = picture.guest.vmid, [disk for disk in picture.list_own_disks() if disk.replicate]
    for disk in disks:
        if disk.is_path:
            problem = f"{disk.slot} of guest {vmid} is the path {disk.source}, which cannot be replicated"
            yield Finding("", problem, "Set replicate: false for it")
        elif view.storages.get_settled(disk.storage).breaks_replication:
            hint = f"{_HINT}. Move it there, or set replicate: false for it"
            if disk in picture.leftovers.values():
                hint = f"{_HINT}, and this one stays with the guest. Add the job once it is gone"
            yield Finding("", f"{disk.slot} of guest {vmid} is on {disk.storage}", hint)
    # a snapshot may hold further volumes
    may_have_more = not disks and picture.stored is not None and "parent" in picture.stored.settings
    are_shared = all(view.storages.get_settled(disk.storage).is_shared for disk in disks)
    if are_shared and picture.is_complete and not may_have_more:
        yield Finding("", f"guest {vmid} has no local volume to replicate", f"{_HINT}, and shared ones need no replica")


def _check_target(view: ClusterView, picture: Picture, target: str) -> Iterator[Finding]:
    """Proxmox takes a job whose target lacks a storage or the space, and it then fails each time."""
    copied = []
    for disk in picture.list_own_disks():
        if not (disk.replicate and _is_replicated(view, disk.storage)):
            continue
        if view.storages.get_settled(disk.storage).is_defined_for(target):
            copied.append(disk)
            continue
        problem = f"the job would fail, because {target} lacks the storage of {disk.slot} on {disk.storage}"
        hint = f"Create the pool on {target} and add it to nodes of the storage, or choose another target"
        yield Finding("target", problem, hint, pending=True, awaits=awaited.phases("storage"))
    if copied and not view.replication.find_replica_volumes(target, picture.guest.vmid):
        for obstacle in check_space(view, picture.guest, picture.copy_to(target, copied)):
            yield replace(describe_space(obstacle), path="target", hint="Free some space, or choose another target")
