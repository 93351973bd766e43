# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the guests of a dead node can go on: on this node with shared disks, or on a node with their replicas.

Moving the configuration is all that it takes (pve-docs, pvesr.adoc).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from typing import Any

from ..api.connection import Api
from ..core.findings import Finding, listed
from ..core.lost_node import advice
from ..guests.config import GuestConfig, Section
from ..guests.devices import Disk
from ..guests.storages import Storage, read_storages
from ..node.files import write
from ..node.machine import Machine
from ..resources.guests import located
from . import config_text, homes, signs_of_life

# A row of GET /cluster/resources
Guest = Mapping[str, Any]


def config_path(guest: Guest, node: str) -> str:
    kind = {"qemu": "qemu-server", "lxc": "lxc"}[guest["type"]]
    return f"/etc/pve/nodes/{node}/{kind}/{guest['vmid']}.conf"


class Recovery:
    """C(homes): by VMID, the new node of each guest that C(place) found one for."""

    def __init__(self, api: Api, machine: Machine) -> None:
        self.api, self.machine = api, machine
        self.homes: dict[int, str] = {}

    @cached_property
    def _storages(self) -> dict[str, Storage]:
        return read_storages(self.api)

    def _read(self, guest: Guest) -> Section:
        return GuestConfig.from_file(self.machine.read(config_path(guest, guest["node"])) or "").current

    def list_signs_of_life(self, guests: Iterable[Guest]) -> list[str]:
        """Raises ProxmoxError if Ceph does not tell."""
        owners: dict[str, str] = {}
        configs = {located.title(guest): self._read(guest) for guest in guests}
        for title, config in configs.items():
            owners |= dict.fromkeys(signs_of_life.list_guest_addresses(config), title)

        def list_watchers() -> list[signs_of_life.Watcher]:
            watchers: list[signs_of_life.Watcher] = []
            for title, config in configs.items():
                if not config.is_template:
                    watchers += signs_of_life.of_images(self.machine, title, config, self._storages)
            return watchers

        return signs_of_life.of_addresses(self.machine, owners) or signs_of_life.list_lasting(list_watchers, None)

    def _list_missing_storages(self, node: str, config: Section) -> list[str]:
        used = (self._storages.get(disk.storage) for disk in config.disks_with_memory_state.values())
        return sorted({one.name for one in used if one and one.is_shared and not one.is_defined_for(node)})

    def _list_hosts(self) -> Iterator[str]:
        yield self.machine.hostname
        yield from sorted(str(row["node"]) for row in self.api.get("/nodes") if row["status"] == "online")

    def _place_shared(self, guest: Guest, config: Section) -> Iterator[Finding]:
        """This node, unless only others have the guest's storages."""
        for node in self._list_hosts():
            if not self._list_missing_storages(node, config):
                self.homes[int(guest["vmid"])] = node
                return
        lacking = listed(self._list_missing_storages(self.machine.hostname, config))
        yield Finding("recover", f"no node that is online has the storage {lacking} of {located.title(guest)}")

    def place(self, guest: Guest) -> Iterator[Finding]:
        vmid, title, path = int(guest["vmid"]), located.title(guest), config_path(guest, guest["node"])
        config = self._read(guest)
        if bound := list(homes.list_bound_slots(config)):
            problem = f"{listed(bound)} of {title} would be a different disk, directory or device on another node"
            yield Finding("recover", problem, f"Copy {path} to a safe place, remove these lines from it, and run again")
            return
        volumes = self._local_volumes(config)
        if not volumes:
            yield from self._place_shared(guest, config)
            return
        jobs = [job for job in self.api.get("/cluster/replication") if int(job["guest"]) == vmid]
        # the replica of a stopped job may be months old, and would overwrite the others
        active = [job for job in jobs if not (int(job.get("disable") or 0) or job.get("remove_job"))]
        targets = {str(job["target"]) for job in active or jobs} - {guest["node"]}
        online = {str(row["node"]) for row in self.api.get("/nodes") if row["status"] == "online"}
        able = [node for node in sorted(targets & online) if not self._list_missing_storages(node, config)]
        lacking = {node: self._lacking(node, vmid, volumes) for node in able}
        best = min(lacking, key=lambda node: (len(lacking[node]), node != self.machine.hostname), default=None)
        if best and not lacking[best]:
            self.homes[vmid] = best
            problem = f"{title} continues from its replica on {best}, without what it wrote after the last replication"
            yield Finding("recover", problem, "" if active else "Its job is disabled: check its age", warning=True)
        elif away := sorted(targets - online):
            yield Finding("recover", f"{title} is replicated to {listed(away)}, which is offline", "Start it first")
        elif best and len(lacking[best]) < len(volumes):
            hint = f"To recover the other disks, copy {path} to a safe place, remove these lines from it, and run again"
            yield Finding("recover", f"the replica of {title} on {best} lacks {listed(lacking[best])}", hint)
        else:
            storages = listed(sorted({disk.storage for disk in volumes.values()}))
            hint = f"Keep the disks of {guest['node']}. {advice(guest['node'])}, which also looks for backups"
            yield Finding("recover", f"{title} has disks on {storages} of {guest['node']}, which is lost", hint)

    def move(self, guest: Guest) -> None:
        """As the HA manager does it: the file's place says which node has the guest."""
        old, new = config_path(guest, guest["node"]), config_path(guest, self.homes[int(guest["vmid"])])
        text = self.machine.read(old) or ""
        if (unlocked := config_text.without_stale_lock(text)) != text:
            write(self.machine.path(old), unlocked)
        self.machine.path(old).rename(self.machine.path(new))

    def _local_volumes(self, config: Section) -> dict[str, Disk]:
        shared = {str(row["storage"]) for row in self.api.get("/storage") if int(row.get("shared") or 0)}
        local = config.list_data_storages() - shared
        return {
            slot: disk for slot, disk in config.disks_with_unused.items() if disk.holds_data and disk.storage in local
        }

    def _lacking(self, node: str, vmid: int, volumes: Mapping[str, Disk]) -> list[str]:
        """The slots whose volumes a node does not have. A job proves nothing: it may never have run."""
        enabled = {str(row["storage"]) for row in self.api.get(f"/nodes/{node}/storage", enabled=True)}
        present = {
            row["volid"]
            for storage in sorted({disk.storage for disk in volumes.values()} & enabled)
            for row in self.api.get(f"/nodes/{node}/storage/{storage}/content", vmid=vmid)
        }
        return sorted(slot for slot, disk in volumes.items() if disk.volume not in present)
