# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the checks on the guests of one run, in the order in which a user reads their findings.

Backups, replication and pools have checks of their own, which ask the API themselves.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ..access.pool_losses import PoolLosses
from ..api.connection import Api
from ..backups import guards
from ..backups.replication import outlook
from ..backups.replication.copies import refuse_failing_jobs
from ..backups.replication.removal import ReplicaRemoval
from ..core.findings import Finding
from ..definitions.changes import Change, Present, Wanted
from ..guest_config.guest import CONTAINER, VM, GuestKind
from ..guest_config.options import parse_options
from ..resources.relations.feasibility import check_picture
from ..resources.relations.picture import Picture
from ..view.cluster import ClusterView
from .checks import (
    addresses,
    boot_order,
    clones,
    cloud_init,
    containers,
    hardware,
    imports,
    locks,
    lost_guests,
    moves,
    new_guests,
    passwords,
    removal,
    settings,
    sources,
    storage_names,
    stray_volumes,
    unused_options,
    values,
    volumes,
)
from .options.cloud_init import PASSWORD
from .planning import arm, effects, prediction
from .planning.nodes import choose_nodes
from .planning.picture import draw_picture
from .planning.plan import CloneSource, GuestPlan, plan_change
from .planning.request import GuestRequest
from .reading.settings import GuestState

Check = Callable[[GuestPlan, ClusterView], Iterable[Finding]]

# For each listed guest as a whole, even if nothing changes
GUEST_CHECKS: Mapping[GuestKind, Sequence[Check]] = {
    VM: (
        unused_options.check_unused_options,
        cloud_init.check_cloud_init,
        boot_order.check_boot_order,
        hardware.check_hardware,
        hardware.check_devices,
        hardware.check_host_tunnel,
    ),
    CONTAINER: (unused_options.check_unused_options,),
}
# For each creation and update. Each group sees all changes before the next one runs.
CHANGE_CHECKS: Mapping[GuestKind, Sequence[Sequence[Check]]] = {
    VM: (
        (cloud_init.check_instance_id, hardware.check_cpu_type),
        (imports.check_imported_vm,),
        (imports.check_imported_disks, passwords.check_password_hash, cloud_init.check_drive_bus),
    ),
    CONTAINER: ((containers.check_lxc_lines,), (containers.check_required_options,)),
}


def _run_checks(checks: Sequence[Check], plans: Iterable[GuestPlan], view: ClusterView) -> Iterator[Finding]:
    for plan in plans:
        for check in checks:
            yield from check(plan, view)


class Review:
    """Serves one run: first C(review_existing_guests), then C(review_changes) if there are any.

    That chooses the nodes of new guests, so the run goes on with C(changes) and their C(plans), which are by VMID.
    """

    def __init__(self, request: GuestRequest, api: Api, view: ClusterView, rebuilt: Collection[str]) -> None:
        self._request = request
        self._definition = request.definition
        self._kind = request.definition.kind
        self._api = api
        self._view = view
        self._rebuilt = rebuilt
        self._items: dict[str, Wanted] = {}
        self._whole_guests: dict[str, GuestPlan] = {}
        self._sources: dict[str, CloneSource | None] = {}
        # the new guests that have no way to their node
        self._impossible: set[str] = set()
        self.predecessors = guards.Predecessors()
        self.changes: dict[str, Change] = {}
        self.plans: dict[str, GuestPlan] = {}
        self.pictures: dict[str, Picture] = {}

    def review_existing_guests(self, items: Sequence[Wanted], present: Mapping[str, Present]) -> Iterator[Finding]:
        self._items = {item.key: item for item in items if not self._definition.gone(item.values)}
        existing = [(item, present[vmid]) for vmid, item in self._items.items() if vmid in present]
        for item, guest in existing:
            if self._request.state == "gathered":
                break
            if plan := prediction.predict_existing_guest(self._request, item, guest, self._view):
                yield from self._review_whole_guest(plan)
        for item, guest in existing:
            is_rewritten = PASSWORD in item.values and (item.always or not item.values[PASSWORD])
            if not is_rewritten and GuestState.from_row(guest.raw).has_password:
                plan = plan_change(self._kind, Change("keep", item.key, item, guest))
                yield from passwords.check_stored_password(plan, self._view)

    def review_changes(self, changes: Sequence[Change], settled: Mapping[str, Wanted]) -> Iterator[Finding]:
        """C(settled): the items by VMID, with the VMIDs of their sources."""
        for change in changes:
            self._store(change)
            yield from values.check_values(self._definition, change)
        if not self._api.installed:
            yield from _run_checks([storage_names.check_storages_on_debian], self.plans.values(), self._view)
            return
        yield from self._definition.problems(self._api, changes)
        yield from _run_checks([storage_names.check_storage_names], self.plans.values(), self._view)
        checks = [settings.check_name, locks.check_lock, settings.check_ha_state, settings.check_rebalancing]
        yield from _run_checks(checks, self.plans.values(), self._view)
        for plan in self._list_staying():
            yield from self._review_settings(plan)
        yield from self._review_pools()
        yield from self._review_volumes()
        yield from self._review_removals()
        if self._list_new():
            yield from self._review_creations(settled)
        yield from self._review_pictures()
        if self._list_staying():
            yield from addresses.check_addresses(list(self._whole_guests.values()), self._view, self._list_removed())
        yield from self._review_for_kind()
        yield from _run_checks([sources.check_images, sources.check_firewall], self._list_staying(), self._view)
        self._summarize_new_guests()

    def _store(self, change: Change) -> None:
        self.changes[change.key] = change
        self.plans[change.key] = plan_change(self._kind, change)

    def _list_staying(self) -> list[GuestPlan]:
        return [plan for plan in self.plans.values() if not plan.is_removal]

    def _list_new(self) -> list[GuestPlan]:
        return [plan for plan in self.plans.values() if plan.is_new]

    def _list_removed(self) -> list[str]:
        return [vmid for vmid, plan in self.plans.items() if plan.is_removal]

    def _review_whole_guest(self, plan: GuestPlan) -> Iterable[Finding]:
        self._whole_guests[plan.vmid] = plan
        return dict.fromkeys(_run_checks(GUEST_CHECKS[self._kind], [plan], self._view))

    def _review_settings(self, plan: GuestPlan) -> Iterator[Finding]:
        yield from _run_checks([settings.check_firmware, moves.check_moves, moves.check_originals], [plan], self._view)
        # Proxmox refuses to add a volume that cannot be replicated, but not to move one there
        replicated = {slot: storage for slot, storage in plan.moves.items() if plan.to_set.disks[slot].replicate}
        if replicated:
            for finding in refuse_failing_jobs(self._view, self._view.replication.list_jobs(plan.vmid), replicated):
                yield finding.inside("move_volumes").inside(plan.where)
        yield from settings.check_unreadable_slots(plan, self._view)
        if plan.existing:
            yield from new_guests.check_files(plan, self._view)

    def _review_pools(self) -> Iterator[Finding]:
        yield from _run_checks([settings.check_pool], self.plans.values(), self._view)
        losses = PoolLosses(self._api)
        for vmid, plan in self.plans.items():
            if plan.left_pool and (lost := losses.describe(plan.left_pool, plan.to_set.pool or None)):
                note = f"the guest leaves the pool {plan.left_pool}, and loses {lost}"
                self.changes[vmid] = replace(self.changes[vmid], note=note)
                yield plan.warn("pool", note)

    def _review_volumes(self) -> Iterator[Finding]:
        removed = self._list_removed()
        for plan in self.plans.values():
            if plan.is_removal:
                yield from removal.check_linked_clones(plan, self._view, removed)
            elif plan.existing or plan.starts_empty:
                yield from volumes.check_volumes(plan, self._view)
        yield from removal.check_shared_volumes(list(self.plans.values()), self._view)

    def _review_removals(self) -> Iterator[Finding]:
        removed = self._list_removed()
        if removed and self._request.require_backup is not None:
            removals = [self.changes[vmid] for vmid in removed]
            yield from guards.unsaved(self._api, self._kind.type, removals, self._request.require_backup)
        for vmid in removed:
            plan = self.plans[vmid]
            for finding in ReplicaRemoval(self._api, plan.guest).warnings():
                yield finding.inside(plan.where)

    def _review_creations(self, settled: Mapping[str, Wanted]) -> Iterator[Finding]:
        view = self._view
        if self._request.protect_backups:
            yield from self._find_predecessors()
        listed_vmids = {*settled, *self.plans, *self._request.keep}
        yield from new_guests.check_namesakes(self._list_new(), view, listed_vmids)
        yield from self._place_new_guests(settled)
        removed = self._list_removed()
        for plan in self._list_new():
            if plan.wanted.clone:
                plan = prediction.add_clone_source(self._definition, plan, self.changes, view)
                self._sources[plan.vmid] = plan.source
                findings = list(clones.check_clone(plan, view, removed))
                if not all(finding.warning for finding in findings):
                    self._impossible.add(plan.vmid)
                yield from findings
                yield from locks.check_source_lock(plan, view)
        yield from self._review_predictions()
        new = self._list_new()
        yield from _run_checks([new_guests.check_vmid_range], new, view)
        yield from _run_checks([clones.check_target_version], new, view)
        new_vmids = [plan.vmid for plan in new]
        for plan in new:
            yield from new_guests.check_free_vmid(plan, view)
            whole = self._whole_guests.get(plan.vmid, plan)
            if plan.vmid not in self._rebuilt:
                yield from stray_volumes.check_stray_volumes(whole, view, self._request.ignore_volumes)
            yield from clones.check_source_name(plan, view, list(settled.values()))
            yield from clones.check_source_vmid(plan, view, new_vmids)
            yield from new_guests.check_files(plan, view)

    def _find_predecessors(self) -> Iterator[Finding]:
        names = {int(plan.vmid): plan.wanted.name for plan in self._list_new()}
        yield from self.predecessors.find(self._api, self._kind.type, names)
        # a rebuild gives the data up on purpose
        found = self.predecessors.found
        self.predecessors.found = [
            predecessor for predecessor in found if str(predecessor.backup.vmid) not in self._rebuilt
        ]
        items = [self._items.get(plan.vmid, self.changes[plan.vmid].goal) for plan in self._list_new()]
        items = [item for item in items if item.key not in self._rebuilt]
        for _vmid, refusal in lost_guests.check_lost_guests(self._request, self._api, items, self.predecessors):
            yield refusal

    def _place_new_guests(self, settled: Mapping[str, Wanted]) -> Iterator[Finding]:
        choice = choose_nodes(self._list_new(), self._view, self._request)
        yield from choice.findings
        self._impossible |= choice.refused
        for plan in self._list_new():
            change, node = self.changes[plan.vmid], choice.nodes.get(plan.vmid)
            if node is None:
                continue
            change = replace(change, wanted=replace(change.goal, values={**change.goal.values, "node": node}))
            if self._kind is VM and plan.starts_empty:
                wanted = parse_options(settled.get(plan.vmid, change.goal).values)
                change, warnings = arm.adapt_creation(change, wanted, self._view.nodes.read_architecture(node))
                yield from warnings
            self._store(change)

    def _review_predictions(self) -> Iterator[Finding]:
        """Also refuse what a copy would only reject once it exists."""
        changes = list(self.changes.values())
        for new in prediction.predict_new_guests(self._request, self._items, changes, self._view).values():
            if new.plan:
                yield from self._review_whole_guest(new.plan)
            if new.plan and new.plan.wanted.is_copy:
                yield from volumes.check_volumes(new.plan, self._view)
            if new.plan and new.plan.wanted.clone:
                yield from storage_names.check_added_volumes(new.plan, self._view)
            yield from new.refusals

    def _review_pictures(self) -> Iterator[Finding]:
        for plan in self._list_staying():
            whole = self._whole_guests.get(plan.vmid, plan)
            if plan.vmid in self._impossible:
                continue
            if plan.is_new:
                node = plan.wanted.node or whole.after.node
                wanted, after = replace(whole.wanted, node=plan.wanted.node), replace(whole.after, node=node)
                plan = replace(whole, wanted=wanted, after=after, source=self._sources.get(plan.vmid))
            else:
                plan = replace(plan, written=whole.written)
            picture = self.pictures[plan.vmid] = draw_picture(plan, self._view)
            has_replicas = bool(picture.allocations) and not plan.is_new
            jobs = list(outlook.list_jobs(self._view, plan.vmid, with_existing=has_replicas))
            if plan.vmid in self._rebuilt:
                # it also gets the space of its old volumes (rebuild/new_volumes.py)
                picture = replace(picture, allocations=())
            yield from check_picture(self._view, replace(picture, jobs=jobs))

    def _review_for_kind(self) -> Iterator[Finding]:
        # a batch belongs to a run of the roles, which grant the ranges themselves
        if self._kind is CONTAINER and not (self._api.forecast and self._api.forecast.of_batch):
            yield from _run_checks([containers.check_id_ranges], self._list_staying(), self._view)
        for checks in CHANGE_CHECKS[self._kind]:
            yield from _run_checks(checks, self._list_staying(), self._view)

    def _summarize_new_guests(self) -> None:
        for plan in self._list_new():
            whole = self._whole_guests.get(plan.vmid, plan)
            self.plans[plan.vmid] = whole
            note = effects.summarize_new_guest(whole.after)
            self.changes[plan.vmid] = replace(self.changes[plan.vmid], note=note, node=whole.after.node or "")
