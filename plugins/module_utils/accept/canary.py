# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A small VM without a system, which proves that guests start, move and come back (PVE/API2/Qemu.pm, PVE/VZDump.pm)."""

from __future__ import annotations

import platform
import uuid
from itertools import islice
from typing import Any

from ..api.connection import Api
from ..apt import architectures
from ..backups.catalog import Catalog
from ..control import power
from ..control.tasks import await_tasks
from ..core import variables
from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from ..guest_config.guest import VM, Guest
from ..guest_config.storages import StoredVolume
from ..guest_config.values import get_text
from ..machine.machine import Machine
from ..resources.new_vmids import NewVmids
from ..restore.restorer import Restorer
from ..restore.space import Layout
from ..view.cluster import ClusterView
from . import own_guests, qm_cleanup
from .own_guests import Record

NAME = "accept-canary"
_SPARES = 1000


class Canary:
    def __init__(self, api: Api, machine: Machine) -> None:
        self.api, self.machine = api, machine

    @property
    def record(self) -> Record:
        if (found := own_guests.CANARY.find(self.machine)) is None:
            raise ProxmoxError("There is no canary.")
        return found

    @property
    def node(self) -> str:
        if (found := own_guests.node_of(self.machine, self.record)) is None:
            raise ProxmoxError(f"The canary {self.record.vmid} is gone.")
        return found

    @property
    def exists(self) -> bool:
        record = own_guests.CANARY.find(self.machine)
        return bool(record and own_guests.node_of(self.machine, record))

    @property
    def path(self) -> str:
        return self.guest.path

    def status(self) -> Any:
        return self.api.get(f"{self.path}/status/current")

    @property
    def guest(self) -> Guest:
        return Guest(str(self.record.vmid), VM, self.node)

    def _await_running(self, guest: Guest) -> None:
        """A VM whose disk fails, or whose migration has not resumed it, has a process, too."""

        def runs() -> tuple[bool, str]:
            state = ClusterView(self.api).guests.read_status(guest).detail
            return state == "running", state

        Deadline(60).until("it to run", runs, interval=0.5)

    def create(self, node: str, storage: str | None, bridge: str | None, first: int, *, kvm: bool) -> None:
        self.remove()
        mark = f"Made by accept.yml {uuid.uuid4().hex}. It is removed by the next run."
        record = Record(self._spare(node, first), mark, [])
        own_guests.CANARY.write(self.machine, record)
        # An ARM machine has no firmware but UEFI
        hardware: dict[str, Any] = {"memory": 128}
        if platform.machine() == architectures.ARM:
            hardware = {"memory": 512, "bios": "ovmf"}
        self.api.post(
            f"/nodes/{node}/qemu",
            vmid=record.vmid,
            name=NAME,
            description=mark,
            **hardware,
            kvm=kvm,
            scsihw="virtio-scsi-single",
            scsi0=f"{storage}:1" if storage else None,
            # no frame leaves it, and it does not boot from the network
            net0=f"virtio,bridge={bridge},link_down=1" if bridge else None,
        )

    def _spare(self, node: str, first: int) -> int:
        """Nothing may belong to the VMID: Proxmox would remove it with the canary."""
        used = Restorer(self.api, self.machine).claimed_vmids()
        stores = [name for name, one in ClusterView(self.api).storages.read_on(node, "images").items() if one.is_active]
        for vmid in islice(NewVmids.read(ClusterView(self.api, self.machine)).spares(first), _SPARES):
            if vmid in used or self.machine.lstat(f"/etc/pve/firewall/{vmid}.fw"):
                continue
            if not any(self._content(node, storage, "images", vmid) for storage in stores):
                return vmid
        raise ProxmoxError(f"{variables.name('spare_vmid')}: none of the {_SPARES} VMIDs from {first} on is free.")

    def _content(self, node: str, storage: str, kind: str, vmid: int) -> list[StoredVolume]:
        volumes = ClusterView(self.api).storages.list_volumes(node, storage, kind, vmid)
        return [volume for volume in volumes if volume.vmid == str(vmid)]

    def restart(self) -> None:
        self.stop()
        power.start(self.api, self.guest)
        self._await_running(self.guest)

    def stop(self) -> None:
        if self.status()["status"] == "running":
            with qm_cleanup.awaited(self.api, self.node, self.record.vmid):
                power.turn_off(self.api, self.guest)

    def migrate(self, target: str) -> None:
        running = self.status()["status"] == "running"
        self.api.post(f"{self.path}/migrate", target=target, online=running, **{"with-local-disks": True})
        Deadline(30).until(f"it to arrive on {target}", lambda: (self._is_on(target), None))
        if running:
            self._await_running(self.guest)

    def _is_on(self, node: str) -> bool:
        return own_guests.node_of(self.machine, self.record) == node

    def back_up(self, storage: str) -> None:
        """Without pruning, and without a notification: this mode only sends to C(mailto)."""
        record, node = self.record, self.node
        # a storage that does not answer would also stand in the way of the removal
        self._content(node, storage, "backup", record.vmid)
        record.backups.append([node, storage])
        own_guests.CANARY.write(self.machine, record)
        quiet = {"notes-template": record.mark, "notification-mode": "legacy-sendmail"}
        self.api.post(
            f"/nodes/{node}/vzdump",
            vmid=record.vmid,
            storage=storage,
            remove=False,
            protected=False,
            compress="zstd",
            **quiet,
        )

    def restore(self, first: int) -> None:
        """As a drill does: beside the original, and then the copy is removed."""
        record, restorer = self.record, Restorer(self.api, self.machine)
        catalog = Catalog(ClusterView(self.api), [storage for _node, storage in record.backups], [record.vmid])
        backups = [one for one in catalog.of(record.vmid) if one.notes.strip() == record.mark]
        if not backups:
            raise ProxmoxError("Its backup is not on the storage.")
        saved = catalog.saved(backups[0])
        entry = restorer.copy(self.node, backups[0], saved, Layout.of(saved, {}), first)
        try:
            power.start(self.api, entry.guest)
            self._await_running(entry.guest)
        finally:
            restorer.settle(entry)

    def _ha(self) -> list[Any]:
        return list(self.api.get("/cluster/ha/status/current"))

    def protect(self, seconds: int) -> None:
        """Until HA watches over it."""
        sid, node = f"vm:{self.record.vmid}", self.node
        self.api.post("/cluster/ha/resources", sid=sid, state="started", comment=self.record.mark)

        def watched() -> tuple[bool, str]:
            rows = [row for row in self._ha() if row.get("sid") == sid or row["id"] == f"lrm:{node}"]
            ready = [row for row in rows if row.get("state") == "started" or "(active" in str(row["status"])]
            return len(ready) == 2, "; ".join(str(row["status"]) for row in rows)

        Deadline(seconds).until("HA to take the canary over", watched, interval=2)

    # -- removal

    def remove(self) -> None:
        """The canary and its backups. Whatever has got its VMID since stays."""
        if (record := own_guests.CANARY.find(self.machine)) is None:
            return
        view = ClusterView(self.api)
        online = view.nodes.online
        self._await_tasks(record.vmid, online)
        self._release(record)
        if self.exists:
            self._await_tasks(record.vmid, online)
            _require_online(self.node, online, f"The canary {record.vmid}")
            if ClusterView(self.api).guests.read_config(self.guest).lock:
                self.api.put(f"{self.path}/config", delete="lock", skiplock=True)
            self.stop()
            self.api.delete(self.path)
        try:
            for node, storage in (
                one for one in record.backups if one[0] in view.nodes.by_name and one[1] in view.storages.by_name
            ):
                _require_online(node, online, "The backup of the canary")
                self._remove_backups(node, storage, record)
        except ProxmoxError as error:
            error.hint = f"To give up on the backups of the VMID {record.vmid}, remove {own_guests.PATH}."
            raise
        own_guests.CANARY.remove(self.machine)

    def _remove_backups(self, node: str, storage: str, record: Record) -> None:
        for backup in self._content(node, storage, "backup", record.vmid):
            if get_text(backup.details, "notes").strip() == record.mark:
                self.api.delete(f"/nodes/{node}/storage/{storage}/content/{backup.id}")

    def _await_tasks(self, vmid: int, nodes: list[str]) -> None:
        """Those of a killed run, or of HA. Consoles stay open."""
        for node in nodes:
            await_tasks(self.api, ClusterView(self.api).tasks.list_working(node, vmid=vmid))

    def _release(self, record: Record) -> None:
        """Until the manager has dropped it, HA would start it again."""
        sid = f"vm:{record.vmid}"
        resource = ClusterView(self.api).ha.resources.get(sid)
        if resource and (get_text(resource, "comment").strip() == record.mark or self.exists):
            self.api.delete(f"/cluster/ha/resources/{sid}")
        if self.exists:
            Deadline(self.api.patience).until(
                "HA to drop the canary", lambda: (all(row.get("sid") != sid for row in self._ha()), None), interval=1
            )


def _require_online(node: str, online: list[str], what: str) -> None:
    if node not in online:
        raise ProxmoxError(f"{what} is on {node}, which is offline.", hint="The next run removes it.")
