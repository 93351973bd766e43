# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the firewall of a guest needs so that its addresses work, also those that it shares through VRRP. Pure.

PVE/Firewall.pm of pve-firewall: an interface is filtered if the option ipfilter is set or its IP set exists
(generate_tap_rules_direction). Only containers get their own addresses implicitly, and for ARP only with the option
(compile_ipsets, compile_ebtables_filter).
"""

from __future__ import annotations

import contextlib
import ipaddress
from collections.abc import Collection, Iterable, Iterator, Sequence

from ..core.findings import expected
from ..definitions.kinds import SET, Kind
from ..definitions.resource import Item
from .guest_lists import Entry, by_name, combined
from .members import Member, Row
from .reachability import inside
from .rules import Rule, key, tidy

COMMENT = "VRRP for shared addresses"
_FILTER = "ipfilter-"


def _read_addresses(given: object) -> list[str] | None:
    found = set()
    for text in SET.read(given) or ():
        try:
            found.add(str(ipaddress.ip_address(text)))
        except ValueError:
            raise expected("an IP address without a prefix", text) from None
    return sorted(found) or None


ADDRESSES = Kind("addresses", _read_addresses, SET.write, SET.option)


def filters(item: Row) -> bool:
    """Whether any interface has an IP filter."""
    return bool(item.get("ipfilter")) or any(name.startswith(_FILTER) for name in by_name(item.get("ipsets")))


def ipsets(item: Item, interface: str, addresses: Iterable[str]) -> list[Entry]:
    """The IP sets, with the addresses in the filter of the interface. An interface without a filter gets none."""
    now, name = item.get("ipsets") or [], f"{_FILTER}{interface}"
    if not (item.get("ipfilter") or name in by_name(now)):
        return now
    members = by_name(now).get(name, {}).get("members", [])
    new = [{"cidr": one} for one in addresses if not _decided(members, one)]
    if not new:
        return now
    return combined(now, [{"name": name, "members": sorted([*members, *new], key=lambda one: str(one["cidr"]))}])


def list_filtered(item: Row) -> Iterator[str]:
    """Yield the members of the IP filters."""
    for name, ipset in by_name(item.get("ipsets")).items():
        if name.startswith(_FILTER):
            yield from (member["cidr"] for member in ipset.get("members", ()) if not member.get("nomatch"))


def without_addresses(item: Row, addresses: Collection[str]) -> list[Entry]:
    """Return the IP sets without these members of the IP filters."""
    result = []
    for ipset in item.get("ipsets") or ():
        staying = [member for member in ipset.get("members", ()) if member["cidr"] not in addresses]
        result.append({**ipset, "members": staying} if ipset["name"].startswith(_FILTER) else ipset)
    return result


def _decided(members: Iterable[Member], address: str) -> bool:
    """Whether the address itself is listed, or the smallest network around it counts."""
    around = {}
    for member in members:
        with contextlib.suppress(ValueError):
            network = ipaddress.ip_network(member["cidr"])
            if ipaddress.ip_address(address) in network:
                around[network.num_addresses] = member
    return bool(around) and (1 in around or not around[min(around)].get("nomatch"))


def rules(item: Item, peers: Sequence[str]) -> list[Rule]:
    """The rules, after those for VRRP that an enabled firewall needs. Those of an earlier run move back to the front."""
    now = item.get("rules") or []
    others = [rule for rule in now if rule.get("comment") != COMMENT]
    needed = list(_missing(others, peers, item.get("policy_out") or "ACCEPT")) if item.get("enable") else []
    earlier = {key(rule): rule for rule in now if rule.get("comment") == COMMENT}
    front = [tidy({**earlier.get(key(rule), rule), "enable": True}) for rule in needed]
    return [*front, *(rule for rule in now if rule in others or key(rule) not in map(key, front))]


def _get_peer(rule: Rule) -> str | None:
    return rule.get("source") or rule.get("dest") if rule.get("comment") == COMMENT else None


def list_peers(item: Row) -> Iterator[str]:
    """Yield the guests for which an earlier run has added rules."""
    yield from filter(None, map(_get_peer, item.get("rules") or ()))


def without_peers(item: Row, peers: Collection[str]) -> list[Rule]:
    return [rule for rule in item.get("rules") or () if _get_peer(rule) not in peers]


def _missing(now: Sequence[Rule], peers: Sequence[str], policy_out: str) -> Iterator[Rule]:
    for direction, side in (("in", "source"), ("out", "dest")):
        for peer in peers:
            # incoming traffic may also be dropped by a security group, whose rules are not known here
            default = policy_out if direction == "out" else "DROP"
            matching = (rule["action"] for rule in now if _decides(rule, direction, side, peer))
            if next(matching, default) != "ACCEPT":
                yield {"type": direction, "action": "ACCEPT", side: peer, "proto": "vrrp", "comment": COMMENT}


def _decides(rule: Rule, direction: str, side: str, peer: str) -> bool:
    """In doubt, a rule that blocks matches VRRP, and one that accepts does not."""
    about_vrrp = rule.get("proto") in (None, "vrrp", "112") and not rule.keys() & {"macro", "dport", "sport"}
    if rule["type"] != direction or not rule.get("enable", True) or not about_vrrp:
        return False
    if rule["action"] != "ACCEPT":
        return True
    narrowed = rule.keys() & {"iface", "source", "dest"} - {side}
    address = ipaddress.ip_address(peer)
    return not narrowed and (side not in rule or any(inside(address, one) for one in rule[side].split(",")))
