# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a cluster has at one moment. A view serves one step: after a change or a wait, take a new one."""

from __future__ import annotations

import copy
from collections.abc import Collection
from functools import cached_property

from ..api.connection import Api
from ..core.errors import ApiError
from ..guest_config.guest import HOME_TAG, Guest
from ..lease.record import Record
from ..machine.machine import Machine
from .answers import Answers, Planned, Row
from .datacenter import Datacenter
from .guests import Guests
from .ha import Ha, HaStatus
from .nodes import Nodes
from .replication import Replication
from .storages import Storages
from .tasks import Tasks


class ClusterView:
    """Methods that begin with C(find) return nothing instead of raising an error of the API."""

    def __init__(self, api: Api, machine: Machine | None = None, planned: Planned | None = None) -> None:
        self._answers = answers = Answers(api, machine, planned)
        self.api, self.machine, self.planned = answers.api, answers.machine, answers.planned
        self.datacenter = Datacenter(answers)
        self.nodes = Nodes(answers)
        self.storages = Storages(answers, self.nodes)
        self.guests = Guests(answers)
        self.ha = Ha(answers, self.nodes, self.datacenter)
        self.replication = Replication(answers, self.nodes, self.storages, self.guests)
        self.tasks = Tasks(answers)

    def fresh(self) -> ClusterView:
        """Return a view that asks everything again."""
        return ClusterView(self.api, self.machine, self.planned)

    def without(self, vmids: Collection[str]) -> ClusterView:
        """Return the cluster as it is once these guests are removed."""
        view = copy.copy(self)
        if vmids:
            view.guests = self.guests.without(vmids)
            view.replication = Replication(self._answers, self.nodes, self.storages, view.guests)
        return view

    @property
    def is_remote(self) -> bool:
        return self._answers.is_remote

    @property
    def resources(self) -> list[Row]:
        return self._answers.resources

    @cached_property
    def maintenance(self) -> dict[str, str]:
        """The nodes that are in maintenance, each with who or what says so. A remote run only sees HA and the tags."""
        reasons = {}
        for node in self.list_drained_by_tags():
            reasons[node] = f"guests have the tag {HOME_TAG}{node}"
        for node in self.list_drained_by_ha():
            reasons[node] = "maintenance mode of the HA manager"
        if not self.is_remote:
            for node, noted in Record(self.machine).read().nodes.items():
                reasons[node] = str(noted)
        return reasons

    def describe_maintenance(self, node: str) -> str | None:
        if node not in self.maintenance:
            return None
        return f"{node} is in maintenance ({self.maintenance[node]})"

    def list_drained_by_tags(self) -> list[str]:
        """Proxmox may have changed the case of a tag."""
        tags: set[str] = set()
        for guest in self.guests.by_vmid.values():
            tags.update(map(str.lower, guest.tags))
        if not any(tag.startswith(HOME_TAG) for tag in tags):
            return []
        return [node for node in self.nodes.by_name if f"{HOME_TAG}{node}".lower() in tags]

    def list_drained_by_ha(self) -> list[str]:
        return sorted((self.ha.find_status() or HaStatus()).in_maintenance)

    def list_backup_jobs(self) -> list[Row]:
        return self._answers.read_rows("/cluster/backup")

    def list_pools(self) -> list[str]:
        return list(self._answers.read_table("/pools", "poolid"))

    def read_preconditions(self, guest: Guest, target: str) -> Row:
        """Return what Proxmox says about a migration beforehand. For containers, Proxmox VE 8 has no such call."""
        try:
            return self._answers.read_row(f"{guest.path}/migrate", target=target)
        except ApiError as error:
            if error.status != 501:
                raise
        return {}
