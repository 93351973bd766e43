# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster at one moment of a recovery."""

from __future__ import annotations

import time
from dataclasses import replace
from functools import cached_property

from ..cluster.membership import read_membership
from ..guest_config.guest import Guest
from ..guest_config.values import get_number
from ..lease.record import Record
from ..view.cluster import ClusterView
from ..view.ha import HaService
from ..view.replication import Job
from .options import RecoverOptions


class Outage:
    """C(reviving_storages): those that only work after a repair that a preview does not make."""

    def __init__(self, view: ClusterView, request: RecoverOptions) -> None:
        self.view, self.api, self.machine, self.request = view, view.api, view.machine, request
        self.reviving_storages: set[str] = set()
        self.is_ceph_silent = False

    @cached_property
    def guests(self) -> dict[str, Guest]:
        """The cluster forgets the name of a guest five minutes after the loss of its node."""
        view = self.view
        return {
            vmid: replace(one, name=view.guests.read_settings(one).name)
            for vmid, one in view.guests.by_vmid.items()
            if view.guests.read_file(one)
        }

    @cached_property
    def members(self) -> set[str]:
        """From corosync.conf, because the API still lists a removed node for a moment."""
        conf = read_membership(self.machine).conf
        return set(conf.nodes) if conf else set()

    def list_jobs_on(self, node: str) -> list[Job]:
        """Reading their state takes a lock of the cluster, so a preview without quorum finds none."""
        return self.view.replication.list_jobs_on(node) if Record(self.machine).writable else []

    def has_synced(self, guest: Guest, job_id: str) -> bool:
        """Return whether a job has run from where its guest is now."""
        return any(job.id == job_id and job.synced for job in self.list_jobs_on(guest.node))

    def may_have_been_away(self, guest: Guest, job_id: str) -> bool:
        """Return whether HA may have run a guest on a job's target, while its own node was off after the job's last run.

        If HA has then brought it back, the job still shows that success.
        """
        uptime = self.view.nodes.by_name[guest.node].uptime
        if not uptime or guest.sid not in self.view.ha.resources:
            return False
        last_runs = [get_number(job.settings, "last_sync") for job in self.list_jobs_on(guest.node) if job.id == job_id]
        return any(moment and moment < time.time() - uptime for moment in last_runs)

    def has_local_volumes(self, guest: Guest) -> bool:
        return any(
            self.view.storages.get(name).is_local for name in self.view.guests.read_settings(guest).list_data_storages()
        )

    def is_being_changed(self, guest: Guest) -> bool:
        """Return whether a task on a node that is online holds the guest, whose volumes may then be on their way."""
        lock = self.view.guests.read_settings(guest).lock
        return bool(lock) and any(task.is_working and guest.vmid in task.vmids for task in self.view.tasks.of_cluster)

    def will_ha_recover(self, guest: Guest) -> bool:
        """The manager leaves a guest alone that has failed before, was frozen for a reboot, or is pinned to lost nodes.

        Nor does it fence a node in maintenance for a stopped guest (next_state_stopped in PVE/HA/Manager.pm).
        """
        requested = self.view.ha.get_requested_state(guest.sid)
        if requested not in ("started", "stopped"):
            return False
        status = self.view.ha.status
        state = status.services.get(guest.sid, HaService()).state
        if status.is_disarmed:
            return True
        pin = self.view.ha.find_pin(guest.sid)
        if pin and not pin.best(self.list_hosts()):
            return False
        if requested == state == "stopped" and status.nodes.get(guest.node) == "maintenance":
            return False
        return state not in ("freeze", "error")

    def will_be_online(self, node: str) -> bool:
        return self.view.nodes.is_online(node) or (self.request.is_rejoining and node in self.request.nodes)

    def list_hosts(self) -> list[str]:
        return sorted(filter(self.will_be_online, self.view.nodes.by_name))

    def list_lost_nodes(self) -> list[str]:
        """Return those of the user's nodes that are not online."""
        return [node for node in self.request.nodes if not self.view.nodes.is_online(node)]

    def list_absent_nodes(self) -> list[str]:
        """Return the nodes that are offline, although the user has not named them."""
        return sorted(self.members - {*self.list_hosts(), *self.request.nodes})
