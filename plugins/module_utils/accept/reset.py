# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hard reset of a node, and what another node sees of it."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable
from typing import Any

from ..api.connection import Api
from ..ceph.connection import Ceph
from ..cluster.membership import read_membership
from ..core.errors import InputError, ProxmoxError, Timeout
from ..core.findings import listed
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..machine.machine import Machine
from . import own_guests, probes, units
from .canary import Canary

# For the module's answer to reach the controller
_DELAY_SECONDS = 3
# For the next task to reset the node
ONSET_SECONDS = 180
_SILENCE_SECONDS = 2


def require_spare(api: Api, machine: Machine, node: str) -> None:
    """Stopped guests count, too: HA would move them away from local disks, and onboot would start them."""
    if found := [guest.title for guest in own_guests.others(api, machine) if guest.node == node]:
        raise InputError(f"{node} is not reset, because it has guests: {listed(found)}.")


def trigger(machine: Machine) -> None:
    """No service is stopped, and no cache is written."""
    require_reader()
    units.schedule(machine, "reset", ["reboot", "--force", "--no-sync", "--no-wtmp"], _DELAY_SECONDS)


def observe(
    api: Api, machine: Machine, ceph: Ceph | None, node: str, seconds: int, ready: Callable[[], None]
) -> dict[str, Any]:
    """C(outages): seconds by probe, None for what was not back after C(seconds). C(canary_node): where HA has started it."""
    member = read_membership(machine).members.get(node)
    if member is None or not member.address or node == machine.hostname:
        raise InputError(f"{node} is not another node of this cluster.")
    canary = Canary(api, machine)
    if canary.exists and canary.node != node:
        raise ProxmoxError(f"HA has moved the canary from {node} to {canary.node}.")
    attempts = {"node": probes.web(member.address), "cluster": probes.cluster(machine)}
    attempts |= {"ceph": probes.storage(ceph, machine.hostname)} if ceph else {}
    with probes.running(attempts) as working:
        if (victim := working.get("node")) is None:
            raise ProxmoxError(f"{machine.hostname} does not reach port 8006 of {node}.")
        ready()
        Deadline(ONSET_SECONDS).until(
            f"{node} to go down", lambda: (time.monotonic() - victim.last > _SILENCE_SECONDS, None)
        )
        watch = _Watch(canary if canary.exists else None, node, victim)
        with contextlib.suppress(Timeout):
            Deadline(seconds).until("all to be back", lambda: (watch.done(working), None), interval=1)
        lately = max(time.monotonic() - _SILENCE_SECONDS * 5, watch.silent)
        outages = {
            name: one.outage(watch.began - 1) if one.works_since(lately) else None for name, one in working.items()
        }
        return {
            "outages": outages | ({"canary": watch.seconds} if watch.canary else {}),
            "unmeasured": sorted(attempts.keys() - working.keys()),
            "canary_node": watch.place,
        }


class _Watch:
    """From the last answer of the node."""

    def __init__(self, canary: Canary | None, node: str, victim: probes.Probe) -> None:
        self.canary, self.node, self.victim = canary, node, victim
        self.began, self.silent = victim.last, time.monotonic()
        self.seconds: float | None = None
        self.place: str | None = None
        self._returned: float | None = None

    def done(self, working: dict[str, probes.Probe]) -> bool:
        if self._returned is None and self.victim.works_since(self.silent):
            self._returned = time.monotonic()
        if self.canary and self.seconds is None:
            with contextlib.suppress(ProxmoxError):
                self._look(self.canary)
        waits = self._returned is None or (self.canary and self.seconds is None)
        return not waits and all(one.works_since(self._returned or 0) for one in working.values())

    def _look(self, canary: Canary) -> None:
        """A call to a node that is down would hang. A guest that is older than the reset has not been reset."""
        place = canary.node
        if place == self.node and self._returned is None:
            return
        status, passed = canary.status(), time.monotonic() - self.began
        if status["status"] == "running" and int(status.get("uptime") or 0) <= passed:
            self.seconds, self.place = round(passed, 1), place
