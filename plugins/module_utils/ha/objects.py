# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""HA: groups (PVE/API2/HA/Groups.pm, until 8.4), resources (PVE/API2/HA/Resources.pm), rules (PVE/API2/HA/Rules.pm, from 9.0).

From 9.0 on, the HA manager migrates groups to rules as soon as all nodes run that version (PVE/HA/Groups.pm). Until then, the
API refuses rules, and GET of the rules shows what the groups will become.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ..backups import failover
from ..backups.jobs import ReplicationJob
from ..core import awaited, identifiers
from ..core.effects import INTERRUPTS
from ..core.errors import ApiError
from ..core.findings import Finding, listed
from ..core.wait import Deadline
from ..definitions.changes import outcome, read_present
from ..definitions.kinds import BOOL, INT, SET, STR, Kind, split_list
from ..definitions.resource import Field, Item, Reference, Resource, Variant
from ..resources import recovery_holds, versions
from ..resources.cluster import Guest, Node
from ..resources.member_lists import NOTE, MemberList
from ..resources.relations.cluster_state import State
from ..view.cluster import ClusterView
from ..view.ha import find_pinned_guest
from . import affinity

_IN_ERROR = "Set its state to disabled, fix what keeps it from starting, then set it to started"
_ID: dict[str, Any] = {
    "pattern": r"[A-Za-z][A-Za-z0-9_-]+",
    "meaning": "at least two letters, digits, '-' or '_', starting with a letter",
}
_SID: dict[str, Any] = {"pattern": r"(?:vm|ct):[1-9][0-9]+", "meaning": "a guest such as vm:100 or ct:101"}
_COUNT: dict[str, Any] = {"default": 1, "limits": (0, 2**31)}
# The HA manager starts within ten seconds
_MANAGER_SECONDS = 90.0
# The first pve-manager that depends on pve-ha-manager 5.2.5
_AVOIDS_SINCE = (9, 2, 6)


def _read_nodes(value: Any) -> list[str] | None:
    """Priority 0 is the same as none."""
    return sorted({word.removesuffix(":0") for word in split_list(value)}) or None


def _escaped(found: re.Match[str]) -> str:
    return "".join(f"%{byte:02X}" for byte in found[0].encode())


# enabled is an old name
_STATE = Kind("state", lambda value: "started" if value == "enabled" else STR.read(value), str)
# Proxmox decodes the parameter as if it came from its file (PVE/HA/Rules.pm, decode_value): plain text would be damaged, or
# refused with "Wide character"
_COMMENT = Kind("comment of a rule", STR.read, lambda text: re.sub(r"[^\x20-\x24\x26-\x7e]", _escaped, text))
_NODES: dict[str, Any] = {
    "kind": Kind("nodes", _read_nodes, ",".join, {"type": "list", "elements": "str"}),
    "refers": Node,
    "pattern": rf"{identifiers.NODE.pattern}(?::\d+)?",
    "meaning": "a node with an optional priority (pve1:2)",
}


class _OfHa(Resource):
    runner = "ha.run.HaModule"

    def summary(self, change: Any) -> str:
        """The note of a change has the migrations that it causes (run.py)."""
        return "; ".join(filter(None, [self._describe(change), change.note]))

    def _describe(self, change: Any) -> str:
        return super().summary(change)


class _OnNodes(_OfHa):
    """What names nodes with priorities. HA needs them at once, so that a node that joins later is an error."""

    def references(self, item: Item) -> Iterator[Reference]:
        for one in super().references(item):
            yield replace(one, name=one.name.partition(":")[0]) if one.resource is Node else one

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        for finding in super().problems(api, changes):
            yield replace(finding, warning=False)


class HaGroup(_OnNodes):
    name = "HA group"
    plural = "HA groups"
    module = "ha_group"
    essentials = {"nodes": "nodes {}", "restricted": "no other nodes"}
    outlives = "its guests stay"
    description = ("Creates, changes and removes HA groups, which say on which nodes HA resources run.",)
    examples = """
- name: Prefer the nodes with fast disks
  baremetal.proxmox.ha_group:
    config:
      - {group: fast, nodes: ['pve1:2', pve2], restricted: true}
  run_once: true
"""

    path = "/cluster/ha/groups"
    reported = ("type",)
    key = Field("group", "Name of the group.", **_ID)
    fields = (
        Field(
            "nodes",
            "Nodes of the group, each as C(NODE) or C(NODE:PRIORITY). HA prefers the highest priority.",
            required=True,
            **_NODES,
        ),
        Field(
            "restricted",
            "Only run the HA resources on these nodes. They stop if none is available.",
            BOOL,
            default=False,
        ),
        Field("nofailback", "Do not move guests back when a node with a higher priority returns.", BOOL, default=False),
        Field("comment", "Comment.", narrow=True),
    )
    until = (9, 0)
    instead = "ha_rule"

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        removed = {change.key: change for change in changes if change.action == "delete"}
        for group, change in removed.items():
            for sid in ClusterView(api).ha.list_group(group):
                awaits = (f"ha_resource {sid}: group", *awaited.guest(sid.partition(":")[2], "vmid"))
                yield change.finding("", f"cannot be deleted: used by HA resource '{sid}'", pending=True, awaits=awaits)
        for change in changes:
            if change.action != "delete" and {*change.to_set, *change.to_unset} != {"comment"}:
                yield from recovery_holds.check_ha_change(api, change, partial(self._has_member, api, change.key))

    @staticmethod
    def _has_member(api: Any, group: str, sid: str, _node: str) -> bool:
        return sid in ClusterView(api).ha.list_group(group)

    def postponed(self, api: Any, items: Sequence[Any]) -> Mapping[str, str]:
        return recovery_holds.settings(self, api, items)


class HaResource(_OfHa):
    name = "HA resource"
    plural = "HA resources"
    module = "ha_resource"
    awaited = True
    variable = "pve_ha_guests"
    essentials = {"state": "HA keeps the guest {}"}
    outlives = "the guest itself stays, without HA"
    state_variable = "pve_ha_state"
    # gathered together with its rules
    part = "ha"
    description = ("Adds guests to HA, changes their settings, and removes them from HA.",)
    notes = (
        "Removing an HA resource does not stop the guest, but HA no longer restarts it on another node. Proxmox VE 9 also"
        " removes it from all HA rules.",
        "The module warns if a node on which HA may recover a guest lacks its disks, replicas or devices.",
    )
    examples = """
- name: Let HA manage a database and a container
  baremetal.proxmox.ha_resource:
    config:
      - {sid: 'vm:110', state: started, max_restart: 3, max_relocate: 2, comment: Database}
      - {sid: 'ct:120'}
  run_once: true
"""

    path = "/cluster/ha/resources"
    reported = ("type", "errors")
    key = Field("sid", "Guest, as V(vm:VMID) or V(ct:VMID).", refers=Guest, **_SID)
    fields = (
        Field(
            "state",
            "Requested state. V(stopped) still recovers the guest if its node fails, whereas V(disabled) does not. With"
            " V(ignored), HA does not manage the guest. V(enabled) is an old name for V(started). V(absent) takes the guest out"
            " of HA and keeps the guest itself. V(present) is the same as omitting this option.",
            _STATE,
            default="started",
            choices=["started", "stopped", "enabled", "disabled", "ignored"],
        ),
        Field("group", "HA group.", refers=HaGroup, until=(9, 0), instead="ha_rule"),
        Field(
            "failback",
            "Move the guest back when a node with a higher priority returns.",
            BOOL,
            default=True,
            since=(9, 0),
            instead="nofailback of ha_group",
        ),
        Field("auto-rebalance", "Let HA migrate the guest to balance the load.", BOOL, default=True, since=(9, 2)),
        Field("max_restart", "Maximum number of attempts to start the guest on a node.", INT, **_COUNT),
        Field("max_relocate", "Maximum number of other nodes to try if the guest does not start.", INT, **_COUNT),
        Field("comment", "Comment.", narrow=True),
    )

    def postponed(self, api: Any, items: Sequence[Any]) -> Mapping[str, str]:
        return recovery_holds.ha_resources(api, items) | recovery_holds.settings(self, api, items)

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if change.to_set.get("state") in ("stopped", "disabled"):
            yield INTERRUPTS

    def references(self, item: Item) -> Iterator[Reference]:
        yield from super().references(item)
        if "sid" in item:
            yield Reference("sid", Guest, item["sid"].partition(":")[2])

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        created = [change for change in changes if change.action == "create"]
        view = ClusterView(api)
        for change in created:
            guest = view.guests.by_vmid.get(change.key.partition(":")[2])
            if guest and guest.sid != change.key:
                yield change.finding("sid", f"the guest is {guest.sid}")
        for change in changes:
            yield from recovery_holds.check_ha_change(api, change, partial(self._may_move, api, change))
            # check_service_state in PVE/API2/HA/Resources.pm. An earlier task may still rebuild the guest.
            if change.action == "update" and change.to_set.get("state") != "disabled":
                guest = view.guests.by_vmid.get(change.key.partition(":")[2])
                if guest and guest.ha_state == "error":
                    problem = "the guest is in error state, in which Proxmox refuses this change"
                    yield replace(
                        change.finding("", problem, _IN_ERROR), pending=True, awaits=awaited.guest(guest.vmid, "vmid")
                    )

    @staticmethod
    def _may_move(api: Any, change: Any, sid: str, _node: str) -> bool:
        if sid != change.key or change.action == "delete":
            return False
        before, after = (change.present.values if change.present else {}), change.to_set
        if change.action == "create" or "group" in after:
            return True
        if any(after.get(name) or name in change.to_unset for name in ("failback", "auto-rebalance")):
            return True
        starts = after.get("state") == "started" or ("state" in change.to_unset and before.get("state") != "started")
        return starts and ClusterView(api).ha.rebalances_on_start

    def cautions(self, state: State, places: Mapping[str, str]) -> Iterable[Finding]:
        for sid, place in places.items():
            resource = state.items(HaResource)[sid]
            if resource.get("state") in ("disabled", "ignored"):
                continue
            allowed = failover.allowed_nodes(state.nodes(), resource, state.items(HaRule), state.items(HaGroup))
            if state.pins_guests and not failover.has_located_rule(sid, state.items(HaRule)):
                allowed = set()
            has_pin = sid in map(find_pinned_guest, [*state.items(HaRule), resource.get("group", "")])
            jobs = state.items(ReplicationJob)
            for finding in failover.of_ha_guest(state, sid, allowed, jobs, is_pinned_by_user=not has_pin):
                yield finding.inside(place)

    def explain(self, item: Item, reason: str) -> str | None:
        if "in error state" in reason:
            return f"{_IN_ERROR}."
        return None


class HaRule(_OnNodes):
    name = "HA rule"
    plural = "HA rules"
    module = "ha_rule"
    essentials = None
    outlives = "its guests stay"
    description = (
        "Creates, changes and removes HA rules, which say on which nodes HA resources run, and whether they run together.",
        "All rules are checked together before anything is changed. Rules that contradict each other are refused.",
    )
    notes = (
        "On an upgraded cluster, Proxmox migrates HA groups to rules named C(ha-group-GROUP) as soon as all nodes run Proxmox VE"
        " 9. Until then, it does not accept rules.",
        NOTE.format("resources"),
    )
    examples = """
- name: Keep two databases apart, on nodes with fast disks
  baremetal.proxmox.ha_rule:
    config:
      - {rule: databases, type: resource-affinity, affinity: negative, resources: ['vm:110', 'vm:111']}
      - {rule: fast, type: node-affinity, resources: ['vm:110', 'vm:111'], nodes: [pve1, pve2], strict: true}
  run_once: true
"""

    path = "/cluster/ha/rules"
    reported = ("order", "errors")
    member_lists = (MemberList("resources", ["ha_resource"], may_be_empty=False),)
    key = Field("rule", "Name of the rule.", **_ID)
    discriminator = Field(
        "type",
        "Type of the rule. V(node-affinity) selects nodes for HA resources, V(resource-affinity) keeps them together or apart."
        " Required to create a rule.",
        choices=["node-affinity", "resource-affinity"],
    )
    variants = {
        "node-affinity": Variant(
            required="resources nodes", optional="affinity strict disable comment", defaults={"affinity": "positive"}
        ),
        "resource-affinity": Variant(required="resources affinity", optional="disable comment"),
    }
    fields = (
        Field("resources", "HA resources, as V(vm:VMID) or V(ct:VMID).", SET, HaResource),
        Field("nodes", "Nodes, each as C(NODE) or C(NODE:PRIORITY). HA prefers the highest priority.", **_NODES),
        Field(
            "strict",
            "Only run the HA resources where the rule says. They stop if no such node is available.",
            BOOL,
            default=False,
        ),
        Field(
            "affinity",
            [
                "For V(resource-affinity), V(positive) keeps the HA resources on the same node, V(negative) on different nodes.",
                "For V(node-affinity), V(negative) keeps them off O(config[].nodes), which then have no priorities. That requires"
                " Proxmox VE 9.2.6 or later on all nodes.",
            ],
            choices=["positive", "negative"],
        ),
        Field("disable", "Disable the rule.", BOOL, default=False, flag=True),
        Field("comment", "Comment.", _COMMENT, room=4096),
    )
    since = (9, 0)
    instead = "ha_group"

    def _describe(self, change: Any) -> str:
        if change.action != "create":
            return ""
        rule = outcome(self, change)[1]
        is_negative, guests = rule.get("affinity") == "negative", listed(rule["resources"])
        if nodes := rule.get("nodes"):
            how = ", or else stopped" if rule.get("strict") else " if possible"
            text = f"keeps {guests} {'off' if is_negative else 'on'} {listed(nodes)}{how}"
        else:
            text = f"keeps {guests} on {'different nodes' if is_negative else 'the same node'}"
        return f"{text}, but is disabled" if rule.get("disable") else text

    def prepare(self, values: Item, present: Item | None) -> Item:
        """Older releases refuse the default affinity of a node affinity rule."""
        if values.get("affinity") == "positive" and {**(present or {}), **values}.get("nodes"):
            values["affinity"] = None
        return super().prepare(values, present)

    def check(self, item: Item) -> Iterable[Finding]:
        if item.get("affinity") == "negative" and any(":" in node for node in item.get("nodes") or ()):
            yield Finding("nodes", "nodes that are avoided have no priorities")
        if item["type"] == "resource-affinity" and len(item.get("resources") or ()) < 2:
            yield Finding("resources", "at least two required for type resource-affinity")
        names = [node.partition(":")[0] for node in item.get("nodes") or ()]
        if repeated := sorted({name for name in names if names.count(name) > 1}):
            yield Finding("nodes", f"listed twice: {listed(repeated)}")

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        """Also what Proxmox would refuse halfway: it only compares a rule with those that exist at that time."""
        written = {change.key: change for change in changes if change.action != "delete"}
        if not written:
            return
        if groups := self._groups(api):
            hint = "Proxmox migrates them as soon as all nodes run Proxmox VE 9"
            yield Finding("config", f"HA groups not migrated to rules yet: {listed(groups)}", hint, pending=True)
        yield from super().problems(api, changes)
        for change in written.values():
            if change.label == "node-affinity" and change.to_set.get("affinity") == "negative":
                yield from versions.on_all_nodes(api, change, "affinity", "negative node affinity", _AVOIDS_SINCE)
        for change in written.values():
            rule = affinity.rule(outcome(self, change)[1])
            if rule and {*change.to_set, *change.to_unset} != {"comment"}:
                yield from recovery_holds.check_ha_change(api, change, rule.may_lead)
        present = read_present(self, self.rows(api))
        unchanged = set(present) - {change.key for change in changes}
        items = [
            *(present[key].config(self) for key in unchanged if not present[key].unknown),
            *(outcome(self, one)[1] for one in written.values()),
        ]
        rules = [one for one in map(affinity.rule, items) if one]
        for name, problem in dict.fromkeys(affinity.conflicts(rules)):
            if name in written:
                yield written[name].finding("", problem)
        for name, problem in affinity.too_few_nodes(rules, Node().names(api) | api.expected(Node)):
            if name in written:
                # more nodes may join before the rule is created
                yield written[name].finding("", problem, pending=True)

    @staticmethod
    def _groups(api: Any) -> list[str]:
        """After their migration, Proxmox answers with an error."""
        try:
            return sorted(str(row["group"]) for row in api.get(HaGroup.path))
        except ApiError:
            return []

    def arrange(self, changes: Sequence[Any], present: Mapping[str, Any]) -> Sequence[Any]:
        """Proxmox checks the rules at each step, so a rule has to release an HA resource before another one takes it."""
        changed = {change.key for change in changes}
        steps = [(change.key, *map(affinity.rule, outcome(self, change))) for change in changes]
        for key in set(present) - changed:
            rule = affinity.rule(present[key].config(self))
            steps.append((key, rule, rule))
        order = affinity.arranged(steps)
        return [changes[number] for number in order if number < len(changes)]

    def ready(self, api: Any, changes: Sequence[Any]) -> None:
        """Proxmox counts the nodes that its HA manager has seen: none before it got its first HA resource."""
        after = [outcome(self, change)[1] for change in changes]
        needed = max((rule.nodes_needed for rule in map(affinity.rule, after) if rule), default=0)

        def probe() -> tuple[bool, Any]:
            seen = ClusterView(api).ha.status.nodes
            return len(seen) >= needed, listed(sorted(seen)) or "none"

        if needed:
            Deadline(_MANAGER_SECONDS).until("the HA manager (pve-ha-crm) to see the nodes", probe, interval=1.0)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        super().update(api, change, {"type": change.label, **form})
