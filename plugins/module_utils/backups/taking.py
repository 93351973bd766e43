# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups that are taken now (PVE/API2/VZDump.pm, PVE/VZDump.pm)."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from ..api.connection import Api
from ..core import units, variables, wording
from ..core.effects import INTERRUPTS
from ..core.errors import ProxmoxError
from ..core.findings import Finding, missing
from ..core.grouping import collecting
from ..definitions.changes import judge
from ..definitions.kinds import parse_property_string
from ..definitions.option import as_arguments
from ..guest_config.guest import Guest
from ..resources.actions import about, check_lock, each, find_named
from ..view.cluster import ClusterView
from . import gaps
from .catalog import Backup, Catalog
from .options import BackupOptions
from .saved import COPY_NOTE

# Copying large disks takes hours
PATIENCE = 24 * 3600


@dataclass
class Work:
    """C(backup): the one that is young enough, or the new one once it exists."""

    view: ClusterView
    guest: Guest
    options: BackupOptions
    backup: Backup | None

    def __post_init__(self) -> None:
        self.before = self.backup

    @property
    def attributes(self) -> dict[str, Any]:
        """Those that the backup lacks."""
        wanted = {name: value for name, value in as_arguments(self.options).items() if name in ("notes", "protected")}
        now = {"notes": self.before.notes.strip(), "protected": self.before.protected} if self.before else {}
        return {name: one for name, one in wanted.items() if now.get(name) != (one.strip() if name == "notes" else one)}

    def summary(self) -> dict[str, Any]:
        stops = (
            not self.before and self.options.mode != "snapshot" and self.view.guests.read_status(self.guest).is_running
        )
        action = "update the backup of" if self.before else "back up"
        # the list of guests is some seconds behind, and makes up names
        values = {"action": action, "vmid": int(self.guest.vmid), "name": self.view.guests.read_config(self.guest).name}
        return wording.guest(values, action, [INTERRUPTS] if stops else [])

    def carry_out(self, api: Api) -> None:
        rest = self.attributes
        if self.backup is None:
            self.backup = self._take(api, protected=rest.pop("protected", None))
        # notes-template would fill in what looks like a variable
        if rest:
            api.put(self.backup.path, **rest)
            self.backup = replace(self.backup, **rest)

    def _take(self, api: Api, protected: bool | None) -> Backup:
        storage, vmid = self.options.storage or "", int(self.guest.vmid)
        catalog = Catalog(ClusterView(api), [storage], [vmid])
        known, on_server = set(catalog.everything), catalog.view.storages.by_name[storage].type == "pbs"
        api.post(
            f"/nodes/{self.guest.node}/vzdump",
            vmid=vmid,
            storage=storage,
            mode=self.options.mode,
            compress=None if on_server else "zstd",
            remove=False,
            protected=protected or None,
            **{"notes-template": "{{guestname}}"},
            **self._without_limit(api, catalog, protected),
        )
        new = [
            one
            for one in Catalog(ClusterView(api), [storage], [vmid]).everything
            if one.vmid == vmid and one not in known
        ]
        if not new:
            # Proxmox answers OK for a guest that is on another node
            raise ProxmoxError(f"{storage} has no new backup.", hint="If the guest has just moved, try again.")
        return new[0]

    def _without_limit(self, api: Api, catalog: Catalog, protected: bool | None) -> dict[str, str]:
        """Without pruning, vzdump refuses a guest that has as many backups as the retention keeps.

        Another retention requires the privilege Datastore.Allocate, so it is only sent then.
        """
        existing = [one for one in catalog.everything if one.vmid == int(self.guest.vmid) and not one.protected]
        if protected or not existing:
            return {}
        defaults = api.get(f"/nodes/{self.guest.node}/vzdump/defaults", storage=self.options.storage)
        retention = parse_property_string(defaults.get("prune-backups") or "")
        limit = sum(int(count) for name, count in retention.items() if name != "keep-all")
        return {"prune-backups": "keep-all=1"} if 0 < limit <= len(existing) else {}


def take_backups(module: Any, api: Api, options: BackupOptions) -> dict[str, Any]:
    api.patience = PATIENCE
    view = ClusterView(api)
    named, findings = find_named(view, _items(view, options))
    found = [guest for guest, _item in named]
    catalog = Catalog(view, [options.storage] if options.storage else (), [int(one.vmid) for one in found])
    if options.storage and options.storage not in catalog.stores:
        problem = missing("storage for backups", options.storage, catalog.stores)
        judge(module, [Finding(variables.name("storage"), problem, pending=True)])
    work = [Work(view, guest, options, _recent(catalog, guest, options.max_age)) for guest in found]
    if lacking := [one.guest for one in work if not one.backup]:
        findings += [Finding(variables.name("storage"), text, pending=options.create) for text in catalog.problems]
        findings += [finding for guest in lacking for finding in about(guest, _obstacles(catalog, guest, options))]
    judge(module, findings)
    with collecting(module.warn) as warn:
        for guest in found:
            if left_out := gaps.left_out(gaps.in_force(catalog.view, guest)):
                warn(gaps.warning(int(guest.vmid), guest.title, left_out))
    due = [one for one in work if not one.backup or one.attributes]
    changes = [one.summary() for one in due]
    if not module.check_mode:
        each(due, lambda one: one.carry_out(api))
    return {
        "changed": bool(due),
        "changes": changes,
        "backups": [_shown(one.backup) for one in work if one.backup],
        "diff": {
            "before": {one.guest.title: _shown(one.before) for one in due if one.before},
            "after": {
                one.guest.title: {
                    **(_shown(one.before) if one.before else {"storage": options.storage or ""}),
                    **one.attributes,
                }
                for one in due
            },
        },
    }


def _items(view: ClusterView, options: BackupOptions) -> list[dict[str, Any]]:
    items = [as_arguments(guest) for guest in options.guests]
    listed = {str(one["vmid"]) for one in items}
    for guest in view.guests.by_vmid.values() if options.running else ():
        if guest.vmid in listed or guest.is_template or view.nodes.is_offline(guest.node):
            continue
        if view.guests.read_status(guest).is_running:
            is_copy = view.guests.read_config(guest).settings.get("description", "").startswith(COPY_NOTE)
            items += [] if is_copy else [{"vmid": int(guest.vmid)}]
    return items


def _recent(catalog: Catalog, guest: Guest, max_age: str | None) -> Backup | None:
    if max_age is None:
        return None
    now = gaps.in_force(catalog.view, guest)
    backup = catalog.recent(int(guest.vmid), now, time.time() - units.read_age(max_age))
    return backup if backup and not gaps.missing(now, catalog.saved(backup)) else None


def _obstacles(catalog: Catalog, guest: Guest, options: BackupOptions) -> Iterator[Finding]:
    storage, node = options.storage, guest.node
    if not options.create:
        yield Finding("", not_recent(catalog, int(guest.vmid), guest.title, options.max_age or ""), "Back it up first")
        return
    yield from check_lock(catalog.view, guest)
    if storage in catalog.stores and node not in catalog.nodes(storage):
        yield Finding("", f"{guest.title} is on {node}, which cannot use the storage {storage}")


def not_recent(catalog: Catalog, vmid: int, title: str, max_age: str) -> str:
    latest = "".join(f" (the latest of its VMID is the {one})" for one in catalog.of(vmid)[:1])
    ahead = "".join(f". The {one} is dated in the future, and does not count" for one in catalog.future(vmid)[:1])
    return f"{title} has no usable backup that is younger than {max_age}{latest}{ahead}"


def _shown(backup: Backup) -> dict[str, Any]:
    keys = ("vmid", "time", "size", "notes", "protected")
    return {"backup": backup.volume, **{key: getattr(backup, key) for key in keys}}
