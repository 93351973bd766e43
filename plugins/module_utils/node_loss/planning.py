# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses the copy and the node for each guest. The newest surviving copy of each volume wins.

A guest that would go on with less than that stays down, unless the user has named it: waiting for the repair may be better.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property

from ..core.findings import Invalid, listed
from ..guests.config import Section
from ..guests.devices import Disk
from ..guests.guest import VM, Guest
from ..maintenance import config_text, homes
from ..resources.backups.catalog import Backup, Catalog
from ..resources.backups.saved import Saved
from ..resources.guests.placement import Placement
from ..restores.planning import Job
from ..restores.space import Layout, Space
from .copies import BACKUP, DISK, Copies, Copy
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

    def has_its_volumes(self, guest: Guest) -> bool:
        disks = _list_data_disks(self._scene.settings(guest))
        return all(self._copies.find(guest, disk, guest.node, []) for disk in disks.values())

    def plan(self, guest: Guest, start: bool) -> Rescue:
        config = self._scene.settings(guest)
        staying = Rescue(guest, STAY, guest.node)
        if (lock := config.settings.get("lock")) in ("create", "destroyed"):
            return replace(staying, remarks=[f"It is incomplete (lock: {lock})"])
        if self._scene.will_be_online(guest.node) and self.has_its_volumes(guest):
            sources = dict.fromkeys(_list_data_disks(config), Copy(DISK))
            return Rescue(guest, KEEP, guest.node, sources, start=start)
        doubts: list[str] = []
        backup = self._find_backup(guest, config, doubts)
        offers = [self._make_offer(guest, config, node, backup, doubts) for node in self._scene.list_hosts()]
        for node in self._scene.list_absent_nodes():
            self._make_offer(guest, config, node, None, doubts)
        best = max(offers, key=lambda offer: (offer.rank, not offer.obstacles))
        if best.lost and not best.sources:
            remarks = [*doubts] or ["No copy of it has survived"]
            return replace(staying, lost=best.lost, remarks=remarks, is_hopeless=not doubts)
        usable = [offer for offer in offers if offer.sources or not offer.lost]
        usable = [offer for offer in usable if not offer.obstacles and "rootfs" not in offer.lost]
        if not usable:
            return replace(staying, lost=best.lost, remarks=best.obstacles or ["Its root file system is lost"])
        chosen = self._choose(guest, config, usable)
        drawbacks = list(doubts)
        if chosen.rank < best.rank:
            drawbacks.append(f"{best.node} has newer data, but {listed(best.obstacles)}")
        if (drawbacks or chosen.lost) and not self._request.names(guest):
            return replace(staying, lost=chosen.lost, remarks=[*drawbacks, _NAME_IT])
        rescue = Rescue(guest, MOVE, chosen.node, chosen.sources, chosen.lost, start, drawbacks)
        if backup and chosen.needs_backup:
            rescue.action, rescue.job = RESTORE, self._make_job(guest, chosen.node, backup)
            if self._view.read_config_file(guest).snapshots:
                rescue.remarks.append("Its snapshots are lost")
        self._drop_leftovers(rescue, config)
        self._take_memory(rescue, config)
        return rescue

    def _find_backup(self, guest: Guest, config: Section, doubts: list[str]) -> Backup | None:
        if not any(
            self._view.get_storage(disk.storage).is_shared is False for disk in _list_data_disks(config).values()
        ):
            return None
        own = Saved(guest.kind.type, self._scene.text(guest))
        backup = self._catalog.recent(int(guest.vmid), own, 0) or self._find_renamed(guest, own)
        newer = [one for one in self._catalog.of(int(guest.vmid)) if not backup or one.time > backup.time]
        is_replicated = any(str(job.vmid) == guest.vmid and job.enabled for job in self._copies.jobs)
        if not is_replicated:
            doubts += [problem[0].upper() + problem[1:] for problem in self._catalog.problems]
            doubts += [f"The {one} is damaged, unreadable or of another guest" for one in newer[:1]]
        return backup

    def _find_renamed(self, guest: Guest, own: Saved) -> Backup | None:
        """Return the latest backup if it has the guest's UUID or MAC address."""
        for backup in self._catalog.of(int(guest.vmid))[:1]:
            try:
                if backup.type == own.type and not backup.damaged and self._catalog.saved(backup).shares_marks(own):
                    return backup
            except Invalid:
                break
        return None

    def _make_offer(self, guest: Guest, config: Section, node: str, backup: Backup | None, doubts: list[str]) -> _Offer:
        saved = self._catalog.saved(backup) if backup else None
        held = {volume.slot for volume in saved.volumes if volume.held} if saved else set()
        offer = _Offer(node, {}, [])
        for slot, disk in _list_data_disks(config).items():
            found = [self._copies.find(guest, disk, node, doubts)]
            if backup and slot in held:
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


def _list_data_disks(config: Section) -> Mapping[str, Disk]:
    return {slot: disk for slot, disk in config.disks.items() if disk.holds_data and disk.storage}
