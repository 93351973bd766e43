# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The backups that a cluster can reach (PVE/API2/Storage/Content.pm, list_volumes in PVE/Storage/PBSPlugin.pm)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ..api.connection import failure_reason
from ..core import units
from ..core.errors import ApiError, ConnectionLost, ProxmoxError
from ..core.findings import Invalid, missing
from ..guest_config.values import get_switch
from ..view.cluster import ClusterView
from .saved import Saved

Row = Mapping[str, Any]


def reason(error: ProxmoxError) -> str:
    return " ".join((failure_reason(error) or error.message).split()).rstrip(".")


@dataclass(frozen=True)
class Backup:
    """C(node): one that can read it, and the only one unless it is C(shared). C(key): the fingerprint of its encryption key."""

    volume: str
    vmid: int
    type: str
    time: int
    size: int
    node: str = ""
    shared: bool = True
    notes: str = ""
    protected: bool = False
    key: str = ""
    damaged: bool = False

    @property
    def storage(self) -> str:
        return self.volume.partition(":")[0]

    @property
    def path(self) -> str:
        return f"/nodes/{self.node}/storage/{self.storage}/content/{self.volume}"

    def __str__(self) -> str:
        return f"backup of {units.moment(self.time)} on {self.storage}"


def key_problem(needed: str, present: str, holder: str) -> str | None:
    """Fingerprints, of which Proxmox may only give the first 8 bytes, and V(1) for a key without one."""
    if needed and not present:
        return f"it is encrypted, and {holder} has no key"
    if "1" not in (needed, present) and needed and needed[:23].lower() != present[:23].lower():
        return f"it is encrypted with the key {needed[:23]}, but {holder} has {present[:23]}"
    return None


class Catalog:
    """C(storages): the only ones to look at. C(vmids): the only guests that will be asked for."""

    def __init__(self, view: ClusterView, storages: Collection[str] = (), vmids: Collection[int] = ()) -> None:
        self.view, self.api, self._only = view, view.api, storages
        self._vmid = min(vmids) if len(set(vmids)) == 1 else None
        self._saved: dict[Backup, Saved] = {}

    @cached_property
    def stores(self) -> list[str]:
        """The storages for backups."""
        return sorted(
            name for name, one in self.view.storages.by_name.items() if "backup" in one.content and not one.is_disabled
        )

    def nodes(self, storage: str) -> list[str]:
        return list(filter(self.view.storages.by_name[storage].is_defined_for, self.view.nodes.online))

    @cached_property
    def _listing(self) -> tuple[dict[int, list[Backup]], list[str]]:
        found: dict[int, list[Backup]] = {}
        problems = [missing("storage for backups", one, self.stores) for one in self._only if one not in self.stores]
        for storage in (one for one in self.stores if one in self._only or not self._only):
            nodes, shared = self.nodes(storage), self.view.storages.by_name[storage].is_shared
            near = sorted(nodes, key=lambda node: node != self.api.client.node)[:1]
            for node in near if shared else nodes:
                try:
                    rows = [one.details for one in self.view.storages.list_volumes(node, storage, "backup", self._vmid)]
                except (ApiError, ConnectionLost) as error:
                    problems.append(f"the backups on {storage} cannot be listed from {node}: {reason(error)}")
                    continue
                for one in _backups(rows, node, shared):
                    found.setdefault(one.vmid, []).append(one)
        return found, problems

    @property
    def problems(self) -> list[str]:
        """Why the list is incomplete."""
        return self._listing[1]

    @property
    def offline(self) -> list[tuple[str, str]]:
        """Node and storage of the backups that the list lacks because the node is offline."""
        return [
            (node, storage)
            for storage in self.stores
            if (storage in self._only or not self._only)
            and not (self.view.storages.by_name[storage].is_shared and self.nodes(storage))
            for node in self.view.nodes.by_name
            if self.view.nodes.is_offline(node) and self.view.storages.by_name[storage].is_defined_for(node)
        ]

    @property
    def vmids(self) -> list[int]:
        return sorted(filter(self.of, self._listing[0]))

    @property
    def everything(self) -> list[Backup]:
        return [one for found in self._listing[0].values() for one in found]

    def of(self, vmid: int) -> list[Backup]:
        """The newest first. One that is dated in the future would always be the latest, and is left out."""
        own = (one for one in self._listing[0].get(vmid, ()) if not units.in_future(one.time))
        return sorted(own, key=lambda one: (-one.time, one.volume, one.node))

    def future(self, vmid: int | None = None) -> list[Backup]:
        """What C(of) leaves out, by default for all guests."""
        found = self.everything if vmid is None else self._listing[0].get(vmid, ())
        return sorted((one for one in found if units.in_future(one.time)), key=lambda one: (one.vmid, one.time))

    def saved(self, backup: Backup) -> Saved:
        """Reading it proves the key. Raises Invalid."""
        if backup not in self._saved:
            present = str(self.view.storages.by_name[backup.storage].settings.get("encryption-key") or "")
            if problem := key_problem(backup.key, present, f"the storage {backup.storage}"):
                raise Invalid(f"the {backup} cannot be read: {problem}", "Give the storage the key of its backups")
            try:
                text = self.api.get(f"/nodes/{backup.node}/vzdump/extractconfig", volume=backup.volume)
            except (ApiError, ConnectionLost) as error:
                raise Invalid(f"the {backup} cannot be read: {reason(error)}") from None
            self._saved[backup] = Saved(backup.type, str(text or ""))
        return self._saved[backup]

    def recent(self, vmid: int, guest: Saved, since: float) -> Backup | None:
        """The newest backup of this guest, if it is young enough and can be read. Another guest may have had its VMID."""
        for backup in self.of(vmid):
            if backup.time < since:
                break
            if backup.type != guest.type or backup.damaged:
                continue
            try:
                saved = self.saved(backup)
            except Invalid:
                continue
            if saved.name == guest.name and not saved.differs(guest):
                return backup
        return None


def _backups(rows: Collection[Row], node: str, shared: bool) -> Iterator[Backup]:
    """A file with another name than vzdump gives it belongs to no guest."""
    for row in (one for one in rows if one.get("vmid") and one.get("subtype") in ("qemu", "lxc")):
        if str(row.get("format")).startswith("pbs-") and int(row.get("size") or 0) == 1:
            # what Proxmox gives for a snapshot without a manifest, which is still being written
            continue
        yield Backup(
            str(row["volid"]),
            int(row["vmid"]),
            row["subtype"],
            int(row.get("ctime") or 0),
            int(row.get("size") or 0),
            node,
            shared,
            str(row.get("notes") or ""),
            bool(get_switch(row, "protected")),
            str(row.get("encrypted") or ""),
            (row.get("verification") or {}).get("state") == "failed",
        )
