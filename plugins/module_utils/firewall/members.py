# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The members of an IP set, of the cluster or of a guest: PVE/API2/Firewall/IPSet.pm of pve-firewall.

Proxmox also returns members that it ignores, such as 0.0.0.0/0 in a file that was written by hand. They are left alone.
"""

from __future__ import annotations

import ipaddress
import itertools
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from ..api.connection import Api
from ..core.findings import Invalid, expected
from ..core.parsers import read_bool
from ..definitions.kinds import each
from .rules import NAME

Member = dict[str, Any]
Row = Mapping[str, Any]

SPEC = {
    "cidr": {"type": "str", "required": True, "description": "Address, network or alias."},
    "nomatch": {
        "type": "bool",
        "description": "Exclude the address from the IP set, even if a listed network contains it.",
    },
    "comment": {"type": "str", "description": "Comment."},
}


def read_member(value: Row, *, of_guest: bool = False) -> Member:
    text = str(value.get("cidr") or "").strip()
    if not re.fullmatch(rf"(?:dc/{'|guest/' if of_guest else ''})?{NAME}", text):
        try:
            network = ipaddress.ip_network(text, strict=False)
        except ValueError:
            raise expected("an address, a network or an alias", text).inside("cidr") from None
        if network.prefixlen == 0:
            raise Invalid(f"{text} is not allowed in an IP set", path="cidr")
        text = str(network.network_address if network.num_addresses == 1 else network)
    entry: Member = {"cidr": text}
    if value.get("nomatch") not in (None, "") and read_bool(value["nomatch"]):
        entry["nomatch"] = True
    if comment := " ".join(str(value.get("comment") or "").split()):
        entry["comment"] = comment
    return entry


def read_members(given: Iterable[Row] | None, *, of_guest: bool = False) -> list[Member] | None:
    read = each(given or (), lambda one: read_member(one, of_guest=of_guest))
    entries = sorted(read, key=lambda entry: str(entry["cidr"]))
    for one, other in itertools.pairwise(entries):
        if one["cidr"] == other["cidr"]:
            raise Invalid(f"{one['cidr']} listed twice")
    return entries or None


def _spellings(rows: Iterable[Row], of_guest: bool) -> tuple[dict[str, list[Row]], list[str]]:
    """The rows by canonical address, and what is wrong with the others. They are in the order in which Proxmox writes them."""
    found: dict[str, list[Row]] = {}
    unreadable = []
    for row in sorted(rows, key=lambda one: str(one.get("cidr"))):
        try:
            found.setdefault(read_member(row, of_guest=of_guest)["cidr"], []).append(row)
        except Invalid as error:
            unreadable.append(f"member {row.get('cidr')}: {error}")
    return found, unreadable


def usable(rows: Iterable[Row], *, of_guest: bool = False) -> list[Member]:
    """The members in an answer of the API, each once."""
    return [read_member(same[0], of_guest=of_guest) for same in _spellings(rows, of_guest)[0].values()]


def omitted(rows: Iterable[Row], *, of_guest: bool = False) -> Iterator[str]:
    """The rows that C(usable) leaves out, each with the reason."""
    found, unreadable = _spellings(rows, of_guest)
    yield from unreadable
    for cidr, (_first, *others) in found.items():
        yield from (f"member {row['cidr']}: it repeats {cidr}" for row in others)


def write_members(api: Api, path: str, rows: Iterable[Row], goal: Sequence[Member], *, of_guest: bool = False) -> None:
    """New members are added before others are removed. C(rows): the present ones."""
    wanted = {entry["cidr"]: entry for entry in goal}
    present = _spellings(rows, of_guest)[0]

    def addresses(cidr: str) -> Iterable[str]:
        return dict.fromkeys(f"{path}/{quote(str(row['cidr']), safe='')}" for row in present[cidr])

    for cidr, entry in wanted.items():
        if cidr not in present:
            api.post(path, **entry)
        elif read_member(present[cidr][0], of_guest=of_guest) != entry:
            for address in addresses(cidr):
                api.put(address, **{name: value for name, value in entry.items() if name != "cidr"})
    for address in (one for cidr in present if cidr not in wanted for one in addresses(cidr)):
        api.delete(address)
