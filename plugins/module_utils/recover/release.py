# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ends the holds as far as that is safe: outdated volumes are set aside, then jobs run again, and then HA may move guests."""

from __future__ import annotations

import contextlib
from functools import cache, partial

from ..backups.catalog import reason
from ..backups.replication import runs
from ..control import ha
from ..core import variables, wording
from ..core.errors import ApiError, ProxmoxError, Timeout
from ..core.findings import listed
from ..core.wait import Deadline, despite_lost_answers
from ..guest_config.guest import Guest
from ..lease.losses import Affected, Pin
from ..lease.lost_node import advice
from ..resources.relations.picture import Picture
from ..resources.relations.space import check_space
from ..view.replication import Job
from .copies import Copies
from .ledger import Ledger
from .old_volumes import OldVolumes
from .outage import Outage


class Release:
    def __init__(self, outage: Outage, ledger: Ledger) -> None:
        self._outage, self._ledger = outage, ledger
        self._api, self._view, self._state = outage.api, outage.view, ledger.state
        self._copies = Copies(outage)
        self._old_volumes = cache(partial(OldVolumes, outage, ledger))
        self._full_nodes: set[str] = set()

    def run(self) -> None:
        nodes = list(self._outage.request.nodes)
        # recover.yml runs on another member, so the last one could never be released
        if len(self._outage.members) == 1:
            nodes += self._outage.members.intersection(self._state.rejoining).difference(nodes)
        for node in filter(self._view.nodes.is_online, nodes):
            self._old_volumes(node).free_cloud_init_drives()
        for vmid, affected in list(self._state.guests.items()):
            if not affected.parked and {affected.origin, *affected.outdated}.intersection(nodes):
                self._release_guest(self._outage.guests.get(vmid), affected)
        for node in nodes:
            is_gone = node not in self._outage.members
            if node in self._state.rejoining and (
                is_gone or (self._view.nodes.is_online(node) and self._is_ready(node))
            ):
                self._release_node(node)
        self._forget_released_guests()

    def _forget_released_guests(self) -> None:
        """A guest's last hold may end in a later run than that of its node."""
        released = []
        for vmid, guest in self._state.guests.items():
            is_held = guest.outdated or guest.jobs or guest.parked or guest.ha_state
            if not is_held and guest.origin not in self._state.rejoining:
                released.append(vmid)
        if released:
            with self._ledger.editing() as state:
                for vmid in released:
                    del state.guests[vmid]

    def _release_guest(self, guest: Guest | None, affected: Affected) -> None:
        """No copy is outdated before the guest has all its volumes again."""
        if guest and not self._view.nodes.is_online(guest.node):
            return
        if guest and guest.node in affected.outdated:
            self._note_failover(guest, affected)
        outdated = list(affected.outdated)
        for node in outdated:
            if guest is None or node not in self._outage.members or self._set_aside(guest, node):
                with self._ledger.editing():
                    affected.outdated.remove(node)
        if not affected.jobs:
            return
        # only the guest's node knows the target of a job that Proxmox has yet to turn around
        targets = {job.id: job.target for job in self._outage.list_jobs_on(guest.node)} if guest else {}
        for job_id in [job_id for job_id in affected.jobs if targets.get(job_id) not in affected.outdated]:
            if guest and job_id in targets:
                if not self._has_room(guest, targets[job_id], is_set_aside=targets[job_id] in outdated):
                    continue
                change = wording.item("resume", job_id, kind="replication job")
                self._ledger.make(change, partial(runs.resume, self._api, [job_id]))
            with self._ledger.editing():
                affected.jobs.remove(job_id)

    def _has_room(self, guest: Guest, node: str, *, is_set_aside: bool) -> bool:
        """The old volumes keep their space, and the job sends everything again. A full thin pool stops all its guests."""
        picture = Picture.of_config(guest, self._view.guests.read_settings(guest))
        replicas = [] if is_set_aside else self._view.replication.find_replica_volumes(node, guest.vmid)
        disks = [disk for disk in picture.list_own_disks() if disk.replicate and disk.volume not in replicas]
        for obstacle in check_space(self._view, guest, picture.copy_to(node, disks)):
            problem = f"the new replica of {guest.title}: {obstacle.text}"
            hint = "Free some space, such as that of the old volumes"
            if not self._outage.request.names(guest):
                hint += f". To resume it all the same, list it in {variables.mention('guests')}"
                self._ledger.note_obstacle(guest.vmid, f"{problem}, so its job stays paused", hint)
                self._full_nodes.add(node)
                return False
            self._ledger.warn(problem, hint)
        return True

    def _note_failover(self, guest: Guest, affected: Affected) -> None:
        """HA may have put the guest back on its old volumes. The node that it came from then has all that it wrote since."""
        if not self._view.replication.list_jobs(guest.vmid):
            return
        for job in self._outage.list_jobs_on(guest.node):
            if str(job.vmid) == guest.vmid and not job.synced:
                with self._ledger.editing():
                    affected.outdated = sorted({*affected.outdated, job.target})

    def _set_aside(self, guest: Guest, node: str) -> bool:
        """Return whether no job can touch the old volumes of a guest on a node any more."""
        if not self._view.nodes.is_online(node):
            return False
        doubts: list[str] = []
        try:
            if self._copies.is_intact(guest, doubts):
                self._old_volumes(node).set_aside(guest)
                return True
        except ProxmoxError as error:
            doubts.append(reason(error))
        if doubts:
            problem = f"the old volumes of {guest.title} on {node} cannot be set aside: {listed(doubts)}"
            self._ledger.leave_unfinished(guest.vmid, problem, "Its replication to that node stays paused")
        return False

    def _is_ready(self, node: str) -> bool:
        """Return whether HA may move guests to a node. A container would be down during the whole first replication."""
        if node in self._full_nodes:
            return False
        for guest in self._state.guests.values():
            if node in guest.outdated or (guest.origin == node and (guest.parked or guest.ha_state)):
                return False
        is_held = any(pin.node == node for pin in self._state.pins)
        managed = (guest for guest in self._outage.guests.values() if guest.sid in self._view.ha.resources)
        needed = {name for guest in managed for name in self._view.guests.read_settings(guest).list_data_storages()}
        if is_held and (inactive := sorted(name for name in needed if self._view.storages.is_inactive(node, name))):
            problem = f"HA keeps its guests away from {node}, because {listed(inactive)} is inactive there"
            self._ledger.note_obstacle(node, problem, "Repair that, and run again")
            return False
        if not self._ledger.is_preview and (waiting := self._catch_up(node)) and is_held:
            problem = f"HA keeps its guests away from {node} until replication job {listed(waiting)} has succeeded"
            hint = f"{advice(node)} afterwards"
            if errors := [f"Job {job.id} fails: {job.error.rstrip('.')}" for job in waiting.values() if job.error]:
                hint = f"{'. '.join(errors)}. Repair or remove it. {hint}"
            self._ledger.note_obstacle(node, problem, hint)
            return False
        return True

    def _list_lagging_jobs(self, node: str) -> dict[str, tuple[str, Job]]:
        """Return the jobs that lead to a node or begin there, and have no success to show, each with its source."""
        view = self._view.fresh()
        guests = [
            self._outage.guests.get(str(job.vmid)) for job in view.replication.jobs if node in (job.target, job.source)
        ]
        found = {}
        for source in sorted({guest.node for guest in guests if guest and self._view.nodes.is_online(guest.node)}):
            for job in view.replication.list_jobs_on(source):
                if node in (source, job.target) and job.enabled and (job.failures or not job.synced):
                    found[job.id] = source, job
        return found

    def _catch_up(self, node: str) -> dict[str, Job]:
        """Proxmox would wait up to half an hour before it retries a job. Return those that have not succeeded."""
        lagging = self._list_lagging_jobs(node)
        failures = {job_id: job.failures for job_id, (_source, job) in lagging.items()}
        for source, job in lagging.values():
            # refused while a job of the guest is running
            with contextlib.suppress(ApiError):
                despite_lost_answers(partial(runs.schedule, self._api, source, job.id))

        def have_run() -> tuple[bool, None]:
            nonlocal lagging
            lagging = self._list_lagging_jobs(node)
            return all(job.failures > failures.get(job_id, 0) for job_id, (_source, job) in lagging.items()), None

        if lagging:
            with contextlib.suppress(Timeout):
                Deadline(self._outage.request.timeout).until("the replication", have_run, interval=3)
        return {job_id: lagging[job_id][1] for job_id in sorted(lagging)}

    def _release_node(self, node: str) -> None:
        for pin in [pin for pin in self._state.pins if pin.node == node]:
            is_shared = [(one.path, one.setting) for one in self._state.pins].count((pin.path, pin.setting)) > 1
            if is_shared or self._unpin(pin):
                with self._ledger.editing() as state:
                    state.pins.remove(pin)
        with self._ledger.editing() as state:
            waiting = [pin.node for pin in state.pins]
            for vmid, guest in list(state.guests.items()):
                if guest.origin == node and (guest.parked or guest.ha_state or self._waits(vmid)):
                    waiting.append(node)
                elif guest.origin == node and not (guest.outdated or guest.jobs):
                    del state.guests[vmid]
            if node in waiting:
                state.rejoining[node] = False
            else:
                del state.rejoining[node]

    def _waits(self, vmid: str) -> bool:
        """Return whether a later run has to start a guest."""
        guest = self._outage.guests.get(vmid)
        if guest is None or not self._state.guests[vmid].start or guest.sid in self._view.ha.resources:
            return False
        return not (self._view.nodes.is_online(guest.node) and self._view.guests.read_status(guest).is_running)

    def _unpin(self, pin: Pin) -> bool:
        collection, _slash, name = pin.path.rpartition("/")
        exists = any(name in (row.get("sid"), row.get("group")) for row in self._api.get(collection))
        subject = f"{pin.setting.removeprefix('no')} of {name}"
        if not exists:
            return True
        settings: dict[str, object] = {"delete": pin.setting} if pin.before is None else {pin.setting: pin.before}
        if self._ledger.make(wording.item("resume", subject), partial(ha.change, self._api, pin.path, settings)):
            return True
        problem = f"the {subject} stays off while that guest is in the HA state error"
        self._ledger.note_obstacle(pin.node, problem, "Repair it, and run again")
        return False
