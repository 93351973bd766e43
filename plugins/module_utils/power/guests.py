# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stops and starts guests in their order across the cluster.

Proxmox's own startall and stopall (PVE/API2/Nodes.pm) keep the order only within a node, and succeed even if a guest fails.
"""

from __future__ import annotations

import itertools
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..api.connection import Api, failure_reason
from ..api.vm_lock import repeat_while_locked, was_locked_out
from ..core import wording
from ..core.errors import ApiError, TaskError
from ..core.wait import Deadline
from ..guests.config import Section
from ..guests.startup import Startup

# The default of stopall
DOWN_SECONDS = 180
STARTS_PER_NODE = 4
# For these, Proxmox refuses a shutdown (vm_is_paused in PVE/QemuServer.pm)
_PAUSED = ("paused", "prelaunch", "suspended")


@dataclass(frozen=True)
class Guest:
    vmid: int
    kind: str
    node: str
    name: str
    running: bool
    lock: str
    config: Mapping[str, Any]

    def __str__(self) -> str:
        return f"guest {self.vmid} ({self.name}) on {self.node}"

    @property
    def path(self) -> str:
        return f"/nodes/{self.node}/{self.kind}/{self.vmid}"

    @property
    def startup(self) -> Startup:
        return Startup.read(self.config.get("startup"))

    @property
    def macs(self) -> set[str]:
        nics = Section.from_answer(self.config).nics.values()
        return {nic.mac_address.lower() for nic in nics if nic.mac_address}

    def change(self, action: str) -> dict[str, Any]:
        return wording.guest({"action": action, "vmid": self.vmid, "name": self.name}, action)


def read(api: Api, nodes: Iterable[str], wanted: Collection[int] = ()) -> list[Guest]:
    """Asks each node, because /cluster/resources lags. Only running and C(wanted) guests get their C(config)."""
    found = []
    for node, kind in itertools.product(nodes, ("qemu", "lxc")):
        for row in api.get(f"/nodes/{node}/{kind}"):
            vmid, running = int(row["vmid"]), row["status"] != "stopped"
            config = api.get(f"/nodes/{node}/{kind}/{vmid}/config", current=True) if running or vmid in wanted else {}
            found.append(Guest(vmid, kind, node, row.get("name", ""), running, row.get("lock", ""), config))
    return sorted(found, key=lambda one: one.vmid)


def is_paused(api: Api, guest: Guest) -> bool:
    return guest.kind == "qemu" and api.get(f"{guest.path}/status/current").get("qmpstatus") in _PAUSED


def in_order(guests: Iterable[Guest]) -> list[list[Guest]]:
    """Groups of the same order, the first to start first."""
    ordered = sorted(guests, key=lambda one: (one.startup.order, one.vmid))
    return [list(group) for _order, group in itertools.groupby(ordered, lambda one: one.startup.order)]


def stop(api: Api, group: Sequence[Guest], force: Collection[int], patience: float) -> list[str]:
    """Returns why guests are still running."""
    seconds = {one.vmid: one.startup.down or DOWN_SECONDS for one in group}

    def request(one: Guest) -> Any:
        return api.client.post(f"{one.path}/status/shutdown", timeout=seconds[one.vmid], forceStop=one.vmid in force)

    reasons = _together(api, group, request, max(seconds.values()) + patience)
    return [f"{one}: {reasons.get(one.vmid, 'it is still running')}" for one in group if _runs(api, one)]


def start(api: Api, group: Sequence[Guest], patience: float) -> dict[int, str]:
    """Returns why guests have not started, by VMID. One that shuts itself down afterwards has started."""
    failed: dict[int, str] = {}
    for batch in _batches(group):
        waiting = [one for one in batch if _is_stopped(api, one, Deadline(patience))]
        reasons = _together(api, waiting, lambda one: api.client.post(f"{one.path}/status/start"), patience)
        failed |= {
            one.vmid: f"{one}: {reasons[one.vmid]}" for one in waiting if one.vmid in reasons and not _runs(api, one)
        }
    return failed


def delay(group: Iterable[Guest]) -> None:
    """The startup delay that the guests ask for."""
    time.sleep(max((one.startup.up for one in group), default=0))


def _batches(group: Sequence[Guest]) -> Iterator[list[Guest]]:
    nodes = [[one for one in group if one.node == node] for node in sorted({one.node for one in group})]
    for first in range(0, max(map(len, nodes), default=0), STARTS_PER_NODE):
        yield [one for guests in nodes for one in guests[first : first + STARTS_PER_NODE]]


def _is_stopped(api: Api, guest: Guest, deadline: Deadline) -> bool:
    """A job that catches up after the boot runs a stopped VM for the time of its backup."""

    def unlocked() -> tuple[bool, str]:
        status = api.get(f"{guest.path}/status/current")
        return status.get("lock") != "backup", status["status"]

    return bool(deadline.until(f"the backup of {guest} to end", unlocked, interval=2) == "stopped")


def _runs(api: Api, guest: Guest) -> bool:
    return bool(api.get(f"{guest.path}/status/current")["status"] != "stopped")


def _together(api: Api, group: Iterable[Guest], request: Callable[[Guest], Any], seconds: float) -> dict[int, str]:
    """Starts a task for each guest, waits for all of them, and returns the errors by VMID."""
    tasks, reasons = [], {}
    for one in group:
        try:
            tasks.append((one, request(one)))
        except ApiError as error:
            reasons[one.vmid] = failure_reason(error)

    def finish(guest: Guest, upid: str) -> None:
        try:
            api.client.task(upid, seconds)
        except TaskError as error:
            if not was_locked_out(error):
                raise
            repeat_while_locked(lambda: api.client.task(request(guest), seconds))

    for one, upid in tasks:
        try:
            finish(one, upid)
        except (ApiError, TaskError) as error:
            reasons[one.vmid] = failure_reason(error)
    return reasons
