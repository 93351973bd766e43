# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The VMIDs that a new guest may get. The datacenter option C(next-id) can limit them (PVE/GuestID.pm)."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, field

from ..api.connection import Api
from ..core.kinds import parse_property_string, read_bool
from ..node.machine import Machine

SINCE = (9, 2, 30)
VMIDS = range(100, 1_000_000_000)
_USED = "/etc/pve/virtual-guest/used-guest-ids"


@dataclass(frozen=True)
class NewVmids:
    """C(spent): VMIDs that guests had before, if they cannot be used again (C(unique))."""

    allowed: range = VMIDS
    spent: tuple[range, ...] = ()
    unique: bool = field(default=False, compare=False)

    @classmethod
    def read(cls, api: Api, machine: Machine) -> NewVmids:
        stored = api.get("/cluster/options").get("next-id") if api.client.version >= SINCE else None
        option = parse_property_string(stored) if isinstance(stored, str) else stored or {}
        if not read_bool(option.get("enforce", 0)):
            return cls()
        text = machine.read(_USED) if read_bool(option.get("unique", 0)) and not api.host else None
        lines = re.findall(r"(?m)^(\d+)(?:-(\d+))?$", text or "")
        return cls(
            range(max(int(option.get("lower", 100)), 100), int(option.get("upper", 1_000_000))),
            tuple(range(int(first), int(last or first) + 1) for first, last in lines),
            read_bool(option.get("unique", 0)),
        )

    def objection(self, vmid: int) -> str | None:
        if vmid not in self.allowed:
            return f"only allows new VMIDs from {self.allowed.start} to {self.allowed.stop - 1}"
        return "does not allow a VMID that was used before" if any(vmid in one for one in self.spent) else None

    def spares(self, first: int) -> Iterable[int]:
        """From C(first) on. If that is not allowed, from the end of the range downwards, away from the VMIDs of new guests."""
        candidates = range(first, self.allowed.stop) if first in self.allowed else reversed(self.allowed)
        return (vmid for vmid in candidates if not self.objection(vmid))
