# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Volumes that move to another storage (move_vm_disk in PVE/API2/Qemu.pm, move_volume in PVE/API2/LXC.pm)."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.findings import Finding
from ...guest_config.guest import CONTAINER, GuestKind
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan


def check_moves(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    if plan.existing is None:
        return
    keeps_running = plan.existing.running and plan.to_set.running is not False
    for slot in plan.moves:
        if keeps_running and (plan.kind is CONTAINER or slot == "tpmstate0"):
            problem = f"{slot} cannot move while the {plan.kind.noun} runs"
            yield plan.refuse("move_volumes", problem, "Set running: false")
        if slot in plan.existing.pending:
            yield plan.refuse("move_volumes", f"{slot} has a pending change", "Restart the guest first")


def check_originals(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Name the originals that would tie a guest to its node, although its volumes move to a shared storage."""
    if plan.existing is None:
        return
    for slot, storage in plan.moves.items():
        original = plan.existing.devices.disks[slot]
        if view.storages.get(storage).is_shared and not view.storages.get(original.storage).is_shared:
            general = _describe_original(plan.kind, "VMID", "the original of each moved volume")
            yield plan.warn("move_volumes", _describe_original(plan.kind, plan.vmid, original.volume), general=general)


def _describe_original(kind: GuestKind, vmid: str, volume: str) -> str:
    problem = f"{volume} stays as an unused disk, and keeps a drain from migrating this guest"
    return f"{problem}. Once the guest works, remove it with '{kind.tool} set {vmid} --delete unusedN'"
