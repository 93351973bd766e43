# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The VMIDs that a new guest may get. The datacenter option C(next-id) can limit them (PVE/GuestID.pm)."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, field

from ..core.identifiers import VMIDS
from ..guest_config.values import get_number, get_switch
from ..view.cluster import ClusterView

SINCE = (9, 2, 30)
_USED = "/etc/pve/virtual-guest/used-guest-ids"


@dataclass(frozen=True)
class NewVmids:
    """C(spent): VMIDs that guests had before, if they cannot be used again (C(unique))."""

    allowed: range = VMIDS
    spent: tuple[range, ...] = ()
    unique: bool = field(default=False, compare=False)

    @classmethod
    def read(cls, view: ClusterView) -> NewVmids:
        option = view.datacenter.read_option("next-id") if view.api.client.version >= SINCE else {}
        if not get_switch(option, "enforce"):
            return cls()
        unique = bool(get_switch(option, "unique"))
        text = view.machine.read(_USED) if unique and not view.is_remote else None
        lines = re.findall(r"(?m)^(\d+)(?:-(\d+))?$", text or "")
        return cls(
            range(max(get_number(option, "lower") or 100, 100), get_number(option, "upper") or 1_000_000),
            tuple(range(int(first), int(last or first) + 1) for first, last in lines),
            unique,
        )

    def objection(self, vmid: int) -> str | None:
        if vmid not in self.allowed:
            return f"only allows new VMIDs from {self.allowed.start} to {self.allowed.stop - 1}"
        return "does not allow a VMID that was used before" if any(vmid in one for one in self.spent) else None

    def spares(self, first: int) -> Iterable[int]:
        """From C(first) on. If that is not allowed, from the end of the range downwards, away from the VMIDs of new guests."""
        candidates = range(first, self.allowed.stop) if first in self.allowed else reversed(self.allowed)
        return (vmid for vmid in candidates if not self.objection(vmid))
