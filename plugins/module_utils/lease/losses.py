# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the recovery from the loss of a node has to remember: one JSON file in the cluster file system.

Each entry is written before the change that it describes, so that the next run can complete or undo that change.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ..core.errors import ProxmoxError
from ..core.findings import Finding
from ..machine.machine import Machine
from ..machine.stored import Stored
from .lost_node import advice

if TYPE_CHECKING:
    from ..machine.answer import ReplicationInfo

PATH = "/etc/pve/priv/baremetal-proxmox-losses.json"


@dataclass
class Parked:
    """A configuration that has made way for a restore. C(file): where it was.

    C(kept): the slots that need no backup. C(slots): where the backup has the data of each slot.
    C(edits): the settings that change with the restore.
    """

    file: str
    kept: list[str] = field(default_factory=list)
    slots: dict[str, str] = field(default_factory=dict)
    edits: dict[str, str | None] = field(default_factory=dict)


@dataclass
class Affected:
    """A guest that ran on the lost node C(origin). C(start): it has yet to be started, or None if nobody knows.

    C(outdated): the nodes whose volumes of it are to be set aside. C(jobs): its paused replication jobs.
    C(ha_state): the state that it gets back when it is handed over to HA again.
    """

    origin: str
    start: bool | None = False
    outdated: list[str] = field(default_factory=list)
    jobs: list[str] = field(default_factory=list)
    ha_state: str = ""
    parked: Parked | None = None


@dataclass
class Pin:
    """A setting that keeps HA from moving guests to C(node). C(before): its value, or None if it had none."""

    node: str
    path: str
    setting: str
    before: int | None


@dataclass
class State:
    """C(rejoining): by lost node, whether it has a new boot disk and is being taken back."""

    rejoining: dict[str, bool] = field(default_factory=dict)
    guests: dict[str, Affected] = field(default_factory=dict)
    pins: list[Pin] = field(default_factory=list)

    def list_held_paths(self) -> dict[str, str]:
        """Return the API paths of the jobs and HA settings that the recovery has changed, each with its lost node."""
        held = {pin.path: pin.node for pin in self.pins}
        for vmid, guest in self.guests.items():
            held |= {f"/cluster/replication/{job}": [*guest.outdated, guest.origin][0] for job in guest.jobs}
            if guest.ha_state:
                held |= {f"/cluster/ha/resources/{prefix}:{vmid}": guest.origin for prefix in ("vm", "ct")}
        return held


LOSSES = Stored(
    PATH,
    State,
    hint="Remove it, and look for disabled replication jobs and for HA guests without failback.",
    lock="baremetal-proxmox-losses",
)
read = LOSSES.read


def list_rejoining(machine: Machine) -> list[str]:
    """A damaged record must not keep a node from being read."""
    try:
        return sorted(node for node, is_rejoining in read(machine).rejoining.items() if is_rejoining)
    except ProxmoxError:
        return []


def mark_paused(machine: Machine, jobs: Iterable[ReplicationInfo]) -> None:
    """A job that has failed for the loss of its target keeps that error for as long as the recovery pauses it."""
    for job in jobs:
        with contextlib.suppress(ProxmoxError):
            if job["error"] and f"/cluster/replication/{job['id']}" in read(machine).list_held_paths():
                job["paused"] = True


def advise_finishing(node: str) -> str:
    return f"Finish the recovery first. {advice(node)}"


def describe_risk(sid: str, node: str) -> Finding:
    return Finding("", f"HA could then move {sid} to {node}, whose volumes of it may be newer", advise_finishing(node))
