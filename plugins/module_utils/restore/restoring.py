# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_restore)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from ..api.connection import Api
from ..backups.catalog import reason
from ..backups.replication import runs
from ..backups.saved import Saved
from ..control import ha, power, settling, volumes
from ..control.start_order import Start, Starts, group_by_order, start_in_order
from ..core import wording
from ..core.errors import ProxmoxError
from ..core.reader import require_reader
from ..definitions.changes import judge
from ..guest_config import identity
from ..guest_config.devices import CLOUD_INIT_VOLUME
from ..guest_config.guest import Guest
from ..history import recording
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from .journal import Entry
from .options import RestoreOptions
from .planning import Job, RestorePlan
from .replicas import OldReplicas
from .restorer import Restorer
from .session import Session, opened


def restore_guests(module: Any, options: RestoreOptions, api: Api, machine: Machine) -> dict[str, Any]:
    with opened(module, api, machine, "restore") as session:
        plan = RestorePlan(session.restorer, options, session.present, session.waiting).make()
        judge(module, plan.findings)
        starts = dict(plan.resumed)
        for job in plan.jobs:
            if not module.check_mode:
                require_reader()
                with recording.making_entry(job.summary()):
                    session.waiting[job.vmid] = carry_out(session.restorer, job, options.spare_vmid)
                starts[job.vmid] = job.start
            session.changes.append(job.summary())
        resumed = [
            {"vmid": vmid, "backup": session.waiting[vmid].backup, "start": start}
            for vmid, start in plan.resumed.items()
        ]
        if not options.defer_start:
            _start(module, session, starts, [job for job in plan.jobs if module.check_mode and job.start])
    return {
        "changed": bool(session.changes),
        "changes": session.changes,
        "kept": plan.kept,
        "resumed": resumed,
        "diff": {
            "before": {job.title: _shown(job.replaces) for job in plan.jobs if job.replaces},
            "after": {job.title: {**_shown(job.saved), "backup": job.backup.volume} for job in plan.jobs},
        },
    }


def _shown(saved: Saved) -> dict[str, Any]:
    """Other settings may be secret."""
    return {
        "name": saved.name,
        "volumes": {one.slot: one.size for one in saved.volumes if one.storage and not one.cdrom},
    }


def carry_out(restorer: Restorer, job: Job, spare: int) -> Entry:
    """Proxmox destroys the old volumes before it has read the backup, so a replacement is tried under a spare VMID first."""
    stage = f"the trial of the {job.backup} failed, and the guest is unchanged"
    try:
        if job.replaces:
            restorer.settle(restorer.copy(job.node, job.backup, job.saved, job.layout, spare))
        stage = f"the {job.backup} could not be restored"
        if not job.replaces:
            _free_cloud_init_drive(restorer.api, job)
        more = {"moves": dict(job.layout.moves), "start": job.start, "stopped": job.interrupts}
        entry = restorer.entry(job.vmid, job.node, job.backup, job.layout, **more)
        entry.volumes = sorted({*entry.volumes, *job.spared})
        entry.replaced = [
            one.source for one in (job.replaces.volumes if job.replaces else ()) if one.slot in job.layout.placed
        ]
        _make_way(restorer, job, entry)
        restorer.restore(entry, job.layout.storage, **_overwriting(restorer, job, entry), **job.settings)
        stage = "it is restored, but not all volumes are on their storages"
        if entry.paused:
            stage += ", or its replication is still paused"
        restorer.finish(entry)
    except ProxmoxError as error:
        error.message = f"{job.title} on {job.node}: {stage}: {reason(error)}"
        raise
    return entry


def _free_cloud_init_drive(api: Api, job: Job) -> None:
    """That of a lost guest has the name that the restore needs. Proxmox writes it anew at each start (Cloudinit.pm)."""
    view = ClusterView(api)
    for volume in (volume for volume in job.saved.allocated if volume.cloud_init):
        for stored in view.storages.list_volumes(job.node, job.layout.placed[volume.slot], vmid=job.vmid):
            if CLOUD_INIT_VOLUME.search(stored.id) and str(job.vmid) not in view.guests.by_vmid:
                volumes.free(api, job.node, stored.id)


def _make_way(restorer: Restorer, job: Job, entry: Entry) -> None:
    """Record the entry, let replication come to rest, and only then shut the guest down."""
    api = restorer.api
    require_reader()
    entry.paused = [one.id for one in ClusterView(api).replication.list_jobs(job.vmid) if one.enabled]
    restorer.journal.put(entry)
    try:
        runs.pause(api, entry.paused)
        runs.await_idle(api, job.node, [job.vmid], api.patience)
        require_reader()
        replicas = job.replicas
        if job.replaces:
            # a job may have run since the plan was made
            replicas = OldReplicas.of_guest(api, job.node, job.vmid, job.replaces, job.layout, entry.paused)
        if replicas.doomed != job.replicas.doomed:
            restorer.warnings += [f"{job.title}: {one}." for one in replicas.warnings]
        entry.replicas = replicas.doomed
        entry.paused = [one for one in entry.paused if one not in replicas.halted]
        restorer.journal.put(entry)
        if job.interrupts:
            restorer.stop(entry)
    except ProxmoxError:
        runs.resume(api, entry.paused)
        raise


def _overwriting(restorer: Restorer, job: Job, entry: Entry) -> dict[str, bool]:
    """The guest is read again, because it may have got its identity since the plan was made."""
    existing = restorer.config(entry) if job.replaces else None
    if existing and identity.conflict(existing.settings, job.saved.settings):
        return {"force": True, "allow-identity-mismatch": True}
    return {"force": True} if job.replaces else {}


def _start_managed_guest(api: Api, guest: Guest) -> bool:
    """If the HA manager has given up on the guest, the restore is the repair that it waits for."""
    guest, status = settling.follow(api, guest)
    if status.ha_state == "error" and not status.has_process:
        ha.clear_error(api, guest.sid)
    return power.start(api, guest)


def _start(module: Any, session: Session, starts: Mapping[int, bool], predicted: list[Job]) -> None:
    restorer, view = session.restorer, ClusterView(session.restorer.api, session.restorer.machine)
    due = [Start(job.guest, job.saved.config.startup) for job in predicted]
    for vmid in filter(starts.get, starts):
        # the HA manager may have moved it
        guest = view.guests.by_vmid.get(str(vmid), session.waiting[vmid].guest)
        config = view.guests.read_settings(guest)
        if not config.is_template and not (module.check_mode and restorer.running(guest)):
            work = partial(_start_managed_guest, restorer.api, guest) if guest.ha_state else None
            due.append(Start(replace(guest, name=config.name), config.startup, work=work))
    outcome = Starts([start.guest for group in group_by_order(due) for start in group])
    if not module.check_mode:
        outcome = start_in_order(restorer.api, due)
    for guest in outcome.started:
        session.changes.append(wording.guest({"action": "start", "vmid": int(guest.vmid), "name": guest.name}, "start"))
    if starts and not module.check_mode:
        restorer.journal.drop(*(vmid for vmid in starts if str(vmid) not in outcome.failures))
    failed = [
        f"guest {start.guest.vmid} {start.guest.name} is restored, but does not start: {reason(error)}"
        for start in due
        if (error := outcome.failures.get(start.guest.vmid))
    ]
    if failed:
        raise ProxmoxError("; ".join(failed), hint="Correct that and run again, or set start: false for it.")
