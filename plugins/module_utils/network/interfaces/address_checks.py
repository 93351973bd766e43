# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is wrong with the addresses, gateways and routes of a list of interfaces."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from typing import Any, Union

from ...core.findings import Finding
from ...interfaces import terms

# not with `|`: the pylint of ansible-test takes that for an operation
Interface = Union[ipaddress.IPv4Interface, ipaddress.IPv6Interface]  # noqa: UP007

METHODS = {"method": ("static", "dhcp", "manual"), "method6": ("static", "dhcp", "auto", "manual")}
VERSIONS = {4: ("method", "gateway"), 6: ("method6", "gateway6")}
_ADDED_ROUTE = re.compile(r"\b(?:r|ro|route)\s+(?:a|add|replace|append)\s+(?:(?:to|-net|-host)\s+)?([\da-fA-F.:/]+)")


def addresses(item: Mapping[str, Any], version: int | None = None) -> list[Interface]:
    """The valid addresses of an interface, in their order."""
    found = [parsed for text in terms.name_list(item.get("addresses")) if (parsed := _interface(text))]
    return [address for address in found if version in (None, address.version)]


def stands_alone(address: Interface) -> bool:
    """Whether it has no network around it, as on rented servers. ifupdown2 adds gateways with C(onlink)."""
    return address.network.prefixlen == address.max_prefixlen


def destinations(item: Mapping[str, Any]) -> list[Interface]:
    """Where the routes of an interface lead, including those that its commands add."""
    texts = [str(route.get("to")) for route in item.get("routes") or () if isinstance(route, Mapping)]
    texts += _ADDED_ROUTE.findall(str(item.get("post_up")))
    return [parsed for text in texts if (parsed := _interface(text))]


def _interface(text: str) -> Interface | None:
    try:
        return ipaddress.ip_interface(text)
    except ValueError:
        return None


def _address(text: Any) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        return ipaddress.ip_address(str(text))
    except ValueError:
        return None


def single(item: Mapping[str, Any]) -> Iterator[Finding]:
    """What is wrong with one interface by itself."""
    for text in terms.name_list(item.get("addresses")):
        yield from _assigned(text)
    for version, (method, gateway) in VERSIONS.items():
        yield from _method(item, version, method)
        if terms.given(item, gateway):
            yield from _gateway(item, version, gateway)
    yield from _routes(item)


def warn_of_empty_prefix(item: Mapping[str, Any]) -> Iterator[Finding]:
    for address in addresses(item):
        if address.network.prefixlen == 0:
            problem = f"{address} has the prefix 0, which describes no network"
            yield Finding("addresses", problem, "Give it the prefix of its subnet", warning=True)


def _assigned(text: str) -> Iterator[Finding]:
    parsed = _interface(text)
    if parsed is None or "/" not in text:
        yield Finding("addresses", f"expected an address with its prefix such as 192.0.2.11/24, found '{text}'")
    elif parsed.ip.is_multicast or parsed.ip.is_unspecified or parsed.ip.is_loopback:
        yield Finding("addresses", f"{text} cannot be assigned to an interface")
    elif parsed.version == 4 and parsed.network.prefixlen < 31:
        reserved = {parsed.network.network_address: "network", parsed.network.broadcast_address: "broadcast"}
        if kind := reserved.get(parsed.ip):
            yield Finding("addresses", f"{parsed.ip} is the {kind} address of {parsed.network}, not a host address")


def _method(item: Mapping[str, Any], version: int, field: str) -> Iterator[Finding]:
    method = item.get(field)
    if not method:
        return
    if method not in METHODS[field]:
        yield Finding(field, f"expected one of {', '.join(METHODS[field])}, found '{method}'")
    elif method == "static" and not addresses(item, version):
        yield Finding(field, f"`static` requires an IPv{version} address")
    elif method != "static" and addresses(item, version):
        yield Finding(field, f"`{method}` cannot be combined with an IPv{version} address")


def _gateway(item: Mapping[str, Any], version: int, field: str) -> Iterator[Finding]:
    gateway, assigned = _address(item[field]), addresses(item, version)
    if gateway is None or gateway.version != version:
        hint = f"Use {VERSIONS[gateway.version][1]}" if gateway else ""
        yield Finding(field, f"expected an IPv{version} address, found '{item[field]}'", hint)
    elif not assigned:
        # an invalid address has its own finding
        if all(_interface(text) for text in terms.name_list(item.get("addresses"))):
            yield Finding(field, f"requires an IPv{version} address on the same interface")
    elif not gateway.is_link_local and not any(gateway in one.network or stands_alone(one) for one in assigned):
        networks = " or ".join(dict.fromkeys(str(address.network) for address in assigned))
        yield Finding(field, f"{gateway} is not in {networks}")
    elif any(gateway == address.ip for address in assigned):
        yield Finding(field, f"{gateway} is the interface's own address")


def _routes(item: Mapping[str, Any]) -> Iterator[Finding]:
    for route in item.get("routes") or []:
        if not isinstance(route, Mapping) or set(route) - {"to", "via", "metric"} or not route.get("to"):
            yield Finding("routes", f"expected to, via and optionally metric, found '{route}'")
            continue
        try:
            to = ipaddress.ip_network(str(route["to"]))
        except ValueError:
            yield Finding("routes", f"to: expected a network such as 198.51.100.0/24, found '{route['to']}'")
            continue
        if to.prefixlen == 0:
            yield Finding("routes", f"{to} is the default route", f"Use {VERSIONS[to.version][1]} instead")
        via = _address(route.get("via"))
        if via is None or via.version != to.version:
            found = f"'{route['via']}'" if route.get("via") else "nothing"
            yield Finding("routes", f"via: expected an IPv{to.version} address, found {found}")
        if route.get("metric") is not None and not str(route["metric"]).isdecimal():
            yield Finding("routes", f"metric: expected a number, found '{route['metric']}'")


def across(by_name: Mapping[str, Any], vrfs: Mapping[str, str]) -> Iterator[Finding]:
    """What is wrong between interfaces: an address twice, two default gateways of one family in one VRF.

    Interfaces can share an address if routes tell them apart, as in a full mesh or with routed guests.
    """
    seen: dict[Any, str] = {}
    vrfs = {name: vrfs.get(name) or terms.vrf_of(item, by_name) for name, item in by_name.items()}
    for name, item in by_name.items():
        for address in addresses(item):
            shared = stands_alone(address) or address.is_link_local or destinations(item)
            for key in [(address.ip, name), *([] if shared else [(vrfs.get(name, ""), address.ip)])]:
                if key in seen:
                    yield Finding(f"[{name}].addresses", f"{address.ip} is already assigned to {seen[key]}")
                    break
                seen[key] = name
    for _method_name, field in VERSIONS.values():
        owners: dict[str, str] = {}
        for name, item in by_name.items():
            if terms.given(item, field) and (owner := owners.setdefault(vrfs.get(name, ""), name)) != name:
                yield Finding(f"[{name}].{field}", f"{owner} already has a default gateway")
