# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Emptying a node, and bringing its guests back. Both ask everything first, and change nothing before C(carry_out)."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ..api.connection import Api
from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from ..node.machine import Machine
from ..resources.guests.actions import each
from .guests import Guests
from .ha import Ha


class Undone(ProxmoxError):
    """The node could not be emptied. Its guests are back, and the HA manager uses it again."""


class Drain:
    """C(rules): the option C(guests). C(closed): nodes that take no guests, besides those that the HA manager has closed.

    C(steps) is complete after C(carry_out). C(kept): VMIDs. C(ha): there are HA resources. C(active): it has begun before.
    """

    def __init__(self, api: Api, machine: Machine, rules: Mapping[str, str], closed: Collection[str] = ()) -> None:
        node = machine.hostname
        self._guests, self._manager = Guests(api, node, rules), Ha(api, machine.cli, node)
        self.ha = bool(self._manager.resources)
        by_manager = self._manager.closed() if self.ha else []
        self.steps, self._kept, findings = self._guests.leaving([*closed, *by_manager], self._manager)
        self.findings = [*self._manager.findings(), *findings]
        self.kept = [int(row["vmid"]) for row in self._kept]
        self.active = node in by_manager
        self.changed = bool(self.steps) or (self.ha and not self.active)

    def carry_out(self, patience: float, timeout: float, *, undo: bool = True) -> None:
        """Without C(undo), a drain that fails leaves the node in maintenance."""
        if self.ha and not self.active:
            self._manager.enable(Deadline(patience))
        # a guest that ignores its shutdown should not keep the others from leaving
        own = sorted((step for step in self.steps if not step.managed), key=lambda step: step.action == "stop")
        each(own, lambda step: self._guests.leave(step, timeout))
        self._guests.until_empty(self._kept, Deadline(timeout))


class Return:
    """C(active): the node is in maintenance, or some of its guests are still away."""

    def __init__(self, api: Api, machine: Machine) -> None:
        node = machine.hostname
        self._guests, self._manager = Guests(api, node, {}), Ha(api, machine.cli, node)
        self.ha = bool(self._manager.resources)
        away = self._manager.away(self._manager.status()) if self.ha else []
        self.steps, self.findings = self._guests.returning()
        self._closed = self.ha and node in self._manager.closed()
        self.changed = self._closed or bool(self.steps)
        self.active = self.changed or bool(away)

    def carry_out(self, timeout: float) -> None:
        if self._closed:
            self._manager.ask("disable")
        if self.ha:
            self._guests.fetch(self._manager.until_returned(Deadline(timeout)), timeout)
        each(self.steps, lambda step: self._guests.come_back(step, timeout))
