# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which guests belong to the tests: the canary, whose record is in the cluster's file system, and its restored copy."""

from __future__ import annotations

from dataclasses import dataclass

from ..api.connection import Api
from ..guest_config.guest import Guest
from ..machine.machine import Machine
from ..machine.stored import Stored
from ..restore.journal import Journal
from ..view.cluster import ClusterView
from .units import PREFIX

PATH = f"/etc/pve/priv/{PREFIX}.json"


@dataclass
class Record:
    """C(mark): the notes of the canary and of its backup, by which they differ from whatever gets the VMID later.

    C(backups): the node and the storage of each backup that was begun.
    """

    vmid: int
    mark: str
    backups: list[list[str]]

    def __post_init__(self) -> None:
        self.vmid, self.mark = int(self.vmid), self.mark.strip()
        self.backups = [[node, storage] for node, storage in self.backups]
        if not self.mark:
            raise ValueError("no mark")


CANARY = Stored(PATH, Record, hint="Remove it, and look for a VM with the name accept-canary.")


def node_of(machine: Machine, record: Record) -> str | None:
    """Where the canary is, None if it does not exist."""
    for folder in sorted(machine.path("/etc/pve/nodes").iterdir()):
        text = machine.read(f"/etc/pve/nodes/{folder.name}/qemu-server/{record.vmid}.conf") or ""
        if f"#{record.mark}" in text.splitlines():
            return folder.name
    return None


def others(api: Api, machine: Machine) -> list[Guest]:
    """The guests of the users, without templates."""
    own = _vmids(machine)
    return [
        guest
        for guest in ClusterView(api).guests.by_vmid.values()
        if int(guest.vmid) not in own and not guest.is_template
    ]


def _vmids(machine: Machine) -> set[int]:
    record = CANARY.find(machine)
    if not (record and node_of(machine, record)):
        return set()
    restores = Journal(machine).read().restores.items()
    return {
        record.vmid,
        *(vmid for vmid, one in restores if one.mark and f"-{record.vmid}-" in one.backup.replace("/", "-")),
    }
