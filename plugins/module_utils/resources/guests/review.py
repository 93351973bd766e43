# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Predicts each listed guest, and reports the options that will not take effect in it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...api.connection import Api
from ...core.changes import Change, Wanted, read_present
from ...core.errors import ApiError
from ...core.findings import Finding, Invalid
from ...core.resource import Item
from . import boot_order, cloud_init_data, creation, foreign, ineffective, storage_choice, used_addresses
from .cloning import Cloning
from .goal import GuestGoal
from .outlook import Outlook
from .rewriting import with_formats
from .volume_checks import VolumeChecks
from .written import Written


class Review:
    """Serves one run of one module: first C(existing), then C(new) and C(addresses) if there are changes."""

    def __init__(self, guest: GuestGoal, api: Api, items: Sequence[Wanted]) -> None:
        self._guest = guest
        self._api = api
        self._items = {item.key: item for item in items if not guest.gone(item.values)}
        self._outlooks: dict[str, Outlook] = {}

    def existing(self, rows: Mapping[str, Mapping[str, Any]]) -> Iterator[Finding]:
        for item in self._items.values():
            row = rows.get(item.key)
            if row is None or creation.is_marked(row.get("description"), item.values.get(self._guest.title)):
                continue
            present = read_present(self._guest, [row])[item.key]
            try:
                after = self._applied(item, with_formats(present, self._guest.parts))
            except Invalid:
                # the plan refuses it
                continue
            # a device that cannot be read still occupies its slot
            after["unreadable"] = list(row["omitted"])
            yield from self._judge(item, present.values, after, new=False)

    def new(self, changes: Sequence[Change], cloning: Cloning) -> Iterator[Finding]:
        """Also refuses what a copy would only reject once it exists."""
        planned = {change.key: change for change in changes}
        volumes = VolumeChecks(self._api, self._guest.type, self._guest.parts)
        for change in changes:
            if change.action != "create":
                continue
            item = self._items.get(change.key, change.goal)
            if not self._guest.copied(change.goal.values):
                yield from self._judge(item, {}, change.goal.values, new=True)
            elif before := self._inherited(change, planned, cloning):
                yield from self._copy(change, item, before, volumes)

    def _copy(self, change: Change, item: Wanted, before: Item, volumes: VolumeChecks) -> Iterator[Finding]:
        try:
            after = self._applied(item, before)
        except Invalid as error:
            yield error.finding.inside(item.where)
            return
        yield from self._judge(item, before, after, new=True)
        yield from volumes.between(change, before, after)
        if change.goal.values.get("clone"):
            yield from storage_choice.of_added_volumes(self._guest, self._api, change, before, after)
        # the item of a copy may leave out required keys, but only those that its source has
        whole = {name: value for name, value in after.items() if value is not None and name not in ("clone", "source")}
        inherited = set(self._guest.check(before))
        for finding in self._guest.check(whole):
            if finding not in inherited:
                yield finding.inside(item.where)

    def predicted(self, vmid: str) -> Item | None:
        return self._outlooks[vmid].after if vmid in self._outlooks else None

    def addresses(self, changes: Sequence[Change]) -> Iterator[Finding]:
        removed = {change.key for change in changes if change.action == "delete"}
        return used_addresses.conflicts(self._api, self._outlooks, removed)

    def _judge(self, item: Wanted, before: Item, after: Item, *, new: bool) -> list[Finding]:
        listed_source = str(item.values.get("clone")) in (self._api.options.get("written_as") or {})
        outlook = Outlook(item, Written.of(self._api, item), before, after, new, listed_source)
        self._outlooks[item.key] = outlook
        found = list(ineffective.findings(outlook, self._guest.parts))
        if self._guest.type == "qemu":
            found += cloud_init_data.findings(outlook)
            found += boot_order.findings(outlook)
            found += ineffective.of_vm(outlook)
        return list(dict.fromkeys(found))

    def _applied(self, item: Wanted, before: Item) -> Item:
        """Raises C(Invalid)."""
        return {**before, **self._guest.prepare(item.values, before)}

    def _inherited(self, change: Change, planned: Mapping[str, Change], cloning: Cloning) -> Item | None:
        """Return a copy as Proxmox creates it, or None if its source cannot be read yet."""
        values = change.goal.values
        if values.get("source"):
            copy = self._imported(values)
        else:
            source = self._outlooks.get(str(values["clone"]))
            copy = cloning.predicted(change, planned, source.after if source and source.new else None)
        if copy is None:
            return None
        for one in self._guest.fields:
            if one.transient and one.option != "node":
                copy.pop(one.option, None)
        notes = creation.marked(None, values.get(self._guest.title))
        return {**copy, "template": False, "running": False, "description": notes}

    def _imported(self, values: Item) -> Item | None:
        try:
            found = foreign.described(self._api, values["node"], values["source"]["volume"])
        except ApiError:
            # foreign.findings reports it
            return None
        row = self._guest.parsed(foreign.settings(found, ())) | {"vmid": "0"}
        copy = read_present(self._guest, [row])["0"].values
        disks, copy["networks"] = foreign.devices(found, values["source"], values)
        for slot, described in (found.get("disks") or {}).items():
            if isinstance(described, Mapping) and described.get("size"):
                disks[slot]["size"] = f"{int(described['size']) // 1024}K"
        copy["disks"] = {**copy.get("disks", {}), **disks}
        if "efidisk0" in (found.get("disks") or {}):
            copy["efidisk"] = {"storage": values["source"]["storage"], **(values.get("efidisk") or {})}
        return {**copy, "node": values["node"]}
