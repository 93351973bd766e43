# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The services of HA that the maintenance of a node waits for.

Only a node's own LRM reports it as in maintenance (PVE/HA/NodeStatus.pm), and only the LRM of a target starts a guest there.
Any CRM can take over as the manager.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..api.connection import Api
from ..core.errors import ApiError, ConnectionLost
from ..core.findings import Finding, listed
from ..lease.record import Record
from ..view.cluster import ClusterView

_LRM, _CRM = "pve-ha-lrm", "pve-ha-crm"
_DOWN = {"failed": "has failed", "inactive": "is stopped"}


class HaServices:
    """Their states on the nodes that are online, read when they are needed. A node that does not answer is no finding."""

    def __init__(self, api: Api, record: Record) -> None:
        self._api, self._record, self._node = api, record, record.machine.hostname

    def check_drain(self) -> Iterator[Finding]:
        """A node that is in maintenance already needs no request."""
        if not ClusterView(self._api).ha.resources or self._node in ClusterView(self._api).list_drained_by_ha():
            return
        # a real run has started those that an interrupted run has stopped
        pending = self._record.read().ha is not None
        if state := self._read(self._node, _LRM):
            problem = f"{_LRM} {_DOWN[state]} on {self._node}, so the node cannot enter HA's maintenance mode"
            yield Finding("", problem, _advise(_LRM), pending=pending)
        online = sorted(ClusterView(self._api).nodes.addresses)
        if online and all(self._read(node, _CRM) for node in online):
            problem = f"there is no HA manager, because {_CRM} runs on none of {listed(online)}"
            yield Finding("", problem, _advise(_CRM), pending=pending)

    def check_targets(self, targets: Collection[str | None]) -> Iterator[Finding]:
        """C(targets): where the HA manager will move guests, with None if that cannot be predicted."""
        if not targets:
            return
        pending = self._record.read().ha is not None
        others = sorted(ClusterView(self._api).nodes.addresses.keys() - {self._node})
        states = {node: self._read(node, _LRM) for node in others if node in targets or None in targets}
        has_choice = not all(states.values())
        for node, state in states.items():
            if state:
                problem = f"{_LRM} {_DOWN[state]} on {node}, so HA cannot start the guests that it moves there"
                yield Finding("", problem, _advise(_LRM), warning=has_choice and node not in targets, pending=pending)

    def check_return(self) -> Iterator[Finding]:
        """After a boot, an LRM that is stopped may be about to start."""
        view = ClusterView(self._api)
        if view.ha.resources and self._node in view.list_drained_by_ha() and self._read(self._node, _LRM) == "failed":
            problem = f"{_LRM} has failed on {self._node}, so the node cannot leave HA's maintenance mode"
            yield Finding("", problem, _advise(_LRM))

    def _read(self, node: str, service: str) -> str | None:
        """Return the state of a service that is down (PVE/API2/Services.pm)."""
        try:
            answer = self._api.client.get(f"/nodes/{node}/services/{service}/state") or {}
        except (ApiError, ConnectionLost):
            return None
        state = str(answer.get("active-state"))
        return state if state in _DOWN else None


def _advise(service: str) -> str:
    return f"Read 'journalctl -u {service}' there, and run 'systemctl start {service}'"
