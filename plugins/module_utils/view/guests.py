# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests of a cluster, their configurations, and whether they run."""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from functools import cache, cached_property

from ..core.errors import ApiError, ProxmoxError
from ..guest_config.config import GuestConfig, Section
from ..guest_config.guest import BACKUP_LOCK, CONTAINER, KINDS, VM, Guest, GuestKind
from ..guest_config.values import get_number, get_switch, get_table, get_text
from .answers import Answers, Row
from .ha import QUEUED
from .nodes import Nodes


@dataclass(frozen=True)
class GuestStatus:
    """What its node says now. C(detail): the state of QEMU, such as V(paused). C(is_managed): HA decides where it runs."""

    has_process: bool
    detail: str = ""
    name: str = ""
    lock: str = ""
    is_template: bool = False
    is_managed: bool = False
    ha_state: str = ""

    @classmethod
    def from_row(cls, row: Row) -> GuestStatus:
        """A new HA resource has no state until the manager's next round."""
        ha = get_table(row, "ha")
        ha_state = get_text(ha, "state")
        if ha.get("managed"):
            ha_state = ha_state or QUEUED
        return cls(
            has_process=row.get("status") != "stopped",
            detail=get_text(row, "qmpstatus") or get_text(row, "status"),
            name=get_text(row, "name"),
            lock=get_text(row, "lock"),
            is_template=bool(get_switch(row, "template")),
            is_managed=bool(ha.get("managed")),
            ha_state=ha_state,
        )

    @property
    def is_running(self) -> bool:
        """A stopped VM or a template has a process during its backup, which reads the disks through a paused QEMU."""
        return self.has_process and not self.is_template and (self.lock, self.detail) != (BACKUP_LOCK, "prelaunch")

    def __str__(self) -> str:
        if self.ha_state:
            return f"{self.detail}, in the HA state {self.ha_state}"
        return self.detail


class Guests:
    def __init__(self, answers: Answers) -> None:
        self._answers = answers
        self._files: dict[str, str | None] = {}

    @cached_property
    def by_vmid(self) -> dict[str, Guest]:
        """By VMID, in ascending order."""
        rows = self._answers.read_resources(KINDS, "/cluster/resources", type="vm")
        return {guest.vmid: guest for guest in sorted(map(Guest.from_row, rows), key=lambda guest: int(guest.vmid))}

    def without(self, vmids: Collection[str]) -> Guests:
        guests = copy.copy(self)
        guests.by_vmid = {vmid: guest for vmid, guest in self.by_vmid.items() if vmid not in vmids}
        return guests

    def list_on(self, node: str, kinds: Iterable[GuestKind] = (VM, CONTAINER), **filters: int) -> list[Guest]:
        """Ask the node itself, because the list of the cluster is some seconds old."""
        guests = []
        for kind in kinds:
            for row in self._answers.read_rows(f"/nodes/{node}/{kind.type}", **filters):
                guests.append(Guest.from_row({**row, "node": node, "type": kind.type}))
        return guests

    def list_running_on(self, node: str, kinds: Iterable[GuestKind] = (VM, CONTAINER)) -> list[Guest]:
        running = []
        for guest in self.list_on(node, kinds):
            if guest.status == "stopped" or guest.is_template:
                continue
            if (guest.kind, guest.lock) != (VM, BACKUP_LOCK) or self.read_status(guest).is_running:
                running.append(guest)
        return running

    def read_status(self, guest: Guest) -> GuestStatus:
        return GuestStatus.from_row(self._answers.read_row(f"{guest.path}/status/current"))

    def read_config(self, guest: Guest, *, current: bool | None = None, snapshot: str | None = None) -> Section:
        """By default, the pending changes count as made."""
        return Section.from_answer(self._answers.read_row(f"{guest.path}/config", current=current, snapshot=snapshot))

    def find_config(self, guest: Guest) -> Section | None:
        """Return None for a guest that has been moved or removed since it was listed."""
        try:
            return self.read_config(guest)
        except ApiError:
            return None

    def read_whole_config(self, guest: Guest) -> GuestConfig:
        return GuestConfig.from_pending_rows(self._answers.read_rows(f"{guest.path}/pending"))

    def list_snapshots(self, guest: Guest) -> list[str]:
        return sorted(self.read_snapshot_times(guest))

    def read_snapshot_times(self, guest: Guest) -> dict[str, int]:
        rows = self._answers.read_table(f"{guest.path}/snapshot", "name")
        return {name: get_number(row, "snaptime") or 0 for name, row in rows.items() if name != "current"}

    def has_feature(self, guest: Guest, feature: str) -> bool:
        return bool(self._answers.read_row(f"{guest.path}/feature", feature=feature).get("hasFeature"))

    def read_file(self, guest: Guest) -> str:
        """This takes no call, and also works for an offline node. It is empty if the guest has left since it was listed."""
        # a remote run may be on a node of another cluster
        if guest.config_file not in self._files and not self._answers.is_remote:
            self._files[guest.config_file] = self._answers.machine.read(guest.config_file)
        return self._files.get(guest.config_file) or ""

    def read_config_file(self, guest: Guest) -> GuestConfig:
        return _parse_file(self.read_file(guest))

    def read_settings(self, guest: Guest) -> Section:
        """Return the current settings in its file."""
        return self.read_config_file(guest).current


_parse_file = cache(GuestConfig.from_file)


def describe_offline_guest(guest: Guest) -> str:
    return f"{guest.kind.noun} {guest.vmid} is on the node {guest.node}, which is offline"


def describe_offline_guests(nodes: Nodes, guests: Iterable[Guest]) -> list[str]:
    """Their own status does not tell: pmxcfs keeps the last one for five minutes (status.c)."""
    return [describe_offline_guest(guest) for guest in guests if nodes.is_offline(guest.node)]


def require_online(nodes: Nodes, guests: Iterable[Guest]) -> None:
    if problems := describe_offline_guests(nodes, guests):
        raise ProxmoxError(
            f"{'; '.join(problems)}. Nothing was changed.", hint="Start the node, or leave its guests out."
        )
