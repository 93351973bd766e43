# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the guests of one type, on whatever node they are, with their pending changes."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, ClassVar

from ...api.connection import Api
from ...core.errors import ApiError, ProxmoxError, TaskError
from ...core.kinds import option_name, parse_property_string
from ...core.resource import Item
from ..cluster import Guest
from .drained import own_tags
from .fields import Part
from .located import offline


class ExistingGuests(Guest):
    """C(type) is that of the API, C(parts) are the devices."""

    type: ClassVar[str]
    parts: ClassVar[Sequence[Part]]

    def described(self, part: Part, text: str) -> Item:
        """A device of a configuration, by Proxmox's names or those of its kind."""
        return parse_property_string(text, part.short)

    def inventory_value(self, items: Sequence[Item]) -> Any:
        """An inventory that somebody has gathered does not start and stop guests, and outlasts a maintenance."""
        found = [{name: value for name, value in one.items() if name != "running"} for one in items]
        for one in (one for one in found if isinstance(one.get("tags"), list)):
            one["tags"] = own_tags(one["tags"])
            if not one["tags"]:
                del one["tags"]
        return found

    def names(self, api: Api) -> set[str]:
        return {str(row["vmid"]) for row in self._listed(api)}

    def _listed(self, api: Api) -> list[Mapping[str, Any]]:
        return [row for row in api.get("/cluster/resources", type="vm") if row["type"] == self.type]

    def unreadable(self, api: Api) -> Iterable[str]:
        return [on_offline_node(self, row) for row in offline(api, self._listed(api))]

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
        for row in (one for one in found if one not in away):
            vmid, node = str(row["vmid"]), str(row["node"])
            if node not in running:
                states = api.get(f"/nodes/{node}/{self.type}")
                running[node] = {str(one["vmid"]) for one in states if one["status"] == "running"}
            settings = self._settings(api, vmid, node)
            if settings is not None:
                yield {**settings, "vmid": vmid, "location": node, "running": vmid in running[node]}

    def _settings(self, api: Api, vmid: str, node: str) -> Item | None:
        """The configuration with pending changes. None if the guest has been removed in the meantime."""
        settings: Item = {}
        waiting = []
        try:
            rows = self._created(api, vmid, node)
        except ApiError as error:
            if "does not exist" not in error.reason:
                raise
            return None
        for row in rows:
            if "pending" in row or row.get("delete"):
                waiting.append(str(row["key"]))
            if not row.get("delete"):
                settings[row["key"]] = row.get("pending", row.get("value"))
        if waiting:
            api.results.setdefault("pending", {})[vmid] = sorted(waiting)
        result = {**settings, "texts": {}, "unknown": {}, "waiting": waiting}
        for part in self.parts:
            known = {option_name(key) for key in part.entry.keys}
            entries = {}
            for slot in (slot for slot in settings if re.fullmatch(part.slot, slot)):
                result["texts"][slot] = text = str(settings[slot])
                entry = self.described(part, text)
                if part.volume and "source" in entry:
                    # Proxmox notes the size of a physical disk
                    entry.pop("size", None)
                if str(entry.get("size", "")).isdigit():
                    # bytes, where they are no whole number of KiB (format_size in PVE/JSONSchema.pm)
                    entry["size"] = f"{int(entry['size']) // 1024}K"
                entries[slot] = {key: value for key, value in entry.items() if option_name(key) in known}
                # keys of a later version stay as they are
                result["unknown"][slot] = [f"{key}={value}" for key, value in entry.items() if key not in entries[slot]]
            result[part.option] = entries.get(part.slot) if part.single else entries or None
        return result

    def _created(self, api: Api, vmid: str, node: str) -> list[Item]:
        """Waits for a creation that an earlier run has started."""
        path = f"/nodes/{node}/{self.type}/{vmid}/pending"
        rows: list[Item] = api.get(path)
        if not any(row["key"] == "lock" and row.get("value") in ("create", "clone") for row in rows):
            return rows
        for task in api.get(f"/nodes/{node}/tasks", source="active"):
            # the task of a clone has the VMID of its source
            if not task.get("endtime") and (task["id"] == vmid or task["type"] in ("qmclone", "vzclone")):
                try:
                    api.client.task(task["upid"], api.patience)
                except TaskError:
                    continue
        return list(api.get(path))


def on_offline_node(guest: ExistingGuests, row: Mapping[str, Any]) -> str:
    return f"{guest.name} {row['vmid']} is on the node {row['node']}, which is offline"
