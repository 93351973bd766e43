# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps each HA guest on the nodes that have its disks and networks, because the HA manager looks at neither.

A guest without a rule for its nodes gets a strict one of its own. Guests that are kept together share the rule of the first one,
which is all that Proxmox allows (PVE/HA/Rules.pm).
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ..backups.failover import Lacks, find_lacks
from ..backups.jobs import ReplicationJob
from ..core.findings import Finding, listed
from ..guest_config.values import get_switch
from ..resources.relations.cluster_state import LiveState
from ..view.cluster import ClusterView
from ..view.ha import MOVING, HaService, Rule, find_pinned_guest, name_pin

Entry = dict[str, Any]
_COMMENT = "Set by baremetal.proxmox: the nodes with this guest's disks and networks"
# The node that has the guest's configuration may not be the one with its disks
IN_DOUBT = (*MOVING, "fence", "recovery", "error")


class Rules:
    """The rules that are in force at one time. Groups count as rules."""

    def __init__(self, rules: Sequence[Rule], nodes: Collection[str]) -> None:
        self._nodes = set(nodes)
        self._located = {sid: rule for rule in rules if rule.nodes for sid in rule.guests}
        self._together = [rule for rule in rules if not (rule.nodes or rule.negative)]
        self._apart = [rule for rule in rules if rule.negative and not rule.nodes]

    def list_bundle(self, sid: str) -> list[str]:
        """Return a guest and those that are kept with it."""
        found = [sid]
        for current in found:
            for rule in self._together:
                if current in rule.guests:
                    found += rule.guests.difference(found)
        return sorted(found)

    def list_opponents(self, sid: str) -> set[str]:
        """A rule that keeps guests apart extends to the bundle on either side, but not to both at once."""
        found: set[str] = set()
        own = set(self.list_bundle(sid))
        for rule in self._apart:
            for other in rule.guests - own if rule.guests & own else ():
                found.update(self.list_bundle(other) if sid in rule.guests else [other])
        return found

    def find_located(self, sid: str) -> Rule | None:
        return next((self._located[one] for one in self.list_bundle(sid) if one in self._located), None)

    def list_allowed(self, sid: str) -> set[str]:
        rule = self.find_located(sid)
        return {node for node in self._nodes if rule is None or rule.best([node])}

    def list_crowded(self, pins: Mapping[str, Collection[str]]) -> set[str]:
        """Return the guests whose pins would leave too few nodes to keep guests apart. Proxmox refuses such rules."""
        crowded: set[str] = set()
        for rule in self._apart:
            places = [pins[sid] for sid in rule.guests & pins.keys()]
            places += [self._located[sid].nodes for sid in rule.guests & self._located.keys()]
            if len(set().union(*places)) < len(places):
                crowded |= rule.guests & pins.keys()
        return crowded


class Pins:
    """C(guests): the listed HA resources that stay, by ID. C(rules): those that the run leaves, without any pin.

    C(own): the names of those that the inventory lists.
    """

    def __init__(
        self,
        view: ClusterView,
        state: LiveState,
        guests: Mapping[str, Mapping[str, Any]],
        rules: Sequence[Rule],
        own: Collection[str],
    ) -> None:
        self._view, self._state, self._guests, self._own = view, state, guests, own
        self._before, self._after = Rules(view.ha.rules, state.nodes()), Rules(rules, state.nodes())
        self._has_groups = view.api.client.version[0] < 9
        self._lacks: dict[str, Lacks | None] = {}

    def list_entries(self, existing: Mapping[str, list[str]], released: Collection[str]) -> Iterator[Entry]:
        """Yield entries like those of C(placement). C(existing): the nodes of the present pins, by guest."""
        pinned = {}
        for sid in self._guests:
            if nodes := self._choose_nodes(sid, existing.get(sid)):
                pinned[sid] = nodes
        for sid in self._after.list_crowded(pinned):
            del pinned[sid]
        for sid, nodes in pinned.items():
            yield make_entry(sid, nodes)
        for sid in sorted(existing.keys() - pinned.keys()):
            is_managed_by_others = sid in self._view.ha.resources and sid not in self._guests and sid not in released
            if not is_managed_by_others:
                yield {"name": name_pin(sid), "state": "absent"}

    def _choose_nodes(self, sid: str, present: list[str] | None) -> list[str] | None:
        bundle = self._after.list_bundle(sid)
        if self._after.find_located(sid) or sid != min(self._guests.keys() & bundle):
            return None
        found = [lacks for lacks in map(self._find_lacks, bundle) if lacks]
        if len(found) < len(bundle):
            return present
        nodes = self._state.nodes()
        for lacks in found:
            nodes -= lacks.disks.keys() | lacks.others.keys()
            if present:
                nodes -= lacks.unknown.difference(present)
        # Proxmox VE 8 keeps failback with the group
        needs_group = self._has_groups and self._guests[sid].get("failback") is False
        needs_pin = needs_group or nodes != self._state.nodes()
        chosen = (sorted(nodes) or present) if needs_pin else None
        if chosen != present and any(map(self._is_in_doubt, bundle)):
            return present
        return chosen

    def _is_in_doubt(self, sid: str) -> bool:
        """Return whether HA is moving the guest, or has lost it. That costs a call, so it is the last question."""
        return self._view.ha.status.services.get(sid, HaService()).state in IN_DOUBT

    def _find_lacks(self, sid: str) -> Lacks | None:
        """Return None while nothing tells where the guest can run."""
        if sid not in self._lacks:
            vmid = sid.partition(":")[2]
            guest = self._view.guests.by_vmid.get(vmid)
            if vmid in self._view.replication.losses.guests or (
                guest and (guest.sid != sid or self._view.nodes.is_offline(guest.node))
            ):
                self._lacks[sid] = None
            else:
                self._lacks[sid] = find_lacks(self._state, sid, self._state.items(ReplicationJob))
        return self._lacks[sid]

    def check_entries(self) -> Iterator[Finding]:
        """Refuse what lets HA choose an unsuitable node, unless the cluster has that rule for the guest already."""
        for sid, guest in self._guests.items():
            rule = self._after.find_located(sid)
            if rule is None or rule.name not in self._own or guest.get("state") in ("disabled", "ignored"):
                continue
            lacks = self._find_lacks(sid)
            if lacks is None:
                continue
            reasons = lacks.select(self._after.list_allowed(sid))
            earlier = self._before.find_located(sid)
            if earlier and earlier.name == rule.name and sid in self._view.ha.resources:
                known = lacks.select(self._before.list_allowed(sid))
                reasons = {node: reason for node, reason in reasons.items() if node not in known}
            if reasons and not self._is_in_doubt(sid):
                suitable = sorted(self._state.nodes() - lacks.disks.keys() - lacks.others.keys())
                problem = f"HA could put {sid} on a node that does not suit it: {listed(reasons.values())}"
                hint = f"Add what is missing, or use how: pin with nodes out of {listed(suitable)}"
                yield Finding(f"pve_ha_placement[{rule.name.removeprefix('ha-group-')}]", problem, hint)

    def check_failback(self) -> Iterator[Finding]:
        """Proxmox VE 8 has this setting for a whole group, and the role changes none that it does not list."""
        for sid, guest in self._guests.items() if self._has_groups else ():
            rule, failback = self._after.find_located(sid), guest.get("failback")
            if rule is None or rule.name in self._own or failback is None:
                continue
            if failback == bool(get_switch(self._view.ha.groups[rule.name], "nofailback")):
                problem = f"before Proxmox VE 9, this is a setting of {rule.title}, which the inventory does not list"
                yield Finding(f"pve_ha_guests[{sid}].failback", problem, "Add that group to pve_ha_placement")


def make_entry(sid: str, nodes: list[str]) -> Entry:
    return {"name": name_pin(sid), "how": "pin", "guests": [sid], "nodes": nodes, "comment": _COMMENT}


def select_pins(rows: Mapping[str, Mapping[str, Any]]) -> dict[str, list[str]]:
    """Return the nodes of the pins among rules or groups, by guest."""
    pins = {}
    for name, row in rows.items():
        if sid := find_pinned_guest(name):
            pins[sid] = sorted(Rule.read("", row).nodes)
    return pins
