# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a guest would go on with on each node, and what speaks against that."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from math import inf

from ..backups.catalog import Backup, Catalog, reason
from ..backups.saved import Saved
from ..core.errors import ProxmoxError
from ..core.findings import Invalid, listed
from ..guest_config.guest import Guest
from ..guest_config.needs import Needs
from ..lease.losses import Affected
from ..resources.new_vmids import NewVmids
from ..restore.space import Layout, Space
from ..view.fit import Obstacle, list_obstacles
from . import backups
from .copies import BACKUP, DISK, REPLICA, Copies, Copy, list_data_disks
from .outage import Outage


@dataclass
class Candidate:
    """What a guest would have on one node. C(obstacles): why it cannot go there. C(is_barred): they will not go away.

    C(doubts) keep it down unless the user names it. C(drawbacks) only make another node the better choice.
    """

    node: str
    sources: dict[str, Copy] = field(default_factory=dict)
    lost: list[str] = field(default_factory=list)
    obstacles: list[str] = field(default_factory=list)
    doubts: list[str] = field(default_factory=list)
    drawbacks: list[Obstacle] = field(default_factory=list)
    is_barred: bool = False

    @property
    def rank(self) -> tuple[int, list[float]]:
        return -len(self.lost), sorted(copy.time for copy in self.sources.values())

    @property
    def burden(self) -> tuple[int, int, int]:
        return len(self.doubts), sum(obstacle.is_certain for obstacle in self.drawbacks), len(self.drawbacks)

    @property
    def may_become_usable(self) -> bool:
        return not self.is_barred and "rootfs" not in self.lost and bool(self.sources or not self.lost)

    @property
    def is_usable(self) -> bool:
        return self.may_become_usable and not self.obstacles

    @property
    def needs_backup(self) -> bool:
        return any(copy.kind == BACKUP for copy in self.sources.values())


class Candidates:
    """C(all): those of the nodes that can take guests. C(doubts): why a node may have a copy, but cannot tell."""

    def __init__(
        self, outage: Outage, copies: Copies, catalog: Catalog, space: Space, guest: Guest, affected: Affected | None
    ) -> None:
        self._outage, self._view, self._copies, self._catalog, self._space = outage, outage.view, copies, catalog, space
        self._guest, self._config, self._affected = (
            guest,
            outage.view.guests.read_settings(guest),
            affected or Affected(""),
        )
        self._disks = list_data_disks(self._config)
        self.doubts: list[str] = []
        self.choice = self._choose_backup()
        self.needs = self._list_needs()
        self.all = [candidate for node in outage.list_hosts() for candidate in self._list_candidates(node)]
        self.best = max(self.all, key=lambda candidate: (candidate.rank, not candidate.obstacles))
        for node in outage.list_absent_nodes():
            if node not in self._affected.outdated:
                self._find_copies(node)

    def list_doubts(self, chosen: Candidate) -> list[str]:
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
        if chosen.needs_backup and (objection := NewVmids.read(self._view).objection(int(self._guest.vmid))):
            doubts.append(f"The datacenter option next-id {objection}. Turn its setting enforce off for the restore")
        return doubts

    def _choose_backup(self) -> backups.Choice:
        is_shared = all(self._view.storages.get(disk.storage).is_shared for disk in self._disks.values())
        if is_shared:
            return backups.Choice()
        own = Saved(self._guest.kind.type, self._view.guests.read_file(self._guest))
        return backups.choose(self._catalog, int(self._guest.vmid), own, self._outage.request.nodes)

    def _find_copies(self, node: str) -> dict[str, Copy]:
        found = {}
        for slot, disk in self._disks.items():
            copy = self._copies.find(self._guest, disk, node, self.doubts)
            if copy and copy.kind == REPLICA and node in self._affected.outdated:
                copy = replace(copy, is_original=True)
            if copy:
                found[slot] = copy
        return found

    def _list_candidates(self, node: str) -> Iterator[Candidate]:
        """A restore writes all disks of its backup. If that is impossible, the guest may do without."""
        copies, backup = self._find_copies(node), self.choice.backup
        plain, restored = self._make_candidate(node, copies, None), self._make_candidate(node, copies, backup)
        if not (backup and restored.needs_backup):
            yield plain
            return
        if self._view.nodes.is_online(node):
            restored.obstacles += self._list_restore_obstacles(node, backup)
            if not (restored.obstacles or self._outage.reviving_storages):
                restored = self._without_missing_volumes(restored, copies, backup)
        yield restored
        if restored.obstacles and all(self._disks[slot].is_firmware_state for slot in plain.lost):
            yield plain

    def _without_missing_volumes(self, candidate: Candidate, copies: dict[str, Copy], backup: Backup) -> Candidate:
        """A volume on a shared storage is taken for granted, unless the restore could put an older one in its place."""
        shared = {}
        for slot, copy in copies.items():
            if copy.kind == DISK and self._view.storages.get(self._disks[slot].storage).is_shared:
                shared[slot] = self._disks[slot]
        try:
            missing = self._copies.list_missing(self._guest, candidate.node, shared)
        except ProxmoxError as error:
            return replace(candidate, obstacles=[f"{candidate.node} cannot list its shared volumes: {reason(error)}"])
        if not missing:
            return candidate
        candidate = self._make_candidate(
            candidate.node, {slot: copies[slot] for slot in copies if slot not in missing}, backup
        )
        candidate.doubts += [f"{shared[slot].volume} is missing on its storage" for slot in missing]
        return candidate

    def _make_candidate(self, node: str, copies: dict[str, Copy], backup: Backup | None) -> Candidate:
        candidate = Candidate(node)
        for slot in self._disks:
            found = [copies[slot]] if slot in copies else []
            if backup and slot in self.choice.match.slots:
                found.append(Copy(BACKUP, backup.time))
            if found:
                candidate.sources[slot] = max(found, key=lambda copy: copy.time)
            else:
                candidate.lost.append(slot)
        if self._view.nodes.is_online(node):
            self._judge(candidate)
        return candidate

    def _list_needs(self) -> Needs:
        """Its local volumes are the business of C(Copies), and of the restore if it has one."""
        needs = Needs.of_config(self._guest, self._config)
        shared = {name for name in needs.storages if self._view.storages.get(name).is_shared}
        needs = replace(needs, storages=shared - self._outage.reviving_storages, is_down=True)
        if backup := self.choice.backup:
            saved = self._catalog.saved(backup)
            with contextlib.suppress(Invalid):
                return replace(
                    needs, space=self._space.measure(backup, saved, Layout.of(saved, self._outage.request.storages))
                )
        return needs

    def _judge(self, candidate: Candidate) -> None:
        ignored = ["newer data"] if candidate.needs_backup else ["newer data", "space"]
        # the listing of a CephFS hangs while its Ceph is down
        if self._outage.is_ceph_silent:
            ignored.append("snippet")
        for obstacle in list_obstacles(self._view, self.needs, candidate.node, ignored):
            text = str(obstacle.as_finding())
            # on a node that is online, the user can add a snippet, or take it out of the guest
            if obstacle.kind == "memory" or (obstacle.is_certain and obstacle.kind != "snippet"):
                candidate.obstacles.append(text)
                candidate.is_barred |= obstacle.kind in ("path", "memory", "HA rule")
            elif obstacle.kind == "space":
                candidate.doubts.append(text[0].upper() + text[1:])
            else:
                candidate.drawbacks.append(obstacle)
        if not candidate.needs_backup:
            candidate.drawbacks += self._check_cloud_init_storage(candidate.node)

    def _check_cloud_init_storage(self, node: str) -> Iterator[Obstacle]:
        """The drive needs no copy, because each start writes it anew. But it stays on its storage."""
        for slot, disk in self._config.disks.items():
            is_judged = disk.storage in {*self.needs.storages, *self._outage.reviving_storages}
            if disk.is_cloud_init and not is_judged and not self._view.storages.is_usable(node, disk.storage):
                yield Obstacle(f"{node} lacks the storage {disk.storage} of its cloud-init drive {slot}")

    def _list_restore_obstacles(self, node: str, backup: Backup) -> list[str]:
        saved = self._catalog.saved(backup)
        try:
            return list(
                map(str, self._space.findings(node, backup, saved, Layout.of(saved, self._outage.request.storages)))
            )
        except Invalid as error:
            return [str(error.finding)]
