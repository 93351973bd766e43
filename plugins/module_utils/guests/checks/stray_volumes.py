# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Volumes that have the VMID of a new guest. They are often all that is left of a guest whose configuration was lost.

Proxmox gives the new guest the next free name, and says nothing (find_free_diskname in PVE/Storage/Plugin.pm).
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterator

from ...backups.replication import last_copy, outlook
from ...control.volumes import advise_freeing
from ...core import variables
from ...core.errors import ConnectionLost
from ...core.findings import Finding, listed
from ...guest_config.guest import CONTAINER, VM
from ...guest_config.options import GuestOptions
from ...guest_config.storages import NodeStorage
from ...guest_config.volume_id import VolumeId
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan

_SUBVOLUME_TYPES = ("zfspool",)
_FILE_TYPES = ("dir", "nfs", "cifs", "glusterfs", "btrfs")


def check_stray_volumes(plan: GuestPlan, view: ClusterView, ignore_volumes: Collection[str]) -> Iterator[Finding]:
    """Refuse a guest beside such volumes on its own storages, and warn of those on other storages."""
    consent = f"{plan.vmid} {plan.wanted.name}".strip()
    if plan.vmid in view.guests.by_vmid:
        return
    yield from _check_old_replicas(plan, view)
    if consent in ignore_volumes:
        return
    own_storages = set(plan.after.list_storages().values())
    on_own_storages, elsewhere = [], []
    for storage in _choose_storages(view, plan.after.node, own_storages):
        for volume in _find_volumes(view, storage, plan.vmid):
            if _takes_data_from(plan.wanted, volume):
                continue
            if not storage.is_shared:
                volume = f"{volume} on {storage.node}"
            if storage.name in own_storages:
                on_own_storages.append(volume)
            else:
                elsewhere.append(volume)
    if on_own_storages:
        problem = (
            f"a new guest would start without the data in {listed([*on_own_storages, *elsewhere])}, which has this VMID"
        )
        hint = (
            f"To use that data, put {plan.vmid}.conf back into /etc/pve/nodes, see 'Recover a lost configuration' in"
            f" docs/troubleshooting.md. To create the guest anyway, {variables.advise_consent('ignore_volumes', consent)}"
        )
        yield plan.refuse("vmid", problem, hint)
    elif elsewhere:
        yield plan.warn("vmid", f"{listed(elsewhere)} has this VMID, and may hold the data of an earlier guest")


def _check_old_replicas(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """A job deletes the replicas that its guest does not use, and a migration runs even a disabled one.

    The consent to ignore volumes does not give them up.
    """
    if not any(
        view.replication.can_hold_replicas(node, storage)
        for node in view.nodes.by_name
        for storage in view.storages.by_name
    ):
        return
    for job in view.replication.list_jobs(plan.vmid):
        node = job.source if job.target == plan.after.node else job.target
        found = last_copy.list_at_risk(view, node, plan.vmid)
        if not job.leaving and (found or view.nodes.is_offline(node)):
            problem = f"the replication job {job.id} of an earlier guest would delete {listed(found) or 'its replicas'} on {node}"
            yield plan.refuse("vmid", problem, f"To remove the job and keep them, run 'pvesr delete {job.id} --force'")
    for job_id, target in outlook.list_new_targets(view, plan.vmid).items():
        if target != plan.after.node and (found := last_copy.list_at_risk(view, target, plan.vmid)):
            problem = (
                f"the replication job {job_id} may delete {listed(found)} on {target}, which an earlier guest has left"
            )
            hint = advise_freeing(view, target, found, "Give the job disable: true. If the data is not needed,")
            yield plan.refuse("vmid", problem, hint)


def _takes_data_from(wanted: GuestOptions, volume: str) -> bool:
    return any(volume in (disk.location, disk.import_from) for disk in wanted.disks.values())


def _choose_storages(view: ClusterView, node: str, own_storages: Collection[str]) -> Iterator[NodeStorage]:
    """A pool that was imported a moment ago does not count as active yet."""
    seen_shared = set()
    for storage in sorted(view.storages.listed.values(), key=lambda storage: storage.node != node):
        holds_guests = VM.content in storage.content or CONTAINER.content in storage.content
        if not holds_guests or view.nodes.is_offline(storage.node) or storage.name in seen_shared:
            continue
        if storage.is_active or storage.name in own_storages:
            if storage.is_shared:
                seen_shared.add(storage.name)
            yield storage


def _find_volumes(view: ClusterView, storage: NodeStorage, vmid: str) -> list[str]:
    """A storage that cannot be listed fails the creation itself, if the guest needs it."""
    volumes = []
    with contextlib.suppress(ConnectionLost):
        if VM.content not in storage.content:
            return list(_probe_volumes(view, storage, vmid))
        for stored in view.storages.find_volumes(storage.node, storage.name, VM.content):
            volume = VolumeId.parse(stored.id)
            if volume and volume.owner == vmid and "-cloudinit" not in stored.id:
                volumes.append(stored.id)
    return sorted(volumes)


def _probe_volumes(view: ClusterView, storage: NodeStorage, vmid: str) -> Iterator[str]:
    """Proxmox lists a volume without a guest as C(images), so a storage that is only for containers hides it."""
    for name in _guess_volume_names(storage.type, vmid):
        if view.storages.find_volume(storage.node, f"{storage.name}:{name}"):
            yield f"{storage.name}:{name}"


def _guess_volume_names(storage_type: str, vmid: str) -> Iterator[str]:
    """A restore or a move may give the root file system a later number."""
    for number in range(3):
        if storage_type in _SUBVOLUME_TYPES:
            yield f"subvol-{vmid}-disk-{number}"
        elif storage_type in _FILE_TYPES:
            yield f"{vmid}/vm-{vmid}-disk-{number}.raw"
        else:
            yield f"vm-{vmid}-disk-{number}"
    if storage_type in _FILE_TYPES:
        yield f"{vmid}/subvol-{vmid}-disk-0.subvol"
