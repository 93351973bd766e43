# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What stopping and starting a cluster have in common."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator
from typing import Any

from ..api.connection import Api
from ..ceph.connection import Ceph
from ..ceph.health import CephWait
from ..core import wording
from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from ..definitions.running_module import RunningModule
from ..gate.arming import Arming
from ..guest_config.guest import Guest
from ..lease import lock
from ..lease.record import Record
from ..lease.shutdown_record import SHUTDOWN, Shutdown
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from .options import ClusterPowerOptions

# Flags are the administrator's business, or ours
_FLAGS = ("OSDMAP_FLAGS", "OSD_FLAGS")


def describe(guest: Guest) -> str:
    return f"guest {guest.vmid} ({guest.name}) on {guest.node}"


class PowerChange:
    def __init__(
        self, module: RunningModule, options: ClusterPowerOptions, api: Api, machine: Machine, ceph: Ceph | None
    ) -> None:
        self.module, self.options, self.api, self.machine, self.ceph = module, options, api, machine, ceph
        self.arming = Arming(api, Record(machine))
        self.changes: list[dict[str, Any]] = []

    @property
    def real(self) -> bool:
        return not self.module.check_mode

    def patience(self) -> Deadline:
        return Deadline(self.options.patience if self.real else 0)

    @contextlib.contextmanager
    def locked(self, reason: str) -> Iterator[None]:
        """Errors report what has been changed before."""
        try:
            with lock.held(self.machine, reason) if self.real else contextlib.nullcontext():
                yield
        except ProxmoxError as error:
            error.fields |= {"changed": self.real and bool(self.changes), "changes": self.changes}
            raise

    def look(self) -> ClusterView:
        return ClusterView(self.api, self.machine)

    def list_guests(self, view: ClusterView, nodes: Iterable[str]) -> list[Guest]:
        return sorted(
            (guest for node in nodes for guest in view.guests.list_on(node)), key=lambda guest: int(guest.vmid)
        )

    def note(self, action: str, guests: Iterable[Guest]) -> None:
        for guest in guests:
            self.changes.append(wording.guest({"action": action, "vmid": int(guest.vmid), "name": guest.name}, action))

    def set_ha(self, sid: str, state: str) -> None:
        if self.real:
            self.api.put(f"/cluster/ha/resources/{sid}", state=state)
        self.changes.append(wording.item("set", f"HA resource {sid} to {state}"))

    def flags(self) -> set[str]:
        return set(self.ceph.command("osd dump")["flags"].split(",")) if self.ceph else set()

    def until_healthy(self, deadline: Deadline) -> None:
        if self.ceph:
            waits = CephWait(self.ceph, deadline)
            waits.manager()
            waits.health({*self.options.accept, *_FLAGS}, self.module.warn)

    def save(self, record: Shutdown) -> None:
        if self.real:
            SHUTDOWN.write(self.machine, record)

    def result(self, **more: object) -> dict[str, Any]:
        lines = [f"{one['action']} {one.get('item') or one['vmid']}\n" for one in self.changes]
        return {"changed": bool(lines), "changes": self.changes, "diff": {"prepared": "".join(lines)}, **more}
