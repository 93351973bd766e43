# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the HA manager will put the guests of a node in maintenance (select_service_node in PVE/HA/Manager.pm, PVE/HA/Rules/).

The API only tells where a guest may be migrated now. In maintenance, nodes of a lower priority open up, and stopped guests
block none.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ..core.findings import listed
from ..view.cluster import ClusterView
from ..view.ha import HaService

# In these states, a guest does not count for its node (PVE/HA/Usage.pm)
_IDLE = ("stopped", "disabled", "request_start", "request_start_balance")


@dataclass(frozen=True)
class Choice:
    """C(nodes): those that the rules leave, the choice of the basic scheduler first. C(reasons): why there are no more."""

    nodes: list[str]
    reasons: list[str]


class Forecast:
    def __init__(self, view: ClusterView, leaving: str) -> None:
        status = view.ha.status
        self._rules, self._services, self.bundle = view.ha.rules, status.services, view.ha.list_kept_together
        self._online = {node for node in view.nodes.online if status.nodes.get(node, "online") == "online"}
        self._online -= {leaving, *status.in_maintenance}
        # since pve-ha-manager 5.2, the scheduler also counts guests that it does not manage
        guests = view.guests.by_vmid.values() if view.api.client.version >= (9, 2) else ()
        self._others = [
            guest.node for guest in guests if guest.status == "running" and guest.sid not in status.services
        ]
        self.idle = {sid for sid, one in status.services.items() if one.state in _IDLE}
        self._used = {
            sid: [node for node in ("" if sid in self.idle else one.node, one.target) if node in self._online]
            for sid, one in status.services.items()
        }

    def choices(self, sids: Iterable[str]) -> dict[str, Choice]:
        """The manager decides in alphabetical order, and each decision counts for the next."""
        found: dict[str, Choice] = {}
        for sid in sorted(sids):
            target = self._services.get(sid, HaService()).target
            found[sid] = Choice([target], []) if target else self._choice(sid, found)
            self._used[sid] = found[sid].nodes[:1]
        return found

    def _choice(self, sid: str, earlier: Mapping[str, Choice]) -> Choice:
        nodes, reasons, bundle = set(self._online), [], self.bundle(sid)
        rules = [rule for rule in self._rules if rule.guests & bundle]
        for rule in (one for one in rules if one.nodes):
            nodes = rule.best(self._online)
            if nodes != self._online:
                reasons.append(f"{rule.title} leaves {f'only {listed(sorted(nodes))}' if nodes else 'no other node'}")
        # the manager does not fall back to a lower priority for these
        for rule in (one for one in rules if one.negative and not one.nodes):
            opponents = rule.guests - bundle
            for other in sorted(opponents.union(*map(self.bundle, opponents if sid in rule.guests else ()))):
                if taken := nodes.intersection(self._used.get(other, ())):
                    reasons.append(f"{rule.title} keeps it apart from {other} on {listed(sorted(taken))}")
                    nodes -= taken
        partners = Counter(node for one in bundle - {sid} for node in self._used.get(one, [])[-1:] if node in nodes)
        if partners:
            first = min(partners, key=lambda node: (-partners[node], node))
            # it follows a partner wherever that one goes
            possible = {node for one in bundle & earlier.keys() for node in earlier[one].nodes}
            return Choice([first, *sorted(possible & nodes - {first})], reasons)
        load = Counter([*self._others, *(node for used in self._used.values() for node in used)])
        return Choice(sorted(nodes, key=lambda node: (load[node], node)), reasons)
