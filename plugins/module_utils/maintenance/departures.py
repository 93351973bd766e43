# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of a drain: where each running guest goes, and what stands against it."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Any

from ..core.findings import Finding, listed
from ..guests import identity
from ..guests.guest import KINDS
from ..resources import versions
from ..resources.guests.actions import Named
from ..resources.guests.migration import Cluster
from .guests import INTERRUPT, KEEP, GuestChange, Guests
from .ha import Ha, sid_of
from .ha_forecast import Choice

_ALLOW = "Allow its interruption with the option guests, or pve_upgrade_guests in the inventory"
_CONFINE = "Add an HA rule that keeps it on suitable nodes"


class Departures:
    """C(closed): nodes that take no guests. C(kept): the VMIDs of the guests that stay."""

    def __init__(self, guests: Guests, manager: Ha, cluster: Cluster, closed: Collection[str]) -> None:
        self._guests, self._manager, self._cluster = guests, manager, cluster
        self.steps: list[GuestChange] = []
        self.kept: list[int] = []
        self.findings: list[Finding] = []
        rows = [row for row in guests.api.get("/cluster/resources", type="node") if row["node"] != guests.node]
        nodes = {str(row["node"]): int(row["maxmem"]) - int(row["mem"]) for row in rows if row["status"] == "online"}
        self._free = {node: size for node, size in nodes.items() if node not in closed}
        running = [self._to(row, "") for row in sorted(guests.running(), key=lambda row: -_need(row))]
        # the HA manager does not look at free memory, so the other guests get what it leaves
        if managed := {sid_of(one.row): one for one in running if one.managed}:
            forecast = manager.forecast(nodes)
            for sid, choice in forecast.choices(managed).items():
                self._place_managed(managed[sid], choice, {sid, *forecast.idle})
        for guest in (one for one in running if not one.managed):
            self._place(guest)
        silent = sorted(str(row["node"]) for row in rows if row["status"] == "unknown")
        if silent and not all(one.warning for one in self.findings):
            problem = f"no guest can move to a node with the status unknown: {listed(silent)}"
            self.findings.append(Finding("", problem, "Check 'journalctl -u pvestatd' there"))

    def _place(self, guest: Named) -> None:
        rule = self._guests.rule(guest.row)
        if rule == KEEP:
            self.kept.append(guest.vmid)
            return
        reasons: list[Finding] = []
        for target in sorted(self._free, key=lambda node: (self._one_way(node), -self._free[node], node)):
            moved = self._to(guest.row, target)
            wrong, options = self._ask(moved)
            # copying them to another node and back may take hours, and fill its storage
            if storages := self._cluster.left_behind(moved):
                wrong = [_local_disks(guest, storages), *wrong]
            if not wrong:
                self.steps.append(GuestChange(moved, "migrate", target, options))
                self.findings += self._cluster.of_replication(moved)
                self._free[target] -= _need(guest.row)
                return
            reasons = self._cluster.of_recovery(moved) or reasons or wrong
        if rule == INTERRUPT:
            self.steps.append(GuestChange(guest, "stop"))
            for target in self._free:
                failures = self._cluster.of_replication(self._to(guest.row, target))
                self.findings += [replace(one, warning=True) for one in failures if not one.warning]
        else:
            self.findings += reasons or [guest.finding("", f"there is no other node for {guest.title}", _ALLOW)]

    def _one_way(self, target: str) -> bool:
        """Whether a guest gets an identity there, with which it can only return after this node is upgraded."""
        api = self._guests.api
        return api.client.version < identity.SINCE <= versions.of_node(api, target)

    def _place_managed(self, guest: Named, choice: Choice, harmless: Collection[str]) -> None:
        if guest.row["type"] == "lxc" and self._guests.rule(guest.row) == KEEP:
            problem = f"{guest.title} has to keep running, but the HA manager would restart it on another node"
            self.findings.append(guest.finding("", problem, "Allow its interruption, or set its HA state to ignored"))
            return
        if not choice.nodes:
            problem = f"there is no other node for {guest.title}"
            if choice.reasons:
                problem += f": {', and '.join(choice.reasons)}"
            hint = "Change or disable the rule, or stop the guest" if choice.reasons else "Stop the guest"
            self.findings.append(guest.finding("", problem, hint))
            return
        # nobody can stop the manager once it has chosen such a node
        for node in choice.nodes:
            if held := self._cluster.of_recovery(self._to(guest.row, node)):
                self.findings += held
                return
        wrong = {node: self._ask(self._to(guest.row, node), harmless)[0] for node in choice.nodes}
        suitable, first = [node for node in choice.nodes if not wrong[node]], choice.nodes[0]
        if not suitable:
            self.findings += wrong[first]
            return
        for node in (one for one in choice.nodes if wrong[one]):
            certain = node == first and self._manager.counts_guests
            problem = f"the HA manager {'would' if certain else 'may'} choose {node}, but {wrong[node][0].problem}"
            self.findings.append(replace(wrong[node][0], problem=problem, hint=_CONFINE, warning=not certain))
        self.findings += self._cluster.of_replication(self._to(guest.row, suitable[0]))
        self._free[suitable[0]] -= _need(guest.row)
        self.steps.append(GuestChange(guest, "migrate", first if len(choice.nodes) == 1 else None, managed=True))

    def _ask(self, guest: Named, harmless: Collection[str] = ()) -> tuple[list[Finding], dict[str, Any]]:
        """The obstacles to a migration, and its options."""
        target = guest.item["node"]
        if target not in self._free:
            return [guest.finding("", f"{target} is in maintenance")], {}
        if (missing := (_need(guest.row) - self._free[target]) / (1 << 30)) > 0:
            return [guest.finding("", f"{target} lacks {missing:.1f} GiB of memory for {guest.title}")], {}
        # the tag of the maintenance is a change, with which the guest gets an identity
        gets_one = not guest.managed and self._guests.api.client.version >= identity.SINCE
        if gets_one and (old := self._cluster.too_old(guest)):
            return old, {}
        wrong, options = self._cluster.ask(guest, harmless)
        return [one for one in wrong if not one.warning], options

    def _to(self, row: Mapping[str, Any], target: str) -> Named:
        return self._guests.named(row, target, self._guests.rule(row))


def _local_disks(guest: Named, storages: Collection[str]) -> Finding:
    """Name the unused volumes if they alone tie a guest to its node."""
    local = {}
    for slot, disk in sorted(guest.devices.disks_with_unused.items()):
        if disk.holds_data and disk.storage in storages:
            local[slot] = disk.volume
    place = f"on the local storage {listed(storages)} of {guest.row['node']}"
    if not local.keys() <= guest.devices.unused_disks.keys():
        return guest.finding("", f"the disks of {guest.title} are {place}", _ALLOW)
    problem = f"{guest.title} has unused disks {place}: {listed(list(local.values()))}"
    command = f"{KINDS[guest.row['type']].tool} set {guest.vmid} --delete {','.join(local)}"
    return guest.finding("", problem, f"If their data is no longer needed, remove them with '{command}'")


def _need(row: Mapping[str, Any]) -> int:
    """A VM may use all of its memory at any time, a container mostly does not."""
    return int(row["maxmem"] if row["type"] == "qemu" else row.get("mem") or 0)
