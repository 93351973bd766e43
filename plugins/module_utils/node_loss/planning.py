# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses the copy and the node for each guest. The newest surviving copy of each volume wins.

A guest that would go on with less than that stays down, unless the user has named it: waiting for the repair may be better.
"""

from __future__ import annotations

import uuid
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace
from functools import cached_property
from math import inf

from ..core.findings import Invalid, listed
from ..guests.config import Section
from ..guests.guest import VM, Guest
from ..maintenance import config_text, homes
from ..resources.backups.catalog import Backup, Catalog
from ..resources.backups.saved import Saved
from ..resources.guests.placement import Placement
from ..restores.planning import Job
from ..restores.space import Layout, Space
from . import backups
from .copies import BACKUP, DISK, Copies, Copy, list_data_disks
from .rescue import KEEP, MOVE, RESTORE, STAY, Rescue
from .scene import Scene

_NAME_IT = "To go on all the same, list it in the option guests"


@dataclass
class _Offer:
    """What a guest would have on one node. C(obstacles): why it cannot go there."""

    node: str
    sources: dict[str, Copy]
    lost: list[str]
    obstacles: list[str] = field(default_factory=list)

    @property
    def rank(self) -> tuple[int, list[float]]:
        return -len(self.lost), sorted(copy.time for copy in self.sources.values())

    @property
    def is_usable(self) -> bool:
        return not self.obstacles and "rootfs" not in self.lost and bool(self.sources or not self.lost)

    @property
    def needs_backup(self) -> bool:
        return any(copy.kind == BACKUP for copy in self.sources.values())


class Planner:
    """Counts the memory and the space that the guests of one run take."""

    def __init__(self, scene: Scene) -> None:
        self._scene, self._view, self._request = scene, scene.view, scene.request
        self._copies = Copies(scene.api, self._view, self._request.nodes, self._request.surviving_storages)
        self._catalog = Catalog(scene.api)
        self._space = Space(scene.api, self._catalog)
        self._free_memory = scene.count_free_memory()

    @cached_property
    def _placement(self) -> Placement:
        return Placement(self._view)

    def is_intact(self, guest: Guest) -> bool:
        return self._copies.is_intact(guest, self._scene.settings(guest))

    def plan(self, guest: Guest, start: bool, outdated: Collection[str]) -> Rescue:
        """C(outdated): the nodes that the guest has left behind in an earlier recovery."""
        config = self._scene.settings(guest)
        staying = Rescue(guest, STAY, guest.node)
        if (lock := config.settings.get("lock")) in ("create", "destroyed"):
            return replace(staying, remarks=[f"It is incomplete (lock: {lock})"])
        if self._scene.will_be_online(guest.node) and self.is_intact(guest):
            return Rescue(guest, KEEP, guest.node, dict.fromkeys(list_data_disks(config), Copy(DISK)), start=start)
        doubts: list[str] = []
        choice = self._choose_backup(guest, config)
        offers = [self._make_offer(guest, config, node, choice, doubts) for node in self._scene.list_hosts()]
        for node in (node for node in self._scene.list_absent_nodes() if node not in outdated):
            self._make_offer(guest, config, node, choice, doubts)
        best = max(offers, key=lambda offer: (offer.rank, not offer.obstacles))
        if best.lost and not best.sources:
            doubts += choice.list_doubts(0) + [f"The {choice.backup} has none of its volumes"] * bool(choice.backup)
            return replace(
                staying, lost=best.lost, remarks=doubts or ["No copy of it has survived"], is_hopeless=not doubts
            )
        usable = [offer for offer in offers if offer.is_usable]
        if not usable:
            return replace(staying, lost=best.lost, remarks=best.obstacles or ["Its root file system is lost"])
        chosen = self._choose(guest, config, usable)
        doubts += choice.list_doubts(min((copy.time for copy in chosen.sources.values()), default=inf))
        if chosen.rank < best.rank:
            doubts.append(f"{best.node} has newer data, but {listed(best.obstacles)}")
        if (doubts or chosen.lost) and not self._request.names(guest):
            return replace(staying, lost=chosen.lost, remarks=[*doubts, _NAME_IT])
        rescue = Rescue(guest, MOVE, chosen.node, chosen.sources, chosen.lost, start, doubts)
        if choice.backup and chosen.needs_backup:
            rescue.action, rescue.job = RESTORE, self._make_job(guest, chosen.node, choice.backup)
            rescue.backup_slots = choice.slots
            whole = self._view.read_config_file(guest)
            parts = {"snapshots": whole.snapshots, "pending changes": whole.pending.settings}
            rescue.remarks += [f"Its {name} are lost" for name, part in parts.items() if part]
        self._drop_leftovers(rescue, config)
        self._take_memory(rescue, config)
        return rescue

    def _choose_backup(self, guest: Guest, config: Section) -> backups.Choice:
        if all(self._view.get_storage(disk.storage).is_shared for disk in list_data_disks(config).values()):
            return backups.Choice()
        own = Saved(guest.kind.type, self._scene.text(guest))
        return backups.choose(self._catalog, int(guest.vmid), own, self._request.nodes)

    def _make_offer(
        self, guest: Guest, config: Section, node: str, choice: backups.Choice, doubts: list[str]
    ) -> _Offer:
        offer, backup = _Offer(node, {}, []), choice.backup
        for slot, disk in list_data_disks(config).items():
            found = [self._copies.find(guest, disk, node, doubts)]
            if backup and slot in choice.slots:
                found.append(Copy(BACKUP, backup.time))
            if newest := max(filter(None, found), key=lambda copy: copy.time, default=None):
                offer.sources[slot] = newest
            else:
                offer.lost.append(slot)
        if self._view.is_online(node):
            offer.obstacles += self._list_obstacles(guest, config, node)
            if backup and offer.needs_backup:
                offer.obstacles += self._list_restore_obstacles(node, backup)
        return offer

    def _list_obstacles(self, guest: Guest, config: Section, node: str) -> Iterator[str]:
        if node != guest.node and (bound := list(homes.list_bound_slots(config))):
            yield f"{listed(bound)} would be another disk, directory or device. Remove that from {guest.config_file}"
        lacking = list(homes.list_missing_devices(self._view, node, config))
        for storage in sorted(homes.list_shared_storages(self._view, config) - self._scene.reviving_storages):
            if not homes.has_storage(self._view, node, storage):
                lacking.append(f"the storage {storage}")
        if guest.kind is VM and 0 < self._view.nodes[node].memory < config.memory:
            lacking.append("the memory")
        if lacking:
            yield f"{node} lacks {listed(lacking)}"
        if node in self._view.maintenance:
            yield self._view.maintenance[node]
        if rule := self._scene.find_forbidding_rule(guest, node):
            yield f"{rule} does not allow {node}"

    def _list_restore_obstacles(self, node: str, backup: Backup) -> list[str]:
        saved = self._catalog.saved(backup)
        try:
            findings = self._space.findings(node, backup, saved, Layout.of(saved, self._request.storages))
            return [str(finding) for finding in findings if not finding.warning]
        except Invalid as error:
            return [str(error.finding)]

    def _choose(self, guest: Guest, config: Section, usable: Collection[_Offer]) -> _Offer:
        rank = max(offer.rank for offer in usable)
        equal = {offer.node: offer for offer in usable if offer.rank == rank}
        if guest.node in equal:
            return equal[guest.node]
        full = [node for node in equal if self._free_memory.get(node, 0) < config.memory]
        # its job would have no target on the node of an outdated replica
        targets = [job.target for job in self._copies.jobs if str(job.vmid) == guest.vmid]
        avoided = full if len(full) < len(equal) and full else targets
        return equal[self._placement.choose(config.memory, (), equal.__contains__, avoided) or min(equal)]

    def _make_job(self, guest: Guest, node: str, backup: Backup) -> Job:
        saved = self._catalog.saved(backup)
        layout = Layout.of(saved, self._request.storages)
        if self._view.is_online(node):
            self._space.take(node, backup, saved, layout)
        # if the node reboots in between, the guest must not start with the backup's settings
        return Job(int(guest.vmid), node, backup, saved, layout, start=False, settings={"onboot": False})

    def _drop_leftovers(self, rescue: Rescue, config: Section) -> None:
        """Take out of the configuration what would keep the guest from starting, and is not needed for that."""
        guest, node = rescue.guest, rescue.node
        sources = dict(rescue.sources)
        for slot, disk in config.unused_disks.items():
            if copy := self._copies.find(guest, disk, node, []):
                sources[slot] = copy
            else:
                rescue.lost = [*rescue.lost, slot]
        rescue.sources = sources
        if rescue.action == MOVE:
            rescue.edits |= dict.fromkeys(rescue.lost)
        for slot, disk in config.disks.items():
            is_local_disc = disk.is_cd_drive and self._view.get_storage(disk.needed_storage).is_local
            if is_local_disc and not self._view.find_volume(node, disk.file):
                rescue.edits[slot] = "none,media=cdrom"
                rescue.remarks.append(f"{disk.file} is ejected, because {node} does not have it")
        memory = config.disks_with_memory_state.get("vmstate")
        is_current = all(copy.kind == DISK for copy in rescue.sources.values())
        if not is_current and config.settings.get("vmgenid", "0") != "0":
            # it tells a system, such as a domain controller, that it has gone back in time
            rescue.edits["vmgenid"] = str(uuid.uuid4())
        if memory and not (is_current and self._view.get_storage(memory.storage).is_shared):
            rescue.edits |= dict.fromkeys(config_text.HIBERNATION)
            rescue.remarks.append("It was hibernated, and will boot anew")

    def _take_memory(self, rescue: Rescue, config: Section) -> None:
        """The limit of a container reserves nothing."""
        self._placement.promise(rescue.node, config.memory)
        if not rescue.start or rescue.guest.kind is not VM or rescue.node not in self._free_memory:
            return
        if self._free_memory[rescue.node] < config.memory and not self._request.names(rescue.guest):
            rescue.start = False
            rescue.remarks.append(f"It is not started, because {rescue.node} has too little free memory. {_NAME_IT}")
        else:
            self._free_memory[rescue.node] -= config.memory
