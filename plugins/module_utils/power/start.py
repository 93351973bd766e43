# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Undoes what the record of a shutdown lists. Without one, it only waits for the cluster."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..core import wording
from ..core.errors import ProxmoxError, Timeout
from ..core.findings import listed
from ..lease.record import Record
from ..node import shutdown_record
from ..node.shutdown_record import SHUTDOWN, Shutdown
from . import guests
from .cluster import Cluster


class Start(Cluster):
    def run(self) -> dict[str, Any]:
        online = self._until_ready()
        if not shutdown_record.is_open(self.machine):
            return self.result(recorded=False)
        with self.locked("startup"):
            # another run may have finished it while this one was waiting for the lock
            if record := SHUTDOWN.find(self.machine):
                self._undo(record, online)
        return self.result(recorded=True)

    def _until_ready(self) -> list[str]:
        def complete() -> tuple[bool, str]:
            nodes = self.members()[1]
            missing = [node for node in nodes if not nodes[node] and node not in self.params["offline"]]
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
        return [node for node, online in self.members()[1].items() if online]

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
        wanted = set(record.guests) - set(self.params["skip"])
        found = [one for one in guests.read(self.api, online, wanted) if one.vmid in wanted]
        failed = self._stranded(record, wanted - {one.vmid for one in found})
        groups = guests.in_order(one for one in found if not one.running or one.lock == "backup")
        for group in groups:
            failed |= guests.start(self.api, group, self.params["patience"]) if self.real else {}
            started = [one for one in group if one.vmid not in failed]
            self.changes += [one.change("start") for one in started]
            if self.real and group is not groups[-1]:
                guests.delay(started)
        record.guests = sorted(failed)
        self.save(record)
        return list(failed.values())

    def _stranded(self, record: Shutdown, vmids: set[int]) -> dict[int, str]:
        """Those on nodes that are off, unless HA will recover them. The others have been removed."""
        rows = self.api.get("/cluster/resources", type="vm") if vmids else []
        left = vmids - {int(sid.partition(":")[2]) for sid in record.ha}
        return {row["vmid"]: f"guest {row['vmid']}: {row['node']} is offline" for row in rows if row["vmid"] in left}

    def _restore_ha(self, record: Shutdown) -> None:
        """After the guests, which HA would start in any order. A state that somebody has set since then stays."""
        if Record(self.machine).read().ha:
            if self.real:
                self.arming.arm(self.patience())
            self.changes.append(wording.item("arm", "HA"))
        states = self.ha_states()
        for sid, state in sorted(record.ha.items()):
            if states.get(sid) == "ignored":
                self.set_ha(sid, "stopped" if int(sid.partition(":")[2]) in self.params["skip"] else state)
        record.ha = {}
        self.save(record)
