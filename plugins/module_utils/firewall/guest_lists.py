# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The aliases and IP sets of a guest as values: how they are read and combined, and what they name. Pure.

A name without C(dc/) or C(guest/) is the guest's if it has one, and otherwise the cluster's (resolve_alias and
ipt_gen_src_or_dst_match in PVE/Firewall.pm of pve-firewall).
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..core.findings import Invalid
from ..definitions.kinds import Kind, each
from ..definitions.resource import Field, Item
from . import members, rules
from .objects import Alias, IpSet

Entry = dict[str, Any]
# The option with the guest's own items of a kind
OPTIONS = {"alias": "aliases", "ipset": "ipsets"}


def _entry(given: Mapping[str, Any], *fields: Field) -> Entry:
    """An empty comment stays, because it removes the present one."""
    entry: Entry = {}
    for one in fields:
        try:
            entry[one.name] = one.read(given.get(one.name) or "")
        except Invalid as error:
            raise Invalid(error.finding.problem, path=one.name) from None
    if given.get("comment") is not None:
        entry["comment"] = " ".join(str(given["comment"]).split())
    return entry


def read_alias(given: Mapping[str, Any]) -> Entry:
    return _entry(given, Alias.key, Alias.field("cidr"))


def _read_ipset(given: Mapping[str, Any]) -> Entry:
    entry = _entry(given, IpSet.key)
    if given.get("members") is not None:
        try:
            entry["members"] = members.read_members(given["members"], of_guest=True) or []
        except Invalid as error:
            raise error.inside("members") from None
    return entry


def _kind(name: str, read_one: Callable[[Mapping[str, Any]], Entry], spec: Mapping[str, object]) -> Kind:
    def read(given: Iterable[Mapping[str, Any]]) -> list[Entry] | None:
        entries = sorted(each(given, read_one), key=lambda entry: str(entry["name"]))
        for one, other in itertools.pairwise(entries):
            if one["name"] == other["name"]:
                raise Invalid(f"{one['name']} listed twice")
        return entries or None

    # each entry is a call of its own
    return Kind(name, read, lambda _entries: "", {"type": "list", "elements": "dict", "options": spec})


_COMMENT = {"type": "str", "description": "Comment. An empty string removes the comment."}
ALIASES = _kind(
    "aliases",
    read_alias,
    {
        "name": {"type": "str", "required": True, "description": Alias.key.doc},
        "cidr": {"type": "str", "required": True, "description": "Address or network."},
        "comment": _COMMENT,
    },
)
IPSETS = _kind(
    "IP sets",
    _read_ipset,
    {
        "name": {"type": "str", "required": True, "description": IpSet.key.doc},
        "comment": _COMMENT,
        "members": {
            "type": "list",
            "elements": "dict",
            "options": members.SPEC,
            "description": "All members of the IP set.",
        },
    },
)


def by_name(entries: Iterable[Entry] | None) -> dict[str, Entry]:
    return {entry["name"]: entry for entry in entries or ()}


def combined(now: Sequence[Entry], given: Sequence[Entry]) -> list[Entry]:
    """Entries and keys that are not given stay."""
    result = by_name(now)
    for entry in given:
        result[entry["name"]] = {**result.get(entry["name"], {}), **entry}
    return [{key: value for key, value in result[name].items() if value} for name in sorted(result)]


def addresses(item: Item) -> Iterator[tuple[str, str]]:
    """Sources, destinations and members, each with its path."""
    for index, rule in enumerate(item.get("rules") or ()):
        yield from ((f"rules[{index}].{name}", rule[name]) for name in ("source", "dest") if name in rule)
    for entry in item.get("ipsets") or ():
        yield from ((place(entry, member), member["cidr"]) for member in entry.get("members") or ())


def place(ipset: Entry, member: members.Member) -> str:
    return f"ipsets[{ipset['name']}].members[{member['cidr']}]"


def named(text: str) -> tuple[str, str] | None:
    """C(alias) or C(ipset) and the name, whoever has it."""
    return rules.address_reference(text.replace("guest/", "", 1))


def is_own(text: str, item: Item) -> bool:
    """Whether an address names an alias or IP set that the guest has."""
    reference = named(text)
    return reference is not None and "dc/" not in text and reference[1] in by_name(item.get(OPTIONS[reference[0]]))
