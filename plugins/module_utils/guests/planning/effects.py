# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the plan says about a change: its effects on an existing guest, and one line about a new one."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.effects import DESTROYS, INTERRUPTS, MOVES_DATA
from ...core.findings import listed
from ...core.words.values import describe_memory
from ...definitions.changes import Change
from ...guest_config.guest import GuestKind
from ...guest_config.options import GuestOptions
from ..reading.settings import GuestState
from .plan import GuestPlan, plan_change
from .restarts import list_waiting


def list_effects(plan: GuestPlan) -> Iterator[str]:
    if plan.existing is None:
        return
    if plan.is_removal or plan.to_set.template or _detaches_disk(plan):
        yield DESTROYS
    if plan.existing.running and (stops_guest(plan, plan.existing) or _disconnects_device(plan)):
        yield INTERRUPTS
    if plan.left_pool:
        yield INTERRUPTS
    if plan.moves:
        yield MOVES_DATA


def _detaches_disk(plan: GuestPlan) -> bool:
    return any(disk.holds_data and slot not in plan.after.disks for slot, disk in plan.before.disks.items())


def stops_guest(plan: GuestPlan, existing: GuestState) -> bool:
    if plan.is_removal or plan.to_set.running is False:
        return True
    return plan.wanted.restart and (bool(existing.pending) or plan.may_wait)


def _disconnects_device(plan: GuestPlan) -> bool:
    for slot, old_disk in plan.before.disks.items():
        disk = plan.after.disks.get(slot)
        if old_disk.holds_data and (disk is None or disk.source != old_disk.source):
            return True
    for slot, old_nic in plan.before.nics.items():
        if slot not in plan.after.nics or not plan.after.nics[slot].has_same_link(old_nic):
            return True
    for slot, device in plan.before.passthrough.items():
        # a shared directory only changes at the next start
        if device.option != "virtiofs" and plan.after.passthrough.get(slot) != device:
            return True
    return False


def summarize_new_guest(guest: GuestOptions) -> str:
    """Return its node, size, volumes, networks and addresses, for whoever approves the plan."""
    facts = ["node chosen by the run"]
    if guest.node:
        facts = [f"on {guest.node}"]
    if guest.clone:
        facts.append(f"clone of {guest.clone}")
    if guest.cores:
        facts.append(f"cores {guest.cores}")
    if guest.memory:
        facts.append(f"memory {describe_memory(guest.memory)}")
    for slot, disk in guest.disks.items():
        if disk.storage and disk.holds_data and not disk.is_firmware_state:
            facts.append(f"{slot} {disk.size or 'as large as its source'} on {disk.storage}")
    for nic in guest.nics.values():
        if nic.bridge:
            facts.append(f"{nic.slot} on {nic.bridge}" + (f" VLAN {nic.tag}" if nic.tag else ""))
    addresses: list[str] = []
    for nic in (*guest.nics.values(), *guest.ipconfig.values()):
        addresses += filter(None, (nic.ip, nic.ip6))
    if addresses:
        facts.append(f"address {' '.join(addresses)}")
    if guest.running:
        facts.append("started")
    return ", ".join(facts)


def summarize_restart(kind: GuestKind, change: Change) -> str:
    """Return what a guest that keeps running only gets with a restart, and whether the run restarts it."""
    plan = plan_change(kind, change)
    if not (plan.existing and plan.existing.running) or plan.to_set.running is False:
        return ""
    waiting = listed(list(list_waiting(kind, change)))
    if not plan.wanted.restart:
        return waiting and f"{waiting} will only take effect after a restart"
    if waiting or plan.existing.pending:
        return f"the run restarts it for {waiting or listed(plan.existing.pending)}"
    return "the run restarts it if a setting needs that" if stops_guest(plan, plan.existing) else ""


def summarize_removal(plan: GuestPlan) -> str:
    """Return where a guest is, and the volumes that go with it."""
    facts = []
    if plan.existing:
        facts.append(f"{'running' if plan.existing.running else 'stopped'} on {plan.existing.node}")
    for slot, disk in plan.before.disks.items():
        if disk.storage and disk.holds_data and not disk.is_firmware_state:
            facts.append(" ".join(filter(None, ("loses", slot, disk.size, f"on {disk.storage}"))))
    return ", ".join(facts)
