# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Migrates, stops or starts several guests at once, as far as the network and the guests allow it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import cached_property, partial
from ipaddress import ip_address, ip_network
from typing import Any, Protocol, TypeVar

from ...api.connection import Api, failure_reason
from ...core import progress, workers
from ...core.errors import ApiError
from ...core.history import recording
from ...core.kinds import read_bool, split_list
from .actions import Named

ARGUMENTS: dict[str, Any] = {"workers": {"type": "int"}, "pairs": {"type": "list", "elements": "raw"}}


class Step(Protocol):
    """C(target): None for a guest that stays on its node. Not C(live): the guest is stopped or started."""

    @property
    def guest(self) -> Named: ...

    @property
    def target(self) -> str | None: ...

    @property
    def live(self) -> bool: ...

    def summary(self) -> dict[str, Any]: ...


_Step = TypeVar("_Step", bound=Step)


class Convoy:
    """C(options): those of a module with C(ARGUMENTS)."""

    def __init__(self, api: Api, options: Mapping[str, Any]) -> None:
        self._api = api
        self._workers = workers.given(options.get("workers"))
        self._pairs = options.get("pairs")

    def each(self, steps: Sequence[_Step], do: Callable[[_Step], None]) -> None:
        """An error names every guest that has failed or was left, and has the finished ones as C(changes)."""
        by_vmid = {str(step.guest.vmid): step for step in steps}
        jobs = []
        for place, step in enumerate(steps):
            claims, after = {workers.ALL: 1}, []
            if len(steps) > 1 and self._workers != 1:
                claims = self._claims(step)
                after = [str(other.guest.vmid) for other in steps[:place] if _follows(step, other)]
            jobs.append(workers.Job(str(step.guest.vmid), partial(_recorded, do, step), claims, after))
        with progress.reporting("guests") as report:
            outcome = workers.run(jobs, report)
        for vmid, error in outcome.failed.items():
            error.message = f"{by_vmid[vmid].guest.title}: {failure_reason(error) or error.message}"
            error.fields.update(changed=bool(outcome.done), changes=[by_vmid[one].summary() for one in outcome.done])
        if outcome.failed:
            raise outcome.error()

    def _claims(self, step: Step) -> dict[str, int]:
        guest, node = step.guest, step.guest.row["node"]
        claims = {} if step.live else dict.fromkeys(self._pairs_of(guest), 1)
        if not step.target:
            return claims | {f"power {node}": self._workers or workers.PER_NODE}
        if self._migrations == 1:
            return claims | {"migration": 1}
        claims |= {f"node {name}": self._migrations for name in (node, step.target)}
        return claims | dict.fromkeys([*self._rules_of(guest), *self._volume_groups_of(guest)], 1)

    def _pairs_of(self, guest: Named) -> list[str]:
        """Without the option, any two guests may stand in for each other."""
        if self._pairs is None:
            return ["interruption"]
        names = {str(guest.vmid), str(guest.row.get("name"))}
        return [f"pair {pair}" for pair in self._pairs if not names.isdisjoint(split_list(pair))]

    def _rules_of(self, guest: Named) -> list[str]:
        """The HA manager moves the guests of a rule together, or counts one that moves on both of its nodes."""
        sids = {f"vm:{guest.vmid}", f"ct:{guest.vmid}"}
        rules = self._affinities if guest.managed else ()
        return [f"rule {rule['rule']}" for rule in rules if not sids.isdisjoint(split_list(rule["resources"]))]

    def _volume_groups_of(self, guest: Named) -> list[str]:
        """LVM may hold the lock of a storage for long while it frees a volume, and another migration would leave its own."""
        disks = (guest.devices.disks_with_memory_state | guest.devices.unused_disks).values()
        return [f"storage {one.storage} on {guest.row['node']}" for one in disks if one.storage in self._local_lvm]

    @cached_property
    def _local_lvm(self) -> set[str]:
        local = [row for row in self._api.get("/storage") if not read_bool(row.get("shared", 0))]
        return {row["storage"] for row in local if "vgname" in row}

    @cached_property
    def _affinities(self) -> list[Mapping[str, str]]:
        return [rule for rule in self._if_readable("/cluster/ha/rules") or () if rule["type"] == "resource-affinity"]

    @cached_property
    def _migrations(self) -> int:
        """The most at once on each node."""
        if self._workers:
            return self._workers
        options = self._if_readable("/cluster/options") or {}
        if options.get("max_workers"):
            return int(options["max_workers"])
        network = (options.get("migration") or {}).get("network")
        return workers.PER_NODE if network and self._spares_corosync(network) else 1

    def _spares_corosync(self, network: str) -> bool:
        nodes = self._if_readable("/cluster/config/nodes") or ()
        links = [address for node in nodes for key, address in node.items() if key.startswith("ring")]
        try:
            return bool(links) and not any(ip_address(link) in ip_network(network, strict=False) for link in links)
        except ValueError:
            # a link with a host name may be in any network
            return False

    def _if_readable(self, path: str) -> Any:
        """A token may lack Sys.Audit, and Proxmox VE 8 has no HA rules."""
        try:
            return self._api.get(path)
        except ApiError:
            return None


def _recorded(do: Callable[[_Step], None], step: _Step) -> None:
    with recording.making_entry(step.summary()):
        do(step)


def _follows(step: Step, earlier: Step) -> bool:
    if earlier.target and step.target == earlier.guest.row["node"]:
        # it may need the memory that the earlier one frees
        return True
    if step.live or earlier.live:
        return False
    startup = earlier.guest.startup
    return bool(startup.up) or startup.order != step.guest.startup.order
