# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the cluster is still the one that an operation began with. If not, it has acted on a wrong picture."""

from __future__ import annotations

from collections.abc import Iterator

from ..core.errors import ProxmoxError
from ..core.findings import listed
from ..machine.machine import Machine
from .membership import Membership, await_quorum, read_membership

# corosync forms a new membership after the removal of a node
_QUORUM_SECONDS = 30


def _list_online(state: Membership) -> set[str]:
    return {name for name, member in state.members.items() if member.online}


class Attendance:
    def __init__(self, machine: Machine) -> None:
        self._machine, self._start = machine, read_membership(machine)

    def list_changes(self, *, counts_returns: bool) -> Iterator[str]:
        """C(counts_returns): the operation relies on the other nodes being off."""
        if not self._start.connected:
            return
        now = await_quorum(self._machine, _QUORUM_SECONDS)
        before, after = _list_online(self._start), _list_online(now)
        if not now.quorate:
            yield f"{self._machine.hostname} has lost its quorum during the run"
        elif lost := sorted(before - after):
            yield f"{listed(lost)} has gone offline during the run"
        if counts_returns and (back := sorted(after - before)):
            yield f"{listed(back)} has come back during the run"

    def require_same(self, hint: str, *, counts_returns: bool = False) -> None:
        if changes := list(self.list_changes(counts_returns=counts_returns)):
            raise ProxmoxError(f"{'; '.join(changes)}.", hint=hint, changed=True)
