# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rules that the role adds for features of the cluster: which of them a firewall lacks, and which it still needs.

Such a rule is known by its comment. An equal rule without that comment is somebody else's.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from functools import cached_property
from typing import Any

from ..api.connection import Api
from ..datacenter.datacenter import DatacenterOptions
from ..resources.relations.prediction import read_after_batch
from ..view.cluster import ClusterView
from . import backends, lockout, traffic
from .cutoff import Dependents
from .gaps import gaps
from .reachability import Firewall
from .rules import BLACKLIST, Rule, is_for_feature, key
from .traffic import Need, Service

OPTION = {
    "description": "For the rules in O(config) that a feature of the cluster needs, the traffic of that feature. The module only"
    " adds such a rule if the firewall would drop this traffic. The role C(pve_firewall) sets this option.",
    "type": "dict",
    "version_added": "0.8.0",
}


@dataclass(frozen=True)
class Request:
    """The option C(features). C(options): those that the run gives to the firewall afterwards.

    C(nftables): the nodes that the run gives this backend. C(drops_blacklist): it removes that IP set.
    """

    needs: Sequence[Need] = ()
    options: Mapping[str, Any] = field(default_factory=dict)
    nftables: Sequence[str] = ()
    drops_blacklist: bool = False

    def export(self) -> dict[str, Any]:
        return asdict(self)

    @classmethod
    def parse(cls, option: Mapping[str, Any]) -> Request:
        needs = [Need(**{**need, "service": Service(**need["service"])}) for need in option.get("needs", ())]
        return cls(**{**option, "needs": needs})

    @cached_property
    def _by_rule(self) -> dict[tuple[str, ...], tuple[Need, str]]:
        return {key(need.rule(way)): (need, way) for need in reversed(self.needs) for way in need.directions}

    def find_need(self, rule: Rule) -> tuple[Need, str] | None:
        """Return the need that a rule is for, and its direction."""
        return self._by_rule.get(key(rule))

    def is_offered(self, rule: Rule) -> bool:
        return is_for_feature(rule) and (rule == BLACKLIST or self.find_need(rule) is not None)


class FeatureRules:
    def __init__(self, api: Api, request: Request) -> None:
        self._api, self._request = api, request

    def list_missing(self, offered: Sequence[Rule], rules: Sequence[Rule]) -> list[Rule]:
        """Return those to put before the cluster's C(rules). A firewall that is about to be enabled gets all it may need."""
        if not offered:
            return []
        is_on = int(self._options.get("enable") or 0) > 0
        if not self._request.options.get("enable", is_on):
            return []
        in_force = {key(rule) for rule in rules if rule.get("enable", True)}
        firewall = replace(self._firewall, rules=rules)
        missing = []
        for rule in offered:
            if rule == BLACKLIST:
                is_missing = any(backends.ignores_blacklist(firewall, node) for node in firewall.nodes)
            else:
                is_missing = self._closes_gap(firewall, rule) or not (is_on or key(rule) in in_force)
            if is_missing:
                missing.append(rule)
        return missing

    def _closes_gap(self, firewall: Firewall, rule: Rule) -> bool:
        found = self._request.find_need(rule)
        if found is None:
            return False
        need, direction = found
        with_rule = replace(firewall, rules=[rule, *firewall.rules])
        closed = set(gaps(firewall, need)) - set(gaps(with_rule, need))
        return any(gap.packet.direction == direction for gap in closed)

    @cached_property
    def _options(self) -> Mapping[str, Any]:
        options: Mapping[str, Any] = self._api.get(f"{lockout.CLUSTER}/options")
        return options

    @cached_property
    def _firewall(self) -> Firewall:
        """As the run leaves it, if it is enabled then."""
        firewall = lockout.read(self._api, True, "")
        for change in self._api.forecast.firewall if self._api.forecast else ():
            firewall = change(firewall)
        options = {**self._options, **self._request.options}
        nodes = [
            replace(node, nftables=node.nftables or node.name in self._request.nftables) for node in firewall.nodes
        ]
        policy, policy_out = options.get("policy_in") or "DROP", options.get("policy_out") or "ACCEPT"
        return replace(firewall, on=True, policy=policy, policy_out=policy_out, nodes=nodes)

    def is_still_needed(self, rule: Rule) -> bool:
        """Return whether the cluster has the feature of a rule, whatever the inventory says."""
        if key(rule) == key(BLACKLIST):
            return not self._request.drops_blacklist
        return key(rule) in self._needed

    @cached_property
    def _needed(self) -> set[tuple[str, ...]]:
        filters_output = self._firewall.policy_out != "ACCEPT"
        needed = set()
        for need in traffic.needs(self._read_features()):
            needed |= {key(need.rule(way)) for way in need.directions if way != "out" or filters_output}
        return needed

    def _read_features(self) -> traffic.Features:
        view = ClusterView(self._api)
        addresses = view.nodes.list_member_addresses()
        datacenter = read_after_batch(self._api, DatacenterOptions()) if self._api.forecast else {}
        nodes = self._firewall.nodes
        may_use_nftables = any(node.nftables for node in nodes) or len(nodes) < len(view.nodes.by_name)
        return replace(
            Dependents(self._api).read_features(),
            datacenter=next(iter(datacenter.values()), {}),
            backup_servers=list(_list_own_servers(view, addresses)),
            addresses=addresses,
            nftables=list(view.nodes.by_name) if may_use_nftables else [],
        )


def _list_own_servers(view: ClusterView, addresses: Sequence[str]) -> Iterator[str]:
    """Yield the backup servers that run on a node, and that the cluster has a storage on."""
    for storage in view.storages.by_name.values():
        server = str(storage.settings.get("server"))
        if storage.settings.get("type") == "pbs" and (
            server in addresses or server.partition(".")[0] in view.nodes.by_name
        ):
            yield server
