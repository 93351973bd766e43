# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What C(guest_restore) will do. Everything that can be known beforehand is checked here."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from typing import Any

from ..backups.catalog import Backup, Catalog
from ..backups.saved import Saved
from ..control.power import find_rebalancing
from ..core import units, variables, wording
from ..core.effects import DESTROYS, INTERRUPTS
from ..core.findings import Finding, Invalid, listed, missing
from ..core.identifiers import VMIDS
from ..guest_config.guest import KINDS, Guest
from ..guest_config.needs import Needs
from ..guests.placement import Placement
from ..lease.lost_node import advice
from ..resources.new_vmids import NewVmids
from ..view import volume_users
from ..view.cluster import ClusterView
from ..view.fit import Obstacle, choose_node, list_obstacles, take_space
from . import choice
from .journal import Entry
from .options import RestoredGuest, RestoreOptions
from .replicas import OldReplicas, failing_jobs
from .restorer import Restorer
from .space import Layout, Space

# A guest whose backups end this long before those of the others was probably removed on purpose
STALE = 8 * units.DAY


@dataclass(frozen=True)
class Job:
    """C(vmid): the new one. C(replaces): the guest that has it now. C(settings): what differs from the backup.

    C(spared): volumes with that VMID that no clean-up may free, whatever their storage lists.
    """

    vmid: int
    node: str
    backup: Backup
    saved: Saved
    layout: Layout
    start: bool
    settings: Mapping[str, bool]
    replaces: Saved | None = None
    interrupts: bool = False
    replicas: OldReplicas = field(default_factory=OldReplicas)
    spared: Sequence[str] = ()

    @property
    def guest(self) -> Guest:
        return Guest(str(self.vmid), KINDS[self.backup.type], self.node, self.saved.name)

    @property
    def title(self) -> str:
        return self.guest.title

    @property
    def overwritten(self) -> set[str]:
        """The volume IDs and paths in the slots of the old guest that the restore fills again."""
        if self.replaces is None:
            return set()
        held = {one.slot for one in self.saved.volumes if one.held}
        return {one.source for one in self.replaces.volumes if self.saved.type == "lxc" or one.slot in held}

    def summary(self) -> dict[str, Any]:
        action = "replace" if self.replaces else "restore"
        values = {
            "action": action,
            "vmid": self.vmid,
            "name": self.saved.name,
            "node": self.node,
            "backup": self.backup.volume,
            "source": self.backup.vmid,
            "time": self.backup.time,
            "size": self.backup.size,
            "start": self.start,
            **self.settings,
        }
        effects = [*([DESTROYS] if self.replaces else []), *([INTERRUPTS] if self.interrupts else [])]
        place = f"from {self.backup.volume}"
        if self.replicas.doomed:
            values["replicas"] = self.replicas.doomed
            effects.append(DESTROYS)
            place += f", and delete its old replica on {listed(self.replicas.doomed)}"
        return wording.guest(values, action, effects, place=place)


class RestorePlan:
    """C(present): the guests by VMID, without leftovers. C(waiting): restores that only lack their start.

    C(resumed): those of C(waiting) that this run names, and whether they start. C(kept): guests that exist and stay as they are.
    """

    def __init__(
        self,
        restorer: Restorer,
        options: RestoreOptions,
        present: Mapping[int, Guest],
        waiting: Mapping[int, Entry],
    ) -> None:
        self.restorer, self.options, self.present, self.waiting = restorer, options, present, waiting
        self.jobs: list[Job] = []
        self.resumed: dict[int, bool] = {}
        self.kept: list[dict[str, Any]] = []
        self.findings: list[Finding] = []
        self._targets: set[int] = set()
        self.view = ClusterView(restorer.api, restorer.machine)
        items = options.guests
        named = {(one.backup or "").partition(":")[0] for one in items}
        storages = named if all(named) and not options.all else list(filter(None, [options.backup_storage]))
        vmids = [] if options.all else choice.list_vmids(items)
        self.catalog = Catalog(self.view, storages, vmids)
        self.space = Space(self.catalog, checked=options.check_space)

    def make(self) -> RestorePlan:
        items = [one for one in self.options.guests if not self._resume(one)]
        if not (items or self.options.all):
            return self
        if self.catalog.problems:
            hint = "To use only one storage, name it"
            self.findings += [Finding(variables.name("backup_storage"), text, hint) for text in self.catalog.problems]
            return self
        if self.options.all or not all(one.backup for one in items):
            # no error, because a lost node is a common reason for a restore
            for node, storage in self.catalog.offline:
                problem = f"{node} is offline, so the backups on its storage {storage} are left out"
                self.findings.append(Finding("", problem, "They may be newer than the chosen ones", warning=True))
        sources = {one.vmid for one in self.options.guests}
        # those that have a node come first, so that others can avoid it
        for number, item in sorted(enumerate(items), key=lambda one: not one[1].node):
            try:
                sources.add(vmid := choice.vmid_of(item, self.catalog, self._names))
                self._add(vmid, item, choice.label(item, number))
            except Invalid as error:
                self.findings.append(error.finding.inside(choice.label(item, number)))
        if self.options.all:
            self._add_others([one for one in self.catalog.vmids if one not in sources | self._targets])
            unknown = {one.vmid for one in self.catalog.future()} - {
                *self.catalog.vmids,
                *sources,
                *self.options.exclude,
            }
            for vmid in sorted(unknown):
                self.findings += [one.inside(f"guests[{vmid}]") for one in choice.passed_over(self.catalog, vmid)]
        self.findings += self._shared_volumes()
        return self

    def _shared_volumes(self) -> Iterator[Finding]:
        """A restore creates new volumes, so a guest that shares one of the old volumes would lose it."""
        view = self.view
        replaced = {str(job.vmid): job for job in self.jobs if job.replaces}
        if not replaced:
            return
        staying = [use for use in volume_users.list_volume_uses(view) if use.guest.vmid not in replaced]
        for vmid, job in replaced.items():
            suspects = volume_users.select_suspects(vmid, staying)
            if not suspects:
                continue
            guest = self.present[job.vmid]
            volumes = job.overwritten.intersection(volume_users.list_owned_volumes(view, guest))
            for loss in volume_users.DoomedVolumes(guest.node, volumes).describe_losses(view, suspects):
                hint = "Detach the volume there first, or set new_vmid"
                yield Finding(f"guests[{vmid}]", f"the restore {loss}", hint)

    @cached_property
    def _names(self) -> dict[int, str]:
        return {vmid: self.restorer.existing(present).name for vmid, present in self.present.items()}

    @cached_property
    def _placement(self) -> Placement:
        return Placement(self.view, self.view.maintenance)

    def _resume(self, item: RestoredGuest, backup: str | None = None) -> bool:
        entry = self.waiting.get(item.new_vmid or item.vmid or 0)
        if entry is None or entry.backup != (backup or item.backup):
            return False
        self.resumed[entry.vmid] = entry.start if item.start is None else item.start
        self._targets.add(entry.vmid)
        return True

    def _add_others(self, vmids: Sequence[int]) -> None:
        """Guests that only the backups know."""
        newest = max((self.catalog.of(vmid)[0].time for vmid in self.catalog.vmids), default=0)
        end = choice.read_limit(self.options.before)
        for vmid in (one for one in vmids if one not in self.options.exclude):
            item = RestoredGuest(vmid=vmid)
            try:
                if vmid in self.present and not self._may_replace(vmid):
                    self.resumed |= {vmid: self.waiting[vmid].start} if vmid in self.waiting else {}
                    continue
                if end is not None and self.catalog.of(vmid)[-1].time >= end:
                    continue
                backup, saved = choice.choose(self.catalog, vmid, item, self.options.before)
                if saved.is_copy:
                    continue
                if backup.time < min(newest, end or newest) - STALE:
                    item = replace(item, start=False, onboot=False)
                    problem = f"its last backup is much older than the others ({backup}), so it is not started"
                    general = "its last backup is much older than the others, so it is not started"
                    self.findings.append(Finding(f"guests[{vmid}]", problem, warning=True, general=general))
                self._add(vmid, item, f"guests[{vmid}]")
            except Invalid as error:
                found = error.finding
                hint = ". ".join(filter(None, [found.hint, "To go on without this guest, exclude its VMID"]))
                self.findings.append(Finding(found.path, found.problem, hint).inside(f"guests[{vmid}]"))

    def _consent(self, vmid: int) -> str:
        return f"{vmid} {self._names[vmid]}".strip()

    def _may_replace(self, vmid: int) -> bool:
        return self._allows(self._consent(vmid))

    def _allows(self, consent: str) -> bool:
        return consent in (" ".join(one.split()) for one in self.options.allow_replace)

    def _add(self, source: int, item: RestoredGuest, where: str) -> None:
        """Raises Invalid."""
        vmid = source if item.new_vmid is None else item.new_vmid
        if vmid not in VMIDS:
            raise Invalid(f"expected a VMID from {VMIDS[0]} to {VMIDS[-1]}, found {vmid}")
        if vmid in self._targets:
            raise Invalid(f"the VMID {vmid} is listed twice")
        self._targets.add(vmid)
        present, wanted, before = self.present.get(vmid), item, item.before
        if before is None and item.backup is None:
            before = self.options.before
        choice.read_limit(before)
        if present and not self.options.all and not self.view.nodes.is_online(present.node):
            problem = f"{replace(present, name=self._names[vmid]).title} is down with {present.node}, which is offline"
            raise Invalid(problem, f"{advice(present.node)}, or set new_vmid")
        stays = present is not None and not self._may_replace(vmid)
        known = item.name == self._names.get(vmid) or not (item.name or self.catalog.of(source))
        if stays and vmid == source and known and not item.backup:
            # it needs no backup
            self._keep(vmid, item)
            return
        if present is not None and not stays and vmid == source and not item.name:
            # another cluster, or an earlier guest, may have left backups with this VMID
            wanted = replace(item, name=self._names[vmid])
        backup, saved = choice.choose(self.catalog, source, wanted, before)
        if self._resume(replace(item, vmid=vmid), backup.volume):
            return
        if present is not None and stays:
            if (present.kind.type, self._names[vmid]) != (backup.type, saved.name):
                problem = f"the VMID {vmid} is taken by the {present.kind.noun} {self._names[vmid]} on {present.node}"
                raise Invalid(problem, f"Set new_vmid, or allow to replace '{self._consent(vmid)}'")
            self._keep(vmid, item)
            return
        layout = Layout.of(saved, self.options.storages)
        if present is None and not item.node:
            item = replace(item, avoid_nodes=[*(item.avoid_nodes or ()), *self.view.replication.list_job_targets(vmid)])
        needs = Needs.of_config(Guest(str(vmid), KINDS[backup.type], ""), saved.config)
        needs = replace(needs, storages=(), space=self.space.measure(backup, saved, layout), starts=False)
        node = self._node(
            item, present, needs, partial(self.space.findings, backup=backup, saved=saved, layout=layout), backup
        )
        found = [*self.space.findings(node, backup, saved, layout), *self._gaps(saved)]
        found += map(Obstacle.as_finding, list_obstacles(self.view, needs, node))
        found += self._obstacles(present, backup, saved) if present else self._of_new_vmid(vmid)
        found += choice.doubts(self.catalog, backup, item, self.restorer.existing(present) if present else None)
        replicas = self._old_replicas(vmid, node, saved, layout)
        found += [*replicas.warnings, *failing_jobs(self.view, vmid, saved, layout), *self._orphans(vmid, node)]
        job = self._job(vmid, node, backup, saved, layout, item)
        if present and job.start and (risk := find_rebalancing(self.view, present)):
            hint = f"{risk.hint}. To restore it without a start, set start: false"
            found.append(Finding("", f"it could not start again, because {risk.problem}", hint))
        self.findings += [one.inside(where) for one in found]
        if all(one.warning for one in found):
            take_space(self.view, needs, node)
            self._placement.promise(node, saved.memory)
            self._placement.nodes[vmid] = node
            self.jobs.append(replace(job, replicas=replicas))

    def _old_replicas(self, vmid: int, node: str, saved: Saved, layout: Layout) -> OldReplicas:
        api = self.restorer.api
        if present := self.present.get(vmid):
            return OldReplicas.of_guest(api, node, vmid, self.restorer.existing(present), layout)
        return OldReplicas.of_lost_guest(
            api, node, vmid, saved, may_replace=self._allows(f"{vmid} {saved.name}".strip())
        )

    def _orphans(self, vmid: int, node: str) -> Iterator[Finding]:
        """Name the ZFS volumes of a guest that has lost its configuration."""
        if vmid not in self.present and (volumes := self.view.replication.find_replica_volumes(node, vmid)):
            problem = f"{node} still has {listed(volumes)} from an earlier guest {vmid}"
            yield Finding("", problem, "The backup is restored beside that data, which may be newer", warning=True)

    def _keep(self, vmid: int, item: RestoredGuest) -> None:
        if entry := self.waiting.get(vmid):
            self._resume(replace(item, vmid=vmid), entry.backup)
        else:
            self.kept.append({"vmid": vmid, "name": self._names[vmid], "node": self.present[vmid].node})

    def _job(self, vmid: int, node: str, backup: Backup, saved: Saved, layout: Layout, item: RestoredGuest) -> Job:
        """Beside its original, a guest must not have the same MAC address, nor come up with the same IP address unasked."""
        present = self.present.get(vmid)
        twin = vmid != backup.vmid and self._names.get(backup.vmid) == saved.name
        settings = {"unique": True, "onboot": False} if twin else {}
        if item.unique is not None:
            settings["unique"] = item.unique
        if item.onboot is not None:
            settings["onboot"] = item.onboot
        runs = present is not None and (self.restorer.running(present) or present.will_ha_start)
        start = item.start
        if start is None:
            start = runs if present else saved.on("onboot") and not twin
        old = self.restorer.existing(present) if present else None
        return Job(vmid, node, backup, saved, layout, start and not saved.on("template"), settings, old, runs)

    def _node(
        self,
        item: RestoredGuest,
        present: Guest | None,
        needs: Needs,
        check: Callable[[str], Iterable[Finding]],
        backup: Backup,
    ) -> str:
        """Raises Invalid. If no node passes the C(check), one whose problems are then named."""
        node = present.node if present else item.node or (None if backup.shared else backup.node)
        if not node:
            placement = self._placement
            apart = {placement.nodes.get(one) for one in item.apart_from or ()}
            ranked = placement.rank(needs.memory, {*filter(None, apart), *(item.avoid_nodes or ())})
            able = (one for one in ranked if not any(check(one)))
            node = choose_node(self.view, needs, able) or min(ranked, default=backup.node)
        if not self.view.nodes.is_online(node):
            raise Invalid(f"{missing('node', node, self.view.nodes.online)} that is online", path="node")
        if text := self.view.describe_maintenance(node):
            raise Invalid(text, "End the maintenance first", "node")
        return str(node)

    def _of_new_vmid(self, vmid: int) -> Iterator[Finding]:
        """Only a warning, because Proxmox refuses before it changes anything."""
        if objection := NewVmids.read(self.view).objection(vmid):
            hint = "If the restore is refused, turn enforce off for it, or set new_vmid"
            yield Finding("", f"the datacenter option next-id {objection}", hint, warning=True)

    @staticmethod
    def _gaps(saved: Saved) -> Iterator[Finding]:
        if slots := [str(one) for one in saved.left_out]:
            result = "comes back empty" if saved.type == "lxc" else "does not come back"
            yield Finding("", f"{listed(slots)} was not backed up, and {result}", warning=True)

    def _obstacles(self, present: Guest, backup: Backup, saved: Saved) -> Iterator[Finding]:
        """Of a replacement. Proxmox destroys all volumes of a container, but only those of a VM that the backup has, too."""
        old = self.restorer.existing(present)
        title = replace(present, name=old.name).title
        if present.kind.type != backup.type:
            yield Finding("", f"a {KINDS[backup.type].noun} cannot replace {title}", "Remove it, or set new_vmid")
        if old.on("template"):
            yield Finding("", f"{title} is a template, which linked clones may need", "Remove it, or set new_vmid")
        if old.on("protection"):
            yield Finding("", f"{title} is protected", "Set protection: false first")
        if lock := old.settings.get("lock"):
            yield Finding("", f"{title} is locked ({lock})", "Wait until its task has ended")
        held = {one.slot for one in saved.volumes if one.held}
        lost = [one.slot for one in old.allocated if one.slot not in held] if old.type == "lxc" else []
        lost += list(old.config.unused_disks) if old.type == "lxc" else []
        if lost:
            problem = f"{listed(lost)} of {title} is not in the backup, and Proxmox would destroy it"
            yield Finding("", problem, "Give that volume to another guest or remove it first, or set new_vmid")
