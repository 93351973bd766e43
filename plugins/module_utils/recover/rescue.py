# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What becomes of one guest, and the line that the preview has for it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..core import wording
from ..core.effects import MOVES_DATA, Declared
from ..core.errors import ProxmoxError
from ..core.findings import listed
from ..guest_config.guest import Guest
from ..restore.planning import Job
from .copies import BACKUP, Copy

# The actions
MOVE, RESTORE, KEEP, LEAVE_TO_HA, STAY = "move", "restore", "keep", "ha", "stay"
# HA has put the guest on its replica before this run
FAILED_OVER = "failed_over"


@dataclass
class Rescue:
    """C(node): where the guest will be. C(sources): by slot, the copy that it goes on with. C(lost): the slots without one.

    C(remarks): why it stays, or what else the user has to know. C(is_hopeless): nothing of it has survived.
    C(may_pass): a later run may get past what keeps it down. C(failure): why it is not back, although this run has tried.
    C(backup_slots): where the backup has the data of each slot. C(edits): settings that cannot be taken along.
    C(reverted): pending settings that cannot. C(has_arrived): this run has moved or restored it.
    """

    guest: Guest
    action: str
    node: str
    sources: Mapping[str, Copy] = field(default_factory=dict)
    lost: list[str] = field(default_factory=list)
    start: bool = False
    remarks: list[str] = field(default_factory=list)
    is_hopeless: bool = False
    may_pass: bool = False
    failure: str = ""
    job: Job | None = None
    backup_slots: Mapping[str, str] = field(default_factory=dict)
    edits: dict[str, str | None] = field(default_factory=dict)
    reverted: list[str] = field(default_factory=list)
    has_arrived: bool = False
    space: Mapping[str, tuple[int, int]] = field(default_factory=dict)

    def fail(self, error: ProxmoxError) -> None:
        self.failure = error.message.rstrip(".").removeprefix(f"{self.guest.title} ")

    @property
    def oldest(self) -> Copy | None:
        return min(self.sources.values(), key=lambda copy: copy.time, default=None)

    @property
    def surviving_slots(self) -> list[str]:
        return [slot for slot, copy in self.sources.items() if copy.kind != BACKUP]

    @property
    def is_down(self) -> bool:
        return self.action == STAY or self.is_hopeless or self.may_pass or bool(self.failure)

    def describe_sources(self) -> str:
        slots = defaultdict(list)
        for slot, copy in self.sources.items():
            if not slot.startswith("unused"):
                slots[copy].append(slot)
        if len(slots) < 2:
            return f"from {next(iter(slots))}" if slots else "without disks"
        return "with " + " and ".join(f"{listed(names)} from {copy}" for copy, names in slots.items())

    def __str__(self) -> str:
        if self.failure and not self.has_arrived:
            return f"{self.guest.title} is not back: {self.failure}"
        if self.failure:
            # the next run finds it on its own disks, and cannot tell any more what they are
            outcome = f"is not back: {self.failure}. It is on {self.node} now, {self.describe_sources()}"
        elif self.action == STAY:
            outcome = f"stays down on {self.node}"
        elif self.action == LEAVE_TO_HA:
            outcome = "is left to HA"
        else:
            outcome = f"{'runs' if self.start else 'will be stopped'} on {self.node}, {self.describe_sources()}"
        losses = [f"Cannot be saved: {listed(self.lost)}"] if self.lost else []
        return ". ".join([f"{self.guest.title} {outcome}", *losses, *self.remarks])

    def as_dict(self) -> dict[str, object]:
        oldest = self.oldest
        return {
            "vmid": int(self.guest.vmid),
            "name": self.guest.name,
            "action": self.action,
            "node": self.node,
            "source": oldest and oldest.kind,
            "time": oldest and oldest.known_time,
            "lost": self.lost,
            "start": self.start,
            "down": self.is_down,
            "text": str(self),
        }

    def change(self, action: str) -> Declared:
        values = {"action": action, "vmid": int(self.guest.vmid), "name": self.guest.name, "node": self.node}
        if action == RESTORE and self.job:
            values["backup"] = self.job.backup.volume
            return wording.guest(values, action, [MOVES_DATA], place=f"on {self.node} from {self.job.backup.volume}")
        return wording.guest(values, action, place=f"{'to' if action == MOVE else 'on'} {self.node}")
