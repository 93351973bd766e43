# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks the picture of a guest on the nodes to which the HA manager migrates it, as C(guest_migrate) would."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..backups.replication.readiness import Readiness
from ..core.findings import Finding, listed
from ..guest_config.devices import find_storage
from ..guest_config.guest import VM
from ..guests.migration_plan import Migration
from ..network.transfer_addresses import check_addresses
from ..resources.relations import bridges
from ..resources.relations.feasibility import ADD_OR_MOVE, LACKS, with_providers
from ..resources.relations.picture import Picture
from ..resources.relations.space import check_space, describe_space
from ..view.cluster import ClusterView
from ..view.fit import list_obstacles


def check_migrations(view: ClusterView, picture: Picture) -> Iterator[Finding]:
    """HA chooses by load, so each of the nodes has to take the guest."""
    verb = "would" if len(picture.ha_nodes) == 1 else "could"
    if not picture.is_complete:
        problem = (
            f"HA {verb} migrate {picture.guest.sid} to {listed(picture.ha_nodes)}, but its settings cannot be read"
        )
        yield Finding(picture.where, problem, "Nothing tells whether it can run there", warning=True)
        return
    for target in picture.ha_nodes:
        findings = {finding.problem: finding for finding in _check_move(view, picture, target)}
        for problem, finding in findings.items():
            text = f"HA {verb} migrate {picture.guest.sid} to {target}, but {problem}"
            yield replace(finding, path=picture.where, problem=text)


def _check_move(view: ClusterView, picture: Picture, target: str) -> Iterator[Finding]:
    """HA migrates a VM live with its local disks, and restarts a container (PVE/HA/Resources/)."""
    guest = picture.guest
    is_live = picture.ran and guest.kind is VM
    for obstacle in list_obstacles(view, replace(picture.needs, is_live=is_live), target, ("HA rule", "maintenance")):
        if obstacle.kind == "bridge" and obstacle.is_known and bridges.has_unlisted(view, target, obstacle.name):
            continue
        finding = replace(obstacle.as_finding(), hint=obstacle.hint or ADD_OR_MOVE, pending=True)
        if obstacle.kind == "backup job":
            finding = replace(finding, warning=False)
        yield with_providers(view, finding, obstacle) if obstacle.kind in LACKS else finding
    targets = sorted({job.target for job in picture.jobs})
    yield from check_addresses(view, target, is_replicated=target in targets)
    yield from _check_transfer(view, picture, target)
    copied = []
    for disk in picture.list_own_disks():
        has_replica = target in targets and disk.replicate
        if view.storages.get_settled(disk.storage).is_local and not has_replica:
            copied.append(disk)
    is_settled = len(picture.ha_nodes) == 1
    yield from map(describe_space, check_space(view, guest, picture.copy_to(target, copied), takes=is_settled))


def _check_transfer(view: ClusterView, picture: Picture, target: str) -> Iterator[Finding]:
    """Only Proxmox knows the snapshots and linked clones of a guest, so it is asked as long as it sees the same guest."""
    guest = picture.guest
    has_same_jobs = picture.stored and {job.id for job in picture.jobs} == {
        job.id for job in view.replication.list_jobs(guest.vmid)
    }
    if has_same_jobs and view.nodes.is_online(target) and not picture.changes_devices:
        migration = Migration(view, Readiness(view.api, retry=False), guest, target, may_restart=True)
        yield from migration.check_transfer()
        return
    for slot, disk in sorted({**picture.disks, **picture.leftovers}.items()):
        if view.storages.get_settled(find_storage(disk.file)).is_local:
            yield Finding("", f"{slot} has the local image {disk.file}", "Eject it, or put it on a shared storage")
    for slot, device in sorted(picture.equipment.guest.passthrough.items()):
        if device.option == "virtiofs" and picture.ran:
            yield Finding("", f"{slot} cannot be migrated live", "Shut the VM down first")
    targets = sorted({job.target for job in picture.jobs})
    if picture.ran and guest.kind is VM and targets and target not in targets:
        yield Finding(
            "", f"{guest.title} is replicated to {listed(targets)}, and can only be migrated there while it runs"
        )
