# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a recovery has changed on a backup server and has to put back. It is written before each such change."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from ...core.errors import InputError
from ...machine.machine import MARKS, Machine
from ...machine.stored import Stored


@dataclass
class Record:
    """C(server): the one that is recovered. C(settings): earlier values by API path. C(acl): removed entries.

    C(owners): earlier owners by group. C(stores): the datastores that are recovered on this server.
    """

    server: str
    settings: dict[str, dict[str, Any]] = field(default_factory=dict)
    acl: list[dict[str, Any]] = field(default_factory=list)
    owners: dict[str, str] = field(default_factory=dict)
    stores: list[str] = field(default_factory=list)

    @classmethod
    def read(cls, machine: Machine, server: str) -> Record | None:
        record = RECOVERY.find(machine)
        if record and record.server != server:
            raise InputError(f"this server is held for the recovery of {record.server}.", hint="Finish that one first.")
        return record

    def save(self, machine: Machine) -> None:
        machine.path(MARKS).mkdir(parents=True, exist_ok=True)
        RECOVERY.write(machine, self)


RECOVERY = Stored(f"{MARKS}/recovery", Record, "Repair it: it has the settings to put back.", may_be_empty=False)
