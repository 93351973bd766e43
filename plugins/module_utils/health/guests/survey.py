# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests of a cluster as one node sees them. Nothing here makes a call for a single guest."""

from __future__ import annotations

from collections import defaultdict
from functools import cached_property

from ...guest_config.guest import Guest
from ...view.tasks import Task
from .. import capacity, mounts
from ..sources.probe import Probe

# More than the two files of the task archive hold
_MOST_TASKS = 5000


class Survey:
    def __init__(self, probe: Probe) -> None:
        self.probe, self.machine, self.node, self.view = probe, probe.machine, probe.name, probe.view
        self.offline: set[str] = set()
        # the watch needs all resources anyway
        if probe.is_watch or probe.may_have_offline_nodes:
            self.offline = capacity.offline(map(dict, self.view.resources))
        self.guests, self.text, self.settings = (
            self.view.guests.by_vmid,
            self.view.guests.read_file,
            self.view.guests.read_settings,
        )

    def has_changed(self, guest: Guest) -> bool:
        """Return whether a task has worked on it since its file was read, so that a finding may be outdated."""
        return self.machine.read(guest.config_file) != self.text(guest)

    def lock(self, guest: Guest) -> str:
        return self.settings(guest).lock

    def title(self, guest: Guest) -> str:
        return f"{guest.kind.noun} {guest.vmid} {self.settings(guest).name}".strip()

    def ha_state(self, guest: Guest) -> str:
        """Return nothing for a guest that HA leaves alone."""
        return "" if guest.ha_state == "ignored" else guest.ha_state

    @cached_property
    def own(self) -> list[Guest]:
        return [guest for guest in self.guests.values() if guest.node == self.node and self.text(guest)]

    @cached_property
    def unmounted(self) -> dict[str, str]:
        return mounts.find_missing(self.machine, self.probe.definitions)

    @cached_property
    def tasks(self) -> list[Task]:
        """Those of this node since it has started, the oldest first."""
        since = int(self.machine.boot_time())
        return sorted(
            reversed(self.view.tasks.list_all(self.node, since=since, limit=_MOST_TASKS)), key=lambda task: task.began
        )

    @cached_property
    def _tasks_by_guest(self) -> dict[str, list[Task]]:
        found = defaultdict(list)
        for task in self.tasks:
            for vmid in task.vmids:
                found[vmid].append(task)
        return found

    def tasks_of(self, guest: Guest) -> list[Task]:
        return self._tasks_by_guest.get(guest.vmid, [])

    @cached_property
    def _working(self) -> list[Task]:
        return [task for task in self.tasks if task.is_working]

    @cached_property
    def working_elsewhere(self) -> list[Task]:
        others = (task for task in self.view.tasks.of_cluster if task.node not in (self.node, *self.offline))
        return [task for task in others if task.is_working]

    def is_busy(self, guest: Guest) -> bool:
        """Return whether a running task names the guest. That of a migration runs on the node that it comes from."""
        if any(task.is_working for task in self.tasks_of(guest)):
            return True
        return self.lock(guest) == "migrate" and any(guest.vmid in task.vmids for task in self.working_elsewhere)

    def may_be_busy(self, guest: Guest) -> bool:
        return self.is_busy(guest) or any(task.may_hold(self.lock(guest), guest.kind) for task in self._working)
