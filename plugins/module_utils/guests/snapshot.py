# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Snapshots of VMs and containers (PVE/API2/Qemu.pm, PVE/API2/LXC/Snapshot.pm, PVE/AbstractConfig.pm of pve-guest-common)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any, ClassVar

from ..backups.replication import runs
from ..core.findings import Finding
from ..definitions.kinds import BOOL, NOTES
from ..definitions.resource import Field, Item, Reference, Resource
from ..guest_config.guest import CONTAINER
from ..resources.cluster import Guest
from ..view.cluster import ClusterView
from ..view.guests import describe_offline_guests, require_online


class Snapshot(Resource):
    name = "snapshot"
    plural = "guest snapshots"
    module = "guest_snapshot"
    essentials = {"vmstate": ("with the memory", "disks only")}
    removal = "the guest can no longer be rolled back to it"
    description = (
        "Creates and removes snapshots of VMs and containers, and changes their descriptions.",
        "A guest is found by its VMID, on whatever node it runs.",
    )
    notes = (
        "Before the first change, the module checks whether the storages of all guests support snapshots.",
        "To remove a snapshot, repeat its VMID and name in O(allow_remove), such as V(110 before-upgrade).",
        "M(baremetal.proxmox.guest_rollback) rolls guests back to a snapshot.",
    )
    examples = """
- name: Create snapshots before an upgrade
  baremetal.proxmox.guest_snapshot:
    config:
      - {vmid: 110, name: before-upgrade, description: Debian 12, vmstate: true}
      - {vmid: 120, name: before-upgrade, description: Debian 12}
  run_once: true

- name: Remove a snapshot
  baremetal.proxmox.guest_snapshot:
    config:
      - {vmid: 110, name: before-upgrade}
    state: deleted
    allow_remove: [110 before-upgrade]
  run_once: true

- name: List all snapshots
  baremetal.proxmox.guest_snapshot:
    state: gathered
  run_once: true
"""
    returns: ClassVar[Mapping[str, Any]] = {
        "created": {
            "description": "When the snapshots were created, in UTC, by VMID and name.",
            "returned": "if there are any",
            "type": "dict",
            "sample": {"110 before-upgrade": "2026-12-17T07:47:58Z"},
        }
    }

    path = "/cluster/resources"
    reported = ("guest",)
    scope = (Field("vmid", "VMID of the guest.", refers=Guest, pattern="[1-9][0-9]{2,8}", meaning="a VMID"),)
    key = Field(
        "name",
        "Name of the snapshot.",
        pattern="(?!(?:current|pending|vzdump)$)[A-Za-z][A-Za-z0-9_-]{1,39}",
        meaning="2 to 40 letters, digits, - and _, with a letter first, and none of current, pending and vzdump",
    )
    fields = (
        Field("description", "Description.", NOTES),
        Field(
            "vmstate",
            "Include the RAM of a running VM. Only used at creation, and ignored for containers.",
            BOOL,
            transient=True,
        ),
    )
    guarded = True
    recreatable = False
    workers = frozenset(f"{kind}{what}" for kind in ("qm", "vz") for what in ("snapshot", "delsnapshot"))

    # -- reading

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return self.named(api, None if identity is None else [identity])

    def named(self, api: Any, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        api.results.pop("created", None)
        view = ClusterView(api)
        guests = list(view.guests.by_vmid.values())
        if identities is not None:
            vmids = {one.split(" ")[0] for one in identities}
            guests = [guest for guest in guests if guest.vmid in vmids]
            require_online(view.nodes, guests)
        for guest in (guest for guest in guests if not view.nodes.is_offline(guest.node)):
            for row in api.get(f"{guest.path}/snapshot"):
                if row["name"] != "current":
                    when = datetime.fromtimestamp(row["snaptime"], UTC)
                    created = api.results.setdefault("created", {})
                    created[f"{guest.vmid} {row['name']}"] = when.strftime("%Y-%m-%dT%H:%M:%SZ")
                    notes = {"description": row.get("description")}
                    yield {"vmid": guest.vmid, "name": row["name"], "guest": guest.path, **notes}

    def unreadable(self, api: Any) -> Iterable[str]:
        view = ClusterView(api)
        return describe_offline_guests(view.nodes, view.guests.by_vmid.values())

    # -- planning

    def references(self, item: Item) -> Iterator[Reference]:
        if "vmid" in item:
            yield Reference("vmid", Guest, str(item["vmid"]))

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        new = [change for change in changes if change.action == "create"]
        view = ClusterView(api)
        for change in new:
            guest = view.guests.by_vmid.get(change.key.split(" ")[0])
            if guest and guest.is_template:
                yield change.finding("", f"{guest.title} is a template, which cannot have snapshots")
            elif guest and not view.guests.has_feature(guest, "snapshot"):
                hint = "ZFS, LVM-thin, Ceph RBD and qcow2 images do"
                yield change.finding("", f"not all volumes of {guest.title} support snapshots", hint)

    def explain(self, item: Item, reason: str) -> str | None:
        if "is locked" in reason:
            return (
                f"Wait until its task has ended. If none is running, remove the lock with 'qm unlock {item['vmid']}'."
            )
        return None

    # -- writing

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        vmid, name = change.key.split(" ")
        guest = ClusterView(api).guests.by_vmid[vmid]
        if guest.kind is CONTAINER:
            form.pop("vmstate", None)
        api.post(f"{guest.path}/snapshot", snapname=name, **form)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.put(f"{self._path(change)}/config", description=form.get("description", ""))

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        path, vmid = self._path(change), int(change.key.split(" ")[0])
        runs.between_runs(api, path.split("/")[2], vmid, lambda: api.delete(path))

    @staticmethod
    def _path(change: Any) -> str:
        return f"{change.present.raw['guest']}/snapshot/{change.key.split(' ')[1]}"
