# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The firewall of a VM or container: options, aliases, IP sets and rules. The API is the same in Proxmox VE 8.4 and 9.2."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..api.connection import Api
from ..core import awaited
from ..core.effects import INTERRUPTS
from ..core.errors import ProxmoxError
from ..core.findings import Finding, expected, listed, missing
from ..definitions.changes import Change, Present, Wanted, outcome, refuse
from ..definitions.kinds import BOOL, each
from ..definitions.resource import PRESENCE, Field, Item, Reference, Resource, Variant
from ..guest_config.guest import Guest as ListedGuest
from ..resources.cluster import Guest
from ..resources.tracking.grants import ADDRESS, PEER, Grant
from ..sdn.objects import Vnet
from ..view.cluster import ClusterView
from . import existing, guest_effect, guest_files, guest_lists, icmp, reorder, rules, shadows, shared_addresses
from .guest_files import LISTS, Row
from .lockout import rules_of
from .objects import ORDER_NOTE, Alias, IpSet, SecurityGroup
from .rules import ACTIONS, LOG_LEVELS, Rule
from .run import WithLists
from .shared_addresses import ADDRESSES

_NAMED: Mapping[str, type[Resource]] = {"alias": Alias, "ipset": IpSet}
_IFACE = {"type": "str", "description": "Network interface that the rule applies to, such as V(net0)."}
_STATE = {**rules.STATE, "version_added": "0.8.0"}


def _read_rule(given: Mapping[str, Any]) -> Rule:
    """Only an absent rule keeps its C(state)."""
    if given.get("state") not in (None, *PRESENCE):
        raise expected(" or ".join(PRESENCE), given["state"]).inside("state")
    rule = rules.read_rule({name: value for name, value in given.items() if name != "state"})
    return {**rule, "state": "absent"} if given.get("state") == "absent" else rule


def _list_staying(item: Item) -> list[Rule]:
    """An empty rule takes the place of an absent one, so that the others keep their positions."""
    return [{} if "state" in rule else rule for rule in item.get("rules") or ()]


_RULES = replace(
    rules.GIVEN_RULES,
    read=lambda given: list(each(given, _read_rule)) or None,
    option={**rules.GIVEN_RULES.option, "options": rules.SPEC | {"iface": _IFACE, "state": _STATE}},
)


class GuestFirewall(WithLists):
    name = "guest firewall"
    plural = "firewalls of guests"
    module = "guest_firewall"
    removal = "its rules no longer filter the guest's traffic"
    only_settings = True
    variable = "pve_guest_firewalls"
    essentials = {
        "enable": ("enabled", "not enabled"),
        "policy_in": "incoming policy {}",
        "rules": ("rules: {}", "no rules"),
    }
    state_variable = "pve_guest_firewall_state"
    description = (
        "Manages the firewall options, aliases, IP sets and rules of VMs and containers, on whatever node they are.",
        "With O(state=merged), aliases, IP sets and rules that are not listed stay, and rules are combined as by"
        " M(baremetal.proxmox.firewall_rule). With O(state=replaced) or O(state=overridden), the lists are exact.",
        "O(state=deleted) empties the firewall of a guest, which disables it. O(state=overridden) does that for all guests that"
        " are not listed.",
    )
    notes = (
        "The firewall only filters network interfaces with C(firewall=true). When the module enables a firewall, it sets that"
        " flag on each interface that does not have C(firewall=false). That requires the privilege C(VM.Config.Network).",
        "Rules, a policy or O(config[].ipfilter) enable the firewall of a guest that the same call of"
        " M(baremetal.proxmox.resources) creates. To add them to a disabled firewall, set O(config[].enable) either way.",
        "Rules and IP sets can name the aliases and IP sets of the guest and of the cluster. Those of the guest take"
        " precedence. Write V(dc/NAME) or V(guest/NAME) to choose. Rules of type V(forward) are not available for guests.",
        ORDER_NOTE,
        "The module does not check whether you can still reach the guest.",
    )
    examples = """
- name: Allow only HTTP, HTTPS and SSH from the office
  baremetal.proxmox.guest_firewall:
    config:
      - vmid: 110
        enable: true
        aliases:
          - {name: office, cidr: 198.51.100.0/24}
        rules:
          - {type: in, action: ACCEPT, macro: Web}
          - {type: in, action: ACCEPT, macro: SSH, source: office}
  run_once: true

- name: Let a container use only its own address and one that it shares
  baremetal.proxmox.guest_firewall:
    config:
      - vmid: 120
        enable: true
        ipfilter: true
        addresses: [192.0.2.51, 192.0.2.53]
        vrrp_peers: [192.0.2.52]
  run_once: true
"""

    path = "/cluster/resources"
    runner = "firewall.guest_run.GuestFirewallModule"
    options = {
        "require_cluster_firewall": {
            "description": "The firewall of a guest only filters while that of the cluster is enabled. If it is not, V(true)"
            " refuses to enable a guest's firewall or to add to it, and V(false) accepts that. By default, the module warns.",
            "type": "bool",
            "version_added": "0.8.0",
        },
    }
    is_for_new_guests = False
    reported = ("answers",)
    separable = True
    key = Field("vmid", "VMID of the guest.", pattern="[1-9][0-9]{2,8}", meaning="a VMID")
    fields = (
        Field("enable", "Enable the firewall of the guest.", BOOL, default=False),
        Field("policy_in", "Policy for incoming traffic that no rule matches.", default="DROP", choices=ACTIONS),
        Field("policy_out", "Policy for outgoing traffic that no rule matches.", default="ACCEPT", choices=ACTIONS),
        # the schema says 0, but ruleset_create_vm_chain in PVE/Firewall.pm accepts DHCP unless it is set to 0
        Field("dhcp", "Accept DHCP.", BOOL, default=True),
        Field("ndp", "Accept NDP (IPv6 neighbor discovery).", BOOL, default=True),
        Field("radv", "Allow the guest to send IPv6 router advertisements.", BOOL, default=False),
        Field("macfilter", "Drop packets whose source MAC address is not the interface's own.", BOOL, default=True),
        Field(
            "ipfilter",
            "Drop packets from addresses that are not in the IP set of their interface, such as V(ipfilter-net0). The fixed"
            " addresses of a container always pass. An interface that has such an IP set is always filtered, regardless of this"
            " option.",
            BOOL,
            default=False,
        ),
        Field("log_level_in", "Log level for incoming traffic.", default="nolog", choices=LOG_LEVELS),
        Field("log_level_out", "Log level for outgoing traffic.", default="nolog", choices=LOG_LEVELS),
        Field("aliases", "Aliases of the guest.", guest_lists.ALIASES),
        Field("ipsets", "IP sets of the guest.", guest_lists.IPSETS),
        Field("rules", "Rules in the order of evaluation.", _RULES),
        Field(
            "addresses",
            "Addresses of the guest. If the interface has an IP filter, any of these addresses that the filter would drop are"
            " added to its IP set. This applies to the interface on which one of the addresses is configured, or otherwise to"
            " the first interface.",
            ADDRESSES,
            transient=True,
        ),
        Field(
            "vrrp_peers",
            "Addresses of the guests with which this one shares an address. If the firewall is enabled and would block VRRP"
            " with them, rules that accept it are added before all others.",
            ADDRESSES,
            transient=True,
        ),
    )

    def __init__(self) -> None:
        self._guests: dict[str, ListedGuest] = {}
        self._rows: dict[str, Row] = {}
        self._given: dict[str, Wanted] = {}
        # by the value of the option addresses
        self._interfaces: dict[tuple[str, ...], str] = {}
        # by VMID, the interfaces that get their flag
        self._flagged: dict[str, list[str]] = {}
        self._api: Api | None = None

    # -- reading

    def rows(self, api: Api, identity: str | None = None) -> Iterable[Row]:
        return self.named(api, None if identity is None else [identity])

    def named(self, api: Api, identities: Collection[str] | None) -> Iterable[Row]:
        """An empty firewall only counts as an item if it is to be configured."""
        listed_guests = ClusterView(api).guests.by_vmid if identities is None or identities else {}
        guests = {vmid: guest for vmid, guest in listed_guests.items() if identities is None or vmid in identities}
        self._guests |= guests
        self._api = api
        found = []
        for vmid, guest in guests.items():
            row = guest_files.read(api, guest)
            self._rows[vmid] = row = {**row, "vmid": vmid, "rules": rules_of(row["rules"])}
            configured = vmid in self.stated and self.state not in ("deleted", "gathered")
            if configured or any(row.get(one.name) not in (None, "", []) for one in self.fields):
                found.append(row)
        return found

    def entry(self, entry: Mapping[str, Any]) -> tuple[str, Item]:
        return rules.identify(entry)

    def unknown(self, row: Row, variant: Variant) -> Iterable[tuple[str, str]]:
        return [*super().unknown(row, variant), *existing.unknown(row.get("answers", {}))]

    def gathered(self, present: Present) -> Item:
        item = {**super().gathered(present), **existing.understood(present.values.get("rules", ()))}
        return {**item, "enable": False} if guest_effect.asks_to_filter(item) else item

    def state_consents(self, present: Present) -> Item:
        return {"enable": False} if self.gathered(present).get("enable") is False else {}

    def list_derived(self, identity: str, values: Item) -> Iterator[tuple[Grant, Item]]:
        for address in shared_addresses.list_filtered(values):
            yield Grant(self.module, identity, f"{ADDRESS}{address}"), {"address": address}
        for peer in dict.fromkeys(shared_addresses.list_peers(values)):
            yield Grant(self.module, identity, f"{PEER}{peer}"), {"peer": peer}

    def is_needed(self, identity: str, entry: Item) -> bool:
        if "address" not in entry:
            return False
        return self._api is None or guest_effect.has_address(self._api, self._guests[identity], entry["address"])

    # -- planning

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        return {Guest, Alias, IpSet, SecurityGroup, Vnet}

    def _is_new(self, vmid: str) -> bool:
        return self.is_for_new_guests or vmid not in self._guests

    def _is_enabled(self, vmid: str) -> bool:
        return bool(int(self._rows.get(vmid, {}).get("enable") or 0))

    def _is_undecided(self, item: Wanted) -> bool:
        return guest_effect.asks_to_filter(item.values) and not (self._is_new(item.key) or self._is_enabled(item.key))

    def ignored(self, api: Api, items: Sequence[Wanted]) -> Iterable[Finding]:
        for item in filter(self._is_undecided, items if self.state != "gathered" else ()):
            yield item.finding("enable", guest_effect.UNDECIDED, guest_effect.DECIDE, warning=True)

    def settle(self, api: Api, items: Sequence[Wanted]) -> Sequence[Wanted]:
        # before they are combined with the present rules, so that the positions are those that the user knows
        refuse([one.inside(item.where) for item in items for one in self.check({"vmid": item.key, **item.values})])
        for item in (one for one in items if one.values.get("addresses") and one.key in self._guests):
            if any(map(shared_addresses.filters, (item.values, self._rows[item.key]))):
                addresses = item.values["addresses"]
                config = ClusterView(api).guests.read_config(self._guests[item.key])
                self._interfaces[tuple(addresses)] = _interface(config.settings, addresses)
        self._given = {item.key: self._with_unknown(self._complete(item)) for item in items}
        return list(self._given.values())

    def _complete(self, item: Wanted) -> Wanted:
        """Return the item with an implied C(enable), and with its absent rules as withdrawn ones."""
        values, given = dict(item.values), item.values.get("rules") or ()
        if guest_effect.asks_to_filter(values) and not self._is_undecided(item):
            values["enable"] = True
        absent = [rules.matching(rule) for rule in given if "state" in rule]
        if absent:
            values["rules"] = [rule for rule in given if "state" not in rule]
        return replace(item, values=values, withdrawn=(*item.withdrawn, *absent))

    def _with_unknown(self, item: Wanted) -> Wanted:
        """Aliases and IP sets with keys that are not understood count as listed."""
        row, values = self._rows.get(item.key, {}), dict(item.values)
        for option in ("aliases", "ipsets") if row else ():
            answers = row["answers"][option]
            names = {str(one.get("name")).lower() for one in answers if any(existing.unknown({option: [one]}))}
            if kept := [one for one in self.field(option).kind.read(row[option]) or () if one["name"] in names]:
                values[option] = list((guest_lists.by_name(kept) | guest_lists.by_name(values.get(option))).values())
        return replace(item, values=values)

    def withdraw(self, item: Wanted, present: Item) -> Item:
        """C(item.withdrawn) has rules, and the entries of C(list_derived)."""
        addresses, peers = ({entry[name] for entry in item.withdrawn if name in entry} for name in ("address", "peer"))
        dropped = [entry for entry in item.withdrawn if "type" in entry]
        staying = shared_addresses.without_peers(present, peers)
        return {
            **present,
            "ipsets": shared_addresses.without_addresses(present, addresses),
            "rules": reorder.withdraw(staying, dropped, item.values.get("rules") or ()),
        }

    def prepare(self, values: Item, present: Item | None) -> Item:
        addresses, peers = (values.pop(name, None) or [] for name in ("addresses", "vrrp_peers"))
        kept = (present or {}) if self.state == "merged" else {}
        for name in ("aliases", "ipsets"):
            values[name] = guest_lists.combined(kept.get(name, []), values.get(name) or [])
        given = list(filter(None, _list_staying(values)))
        values["rules"] = reorder.combine(self.state, (present or {}).get("rules", []), given)
        interface = self._interfaces.get(tuple(addresses), "net0")
        values["ipsets"] = shared_addresses.ipsets({**kept, **values}, interface, addresses)
        values["rules"] = shared_addresses.rules({**kept, **values}, peers)
        return {**values, **{name: values[name] or None for name in LISTS}}

    def check(self, item: Item) -> Iterable[Finding]:
        given = [rule for rule in _list_staying(item) if rule.get("comment") != shared_addresses.COMMENT]
        yield from existing.check_added(given, self._present_rules(item["vmid"]), of_guest=True)
        staying = set(map(rules.key, given))
        for index, rule in enumerate(item.get("rules") or ()):
            if "state" in rule and rules.key(rule) in staying:
                yield Finding(f"rules[{index}].state", "the same rule is also listed as present")

    def arrange(self, changes: Sequence[Change], present: Mapping[str, Present]) -> Sequence[Change]:
        """A change that is planned again has to be combined with the lists that exist then."""
        return [replace(one, wanted=self._given.get(one.key, one.wanted)) for one in changes]

    def summary(self, change: Change) -> str:
        slots = self._flagged.get(change.key)
        return f"sets firewall: true on {listed(slots)}" if slots else ""

    def effects(self, change: Change) -> Iterable[str]:
        yield from super().effects(change)
        if change.action == "update" and change.present and "ipsets" in (*change.to_set, *change.to_unset):
            before = dict(guest_lists.addresses({"ipsets": change.present.values.get("ipsets")}))
            after = dict(guest_lists.addresses({"ipsets": change.to_set.get("ipsets")}))
            if before.keys() - after.keys():
                yield INTERRUPTS

    def references(self, item: Item) -> Iterator[Reference]:
        if "vmid" in item:
            yield Reference("vmid", Guest, str(item["vmid"]))
        item = {**item, "rules": _list_staying(item)}
        for index, rule in enumerate(item["rules"]):
            if rule.get("type") == "group":
                yield Reference(f"rules[{index}].action", SecurityGroup, rule["action"])
        for where, text in guest_lists.addresses(item):
            if (reference := rules.address_reference(text)) and not guest_lists.is_own(text, item):
                yield Reference(where, _NAMED[reference[0]], reference[1])

    def named_anew(self, change: Change) -> Item:
        """With the names of all aliases and IP sets of the guest. Of what exists, only what loses one of them counts."""
        if change.action == "delete":
            return {}
        before, after = outcome(self, change)

        def orphaned(text: str) -> bool:
            return guest_lists.is_own(text, before) and not guest_lists.is_own(text, after)

        intact = [
            rule
            for rule in before.get("rules", ())
            if not any(orphaned(rule.get(one, "")) for one in ("source", "dest"))
        ]
        known = {place for place, text in guest_lists.addresses({"ipsets": before.get("ipsets")}) if not orphaned(text)}
        ipsets = [
            {**one, "members": [m for m in one.get("members", ()) if guest_lists.place(one, m) not in known]}
            for one in after.get("ipsets", ())
        ]
        new = existing.added(change.goal.values.get("rules") or (), intact)
        head = {} if change.present else self.head(change.key, None)
        return {**head, "aliases": after.get("aliases"), "ipsets": ipsets, "rules": new}

    def problems(self, api: Api, changes: Sequence[Change]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            item = self.named_anew(change)
            yield from icmp.problems(api, change, "rules", item.get("rules") or ())
            for where, text in guest_lists.addresses(item):
                if "guest/" in text and (name := guest_lists.named(text)) and not guest_lists.is_own(text, item):
                    own = guest_lists.by_name(item[guest_lists.OPTIONS[name[0]]])
                    problem = missing(_NAMED[name[0]].name, name[1], own)
                    # a clone gets those of its source
                    yield change.finding(
                        where,
                        problem,
                        "List it for this guest",
                        pending=not change.present,
                        awaits=awaited.guest(change.key, "clone"),
                    )
            if change.action != "delete":
                yield from (finding.inside(change.where) for finding in self._check_effect(api, change))

    def _check_effect(self, api: Api, change: Change) -> Iterator[Finding]:
        before, after = outcome(self, change)
        given = self._given.get(change.key, change.goal)
        listed_rules = given.values.get("rules") or ()
        for finding in shadows.check_added(before.get("rules", ()), after.get("rules", ()), listed_rules):
            yield finding.inside("rules")
        if not guest_effect.tightens(change, before, after):
            return
        if self._is_undecided(given):
            yield Finding("enable", guest_effect.UNDECIDED, guest_effect.DECIDE)
        elif after.get("enable"):
            yield from guest_effect.check_cluster(api, api.options["require_cluster_firewall"])
            yield from self._choose_interfaces(api, change.key)

    def _choose_interfaces(self, api: Api, vmid: str) -> Iterator[Finding]:
        """A firewall that filters some interfaces may have left the others out on purpose."""
        view, guest = ClusterView(api), self._guests.get(vmid)
        if guest is None:
            return
        is_offline = view.nodes.is_offline(guest.node)
        if is_offline and view.is_remote:
            yield Finding("enable", f"{guest.node} is offline, so the interfaces cannot be checked", warning=True)
            return
        config = view.guests.read_settings(guest) if is_offline else view.guests.read_config(guest)
        if self._is_enabled(vmid) and guest_effect.is_filtered(config) and not self._is_new(vmid):
            return
        self._flagged[vmid] = guest_effect.list_undecided(config)
        if self._flagged[vmid] and is_offline:
            yield Finding(
                "enable", f"{listed(self._flagged[vmid])} cannot get firewall: true while {guest.node} is offline"
            )
        elif config.nics and not (self._flagged[vmid] or guest_effect.is_filtered(config)):
            general = "no effect, because all interfaces of the guest have firewall: false"
            yield Finding("enable", general, "Remove that from its networks", warning=True)

    def _present_rules(self, vmid: str) -> Sequence[Rule]:
        found: Sequence[Rule] = self._rows.get(vmid, {}).get("rules", ())
        return found

    # -- writing

    def write(self, api: Api, change: Change, form: dict[str, Any]) -> None:
        if change.present is None:
            raise ProxmoxError("the guest no longer exists.")
        before, after = ({**one, "vmid": change.key} for one in outcome(self, change))
        if self._flagged.get(change.key):
            # first, because the next run would take an enabled firewall for finished
            guest_effect.flag_interfaces(api, self._guests[change.key])
        guest_files.write(api, guest_files.path(self._guests[change.key]), change.present.raw, before, after)


def _interface(config: Row, addresses: Collection[str]) -> str:
    """A container has its addresses in netN, a VM with cloud-init in ipconfigN."""
    numbers = sorted(int(name[3:]) for name in config if re.fullmatch(r"net\d+", name))
    for number in numbers:
        text = f"{config[f'net{number}']},{config.get(f'ipconfig{number}', '')}".lower()
        if not set(re.findall(r"\bip6?=([^/,]+)", text)).isdisjoint(addresses):
            return f"net{number}"
    return f"net{min(numbers, default=0)}"
