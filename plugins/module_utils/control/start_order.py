# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts and stops guests in their order across the cluster.

Proxmox's own startall and stopall (PVE/API2/Nodes.pm) keep the order only within a node, and succeed even if a guest fails.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field
from functools import partial

from ..api.connection import Api, failure_reason
from ..api.vm_lock import was_locked_out
from ..core import workers
from ..core.errors import ApiError, ProxmoxError, TaskError
from ..core.reader import require_reader
from ..core.wait import idle
from ..guest_config.guest import Guest
from ..guest_config.startup import Startup
from ..view.cluster import ClusterView
from . import power

STARTS_PER_NODE = 4
# The default of stopall
_DOWN_SECONDS = 180


@dataclass(frozen=True)
class Start:
    """C(work): what starts the guest, if there is more to do than C(power.start). It returns whether the guest was off.

    C(after): the jobs that bring the guest to its node. C(claims): see C(workers.Job).
    """

    guest: Guest
    startup: Startup
    work: Callable[[], bool] | None = None
    after: Collection[str] = ()
    claims: Mapping[str, int] | None = None


@dataclass
class Starts:
    """C(started): the guests that were off, in their order. C(failures) are by VMID."""

    started: list[Guest] = field(default_factory=list)
    failures: dict[str, ProxmoxError] = field(default_factory=dict)


def group_by_order(starts: Iterable[Start]) -> list[list[Start]]:
    """Return the guests that have the same order, those that start first at the front."""
    groups: dict[float, list[Start]] = {}
    for start in sorted(starts, key=lambda start: (start.startup.order, int(start.guest.vmid))):
        groups.setdefault(start.startup.order, []).append(start)
    return list(groups.values())


def start_in_order(api: Api, starts: Iterable[Start], beside: Iterable[workers.Job] = ()) -> Starts:
    """A group starts together, after the one before it and its longest delay. A guest that fails holds up no other.

    C(beside): further jobs, which run meanwhile.
    """
    outcome, groups = Starts(), group_by_order(starts)

    def start_one(start: Start) -> None:
        work = start.work or partial(power.start, api, start.guest)
        try:
            if work():
                outcome.started.append(start.guest)
        except ProxmoxError as error:
            outcome.failures[start.guest.vmid] = error

    def pause_after(group: list[Start]) -> None:
        seconds = max((start.startup.up for start in group if start.guest in outcome.started), default=0)
        if seconds and group is not groups[-1]:
            with idle():
                time.sleep(seconds)

    jobs, pauses, order = list(beside), list[str](), []
    for group in groups:
        for start in group:
            claims = start.claims or {f"starts on {start.guest.node}": STARTS_PER_NODE}
            jobs.append(
                workers.Job(f"start {start.guest.vmid}", partial(start_one, start), claims, [*start.after, *pauses])
            )
            order.append(start.guest)
        keys = [job.key for job in jobs[-len(group) :]]
        pauses.append(f"the delay of group {len(pauses) + 1}")
        jobs.append(workers.Job(pauses[-1], partial(pause_after, group), after=keys))
    finished = workers.run(jobs)
    if finished.failed:
        raise finished.error()
    outcome.started.sort(key=order.index)
    return outcome


def shut_down_together(
    api: Api, group: Collection[Start], forced: Collection[int], patience: float
) -> dict[Guest, str]:
    """Return why guests are still running. All get their request at once, because a battery may be running out."""
    require_reader()
    requests, reasons = [], {}
    for start in group:
        guest, seconds = start.guest, start.startup.down or _DOWN_SECONDS
        options = {"timeout": seconds, "forceStop": int(guest.vmid) in forced}
        try:
            requests.append((guest, options, api.client.post(f"{guest.path}/status/shutdown", **options)))
        except ApiError as error:
            reasons[guest.vmid] = failure_reason(error)
    for guest, options, upid in requests:
        try:
            _finish_shutdown(api, guest, options, upid, options["timeout"] + patience)
        except (ApiError, TaskError) as error:
            reasons[guest.vmid] = failure_reason(error)
    view, running = ClusterView(api), {}
    for start in group:
        if view.guests.read_status(start.guest).has_process:
            running[start.guest] = reasons.get(start.guest.vmid, "it is still running")
    return running


def _finish_shutdown(api: Api, guest: Guest, options: Mapping[str, int], upid: str, seconds: float) -> None:
    try:
        api.client.task(upid, seconds)
    except TaskError as error:
        if not was_locked_out(error):
            raise
        api.post_within(seconds, f"{guest.path}/status/shutdown", **options)
