# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads and writes the firewall of a guest: PVE/API2/Firewall/{VM,Aliases,IPSet,Rules}.pm of pve-firewall.

It is one file for the whole cluster, and the handlers do not check where the guest is. The node that answers therefore serves all
guests, also those that are migrating or on a node that is offline.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from typing import Any

from ..api.connection import Api
from ..core.findings import Invalid
from ..definitions.resource import Item
from ..guest_config.guest import Guest
from . import members
from .guest_lists import Entry, by_name, read_alias
from .objects import write_rules

Row = Mapping[str, Any]
LISTS = ("aliases", "ipsets", "rules")
# Values that let more traffic through. They are set before the rules change, and all others afterwards.
_OPEN = {"enable": False, "ipfilter": False, "macfilter": False, "policy_in": "ACCEPT", "policy_out": "ACCEPT"}
_OPEN_IF_UNSET = ("enable", "ipfilter", "policy_out")


def path(guest: Guest) -> str:
    return f"/nodes/{{node}}/{guest.kind.type}/{guest.vmid}/firewall"


def read(api: Api, guest: Guest) -> dict[str, Any]:
    """The options and lists by the names of the fields. C(answers) has the lists as Proxmox returned them."""
    base = path(guest)
    options = {name: value for name, value in api.get(f"{base}/options").items() if name != "digest"}
    answers = {
        "aliases": api.get(f"{base}/aliases"),
        "ipsets": [{**row, "members": api.get(f"{base}/ipset/{row['name']}")} for row in api.get(f"{base}/ipset")],
        "rules": api.get(f"{base}/rules"),
    }
    aliases = []
    for row in answers["aliases"]:
        with contextlib.suppress(Invalid):
            aliases.append(read_alias(row))
    ipsets = [{**row, "members": members.usable(row["members"], of_guest=True) or None} for row in answers["ipsets"]]
    return {**options, **answers, "aliases": aliases, "ipsets": ipsets, "answers": answers}


def write(api: Api, base: str, row: Row, before: Item, after: Item) -> None:
    """What rules name is created before them, and removed after them. C(row): what C(read) returned."""
    changed = {name: after.get(name) for name in {**before, **after} if before.get(name) != after.get(name)}
    options = {name: value for name, value in changed.items() if name not in LISTS}
    opening = {
        name: value
        for name, value in options.items()
        if (name in _OPEN_IF_UNSET if value is None else value == _OPEN.get(name))
    }
    answers = row.get("answers", {})
    aliases, ipsets = ((by_name(before.get(name)), by_name(after.get(name))) for name in ("aliases", "ipsets"))
    _write_options(api, base, opening)
    spelled = {str(one.get("name")).lower(): one.get("name") for one in answers.get("aliases", ())}
    for name, alias in aliases[1].items():
        if name not in aliases[0]:
            api.post(f"{base}/aliases", **alias)
        elif alias != aliases[0][name]:
            api.put(f"{base}/aliases/{spelled[name]}", **{key: alias[key] for key in alias if key != "name"})
    for name, ipset in ipsets[1].items():
        _write_ipset(api, f"{base}/ipset", by_name(answers.get("ipsets")).get(name), ipsets[0].get(name, {}), ipset)
    if "rules" in changed:
        write_rules(api, f"{base}/rules", after.get("rules") or [])
    _write_options(api, base, {name: value for name, value in options.items() if name not in opening})
    for name in sorted(ipsets[0].keys() - ipsets[1].keys()):
        api.delete(f"{base}/ipset/{name}", force=True)
    for name in sorted(aliases[0].keys() - aliases[1].keys()):
        api.delete(f"{base}/aliases/{name}")


def _write_options(api: Api, base: str, options: Item) -> None:
    unset = sorted(name for name, value in options.items() if value is None)
    values = {name: value for name, value in options.items() if value is not None}
    if options:
        api.put(f"{base}/options", **values, **({"delete": unset} if unset else {}))


def _write_ipset(api: Api, collection: str, row: Row | None, before: Entry, after: Entry) -> None:
    name = after["name"]
    if row is None:
        api.post(collection, **{key: value for key, value in after.items() if key != "members"})
    elif before.get("comment") != after.get("comment"):
        api.post(collection, name=name, rename=name, comment=after.get("comment", ""))
    rows = row["members"] if row else []
    members.write_members(api, f"{collection}/{name}", rows, after.get("members", []), of_guest=True)
