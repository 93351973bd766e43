# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Carries out the rescues, several at once. A guest starts as soon as it is there and those before it have started."""

from __future__ import annotations

import itertools
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial

from ..core import wait, workers
from ..core.errors import ApiError, ProxmoxError, TaskError, writing
from ..core.findings import listed
from ..core.wait import Deadline
from ..guests.devices import CLOUD_INIT_VOLUME
from ..guests.guest import Guest
from ..guests.startup import Startup
from ..lease.losses import Affected
from ..maintenance import config_text
from ..node.files import write
from ..resources.backups.catalog import reason
from ..restores import restoring
from ..restores.journal import Entry
from ..restores.planning import Job
from ..restores.restorer import UNFINISHED
from ..restores.session import SPARE_VMID, Session
from . import ha_guests, holds
from .copies import DISK, Copies
from .ledger import Ledger, despite_lost_answers
from .parking import Parking
from .rescue import KEEP, MOVE, RESTORE, STAY, Rescue
from .scene import Scene, sid_of

_ARRIVAL_SECONDS = 60


class Mover:
    """A rescue that fails gets its C(failure), and does not hold up the others."""

    def __init__(self, scene: Scene, ledger: Ledger, session: Session) -> None:
        self._scene, self._ledger, self._session = scene, ledger, session
        self._api, self._machine = scene.api, scene.machine
        self._parking = Parking(ledger, session)

    def run(self, rescues: Sequence[Rescue]) -> None:
        due = [rescue for rescue in rescues if rescue.action in (KEEP, MOVE, RESTORE)]
        for rescue in due:
            self._prepare(rescue)
        if self._ledger.is_preview:
            self._ledger.changes += [rescue.change(rescue.action) for rescue in due if rescue.action != KEEP]
            self._ledger.changes += [rescue.change("start") for rescue in due if rescue.start]
            return
        outcome = workers.run(list(self._list_jobs(due)))
        if outcome.failed:
            raise outcome.error()
        for rescue in rescues:
            if rescue.action == STAY and self._scene.view.is_online(rescue.node):
                self._hand_over(rescue.guest)

    def _order(self, rescue: Rescue) -> Startup:
        return Startup.read(self._scene.settings(rescue.guest).settings.get("startup"))

    def _list_jobs(self, rescues: Sequence[Rescue]) -> Iterator[workers.Job]:
        limit = self._scene.request.workers
        ordered = sorted(rescues, key=lambda rescue: (self._order(rescue).order, int(rescue.guest.vmid)))
        for rescue in ordered:
            claims = {f"restores on {rescue.node}": limit} if rescue.action == RESTORE else {}
            yield workers.Job(rescue.guest.vmid, partial(self._attempt, self._bring, rescue), claims)
        groups = [list(group) for _order, group in itertools.groupby(ordered, lambda rescue: self._order(rescue).order)]
        earlier: list[str] = []
        for group in groups:
            for rescue in group:
                finish = partial(self._finish, is_last=group is groups[-1])
                after, claims = [rescue.guest.vmid, *earlier], {f"starts on {rescue.node}": limit}
                yield workers.Job(f"start {rescue.guest.vmid}", partial(self._attempt, finish, rescue), claims, after)
            earlier += [f"start {rescue.guest.vmid}" for rescue in group if rescue.start]

    def _attempt(self, work: Callable[[Rescue], None], rescue: Rescue) -> None:
        if rescue.failure:
            return
        try:
            work(rescue)
        except ProxmoxError as error:
            rescue.failure = error.message.rstrip(".").removeprefix(f"{rescue.guest.title} ")

    def _prepare(self, rescue: Rescue) -> None:
        """Note what will be outdated, and stop what could overwrite it."""
        guest, scene = rescue.guest, self._scene
        if rescue.action == KEEP:
            return
        origins = [guest.node] if guest.node in scene.request.nodes else list(scene.request.nodes)
        with self._ledger.editing() as state:
            affected = state.guests.setdefault(guest.vmid, Affected(origins[0], rescue.start))
            affected.origin = affected.origin if affected.origin in origins else origins[0]
            state.rejoining = dict.fromkeys(origins, False) | state.rejoining
            if scene.requested_state(guest) not in ("", "ignored"):
                affected.ha_state, affected.start = affected.ha_state or scene.requested_state(guest), rescue.start
            if rescue.action == RESTORE:
                affected.outdated = sorted({*affected.outdated, *scene.list_hosts()})
        if rescue.lost or any(copy.kind != DISK for copy in rescue.sources.values()):
            for origin in origins:
                holds.hold(scene, self._ledger, guest, origin)

    def _hand_over(self, guest: Guest) -> None:
        affected = self._ledger.state.guests.get(guest.vmid)
        if affected and affected.ha_state:
            despite_lost_answers(partial(ha_guests.give_back, self._api, sid_of(guest), affected.ha_state))
            with self._ledger.editing():
                affected.ha_state = ""

    def _bring(self, rescue: Rescue) -> None:
        guest = rescue.guest
        if rescue.action == KEEP:
            if self._ledger.state.rejoining.get(guest.node) and not self._scene.is_being_changed(guest):
                self._rewrite(rescue)
            return
        with self._ledger.making(rescue.change(rescue.action)):
            if self._ledger.state.guests[guest.vmid].ha_state:
                despite_lost_answers(partial(ha_guests.take, self._api, self._scene.ha, sid_of(guest)))
                holds.pin(self._scene, self._ledger, guest, self._ledger.state.guests[guest.vmid].origin)
            self._require_idle(guest)
            self._rewrite(rescue)
            if rescue.job:
                self._restore(rescue, rescue.job)
            elif rescue.node != guest.node:
                with writing(guest.config_file):
                    self._machine.path(guest.config_file).rename(self._machine.path(_arrived(rescue).config_file))
        if all(copy.kind == DISK for copy in rescue.sources.values()):
            # HA had only stranded it, so the volumes on its node are current
            with self._ledger.editing() as state:
                affected = state.guests[guest.vmid]
                affected.outdated = [node for node in affected.outdated if node != rescue.node]

    def _require_idle(self, guest: Guest) -> None:
        """Its node may have come back since the plan was made, and HA's last attempt may still be running."""
        if not any(row["node"] == guest.node and row["status"] != "offline" for row in self._api.get("/nodes")):
            return
        if not self._scene.view.is_online(guest.node):
            raise ProxmoxError(f"{guest.node} has come back")

        def is_idle() -> tuple[bool, str]:
            tasks = self._api.get(f"/nodes/{guest.node}/tasks", vmid=guest.vmid, source="active")
            return not tasks, "a running task"

        Deadline(self._scene.request.timeout).until(f"the tasks of {guest.title} to end", is_idle, interval=1)
        if self._machine.lstat(guest.config_file) is None:
            raise ProxmoxError(f"it has left {guest.node} meanwhile. Run again")
        if self._api.get(f"{guest.path}/status/current")["status"] != "stopped":
            raise ProxmoxError(f"it runs on {guest.node}")

    def _rewrite(self, rescue: Rescue) -> None:
        file = rescue.guest.config_file
        if (before := self._machine.read(file)) is None:
            raise ProxmoxError(f"it has left {rescue.guest.node} meanwhile. Run again")
        text = config_text.without_stale_lock(before)
        if rescue.edits and not rescue.job:
            text = config_text.edit(text, rescue.edits)
        if text != before:
            write(self._machine.path(file), text)

    def _restore(self, rescue: Rescue, job: Job) -> None:
        vmid, restorer = rescue.guest.vmid, self._session.restorer
        job = replace(job, spared=self._check_surviving_volumes(rescue))
        self._parking.park(rescue)

        def restore() -> Entry:
            begun = restorer.journal.read().restores.get(job.vmid)
            if begun and restorer.settle(begun) == UNFINISHED:
                return begun
            self._free_cloud_init_drive(job)
            return restoring.carry_out(restorer, job, SPARE_VMID)

        try:
            entry = despite_lost_answers(restore)
        except ProxmoxError:
            # what is left of it otherwise is for the next run
            if job.vmid not in restorer.journal.read().restores:
                self._parking.put_back(vmid)
            raise
        self._parking.complete(vmid, entry)

    def _check_surviving_volumes(self, rescue: Rescue) -> list[str]:
        """Return the volumes that outlast the restore. If a disk were missing, the backup's would silently take its name."""
        config = self._scene.settings(rescue.guest)
        disks = {slot: disk for slot, disk in config.disks.items() if slot in rescue.surviving_slots}
        if missing := Copies(self._scene).list_missing(rescue.guest, rescue.node, disks):
            raise ProxmoxError(f"{rescue.node} does not have {listed([disks[slot].volume for slot in missing])}")
        spared = [config.disks_with_unused[slot].volume for slot in rescue.surviving_slots]
        whole = self._scene.view.read_config_file(rescue.guest)
        for section in (whole.current, whole.pending, *whole.snapshots.values()):
            for disk in (*section.disks_with_memory_state.values(), *section.unused_disks.values()):
                if disk.holds_data and self._scene.view.get_storage(disk.storage).is_shared:
                    spared.append(disk.volume)
        return spared

    def _free_cloud_init_drive(self, job: Job) -> None:
        """The restore needs its fixed name. Proxmox writes that drive anew at each start (PVE/QemuServer/Cloudinit.pm)."""
        for volume in (volume for volume in job.saved.allocated if volume.cloud_init):
            content = f"/nodes/{job.node}/storage/{job.layout.placed[volume.slot]}/content"
            for row in self._api.get(content, vmid=job.vmid):
                if CLOUD_INIT_VOLUME.search(row["volid"]):
                    self._api.delete(f"{content}/{row['volid']}")

    def _finish(self, rescue: Rescue, *, is_last: bool) -> None:
        guest = _arrived(rescue)
        affected = self._ledger.state.guests.get(guest.vmid)
        if rescue.start:
            with self._ledger.making(rescue.change("start")):
                despite_lost_answers(partial(self._start, guest))
        if affected and rescue.start:
            with self._ledger.editing():
                affected.start = False
        self._hand_over(guest)
        if rescue.start and not is_last:
            with wait.idle():
                time.sleep(self._order(rescue).up)

    def _start(self, guest: Guest) -> None:
        def has_arrived() -> tuple[bool, str]:
            try:
                status = self._api.get(f"{guest.path}/status/current")
            except ApiError as error:
                return False, reason(error)
            return True, str(status["status"])

        if Deadline(_ARRIVAL_SECONDS).until(f"{guest.node} to see {guest.title}", has_arrived) != "stopped":
            return
        try:
            self._api.post(f"{guest.path}/status/start")
        except (ApiError, TaskError) as error:
            # the start of a killed run may have won
            if has_arrived() != (True, "running"):
                raise ProxmoxError(f"it does not start on {guest.node}: {reason(error)}") from error


def _arrived(rescue: Rescue) -> Guest:
    return replace(rescue.guest, node=rescue.node)
