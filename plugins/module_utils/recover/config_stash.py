# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Frees the VMID of a guest for its restore, and gives the restored volumes to its latest configuration.

Proxmox would destroy every volume in a configuration that a restore replaces, even those that have survived.
"""

from __future__ import annotations

import time
from collections.abc import Collection

from ..core.errors import writing
from ..guest_config.config import GuestConfig
from ..lease.losses import Parked
from ..lease.lost_node import advice
from ..machine.files import write
from ..restore.journal import Entry
from ..restore.session import Session
from .leaving import config_text
from .ledger import Ledger
from .rescue import Rescue

FOLDER = "/etc/pve/priv/baremetal-proxmox-lost-guests"


class ConfigStash:
    def __init__(self, ledger: Ledger, session: Session) -> None:
        self._ledger, self._session, self._machine = ledger, session, ledger.machine

    def park(self, rescue: Rescue) -> None:
        """A restore also overwrites the guest's firewall, so that file is copied."""
        guest = rescue.guest
        self._machine.path(FOLDER).mkdir(exist_ok=True)
        self._copy(_firewall(guest.vmid), _parked(guest.vmid, "fw"))
        with self._ledger.editing() as state:
            state.guests[guest.vmid].parked = Parked(
                guest.config_file, rescue.surviving_slots, dict(rescue.backup_slots), rescue.edits
            )
        self._rename(guest.config_file, _parked(guest.vmid))

    def complete(self, vmid: str, entry: Entry) -> None:
        """After the restore. This can be repeated."""
        parked = self._ledger.state.guests[vmid].parked
        if parked and (text := self._machine.read(_parked(vmid))):
            restored = GuestConfig.from_file(self._machine.read(entry.file) or "").current
            text = config_text.edit(text, parked.edits)
            merged = config_text.with_restored_volumes(text, restored, parked.kept, parked.slots)
            write(self._machine.path(entry.file), merged)
            self._copy(_parked(vmid, "fw"), _firewall(vmid))
            self._machine.path(_parked(vmid)).unlink()
        self._session.restorer.journal.drop(entry.vmid)
        self._forget(vmid)

    def put_back(self, vmid: str) -> None:
        """After a restore that has failed."""
        parked = self._ledger.state.guests[vmid].parked
        if parked and self._machine.lstat(_parked(vmid)):
            self._copy(_parked(vmid, "fw"), _firewall(vmid))
            self._rename(_parked(vmid), parked.file)
        self._forget(vmid)

    def settle(self, lost: Collection[str]) -> None:
        """Complete or undo what a killed run has begun. The session has already dealt with the restores themselves."""
        for vmid in [vmid for vmid, guest in self._ledger.state.guests.items() if guest.parked]:
            begun = self._session.restorer.journal.read().restores.get(int(vmid))
            if entry := self._session.waiting.get(int(vmid)):
                self.complete(vmid, entry)
            elif begun and begun.node not in lost:
                problem = f"the restore of guest {vmid} has to wait for {begun.node}"
                self._ledger.leave_unfinished(vmid, problem, advice(begun.node))
            elif begun:
                # only the stub of the restore is there
                self._machine.path(begun.file).unlink(missing_ok=True)
                self._session.restorer.journal.drop(begun.vmid)
                self.put_back(vmid)
            elif int(vmid) in self._session.present and self._machine.lstat(_parked(vmid)):
                place = self.archive(vmid, _parked(vmid))
                self._ledger.warn(
                    f"another guest has got the VMID {vmid} during its restore", f"Its old file is {place}"
                )
                self._forget(vmid)
            else:
                self.put_back(vmid)

    def archive(self, vmid: str, file: str) -> str:
        """Take a configuration out of the cluster for good, and return where it is kept."""
        place = f"{FOLDER}/{vmid}-{time.strftime('%Y%m%d-%H%M%S', time.gmtime())}.conf"
        self._machine.path(FOLDER).mkdir(exist_ok=True)
        self._rename(file, place)
        return place

    def _forget(self, vmid: str) -> None:
        with self._ledger.editing() as state:
            state.guests[vmid].parked = None
        self._machine.path(_parked(vmid, "fw")).unlink(missing_ok=True)

    def _copy(self, source: str, target: str) -> None:
        """Also copy the absence of a file."""
        text = self._machine.read(source)
        if text is None:
            self._machine.path(target).unlink(missing_ok=True)
        elif text != self._machine.read(target):
            write(self._machine.path(target), text, 0o600 if target.startswith(FOLDER) else 0o640)

    def _rename(self, old: str, new: str) -> None:
        with writing(new):
            self._machine.path(old).rename(self._machine.path(new))


def _parked(vmid: str, suffix: str = "conf") -> str:
    return f"{FOLDER}/{vmid}.{suffix}"


def _firewall(vmid: str) -> str:
    return f"/etc/pve/firewall/{vmid}.fw"
