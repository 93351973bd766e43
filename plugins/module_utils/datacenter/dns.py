# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The DNS resolvers of a node (read_etc_resolv_conf and update_etc_resolv_conf in PVE/INotify.pm).

A write replaces all search domains and servers, but a read shows only the first domain and three servers, without their zones.
On the node, the file tells the rest.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import ClassVar

from ..api.connection import Api
from ..core.findings import Finding, Invalid, expected, listed
from ..definitions.changes import Change, Wanted, refuse
from ..definitions.kinds import LIST, split_list
from ..definitions.resource import Field, Item, Settings
from ..machine.machine import Machine

FILE = "/etc/resolv.conf"
SLOTS = ("dns1", "dns2", "dns3")
_DOMAIN = r"[A-Za-z0-9_.][A-Za-z0-9_.-]*"


def _address(text: str) -> str | None:
    """In canonical form. None unless Proxmox can write it."""
    try:
        address = ipaddress.ip_address(text)
    except ValueError:
        return None
    return None if "%" in text or address.is_unspecified else str(address)


def _read_servers(value: object) -> list[str] | None:
    words = split_list(value)
    for word in words:
        if not _address(word):
            raise expected("the IP address of a server", word)
    servers = list(dict.fromkeys(str(_address(word)) for word in words))
    if len(servers) > len(SLOTS):
        raise Invalid(f"expected at most {len(SLOTS)} servers, found {len(servers)}")
    return servers or None


def _lines(api: Api, keywords: str) -> list[list[str]]:
    """The values in each of these lines of the file, which is out of reach with api_host."""
    text = "" if api.host else Machine().read(FILE) or ""
    return [line.split() for line in re.findall(rf"(?m)^(?:{keywords})[ \t]+([^\s#;][^#;\n]*)", text)]


def _unwritable(api: Api) -> list[str]:
    """Servers that any write would remove."""
    servers = list(dict.fromkeys(words[0] for words in _lines(api, "nameserver")))
    return [one for index, one in enumerate(servers) if index >= len(SLOTS) or not _address(one)]


def _linked(api: Api) -> bool:
    return not api.host and Machine().path(FILE).is_symlink()


class NodeDns(Settings):
    name = "node dns"
    plural = "DNS resolvers"
    module = "node_dns"
    variable = "pve_datacenter_node_dns"
    state_variable = "pve_datacenter_state"
    part = "node"
    description = (
        "Manages the search domains and DNS servers of the node that the module runs on (C(/etc/resolv.conf)).",
        "An option that is not set stays as it is, in every state. Other lines of the file, such as C(options), are kept.",
    )
    notes: ClassVar[Sequence[str]] = (
        "The module refuses to replace a link, such as that of systemd-resolved. A DHCP client may overwrite the file.",
        "The API shows only the first search domain. With O(api_host), only one can be set, and any change removes the others.",
        "Containers without their own settings get those of the node when they start.",
    )
    examples = """
- name: Use the resolvers of the site
  baremetal.proxmox.node_dns:
    config:
      search: [example.org]
      servers: [192.0.2.53, 192.0.2.54]
"""

    path = "/nodes/{node}/dns"
    reported: ClassVar[Sequence[str]] = ("ungathered", *SLOTS)
    fields = (
        Field("search", "Search domains, in order.", LIST, pattern=_DOMAIN, meaning="a domain name", generated=True),
        Field(
            "servers",
            "IP addresses of up to three servers, in order.",
            replace(LIST, read=_read_servers),
            generated=True,
        ),
    )

    def rows(self, api: Api, identity: str | None = None) -> Iterable[Mapping[str, object]]:
        # null, if the file does not exist
        row = api.get(self.path) or {}
        # the last line counts
        search = [split_list(row.get("search") or ""), *_lines(api, "search|domain")][-1]
        servers = [row[slot] for slot in SLOTS if _address(row.get(slot) or "")]
        return [{**row, "search": search, "servers": servers, "ungathered": bool(list(self.unreadable(api)))}]

    def foreign(self, row: Mapping[str, object]) -> bool:
        return bool(row.get("ungathered"))

    def unreadable(self, api: Api) -> Iterable[str]:
        domains = [[], *_lines(api, "search|domain")][-1]
        if _linked(api):
            yield f"{FILE} is a link, so another program manages it"
        elif strange := [*_unwritable(api), *(one for one in domains if not re.fullmatch(_DOMAIN, one))]:
            yield f"{FILE} has {listed(strange)}, which this variable cannot hold. The file stays as it is"

    def settle(self, api: Api, items: Sequence[Wanted]) -> Sequence[Wanted]:
        several = [one for one in items if api.host and len(one.values.get("search") or ()) > 1]
        problem = "the API shows only the first domain, so several cannot be compared"
        refuse([one.finding("search", problem, "Run the task on the node, without api_host") for one in several])
        return items

    def prepare(self, values: Item, present: Item | None) -> Item:
        if "servers" in values and values["servers"] is None:
            raise Invalid("empty, so the node could not resolve names", "Leave it out to keep the servers", "servers")
        return values

    def problems(self, api: Api, changes: Sequence[Change]) -> Iterable[Finding]:
        for change in changes:
            if _linked(api):
                yield change.finding("", f"{FILE} is a link, so another program manages it", "Configure that program")
            elif _lines(api, r"[ \t]+nameserver"):
                problem = f"{FILE} has an indented nameserver line, which Proxmox reads but never replaces"
                yield change.finding("servers", problem, "Remove the line or its indentation")
            elif "servers" not in change.goal.values and (lost := _unwritable(api)):
                problem = f"Proxmox would remove the server {listed(lost)} from {FILE}"
                yield change.finding("servers", problem, "List the servers that the node should use")

    def update(self, api: Api, change: Change, form: dict[str, object]) -> None:
        values = {**(change.present.values if change.present else {}), **change.to_set}
        search = () if "search" in change.to_unset else values.get("search", ())
        api.put(self.path, search=" ".join(search), **dict(zip(SLOTS, values.get("servers", ()), strict=False)))
