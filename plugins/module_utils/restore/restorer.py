# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One restore, and whatever it leaves when it fails or is killed (create_vm in PVE/API2/Qemu.pm and PVE/API2/LXC.pm).

Proxmox keeps an empty configuration of a VM whose restore has failed. After a killed task, that is locked, and the new volumes
belong to nothing.
"""

from __future__ import annotations

import re
import uuid
from collections.abc import Collection
from itertools import islice
from typing import Any

from ..api.connection import Api
from ..backups.catalog import Backup, reason
from ..backups.replication import runs
from ..backups.saved import COPY_NOTE, Saved
from ..control import power, settling
from ..control.tasks import await_tasks
from ..control.volumes import free_own
from ..core import variables
from ..core.errors import ApiError, ProxmoxError, TaskError, writing
from ..core.wait import Deadline
from ..definitions.kinds import TAGS
from ..guest_config.content_types import generic, is_for_guests
from ..guest_config.guest import Guest
from ..guests.options.tags import select_own_tags
from ..lease.identity import Run
from ..machine.files import write
from ..machine.machine import Machine
from ..resources.new_vmids import NewVmids
from ..view.cluster import ClusterView
from ..view.tasks import Task
from . import isolation, replicas
from .journal import Entry, Journal
from .space import Layout

# What is left of an entry
NOTHING, STUB, COPY, UNFINISHED, ORIGINAL, WAITING = "nothing", "stub", "copy", "unfinished", "original", "waiting"
_STUB_LINE = re.compile(r"lock: (?:create|destroyed)|memory: 128|meta: .*")
_SPARES = 1000


class Restorer:
    def __init__(self, api: Api, machine: Machine) -> None:
        self.api, self.machine, self.journal = api, machine, Journal(machine)
        self.warnings: list[str] = []

    def config(self, entry: Entry) -> Saved | None:
        text = self.machine.read(entry.file)
        return None if text is None else Saved(entry.type, text)

    def existing(self, guest: Guest) -> Saved:
        """The list of guests is some seconds behind, and the API does not show all of a configuration."""
        return Saved(guest.kind.type, self.machine.read(guest.config_file) or "")

    def entry(self, vmid: int, node: str, backup: Backup, layout: Layout, **more: Any) -> Entry:
        found = Entry(vmid, backup.type, node, backup.volume, Run.current().id, layout.storages, **more)
        found.tasks = [task.upid for task in self._tasks(found)]
        listings = self._list_storages(found)
        found.volumes = [volume for volumes in listings.values() for volume in volumes]
        # Proxmox calls a storage inactive after one failed check, and it may be back for the clean-up
        unlisted = set(found.storages) - listings.keys()
        if found.type == "lxc" and self.config(found) is None:
            # without a container, its volumes count as images (list_volumes in PVE/Storage/Plugin.pm)
            view = ClusterView(self.api)
            unlisted |= {name for name in found.storages if "images" not in generic(view.storages.get(name).content)}
        found.unlisted = sorted(unlisted)
        found.firewall = self.machine.lstat(_firewall(found)) is not None
        return found

    def restore(self, entry: Entry, storage: str | None, **settings: Any) -> None:
        """Requires that the journal has the entry. After a failure, nothing of it is left."""
        source = {"ostemplate": entry.backup, "restore": True} if entry.type == "lxc" else {"archive": entry.backup}
        # Proxmox overwrites them before it reads the disks of a VM, and removes them with a container that has failed
        rules = self.machine.read(_firewall(entry))
        try:
            self.api.post(f"/nodes/{entry.node}/{entry.type}", vmid=entry.vmid, storage=storage, **source, **settings)
        except (ApiError, TaskError) as error:
            try:
                kept = self.settle(entry) == UNFINISHED
                if not kept and rules is not None and self.machine.read(_firewall(entry)) != rules:
                    write(self.machine.path(_firewall(entry)), rules, 0o640)
                if entry.replaced and self.config(entry) is None:
                    error.hint = self._loss(entry)
                    error.fields["changed"] = True
            except ProxmoxError as second:
                error.hint = f"What it has left is removed by the next run, because now that failed: {reason(second)}."
            raise

    def _loss(self, entry: Entry) -> str:
        places = "; ".join(replicas.survivors(self.api, entry, self._volumes(entry, everywhere=True)))
        left = f"These volumes are left: {places}" if places else "None of its volumes was found"
        return f"The guest has lost its configuration. {left}. Remove the cause, and run the restore again."

    def finish(self, entry: Entry) -> None:
        """The tags of a maintenance would keep a node in it."""
        saved = self.existing(entry.guest)
        noun = "volume" if entry.type == "lxc" else "disk"
        for volume in (one for one in saved.volumes if entry.moves.get(one.slot, one.storage) != one.storage):
            storage = entry.moves[volume.slot]
            self.api.post(f"{entry.path}/move_{noun}", storage=storage, delete=True, **{noun: volume.slot})
        tags = TAGS.read(saved.settings.get("tags", "")) or []
        if select_own_tags(tags) != list(tags):
            left = ";".join(select_own_tags(tags))
            self.api.put(f"{entry.path}/config", **({"tags": left} if left else {"delete": "tags"}))
        self.warnings += replicas.renew(self.api, entry)
        entry.paused, entry.replicas = [], {}
        # the entries of a whole site have to fit into one file of pmxcfs
        entry.restored, entry.tasks = True, []
        self.journal.put(entry)

    def running(self, guest: Guest) -> bool:
        return settling.follow(self.api, guest)[1].has_process

    def stop(self, entry: Entry) -> None:
        guest = settling.until_settled(self.api, entry.guest, Deadline(self.api.patience))
        # a guest that is about to start would count as stopped
        guest = settling.until_settled(self.api, guest, Deadline(settling.SECONDS), started=True)
        if self.running(guest):
            power.stop(self.api, guest, self.existing(guest).config.startup.down)

    # -- temporary copies

    def copy(self, node: str, backup: Backup, saved: Saved, layout: Layout, first: int) -> Entry:
        """Restores under a spare VMID. If the node reboots before the copy is cut off, onboot keeps it from starting."""
        entry = self._claim(node, backup, layout, first)
        name = f"drill-{saved.name.partition('.')[0] or backup.vmid}"[:63].rstrip("-")
        title = {"hostname" if entry.type == "lxc" else "name": name}
        self.restore(
            entry, layout.storage, description=entry.mark, tags="drill", onboot=False, protection=False, **title
        )
        self._isolate(entry)
        return entry

    def claimed_vmids(self) -> set[int]:
        view = ClusterView(self.api)
        used = {*map(int, view.guests.by_vmid), *self.journal.read().restores}
        # a permission would open the copy and go with it, and HA would start it before it is cut off
        claims = [row["path"] for row in self.api.get("/access/acl")]
        claims += view.ha.resources
        used |= {int(found[1]) for one in claims if (found := re.fullmatch(r"(?:/vms/|vm:|ct:)(\d+)", one))}
        return used

    def _claim(self, node: str, backup: Backup, layout: Layout, first: int) -> Entry:
        """Proxmox attaches all volumes with its VMID to a restored VM, so their owner would lose them with the copy."""
        used = self.claimed_vmids()
        mark = f"{COPY_NOTE} {uuid.uuid4().hex}. It is removed by the next drill or restore."
        limits = NewVmids.read(ClusterView(self.api, self.machine))
        for vmid in (one for one in islice(limits.spares(first), _SPARES) if one not in used):
            entry = self.entry(vmid, node, backup, layout, mark=mark)
            if not (entry.volumes or entry.firewall):
                with self.journal.edit() as state:
                    if state.restores.setdefault(vmid, entry) is entry:
                        return entry
        if limits != NewVmids():
            raise ProxmoxError(
                f"{variables.name('spare_vmid')}: the datacenter option next-id leaves no VMID for a copy.",
                hint="Widen its range.",
            )
        raise ProxmoxError(f"{variables.name('spare_vmid')}: none of the {_SPARES} VMIDs from {first} on is free.")

    def _isolate(self, entry: Entry) -> None:
        """In the file, because the API would release the addresses that the original has in an SDN, and keeps C(lxc.*)."""
        saved = self.config(entry)
        if saved and (text := isolation.isolated(saved, entry.vmid)) != saved.text:
            write(self.machine.path(entry.file), text)

    # -- leftovers

    def verdict(self, entry: Entry) -> str:
        """What is there. A guest that somebody else has put under this VMID since is none of ours."""
        saved = self.config(entry)
        if entry.restored:
            return WAITING if saved else NOTHING
        tasks = [task for task in self._tasks(entry) if task.upid not in entry.tasks]
        restores = [task for task in tasks if task.action == "restore"]
        if saved is None:
            return NOTHING
        if entry.mark and f"#{entry.mark}" in saved.lines:
            return COPY
        if restores[1:] or any(task.action == "create" for task in tasks):
            # an entry stands for one task, so somebody else has used the VMID since
            return NOTHING
        status = self._status(entry, restores[-1]) if restores else ""
        if status.upper() == "RUNNING":
            return COPY if entry.mark else UNFINISHED
        if all(map(_STUB_LINE.fullmatch, saved.lines)):
            return STUB
        if entry.mark:
            return NOTHING
        return UNFINISHED if status.startswith(("OK", "WARNINGS")) else ORIGINAL

    def _status(self, entry: Entry, task: Task) -> str:
        """The list shows a task as running until pvedaemon or pvestatd has noticed its end."""
        if task.ended and task.status:
            return task.status
        now = self.api.get(f"/nodes/{entry.node}/tasks/{task.upid}/status")
        return str(now.get("exitstatus", "")) if now["status"] == "stopped" else "RUNNING"

    def settle(self, entry: Entry) -> str:
        """Completes or removes what an entry has left, and returns the verdict."""
        if not entry.restored:
            await_tasks(self.api, [task for task in self._tasks(entry) if task.is_working])
        verdict = self.verdict(entry)
        if verdict == UNFINISHED:
            self.finish(entry)
        elif verdict == COPY:
            self._destroy(entry)
        elif verdict == STUB:
            self._remove_stub(entry)
        elif verdict == NOTHING and entry.mark and str(entry.vmid) not in ClusterView(self.api).guests.by_vmid:
            self._remove_volumes(entry)
        elif verdict == ORIGINAL:
            if self.existing(entry.guest).config.lock == "create" and entry.replaced:
                self._remove_volumes(entry)
                self._unlock(entry, "create")
            if entry.stopped:
                power.start(self.api, entry.guest)
        if verdict not in (UNFINISHED, WAITING):
            self.give_up(entry)
        return verdict

    def give_up(self, entry: Entry) -> None:
        """Forget a restore that has not happened. The replicas stay."""
        runs.resume(self.api, entry.paused)
        self.journal.drop(entry.vmid)

    def _destroy(self, entry: Entry) -> None:
        # a backup job for all guests has no task with this VMID
        def free() -> tuple[bool, str | None]:
            lock = self.existing(entry.guest).settings.get("lock")
            return lock not in ("backup", "snapshot", "snapshot-delete"), lock

        Deadline(self.api.patience).until(f"the backup of the copy {entry.vmid} to end", free, interval=2)
        self._unlock(entry, "create")
        self._isolate(entry)
        if self.running(entry.guest):
            power.turn_off(self.api, entry.guest)
        self.api.delete(entry.path)
        # Proxmox only warns of a volume that it cannot remove
        self._remove_volumes(entry)

    def _unlock(self, entry: Entry, lock: str) -> None:
        saved = self.config(entry)
        if saved and saved.settings.get("lock") == lock:
            write(self.machine.path(entry.file), saved.text.replace(f"lock: {lock}\n", "", 1))

    def _remove_stub(self, entry: Entry) -> None:
        """Destroying it would also remove the permissions and firewall rules that wait for this VMID."""
        self._remove_volumes(entry, entry.replaced)
        for name in (*([] if entry.firewall else [_firewall(entry)]), entry.file):
            with writing(name):
                self.machine.path(name).unlink(missing_ok=True)

    def _remove_volumes(self, entry: Entry, doomed: Collection[str] = ()) -> None:
        for volume in (one for one in self._volumes(entry) if one not in entry.volumes or one in doomed):
            storage = volume.partition(":")[0]
            if storage in entry.storages and storage not in entry.unlisted:
                free_own(self.api, entry.node, volume)

    def _volumes(self, entry: Entry, *, everywhere: bool = False) -> list[str]:
        return [volume for volumes in self._list_storages(entry, everywhere=everywhere).values() for volume in volumes]

    def _list_storages(self, entry: Entry, *, everywhere: bool = False) -> dict[str, list[str]]:
        """Return the volumes with the VMID of the entry, by active storage.

        Others than its own storages only matter to a copy, and a damaged pool may hang.
        """
        view, found = ClusterView(self.api), {}
        for storage in view.storages.read_for_guests_on(entry.node).values():
            if storage.is_active and (everywhere or entry.mark or storage.name in entry.storages):
                volumes = view.storages.list_volumes(entry.node, storage.name, vmid=entry.vmid)
                found[storage.name] = [
                    one.id for one in volumes if one.vmid == str(entry.vmid) and is_for_guests(one.content)
                ]
        return found

    def _tasks(self, entry: Entry) -> list[Task]:
        return ClusterView(self.api).tasks.list_all(entry.node, vmid=entry.vmid)


def _firewall(entry: Entry) -> str:
    return f"/etc/pve/firewall/{entry.vmid}.fw"
