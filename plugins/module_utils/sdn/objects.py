# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Software-defined networks: controllers, zones, VNets and subnets (PVE/API2/Network/SDN/*.pm and PVE/Network/SDN/*.pm of
pve-network).

Everything is read with C(pending=1), which returns the running and the staged configuration at once: a row has the running
values, its C(state), and under C(pending) the staged values, of which C(deleted) is one that is unset. What depends on several
objects is checked in checks.py.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..core.effects import INTERRUPTS
from ..core.findings import Finding
from ..core.parsers import read_mac
from ..definitions.kinds import BOOL, INT, LIST, SET, Kind, array, properties, texts
from ..definitions.resource import Field, Item, Reference, Variant
from ..resources import guest_references
from ..resources.cluster import Node
from .common import PATH, Row, SdnObject, read_ip, read_network
from .fabrics import Fabric, FabricNode
from .services import DnsPlugin, Ipam

_SHORT: dict[str, str] = {
    "pattern": r"[a-zA-Z][a-zA-Z0-9]{1,7}",
    "meaning": "2 to 8 letters and digits, starting with a letter",
}
_VNI = (1, 16777215)
_COMMON = "nodes mtu ipam dns reversedns dnszone"
_FIRST_9: dict[str, Any] = {"since": (9, 0)}
_FIRST_92: dict[str, Any] = {"since": (9, 2)}


def _read_ips(value: Any) -> list[str] | None:
    return sorted({read_ip(one) for one in SET.read(value) or ()}) or None


_IP = Kind("IP address", read_ip, str)
_IPS = Kind("IP addresses", _read_ips, ",".join, {"type": "list", "elements": "str"})
_MAC = Kind("MAC address", read_mac, str)
_ENTRIES = array(
    "DHCP ranges",
    properties("DHCP range", {"start-address": read_ip, "end-address": read_ip}),
    lambda one: ipaddress.ip_address(one.get("start_address", "::")).packed,
)


def _read_ranges(value: Any) -> Any:
    """Proxmox returns staged ranges as one text with the two addresses of each side by side (SDN.pm, encode_value)."""
    if isinstance(value, str):
        parts = value.split(",")
        value = [",".join(parts[number : number + 2]) for number in range(0, len(parts), 2)]
    return _ENTRIES.read(value)


RANGES = replace(_ENTRIES, read=_read_ranges)


def _check_peers(item: Item, kind: str) -> Iterator[Finding]:
    """VxlanPlugin.pm, EvpnPlugin.pm: the peers are either listed or those of a fabric."""
    if item["type"] == kind and bool(item.get("peers")) == bool(item.get("fabric")):
        yield Finding("", "requires either peers or fabric")


class Controller(SdnObject):
    name = "controller"
    plural = "SDN controllers"
    option = "controllers"
    variable = "pve_sdn_controllers"
    essentials = {"asn": "AS {}", "peers": "peers {}"}
    path = f"{PATH}/controllers"
    key = Field(
        "controller",
        "Name of the controller.",
        pattern=r"[a-zA-Z](?:[a-zA-Z0-9_-]{0,62}[a-zA-Z0-9])",
        meaning="2 to 64 letters, digits, '-' and '_', starting with a letter",
    )
    discriminator = Field(
        "type", "Type of the controller. Required to create a controller.", choices=["evpn", "bgp", "isis"]
    )
    variants = {
        "evpn": Variant(
            required="asn", optional="peers fabric bgp-mode nodes peer-group-name route-map-in route-map-out"
        ),
        "bgp": Variant(
            required="asn node peers",
            optional="bgp-multipath-as-path-relax ebgp ebgp-multihop loopback route-map-in route-map-out",
        ),
        "isis": Variant(required="isis-domain isis-ifaces isis-net node", optional="loopback"),
    }
    fields = (
        Field("asn", "Autonomous system number.", INT, limits=(0, 4294967295)),
        Field("peers", "Addresses of the BGP peers.", _IPS),
        Field(
            "fabric", "Fabric that provides the peers, instead of O(controllers[].peers).", refers=Fabric, **_FIRST_9
        ),
        Field(
            "bgp-mode",
            "Whether the BGP peers belong to the same autonomous system (V(internal)) or to others (V(external)).",
            default="auto",
            choices=["auto", "external", "internal"],
            **_FIRST_92,
        ),
        Field("nodes", "Nodes that run the controller.", SET, Node, **_FIRST_92),
        Field("peer-group-name", "Name of the BGP peer group.", default="VTEP", **_FIRST_92),
        Field("route-map-in", "Route map for received routes.", **_FIRST_92),
        Field("route-map-out", "Route map for announced routes.", **_FIRST_92),
        Field("node", "Node that runs the controller.", refers=Node),
        Field(
            "bgp-multipath-as-path-relax",
            "Use several paths of the same length, even through different autonomous systems.",
            BOOL,
            default=False,
        ),
        Field("ebgp", "Use external BGP: the peers belong to other autonomous systems.", BOOL, default=False),
        Field("ebgp-multihop", "Maximum number of hops to external BGP peers.", INT, limits=(1, 255)),
        Field("loopback", "Loopback or dummy interface to use as the source of the EVPN network."),
        Field("isis-domain", "Name of the IS-IS domain."),
        Field("isis-ifaces", "Network interfaces for IS-IS.", SET),
        Field(
            "isis-net",
            "IS-IS network entity title of the node.",
            pattern=r"[a-fA-F0-9]{2}(\.[a-fA-F0-9]{4}){3,9}\.[a-fA-F0-9]{2}",
            meaning="a network entity title such as 49.0001.1921.6800.1002.00",
        ),
    )

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        # its BGP sessions end
        if change.action == "delete":
            yield INTERRUPTS

    def check(self, item: Item) -> Iterable[Finding]:
        return _check_peers(item, "evpn")


class Zone(SdnObject):
    name = "zone"
    plural = "SDN zones"
    option = "zones"
    variable = "pve_sdn_zones"
    essentials = {"bridge": "bridge {}", "nodes": ("on {}", "on all nodes")}
    path = f"{PATH}/zones"
    key = Field("zone", "Name of the zone, 2 to 8 letters and digits.", **_SHORT)
    discriminator = Field(
        "type",
        "Type of the zone. V(simple) zones are local to each node, whereas the other types connect the nodes. Required to"
        " create a zone.",
        choices=["simple", "vlan", "qinq", "vxlan", "evpn"],
    )
    variants = {
        "simple": Variant(optional=f"dhcp {_COMMON}"),
        "vlan": Variant(required="bridge", optional=f"bridge-disable-mac-learning {_COMMON}"),
        "qinq": Variant(required="bridge tag", optional=f"vlan-protocol bridge-disable-mac-learning {_COMMON}"),
        "vxlan": Variant(optional=f"peers fabric vxlan-port {_COMMON}"),
        "evpn": Variant(
            required="controller vrf-vxlan",
            optional="secondary-controllers exitnodes exitnodes-primary exitnodes-local-routing advertise-subnets"
            " disable-arp-nd-suppression rt-import mac vxlan-port bridge-disable-mac-learning"
            f" {_COMMON}",
        ),
    }
    fields = (
        Field("nodes", "Nodes that provide the zone. All nodes if unset.", SET, Node),
        Field("mtu", "MTU of the VNets.", INT, limits=(576, 65520)),
        Field("ipam", "IPAM plugin, such as V(pve).", refers=Ipam),
        Field("dhcp", "DHCP server.", choices=["dnsmasq"]),
        Field("dns", "DNS plugin.", refers=DnsPlugin),
        Field("reversedns", "DNS plugin for reverse lookups.", refers=DnsPlugin),
        Field("dnszone", "DNS domain of the guests. Requires O(zones[].dns).", along="dns"),
        Field("bridge", "Bridge on the nodes that the zone uses."),
        Field("bridge-disable-mac-learning", "Disable MAC address learning on the bridges.", BOOL, default=False),
        Field("tag", "Outer VLAN tag.", INT, limits=(1, 4094)),
        Field("vlan-protocol", "Protocol of the outer VLAN tag.", default="802.1q", choices=["802.1q", "802.1ad"]),
        Field("peers", "Addresses of the nodes for the VXLAN tunnels.", _IPS),
        Field("vxlan-port", "UDP port of the VXLAN tunnels.", INT, default=4789, limits=(1, 65535)),
        Field("fabric", "Fabric that provides the peers, instead of O(zones[].peers).", refers=Fabric, **_FIRST_9),
        Field("controller", "EVPN controller.", refers=Controller),
        Field("secondary-controllers", "Additional EVPN controllers.", texts("controllers"), Controller, **_FIRST_92),
        Field("vrf-vxlan", "VXLAN ID for routing between the VNets.", INT, limits=_VNI),
        Field("exitnodes", "Nodes that connect the zone to other networks.", SET, Node),
        Field("exitnodes-primary", "Preferred exit node.", refers=Node),
        Field("exitnodes-local-routing", "Let the exit nodes themselves connect to guests.", BOOL, default=False),
        Field("advertise-subnets", "Announce whole subnets in the EVPN network.", BOOL, default=False),
        Field("disable-arp-nd-suppression", "Disable ARP and ND suppression.", BOOL, default=False),
        Field(
            "rt-import",
            "Route targets to import, such as V(65000:100).",
            LIST,
            pattern=r"\d+:\d+",
            meaning="a route target such as 65000:100",
        ),
        Field(
            "mac",
            "MAC address of the gateway on all nodes. Proxmox generates one.",
            _MAC,
            generated=True,
            pattern=r"[0-9A-F][02468ACE](?::[0-9A-F]{2}){5}",
            meaning="a unicast MAC address",
        ),
    )

    def check(self, item: Item) -> Iterable[Finding]:
        return _check_peers(item, "vxlan")


class Vnet(SdnObject):
    name = "VNet"
    plural = "SDN VNets"
    option = "vnets"
    variable = "pve_sdn_vnets"
    essentials = {"zone": "in zone {}", "tag": "tag {}"}
    path = f"{PATH}/vnets"
    reported = ("type",)
    key = Field("vnet", "Name of the VNet, 2 to 8 letters and digits. Guests use it as a bridge.", **_SHORT)
    fields = (
        Field("zone", "Zone of the VNet.", refers=Zone, required=True),
        Field(
            "tag", "VLAN tag or VXLAN ID. Required in all zones except type V(simple) and V(qinq).", INT, limits=_VNI
        ),
        # VnetPlugin.pm: its class has the range from ) to _, and only ASCII letters survive being read back
        Field(
            "alias",
            "Description of the VNet. Proxmox only keeps ASCII letters, digits and some punctuation.",
            pattern=r"[ \t\f\v(-_a-z]{1,256}",
            meaning=r"at most 256 unaccented letters, digits, blanks and ( ) * + , - . / : ; < = > ? @ [ \ ] ^ _",
        ),
        Field("vlanaware", "Let guests use VLAN tags inside the VNet.", BOOL, default=False),
        Field("isolate-ports", "Isolate the guests of the VNet from each other.", BOOL, default=False),
    )

    def arrange(self, changes: Sequence[Any], present: Mapping[str, Any]) -> Sequence[Any]:
        """A tag is free only when its VNet got another one, or is deleted."""
        left, ordered = list(changes), []
        while left:
            taken = {_tag(one.present.values): one.key for one in left if one.present}
            free = (one for one in left if one.action == "delete" or taken.get(_tag_after(one), one.key) == one.key)
            first = next(free, left[0])
            left.remove(first)
            ordered.append(first)
        return ordered

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[object]]:
        return guest_references.find_users(api, identities, guest_references.list_bridges)


def _tag(values: Item) -> tuple[Any, Any]:
    return (values.get("zone"), values["tag"]) if values.get("tag") else (values.get("zone"), object())


def _tag_after(change: Any) -> tuple[Any, Any]:
    return _tag({**(change.present.values if change.present else {}), **change.to_set})


class Subnet(SdnObject):
    """POST takes the network, PUT and DELETE the identifier C(ZONE-NETWORK-MASK)."""

    name = "subnet"
    plural = "SDN subnets"
    option = "subnets"
    variable = "pve_sdn_subnets"
    essentials = {"gateway": ("gateway {}", "no gateway"), "snat": "with NAT", "dhcp_range": "DHCP: {}"}
    path = f"{PATH}/vnets/{{vnet}}/subnets"
    reported = ("type", "id", "cidr", "network", "mask", "zone")
    key = Field("subnet", "Network, such as V(10.50.0.0/24).", Kind("network", read_network, str))
    scope = (Field("vnet", "VNet of the subnet.", refers=Vnet),)
    fields = (
        Field("gateway", "Gateway address. In V(simple) and V(evpn) zones, the nodes use it.", _IP),
        Field("snat", "Use source NAT for traffic to other networks.", BOOL, default=False),
        Field("dhcp-range", "DHCP ranges, each with a C(start_address) and an C(end_address).", RANGES),
        Field("dhcp-dns-server", "DNS server for DHCP clients.", _IP),
        Field("dnszoneprefix", "Prefix of the DNS domain of the zone for guests in this subnet."),
    )

    def pending(self, api: Any) -> Iterable[Row]:
        for vnet in Vnet().rows(api):
            for row in api.get(self.path.format(vnet=vnet["vnet"]), pending=1):
                yield {**row, "subnet": row["cidr"]}

    def references(self, item: Item) -> Iterator[Reference]:
        if "vnet" in item:
            yield Reference("vnet", Vnet, item["vnet"])

    def check(self, item: Item) -> Iterable[Finding]:
        """SubnetPlugin.pm: the gateway is in the network, except for a point-to-point connection, and so are the ranges."""
        network = ipaddress.ip_network(item["subnet"])
        gateway = item.get("gateway")
        single = network.version == 4 and network.prefixlen == 32
        if gateway and not single and ipaddress.ip_address(gateway) not in network:
            yield Finding("gateway", f"{gateway} is not in {network}")
        last = None
        for one in item.get("dhcp_range") or ():
            if not one.get("start_address") or not one.get("end_address"):
                yield Finding("dhcp_range", "each range requires start_address and end_address")
                continue
            start, end = (ipaddress.ip_address(one[name]) for name in ("start_address", "end_address"))
            yield from (
                Finding("dhcp_range", f"{address} is not in {network}")
                for address in (start, end)
                if address not in network
            )
            if start.version != end.version or start > end:
                yield Finding("dhcp_range", f"the range from {start} to {end} ends before it starts")
            elif last is not None and last.version == start.version and start <= last:
                yield Finding("dhcp_range", f"{start} is already in another range")
            last = end

    def place(self, identity: str) -> tuple[str, str]:
        vnet, _blank, network = identity.partition(" ")
        return self.path.format(vnet=vnet), network

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        super().create(api, change, {"type": "subnet", **form})

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.put(self._address(change), **form, **self.unset(change.to_unset))

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.delete(self._address(change))

    def _address(self, change: Any) -> str:
        return f"{self.place(change.key)[0]}/{change.present.raw['id']}"


# By the lists of the module, in the order of their references
TABLES: Mapping[str, SdnObject] = {
    one.option: one() for one in (Ipam, DnsPlugin, Fabric, FabricNode, Controller, Zone, Vnet, Subnet)
}
