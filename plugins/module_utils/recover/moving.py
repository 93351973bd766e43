# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Carries out the rescues, several at once. A guest starts as soon as it is there and those before it have started."""

from __future__ import annotations

import itertools
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from ..backups.catalog import reason
from ..control import ha, power
from ..control.start_order import Start, group_by_order, start_in_order
from ..core import wording, workers
from ..core.errors import ApiError, ProxmoxError, TaskError
from ..core.findings import listed
from ..core.wait import Deadline, despite_lost_answers
from ..guest_config.guest import Guest
from ..guest_config.needs import Needs
from ..lease.losses import Affected
from ..restore import restoring
from ..restore.journal import Entry
from ..restore.options import SPARE_VMID
from ..restore.planning import Job
from ..restore.restorer import UNFINISHED
from ..restore.session import Session
from ..view.cluster import ClusterView
from ..view.fit import list_obstacles
from . import holds
from .config_stash import ConfigStash
from .copies import DISK, Copies
from .leaving.config_text import move_config, rewrite_config
from .ledger import Ledger
from .outage import Outage
from .rescue import KEEP, MOVE, RESTORE, STAY, Rescue

_ARRIVAL_SECONDS = 60


class Mover:
    """A rescue that fails gets its C(failure), and does not hold up the others."""

    def __init__(self, outage: Outage, ledger: Ledger, session: Session) -> None:
        self._outage, self._ledger, self._session = outage, ledger, session
        self._api, self._machine = outage.api, outage.machine
        self._stash = ConfigStash(ledger, session)

    def run(self, rescues: Sequence[Rescue]) -> None:
        due = [rescue for rescue in rescues if rescue.action in (KEEP, MOVE, RESTORE)]
        for rescue in due:
            self._prepare(rescue)
        if self._ledger.is_preview:
            self._ledger.changes += [rescue.change(rescue.action) for rescue in due if rescue.action != KEEP]
            self._ledger.changes += [rescue.change("start") for rescue in due if rescue.start]
            for rescue in rescues:
                is_staying = rescue.action == STAY and self._outage.view.nodes.is_online(rescue.node)
                if is_staying or (rescue.action == KEEP and not rescue.start):
                    self._only_hand_over(rescue.guest)
            return
        self._bring_and_start(due)
        for rescue in rescues:
            if rescue.action == STAY and self._outage.view.nodes.is_online(rescue.node):
                self._only_hand_over(rescue.guest)
                if rescue.is_hopeless and rescue.node in self._outage.request.nodes:
                    self._forget_start(rescue.guest)

    def _bring_and_start(self, rescues: Sequence[Rescue]) -> None:
        limit, by_vmid = self._outage.request.workers, {rescue.guest.vmid: rescue for rescue in rescues}
        starts = []
        for vmid, rescue in by_vmid.items():
            startup, claims = (
                self._outage.view.guests.read_settings(rescue.guest).startup,
                {f"starts on {rescue.node}": limit},
            )
            starts.append(Start(rescue.guest, startup, partial(self._start, rescue), [vmid], claims))
        # those that start first also arrive first
        arrivals = []
        for start in itertools.chain(*group_by_order(starts)):
            rescue = by_vmid[start.guest.vmid]
            claims = {f"restores on {rescue.node}": limit} if rescue.action == RESTORE else {}
            arrivals.append(workers.Job(rescue.guest.vmid, partial(self._attempt_to_bring, rescue), claims))
        starts = [start for start in starts if by_vmid[start.guest.vmid].start]
        for vmid, error in start_in_order(self._api, starts, arrivals).failures.items():
            by_vmid[vmid].fail(error)

    def _attempt_to_bring(self, rescue: Rescue) -> None:
        try:
            self._bring(rescue)
            rescue.has_arrived = rescue.action != KEEP
            if not rescue.start and rescue.has_arrived:
                self._hand_over(rescue.guest)
            elif not rescue.start:
                self._only_hand_over(rescue.guest)
        except ProxmoxError as error:
            rescue.fail(error)

    def _prepare(self, rescue: Rescue) -> None:
        """Note what will be outdated, and stop what could overwrite it."""
        guest, outage = rescue.guest, self._outage
        if rescue.action == KEEP:
            return
        origins = [guest.node] if guest.node in outage.request.nodes else list(outage.request.nodes)
        with self._ledger.editing() as state:
            affected = state.guests.setdefault(guest.vmid, Affected(origins[0], rescue.start))
            affected.origin = affected.origin if affected.origin in origins else origins[0]
            state.rejoining = dict.fromkeys(origins, False) | state.rejoining
            if outage.view.ha.get_requested_state(guest.sid) not in ("", "ignored"):
                affected.ha_state, affected.start = (
                    affected.ha_state or outage.view.ha.get_requested_state(guest.sid),
                    rescue.start,
                )
            if rescue.action == RESTORE:
                affected.outdated = sorted({*affected.outdated, *outage.list_hosts()})
        if rescue.lost or any(copy.kind != DISK for copy in rescue.sources.values()):
            for origin in origins:
                holds.hold(outage, self._ledger, guest, origin)

    def _hand_over(self, guest: Guest) -> None:
        affected = self._ledger.state.guests.get(guest.vmid)
        if affected and affected.ha_state:
            despite_lost_answers(partial(ha.give_back, self._api, guest.sid, affected.ha_state))
            with self._ledger.editing():
                affected.ha_state = ""

    def _only_hand_over(self, guest: Guest) -> None:
        """For a guest that neither moves nor starts, this is a change of its own."""
        affected = self._ledger.state.guests.get(guest.vmid)
        if affected and affected.ha_state:
            self._ledger.make(wording.item("return", f"{guest.title} to HA"), partial(self._hand_over, guest))

    def _bring(self, rescue: Rescue) -> None:
        guest = rescue.guest
        if rescue.action == KEEP:
            is_due = self._ledger.state.rejoining.get(guest.node) or rescue.reverted
            if is_due and not self._outage.is_being_changed(guest):
                change = wording.item("repair", f"the configuration of {guest.title}")
                self._ledger.make(change, partial(rewrite_config, self._machine, guest, rescue.edits, rescue.reverted))
            return
        with self._ledger.making(rescue.change(rescue.action)):
            if self._ledger.state.guests[guest.vmid].ha_state:
                despite_lost_answers(partial(ha.take, self._api, guest.sid))
                holds.pin(self._outage, self._ledger, guest, self._ledger.state.guests[guest.vmid].origin)
            self._require_idle(guest)
            rewrite_config(self._machine, guest, {} if rescue.job else rescue.edits, rescue.reverted)
            if rescue.job:
                self._restore(rescue, rescue.job)
            elif rescue.node != guest.node:
                move_config(self._machine, guest, rescue.node)
        if all(copy.kind == DISK for copy in rescue.sources.values()):
            # HA had only stranded it, so the volumes on its node are current
            with self._ledger.editing() as state:
                affected = state.guests[guest.vmid]
                affected.outdated = [node for node in affected.outdated if node != rescue.node]

    def _require_idle(self, guest: Guest) -> None:
        """Its node may have come back since the plan was made, and HA's last attempt may still be running."""
        if not ClusterView(self._api).nodes.is_online(guest.node):
            return
        if not self._outage.view.nodes.is_online(guest.node):
            raise ProxmoxError(f"{guest.node} has come back")

        def is_idle() -> tuple[bool, str]:
            return not ClusterView(self._api).tasks.list_working(guest.node, vmid=guest.vmid), "a running task"

        Deadline(self._outage.request.timeout).until(f"the tasks of {guest.title} to end", is_idle, interval=1)
        if self._machine.lstat(guest.config_file) is None:
            raise ProxmoxError(f"it has left {guest.node} meanwhile. Run again")
        if ClusterView(self._api).guests.read_status(guest).has_process:
            raise ProxmoxError(f"it runs on {guest.node}")

    def _restore(self, rescue: Rescue, job: Job) -> None:
        vmid, restorer = rescue.guest.vmid, self._session.restorer
        self._require_room(rescue)
        job = replace(job, spared=self._check_surviving_volumes(rescue))
        self._stash.park(rescue)

        def restore() -> Entry:
            begun = restorer.journal.read().restores.get(job.vmid)
            if begun and restorer.settle(begun) == UNFINISHED:
                return begun
            return restoring.carry_out(restorer, job, SPARE_VMID)

        try:
            entry = despite_lost_answers(restore)
        except ProxmoxError:
            # what is left of it otherwise is for the next run
            if job.vmid not in restorer.journal.read().restores:
                self._stash.put_back(vmid)
            raise
        self._stash.complete(vmid, entry)

    def _require_room(self, rescue: Rescue) -> None:
        """Others may have used the space since the plan was made."""
        needs = Needs(rescue.guest.on(""), space=rescue.space)
        for obstacle in list_obstacles(self._outage.view.fresh(), needs, rescue.node, ["maintenance", "HA rule"]):
            if obstacle.is_certain or not self._outage.request.names(rescue.guest):
                raise ProxmoxError(obstacle.text)

    def _check_surviving_volumes(self, rescue: Rescue) -> list[str]:
        """Return the volumes that outlast the restore. If a disk were missing, the backup's would silently take its name."""
        config = self._outage.view.guests.read_settings(rescue.guest)
        disks = {slot: disk for slot, disk in config.disks.items() if slot in rescue.surviving_slots}
        if missing := Copies(self._outage).list_missing(rescue.guest, rescue.node, disks):
            raise ProxmoxError(f"{rescue.node} does not have {listed([disks[slot].volume for slot in missing])}")
        spared = [config.disks_with_unused[slot].volume for slot in rescue.surviving_slots]
        whole = self._outage.view.guests.read_config_file(rescue.guest)
        for section in (whole.current, whole.pending, *whole.snapshots.values()):
            for disk in (*section.disks_with_memory_state.values(), *section.unused_disks.values()):
                if disk.holds_data and self._outage.view.storages.get(disk.storage).is_shared:
                    spared.append(disk.volume)
        return spared

    def _start(self, rescue: Rescue) -> bool:
        if rescue.failure:
            return False
        guest = rescue.guest.on(rescue.node)

        def has_arrived() -> tuple[bool, None]:
            return ClusterView(self._api).guests.find_config(guest) is not None, None

        with self._ledger.making(rescue.change("start")):
            Deadline(_ARRIVAL_SECONDS).until(f"{guest.node} to see {guest.title}", has_arrived)
            try:
                power.start(self._api, guest)
            except (ApiError, TaskError) as error:
                raise ProxmoxError(f"it does not start on {guest.node}: {reason(error)}") from error
        self._forget_start(guest)
        self._hand_over(guest)
        return True

    def _forget_start(self, guest: Guest) -> None:
        if affected := self._ledger.state.guests.get(guest.vmid):
            with self._ledger.editing():
                affected.start = False
