# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rebuild that has begun. It is recorded before the first change, so that the next run can complete it."""

from __future__ import annotations

from dataclasses import asdict, dataclass, field

from ...core.errors import ProxmoxError
from ...definitions.changes import Present, Wanted
from ...guest_config.guest import KINDS, Guest
from ...guest_config.options import GuestOptions, parse_options
from ...resources.records import Records
from .attachments import Ties


@dataclass
class Entry:
    """The old guest. C(removed): it is destroyed, so that a guest with its VMID is the new one.

    C(request): the time that its item had as C(rebuild). C(since): when the rebuild began.
    C(untied): the guest has yet to get back its addresses, firewall, pool and permissions.
    """

    kind: str
    name: str
    node: str
    running: bool
    template: bool
    marks: list[str]
    ties: Ties
    request: int
    since: int
    removed: bool = False
    untied: bool = False

    @classmethod
    def read(cls, records: Records, vmid: str) -> Entry:
        data = records.read(vmid)
        try:
            return cls(**{**data, "ties": Ties(**data["ties"])})
        except (KeyError, TypeError):
            hint = f"Remove it, and check the pool, permissions, firewall, HA resource and jobs of guest {vmid}."
            raise ProxmoxError(f"{records.path(vmid)} is damaged.", hint=hint) from None

    def write(self, records: Records, vmid: str) -> None:
        records.write(vmid, asdict(self))


@dataclass
class Rebuild:
    """C(old): the guest, if it has yet to be destroyed, with its C(volumes), C(snapshots) and the VMIDs of its linked C(clones).

    C(withdrawn): the old guest still exists and stays, so that it only gets back what an interrupted run has taken.
    C(restored): it exists because somebody has restored a backup.
    """

    item: Wanted
    entry: Entry
    old: Present | None = None
    withdrawn: bool = False
    restored: bool = False
    volumes: list[str] = field(default_factory=list)
    snapshots: list[str] = field(default_factory=list)
    clones: list[str] = field(default_factory=list)

    @property
    def wanted(self) -> GuestOptions:
        return parse_options(self.item.values)

    @property
    def guest(self) -> Guest:
        return Guest(self.item.key, KINDS[self.entry.kind], self.entry.node, self.entry.name)

    @property
    def starts(self) -> bool:
        """Whether the guest runs afterwards. A default for new guests does not start one that was stopped."""
        wanted = self.wanted
        if wanted.template:
            return False
        is_enforced = wanted.running is not None and "running" not in wanted.create_only
        if is_enforced or self.entry.template:
            return bool(wanted.running)
        return self.entry.running
