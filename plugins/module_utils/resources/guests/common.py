# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What virtual machines and containers share (PVE/API2/Qemu.pm, PVE/API2/LXC.pm).

- A guest is found by its VMID on whatever node it is. Its node and storages only count when it is created.
- A running guest takes some settings at once. The others are pending until it is restarted, and count as set here.
- Taking away a disk keeps its volume as C(unusedN).
- A volume only grows, and by a call of its own.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace
from typing import Any, ClassVar

from ...api import guest_locks
from ...core.changes import read_present
from ...core.errors import ProxmoxError
from ...core.findings import Finding, Invalid, missing
from ...core.kinds import TAGS, read_bool
from ...core.plan import Planner
from ...core.resource import Item
from ...core.wait import Deadline
from ...lease.away import HOME_TAG
from .. import postponing
from ..backups import guards
from ..cluster import KINDS
from ..relations import guest_vlans
from ..relations.state import State
from ..replication import runs
from ..replication.removal import ReplicaRemoval
from ..run import ResourceModule
from . import (
    addresses,
    creation,
    hardware,
    impact,
    located,
    moving,
    newcomers,
    passwords,
    rewriting,
    settling,
    storage_choice,
)
from .active_storages import ActiveStorages
from .cloning import Cloning
from .drained import DrainedNodes, own_tags
from .fields import CREATION, Part
from .images import GuestImage, volume_id
from .needs import GuestNeeds
from .placement import Files, Placement
from .slots import Entry, is_rounded, merged, number_of_bytes
from .startup import Startup, in_startup_order

# of a file system, ZFS and LVM
_FULL = re.compile("No space left on device|out of space|insufficient free space")


class GuestModule(ResourceModule):
    """Warns of settings that wait for a restart, and of guests that wait for the end of a maintenance."""

    def result(self, module: Any, api: Any, wanted: Any, **limits: Any) -> dict[str, Any]:
        self.resource.resets_omitted = module.params["state"] in ("replaced", "overridden")
        self.resource.reads_raw = module.params["state"] == "gathered" or any("lxc" in one.values for one in wanted)
        self.resource.predecessors = guards.Predecessors()
        self.resource.warn = module.warn
        found = super().result(module, api, wanted, **limits)
        if self.resource.predecessors.found:
            found["changes"] = [*self.resource.predecessors.changes(self.resource.module), *found["changes"]]
            found["restorable"] = [one.note for one in self.resource.predecessors.found]
            for text in found["restorable"]:
                module.warn(f"{text}.")
        if undecided := guards.undecided(api, found.get("after", ()), self.resource.waiting()):
            found["not_backed_up"] = undecided
            for text in undecided:
                module.warn(f"{text}.")
        for text in self.resource.not_started if module.params["state"] != "gathered" else ():
            module.warn(f"{self.resource.name} {text}.")
        for vmid, names in sorted(found.get("pending", {}).items()):
            module.warn(f"{self.resource.name} {vmid}: {', '.join(names)} will only take effect after a restart.")
        return found


class ManagedGuest(GuestNeeds):
    """C(title) is the setting with the guest's name.

    C(asynchronous): whether changes of the configuration are a task.
    """

    runner = "resources.guests.common.GuestModule"
    asynchronous: ClassVar[bool] = False
    # of a new volume, as in Proxmox's own dialog
    new_size: ClassVar[str]
    # for what only shows while a change is made
    warn: Callable[[str], None]

    guarded = True
    merges_keys = True
    recreatable = False
    options = {
        "keep": {
            "description": "VMIDs that O(state=overridden) does not remove, because another task manages these guests.",
            "type": "list",
            "elements": "str",
            "default": [],
        },
        "offline": {
            "description": "What to do if the node of a guest is offline: fail, or skip the guest with a warning.",
            "type": "str",
            "choices": ["fail", "skip"],
            "default": "fail",
        },
        "missing": {
            "description": "What to do if a listed guest does not exist: create it, or skip it with a warning.",
            "type": "str",
            "choices": ["create", "skip"],
            "default": "create",
        },
        "protect_backups": {
            "description": (
                "If a new guest has the VMID and name of a backup, say so, and protect the latest one. Otherwise, backups of the"
                " empty guest push it out of the retention."
            ),
            "type": "bool",
            "default": False,
        },
        "require_backup": {
            "description": "Only remove a guest that has a backup of all its volumes that is younger than this, such as V(12h).",
            "type": "str",
        },
    }
    # copying a large disk takes hours
    patience = 6 * 3600
    returns: ClassVar[Mapping[str, Any]] = {
        "pending": {
            "description": "Settings that will only take effect after a restart, by VMID.",
            "returned": "if there are any",
            "type": "dict",
            "sample": {"120": ["memory"]},
        },
        "created": {
            "description": "VMIDs of the guests whose creation this run has completed.",
            "returned": "if there are any",
            "type": "list",
            "elements": "int",
            "sample": [120],
        },
        "restorable": {
            "description": "With O(protect_backups), a sentence for each new guest that could be restored instead.",
            "returned": "if there are any",
            "type": "list",
            "elements": "str",
        },
    }

    def __init__(self) -> None:
        super().__init__()
        self.resets_omitted = False
        # the raw lines of a container take a call of their own
        self.reads_raw = True
        self.not_started: list[str] = []
        # the items of this run as they were given, and the guests that it removes
        self._given: dict[str, Any] = {}
        self._removed: set[str] = set()
        self.predecessors = guards.Predecessors()

    # -- what the subclasses know

    def written(self, part: Part, entry: Entry, volume: str = "") -> str:
        """A device as Proxmox takes it. C(volume): the one that it has already."""
        return str(part.entry.write(entry))

    def advice(self, item: Item) -> Iterator[Finding]:
        """Warnings about a whole item."""
        yield from ()

    def write_raw(self, api: Any, change: Any) -> bool:
        """Writes what the API cannot. Returns whether that needs a restart."""
        return False

    # -- planning

    def named(self, api: Any, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        self._rows = {row["vmid"]: row for row in super().named(api, identities)}
        return self._rows.values()

    def waiting(self) -> dict[str, str]:
        """The nodes of the guests that had pending changes when they were last read."""
        return {vmid: row["location"] for vmid, row in self._rows.items() if row["waiting"]}

    def outstanding(self, values: Item, row: Mapping[str, Any]) -> Item:
        """The restart that an interrupted run has left out. What waits for other options is not this item's change."""
        if not (values.get("restart") and row["running"]):
            return {}
        slots = {part.option: part.slot for part in self.parts}
        stated = "|".join(slots.get(option) or self.field(option).name for option in values)
        due = any(self.resets_omitted or re.fullmatch(stated, name) for name in row["waiting"])
        return {"restart": True} if due else {}

    def postponed(self, api: Any, items: Sequence[Any]) -> Mapping[str, str]:
        return postponing.guests(self, api, items)

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        drained = DrainedNodes(api)
        items = [drained.without_start(item, self._rows.get(item.key)) for item in items]
        self.not_started = drained.warnings
        self._given = {item.key: item for item in self._with_stored_tags(api, items)}
        return list(self._given.values())

    def _with_stored_tags(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """Proxmox stores tags in lower case, unless the datacenter options say otherwise."""
        if not any(tag != tag.lower() for item in items for tag in item.values.get("tags") or ()):
            return items
        style = api.get("/cluster/options").get("tag-style") or {}
        if read_bool(style.get("case-sensitive", 0)):
            return items
        lower = ({"tags": TAGS.read([tag.lower() for tag in item.values.get("tags") or ()])} for item in items)
        return [
            replace(item, values={**item.values, **tags})
            if tags["tags"]
            and item.values["tags"] != own_tags(TAGS.read(self._rows.get(item.key, {}).get("tags", "")) or [])
            else item
            for item, tags in zip(items, lower, strict=True)
        ]

    def gone(self, values: Item) -> bool:
        return values.get("state") == "absent"

    def prepare(self, values: Item, present: Item | None) -> Item:
        values = deepcopy(values)
        for name in ("running", "template"):
            if values.get(name) is None:
                values.pop(name, None)
        if present is not None or not self.copied(values):
            hardware.drop_unused_cloud_init(values, present or {})
        if present is None:
            return self.combine(values, None)
        self._for_existing(values, present)
        values = self.combine(values, present)
        if not self.resets_omitted:
            return values
        kept = present if self.copied(values) else values.get("create_only") or ()
        values = {**{name: present[name] for name in kept if name in present and name != "running"}, **values}
        home = [tag for tag in present.get("tags") or () if tag.startswith(HOME_TAG)]
        return {"tags": home, **values} if home else values

    def _for_existing(self, values: Item, present: Item) -> None:
        """Leaves out what only applies to a new guest, and moves devices to the slots that this one uses."""
        paths, loose = set(values.get("create_only") or ()), values.get("adapt") or ()
        unfinished = self._unfinished(values, present)
        if not unfinished:
            creation.drop_options(values, paths, self.parts)
        elif not self.copied(values):
            # the first call has set all the rest
            creation.drop_options(values, paths - {"running", "template", passwords.OPTION}, self.parts)
        if unfinished:
            values.setdefault("description", creation.unmarked(present["description"]))
        actual = hardware.actual_slots(values, present)
        for part in (one for one in self.parts if values.get(one.option)):
            now, devices = part.by_slot(present.get(part.option)), {}
            # what names a slot itself comes last, and wins
            for slot, entry in sorted(part.by_slot(values[part.option]).items(), key=lambda one: one[0] not in actual):
                found = actual.get(slot, slot)
                device = entry and creation.device(entry, now.get(found), part.place(slot), paths)
                devices[found] = None if device is None else {**(devices.get(found) or {}), **device}
            values[part.option] = devices[part.slot] if part.single else devices
        # a new clone stays in the VLAN of its source
        addresses.drop_stale(values, present, () if unfinished else [actual.get(slot, slot) for slot in loose])
        values.pop("adapt", None)

    def _unfinished(self, values: Item, present: Item) -> bool:
        takes_steps = values.get("create_only") or values.get("clone")
        return bool(takes_steps) and creation.is_marked(present.get("description"), values.get(self.title))

    def combine(self, values: Item, present: Item | None) -> Item:
        """Adds the devices and keys that stay as they are. Raises C(Invalid)."""
        if present and present.get("template") and values.get("template") is False:
            raise Invalid("a template cannot be converted back", "Clone it", "template")
        if present and present.get("template"):
            # it never runs
            values.pop("running", None)
        if present and present["running"] and values.get("template") and values.get("running") is not False:
            raise Invalid("the guest is running", "Set running: false", "template")
        if present and "tags" in values:
            # the maintenance of a node needs them
            home = [tag for tag in present.get("tags") or () if tag.startswith(HOME_TAG)]
            values["tags"] = sorted({*(values["tags"] or ()), *home}) if home else values["tags"]
        if present is None and self.copied(values):
            # what its source has is only known when it is there, see complete
            return values
        for name in (one for one in self.compound if values.get(one) is not None):
            resets = self.resets_omitted and not self.copied(values) and not self.field(name).generated
            values[name] = merged(values[name], {} if resets else (present or {}).get(name) or {})
        for part in (one for one in self.parts if values.get(one.option) is not None):
            stated, now = part.by_slot(values[part.option]), part.by_slot((present or {}).get(part.option))
            kept = {slot: rewriting.inherited(part, slot, stated.get(slot), old) for slot, old in now.items()}
            values[part.option] = merged(values[part.option], kept.get(part.slot, {}) if part.single else kept)
            for slot, entry in part.by_slot(values[part.option]).items() if part.volume else ():
                old = now[slot] if slot in now and kept[slot] == now[slot] else None
                if old and "storage" in old and not (values.get("move_volumes") and "storage" in entry):
                    entry["storage"] = old["storage"]
                self.prepare_volume(part.place(slot), entry, old)
        return values

    def prepare_volume(self, place: str, entry: Entry, old: Entry | None) -> None:
        """Raises C(Invalid)."""
        if old is None:
            if "source" not in entry:
                if "storage" not in entry:
                    raise Invalid("required for a new volume", path=f"{place}.storage")
                if self.has_size(place, entry):
                    entry.setdefault("size", self.new_size)
            return
        if "size" in old:
            # null is the size that it has
            entry.setdefault("size", old["size"])
            if is_rounded(old["size"], entry["size"]):
                entry["size"] = old["size"]
            elif number_of_bytes(entry["size"]) < number_of_bytes(old["size"]):
                raise Invalid(f"cannot shrink from {old['size']} to {entry['size']}", path=f"{place}.size")

    def copied(self, values: Item) -> bool:
        """Whether a new guest gets its devices from another one."""
        return bool(values.get("clone"))

    def has_size(self, place: str, entry: Entry) -> bool:
        """Whether a new volume gets the size that the user chooses."""
        return True

    def check(self, item: Item) -> Iterable[Finding]:
        for place, entry in self.volumes(item):
            wrong = [name for name in ("storage", "size") if name in entry and "source" in entry]
            yield from (Finding(f"{place}.{name}", "cannot be combined with source") for name in wrong)
        if item.get("template") and item.get("running"):
            yield Finding("running", "a template cannot run")
        yield from creation.unknown_paths(item, [one.option for one in self.fields], self.parts)

    def cautions(self, state: State, places: Mapping[str, str]) -> Iterable[Finding]:
        return guest_vlans.findings(state, places)

    def arrange(self, changes: Sequence[Any], present: Mapping[str, Any]) -> Sequence[Any]:
        """A template can only be removed after its linked clones, whose volumes are named after it."""
        gone = [change for change in changes if change.action == "delete"]
        self._removed = {change.key for change in gone}
        # an update may be planned again, and the combined devices no longer say what null takes away
        changes = [
            replace(one, wanted=self._given.get(one.key, one.wanted)) if one.action == "update" else one
            for one in changes
        ]
        ordered: list[Any] = []

        def add(change: Any) -> None:
            if change not in ordered:
                for other in gone:
                    if other is not change and f"base-{change.key}-disk-" in str(other.present.raw["texts"]):
                        add(other)
                ordered.append(change)

        for change in gone:
            add(change)
        return in_startup_order([change for change in changes if change.action != "delete"]) + ordered

    def effects(self, change: Any) -> Iterable[str]:
        return impact.of_change(change, self.type, self.parts)

    def held(self, row: Mapping[str, Any]) -> str | None:
        return "it is protected. Set protection: false first" if read_bool(row.get("protection", 0)) else None

    def consent(self, key: str, row: Mapping[str, Any]) -> str:
        return f"{key} {row.get(self.title, '')}".strip()

    def early_problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        return storage_choice.on_debian(self, api, changes)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from storage_choice.advised(self, api, super().problems(api, changes))
        drained = DrainedNodes(api)
        for change in (one for one in changes if one.action == "update" and self.title in one.to_set):
            name = change.present.raw.get(self.title)
            if name and not change.goal.values.get("rename"):
                problem = f"already used by the {self.name} {name} on {change.present.raw['location']}"
                yield change.finding("vmid", problem, f"To rename that {self.name}, set rename: true")
        for change in (one for one in changes if one.action == "delete" and one.wanted):
            name = change.present.raw.get(self.title)
            if name and change.goal.values.get(self.title) not in (None, name):
                yield change.finding("vmid", f"belongs to the {self.name} {name}", "Correct the VMID or the name")
        for change in (one for one in changes if one.action != "delete"):
            item = {**(change.present.values if change.present else {}), **change.to_set}
            yield from (one.inside(change.where) for one in self.advice(item))
            yield from moving.obstacles(change, self.type, self.parts)
            yield from moving.leftovers(api, change, self.type, self.parts)
            yield from moving.failing_jobs(api, change, self.parts)
            yield from rewriting.unreadable(change, self.parts)
            # the start that completes an interrupted creation cannot be left out
            starts = change.present and change.to_set.get("running")
            if starts and (reason := drained.reasons.get(change.present.raw["location"])):
                yield change.finding("running", reason, "End the maintenance first")
        removals = [change for change in changes if change.action == "delete"]
        if removals and api.options.get("require_backup") is not None:
            yield from guards.unsaved(api, self.type, removals, api.options["require_backup"])
        for change in removals:
            replicas = ReplicaRemoval(api, change.present.raw["location"], self.type, int(change.key))
            yield from (one.inside(change.where) for one in replicas.warnings())
        new = [change for change in changes if change.action == "create"]
        if not new:
            return
        if api.options.get("protect_backups"):
            names = {int(one.key): str(one.goal.values.get(self.title) or "") for one in new}
            yield from self.predecessors.find(api, self.type, names)
        rows = api.get("/cluster/resources")
        guests = {str(row["vmid"]): row for row in rows if row["type"] in KINDS}
        known = {*self._given, *self._removed, *(api.options.get("keep") or ())}
        yield from newcomers.namesakes(
            self, api, [one for one in new if one.goal.values.get("unique_name")], guests, known
        )
        files = Files(api, {volume_id(one) for one in api.expected(GuestImage)})
        yield from drained.divert_clones(new, rows)
        yield from newcomers.place(self, api, new, Placement(rows, drained.reasons), files, ActiveStorages(api, rows))
        architectures = {row["node"]: row.get("host-arch") for row in rows if row["type"] == "node"}
        for change in new:
            yield from self.fit(change, architectures.get(self._node(api, change)))
        yield from Cloning(self, api).obstacles(changes)
        yield from newcomers.outside_next_id(api, [one for one in new if one.key not in guests])
        yield from newcomers.clones_to_older_nodes(api, new, rows)
        own = {vmid for vmid, row in guests.items() if row["type"] == self.type} | {change.key for change in new}
        for change in new:
            if change.key in guests:
                row = guests[change.key]
                whom = f"the {KINDS[row['type']]} {row.get('name', '')}".strip()
                yield change.finding("vmid", f"already used by {whom} on {row['node']}")
            node = self._node(api, change)
            source = change.goal.values.get("clone")
            if reason := drained.reasons.get(change.goal.values.get("node")):
                yield change.finding("node", reason, "End the maintenance first, or choose another node")
            if source and str(source) not in own:
                yield change.finding("clone", missing(self.name, source, own), pending=True, absent=f"guest {source}")
            for place, volume in self.files(change.goal.values):
                volumes = files.beside(node, volume)
                if volume not in volumes:
                    problem = f"{missing('volume', volume, volumes)} on {node}"
                    yield change.finding(place, problem, pending=True, absent=f"volume {volume}")

    def fit(self, change: Any, architecture: str | None) -> Iterable[Finding]:
        """Adjust a new guest to the architecture of its node. Proxmox names none for x86."""
        return ()

    @staticmethod
    def _node(api: Any, change: Any) -> str:
        return str(change.goal.values.get("node") or api.client.node)

    def explain(self, item: Item, reason: str) -> str | None:
        if "is locked" in reason:
            tool = "pct" if self.type == "lxc" else "qm"
            return f"Wait until its task has ended. If none is running, remove the lock with '{tool} unlock {item['vmid']}'."
        if _FULL.search(reason):
            return "Free space on the storage, or choose another one."
        return None

    # -- writing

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
        }
        return [name for name in names if name not in own]

    def new_devices(self, change: Any) -> dict[str, str]:
        return {
            slot: self.written(part, entry)
            for part in self.parts
            for slot, entry in part.by_slot(change.to_set.get(part.option)).items()
        }

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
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
        later = paths and (self.copied(values) or follows)
        return {"description": creation.marked(notes, values.get(self.title))} if later else {}

    def _unmark(self, api: Any, path: str, notes: str | None) -> None:
        api.put(f"{path}/config", **({"description": notes} if notes else self.unset(["description"])))

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if change.goal.values.get("clone"):
            Cloning(self, api).create(change)
            self.complete(api, change)
            return
        path = f"/nodes/{self._node(api, change)}/{self.type}"
        plain = {name: form[name] for name in self.plain(form)}
        mark = self.mark(change.goal.values, form.get("description"))
        api.post(path, vmid=change.key, **(plain | mark), **self.new_devices(change))
        if change.to_set.get("running"):
            self.switch(api, f"{path}/{change.key}", True)
            if mark:
                self._unmark(api, f"{path}/{change.key}", form.get("description"))
        if change.to_set.get("template"):
            self.convert(api, f"{path}/{change.key}")

    def complete(self, api: Any, change: Any) -> None:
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

    def convert(self, api: Any, path: str) -> None:
        api.post(f"{path}/template")

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        path = self._path(change)
        if self._in_transit(change):
            Cloning(self, api).deliver(change)
            self.complete(api, change)
            return
        if storages := moving.targets(change, self.parts):
            if change.to_set.get("running") is False:
                path = self.switch(api, path, False, Startup.after(change).down)
            moving.move(api, path, self.type, storages)
            rest = replace(change.goal, values={**change.goal.values, "move_volumes": False})
            self.complete(api, replace(change, wanted=rest))
            for text in runs.catch_up(api, located.node_in(path), int(change.key)):
                self.warn(text)
            return
        devices, gone, grown = rewriting.differences(change, self.parts, self.written)
        # the mark of an unfinished guest goes last
        last = ["description"] if self._unfinished(change.goal.values, change.present.values) else []
        plain = {name: form[name] for name in self.plain(form) if name not in last}
        unknown = change.present.raw["unknown"]
        plain |= {name: rewriting.with_unknown(plain[name], unknown[name]) for name in plain.keys() & unknown.keys()}
        gone += [name for name in self.plain(change.to_unset) if name not in last]
        digest = change.digest
        # first, because a change that waits for a restart has the size that the volume has now
        for slot, size in grown.items():
            api.put(f"{path}/resize", disk=slot, size=size, **digest)
            digest = {}
        if plain or devices or gone:
            write = api.post if self.asynchronous else api.put
            write(f"{path}/config", **plain, **devices, **self.unset(gone), **digest)
        outdated = self.write_raw(api, change)
        running, down = change.to_set.get("running"), Startup.after(change).down
        if running is not None:
            path = self.switch(api, path, running, down)
        elif (
            change.present.raw["running"] and change.goal.values.get("restart") and (outdated or self._waits(api, path))
        ):
            api.post(f"{path}/status/reboot", timeout=down)
            # the task of a VM ends when it is off, before qmeventd starts it again
            path = settling.until_switched(api, path, True, Deadline(settling.SECONDS), self.name)
        if last:
            self._unmark(api, path, form.get("description"))
        if change.to_set.get("template"):
            self.convert(api, path)

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        path = self._path(change)
        if change.present.raw["running"]:
            path = self.switch(api, path, False, Startup.after(change).down)
        # Proxmox refuses to remove a guest with any other lock, which then still needs its replicas
        if change.present.raw["lock"] in (None, "suspended"):
            for finding in ReplicaRemoval(api, located.node_in(path), self.type, int(change.key)).carry_out():
                self.warn(f"{finding.inside(change.where)}.")
        api.delete(path, purge=True)

    def _path(self, change: Any) -> str:
        return f"/nodes/{change.present.raw['location']}/{self.type}/{change.key}"

    def switch(self, api: Any, path: str, running: bool, down: int | None = None) -> str:
        return settling.switch(api, path, running, down, self.name)

    @staticmethod
    def _waits(api: Any, path: str) -> bool:
        return any("pending" in row or row.get("delete") for row in api.get(f"{path}/pending"))
