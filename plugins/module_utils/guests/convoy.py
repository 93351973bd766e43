# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Migrates, stops or starts several guests at once, as far as the network and the guests allow it."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from ipaddress import ip_address, ip_network
from typing import Any, Protocol, TypeVar

from ..api.connection import failure_reason
from ..control.start_order import Start, start_in_order
from ..core import progress, workers
from ..core.errors import ApiError, ProxmoxError
from ..definitions.kinds import split_list
from ..guest_config.guest import Guest
from ..guest_config.values import get_number, get_text
from ..history import recording
from ..view.cluster import ClusterView
from .options.operations import ConvoyOptions


class Step(Protocol):
    """C(target): None for a guest that stays on its node. Not C(live): the guest is stopped or started."""

    @property
    def guest(self) -> Guest:
        pass

    @property
    def target(self) -> str | None:
        pass

    @property
    def live(self) -> bool:
        pass

    def summary(self) -> dict[str, Any]:
        pass


_Step = TypeVar("_Step", bound=Step)
_Result = TypeVar("_Result")


class Convoy:
    """Each C(view) is the one with which the steps were planned."""

    def __init__(self, options: ConvoyOptions) -> None:
        self._workers = options.workers
        self._pairs = options.pairs

    def each(self, view: ClusterView, steps: Sequence[_Step], do: Callable[[_Step], object]) -> None:
        """An error names every guest that has failed or was left, and has the finished ones as C(changes)."""
        jobs = []
        for place, step in enumerate(steps):
            after = [other.guest.vmid for other in steps[:place] if self._workers != 1 and _follows(view, step, other)]
            jobs.append(
                workers.Job(step.guest.vmid, partial(_recorded, do, step), self._claims(view, step, steps), after)
            )
        with progress.reporting("guests") as report:
            _raise_failures(steps, workers.run(jobs, report))

    def start(self, view: ClusterView, steps: Sequence[_Step], do: Callable[[_Step], bool]) -> None:
        """The same for steps that start their guest, as at a boot. C(do) returns whether the guest was off."""
        starts, outcome = [], workers.Outcome([], {}, [])

        def work(step: _Step) -> bool:
            # the node may be at fault, so a guest that runs elsewhere stays there
            if step.target and outcome.failed:
                outcome.not_started.append(step.guest.vmid)
                return False
            try:
                has_booted = _recorded(do, step)
            except ProxmoxError as error:
                outcome.failed[step.guest.vmid] = error
                return False
            outcome.done.append(step.guest.vmid)
            return has_booted

        for step in steps:
            claims = self._claims(view, step, steps) if step.target or self._workers else None
            starts.append(
                Start(step.guest, view.guests.read_config(step.guest).startup, partial(work, step), (), claims)
            )
        start_in_order(view.api, starts)
        _raise_failures(steps, outcome)

    def _claims(self, view: ClusterView, step: Step, steps: Sequence[Step]) -> dict[str, int]:
        if len(steps) == 1 or self._workers == 1:
            return {workers.ALL: 1}
        guest = step.guest
        claims = {} if step.live else dict.fromkeys(self._pairs_of(guest), 1)
        if not step.target:
            return claims | {f"power {guest.node}": self._workers or workers.PER_NODE}
        if (most := self._workers or _count_migrations(view)) == 1:
            return claims | {"migration": 1}
        claims |= {f"node {name}": most for name in (guest.node, step.target)}
        return claims | dict.fromkeys([*_rules_of(view, guest), *_volume_groups_of(view, guest)], 1)

    def _pairs_of(self, guest: Guest) -> list[str]:
        """Without the option, any two guests may stand in for each other."""
        if self._pairs is None:
            return ["interruption"]
        return [f"pair {pair}" for pair in self._pairs if {guest.vmid, guest.name}.intersection(split_list(pair))]


def _raise_failures(steps: Sequence[Step], outcome: workers.Outcome) -> None:
    by_vmid = {step.guest.vmid: step for step in steps}
    for vmid, error in outcome.failed.items():
        error.message = f"{by_vmid[vmid].guest.title}: {failure_reason(error) or error.message}"
        error.fields.update(changed=bool(outcome.done), changes=[by_vmid[one].summary() for one in outcome.done])
    if outcome.failed:
        raise outcome.error()


def _rules_of(view: ClusterView, guest: Guest) -> list[str]:
    """The HA manager moves the guests of a rule together, or counts one that moves on both of its nodes."""
    # a token may lack Sys.Audit
    with contextlib.suppress(ApiError):
        if view.guests.read_status(guest).is_managed:
            return [rule.title for rule in view.ha.rules if guest.sid in rule.guests and not rule.nodes]
    return []


def _volume_groups_of(view: ClusterView, guest: Guest) -> Iterator[str]:
    """LVM may hold the lock of a storage for long while it frees a volume, and another migration would leave its own."""
    config = view.guests.read_config(guest)
    for disk in (config.disks_with_memory_state | config.unused_disks).values():
        storage = view.storages.get(disk.storage)
        if storage.is_local and "vgname" in storage.settings:
            yield f"storage {storage.name} on {guest.node}"


def _count_migrations(view: ClusterView) -> int:
    """Return the most at once on each node. More than one needs a network that corosync does not use."""
    # a token may lack Sys.Audit, and a link with a host name may be in any network
    with contextlib.suppress(ApiError, ValueError):
        if limit := get_number(view.datacenter.options, "max_workers"):
            return limit
        network = ip_network(get_text(view.datacenter.read_option("migration"), "network"), strict=False)
        links = view.nodes.list_link_addresses()
        if links and not any(ip_address(link) in network for link in links):
            return workers.PER_NODE
    return 1


def _recorded(do: Callable[[_Step], _Result], step: _Step) -> _Result:
    with recording.making_entry(step.summary()):
        return do(step)


def _follows(view: ClusterView, step: Step, earlier: Step) -> bool:
    if earlier.target and step.target == earlier.guest.node:
        # it may need the memory that the earlier one frees
        return True
    if step.live or earlier.live:
        return False
    startup = view.guests.read_config(earlier.guest).startup
    return bool(startup.up) or startup.order != view.guests.read_config(step.guest).startup.order
