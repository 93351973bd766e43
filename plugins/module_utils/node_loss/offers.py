# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a guest would go on with on each node, and what speaks against that."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from math import inf

from ..core.errors import ProxmoxError
from ..core.findings import Invalid, listed
from ..guests.guest import VM, Guest
from ..lease.losses import Affected
from ..maintenance import homes
from ..resources.backups.catalog import Backup, Catalog, reason
from ..resources.backups.saved import Saved
from ..restores.space import Layout, Space
from . import backups
from .copies import BACKUP, DISK, REPLICA, Copies, Copy, list_data_disks
from .scene import Scene


@dataclass
class Offer:
    """What a guest would have on one node. C(obstacles): why it cannot go there. C(is_barred): they will not go away."""

    node: str
    sources: dict[str, Copy] = field(default_factory=dict)
    lost: list[str] = field(default_factory=list)
    obstacles: list[str] = field(default_factory=list)
    doubts: list[str] = field(default_factory=list)
    is_barred: bool = False

    @property
    def rank(self) -> tuple[int, list[float]]:
        return -len(self.lost), sorted(copy.time for copy in self.sources.values())

    @property
    def may_become_usable(self) -> bool:
        return not self.is_barred and "rootfs" not in self.lost and bool(self.sources or not self.lost)

    @property
    def is_usable(self) -> bool:
        return self.may_become_usable and not self.obstacles

    @property
    def needs_backup(self) -> bool:
        return any(copy.kind == BACKUP for copy in self.sources.values())


class Offers:
    """C(all): those of the nodes that can take guests. C(doubts): why a node may have a copy, but cannot tell."""

    def __init__(
        self, scene: Scene, copies: Copies, catalog: Catalog, space: Space, guest: Guest, affected: Affected | None
    ) -> None:
        self._scene, self._view, self._copies, self._catalog, self._space = scene, scene.view, copies, catalog, space
        self._guest, self._config, self._affected = guest, scene.settings(guest), affected or Affected("")
        self._disks = list_data_disks(self._config)
        self.doubts: list[str] = []
        self.choice = self._choose_backup()
        self.all = [offer for node in scene.list_hosts() for offer in self._list_offers(node)]
        self.best = max(self.all, key=lambda offer: (offer.rank, not offer.obstacles))
        for node in scene.list_absent_nodes():
            if node not in self._affected.outdated:
                self._find_copies(node)

    def list_doubts(self, chosen: Offer) -> list[str]:
        """Return why the user may prefer to wait."""
        oldest = min((copy.time for copy in chosen.sources.values()), default=inf)
        doubts = [*self.doubts, *self.choice.list_doubts(oldest), *chosen.doubts]
        if chosen.rank < self.best.rank and self.best.needs_backup:
            doubts.append(f"The {self.choice.backup} cannot be restored: {listed(self.best.obstacles)}")
        elif chosen.rank < self.best.rank:
            doubts.append(f"{self.best.node} has newer data, but {listed(self.best.obstacles)}")
        needed = [*chosen.lost, *(slot for slot, copy in chosen.sources.items() if copy.kind == BACKUP)]
        if not set(needed).isdisjoint(self.choice.match.unclear):
            slots = listed(self.choice.match.unclear)
            doubts.append(f"{slots} may have changed places since the backup, whose slots would count")
        if chosen.needs_backup and (objection := self._scene.new_vmids.objection(int(self._guest.vmid))):
            doubts.append(f"The datacenter option next-id {objection}. Turn its setting enforce off for the restore")
        return doubts

    def _choose_backup(self) -> backups.Choice:
        if all(self._view.get_storage(disk.storage).is_shared for disk in self._disks.values()):
            return backups.Choice()
        own = Saved(self._guest.kind.type, self._scene.text(self._guest))
        return backups.choose(self._catalog, int(self._guest.vmid), own, self._scene.request.nodes)

    def _find_copies(self, node: str) -> dict[str, Copy]:
        found = {}
        for slot, disk in self._disks.items():
            copy = self._copies.find(self._guest, disk, node, self.doubts)
            if copy and copy.kind == REPLICA and node in self._affected.outdated:
                copy = replace(copy, is_original=True)
            if copy:
                found[slot] = copy
        return found

    def _list_offers(self, node: str) -> Iterator[Offer]:
        """A restore writes all disks of its backup. If that is impossible, the guest may do without."""
        copies, backup = self._find_copies(node), self.choice.backup
        plain, restored = self._make_offer(node, copies, None), self._make_offer(node, copies, backup)
        if not (backup and restored.needs_backup):
            yield plain
            return
        if self._view.is_online(node):
            restored.obstacles += self._list_restore_obstacles(node, backup)
            if not (restored.obstacles or self._scene.reviving_storages):
                restored = self._without_missing_volumes(restored, copies, backup)
        yield restored
        if restored.obstacles and all(self._disks[slot].is_firmware_state for slot in plain.lost):
            yield plain

    def _without_missing_volumes(self, offer: Offer, copies: dict[str, Copy], backup: Backup) -> Offer:
        """A volume on a shared storage is taken for granted, unless the restore could put an older one in its place."""
        shared = {}
        for slot, copy in copies.items():
            if copy.kind == DISK and self._view.get_storage(self._disks[slot].storage).is_shared:
                shared[slot] = self._disks[slot]
        try:
            missing = self._copies.list_missing(self._guest, offer.node, shared)
        except ProxmoxError as error:
            return replace(offer, obstacles=[f"{offer.node} cannot list its shared volumes: {reason(error)}"])
        if not missing:
            return offer
        offer = self._make_offer(offer.node, {slot: copies[slot] for slot in copies if slot not in missing}, backup)
        offer.doubts += [f"{shared[slot].volume} is missing on its storage" for slot in missing]
        return offer

    def _make_offer(self, node: str, copies: dict[str, Copy], backup: Backup | None) -> Offer:
        offer = Offer(node)
        for slot in self._disks:
            found = [copies[slot]] if slot in copies else []
            if backup and slot in self.choice.match.slots:
                found.append(Copy(BACKUP, backup.time))
            if found:
                offer.sources[slot] = max(found, key=lambda copy: copy.time)
            else:
                offer.lost.append(slot)
        if self._view.is_online(node):
            bars = list(self._list_bars(node))
            offer.obstacles, offer.is_barred = [*bars, *self._list_obstacles(node)], bool(bars)
        return offer

    def _list_bars(self, node: str) -> Iterator[str]:
        guest = self._guest
        if node != guest.node and (bound := list(homes.list_bound_slots(self._config))):
            yield f"{listed(bound)} would be another disk, directory or device. Remove that from {guest.config_file}"
        if guest.kind is VM and 0 < self._view.nodes[node].memory < self._config.memory:
            yield f"{node} lacks the memory"
        if rule := self._scene.find_forbidding_rule(guest, node):
            yield f"{rule} does not allow {node}"

    def _list_obstacles(self, node: str) -> Iterator[str]:
        config = self._config
        lacking = list(homes.list_missing_devices(self._view, node, config))
        for storage in sorted(homes.list_shared_storages(self._view, config) - self._scene.reviving_storages):
            if not homes.has_storage(self._view, node, storage):
                lacking.append(f"the storage {storage}")
        if lacking:
            yield f"{node} lacks {listed(lacking)}"
        if node in self._view.maintenance:
            yield self._view.maintenance[node]

    def _list_restore_obstacles(self, node: str, backup: Backup) -> list[str]:
        saved = self._catalog.saved(backup)
        try:
            findings = self._space.findings(node, backup, saved, Layout.of(saved, self._scene.request.storages))
            return [str(finding) for finding in findings if not finding.warning]
        except Invalid as error:
            return [str(error.finding)]
