# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the lock of a guest is in the way of a change (check_lock in PVE/AbstractConfig.pm)."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.findings import Finding
from ...guest_config.guest import BACKUP_LOCK, Guest
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan

# States of a guest that no task ends, with the way out of each
_LASTING_LOCKS = {"suspended": "Resume it with 'qm start {vmid}'", "mounted": "Run 'pct unmount {vmid}'"}


def check_lock(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    if plan.existing and plan.existing.lock and not _passes_lock(plan, plan.existing.lock):
        for finding in _judge_lock(plan.guest, plan.existing.lock, view, f"the {plan.kind.noun}"):
            yield finding.inside(plan.where)


def check_source_lock(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    source = view.guests.by_vmid.get(plan.source.vmid) if plan.source else None
    if source and source.lock and view.nodes.is_online(source.node):
        for finding in _judge_lock(source, source.lock, view, "its source"):
            yield finding.inside("clone").inside(plan.where)


def find_stale_lock(guest: Guest, lock: str, view: ClusterView, subject: str) -> Iterator[Finding]:
    """Refuse a lock that nothing will remove, such as that of a killed task."""
    if lock in _LASTING_LOCKS:
        problem, hint = f"{subject} is locked ({lock})", _LASTING_LOCKS[lock].format(vmid=guest.vmid)
    elif _is_held(guest, lock, view):
        return
    else:
        holder = "backup" if lock == BACKUP_LOCK else "task for it"
        problem = f"{subject} is locked ({lock}), but no {holder} is running"
        hint = f"Remove the lock with '{guest.kind.tool} unlock {guest.vmid}'"
    # its task may just have ended
    if view.fresh().guests.read_config(guest).lock == lock:
        yield Finding("", problem, hint, pending=True)


def _passes_lock(plan: GuestPlan, lock: str) -> bool:
    """A start resumes a hibernated VM, and a mounted container starts, too. A pool is not in the configuration."""
    if plan.is_removal:
        return lock == "suspended"
    changed = plan.changed - {"pool"}
    if changed == {"running"}:
        return lock in _LASTING_LOCKS and bool(plan.to_set.running)
    return plan.changed == {"pool"} and lock != BACKUP_LOCK


def _judge_lock(guest: Guest, lock: str, view: ClusterView, subject: str) -> list[Finding]:
    """A running task may end in time. The run waits for a backup."""
    refusals = list(find_stale_lock(guest, lock, view, subject))
    if refusals or lock == BACKUP_LOCK:
        return refusals
    problem = f"{subject} is locked ({lock}), so Proxmox refuses this change"
    return [Finding("", problem, guest.advise_on_lock(), warning=True)]


def _is_held(guest: Guest, lock: str, view: ClusterView) -> bool:
    if lock == BACKUP_LOCK:
        return bool(view.tasks.list_working(guest.node, typefilter="vzdump"))
    tasks = view.tasks.list_working(guest.node)
    # the task of a migration or a clone runs on the node that the guest comes from
    if lock in ("migrate", "clone", "create"):
        tasks += [task for task in view.tasks.of_cluster if task.is_working and view.nodes.is_online(task.node)]
    return any(guest.vmid in task.vmids or task.may_hold(lock, guest.kind) for task in tasks)
