# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values of fabrics and their nodes (sdn/fabric/section_config of proxmox-ve-config)."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Mapping
from dataclasses import replace

from ..core import identifiers
from ..core.findings import Invalid, expected
from ..core.parsers import read_bool
from ..definitions.kinds import STR, Kind, array, one_of, properties, texts, within
from .common import read_ip

Entry = dict[str, object]


def _of_version(read: Callable[[object], str], version: int, meaning: str) -> Callable[[object], str]:
    def checked(value: object) -> str:
        text = read(value)
        if ipaddress.ip_interface(text).version != version:
            raise expected(meaning, value)
        return text

    return checked


def _read_interface_address(value: object) -> str:
    text = str(value).strip()
    try:
        address = ipaddress.ip_interface(text)
    except ValueError:
        address = None
    if address is None or "/" not in text:
        raise expected("an address with its prefix length", value)
    return str(address)


def _read_prefix(value: object) -> str:
    """Proxmox clears the host bits when it creates a fabric, and keeps them in an update."""
    return str(ipaddress.ip_interface(_read_interface_address(value)).network)


def _read_area(value: object) -> str:
    text = str(value).strip()
    try:
        area_number(text)
    except ValueError:
        raise expected("a number or an IPv4 address", value) from None
    return str(int(text)) if text.isdecimal() else text


def area_number(area: str) -> int:
    """0 and 0.0.0.0 are the same OSPF area."""
    return int(ipaddress.IPv4Address(int(area) if area.isdecimal() else area))


def _matching(pattern: str, meaning: str) -> Callable[[object], str]:
    def read(value: object) -> str:
        if not re.fullmatch(pattern, str(value)):
            raise expected(meaning, value)
        return str(value)

    return read


def _requiring(*keys: str) -> Callable[[Entry], Entry]:
    def settle(entry: Entry) -> Entry:
        for key in keys:
            if key not in entry:
                raise Invalid("required", path=key)
        # false is the default of every switch, and Proxmox generates the keys
        return {key: value for key, value in entry.items() if value is not False and key != "public_key"}

    return settle


def _settle_peer(entry: Entry) -> Entry:
    """Only the interfaces of cluster nodes have names."""
    kind = "internal" if "node_iface" in entry else "external"
    if entry.get("type", kind) != kind:
        raise Invalid("required for type internal, and not valid for type external", path="node_iface")
    return {**_requiring("node", "iface")(entry), "type": kind}


def _named(value: object) -> object:
    """An interface without settings may be given by its name."""
    if not isinstance(value, list):
        return value
    return [{"name": one} if isinstance(one, str) and "=" not in one else one for one in value]


def _by(*keys: str) -> Callable[[Mapping[str, object]], list[str]]:
    return lambda entry: [str(entry.get(key, "")) for key in keys]


_INTERFACE_NAME = _matching(r"[A-Za-z0-9][A-Za-z0-9_.:-]{0,14}", "an interface name of at most 15 characters")
INTERFACE = properties(
    "interface",
    {
        "name": _INTERFACE_NAME,
        "ip": _of_version(_read_interface_address, 4, "an IPv4 address with its prefix length"),
        "ip6": _of_version(_read_interface_address, 6, "an IPv6 address with its prefix length"),
        "hello_multiplier": within(2, 100),
        "network_type": one_of("broadcast", "non-broadcast", "point-to-multipoint", "point-to-point"),
        "listen_port": within(1, 65535),
        "ip6_ll": read_bool,
        "public_key": STR.read,
    },
    settle=_requiring("name"),
)
INTERFACES = replace(
    array("interfaces", INTERFACE, _by("name")),
    typed=_named,
    keys=[key for key in INTERFACE.keys if key != "public_key"],
)
PEERS = array(
    "peers",
    properties(
        "peer",
        {
            "iface": _INTERFACE_NAME,
            "node": _matching(identifiers.NODE.pattern, "a node of the fabric"),
            "node_iface": _INTERFACE_NAME,
            "type": one_of("internal", "external"),
            "endpoint": _matching(r"[^\s,=]+", "an address or a host name"),
            "skip_route_generation": read_bool,
        },
        settle=_settle_peer,
    ),
    _by("iface", "node", "node_iface"),
)
REDISTRIBUTE = array(
    "route sources",
    properties(
        "route source",
        {
            "source": one_of("bgp", "connected", "kernel", "ospf", "static"),
            "route-map": _matching(r"[\w-]+", "the name of a route map"),
        },
        settle=_requiring("source"),
    ),
    _by("source"),
)
AREA = Kind("OSPF area", _read_area, str)
IPV4 = Kind("IPv4 address", _of_version(read_ip, 4, "an IPv4 address"), str)
IPV6 = Kind("IPv6 address", _of_version(read_ip, 6, "an IPv6 address"), str)
IPV4_PREFIX = Kind("IPv4 network", _of_version(_read_prefix, 4, "an IPv4 network"), str)
IPV6_PREFIX = Kind("IPv6 network", _of_version(_read_prefix, 6, "an IPv6 network"), str)
NETWORKS = texts("networks", _read_interface_address)
