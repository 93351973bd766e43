# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Removals that would take a volume from a guest that stays."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ...core.findings import Finding, listed
from ...guest_config.devices import Disk
from ...view import volume_users
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan


def check_linked_clones(plan: GuestPlan, view: ClusterView, removed: Collection[str]) -> Iterator[Finding]:
    """C(removed): the VMIDs that the same module removes."""
    if plan.existing is None:
        return
    volumes = [disk.location for disk in plan.existing.devices.disks.values()]
    clones = volume_users.list_linked_clones(view, plan.existing.node, volumes)
    if staying := [vmid for vmid in clones if vmid not in removed]:
        problem = f"template {plan.vmid} cannot be removed, because linked clones use its volumes: {listed(staying)}"
        yield plan.refuse("", problem, "Remove them too, or replace them with full clones")


def check_shared_volumes(plans: Sequence[GuestPlan], view: ClusterView) -> Iterator[Finding]:
    removals = [plan for plan in plans if plan.is_removal]
    if not removals:
        return
    uses = _list_uses_afterwards(plans, view)
    for plan in removals:
        suspects = volume_users.select_suspects(plan.vmid, uses)
        if not suspects:
            continue
        doomed = volume_users.DoomedVolumes(plan.guest.node, volume_users.list_owned_volumes(view, plan.guest))
        for loss in doomed.describe_losses(view, suspects):
            yield plan.refuse("", f"the removal {loss}", volume_users.DETACH_HINT)


def _list_uses_afterwards(plans: Sequence[GuestPlan], view: ClusterView) -> list[volume_users.VolumeUse]:
    leaving, released, new_uses = set(view.planned.removed_guests), set(), []
    for plan in plans:
        if plan.is_removal:
            leaving.add(plan.guest.sid)
        for slot in _list_released_slots(plan):
            released.add((plan.vmid, slot))
        for slot, disk in plan.to_set.disks.items():
            if disk.source and disk.source != plan.before.disks.get(slot, Disk(slot)).source:
                new_uses.append(volume_users.VolumeUse(plan.guest, slot, disk.source))
    uses = []
    for use in volume_users.list_volume_uses(view):
        if use.guest.sid not in leaving and (use.guest.vmid, use.slot) not in released:
            uses.append(use)
    return uses + new_uses


def _list_released_slots(plan: GuestPlan) -> Iterator[str]:
    """Yield the slots that a change empties, or gives another volume."""
    yield from plan.moves
    for slot, old in plan.before.disks.items():
        if slot not in plan.after.disks or plan.after.disks[slot].source != old.source:
            yield slot
