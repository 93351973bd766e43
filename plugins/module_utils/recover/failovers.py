# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How much data a guest loses that HA puts on its replica. HA itself does not tell."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..core.errors import ProxmoxError
from ..guest_config.guest import Guest
from ..view.replication import Job
from .copies import DISK, REPLICA, UNKNOWN_REPLICA, Copy, list_data_disks
from .datasets import Datasets
from .outage import Outage
from .rescue import FAILED_OVER, Rescue


class Failovers:
    def __init__(self, outage: Outage) -> None:
        self._outage, self._view, self._datasets = outage, outage.view, Datasets(outage.api)

    def list_past(self, vmids: Collection[str]) -> Iterator[Rescue]:
        """Yield those of these guests that have gone from a lost node to their replica."""
        for vmid in vmids:
            guest = self._outage.guests.get(vmid)
            if guest and self._view.nodes.is_online(guest.node) and (sources := self.find_sources(guest)):
                requested = self._view.ha.get_requested_state(guest.sid)
                remarks = ["HA has recovered it"] if requested in ("started", "stopped") else []
                start = requested == "started" or self._view.guests.read_status(guest).is_running
                yield Rescue(guest, FAILED_OVER, guest.node, sources, start=start, remarks=remarks)

    def foresee(self, guest: Guest) -> Iterator[str]:
        """Yield a remark for each node on which a guest of a lost node would find a replica."""
        for job in self._view.replication.list_jobs(guest.vmid):
            if self._view.nodes.is_online(job.target) and (sources := self._read(guest, job, job.target)):
                yield f"On {job.target}, it goes on from {min(sources.values(), key=lambda copy: copy.time)}"

    def find_sources(self, guest: Guest) -> dict[str, Copy]:
        """Return by slot what a guest runs from, or nothing if it has not come from a lost node."""
        lost = self._outage.request.nodes
        for job in self._view.replication.list_jobs(guest.vmid):
            # before and after Proxmox has turned the job around
            if job.source in lost and job.target == guest.node:
                return self._read(guest, job, guest.node)
            if job.target in lost and not self._outage.has_synced(guest, job.id):
                # a new job of a guest that has always been here has left no snapshot
                sources = self._read(guest, job, guest.node)
                if guest.sid in self._view.ha.resources or UNKNOWN_REPLICA not in sources.values():
                    return sources
        return {}

    def _read(self, guest: Guest, job: Job, node: str) -> dict[str, Copy]:
        """Only this job's snapshot counts: the others may have run from the new node since."""
        sources = {}
        for slot, disk in list_data_disks(self._view.guests.read_settings(guest)).items():
            storage = self._view.storages.get(disk.storage)
            if storage.is_shared:
                sources[slot] = Copy(DISK)
            elif storage.type == "zfspool":
                try:
                    if moment := self._datasets.find_replication_time(node, storage, disk.volume, job.id):
                        sources[slot] = Copy(REPLICA, moment)
                except ProxmoxError:
                    sources[slot] = UNKNOWN_REPLICA
        return sources if any(copy.kind == REPLICA for copy in sources.values()) else {}
