# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first network interface of an entry of C(pve_guests): its bridge, VLAN, addresses and gateways."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from ...module_utils.core.findings import Invalid, expected, missing
from ..common import ip
from . import dual_stack
from .guest import Guest
from .site import Site
from .values import Origin, Value

if TYPE_CHECKING:
    from netaddr import IPNetwork

# The address of a guest that gets the next free one of its network
NETBOX = "netbox"


@dataclass(frozen=True)
class Connection:
    """C(net), C(net6): the fixed addresses from C(address) and C(address6), with their networks.

    C(pool): the network in which NetBox chooses the address. With it, C(net) is None until the address is reserved.
    C(interface): the module options C(bridge) and C(tag). C(addressing): C(ip), C(gw), C(ip6) and C(gw6). In both, a missing
    option is not managed, and None removes it.
    """

    net: IPNetwork | None
    net6: IPNetwork | None
    pool: IPNetwork | None
    interface: Mapping[str, Value]
    addressing: Mapping[str, Value]

    @property
    def vlan(self) -> int | None:
        return self.interface["tag"].data if "tag" in self.interface else None

    @property
    def fixed(self) -> list[IPNetwork]:
        return [one for one in (self.net, self.net6) if one is not None]

    def network(self, version: int) -> IPNetwork | None:
        """The fixed address of this IP version, with its network."""
        return next((one for one in self.fixed if one.version == version), None)


def read_connection(guest: Guest, site: Site) -> Connection:
    """Raises C(Invalid)."""
    values, pool = guest.data, None
    if values.get("address") == NETBOX:
        pool = netbox_pool(values, site)
        values = {**values, "address": _reservation(guest.name, site)}
    home = _home(values, site)
    text = _with_prefix(str(values.get("address") or ""), home)
    net = _fixed(text)
    interface = _interface(guest, home)
    first = _addressing(text, net, values, home)
    second = dual_stack.addressing(guest, site, first_is_ipv6="ip6" in first)
    addressing = _traced(first, guest, "address", "gateway") | _traced(second, guest, "address6", "gateway6")
    return Connection(net, ip.network(second.get("ip6")), pool, interface, addressing)


def _traced(options: Mapping[str, str | None], guest: Guest, address: str, gateway: str) -> dict[str, Value]:
    """Return an address and its gateway as values that come from these two keys of the guest."""
    found = {}
    for option, data in options.items():
        if option.startswith("ip"):
            found[option] = guest.values[address].becomes(data, "network")
        else:
            found[option] = guest.values.get(gateway, guest.values[address]).becomes(data)
    return found


def netbox_pool(values: Mapping[str, Any], site: Site) -> IPNetwork | None:
    """The network in which NetBox chooses the address. Raises C(Invalid)."""
    if home := _home(values, site):
        return ip.network(home["cidr"])
    raise Invalid("`netbox` requires a network", "Set network or vlan to one in pve_networks", "address")


def _reservation(name: str, site: Site) -> str | None:
    if site.addresses is None:
        return None
    if name not in site.addresses:
        raise Invalid("`netbox` requires a connection to NetBox", "Set pve_guest_netbox", "address")
    return site.addresses[name]


def _home(values: Mapping[str, Any], site: Site) -> Mapping[str, Any]:
    """The network in C(pve_networks) that a guest names, or that its address or VLAN belongs to."""
    known = {str(name): one for name, one in site.networks.items() if isinstance(one, Mapping) and one.get("cidr")}
    if named := str(values.get("network") or ""):
        if named not in known:
            raise Invalid(missing("network", named, known), "List it in pve_networks", "network")
        return known[named]
    address = ip.address(str(values.get("address") or "").partition("/")[0])
    for one in known.values():
        net = ip.network(one["cidr"])
        if net is not None and address is not None and address in net:
            return one
    return next((one for one in known.values() if "vlan" in values and one.get("vlan") == values["vlan"]), {})


def _with_prefix(text: str, home: Mapping[str, Any]) -> str:
    if text in ("", "dhcp") or "/" in text or not home:
        return text
    return f"{text}/{str(home['cidr']).rpartition('/')[2]}"


def _fixed(text: str) -> IPNetwork | None:
    if text in ("", "dhcp"):
        return None
    net = ip.network(text)
    if net is None:
        raise expected("an address with its prefix, such as 192.0.2.10/24, or dhcp", text).inside("address")
    if why := ip.reserved(net.ip, net):
        raise Invalid(f"{net.ip} is {why} of {net.cidr}", path="address")
    return net


def _interface(guest: Guest, home: Mapping[str, Any]) -> dict[str, Value]:
    values = guest.values
    tag = values.get("vlan", Value(home.get("vlan"), Origin.IMPLIED))
    vlan = tag.data
    if vlan and not (str(vlan).isdecimal() and int(vlan) in range(1, 4095)):
        raise expected("a number from 1 to 4094", vlan).inside("vlan")
    interface = {"bridge": values["bridge"]}
    if home or "vlan" in values:
        interface["tag"] = tag.becomes(int(vlan) if vlan else None, "network")
    return interface


def _addressing(
    text: str, net: IPNetwork | None, values: Mapping[str, Any], home: Mapping[str, Any]
) -> dict[str, str | None]:
    if net is None:
        return {"ip": text} if text else {}
    option, via = ("ip6", "gw6") if net.version == 6 else ("ip", "gw")
    # a network of its own has no gateway
    of_network = home.get("gateway") if _within(net, home) else None
    if gateway := values.get("gateway", of_network):
        return {option: text, via: str(gateway)}
    return {option: text, via: None} if "gateway" in values else {option: text}


def _within(net: IPNetwork, home: Mapping[str, Any]) -> bool:
    return net.ip in (ip.network(home.get("cidr")) or ())
