# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an inventory can say about an existing firewall, and what it has to leave out.

Proxmox reads more from its files than its API accepts (generic_fw_config_parser in PVE/Firewall.pm of pve-firewall).
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..api.connection import Api
from ..core.errors import ApiError
from ..core.findings import Invalid
from ..definitions.resource import Item, Resource
from ..firewall import existing, members, reachability, rules
from ..firewall.guest import GuestFirewall
from ..firewall.guest_lists import read_alias
from ..firewall.lockout import FirewallResource, rules_of
from ..firewall.objects import NAMELESS, SecurityGroup

Row = Mapping[str, Any]
PARTS = (FirewallResource, GuestFirewall)


def expressible(resource: Resource, item: Item, row: Row) -> tuple[Item, list[str]]:
    """The item as the validation accepts it, or an empty one, and a note for each difference. C(row): as it was read."""
    item, answers = dict(item), row.get("answers", {})
    of_guest = isinstance(resource, GuestFirewall)
    notes: list[str] = []
    if "rules" in item:
        place = {"of_guest": of_guest, "inside_group": isinstance(resource, SecurityGroup)}
        faults = [existing.fault(one, **place) for one in answers["rules"]]
        notes += _of_rules(answers["rules"], faults)
        sound = [one for one, fault in zip(answers["rules"], faults, strict=True) if not fault]
        item["rules"] = existing.understood(rules_of(sound)).get("rules", [])
    notes += _of_members(answers.get("members", ()), of_guest)
    for one in answers.get("ipsets", ()):
        notes += [f"IP set {one['name']}: {note}" for note in _of_members(one["members"], of_guest)]
    notes += _of_aliases(answers.get("aliases", ()))
    for field in (one for one in (resource.key, *resource.fields) if one.option in item):
        try:
            field.read(item[field.option])
        except Invalid as error:
            if field is resource.key or field.required:
                return {}, [f"{field.option}: {error}"]
            notes.append(f"option {field.option}: {error}")
            del item[field.option]
    item = {name: value for name, value in item.items() if value != []}
    says_nothing = of_guest and item.keys() <= {"vmid", "enable"} and not item.get("enable")
    return ({} if says_nothing else item), notes


def _of_rules(rows: Sequence[Row], faults: Sequence[str | None]) -> Iterator[str]:
    for number, (row, fault) in enumerate(zip(rows, faults, strict=True)):
        what = f"rule {number} ({rules.shown(rules.read_row(row))})"
        yield from [f"{what}: {fault}"] if fault else _dangling(what, row)


def _of_members(rows: Sequence[Row], of_guest: bool) -> Iterator[str]:
    yield from members.omitted(rows, of_guest=of_guest)
    for row in rows:
        yield from _dangling(f"member {row.get('cidr')}", row)


def _dangling(what: str, row: Row) -> list[str]:
    reasons = (text for text in existing.errors(row) if text.startswith("no such "))
    return [f"what {what} names: {text}. It is listed, but Proxmox ignores it" for text in reasons]


def _of_aliases(rows: Iterable[Row]) -> Iterator[str]:
    for row in rows:
        try:
            read_alias(row)
        except Invalid as error:
            yield f"alias {row['name']}: {error}" if "name" in row else f"aliases: {NAMELESS}"


def of_vnets(api: Api, vnets: Iterable[Row]) -> Iterator[str]:
    """A note for each VNet with a firewall (PVE/API2/Firewall/Vnet.pm). Proxmox refuses to read that of a pending one."""
    for name in (one["vnet"] for one in vnets):
        path = f"/cluster/sdn/vnets/{name}/firewall"
        with contextlib.suppress(ApiError):
            if api.get(f"{path}/options").keys() - {"digest"} or api.get(f"{path}/rules"):
                yield f"pve_sdn_vnets: the firewall of VNet '{name}': this collection does not manage it"


def only_of_guests(variables: Mapping[str, Any]) -> bool:
    """Return whether a guest's firewall is enabled, and that of the cluster is not. An inventory has to say so."""
    has_enabled = any(item.get("enable") for item in variables.get("pve_guest_firewalls", ()))
    return has_enabled and not variables.get("pve_firewall_options", {}).get("enable")


def only_local(variables: Mapping[str, Any]) -> bool:
    """Whether the firewall of the cluster is in force without a way in for remote administration."""
    options = variables.get("pve_firewall_options", {})
    if not options.get("enable") or options.get("policy_in") == "ACCEPT":
        return False
    groups = {one["group"]: one.get("rules", []) for one in variables.get("pve_firewall_groups", ())}
    accepting = list(reachability.accepting(variables.get("pve_firewall_rules", ()), groups))
    ipsets, aliases = (variables.get(f"pve_firewall_{name}", ()) for name in ("ipsets", "aliases"))
    return bool(reachability.closed(accepting)) and not reachability.managed(ipsets, aliases)
