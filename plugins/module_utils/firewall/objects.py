# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Aliases, IP sets and security groups of the firewall: PVE/API2/Firewall/{Aliases,IPSet,Groups,Rules}.pm of pve-firewall.

The API is the same in Proxmox VE 8.4 and 9.2. It removes what is in use without a word, and ignores the rules that name it from
then on. Here, that is refused.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ..core import awaited
from ..core.effects import INTERRUPTS
from ..core.errors import ApiError, ConnectionLost, ProxmoxError
from ..core.findings import Finding, expected, listed
from ..core.parsers import read_address
from ..definitions.kinds import STR, Kind
from ..definitions.resource import Field, Item, Reference, Resource, Variant
from ..resources.member_lists import WHOLE_NOTE, MemberList
from ..sdn.objects import Vnet
from ..view.cluster import ClusterView
from . import existing, icmp, members, reorder, rules
from .lockout import CLUSTER, FirewallResource, rules_of
from .reachability import Firewall
from .reorder import steps
from .rules import LOWER, LOWER_MEANING, NAME, RULES, Rule
from .run import WithLists

LOCKOUT_NOTE = (
    "Changes that would lock out the run itself are refused while the firewall is enabled. See O(allow_lockout)."
)
ORDER_NOTE = (
    "Proxmox changes one rule per API call, and the firewall may load any state in between. Rules that accept are therefore added"
    " first and removed last, and rules that block are enabled when all rules are in place."
)
# What parse_alias in PVE/Firewall.pm cannot split becomes an alias without name and address
NAMELESS = "a line that Proxmox cannot read, because it does not have exactly one blank between name and address"


class Moved(ProxmoxError):
    """Somebody else has changed the list of rules in the meantime."""

    transient = True


def write_rules(api: Any, path: str, goal: Sequence[Rule]) -> None:
    """Changes a list of rules step by step; before each call, the list has to be the expected one."""
    written = partial(existing.as_written, inside_group=path.startswith(SecurityGroup.path))
    for step in steps(written(rules_of(api.get(path))), written(goal)):
        rows = api.get(path)
        if tuple(written(rules_of(rows))) != step.before:
            raise Moved("The firewall rules were changed by someone else at the same time.", hint="Run this again.")
        digest = {"digest": rows[0]["digest"]} if rows else {}
        values = {name.replace("_", "-"): value for name, value in step.values.items() if value is not None}
        if step.action == "create":
            api.post(path, **{**values, "enable": int(values.get("enable", True))})
        elif step.action == "move":
            api.put(f"{path}/{step.position}", moveto=step.to, **digest)
        elif step.action == "delete":
            api.delete(f"{path}/{step.position}", **digest)
        else:
            unset = sorted(name.replace("_", "-") for name, value in step.values.items() if value is None)
            enable = {"enable": int(values.pop("enable"))} if "enable" in values else {}
            api.put(f"{path}/{step.position}", **values, **enable, **({"delete": unset} if unset else {}), **digest)


# -- what rules and IP sets name


def references(items: Iterable[Rule], option: str = "") -> Iterator[Reference]:
    """What the rules in an option name."""
    resources = {"alias": Alias, "ipset": IpSet, "group": SecurityGroup}
    for index, rule in enumerate(items):
        for setting, kind, name in rules.references(rule):
            yield Reference(f"{option}[{index}].{setting}", resources[kind], name)


def uses(api: Any) -> dict[tuple[type[Resource], str], list[str]]:
    """Where the rules and IP sets of the cluster, its nodes and its guests name an alias, an IP set or a security group."""
    found: dict[tuple[type[Resource], str], list[str]] = {}

    def note(path: str, owner: str) -> None:
        for number, rule in enumerate(rules_of(api.get(path))):
            for one in references([rule]):
                found.setdefault((one.resource, one.name), []).append(f"rule {number} of {owner}")

    note(f"{CLUSTER}/rules", "the cluster")
    for row in api.get(SecurityGroup.path):
        note(f"{SecurityGroup.path}/{row['group']}", f"security group {row['group']}")
    for row in IpSet().rows(api):
        for one in IpSet().references(row):
            found.setdefault((one.resource, one.name), []).append(f"IP set {row['name']}")
    view = ClusterView(api)
    for node in view.nodes.by_name:
        try:
            note(f"/nodes/{node}/firewall/rules", f"node {node}")
        except (ApiError, ConnectionLost):
            # it is offline
            continue
    for guest in view.guests.by_vmid.values():
        for place, kind, name in _of_guest(api, f"{guest.path}/firewall"):
            found.setdefault((kind, name), []).append(f"{place} of {guest.kind.noun} {guest.vmid}")
    return found


def _list_holders(place: str) -> tuple[str, ...]:
    """Return the changes that may end the use in one of the places of C(uses)."""
    kind, _space, name = place.rpartition(" of ")[2].rpartition(" ")
    modules = {"the": "firewall_rule", "security group": f"firewall_group {name}", "IP set": f"firewall_ipset {name}"}
    if kind in modules:
        return (modules[kind],)
    if kind == "node":
        return ("firewall_node_rule",)
    return f"guest_firewall {name}", *awaited.guest(name, "vmid")


def _of_guest(api: Any, path: str) -> Iterator[tuple[str, type[Resource], str]]:
    """What a guest names of the cluster. Its own aliases and IP sets hide those with the same name."""
    ipsets = [row["name"] for row in api.get(f"{path}/ipset")]
    named = [
        (f"rule {number}", rule[one.option.rpartition(".")[2]], one)
        for number, rule in enumerate(rules_of(api.get(f"{path}/rules")))
        for one in references([rule])
    ]
    for name in ipsets:
        for member in members.usable(api.get(f"{path}/ipset/{name}")):
            named += [(f"IP set {name}", member["cidr"], one) for one in IpSet().references({"members": [member]})]
    aliases = [str(row.get("name")).lower() for row in api.get(f"{path}/aliases")] if named else []
    own: dict[type[Resource], Sequence[str]] = {Alias: aliases, IpSet: ipsets}
    for place, text, one in named:
        if "dc/" in text or one.name not in own.get(one.resource, ()):
            yield place, one.resource, one.name


class _Named(FirewallResource):
    """What rules refer to: not removed as long as one does."""

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[str]]:
        return {name: at for (kind, name), at in uses(api).items() if isinstance(self, kind) and name in identities}

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        removed = {change.key: change for change in changes if change.action == "delete" and change.wanted}
        for name, places in self.users(api, list(removed)).items() if removed else ():
            problem = f"cannot be deleted: used by {listed(places[:3])}"
            yield removed[name].finding("", problem, pending=True, awaits=_list_holders(places[0]))
        yield from super().problems(api, changes)


class _Collection(_Named):
    """A name with a list of entries. A POST with the same name as C(rename) changes the comment."""

    reported = ("answers",)

    def unknown(self, row: Mapping[str, Any], variant: Variant) -> Iterable[tuple[str, str]]:
        return [*super().unknown(row, variant), *existing.unknown(row.get("answers", {}))]

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        comment = {"comment": form["comment"]} if "comment" in form else {}
        api.post(self.path, **{self.key.name: change.key, **comment})
        self.fill(api, change)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if "comment" in {*change.to_set, *change.to_unset}:
            api.post(self.path, **{self.key.name: change.key, "rename": change.key, "comment": form.get("comment", "")})
        self.fill(api, change)

    def fill(self, api: Any, change: Any) -> None:
        """Writes the entries, if they change."""
        raise NotImplementedError


# -- aliases


def _read_address(value: Any) -> str:
    """As parse_ip_or_cidr in PVE/Firewall.pm: a single address has no prefix length."""
    try:
        text = read_address(value).lower()
        network = ipaddress.ip_network(text, strict=False)
    except ValueError:
        raise expected("an address or a network such as 10.0.0.0/24", value) from None
    return text.partition("/")[0] if network.num_addresses == 1 else text


class Alias(_Named):
    name = "firewall alias"
    plural = "firewall aliases"
    module = "firewall_alias"
    only_settings = True
    variable = "pve_firewall_aliases"
    essentials = {"cidr": "stands for {}"}
    description = ("Creates, changes and removes aliases: names for addresses and networks in firewall rules.",)
    notes = (
        "The alias V(local_network) replaces the network that Proxmox detects for each node, and whose hosts can always reach the"
        " nodes.",
        "An alias that a firewall rule or an IP set uses is not removed.",
        LOCKOUT_NOTE,
    )
    examples = """
- name: Name the networks
  baremetal.proxmox.firewall_alias:
    config:
      - {name: ceph, cidr: 10.10.20.0/24, comment: Storage}
      - {name: monitoring, cidr: 192.0.2.5}
"""

    path = f"{CLUSTER}/aliases"
    reported = ("ipversion",)
    key = Field(
        "name",
        "Name of the alias. Names are case-insensitive.",
        Kind("name", lambda value: STR.read(value).strip().lower(), str),
        pattern=rf"(?=.{{2,64}}$){NAME}",
        meaning="a name of letters, digits, '-' and '_', starting with a letter (2 to 64 characters)",
    )
    fields = (
        Field(
            "cidr", "Address or network.", Kind("address or network", _read_address, str), required=True, resend=True
        ),
        Field("comment", "Comment.", resend=True),
    )

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return [{**row, "name": str(row["name"]).lower()} for row in api.get(self.path) if "name" in row]

    def unreadable(self, api: Any) -> Iterable[str]:
        return [NAMELESS] if any("name" not in row for row in api.get(self.path)) else []

    def names(self, api: Any) -> set[str]:
        return {"local_network", *(row["name"] for row in self.rows(api))}

    def always(self, name: str) -> bool:
        return name == "local_network"

    def unset(self, names: Sequence[str]) -> dict[str, Any]:
        return dict.fromkeys(names, "")

    def after(self, api: Any, firewall: Firewall, changes: Sequence[Any]) -> Firewall:
        aliases = dict(firewall.aliases)
        for change in changes:
            if change.action == "delete":
                aliases.pop(change.key, None)
            elif "cidr" in change.to_set:
                aliases[change.key] = change.to_set["cidr"]
        return replace(firewall, aliases=aliases)


# -- IP sets

_MEMBERS = MemberList("members", key="cidr")


class IpSet(_Collection):
    name = "IP set"
    plural = "IP sets of the firewall"
    module = "firewall_ipset"
    only_settings = True
    variable = "pve_firewall_ipsets"
    essentials = {"members": ("members: {}", "no members")}
    description = ("Creates, changes and removes IP sets: lists of addresses for firewall rules.",)
    notes = (
        "Members of the IP set V(management) can reach the API, SSH on port 22, the consoles and live migration on every node."
        " Members of V(blacklist) cannot reach anything.",
        "New members are added before others are removed.",
        "An IP set that a firewall rule uses is not removed.",
        WHOLE_NOTE.format("members"),
        LOCKOUT_NOTE,
    )
    examples = """
- name: Give the office access to the nodes
  baremetal.proxmox.firewall_ipset:
    config:
      - name: management
        comment: Office
        members:
          - {cidr: 198.51.100.0/24}
          - {cidr: 198.51.100.66, nomatch: true, comment: Printer}
"""

    path = f"{CLUSTER}/ipset"
    key = Field(
        "name",
        "Name of the IP set, in lower case.",
        pattern=rf"(?=.{{2,64}}$){LOWER}",
        meaning=f"{LOWER_MEANING} (2 to 64 characters)",
    )
    fields = (
        Field("comment", "Comment."),
        Field(
            "members",
            "Members of the IP set, each with a C(cidr), and optionally C(nomatch) and a C(comment).",
            # each member is a call of its own
            Kind(
                "members",
                members.read_members,
                lambda _entries: "",
                {"type": "list", "elements": "dict", "options": members.SPEC},
            ),
        ),
    )

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        return {Alias}

    def references(self, item: Item) -> Iterator[Reference]:
        for entry in item.get("members") or ():
            reference = rules.address_reference(str(entry["cidr"]))
            if reference and reference[0] == "alias":
                yield Reference(f"members[{entry['cidr']}]", Alias, reference[1])

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        for row in api.get(self.path):
            if identity in (None, row["name"]):
                found = api.get(f"{self.path}/{row['name']}")
                yield {**row, "members": members.usable(found), "answers": {"members": found}}

    def named_anew(self, change: Any) -> Item:
        known = {entry["cidr"] for entry in change.present.values.get("members", ())} if change.present else set()
        return {"members": [entry for entry in change.to_set.get("members") or () if entry["cidr"] not in known]}

    def names(self, api: Any) -> set[str]:
        return super().names(api) | {"management"}

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        # Proxmox's own rules let the members of this set reach the nodes
        if _MEMBERS.list_leaving(change) or (change.action == "delete" and change.key == "management"):
            yield INTERRUPTS

    def always(self, name: str) -> bool:
        return name == "management"

    def fill(self, api: Any, change: Any) -> None:
        if "members" not in {*change.to_set, *change.to_unset}:
            return
        path = self.address(change.key)
        members.write_members(api, path, api.get(path) if change.present else (), change.to_set.get("members") or ())

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.delete(self.address(change.key), force=True)

    def after(self, api: Any, firewall: Firewall, changes: Sequence[Any]) -> Firewall:
        ipsets = dict(firewall.ipsets)
        for change in changes:
            if change.action == "delete":
                ipsets.pop(change.key, None)
            elif "members" in {*change.to_set, *change.to_unset}:
                ipsets[change.key] = change.to_set.get("members") or []
        return replace(firewall, ipsets=ipsets)


# -- security groups


class SecurityGroup(_Collection, WithLists):
    name = "security group"
    plural = "security groups of the firewall"
    module = "firewall_group"
    only_settings = True
    variable = "pve_firewall_groups"
    essentials = {"rules": ("rules: {}", "no rules")}
    description = ("Creates, changes and removes security groups: lists of rules that other firewall rules can apply.",)
    notes = (
        ORDER_NOTE,
        "With O(state=merged), existing rules that are not valid stay, because they cannot be listed.",
        "A security group that a firewall rule uses is not removed.",
        LOCKOUT_NOTE,
    )
    examples = """
- name: Define what the monitoring server can reach
  baremetal.proxmox.firewall_group:
    config:
      - group: monitoring
        rules:
          - {type: in, action: ACCEPT, proto: tcp, dport: '9100,9221', source: monitoring}
          - {type: in, action: ACCEPT, macro: Ping, source: monitoring}
"""

    path = f"{CLUSTER}/groups"
    key = Field(
        "group",
        "Name of the security group, in lower case, at most 18 characters.",
        pattern=rf"(?=.{{2,18}}$){LOWER}",
        meaning=f"{LOWER_MEANING}, at most 18 characters and at least two",
    )
    fields = (
        Field("comment", "Comment."),
        Field("rules", "All rules of the security group, in the order of evaluation.", RULES),
    )

    def __init__(self) -> None:
        self._answers: dict[str, Sequence[Mapping[str, Any]]] = {}

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        """Rules can name the IP sets that come with a VNet, such as C(+sdn/office-all)."""
        return {Alias, IpSet, Vnet}

    def references(self, item: Item) -> Iterator[Reference]:
        return references(item.get("rules") or (), "rules")

    def check(self, item: Item) -> Iterable[Finding]:
        now = rules_of(self._answers.get(item["group"], ()))
        return existing.check_added(item.get("rules") or (), now, inside_group=True)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            before = change.present.values.get("rules", ()) if change.present else ()
            yield from icmp.problems(api, change, "rules", existing.added(change.to_set.get("rules") or (), before))

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        def completed(item: Any) -> Any:
            if not item.values.get("rules"):
                return item
            rows = self._answers.get(item.key, ())
            if self.state == "merged":
                goal = existing.with_faulty(rows, item.values["rules"], inside_group=True)
            else:
                goal = reorder.exactly(rules_of(rows), item.values["rules"])
            return replace(item, values={**item.values, "rules": goal})

        return list(map(completed, items))

    def named_anew(self, change: Any) -> Item:
        now = change.present.values.get("rules", ()) if change.present else ()
        return {"rules": existing.added(change.to_set.get("rules") or (), now)}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        for row in api.get(self.path):
            if identity in (None, row["group"]):
                found = api.get(f"{self.path}/{row['group']}")
                self._answers[row["group"]] = found
                digest = found[0]["digest"] if found else row["digest"]
                yield {**row, "rules": rules_of(found), "digest": digest, "answers": {"rules": found}}

    def fill(self, api: Any, change: Any) -> None:
        if "rules" in {*change.to_set, *change.to_unset}:
            write_rules(api, self.address(change.key), change.to_set.get("rules") or [])

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        write_rules(api, self.address(change.key), [])
        api.delete(self.address(change.key))

    def after(self, api: Any, firewall: Firewall, changes: Sequence[Any]) -> Firewall:
        groups = dict(firewall.groups)
        for change in changes:
            if "rules" in {*change.to_set, *change.to_unset}:
                groups[change.key] = change.to_set.get("rules") or []
        return replace(firewall, groups=groups)
