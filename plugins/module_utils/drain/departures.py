# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of a drain: where each running guest goes, and what stands against it."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from math import inf

from ..backups.replication.readiness import Readiness
from ..core import variables
from ..core.findings import Finding, listed
from ..guest_config import identity
from ..guest_config.guest import CONTAINER, VM, Guest
from ..guests.checks.locks import find_stale_lock
from ..guests.migration_plan import ALLOW_RESTART, Migration, choose_migration, list_refusals
from ..network.transfer_addresses import check_addresses
from ..resources.actions import about
from ..view.fit import VITAL, Obstacle
from .guests import GuestChange, Guests
from .ha_forecast import Choice, Forecast
from .options import INTERRUPT, KEEP, MIGRATE

_CONFINE = "Add an HA rule that keeps it on suitable nodes"


class Departures:
    """C(closed): nodes that take no guests. C(kept): the VMIDs of the guests that stay.

    C(is_temporary): the same run is to bring the guests back, and repairs nothing by hand before that.
    """

    def __init__(self, guests: Guests, jobs: Readiness, closed: Collection[str], *, is_temporary: bool = False) -> None:
        self._guests, self._view, self._jobs = guests, guests.view, jobs
        self.steps: list[GuestChange] = []
        self.kept: list[int] = []
        self.findings: list[Finding] = []
        others = [
            node
            for node in self._view.nodes.by_name.values()
            if node.is_online and node.name not in (guests.node, *closed)
        ]
        self._free = {node.name: node.free_memory for node in others if node.has_metrics}
        running = sorted(guests.running(), key=lambda guest: -_need(guest))
        # the HA manager does not look at free memory, so the other guests get what it leaves
        if managed := {guest.sid: guest for guest in running if self._view.guests.read_status(guest).is_managed}:
            forecast = Forecast(self._view, guests.node)
            for sid, choice in forecast.choices(managed).items():
                self._place_managed(managed[sid], choice, {sid, *forecast.idle})
        for guest in running:
            if guest.sid not in managed:
                self._place(guest)
        self.findings = _merge_by_guest(self.findings)
        # a drain that has begun has to be able to end
        self._check_networks(must_return=is_temporary and guests.node not in self._view.maintenance)
        silent = [node.name for node in others if not node.has_metrics]
        if silent and list_refusals(self.findings):
            problem = f"pvestatd reports no metrics of {listed(silent)}, so nothing tells whether a guest fits there"
            self.findings.append(Finding("", problem, "Check 'journalctl -u pvestatd' there"))

    def _check_networks(self, *, must_return: bool) -> None:
        """Name the nodes that the plan has passed over, and this one if its guests could not return."""
        own = self._guests.node
        leaving = [step.guest for step in self.steps if step.action == "migrate"]
        is_replicated = any(self._view.replication.list_job_targets(guest.vmid) for guest in leaving)
        for node in (own, *self._free) if self.steps else ():
            for finding in check_addresses(self._view, node, is_replicated=is_replicated):
                if node == own and leaving and not finding.warning:
                    problem = f"its guests could not return: {finding.problem}"
                    self.findings.append(replace(finding, problem=problem, warning=not must_return))
                elif node != own and not any(finding.problem in other.problem for other in self.findings):
                    self.findings.append(replace(finding, warning=True))

    def _place(self, guest: Guest) -> None:
        rule = self._guests.rule(guest)
        if rule == KEEP:
            self.kept.append(int(guest.vmid))
            return
        tried, possible, reasons = [], [], list[Finding]()
        for target in sorted(self._free, key=lambda node: (self._one_way(node), -self._free[node], node)):
            tried.append(migration := self._plan(guest, target))
            wrong = self._list_refusals(migration)
            # copying them to another node and back may take hours, and fill its storage
            if migration.copied_storages:
                wrong = [*about(guest, [_local_disks(migration)]), *wrong]
            if wrong:
                reasons = migration.holds or reasons or wrong
                continue
            possible.append(migration)
            if not migration.obstacles:
                break
        if possible:
            migration = choose_migration(possible)
            self.steps.append(GuestChange(guest, "migrate", migration.target, migration.move))
            self.findings += migration.list_doubts()
            self._free[migration.target] -= _need(guest)
            migration.take_space()
        elif rule == INTERRUPT and (stale := self._find_stale_lock(guest)):
            self.findings += about(guest, stale)
        elif rule == INTERRUPT:
            self.steps.append(GuestChange(guest, "stop"))
            for migration in tried:
                self.findings += [replace(one, warning=True) for one in list_refusals(migration.check_replication())]
        else:
            self.findings += reasons or about(
                guest, [Finding("", f"there is no other node for {guest.title}", _advise_interruption())]
            )

    def _find_stale_lock(self, guest: Guest) -> list[Finding]:
        """A locked guest can neither be tagged nor shut down."""
        lock = self._view.guests.read_status(guest).lock
        found = find_stale_lock(guest, lock, self._view, guest.title) if lock else ()
        return [replace(finding, pending=False) for finding in found]

    def _one_way(self, target: str) -> bool:
        """Whether a guest gets an identity there, with which it can only return after this node is upgraded."""
        return self._view.api.client.version < identity.SINCE <= self._view.nodes.read_version(target)

    def _place_managed(self, guest: Guest, choice: Choice, harmless: Collection[str]) -> None:
        if not choice.nodes and self._view.ha.find_pin(guest.sid):
            # the manager leaves it where it is
            self._place(guest)
            return
        if guest.kind is CONTAINER and self._guests.rule(guest) == KEEP:
            problem = f"{guest.title} has to keep running, but the HA manager would restart it on another node"
            self.findings += about(
                guest, [Finding("", problem, f"{_advise_interruption()}, or set its HA state to ignored")]
            )
            return
        if not choice.nodes:
            problem = f"there is no other node for {guest.title}"
            if choice.reasons:
                problem += f": {', and '.join(choice.reasons)}"
            hint = "Change or disable the rule, or stop the guest" if choice.reasons else "Stop the guest"
            self.findings += about(guest, [Finding("", problem, hint)])
            return
        migrations = [self._plan(guest, node, harmless) for node in choice.nodes]
        # nobody can stop the manager once it has chosen such a node
        if holds := next(filter(None, (migration.holds for migration in migrations)), None):
            self.findings += holds
            return
        suitable = [migration for migration in migrations if not self._list_refusals(migration)]
        is_harmed = _harms(migrations[0]) and (self._counts_guests() or not suitable)
        if (
            is_harmed
            and self._guests.rule(guest) == INTERRUPT
            and self._view.ha.list_kept_together(guest.sid) == {guest.sid}
        ):
            self.steps.append(GuestChange(guest, "stop", is_first=True))
            return
        if not suitable:
            self.findings += self._list_refusals(migrations[0])
            return
        for migration in migrations:
            certain = migration is migrations[0] and self._counts_guests()
            doubts = about(guest, map(Obstacle.as_finding, migration.obstacles))
            for one in self._list_refusals(migration)[:1] or doubts:
                problem = f"the HA manager {'would' if certain else 'may'} choose {migration.target}, but {one.problem}"
                self.findings.append(replace(one, problem=problem, hint=_CONFINE, warning=one.warning or not certain))
        self.findings += suitable[0].check_replication()
        suitable[0].take_space()
        if suitable[0].target in self._free:
            self._free[suitable[0].target] -= _need(guest)
        self.steps.append(GuestChange(guest, "migrate", choice.nodes[0] if len(choice.nodes) == 1 else None))

    def _counts_guests(self) -> bool:
        """Whether HA has the basic scheduler. The others weigh CPU and memory, and cannot be predicted."""
        return self._view.datacenter.read_option("crs").get("ha", "basic") == "basic"

    def _list_refusals(self, migration: Migration) -> list[Finding]:
        guest, target = migration.guest, migration.target
        if (missing := (_need(guest) - self._free.get(target, inf)) / (1 << 30)) > 0:
            return about(guest, [Finding("", f"{target} lacks {missing:.1f} GiB of memory for {guest.title}")])
        # the tag of the maintenance is a change, with which the guest gets an identity
        gets_identity = not migration.status.is_managed and self._view.api.client.version >= identity.SINCE
        return about(guest, migration.check_version() if gets_identity else ()) or list_refusals(migration.findings)

    def _plan(self, guest: Guest, target: str, harmless: Collection[str] = ()) -> Migration:
        may_restart = self._guests.rule(guest) != MIGRATE
        return Migration(self._view, self._jobs, guest, target, may_restart=may_restart, harmless=harmless)


def _merge_by_guest(findings: Sequence[Finding]) -> list[Finding]:
    """Return one refusal for each guest, with all its reasons. The rule V(interrupt) also allows a container's restart."""
    groups: dict[object, list[Finding]] = {}
    for number, finding in enumerate(findings):
        guest = finding.path.partition(".")[0]
        # each warning stays by itself
        groups.setdefault(number if finding.warning else guest, []).append(finding)
    return list(map(_merge, groups.values()))


def _merge(findings: Sequence[Finding]) -> Finding:
    """Each hint follows the problems that it solves."""
    problems_by_hint: dict[str, list[str]] = {}
    for finding in findings:
        hint = _advise_interruption() if finding.hint == ALLOW_RESTART else finding.hint
        problems_by_hint.setdefault(hint, []).append(finding.problem)
    sentences = []
    for hint, problems in problems_by_hint.items():
        sentences += [", and ".join(problems), hint]
    last_hint = sentences.pop()
    return replace(findings[0], problem=". ".join(filter(None, sentences)), hint=last_hint)


def _harms(migration: Migration) -> bool:
    return any(obstacle.is_certain and obstacle.kind in VITAL for obstacle in migration.obstacles)


def _local_disks(migration: Migration) -> Finding:
    """Name the unused volumes if they alone tie a guest to its node."""
    guest, storages, local = migration.guest, migration.copied_storages, {}
    for slot, disk in sorted(migration.config.disks_with_unused.items()):
        if disk.holds_data and disk.storage in storages:
            local[slot] = disk.volume
    place = f"on the local storage {listed(storages)} of {guest.node}"
    if not local.keys() <= migration.config.unused_disks.keys():
        return Finding("", f"the disks of {guest.title} are {place}", _advise_interruption())
    problem = f"{guest.title} has unused disks {place}: {listed(list(local.values()))}"
    command = f"{guest.kind.tool} set {guest.vmid} --delete {','.join(local)}"
    return Finding("", problem, f"If their data is no longer needed, remove them with '{command}'")


def _need(guest: Guest) -> int:
    """A VM may use all of its memory at any time, a container mostly does not."""
    return guest.memory if guest.kind is VM else guest.used_memory


def _advise_interruption() -> str:
    return f"Allow its interruption with {variables.mention('guests')}"
