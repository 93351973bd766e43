# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes several guests at once, and goes on with fewer after a lock timeout."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import cast

from ...core import workers
from ...core.changes import Change
from ...core.errors import ApiError, TaskError
from . import lock_timeouts
from .checks import GuestChecks  # pylint: disable=unused-import
from .many import ManyAtOnce
from .scheduling import Schedule


class ParallelGuests(ManyAtOnce):
    _schedule: Schedule

    def rebuilt(self) -> Collection[str]:
        """Return the VMIDs whose creation first destroys a guest."""
        return ()

    def jobs(self, changes: Sequence[Change]) -> list[workers.Job]:
        self._schedule = Schedule(cast("GuestChecks", self.resource), self.api, self.per_node, self.rebuilt())
        return self._schedule.jobs(changes, self.make)

    def _converge(self, first: Change) -> None:
        schedule = self._schedule
        storages = schedule.storages(first) if first.action == "create" else ()
        leftovers = lock_timeouts.Leftovers(self.api, first.key, schedule.nodes(first), storages)
        change: Change | None = first
        attempts = 0
        while change:
            try:
                super()._converge(change)
                break
            except (ApiError, TaskError) as error:
                attempts += 1
                exhausted = attempts == lock_timeouts.ATTEMPTS or first.action == "delete"
                if exhausted or not lock_timeouts.is_repeatable(error):
                    raise
                if isinstance(error, TaskError):
                    lock_timeouts.free_logged(self.api, error.fields["upid"])
            workers.fewer(schedule.storage_locks(first))
            leftovers.free()
            if first.present and cast("GuestChecks", self.resource).type == "qemu":
                row = first.present.raw
                lock_timeouts.apply_pending(self.api, f"/nodes/{row['location']}/qemu/{first.key}", row["waiting"])
            change = self._again(first)
        # a later attempt may only have completed the guest
        if attempts and first.action == "create" and int(first.key) not in self.api.results.get("created", ()):
            self.api.results.setdefault("created", []).append(int(first.key))
