# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses the copy and the node for each guest. The newest surviving copy of each volume wins.

A guest that would go on with less than that stays down, unless the user has named it: waiting for the repair may be better.
"""

from __future__ import annotations

import uuid
from collections.abc import Collection, Iterable
from dataclasses import replace
from functools import cached_property

from ..backups.catalog import Backup, Catalog
from ..core import variables
from ..core.findings import listed
from ..guest_config.config import Section
from ..guest_config.devices import Disk
from ..guest_config.guest import VM, Guest
from ..guest_config.volume_id import VolumeId
from ..guests.placement import Placement
from ..lease.losses import Affected
from ..restore.planning import Job
from ..restore.space import Layout, Space
from ..view.fit import Obstacle, take_space
from .candidates import Candidate, Candidates
from .copies import DISK, Copies, Copy, list_data_disks
from .leaving import config_text
from .outage import Outage
from .rescue import KEEP, MOVE, RESTORE, STAY, Rescue


def _advise_naming() -> str:
    return f"To go on all the same, list it in {variables.mention('guests')}"


class Planner:
    """Counts the memory and the space that the guests of one run take."""

    def __init__(self, outage: Outage) -> None:
        self._outage, self._view, self._request = outage, outage.view, outage.request
        self._copies = Copies(outage)
        self._catalog = Catalog(outage.view)
        self._space = Space(self._catalog)
        self._free_memory = {node.name: node.free_memory for node in outage.view.nodes.by_name.values() if node.memory}

    @cached_property
    def _placement(self) -> Placement:
        return Placement(self._view)

    def is_intact(self, guest: Guest) -> bool:
        return self._copies.is_intact(guest, [])

    def plan(self, guest: Guest, start: bool, affected: Affected | None) -> Rescue:
        """C(affected): what an earlier run has recorded."""
        config = self._view.guests.read_settings(guest)
        if config.lock in ("create", "destroyed"):
            return Rescue(guest, STAY, guest.node, remarks=[f"It is incomplete (lock: {config.lock})"])
        if self._outage.will_be_online(guest.node) and self.is_intact(guest):
            kept = Rescue(guest, KEEP, guest.node, dict.fromkeys(list_data_disks(config), Copy(DISK)), start=start)
            self._revert_pending_disks(kept)
            return kept
        candidates = Candidates(self._outage, self._copies, self._catalog, self._space, guest, affected)
        if loss := self._describe_loss(guest, candidates):
            return loss
        best = candidates.best
        usable = [candidate for candidate in candidates.all if candidate.is_usable]
        if not usable:
            remarks = best.obstacles or ["Its root file system is lost", *candidates.doubts]
            may_pass = bool(candidates.doubts) or any(candidate.may_become_usable for candidate in candidates.all)
            return Rescue(guest, STAY, guest.node, lost=best.lost, remarks=remarks, may_pass=may_pass)
        chosen = self._choose(guest, config, usable)
        doubts = candidates.list_doubts(chosen)
        if (doubts or chosen.lost) and not self._request.names(guest):
            remarks = [*doubts, _advise_naming()]
            return Rescue(guest, STAY, guest.node, lost=chosen.lost, remarks=remarks, may_pass=bool(doubts))
        rescue = Rescue(guest, MOVE, chosen.node, chosen.sources, chosen.lost, start, doubts)
        if candidates.choice.backup and chosen.needs_backup:
            rescue.action, rescue.job = RESTORE, self._make_job(guest, chosen.node, candidates.choice.backup)
            rescue.backup_slots, rescue.space = candidates.choice.match.slots, candidates.needs.space
            if self._view.nodes.is_online(chosen.node):
                take_space(self._view, candidates.needs, chosen.node)
            whole = self._view.guests.read_config_file(guest)
            parts = {"snapshots": whole.snapshots, "pending changes": whole.pending.settings}
            rescue.remarks += [f"Its {name} are lost" for name, part in parts.items() if part]
            if twice := [slot for slot in rescue.surviving_slots if slot in rescue.backup_slots]:
                rescue.remarks.append(f"The older {listed(twice)} of the backup becomes an unused volume")
        self._drop_leftovers(rescue, config)
        self._note_drawbacks(rescue, chosen.drawbacks)
        self._take_memory(rescue, config)
        return rescue

    def find_loss(self, guest: Guest, affected: Affected | None) -> Rescue | None:
        """Return what becomes of a guest of which no copy is in reach."""
        if not self._outage.has_local_volumes(guest):
            return None
        candidates = Candidates(self._outage, self._copies, self._catalog, self._space, guest, affected)
        return self._describe_loss(guest, candidates)

    def _describe_loss(self, guest: Guest, candidates: Candidates) -> Rescue | None:
        if candidates.best.sources or not candidates.best.lost:
            return None
        doubts = [*candidates.doubts, *candidates.choice.list_doubts(0)]
        if candidates.choice.backup:
            doubts.append(f"The {candidates.choice.backup} has none of its volumes")
        rescue = Rescue(guest, STAY, guest.node, lost=candidates.best.lost)
        if doubts:
            return replace(rescue, remarks=doubts, may_pass=True)
        return replace(rescue, remarks=["No copy of it has survived"], is_hopeless=True)

    def _choose(self, guest: Guest, config: Section, usable: Collection[Candidate]) -> Candidate:
        rank = max(candidate.rank for candidate in usable)
        burden = min(candidate.burden for candidate in usable if candidate.rank == rank)
        equal = {
            candidate.node: candidate for candidate in usable if (candidate.rank, candidate.burden) == (rank, burden)
        }
        if guest.node in equal:
            return equal[guest.node]
        full = [node for node in equal if self._free_memory.get(node, 0) < config.memory]
        # its job would have no target on the node of an outdated replica
        avoided = full if len(full) < len(equal) and full else self._view.replication.list_job_targets(guest.vmid)
        return equal[next(filter(equal.__contains__, self._placement.rank(config.memory, avoided)), min(equal))]

    def _make_job(self, guest: Guest, node: str, backup: Backup) -> Job:
        saved = self._catalog.saved(backup)
        layout = Layout.of(saved, self._request.storages)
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
            self._revert_pending_disks(rescue)
        for slot, disk in config.disks.items():
            if self._lacks_disc(node, disk):
                rescue.edits[slot] = "none,media=cdrom"
                rescue.remarks.append(f"{disk.file} is ejected, because {node} does not have it")
        memory = config.disks_with_memory_state.get("vmstate")
        is_current = all(copy.kind == DISK for copy in rescue.sources.values())
        if not is_current and config.settings.get("vmgenid", "0") != "0":
            # it tells a system, such as a domain controller, that it has gone back in time
            rescue.edits["vmgenid"] = str(uuid.uuid4())
        if memory and not (is_current and self._view.storages.get(memory.storage).is_shared):
            rescue.edits |= dict.fromkeys(config_text.HIBERNATION)
            rescue.remarks.append("It was hibernated, and will boot anew")

    def _revert_pending_disks(self, rescue: Rescue) -> None:
        """A start attaches them without looking whether they exist (vmconfig_apply_pending in PVE/QemuServer.pm)."""
        guest, node = rescue.guest, rescue.node
        for slot, disk in self._view.guests.read_config_file(guest).pending.disks.items():
            doubts: list[str] = []
            # a container's new mount point has only a size so far
            if disk.holds_data and VolumeId.parse(disk.volume):
                is_missing = not self._copies.find(guest, disk, node, doubts)
            else:
                is_missing = self._lacks_disc(node, disk)
            # on its own node, a storage that does not answer still has the volume
            if is_missing and not (doubts and node == guest.node):
                rescue.reverted.append(slot)
                rescue.remarks.append(f"Its pending {slot} is dropped, because {node} does not have {disk.location}")

    def _lacks_disc(self, node: str, disk: Disk) -> bool:
        is_local_disc = disk.is_cd_drive and self._view.storages.get(disk.needed_storage).is_local
        return is_local_disc and not self._view.storages.find_volume(node, disk.file)

    def _note_drawbacks(self, rescue: Rescue, drawbacks: Iterable[Obstacle]) -> None:
        for obstacle in drawbacks:
            if obstacle.is_certain and rescue.start and not self._request.names(rescue.guest):
                rescue.start, rescue.may_pass = False, True
                rescue.remarks.append(f"It is not started, because {obstacle.text}. {_advise_naming()}")
            else:
                rescue.remarks.append(obstacle.text)

    def _take_memory(self, rescue: Rescue, config: Section) -> None:
        """The limit of a container reserves nothing."""
        self._placement.promise(rescue.node, config.memory)
        if not rescue.start or rescue.guest.kind is not VM or rescue.node not in self._free_memory:
            return
        if self._free_memory[rescue.node] < config.memory and not self._request.names(rescue.guest):
            rescue.start, rescue.may_pass = False, True
            rescue.remarks.append(
                f"It is not started, because {rescue.node} has too little free memory. {_advise_naming()}"
            )
        else:
            self._free_memory[rescue.node] -= config.memory
