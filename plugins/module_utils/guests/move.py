# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Carries out one migration. For a guest in the HA manager, the call only passes the wish on (PVE/HA/Resources/PVEVM.pm)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ..api.connection import Api
from ..backups.replication import runs
from ..control import ha, settling
from ..control.tasks import await_tasks
from ..core import wording, workers
from ..core.effects import INTERRUPTS, MOVES_DATA
from ..core.errors import ProxmoxError, TaskError, Timeout
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..guest_config.guest import Guest
from ..view.cluster import ClusterView
from ..view.ha import MOVING, UNSETTLED
from .apply import lock_timeouts

_NOT_MOVED = "See 'ha-manager status' and the task log of its node."


def await_migration(view: ClusterView, guest: Guest, seconds: float) -> bool:
    """Wait for a migration that is under way, such as one of an earlier run. Return whether there was any."""
    status = view.guests.read_status(guest)
    if status.ha_state in UNSETTLED:
        settling.until_settled(view.api, guest, Deadline(seconds))
    elif status.lock == "migrate":
        await_tasks(view.api, view.tasks.list_working(guest.node, vmid=guest.vmid), seconds)
    return status.ha_state in UNSETTLED or status.lock == "migrate"


@dataclass(frozen=True)
class Move:
    """C(options): parameters of the call besides the target. C(is_managed): the HA manager decides where the guest runs."""

    guest: Guest
    target: str
    options: Mapping[str, object]
    is_managed: bool

    @property
    def live(self) -> bool:
        return not self.options.get("restart")

    def summary(self) -> dict[str, Any]:
        guest, effects = self.guest, [MOVES_DATA] if self.live else [MOVES_DATA, INTERRUPTS]
        values = {"vmid": int(guest.vmid), "name": guest.name or None, "from": guest.node, "to": self.target}
        return wording.guest(values, "migrate", effects, place=f"to {self.target}")

    def carry_out(self, api: Api, seconds: float) -> None:
        deadline = Deadline(seconds)
        if not self.is_managed:
            self._request(api, self.guest, deadline)
            return
        pin = ClusterView(api).ha.find_pin(self.guest.sid)
        if pin is None or self.target in pin.nodes:
            self._move_managed(api, deadline)
            return
        ha.set_pin(api, pin, [*pin.nodes, self.target])
        try:
            self._move_managed(api, deadline)
        finally:
            # its disks have gone along. site.yml adds the other nodes that suit it.
            guest = self._locate(api)
            if guest.ha_state not in MOVING:
                ha.set_pin(api, pin, [self.target] if guest.node == self.target else pin.nodes)

    def _move_managed(self, api: Api, deadline: Deadline) -> None:
        # the HA manager may have moved it together with the one before, or is about to
        await_migration(ClusterView(api), self._locate(api), deadline.left)
        if (guest := self._locate(api)).node != self.target:
            settling.until_receptive(api, guest, deadline)
        if (guest := self._locate(api)).node != self.target:
            self._request(api, guest, deadline)
        guest, status = settling.follow(api, settling.until_settled(api, guest, deadline, started=True))
        if status.ha_state == "error":
            raise ProxmoxError("the HA manager has failed to start it after the migration.", hint=settling.ERROR_HINT)
        if guest.node != self.target:
            problem = f"it has reached {self.target}, but the HA manager has moved it on to {guest.node}."
            raise ProxmoxError(problem, hint="See the HA rules and the task log.")

    def _request(self, api: Api, guest: Guest, deadline: Deadline) -> None:
        runs.await_idle(api, guest.node, [int(guest.vmid)], deadline.left)
        runs.between_runs(api, guest.node, int(guest.vmid), lambda: self._migrate(api, guest, deadline))
        idle = Deadline(settling.SECONDS)

        def has_arrived() -> tuple[bool, str]:
            nonlocal idle
            now = self._locate(api)
            if now.ha_state in MOVING:
                idle = Deadline(settling.SECONDS)
            elif self.is_managed and now.node != self.target and idle.left <= 0:
                # it does not try a requested migration again
                raise ProxmoxError(f"it is still on {now.node}, and the HA manager is not moving it.", hint=_NOT_MOVED)
            return now.node == self.target, f"on {now.node}"

        try:
            deadline.until(f"it to arrive on {self.target}", has_arrived, interval=1)
        except Timeout as error:
            if self.is_managed:
                error.hint = f"The HA manager has not migrated it. {_NOT_MOVED}"
            raise

    def _migrate(self, api: Api, guest: Guest, deadline: Deadline) -> None:
        """A container is not restarted again for a lock that has timed out."""
        for attempt in range(1, lock_timeouts.ATTEMPTS + 1):
            require_reader()
            try:
                api.post_within(deadline.left, f"{guest.path}/migrate", target=self.target, **self.options)
                return
            except TaskError as error:
                if not lock_timeouts.has_timed_out(error):
                    raise
                lock_timeouts.free_logged(api, error.fields["upid"])
                if lock_timeouts.has_only_left_volumes(api, error):
                    return
                repeats = self.live and attempt < lock_timeouts.ATTEMPTS
                if not repeats or self._locate(api).node != guest.node:
                    raise
            workers.fewer([f"node {self.target}"])

    def _locate(self, api: Api) -> Guest:
        return ClusterView(api).guests.by_vmid[self.guest.vmid]
