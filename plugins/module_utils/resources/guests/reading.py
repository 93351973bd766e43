# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the guests of one type, on whatever node they are, with their pending changes."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, ClassVar

from ...api import guest_locks
from ...api.connection import Api
from ...core.errors import ApiError, ProxmoxError, TaskError, Timeout
from ...core.findings import Invalid
from ...core.kinds import parse_property_string
from ...core.resource import Item, Variant
from ...core.wait import Deadline
from ..cluster import Guest
from . import gathering, settling
from .drained import own_tags
from .fields import Part
from .located import Row, offline
from .rewriting import understood


class ExistingGuests(Guest):
    """C(type) is that of the API, C(parts) are the devices."""

    type: ClassVar[str]
    title: ClassVar[str]
    parts: ClassVar[Sequence[Part]]
    # settings with several keys, each with the key that Proxmox may leave out
    compound: ClassVar[Mapping[str, str | None]]
    separable = True

    def __init__(self) -> None:
        self._rows: dict[str, Mapping[str, Any]] = {}
        self._notes: list[str] = []
        # by VMID, why a comparison cannot tell the state of a guest
        self.busy: dict[str, str] = {}

    def amend(self, api: Api, row: Item) -> None:
        """Completes a guest that has been read with what is special about its type."""

    def described(self, part: Part, text: str) -> Item:
        """A device of a configuration, by Proxmox's names or those of its kind."""
        return parse_property_string(text, part.short)

    def inventory_value(self, items: Sequence[Item]) -> Any:
        """An inventory that somebody has gathered does not start and stop guests, and outlasts a maintenance.

        Its pools list their guests.
        """
        found = [{name: value for name, value in one.items() if name not in ("running", "pool")} for one in items]
        for one in (one for one in found if isinstance(one.get("tags"), list)):
            one["tags"] = own_tags(one["tags"])
            if not one["tags"]:
                del one["tags"]
        self._notes = []
        return [self._expressible(one) for one in found]

    def _expressible(self, item: Item) -> Item:
        item, dropped = gathering.valid(self, item)
        row = self._rows.get(item["vmid"])
        for what, why in (*dropped.items(), *(gathering.omissions(row) if row else ())):
            self._notes.append(f"{self.name} {item['vmid']}: {what} is left out and stays as it is: {why}")
        return item

    def unknown(self, row: Mapping[str, Any], variant: Variant) -> Iterable[tuple[str, str]]:
        return [("", name) for name in gathering.unknown(row)]

    def names(self, api: Api) -> set[str]:
        return {str(row["vmid"]) for row in self._listed(api)}

    def _listed(self, api: Api) -> list[Mapping[str, Any]]:
        return [row for row in api.get("/cluster/resources", type="vm") if row["type"] == self.type]

    def unreadable(self, api: Api) -> Iterable[str]:
        return [on_offline_node(self, row) for row in offline(api, self._listed(api))] + self._notes

    def rows(self, api: Api, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return self.named(api, None if identity is None else [identity])

    def named(self, api: Api, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        found = [row for row in self._listed(api) if identities is None or str(row["vmid"]) in identities]
        running: dict[str, set[str]] = {}
        api.results.pop("pending", None)
        away = offline(api, found)
        if away and identities is not None:
            raise ProxmoxError(
                f"{'; '.join(on_offline_node(self, row) for row in away)}. Nothing was changed.",
                hint="Start the node, or leave its guests out.",
            )
        starts = Deadline(settling.SECONDS)
        for row in (one for one in found if one not in away):
            settings = self._followed(api, row, running, starts)
            if settings is not None:
                settings["pool"] = row.get("pool")
                self.amend(api, settings)
                yield settings

    def _followed(self, api: Api, row: Row, running: dict[str, set[str]], starts: Deadline) -> Item | None:
        """A guest that may have migrated since it was listed. None if it has been removed."""
        try:
            return self._read(api, row, running, starts)
        except ApiError as error:
            if "does not exist" not in error.reason:
                raise
        now = next((one for one in self._listed(api) if one["vmid"] == row["vmid"]), None)
        if now is None or now["node"] == row["node"]:
            return None
        running.pop(str(now["node"]), None)
        return self._followed(api, now, running, starts)

    def _read(self, api: Api, row: Row, running: dict[str, set[str]], starts: Deadline) -> Item:
        """C(running): the VMIDs that run on each of the nodes that have been asked."""
        vmid, node = str(row["vmid"]), str(row["node"])
        if node not in running:
            running[node] = {str(one["vmid"]) for one in guest_locks.listed_as_running(api.client, node, self.type)}
        runs = vmid in running[node]
        path = f"/nodes/{node}/{self.type}/{vmid}"
        if not runs and row.get("hastate") in settling.MOVING:
            with self.unless_busy(api, vmid, "the HA manager is moving it"):
                node, runs = settling.after_move(api, path)
        elif not runs and settling.will_start(row):
            node, runs = settling.after_start(api, path, api.deadline(starts.left))
        return self._settings(api, vmid, node) | {"vmid": vmid, "location": node, "running": runs}

    @contextlib.contextmanager
    def unless_busy(self, api: Api, vmid: str, reason: str) -> Iterator[None]:
        """A comparison goes on without a guest that it has waited for in vain."""
        try:
            yield
        except Timeout:
            if not api.only_compares:
                raise
            self.busy[vmid] = reason

    def _settings(self, api: Api, vmid: str, node: str) -> Item:
        """The configuration with pending changes."""
        settings: Item = {}
        waiting = []
        for row in self._created(api, vmid, node):
            if "pending" in row or row.get("delete"):
                waiting.append(str(row["key"]))
            if not row.get("delete"):
                settings[row["key"]] = row.get("pending", row.get("value"))
        if waiting:
            api.results.setdefault("pending", {})[vmid] = sorted(waiting)
        return self.parsed(settings) | {"waiting": waiting}

    def parsed(self, settings: Mapping[str, Any]) -> Item:
        """Return a configuration with its devices by option and slot."""
        result: Item = {"texts": {}, "unknown": {}, "omitted": {}, "lock": settings.get("lock")}
        plain = {one.name for one in self.fields if not one.transient} - {one.option for one in self.parts}
        for key, value in settings.items():
            part = next((one for one in self.parts if re.fullmatch(one.slot, key)), None)
            try:
                if part:
                    result[key] = result["texts"][key] = str(value)
                    entry, result["unknown"][key] = self._device(part, str(value))
                    if entry:
                        result[part.option] = entry if part.single else {**result.get(part.option, {}), key: entry}
                elif key in self.compound:
                    pairs = parse_property_string(str(value), self.compound[key])
                    entry, result["unknown"][key] = understood(self.field(key).kind, pairs)
                    result[key] = entry or None
                elif key in plain or key in gathering.RECORDS:
                    result[key] = value
                else:
                    result["omitted"][key] = gathering.reason(key)
            except Invalid as error:
                result["omitted"][key] = str(error)
        return result

    def _device(self, part: Part, text: str) -> tuple[Item, list[str]]:
        """Its keys, and those of a later version, which stay as they are."""
        entry = self.described(part, text)
        if part.volume and "source" in entry:
            if not entry["source"]:
                raise Invalid("it names no volume")
            # Proxmox notes the size of a physical disk
            entry.pop("size", None)
        if str(entry.get("size", "")).isdecimal():
            # bytes, where they are no whole number of KiB (format_size in PVE/JSONSchema.pm)
            entry["size"] = f"{int(entry['size']) // 1024}K"
        return understood(part.entry, entry)

    def _created(self, api: Api, vmid: str, node: str) -> list[Item]:
        """Waits for a creation that an earlier run has started."""
        path = f"/nodes/{node}/{self.type}/{vmid}/pending"
        rows: list[Item] = api.get(path)
        if not any(row["key"] == "lock" and row.get("value") in ("create", "clone") for row in rows):
            return rows
        for task in api.get(f"/nodes/{node}/tasks", source="active"):
            # the task of a clone has the VMID of its source
            if not task.get("endtime") and (task["id"] == vmid or task["type"] in ("qmclone", "vzclone")):
                with contextlib.suppress(TaskError), self.unless_busy(api, vmid, "it is still being created"):
                    api.client.task(task["upid"], api.deadline(api.patience).left)
        return list(api.get(path))


def on_offline_node(guest: ExistingGuests, row: Mapping[str, Any]) -> str:
    return f"{guest.name} {row['vmid']} is on the node {row['node']}, which is offline"
