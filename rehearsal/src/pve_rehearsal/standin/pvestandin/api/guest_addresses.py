"""Addresses of running guests (PVE/API2/Qemu/Agent.pm, get_interfaces in PVE/LXC.pm).

Guests have the addresses of their configuration, and a guest agent if it is enabled.
"""

from __future__ import annotations

import re
from typing import Any

from .. import guests
from ..registry import Context, endpoint
from . import guest_agent

_LOOPBACK = ("lo", "00:00:00:00:00:00", ["127.0.0.1/8", "::1/128"])


@endpoint("GET", "/nodes/{node}/qemu/{vmid}/agent/network-get-interfaces")
def agent_interfaces(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    config = guest_agent.require(ctx.node, str(params["vmid"]))
    found = [_LOOPBACK]
    for number in _slots(config):
        address = re.search(r"=([0-9A-F:]{17})", config[f"net{number}"])
        found.append((f"ens{18 + number}", address[1].lower() if address else "", _fixed(config, f"ipconfig{number}")))
    families = {True: "ipv6", False: "ipv4"}
    return {"result": [_interface(*one, families) for one in found]}


@endpoint("GET", "/nodes/{node}/lxc/{vmid}/interfaces")
def container_interfaces(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]] | None:
    vmid = str(params["vmid"])
    config = guests.read(ctx.node, vmid, "lxc").current
    if not guests.running(vmid):
        return None
    found = [_LOOPBACK]
    for number in _slots(config):
        entry = dict(part.partition("=")[::2] for part in config[f"net{number}"].split(","))
        found.append((entry["name"], entry["hwaddr"].lower(), _fixed(config, f"net{number}")))
    answer = []
    for name, hardware, addresses in found:
        short = {"inet6" if ":" in one else "inet": one for one in addresses}
        families = {True: "inet6", False: "inet"}
        answer.append({**_interface(name, hardware, addresses, families), **short, "hwaddr": hardware})
    return answer


def _slots(config: dict[str, Any]) -> list[int]:
    return sorted(int(key[3:]) for key in config if re.fullmatch(r"net\d+", key))


def _fixed(config: dict[str, Any], slot: str) -> list[str]:
    return re.findall(r"(?:^|,)ip6?=([0-9a-fA-F:.]+/\d+)", str(config.get(slot, "")))


def _interface(name: str, hardware: str, addresses: list[str], families: dict[bool, str]) -> dict[str, Any]:
    entries = [
        {"ip-address": ip, "ip-address-type": families[":" in ip], "prefix": int(prefix)}
        for ip, _slash, prefix in (one.partition("/") for one in addresses)
    ]
    return {"name": name, "hardware-address": hardware, "ip-addresses": entries}
