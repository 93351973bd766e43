# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses the copy and the node for each guest. The newest surviving copy of each volume wins.

A guest that would go on with less than that stays down, unless the user has named it: waiting for the repair may be better.
"""

from __future__ import annotations

import uuid
from collections.abc import Collection
from dataclasses import replace
from functools import cached_property

from ..core.findings import listed
from ..guests.config import Section
from ..guests.guest import VM, Guest
from ..lease.losses import Affected
from ..maintenance import config_text
from ..resources.backups.catalog import Backup, Catalog
from ..resources.guests.placement import Placement
from ..restores.planning import Job
from ..restores.space import Layout, Space
from .copies import DISK, Copies, Copy, list_data_disks
from .offers import Offer, Offers
from .rescue import KEEP, MOVE, RESTORE, STAY, Rescue
from .scene import Scene

_NAME_IT = "To go on all the same, list it in the option guests"


class Planner:
    """Counts the memory and the space that the guests of one run take."""

    def __init__(self, scene: Scene) -> None:
        self._scene, self._view, self._request = scene, scene.view, scene.request
        self._copies = Copies(scene)
        self._catalog = Catalog(scene.api)
        self._space = Space(scene.api, self._catalog)
        self._free_memory = scene.count_free_memory()

    @cached_property
    def _placement(self) -> Placement:
        return Placement(self._view)

    def is_intact(self, guest: Guest) -> bool:
        return self._copies.is_intact(guest, [])

    def plan(self, guest: Guest, start: bool, affected: Affected | None) -> Rescue:
        """C(affected): what an earlier run has recorded."""
        config = self._scene.settings(guest)
        if (lock := config.settings.get("lock")) in ("create", "destroyed"):
            return Rescue(guest, STAY, guest.node, remarks=[f"It is incomplete (lock: {lock})"])
        if self._scene.will_be_online(guest.node) and self.is_intact(guest):
            return Rescue(guest, KEEP, guest.node, dict.fromkeys(list_data_disks(config), Copy(DISK)), start=start)
        offers = Offers(self._scene, self._copies, self._catalog, self._space, guest, affected)
        if loss := self._describe_loss(guest, offers):
            return loss
        best = offers.best
        usable = [offer for offer in offers.all if offer.is_usable]
        if not usable:
            remarks = best.obstacles or ["Its root file system is lost", *offers.doubts]
            may_pass = bool(offers.doubts) or any(offer.may_become_usable for offer in offers.all)
            return Rescue(guest, STAY, guest.node, lost=best.lost, remarks=remarks, may_pass=may_pass)
        chosen = self._choose(guest, config, usable)
        doubts = offers.list_doubts(chosen)
        if (doubts or chosen.lost) and not self._request.names(guest):
            remarks = [*doubts, _NAME_IT]
            return Rescue(guest, STAY, guest.node, lost=chosen.lost, remarks=remarks, may_pass=bool(doubts))
        rescue = Rescue(guest, MOVE, chosen.node, chosen.sources, chosen.lost, start, doubts)
        if offers.choice.backup and chosen.needs_backup:
            rescue.action, rescue.job = RESTORE, self._make_job(guest, chosen.node, offers.choice.backup)
            rescue.backup_slots = offers.choice.match.slots
            whole = self._view.read_config_file(guest)
            parts = {"snapshots": whole.snapshots, "pending changes": whole.pending.settings}
            rescue.remarks += [f"Its {name} are lost" for name, part in parts.items() if part]
            if twice := [slot for slot in rescue.surviving_slots if slot in rescue.backup_slots]:
                rescue.remarks.append(f"The older {listed(twice)} of the backup becomes an unused volume")
        self._drop_leftovers(rescue, config)
        self._take_memory(rescue, config)
        return rescue

    def find_loss(self, guest: Guest, affected: Affected | None) -> Rescue | None:
        """Return what becomes of a guest of which no copy is in reach."""
        if not self._scene.has_local_volumes(guest):
            return None
        offers = Offers(self._scene, self._copies, self._catalog, self._space, guest, affected)
        return self._describe_loss(guest, offers)

    def _describe_loss(self, guest: Guest, offers: Offers) -> Rescue | None:
        if offers.best.sources or not offers.best.lost:
            return None
        doubts = [*offers.doubts, *offers.choice.list_doubts(0)]
        if offers.choice.backup:
            doubts.append(f"The {offers.choice.backup} has none of its volumes")
        rescue = Rescue(guest, STAY, guest.node, lost=offers.best.lost)
        if doubts:
            return replace(rescue, remarks=doubts, may_pass=True)
        return replace(rescue, remarks=["No copy of it has survived"], is_hopeless=True)

    def _choose(self, guest: Guest, config: Section, usable: Collection[Offer]) -> Offer:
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
            rescue.start, rescue.may_pass = False, True
            rescue.remarks.append(f"It is not started, because {rescue.node} has too little free memory. {_NAME_IT}")
        else:
            self._free_memory[rescue.node] -= config.memory
