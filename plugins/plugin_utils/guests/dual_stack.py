# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The keys C(address6) and C(gateway6) of an entry of C(pve_guests)."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils.core.findings import Invalid, expected
from ..common import ip
from .guest import Guest
from .site import Site


def addressing(guest: Guest, site: Site, *, first_is_ipv6: bool) -> dict[str, str | None]:
    """C(ip6) and C(gw6). Prefix and gateway default to those of the network that contains the address. Raises C(Invalid)."""
    values = guest.data
    _check_keys(guest, first_is_ipv6=first_is_ipv6)
    if first_is_ipv6 or "address6" not in values:
        return {}
    text = str(values["address6"] or "").strip().lower()
    if text in ("", "auto", "dhcp"):
        return {"ip6": text or None}
    home = _home(text, site)
    if home and "/" not in text:
        text += f"/{str(home['cidr']).rpartition('/')[2]}"
    _check_address(text, values["address6"])
    return {"ip6": text, **_gateway(values, home)}


def _check_keys(guest: Guest, *, first_is_ipv6: bool) -> None:
    if first_is_ipv6 and guest.in_entry("address6") and guest.get("address6"):
        raise Invalid("address is an IPv6 address already", "Put the IPv4 address there", "address6")
    if guest.in_entry("gateway6") and guest.get("gateway6") and not guest.get("address6"):
        raise Invalid("only valid with address6", path="gateway6")


def _home(text: str, site: Site) -> Mapping[str, Any]:
    """The network in C(pve_networks) that contains the address."""
    address = ip.address(text.partition("/")[0])
    if address is None:
        return {}
    known = (one for one in site.networks.values() if isinstance(one, Mapping))
    return next((one for one in known if address in (ip.network(one.get("cidr")) or ())), {})


def _check_address(text: str, written: object) -> None:
    net = ip.network(text)
    if net is None or net.version != 6:
        raise expected("an IPv6 address with its prefix, auto or dhcp", written).inside("address6")
    if why := ip.reserved(net.ip, net):
        raise Invalid(f"{net.ip} is {why} of {net.cidr}", path="address6")


def _gateway(values: Mapping[str, Any], home: Mapping[str, Any]) -> dict[str, str | None]:
    gateway = values.get("gateway6", home.get("gateway"))
    if not gateway:
        return {"gw6": None} if "gateway6" in values else {}
    via = ip.address(gateway)
    if via is None or via.version != 6:
        raise expected("an IPv6 address", gateway).inside("gateway6")
    return {"gw6": str(gateway)}
