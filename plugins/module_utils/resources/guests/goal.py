# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Combines the item of a guest with what the guest already has."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace
from typing import Any, ClassVar

from ...api.connection import Api
from ...core.findings import Invalid
from ...core.kinds import TAGS, read_bool
from ...core.resource import Item
from ...lease.away import HOME_TAG
from .. import postponing
from ..backups import guards
from ..storage_types import UNITS, rounded_up
from . import (
    addresses,
    creation,
    hardware,
    passwords,
    rewriting,
)
from .clone_sources import CloneSources
from .defined_storages import DefinedStorages
from .drained import DrainedNodes, own_tags
from .needs import GuestNeeds
from .slots import Entry, is_rounded, merged, number_of_bytes


class GuestGoal(GuestNeeds):
    """The part of a guest's definition that says how the guest should be."""

    reads_absent = True

    # of a new volume, as in Proxmox's own dialog
    new_size: ClassVar[str]

    def __init__(self) -> None:
        super().__init__()
        self.resets_omitted = False
        # the raw lines of a container take a call of their own
        self.reads_raw = True
        self.not_started: list[tuple[str, str]] = []
        # the items of this run as they were given, and the guests that it removes
        self._given: dict[str, Any] = {}
        self._removed: set[str] = set()
        self._defined: DefinedStorages | None = None
        # the VMIDs whose creation replaces a guest
        self.rebuilt: Collection[str] = ()
        self.predecessors = guards.Predecessors()

    def named(self, api: Api, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        self._rows = {row["vmid"]: row for row in super().named(api, identities)}
        return self._rows.values()

    @property
    def settled(self) -> Mapping[str, Any]:
        """The items of this run by VMID, before they are combined with their guests."""
        return self._given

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

    def postponed(self, api: Api, items: Sequence[Any]) -> Mapping[str, str]:
        return postponing.guests(self, api, items)

    def settle(self, api: Api, items: Sequence[Any]) -> Sequence[Any]:
        self._defined = DefinedStorages(api)
        drained = DrainedNodes(api)
        sources = CloneSources(self, api, items)
        items = [sources.resolved(item) for item in items]
        items = [drained.without_start(item, self._rows.get(item.key)) for item in items]
        self.not_started = drained.warnings
        self._given = {item.key: item for item in self._with_stored_tags(api, items)}
        return list(self._given.values())

    def _with_stored_tags(self, api: Api, items: Sequence[Any]) -> Sequence[Any]:
        """Proxmox stores tags in lower case, unless the datacenter options say otherwise."""
        if not any(tag != tag.lower() for item in items for tag in item.values.get("tags") or ()):
            return items
        style = api.get("/cluster/options").get("tag-style") or {}
        if read_bool(style.get("case-sensitive", 0)):
            return items
        return [self._with_lower_case_tags(item) for item in items]

    def _with_lower_case_tags(self, item: Any) -> Any:
        """A guest that has the tags as they are written keeps them."""
        lower = TAGS.read([tag.lower() for tag in item.values.get("tags") or ()])
        if not lower:
            return item
        stored = TAGS.read(self._rows.get(item.key, {}).get("tags", "")) or []
        if item.values["tags"] == own_tags(stored):
            return item
        return replace(item, values={**item.values, "tags": lower})

    def gone(self, values: Item) -> bool:
        return values.get("state") == "absent"

    def explain_stale_consent(self, key: str, row: Mapping[str, Any], allowed: Collection[str]) -> str | None:
        """Proxmox reuses VMIDs, so the reason must not offer to confirm the guest that has it now."""
        for consent in sorted(allowed):
            vmid, _space, name = consent.partition(" ")
            if vmid == key and name:
                successor = f"`{row[self.title]}`" if row.get(self.title) else "without a name"
                return (
                    f"the confirmed guest `{name}` is gone or renamed, and another guest {successor} now has its VMID."
                    f" Delete the old lines for `{consent}`"
                )
        return None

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
            creation.fit_memory(values, present, paths)
        actual = hardware.actual_slots(values, present)
        for part in (one for one in self.parts if values.get(one.option)):
            now = part.by_slot(present.get(part.option))
            devices: dict[str, Entry | None] = {}
            # what names a slot itself comes last, and wins
            for slot, entry in sorted(part.by_slot(values[part.option]).items(), key=lambda one: one[0] not in actual):
                found = actual.get(slot, slot)
                device = entry and creation.device(entry, now.get(found), part.place(slot), paths)
                if unfinished and entry and f"{part.place(slot)}.size" in paths:
                    device = creation.with_least_size(device, entry.get("size"), now.get(found))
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
            if is_rounded(old["size"], entry["size"]) or self._has_room(old, entry["size"]):
                entry["size"] = old["size"]
            elif number_of_bytes(entry["size"]) < number_of_bytes(old["size"]):
                raise Invalid(f"cannot shrink from {old['size']} to {entry['size']}", path=f"{place}.size")

    def _has_room(self, old: Entry, size: str) -> bool:
        """Return whether the storage has already rounded a volume up to a larger size, which its configuration does not show."""
        noted, wanted = number_of_bytes(old["size"]), number_of_bytes(size)
        if self._defined is None or not noted < wanted <= rounded_up(noted, max(UNITS)):
            return False
        able = self._defined.abilities(old.get("storage", ""))
        return able is not None and wanted <= able.allocated(noted, self.type)

    def copied(self, values: Item) -> bool:
        """Whether a new guest gets its devices from another one."""
        return bool(values.get("clone"))

    def has_size(self, place: str, entry: Entry) -> bool:
        """Whether a new volume gets the size that the user chooses."""
        return True

    @staticmethod
    def _node(api: Api, change: Any) -> str:
        return str(change.goal.values.get("node") or api.client.node)
