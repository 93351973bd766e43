# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fixed addresses that a guest is about to get, although another guest in the same network has them."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from ipaddress import ip_interface

from ...api.connection import Api
from ...core.errors import ApiError
from ...core.findings import Finding
from ...core.kinds import read_bool
from ...core.resource import Item
from . import located
from .outlook import Outlook
from .slots import given
from .written import DEFAULTS, DESCRIPTIVE


@dataclass(frozen=True)
class Address:
    """Networks that are apart may use the same addresses."""

    ip: str
    bridge: str
    vlan: str


def conflicts(api: Api, outlooks: Mapping[str, Outlook], removed: Collection[str]) -> Iterator[Finding]:
    """Reads the other guests only if an address is new."""
    owners: dict[Address, str] = {}
    gained = []
    for vmid, outlook in outlooks.items():
        old = {} if outlook.new else _addresses(outlook.before)
        for address, path in _addresses(outlook.after).items():
            if address in old:
                owners[address] = _label(vmid, outlook.after)
            else:
                gained.append((outlook, address, path))
    if not gained:
        return
    for vmid, values in _others(api, {*outlooks, *removed}):
        owners |= dict.fromkeys(_addresses(values), _label(vmid, values))
    for outlook, address, path in gained:
        if address in owners:
            key = (outlook.written.key(path) or path).removeprefix(DEFAULTS).removeprefix(DESCRIPTIVE)
            problem = f"{address.ip} is also the address of guest {owners[address]}"
            yield outlook.item.finding(key, problem, "Choose another address, or remove that guest", warning=True)
        owners.setdefault(address, _label(outlook.item.key, outlook.after))


def _label(vmid: str, values: Item) -> str:
    name = values.get("name") or values.get("hostname")
    return f"{vmid} ({name})" if name else vmid


def _addresses(values: Item) -> dict[Address, str]:
    """Return the fixed addresses of a guest, each with its option. A template never uses them."""
    found: dict[Address, str] = {}
    if read_bool(values.get("template") or 0):
        return found
    interfaces = given(values.get("networks"))
    for option in ("networks", "ipconfig"):
        for slot, entry in given(values.get(option)).items():
            interface = interfaces.get(slot.replace("ipconfig", "net"))
            for key in ("ip", "ip6"):
                if interface and (ip := _fixed(entry.get(key))):
                    address = Address(ip, str(interface.get("bridge")), str(interface.get("tag")))
                    found[address] = f"{option}.{slot}.{key}"
    return found


def _fixed(text: object) -> str | None:
    try:
        return str(ip_interface(str(text)).ip)
    except ValueError:
        # dhcp, auto or manual
        return None


def _others(api: Api, known: Collection[str]) -> Iterator[tuple[str, Item]]:
    rows = [row for vmid, row in located.guests(api).items() if vmid not in known]
    away = {row["node"] for row in located.offline(api, rows)}
    for row in rows:
        if row["node"] in away:
            continue
        try:
            settings = api.get(f"{located.path(row)}/config")
        except ApiError:
            # it has been moved or removed since it was listed
            continue
        tables = {"networks": _table(settings, "net"), "ipconfig": _table(settings, "ipconfig")}
        yield str(row["vmid"]), {**settings, **tables}


def _table(settings: Mapping[str, object], prefix: str) -> dict[str, dict[str, str]]:
    slots = [key for key in settings if re.fullmatch(rf"{prefix}\d+", key)]
    return {slot: dict(re.findall(r"([^,=]+)=([^,]*)", str(settings[slot]))) for slot in slots}
