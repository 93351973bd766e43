# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Undoes what the record of a shutdown lists. Without one, it only waits for the cluster."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from ..backups.catalog import reason
from ..cluster.attendance import Attendance
from ..control import power
from ..control.start_order import Start, group_by_order, start_in_order
from ..core import wording
from ..core.errors import ProxmoxError, Timeout
from ..core.findings import listed
from ..guest_config.guest import BACKUP_LOCK
from ..lease import shutdown_record
from ..lease.record import Record
from ..lease.shutdown_record import SHUTDOWN, Shutdown
from .cluster import PowerChange, describe


class ClusterStart(PowerChange):
    def run(self) -> dict[str, Any]:
        online = self._until_ready()
        if not shutdown_record.is_open(self.machine):
            return self.result(recorded=False)
        attendance = Attendance(self.machine)
        with self.locked("startup"):
            # another run may have finished it while this one was waiting for the lock
            if record := SHUTDOWN.find(self.machine):
                self._undo(record, online)
            if self.real:
                attendance.require_same("Its guests may be down. Bring it back, or run recover.yml.")
        return self.result(recorded=True)

    def _until_ready(self) -> list[str]:
        def complete() -> tuple[bool, str]:
            missing = [node for node in self.look().nodes.list_absent_members() if node not in self.options.offline]
            quorate = Record(self.machine).writable
            return quorate and not missing, f"offline: {listed(missing)}" if missing else "no quorum"

        hint = "To start without a node, add it to pve_power_offline."
        try:
            self.patience().until("all nodes to be online", complete, interval=1)
            hint = "Repair Ceph, or add the health checks to pve_power_ceph_accept."
            self.until_healthy(self.patience())
        except Timeout as error:
            error.hint = f"{hint} Then run startup.yml again."
            if self.real:
                raise
            self.module.warn(str(error))
        return sorted(self.look().nodes.addresses)

    def _undo(self, record: Shutdown, online: Sequence[str]) -> None:
        record.stopped = False
        self.save(record)
        if record.noout and self.ceph is None:
            raise ProxmoxError(f"{self.machine.hostname} cannot clear noout.", hint="Use a node that has Ceph.")
        if self.ceph and record.noout and "noout" in self.flags():
            if self.real:
                self.ceph.command("osd unset", key="noout")
            self.changes.append(wording.item("clear", "the Ceph flag noout"))
        record.noout = False
        self.save(record)
        failed = self._start_guests(record, online)
        self._restore_ha(record)
        if failed:
            raise ProxmoxError(
                f"Not started: {'; '.join(failed)}.",
                hint="Remove the cause, or add the VMIDs to pve_power_skip. Then run startup.yml again.",
            )
        if self.real:
            SHUTDOWN.remove(self.machine)
        self.changes.append(wording.item("remove", "the record of the shutdown"))

    def _start_guests(self, record: Shutdown, online: Sequence[str]) -> list[str]:
        """Like a node that boots, it goes on after a guest that fails."""
        view, wanted = self.look(), {str(vmid) for vmid in record.guests if vmid not in self.options.skip}
        starts, failed = [], {}
        for guest in self.list_guests(view, online):
            if guest.vmid in wanted and (guest.status == "stopped" or guest.lock == BACKUP_LOCK):
                work = partial(power.start, self.api, guest, self.options.patience)
                starts.append(Start(guest, view.guests.read_config(guest, current=True).startup, work))
            wanted.discard(guest.vmid)
        # HA recovers its own guests, and those that are not listed have been removed
        for guest in view.guests.by_vmid.values() if wanted else ():
            if guest.vmid in wanted and guest.sid not in record.ha:
                failed[guest.vmid] = f"guest {guest.vmid}: {guest.node} is offline"
        failures = start_in_order(self.api, starts).failures if self.real else {}
        for guest in (start.guest for group in group_by_order(starts) for start in group):
            if guest.vmid in failures:
                failed[guest.vmid] = f"{describe(guest)}: {reason(failures[guest.vmid])}"
            else:
                self.note("start", [guest])
        record.guests = sorted(map(int, failed))
        self.save(record)
        return list(failed.values())

    def _restore_ha(self, record: Shutdown) -> None:
        """After the guests, which HA would start in any order. A state that somebody has set since then stays."""
        if Record(self.machine).read().ha:
            if self.real:
                self.arming.arm(self.patience())
            self.changes.append(wording.item("arm", "HA"))
        view = self.look()
        for sid, state in sorted(record.ha.items()):
            if view.ha.get_requested_state(sid) == "ignored":
                self.set_ha(sid, "stopped" if int(sid.partition(":")[2]) in self.options.skip else state)
        record.ha = {}
        self.save(record)
