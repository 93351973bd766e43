# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The entries of the node itself in /etc/hosts."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable
from typing import TypeAlias

HOSTS = "/etc/hosts"
Address: TypeAlias = "ipaddress.IPv4Address | ipaddress.IPv6Address"


def is_loopback(address: str) -> bool:
    return address.startswith("127.") or address == "::1"


def parse_address(text: str) -> Address | None:
    try:
        return ipaddress.ip_address(text)
    except ValueError:
        return None


def without_node(text: str, fqdn: str, is_former: Callable[[Address], bool]) -> str:
    """/etc/hosts without the node's names at its former addresses."""
    name, lines = fqdn.partition(".")[0].lower(), []
    for line in text.splitlines():
        entry, sign, comment = line.partition("#")
        first, *names = entry.split() or [""]
        named = {name, fqdn.lower().rstrip(".")} & {one.lower().rstrip(".") for one in names}
        if named and (other := parse_address(first)) and is_former(other):
            rest = [one for one in names if one.partition(".")[0].lower() != name]
            if not rest:
                continue
            line = " ".join([first, *rest, sign + comment]).rstrip()
        lines.append(line)
    return "".join(f"{line}\n" for line in lines)


def with_node(text: str, fqdn: str, address: str, names: set[str]) -> str:
    """/etc/hosts with an entry for the node. C(names) are removed from loopback addresses."""
    own = list(dict.fromkeys([address, fqdn, fqdn.partition(".")[0]]))
    lines = []
    for line in text.splitlines():
        words = line.partition("#")[0].split()
        if words and is_loopback(words[0]) and any(word.partition(".")[0] in names for word in words[1:]):
            words = [words[0], *(word for word in words[1:] if word.partition(".")[0] not in names)]
            line = " ".join(words) if len(words) > 1 else ""
            if not line:
                continue
        lines.append(line)
    known = [line.partition("#")[0].split() for line in lines]
    if not any(words[:1] == ["127.0.0.1"] and "localhost" in words for words in known):
        lines.insert(0, "127.0.0.1 localhost")
        known.insert(0, ["127.0.0.1"])
    if own not in known:
        lines.insert(next(place for place, words in enumerate(known) if words[:1] == ["127.0.0.1"]) + 1, " ".join(own))
    return "".join(f"{line}\n" for line in lines)
