# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restores that have begun, and the results of drills: one JSON file in the cluster file system.

An entry is written before Proxmox is asked, so that the next run knows what a killed one may have left.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import partial

from ..guest_config.guest import KINDS, Guest
from ..machine.machine import Machine
from ..machine.stored import Stored

PATH = "/etc/pve/priv/baremetal-proxmox-restores.json"


@dataclass
class Entry:
    """A restore under C(vmid) to C(storages). C(tasks), C(volumes), C(firewall): what that VMID had before, and is not ours.

    C(replaced): those volumes that Proxmox destroys for it, and whose names new ones may get. C(stopped): their guest was shut
    down. C(mark): the notes of a temporary copy. C(moves): storages by slot. C(restored): only its start is left.
    C(unlisted): storages where it is unknown which volumes the VMID had before.
    C(paused): replication jobs that it has disabled. C(replicas): by node, the volumes to delete once it has succeeded.
    """

    vmid: int
    type: str
    node: str
    backup: str
    run: str
    storages: list[str] = field(default_factory=list)
    tasks: list[str] = field(default_factory=list)
    volumes: list[str] = field(default_factory=list)
    replaced: list[str] = field(default_factory=list)
    firewall: bool = False
    mark: str = ""
    stopped: bool = False
    moves: dict[str, str] = field(default_factory=dict)
    start: bool = False
    restored: bool = False
    unlisted: list[str] = field(default_factory=list)
    paused: list[str] = field(default_factory=list)
    replicas: dict[str, list[str]] = field(default_factory=dict)

    @property
    def guest(self) -> Guest:
        return Guest(str(self.vmid), KINDS[self.type], self.node)

    @property
    def path(self) -> str:
        return self.guest.path

    @property
    def file(self) -> str:
        return self.guest.config_file


@dataclass
class Drill:
    """The last drill of the guest C(name): its C(time), and its C(error) if it failed.

    Of the last one that passed: C(passed), its time; C(seconds) for the restore; C(booted), whether the boot was checked.
    """

    name: str
    time: int
    error: str | None = None
    passed: int | None = None
    seconds: float | None = None
    booted: bool = False


@dataclass
class State:
    restores: dict[int, Entry] = field(default_factory=dict)
    drills: dict[int, Drill] = field(default_factory=dict)


RESTORES = Stored(
    PATH,
    State,
    hint="Remove it, and look for guests with the tag drill or the lock create.",
    lock="baremetal-proxmox-restores",
)


class Journal:
    def __init__(self, machine: Machine) -> None:
        self.read = partial(RESTORES.read, machine)
        self.edit = partial(RESTORES.edit, machine)

    def put(self, entry: Entry) -> None:
        with self.edit() as state:
            state.restores[entry.vmid] = entry

    def drop(self, *vmids: int) -> None:
        with self.edit() as state:
            state.restores = {vmid: one for vmid, one in state.restores.items() if vmid not in vmids}
