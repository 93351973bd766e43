# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The replication jobs of this node's guests, and what their targets have (job_status in PVE/ReplicationState.pm)."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from functools import cache, partial

from ...core.errors import ProxmoxError
from ...guest_config import storage_types
from ...guest_config.guest import Guest
from ...guest_config.values import get_number
from ...guest_config.volume_id import VolumeId
from ...lease import losses
from ...view.replication import Job
from ..check import DAY
from ..rows.replicas import MissingReplica, StaleReplica
from .survey import Survey
from .volumes import LISTING_SECONDS, is_being_changed, split_volume, would_be_listed

CONFIG = "/etc/pve/replication.cfg"
_OVERDUE_SECONDS = 3600


def read(survey: Survey) -> Iterator[object]:
    jobs = survey.view.replication.list_jobs_on(survey.node)
    paused = losses.read(survey.machine).list_held_paths()
    list_volumes = cache(partial(_list_volumes, survey))
    # the jobs of a node run one after the other
    patience = DAY if any(job.running for job in jobs) else _OVERDUE_SECONDS
    for job in jobs:
        guest = survey.guests.get(str(job.vmid))
        if guest is None or job.leaving or f"/cluster/replication/{job.id}" in paused:
            continue
        if reason := _explain_standstill(survey, job, patience):
            yield StaleReplica(
                job.id, survey.title(guest), job.target, get_number(job.settings, "last_sync") or 0, reason
            )
        if not job.synced:
            continue
        missing = _find_missing(survey, guest, partial(list_volumes, job.target))
        if missing and (job.running or is_being_changed(survey, guest)):
            missing = None
        if missing != []:
            yield MissingReplica(job.id, survey.title(guest), job.target, missing)


def _find_missing(survey: Survey, guest: Guest, list_volumes: Callable[[str], set[str] | None]) -> list[str] | None:
    """Return the volumes that the target lacks, or None if one of its storages cannot be listed."""
    missing = []
    for volume in _list_replicated_volumes(survey, guest):
        names = list_volumes(volume.storage)
        if names is None:
            return None
        if split_volume(volume.text)[-1] not in names:
            missing.append(volume.text)
    return missing


def _explain_standstill(survey: Survey, job: Job, patience: int) -> str:
    """Return why a job does not run, or nothing. A job that fails has its own check."""
    if not job.enabled:
        return "is disabled"
    if job.failures:
        return ""
    due = get_number(job.settings, "next_sync")
    if not due:
        return "has a schedule without a next run"
    if not job.settings.get("last_try"):
        # 'pvesr schedule-now' also resets the last try, and does not record when
        file = survey.machine.lstat(CONFIG)
        if job.synced or file is None:
            return ""
        due = max(due, int(file.st_mtime))
    return "is overdue" if time.time() - due > patience else ""


def _list_replicated_volumes(survey: Survey, guest: Guest) -> list[VolumeId]:
    """Those of get_replicatable_volumes in PVE/QemuConfig.pm that a start on the target needs."""
    found = []
    for disk in survey.settings(guest).disks.values():
        volume = VolumeId.parse(disk.volume)
        if not (volume and volume.owner == guest.vmid and disk.holds_data and disk.replicate):
            continue
        if would_be_listed(survey, disk) and storage_types.replicates(survey.probe.definitions[volume.storage]):
            found.append(volume)
    return found


def _list_volumes(survey: Survey, node: str, storage: str) -> set[str] | None:
    """Return None without an answer. The checks of that node say why."""
    if node in survey.offline:
        return None
    try:
        with survey.probe.client.limited_to(LISTING_SECONDS):
            return {split_volume(volume.id)[-1] for volume in survey.view.storages.list_volumes(node, storage)}
    except ProxmoxError:
        return None
