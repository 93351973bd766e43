# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The resources and rules of HA, and what its manager has noted (PVE/HA/Manager.pm)."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from functools import cached_property, partial

from ..core.errors import ApiError
from ..definitions.kinds import split_list
from ..guest_config.values import get_switch, get_table, get_text
from .answers import Answers, Row
from .datacenter import Datacenter
from .nodes import Nodes

MOVING = ("migrate", "relocate", "request_start_balance")
UNSETTLED = (*MOVING, "request_start", "request_stop")
# Ours, for a resource that the manager has yet to see
QUEUED = "queued"
HA_RESOURCES = "/cluster/ha/resources"
# The rule or group that keeps one guest on the nodes that suit it (ha/pins.py). An upgrade prefixes a group.
_PIN = re.compile(r"(?:ha-group-)?auto-pin-(vm|ct)-(\d+)")


def name_pin(sid: str) -> str:
    return f"auto-pin-{sid.replace(':', '-')}"


def find_pinned_guest(name: str) -> str:
    """Return the HA resource that an automatic pin is for, or nothing for another rule or group."""
    if match := _PIN.fullmatch(name):
        return f"{match[1]}:{match[2]}"
    return ""


@dataclass(frozen=True)
class HaService:
    """C(home): the node that it has left for a maintenance. C(uid) is new with each order. C(runs): the LRM has started it."""

    node: str = ""
    state: str = ""
    target: str = ""
    home: str = ""
    uid: str = ""
    runs: bool = False

    @classmethod
    def from_row(cls, row: Row) -> HaService:
        node, state, target, home, uid = map(
            partial(get_text, row), ("node", "state", "target", "maintenance_node", "uid")
        )
        return cls(node, state, target, home, uid, bool(row.get("running")))


@dataclass(frozen=True)
class HaStatus:
    """C(nodes): their states. C(in_maintenance) includes the nodes that are about to be. All is empty before an election."""

    nodes: dict[str, object] = field(default_factory=dict)
    services: dict[str, HaService] = field(default_factory=dict)
    in_maintenance: set[str] = field(default_factory=set)
    is_disarmed: bool = False
    has_manager: bool = False

    @classmethod
    def from_row(cls, row: Row) -> HaStatus:
        status = cls(get_table(row, "node_status"), {}, set(), bool(row.get("disarm")), bool(row.get("master_node")))
        services, requests = get_table(row, "service_status"), get_table(row, "node_request")
        for sid in sorted(services):
            status.services[sid] = HaService.from_row(get_table(services, sid))
        for node in status.nodes | requests:
            if status.nodes.get(node) == "maintenance" or get_table(requests, node).get("maintenance"):
                status.in_maintenance.add(node)
        return status


@dataclass(frozen=True)
class Rule:
    """C(nodes): their priorities; empty for a rule between guests."""

    title: str
    guests: frozenset[str]
    nodes: Mapping[str, int]
    strict: bool
    negative: bool
    name: str = ""

    @property
    def is_pin(self) -> bool:
        return bool(find_pinned_guest(self.name))

    @classmethod
    def read(cls, title: str, row: Row) -> Rule:
        nodes = {}
        for word in split_list(get_text(row, "nodes")):
            node, _colon, priority = word.partition(":")
            nodes[node] = int(priority or 0)
        guests = frozenset(split_list(get_text(row, "resources")))
        name = get_text(row, "rule") or get_text(row, "group")
        return cls(title, guests, nodes, bool(get_switch(row, "strict")), row.get("affinity") == "negative", name)

    def best(self, online: Collection[str]) -> set[str]:
        ranks = {node: self.nodes.get(node, 0) for node in online if (node in self.nodes) != self.negative}
        if ranks:
            return {node for node, rank in ranks.items() if rank == max(ranks.values())}
        if self.strict:
            return set()
        return set(online)


class Ha:
    def __init__(self, answers: Answers, nodes: Nodes, datacenter: Datacenter) -> None:
        self._answers = answers
        self._nodes = nodes
        self._datacenter = datacenter

    @cached_property
    def resources(self) -> dict[str, Row]:
        return self._answers.read_table(HA_RESOURCES, "sid")

    @cached_property
    def groups(self) -> dict[str, Row]:
        """Until all nodes have Proxmox VE 9, if any resource has one."""
        if any(row.get("group") for row in self.resources.values()):
            return self._answers.read_table("/cluster/ha/groups", "group")
        return {}

    @cached_property
    def rules(self) -> list[Rule]:
        """Those in force, or the groups in their place. The manager drops rules with errors."""
        rules = []
        for name, group in self.groups.items():
            row = {**group, "resources": ",".join(self.list_group(name)), "strict": group.get("restricted")}
            rules.append(Rule.read(f"the HA group {name}", row))
        if rules or self._answers.api.client.version[0] < 9:
            return rules
        for name, rule in self._answers.read_table("/cluster/ha/rules", "rule").items():
            is_known = rule["type"] in ("node-affinity", "resource-affinity")
            if is_known and not rule.get("errors") and not get_switch(rule, "disable"):
                rules.append(Rule.read(f"the HA rule {name}", rule))
        return rules

    @cached_property
    def status(self) -> HaStatus:
        return HaStatus.from_row(
            get_table(self._answers.read_row("/cluster/ha/status/manager_status"), "manager_status")
        )

    def find_status(self) -> HaStatus | None:
        """Return None for a token without Sys.Audit, which one that manages guests does not need."""
        try:
            return self.status
        except ApiError as error:
            if error.status != 403:
                raise
        return None

    @property
    def rebalances_on_start(self) -> bool:
        """Whether HA migrates a guest before it starts it, whatever its failback."""
        return bool(get_switch(self._datacenter.read_option("crs"), "ha-rebalance-on-start"))

    def list_group(self, group: str) -> list[str]:
        return [sid for sid, row in self.resources.items() if row.get("group") == group]

    def get_group(self, sid: str) -> Row:
        return self.groups.get(get_text(self.resources.get(sid, {}), "group"), {})

    def get_requested_state(self, sid: str) -> str:
        """Return what HA is to do with a guest, or nothing if it is no HA resource."""
        if sid not in self.resources:
            return ""
        return get_text(self.resources[sid], "state").replace("enabled", "started") or "started"

    def list_kept_together(self, sid: str) -> set[str]:
        """Return a guest and those that rules keep with it. They share their other rules."""
        found = [sid]
        for current in found:
            for rule in self.rules:
                if current in rule.guests and not (rule.nodes or rule.negative):
                    found += rule.guests.difference(found)
        return set(found)

    def find_pin(self, sid: str) -> Rule | None:
        """Return the automatic pin of a guest, or that of a guest with which it is kept together."""
        try:
            if sid not in self.resources:
                return None
            bundle = self.list_kept_together(sid)
        except ApiError as error:
            # a token that migrates guests needs no Sys.Audit
            if error.status != 403:
                raise
            return None
        for rule in self.rules:
            if rule.is_pin and rule.guests & bundle:
                return rule
        return None

    def find_recalling_group(self, sid: str, node: str) -> str:
        """Return the title of the HA group by which the manager would at once move a running guest on from a node.

        Proxmox VE 8 accepts such a migration (select_service_node in PVE/HA/Manager.pm).
        """
        try:
            group = self.get_group(sid)
        except ApiError as error:
            if error.status != 403:
                raise
            return ""
        if not group or self.get_requested_state(sid) != "started":
            return ""
        has_failback = not get_switch(group, "nofailback")
        available = set(self._nodes.online) - self.status.in_maintenance
        for rule in self.rules:
            if sid in rule.guests and not rule.is_pin and node not in rule.best(available if has_failback else [node]):
                return rule.title
        return ""

    def find_forbidding_rule(self, sid: str, node: str) -> str:
        """Return the title of the strict rule by which HA would move a guest away from a node. A pin follows its guest."""
        if self.get_requested_state(sid) in ("started", "stopped"):
            for rule in self.rules:
                if rule.nodes and sid in rule.guests and not rule.is_pin and not rule.best([node]):
                    return rule.title
        return ""
