# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The size that Proxmox gives a DB or WAL if the call has none (PVE/API2/Ceph/OSD.pm, get_db_wal_sizes in PVE/Ceph/Tools.pm)."""

from __future__ import annotations

from functools import cached_property

from ...machine.machine import Machine
from .. import conf
from ..connection import Ceph
from .disks import Disk

_SHARES = {"db": 10, "wal": 100}


class DefaultSizes:
    """C(certain): no other step of the run can change Ceph's settings before the OSDs are created."""

    def __init__(self, machine: Machine, ceph: Ceph | None, *, certain: bool) -> None:
        self.machine, self.ceph, self.certain = machine, ceph, certain

    @cached_property
    def _sections(self) -> list[dict[str, str]]:
        """Ceph's settings in the order in which Proxmox asks."""
        rows = [row for row in self.ceph.command("config dump") if not row.get("mask")] if self.ceph else []
        stored = [{row["name"]: row["value"] for row in rows if row["section"] == name} for name in ("osd", "global")]
        file = conf.parse(self.machine.read(conf.PATH) or "")
        return [*stored, file.get("osd", {}), file.get("global", {})]

    def of(self, kind: str, data: Disk) -> int:
        """Return the bytes for the C(db) or C(wal) of an OSD on this disk."""
        values = [str(one.get(f"bluestore_block_{kind}_size", "")) for one in self._sections]
        return next((int(one) for one in values if one.isdecimal() and int(one)), data.size // _SHARES[kind])
