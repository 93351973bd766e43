# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a change again after it has timed out on the lock of a storage, with fewer changes at once."""

from __future__ import annotations

from collections.abc import Callable

from ...api.connection import Api
from ...core import workers
from ...core.errors import ApiError, TaskError
from ...definitions.changes import Change
from ...guest_config.guest import VM
from . import lock_timeouts
from .schedule import Schedule, list_storages


def make_despite_timeouts(
    api: Api,
    schedule: Schedule,
    first: Change,
    make: Callable[[Change], None],
    plan_again: Callable[[Change], Change | None],
) -> bool:
    """Return whether it took more than one attempt."""
    plan, storages = schedule.plans[first.key], []
    if plan.is_new:
        storages = list_storages(plan)
    leftovers = lock_timeouts.Leftovers(api, plan.vmid, schedule.list_nodes(plan), storages)
    change: Change | None = first
    failures = 0
    while change:
        try:
            make(change)
            break
        except (ApiError, TaskError) as error:
            failures += 1
            if failures == lock_timeouts.ATTEMPTS or plan.is_removal or not lock_timeouts.is_repeatable(error):
                raise
            if isinstance(error, TaskError):
                lock_timeouts.free_logged(api, error.fields["upid"])
        workers.fewer(schedule.list_storage_locks(plan))
        leftovers.free()
        if plan.existing and plan.kind is VM:
            lock_timeouts.apply_pending(api, plan.guest.path, plan.existing.pending)
        change = plan_again(first)
    return failures > 0
