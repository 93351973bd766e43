# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plans the creation of OSDs: from entries, disks and the OSD map to steps. All problems are found before any step is taken."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Sequence

from ...core import variables
from ...definitions.mismatches import Mismatch
from ..osd_map import Osd
from . import crush, leftovers
from .default_sizes import DefaultSizes
from .disk_safety import DiskSafety, only_ceph
from .disks import Disk, VolumeGroup
from .options import GIB, OsdEntry
from .steps import Clean, Complete, Configure, Create, Destroy, Forget, MarkIn, OsdPlan, OsdStep, Purge, Start, Wipe

ORDER = (Start, MarkIn, Purge, Clean, Destroy, Forget, Wipe, Create, Configure)
# The metadata of a new physical volume takes the room of one extent
_LVM_OVERHEAD = 4 << 20
_REPLACE = (
    "Correct the entry, or replace the OSD: move its disk to pve_ceph_osds_remove (state: absent of the module) for one run,"
    " and then list it again"
)


class Creation(OsdPlan):
    """C(kept): OSDs that exist already, by the index of their entry."""

    def __init__(
        self, safety: DiskSafety, node: str, force: Collection[int], sizes: DefaultSizes, *, allow_wipe: bool
    ) -> None:
        super().__init__(safety, node, force)
        self.sizes = sizes
        self.allow_wipe = allow_wipe
        self.kept: dict[int, list[Osd]] = {}
        self.named: set[str] = set()

    def plan(self, entries: Sequence[OsdEntry], orphans: Sequence[Osd], *, start_failed: bool = True) -> list[OsdStep]:
        found = self._data_disks(entries)
        beside = [self.disks.find(device) for entry in entries for _kind, device, _size in entry.db_devices()]
        self.named = {disk.path for disk in [*found.values(), *beside] if disk}
        starts: list[OsdStep] = []
        # several OSDs may move their host: once is enough
        settings: dict[object, Configure] = {}
        for entry in entries:
            location = crush.problems(entry.crush_location or {}, self.node, self.osd_map)
            self.refuse(f"{entry.where}: crush_location", *location)
            if self.osd_map.fsid in entry.wipe_fsids:
                self.refuse(
                    f"{entry.where}: wipe_fsids", f"{self.osd_map.fsid} is this cluster. Remove it from the list."
                )
            disk = found.get(entry.index)
            if disk is None:
                continue
            self._entry(entry, disk)
            for osd in self.kept.get(entry.index, ()):
                starts += self._start(entry, disk, osd, start_failed)
                for step in crush.changes(entry, osd, self.node):
                    settings.setdefault((step.prefix, repr(step.arguments)), step)
        self._check_db_devices([step for step in self.steps if isinstance(step, Create)])
        every = [*(Purge(osd.name, osd) for osd in orphans), *starts, *self.steps, *settings.values()]
        self.steps = sorted(every, key=lambda step: next(i for i, kind in enumerate(ORDER) if isinstance(step, kind)))
        self._warn_of_lost_osds()
        return self.steps

    def _start(self, entry: OsdEntry, disk: Disk, osd: Osd, start_failed: bool) -> list[OsdStep]:
        """The steps until an existing OSD runs."""
        if osd.up and not osd.inside:
            self._warn_of_out(entry, osd)
        if not start_failed and self.safety.failed(osd):
            advice = f"See 'journalctl -u ceph-osd@{osd.number}'. To try again, run ceph.yml"
            self.warnings.append(f"{entry.where}: {osd.name} has failed, and is not started. {advice}.")
        elif not osd.up and not self.safety.running(osd):
            return [Start(entry.where, osd, not self._activated(osd) and bool(disk.groups))]
        return []

    def _warn_of_out(self, entry: OsdEntry, osd: Osd) -> None:
        self.warnings.append(f"{entry.where}: {osd.name} is out. To take it in, run 'ceph osd in {osd.number}'.")

    def _wipe(self, where: str, entry: OsdEntry, disk: Disk) -> None:
        consent = {"wipe": entry.wipe, "allow_wipe": self.allow_wipe}
        if refusal := self.safety.refusal(disk, given_up=entry.wipe_fsids, **consent):
            self.refuse(where, f"the disk is not empty, found {disk.description()}. {refusal}")
        elif not self._is_wiped(disk):
            self.steps.append(Wipe(where, disk, tuple(self.safety.other_clusters(disk))))

    def _is_wiped(self, disk: Disk) -> bool:
        return any(isinstance(step, Wipe) and step.disk.path == disk.path for step in self.steps)

    def _data_disks(self, entries: Sequence[OsdEntry]) -> dict[int, Disk]:
        """The data disk of each entry by its index."""
        found: dict[int, Disk] = {}
        owners: dict[str, str] = {}
        for entry in entries:
            problem = self.disks.problem(entry.device)
            disk = self.disks.find(entry.device)
            if problem or disk is None:
                self.refuse(entry.where, f"{problem}.")
            elif disk.path in owners:
                self.refuse(entry.where, f"{disk.path} is already used by {owners[disk.path]}.")
            else:
                owners |= dict.fromkeys((one.path for one in (disk, *self.disks.other_paths(disk))), entry.where)
                found[entry.index] = disk
        for entry in entries:
            for kind, device, _size in entry.db_devices():
                disk = self.disks.find(device)
                if disk and disk.path in owners:
                    self.refuse(
                        f"{entry.where}: {kind}_device", f"{disk.path} is the data disk of {owners[disk.path]}."
                    )
        return found

    def _entry(self, entry: OsdEntry, disk: Disk) -> None:
        """The steps until the device has its OSDs."""
        if copies := self.safety.copies(disk):
            self.refuse(entry.where, *copies)
            return
        osds = self.safety.osds(disk)
        interrupted = [osd for osd in osds if self.safety.interrupted(osd)]
        if existing := [osd for osd in osds if osd not in interrupted]:
            self.kept[entry.index] = existing
            self._existing(entry, disk, existing, interrupted)
            return
        if carried := self.safety.osds(disk, ("db", "wal")):
            if not all(self.safety.interrupted(osd) for osd in carried):
                names = ", ".join(osd.name for osd in carried)
                self.refuse(entry.where, f"the disk holds the DB or WAL of {names} and cannot be a data disk.")
                return
            interrupted += carried
        interrupted += self._interrupted_beside(entry)
        if new := self._not_planned(interrupted):
            leftovers.clean(self, entry.where, new)
        elif not interrupted and self.safety.only_leftovers(disk):
            self.steps.append(Clean(entry.where, None, False, (disk,)))
        elif not interrupted and disk.empty is not True:
            self._wipe(entry.where, entry, disk)
        self._replace(entry)
        self._db_devices(entry, interrupted)
        leftovers.clean_db_devices(self, entry, interrupted)
        self.steps.append(Create(entry.where, entry, disk))

    def _interrupted_beside(self, entry: OsdEntry) -> list[Osd]:
        """Those that were interrupted after their DB or WAL device and before their data disk was touched."""
        found = []
        for _kind, device, _size in entry.db_devices():
            disk = self.disks.find(device)
            for osd in self.safety.osds(disk, ("db", "wal")) if disk else ():
                held = {one.path for one in self.disks.holding(osd.uuid)}
                if self.safety.interrupted(osd) and held <= self.named:
                    found.append(osd)
        return found

    def _not_planned(self, osds: Sequence[Osd]) -> list[Osd]:
        """Each once, without those that are removed for an earlier entry."""
        return list({osd.number: osd for osd in osds if not self.planned(osd)}.values())

    def _existing(self, entry: OsdEntry, disk: Disk, osds: list[Osd], interrupted: list[Osd]) -> None:
        """An OSD stays as it was created."""
        for option, problem in self._compare(entry, disk, osds):
            self.mismatches.append(Mismatch(osds[0].name, option, problem, _REPLACE))
        if len(osds) + len(interrupted) > entry.count or (interrupted and entry.count == 1):
            names = ", ".join(osd.name for osd in [*osds, *interrupted])
            self.warnings.append(f"{entry.where}: expected {entry.count} OSD(s) on the disk, found {names}.")
        elif len(osds) < entry.count:
            if interrupted:
                leftovers.clean(self, entry.where, interrupted)
            self.steps.append(Complete(entry.where, entry, disk))

    def _compare(self, entry: OsdEntry, disk: Disk, osds: list[Osd]) -> Iterator[tuple[str, str]]:
        """Yield each given option that the OSDs of a disk lack, with the problem."""
        name = f"{osds[0].name} on {entry.device}"
        if entry.encrypted and not self.safety.is_encrypted(disk):
            yield "encrypted", f"{name} is not encrypted, although its entry says so"
        if entry.osds_per_device and len(osds) > entry.osds_per_device:
            yield "osds_per_device", f"{entry.device} has {len(osds)} OSDs, but its entry asks for {entry.count}"
        for kind, device, _size in entry.db_devices():
            other = self.disks.find(device)
            if not other or not any(one.role == kind and self.safety.osd(one) in osds for one in other.labels):
                yield f"{kind}_device", f"the {kind.upper()} of {name} is not on {device}"

    def _activated(self, osd: Osd) -> bool:
        return os.path.lexists(self.safety.machine.path(f"/var/lib/ceph/osd/ceph-{osd.number}/block"))

    # Dead OSDs

    def _replace(self, entry: OsdEntry) -> None:
        """Removes the dead OSDs that the new one replaces. Only those of this node, whose disks are gone."""
        for number in entry.replaces:
            osd = self.osd_map.osds.get(number)
            if osd is None or osd.new:  # an interrupted run may have reused the number
                continue
            where = f"{entry.where}: replaces"
            if osd.host != self.node:
                self.refuse(where, f"{osd.name} is on {osd.host or 'an unknown node'}, not on {self.node}.")
            elif osd.up or self.safety.running(osd):
                self.refuse(where, f"{osd.name} is still running. Remove it with state: absent first, which drains it.")
            elif held := self.safety.data_disks(osd):
                names = ", ".join(f"{disk.name} ({disk.path})" for disk in held)
                self.refuse(where, f"{osd.name} still has its disk, {names}. {self._way_out(osd, held[0])}")
            elif not self.planned(osd):
                self.destroy(where, osd, dead=True, replaced=True)

    def _way_out(self, osd: Osd, disk: Disk) -> str:
        roles = ("block", "db", "wal", None)
        if others := [one.name for one in self.safety.osds(disk, roles) if one != osd and one.up]:
            return f"That disk also holds {', '.join(others)}. Drain and remove all its OSDs with state: absent."
        means = "pve_ceph_osds_remove" if variables.are_known() else "state: absent"
        return f"Remove the disk from this node, or the OSD with {means}."

    def _warn_of_lost_osds(self) -> None:
        removal = "call the module ceph_osd" if variables.are_known() else "remove it"
        for osd in self.osd_map.of_host(self.node):
            if not self.planned(osd) and self.safety.lost(osd):
                self.warnings.append(
                    f"{osd.name} is down and its disk is missing. If a new disk replaces it, set 'replaces: [{osd.number}]' on"
                    f" the entry of that disk; otherwise {removal} with state: absent and osds: [{osd.number}]."
                )

    # DB and WAL devices

    def _db_devices(self, entry: OsdEntry, interrupted: Sequence[Osd]) -> None:
        """Whether the DB and WAL of a new OSD can be on the devices that its entry names."""
        seen: dict[str, str] = {}
        for kind, device, _size in entry.db_devices():
            where = f"{entry.where}: {kind}_device"
            problem = self.disks.problem(device)
            disk = self.disks.find(device)
            if problem or disk is None:
                self.refuse(where, f"{problem}.")
                continue
            if disk.path in seen:
                self.refuse(where, f"{disk.path} is already used as {seen[disk.path]}. Choose another disk.")
            seen |= dict.fromkeys((one.path for one in (disk, *self.disks.other_paths(disk))), f"{kind}_device")
            if self._usable(disk, interrupted):
                continue
            if self.safety.other_clusters(disk) and only_ceph(disk.contents):
                self._wipe(where, entry, disk)
            else:
                self.refuse(
                    where,
                    f"the disk is not empty, found {disk.description()}. It must be empty or hold only DBs and WALs of this"
                    " Ceph cluster, and is never wiped.",
                )

    def _usable(self, disk: Disk, interrupted: Sequence[Osd]) -> bool:
        """Whether a disk can take a DB or WAL, perhaps after the leftovers of an interrupted creation are removed."""
        if disk.empty or self.safety.shareable(disk):
            return True
        gone = [*interrupted, *self.freed(disk)]
        removed = bool(disk.labels) and all(self.safety.osd(label) in gone for label in disk.labels)
        return (removed and not self.safety.in_use(disk)) or self.safety.only_leftovers(disk)

    def _check_db_devices(self, creating: Sequence[Create]) -> None:
        """Removes unused volumes from the devices of new DBs and WALs, and compares the sizes with the space there."""
        asked: dict[str, float] = {}
        defaults: dict[str, list[float]] = {}
        unused: dict[str, Forget] = {}
        for step in creating:
            for kind, device, size in step.entry.db_devices():
                disk = self.disks.find(device)
                if disk is None:
                    continue
                asked[disk.path] = asked.get(disk.path, 0.0) + (size or 0.0)
                if not size:
                    defaults.setdefault(disk.path, []).append(self.sizes.of(kind, step.disk) / GIB)
                for volume in self.safety.unused_volumes(disk):
                    unused.setdefault(volume, Forget(step.where, volume))
        self.steps += unused.values()
        for path, gib in asked.items():
            disk = self.disks.all[path]
            is_empty = disk.empty or self._is_wiped(disk)
            group = self.safety.groups.get(disk.groups[0]) if disk.groups and not is_empty else None
            free = group.free + self._reclaimed(disk, group) if group else disk.size if is_empty else None
            needed = gib + sum(defaults.get(path, ()))
            overhead = 0 if group else _LVM_OVERHEAD
            if free is None or needed * GIB + overhead <= free:
                continue
            where = f"in the volume group {group.name}" if group else "on the disk"
            problem = f"DBs and WALs need {needed:g} GiB together, but only {free / GIB:.1f} GiB are free {where}."
            if needed * GIB <= free:
                problem += " LVM needs a few MiB of these."
            if path in defaults:
                problem += f" Without db_size or wal_size, Proxmox takes up to {max(defaults[path]):g} GiB for each."
            if self.sizes.certain or gib * GIB + overhead > free:
                self.refuse(disk.name, problem)
            else:
                self.warnings.append(f"{disk.name}: {problem}")

    def _reclaimed(self, disk: Disk, group: VolumeGroup) -> int:
        """Bytes of the volumes that are removed before the new ones are created."""
        dead = {f"ceph.osd_fsid={osd.uuid}" for osd in self.freed(disk)}
        unused = self.safety.unused_volumes(disk)
        return sum(
            size
            for name, size in group.sizes.items()
            if f"{group.name}/{name}" in unused or dead.intersection(group.tags[name].split(","))
        )
