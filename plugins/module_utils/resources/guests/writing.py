# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The calls that create, change and remove a guest."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace
from typing import Any, ClassVar

from ...api import guest_locks
from ...api.connection import Api
from ...core.changes import Change, read_present
from ...core.errors import ProxmoxError
from ...core.findings import Finding
from ...core.grouping import Sentence
from ...core.plan import Planner
from ...core.resource import Item
from ...core.wait import Deadline
from ...core.workers import claimed
from ..replication import runs
from ..replication.removal import ReplicaRemoval
from . import (
    creation,
    located,
    moving,
    passwords,
    pool_membership,
    rewriting,
    settling,
)
from .cloning import Cloning
from .defined_storages import shared_storages
from .fields import CREATION, Part
from .goal import GuestGoal
from .removal import remove_guest
from .slots import Entry
from .startup import Startup

# of a file system, ZFS and LVM
_FULL = re.compile("No space left on device|out of space|insufficient free space")
# STORAGE:GIBIBYTES
_NEW_VOLUME = re.compile(r"[^:,=]+:[\d.e-]+(,|$)")


class GuestWriter(GuestGoal):
    """C(asynchronous): whether changes of the configuration are a task."""

    asynchronous: ClassVar[bool] = False
    # for what only shows while a change is made
    warn: Callable[[Finding | Sentence | str], None]

    def written(self, part: Part, entry: Entry, volume: str = "") -> str:
        """A device as Proxmox takes it. C(volume): the one that it has already."""
        return str(part.entry.write(entry))

    def write_raw(self, api: Api, change: Any) -> bool:
        """Writes what the API cannot. Returns whether that needs a restart."""
        return False

    def explain(self, item: Item, reason: str) -> str | None:
        if "is locked" in reason:
            tool = "pct" if self.type == "lxc" else "qm"
            return f"Wait until its task has ended. If none is running, remove the lock with '{tool} unlock {item['vmid']}'."
        if "Linked clone feature" in reason:
            return "Set full: true. The storage of its source cannot make this linked clone."
        if "already at specified size" in reason:
            return f"Its configuration lacks the size. Run 'pct rescan --vmid {item['vmid']}' on its node."
        if _FULL.search(reason):
            return "Free space on the storage, or choose another one."
        return None

    def plain(self, names: Iterable[str]) -> list[str]:
        """The settings that Proxmox has under the same name."""
        own = {
            *(part.option for part in self.parts),
            *(one.name for one in CREATION),
            "running",
            "state",
            "adapt",
            "rename",
            "move_volumes",
            "lxc",
            "restart",
            "template",
            "source",
            "pool",
        }
        return [name for name in names if name not in own]

    def new_devices(self, change: Any) -> dict[str, str]:
        return {
            slot: self.written(part, entry)
            for part in self.parts
            for slot, entry in part.by_slot(change.to_set.get(part.option)).items()
        }

    def write(self, api: Api, change: Any, form: dict[str, Any]) -> None:
        if change.action == "create":
            self.predecessors.protect(api, int(change.key))
        if change.present and change.present.raw["lock"] == guest_locks.BACKUP:
            guest_locks.await_backup(api, self._path(change))
            # if the lock is gone, the run plans this change again
            raise ProxmoxError(
                f"it is locked ({guest_locks.BACKUP}).", hint=self.explain({"vmid": change.key}, "is locked")
            )
        super().write(api, change, form)
        finished = change.action == "update" and self._unfinished(change.goal.values, change.present.values)
        if finished or change.action == "create":
            api.results.setdefault("created", []).append(int(change.key))

    def mark(self, values: Item, notes: str | None) -> dict[str, str]:
        """The parameter that marks a new guest as unfinished, if later calls apply options of C(create_only)."""
        paths = values.get("create_only") or ()
        follows = "running" in paths and values.get("running")
        if passwords.is_clear(values.get(passwords.OPTION)):
            follows = follows or passwords.OPTION in paths or "template" in paths
        for place, entry in self.volumes(values):
            if "import_from" in entry and f"{place}.size" in paths:
                follows = True
        later = paths and (self.copied(values) or follows)
        return {"description": creation.marked(notes, values.get(self.title))} if later else {}

    def _unmark(self, api: Api, path: str, notes: str | None) -> None:
        api.put(f"{path}/config", **({"description": notes} if notes else self.unset(["description"])))

    def create(self, api: Api, change: Any, form: dict[str, Any]) -> None:
        if change.goal.values.get("clone"):
            Cloning(self, api).create(change)
            self.complete(api, change)
            return
        path = f"/nodes/{self._node(api, change)}/{self.type}"
        plain = {name: form[name] for name in self.plain(form)}
        mark = self.mark(change.goal.values, form.get("description"))
        api.post(path, vmid=change.key, pool=form.get("pool"), **(plain | mark), **self.new_devices(change))
        if change.to_set.get("running"):
            self.switch(api, f"{path}/{change.key}", True)
            if mark:
                self._unmark(api, f"{path}/{change.key}", form.get("description"))
        if change.to_set.get("template"):
            self.convert(api, f"{path}/{change.key}")

    def complete(self, api: Api, change: Any) -> None:
        """What a clone or an imported image does not have yet."""
        present = read_present(self, self.named(api, [change.key]))[change.key]
        rest = Planner(self, "merged", lambda: api.client.version).item(change.goal, present)
        if rest:
            self.update(api, rest, {name: self.field(name).kind.write(value) for name, value in rest.to_set.items()})

    def _in_transit(self, change: Any) -> bool:
        """A clone that somebody has started stays where it is."""
        values, row = change.goal.values, change.present.raw
        if not values.get("clone") or row["running"]:
            return False
        return creation.is_in_transit(row.get("description"), values.get(self.title))

    def _with_given_volumes(self, change: Change) -> Change:
        """A planned update has the storages on which the volumes are now, not those that the item names."""
        given = self._given.get(change.key, change.goal).values
        values = {**given, "node": change.goal.values.get("node")}
        return replace(change, wanted=replace(change.goal, values=values))

    def convert(self, api: Api, path: str) -> None:
        api.post(f"{path}/template")

    def update(self, api: Api, change: Any, form: dict[str, Any]) -> None:
        path = self._path(change)
        if self._in_transit(change):
            change = self._with_given_volumes(change)
            Cloning(self, api).deliver(change)
            self.complete(api, change)
            return
        if storages := moving.targets(change, self.parts):
            self._move_volumes(api, path, change, storages)
            return
        is_unfinished = self._unfinished(change.goal.values, change.present.values)
        # the mark of an unfinished guest goes last
        self._write_settings(api, path, change, form, postponed=["description"] if is_unfinished else [])
        pool_membership.write_pool(api, change)
        outdated = self.write_raw(api, change)
        path = self._switch_or_restart(api, path, change, outdated=outdated)
        if is_unfinished:
            self._unmark(api, path, form.get("description"))
        if change.to_set.get("template"):
            self.convert(api, path)

    def _move_volumes(self, api: Api, path: str, change: Change, storages: Mapping[str, str]) -> None:
        """The rest of the change is planned again after the move."""
        if change.to_set.get("running") is False:
            path = self.switch(api, path, False, Startup.after(change).down)
        moving.move(api, path, self.type, storages)
        rest = replace(change.goal, values={**change.goal.values, "move_volumes": False})
        self.complete(api, replace(change, wanted=rest))
        for text in runs.catch_up(api, located.node_in(path), int(change.key)):
            self.warn(text)

    def _write_settings(self, api: Api, path: str, change: Any, form: Item, postponed: Collection[str]) -> None:
        devices, gone, grown = rewriting.differences(change, self.parts, self.written)
        gone += [name for name in self.plain(change.to_unset) if name not in postponed]
        plain = {name: form[name] for name in self.plain(form) if name not in postponed}
        unknown = change.present.raw["unknown"]
        for name in plain.keys() & unknown.keys():
            plain[name] = rewriting.with_unknown(plain[name], unknown[name])
        digest = change.digest
        # first, because a change that waits for a restart has the size that the volume has now
        for slot, size in grown.items():
            api.put(f"{path}/resize", disk=slot, size=size, **digest)
            digest = {}
        later = {slot: devices.pop(slot) for slot in self._further_volumes(devices)}
        if plain or devices or gone:
            write = api.post if self.asynchronous else api.put
            write(f"{path}/config", **plain, **devices, **self.unset(gone), **digest)
        for slot, text in later.items():
            api.put(f"{path}/config", **{slot: text})

    def _switch_or_restart(self, api: Api, path: str, change: Any, *, outdated: bool) -> str:
        """Return the path of the guest afterwards, because HA may start it on another node."""
        running, down = change.to_set.get("running"), Startup.after(change).down
        if running is not None:
            return self.switch(api, path, running, down)
        may_restart = change.present.raw["running"] and change.goal.values.get("restart")
        if may_restart and (outdated or self._waits(api, path)):
            api.post(f"{path}/status/reboot", timeout=down)
            # the task of a VM ends when it is off, before qmeventd starts it again
            return settling.until_switched(api, path, True, Deadline(settling.SECONDS), self.name)
        return path

    def _further_volumes(self, devices: Mapping[str, str]) -> list[str]:
        """Return the slots that need a call of their own.

        If a container fails to get one new volume, Proxmox forgets the others of that call (PVE/API2/LXC/Config.pm).
        """
        if self.type != "lxc":
            return []
        return sorted(slot for slot, text in devices.items() if _NEW_VOLUME.match(text))[1:]

    def delete(self, api: Api, change: Any, form: dict[str, Any]) -> None:
        path = self._path(change)
        if change.present.raw["running"]:
            path = self.switch(api, path, False, Startup.after(change).down)
        # Proxmox refuses to remove a guest with any other lock, which then still needs its replicas
        if change.present.raw["lock"] in (None, "suspended"):
            for finding in ReplicaRemoval(api, located.node_in(path), self.type, int(change.key)).carry_out():
                self.warn(finding.inside(change.where))
        # freeing a large volume holds the lock of its storage for longer than another task waits
        with claimed(dict.fromkeys(self._freeing(api, change, located.node_in(path)), 1)):
            remove_guest(api, path, purge=True)

    def _freeing(self, api: Api, change: Any, node: str) -> list[str]:
        shared = shared_storages(api)
        claims = set()
        for _place, name in self.storages(change.present.values):
            if name in shared:
                claims.add(f"freeing {name}")
            else:
                claims.add(f"freeing {name} on {node}")
        return sorted(claims)

    def _path(self, change: Any) -> str:
        return f"/nodes/{change.present.raw['location']}/{self.type}/{change.key}"

    def switch(self, api: Api, path: str, running: bool, down: int | None = None) -> str:
        return settling.switch(api, path, running, down, self.name)

    @staticmethod
    def _waits(api: Api, path: str) -> bool:
        return any("pending" in row or row.get("delete") for row in api.get(f"{path}/pending"))
