# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Creates clones, and brings them to their nodes. C(clone_routes) decides how."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from functools import cached_property

from ...api import guest_locks
from ...api.connection import Api
from ...core.changes import Change, Present, read_present, refuse
from ...core.errors import ProxmoxError, TaskError
from ...core.findings import Finding
from ...core.kinds import TAGS
from ...core.resource import Item
from ...core.workers import claimed
from ...lease.away import HOME_TAG
from .. import linked_clones
from ..storage import Storage
from . import cloud_init, creation, located, lock_timeouts
from .active_storages import ActiveStorages
from .clone_routes import Original, Route
from .clone_volumes import CloneVolumes
from .drained import own_tags
from .reading import ExistingGuests
from .rewriting import volume_of, with_formats
from .slots import Entry, given

# In a prediction: where the call that clones puts the volumes
FIRST_STORAGES = "first_storages"


class Cloning:
    """Clones of one kind of guest. It reads the cluster once, so it serves one step."""

    def __init__(self, guest: ExistingGuests, api: Api) -> None:
        self._guest = guest
        self._api = api
        self._linkable: dict[str, bool] = {}

    def obstacles(self, changes: Sequence[Change]) -> Iterator[Finding]:
        """Find what stands against the new clones, with their sources as this run leaves them."""
        planned = {change.key: change for change in changes}
        removed = {change.key for change in changes if change.action == "delete"}
        for change in changes:
            if change.action != "create" or not change.goal.values.get("clone"):
                continue
            values = change.goal.values
            home = self._homes.get(str(values["clone"]))
            if home in self._offline:
                yield change.finding("clone", f"its source is on the node {home}, which is offline")
                continue
            if values.get("node") in self._offline:
                yield change.finding("node", f"{values['node']} is offline")
                continue
            source = self._as_planned(str(values["clone"]), planned)
            yield from cloud_init.hidden_drives(change, source)
            if not source.get("node"):
                continue
            if self._is_running_container(str(values["clone"]), source):
                yield change.finding("clone", "its source is a running container", "Stop it first")
            route = self._route(source["node"], source, values)
            if self._api.expected(Storage) & {route.storage, *route.original.volumes.values()}:
                continue
            yield from (one.inside(change.where) for one in route.obstacles())
            if str(values["clone"]) in removed and route.needs_original:
                problem = "a linked clone needs its source, which this run removes"
                yield change.finding("clone", problem, "Set full: true")

    def _is_running_container(self, vmid: str, source: Item) -> bool:
        """C(source) only has C(running) if this run starts or stops it."""
        if self._guest.type != "lxc" or source.get("template") or vmid in self._api.expected(type(self._guest)):
            return False
        if "running" in source or vmid not in self._homes:
            return bool(source.get("running"))
        return guest_locks.runs(self._api.get(f"{self._path(source['node'], vmid)}/status/current"))

    def predicted(self, change: Change, planned: Mapping[str, Change], source: Item | None) -> Item | None:
        """Return the options that a clone starts with. C(source): those of a source that this run creates."""
        values = change.goal.values
        vmid = str(values["clone"])
        if source is None:
            if vmid not in self._homes or self._homes[vmid] in self._offline:
                return None
            source = self._as_planned(vmid, planned)
        route = self._route(source["node"], source, values)
        volumes = CloneVolumes(route, self._guest.parts)
        copy = deepcopy({name: value for name, value in source.items() if value is not None})
        for part in self._guest.parts:
            for slot, entry in part.by_slot(copy.get(part.option)).items():
                entry.pop("import_from", None)
                if slot in route.original.volumes:
                    entry["storage"] = volumes.storage(slot)
                    entry["format"] = volumes.format(slot) or entry.get("format", "qcow2")
        first = [route.first_storage] if route.first_storage else list(route.original.volumes.values())
        return {**copy, "node": route.target, FIRST_STORAGES: first}

    def _as_planned(self, vmid: str, planned: Mapping[str, Change]) -> Item:
        """Return the options of a guest after its own change, with its C(node) if that is known."""
        change, home = planned.get(vmid), self._homes.get(vmid)
        if home is None:
            return change.goal.values if change else {}
        values = with_formats(self._read(vmid, home), self._guest.parts)
        if change:
            values |= {**change.to_set, **dict.fromkeys(change.to_unset)}
        return {**values, "node": home}

    def create(self, change: Change) -> None:
        """Make the clone. Its notes call it unfinished if the next run could not tell otherwise what it lacks."""
        values, name = change.goal.values, change.to_set.get(self._guest.title)
        vmid = str(values["clone"])
        home = self._homes[vmid]
        source = self._read(vmid, home)
        route = self._route(home, source.values, values)
        refuse([one.inside(change.where) for one in route.obstacles()])
        options = {self._guest.title: name, "full": values.get("full"), "storage": route.first_storage}
        options["pool"] = values.get("pool")
        if self._guest.type == "qemu":
            options["format"] = route.first_format
        if route.full and route.original.template:
            options["full"] = True
        if not route.detour:
            options["target"] = values.get("node")
        if route.detour or CloneVolumes(route, self._guest.parts).scattered:
            options["description"] = creation.sent(source.raw.get("description"), name)
        elif values.get("create_only") or values.get("cipassword"):
            options["description"] = creation.marked(source.raw.get("description"), name)
        if source.raw["lock"] == guest_locks.BACKUP:
            guest_locks.await_backup(self._api, self._path(home, vmid))
        self._api.post(f"{self._path(home, vmid)}/clone", newid=change.key, **options)
        if HOME_TAG in str(source.raw.get("tags")):
            tags = ";".join(own_tags(TAGS.read(source.raw["tags"])))
            self._set(self._path(options.get("target") or home, change.key), "tags", tags)

    def deliver(self, change: Change) -> None:
        """End the detour of a clone, from wherever an earlier run has left it."""
        values, vmid = change.goal.values, change.key
        node = self._after_tasks(vmid)
        route = self._route(node, self._read(vmid, node).values, values)
        if node != route.target:
            option = "targetstorage" if self._guest.type == "qemu" else "target-storage"
            storage = route.storage if route.stranded else None
            # several at once could starve corosync
            with claimed({"migration": 1}):
                self._api.post(f"{self._path(node, vmid)}/migrate", target=route.target, **{option: storage})
        clone = self._read(vmid, route.target)
        linked = linked_clones.templates_of(clone.raw["texts"].values())
        if not linked:
            self._move_volumes(clone, route)
        self._set(self._path(route.target, vmid), "description", creation.arrived(clone.raw.get("description")))

    def _move_volumes(self, clone: Present, route: Route) -> None:
        """The volumes that they leave are this run's own copies."""
        node, volumes = route.target, CloneVolumes(route, self._guest.parts)
        path = self._path(node, clone.key)
        for slot, now in self._original(node, clone.values).volumes.items():
            storage = volumes.storage(slot)
            if now == storage:
                continue
            if self._guest.type == "lxc":
                upid = self._api.post(f"{path}/move_volume", volume=slot, storage=storage, delete=True)
            else:
                chosen = volumes.moved_format(slot)
                upid = self._api.post(f"{path}/move_disk", disk=slot, storage=storage, format=chosen, delete=True)
            lock_timeouts.free_moved(self._api, path, upid, volume_of(clone.raw["texts"][slot]))

    def _after_tasks(self, vmid: str) -> str:
        """Wait for the tasks that a killed run has started on a guest, and return its node."""
        for task in self._api.get(f"/nodes/{self._homes[vmid]}/tasks", source="active", vmid=vmid):
            if task["type"] in ("qmigrate", "vzmigrate", "qmmove", "move_volume") and not task.get("endtime"):
                with contextlib.suppress(TaskError):
                    self._api.client.task(task["upid"], self._api.patience)
        row = located.guests(self._api).get(vmid)
        if row is None:
            raise ProxmoxError("somebody has removed it.")
        return str(row["node"])

    @cached_property
    def _rows(self) -> list[located.Row]:
        return list(self._api.get("/cluster/resources"))

    @cached_property
    def _homes(self) -> dict[str, str]:
        return {str(row["vmid"]): row["node"] for row in self._rows if row["type"] == self._guest.type}

    @cached_property
    def _offline(self) -> set[str]:
        return {row["node"] for row in self._rows if row["type"] == "node" and row["status"] == "offline"}

    @cached_property
    def _storages(self) -> dict[str, Item]:
        return {row["storage"]: row for row in self._api.get("/storage")}

    @cached_property
    def _active(self) -> ActiveStorages:
        return ActiveStorages(self._api, self._rows)

    def is_full(self, source: Item, wanted: Item) -> bool:
        """Return whether a clone gets copies of the volumes. C(source) has its C(node)."""
        return self._route(source["node"], source, wanted).full

    def _route(self, node: str, source: Item, wanted: Item) -> Route:
        route = Route(self._guest.type, self._original(node, source), wanted, self._storages, self._active)
        # the answer includes the TPM state, which is never linked
        if not route.full and "tpmstate0" not in route.original.disks:
            route.original.linkable = self._can_link(node, str(wanted["clone"]))
        return route

    def _can_link(self, node: str, vmid: str) -> bool:
        """Proxmox also knows the storages of other vendors, but only answers for what is a template already."""
        if not any(str(row.get("vmid")) == vmid and row.get("template") for row in self._rows):
            return True
        if vmid not in self._linkable:
            answer = self._api.get(f"{self._path(node, vmid)}/feature", feature="clone")
            self._linkable[vmid] = bool(answer["hasFeature"])
        return self._linkable[vmid]

    def _original(self, node: str, values: Item) -> Original:
        return Original.of(node, values, self._volumes(values))

    def _volumes(self, values: Item) -> dict[str, Entry]:
        volumes = {}
        for part in self._guest.parts:
            if part.volume:
                volumes.update(given(part.by_slot(values.get(part.option))))
        return volumes

    def _read(self, vmid: str, node: str) -> Present:
        """Without pending changes, which a clone does not get."""
        settings = self._api.get(f"{self._path(node, vmid)}/config", current=True)
        settings.pop("lxc", None)
        row = self._guest.parsed(settings) | {"vmid": vmid, "location": node}
        return read_present(self._guest, [row])[vmid]

    def _path(self, node: str, vmid: str) -> str:
        return f"/nodes/{node}/{self._guest.type}/{vmid}"

    def _set(self, path: str, name: str, text: str | None) -> None:
        if text:
            self._api.put(f"{path}/config", **{name: text})
        else:
            self._api.put(f"{path}/config", delete=name)
