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
from typing import Any, ClassVar

from ...core.effects import INTERRUPTS
from ...core.findings import Finding, Invalid, expected
from ...core.kinds import BOOL, INT, LIST, SET, Kind, array, properties, texts
from ...core.parsers import read_mac
from ...core.resource import Field, Item, Reference, Resource, Variant
from .. import cluster
from ..cluster import Node

Row = Mapping[str, Any]

PATH = "/cluster/sdn"
_SHORT: dict[str, str] = {
    "pattern": r"[a-zA-Z][a-zA-Z0-9]{1,7}",
    "meaning": "2 to 8 letters and digits, starting with a letter",
}
_VNI = (1, 16777215)
_COMMON = "nodes mtu ipam dns reversedns dnszone"
_FIRST_9: dict[str, Any] = {"since": (9, 0)}
_FIRST_92: dict[str, Any] = {"since": (9, 2)}


def _read_ip(value: Any) -> str:
    try:
        return str(ipaddress.ip_address(str(value).strip()))
    except ValueError:
        raise expected("an IP address", value) from None


def _read_network(value: Any) -> str:
    text = str(value).strip()
    try:
        network = ipaddress.ip_network(text, strict=False)
    except ValueError:
        network = None
    if network is None or "/" not in text:
        raise expected("a network such as 10.0.0.0/24", value)
    if ipaddress.ip_address(text.partition("/")[0]) != network.network_address:
        raise Invalid(f"expected a network, found '{text}'", f"Use {network}")
    return str(network)


def _read_ips(value: Any) -> list[str] | None:
    return sorted({_read_ip(one) for one in SET.read(value) or ()}) or None


_IP = Kind("IP address", _read_ip, str)
_IPS = Kind("IP addresses", _read_ips, ",".join, {"type": "list", "elements": "str"})
_MAC = Kind("MAC address", read_mac, str)
_ENTRIES = array(
    "DHCP ranges",
    properties("DHCP range", {"start-address": _read_ip, "end-address": _read_ip}),
    lambda one: ipaddress.ip_address(one.get("start_address", "::")).packed,
)


def _read_ranges(value: Any) -> Any:
    """Proxmox returns staged ranges as one text with the two addresses of each side by side (SDN.pm, encode_value)."""
    if isinstance(value, str):
        parts = value.split(",")
        value = [",".join(parts[number : number + 2]) for number in range(0, len(parts), 2)]
    return _ENTRIES.read(value)


RANGES = Kind(_ENTRIES.name, _read_ranges, _ENTRIES.write, _ENTRIES.option, _ENTRIES.keys)


def staged(row: Row) -> Row | None:
    """An item as it will be once everything is applied; None for one that will be deleted."""
    if row.get("state") == "deleted":
        return None
    pending = row.get("pending") or {}
    kept = {key: value for key, value in row.items() if key not in pending and key not in ("pending", "state")}
    return {**kept, **{key: value for key, value in pending.items() if value != "deleted"}}


class SdnObject(Resource):
    """What the module C(sdn) manages in its list C(option)."""

    option: ClassVar[str]
    together = "SDN controllers, zones, VNets and subnets"

    module = "sdn"
    runner = "resources.sdn.run.SdnModule"
    state_variable = "pve_sdn_state"
    description = (
        "Creates, changes and removes SDN controllers, zones, VNets and subnets.",
        "All changes are checked first, then staged in the right order, and applied together at the end.",
    )
    notes = (
        "Proxmox always applies all pending changes. If some of them do not match the given lists, the module changes nothing and"
        " fails, unless O(apply_pending=true). The next run applies what an interrupted one has staged.",
        "If Proxmox refuses a change, the module rolls back what it has staged. Proxmox VE 8 has no rollback: there, the changes"
        " stay pending until the next run.",
        "Lists that are not given are not changed. With O(state=overridden), an empty list removes everything of its kind, except"
        " for VNets that a guest uses, and the objects that these need.",
        "The module does not manage fabrics, prefix lists, route maps, IPAM and DNS plugins.",
    )
    examples = """
- name: Create a VLAN network, and one behind the nodes
  baremetal.proxmox.sdn:
    zones:
      - {zone: lan, type: vlan, bridge: vmbr0}
      - {zone: inner, type: simple, dhcp: dnsmasq, ipam: pve}
    vnets:
      - {vnet: web, zone: lan, tag: 30, alias: Web servers}
      - {vnet: lab, zone: inner}
    subnets:
      - vnet: lab
        subnet: 10.50.0.0/24
        gateway: 10.50.0.1
        snat: true
        dhcp_range:
          - {start_address: 10.50.0.100, end_address: 10.50.0.199}
  run_once: true

- name: Remove all other VNets, and all subnets
  baremetal.proxmox.sdn:
    vnets:
      - {vnet: web, zone: lan, tag: 30}
    subnets: []
    state: overridden
  run_once: true
"""
    options = {
        "apply_pending": {
            "description": [
                "Also apply pending changes that are not from this module, even if it has nothing to change itself.",
                "With O(state=overridden), pending objects that are not listed are removed.",
            ],
            "type": "bool",
            "default": False,
        }
    }
    returns = {
        "changes": {
            "description": "The changes in the order in which they were staged.",
            "returned": "unless O(state=gathered)",
            "type": "list",
            "elements": "dict",
            "sample": [{"table": "zones", "action": "create", "item": "lan", "set": ["bridge"]}],
        },
        "applied": {
            "description": "Whether the module applied changes, its own or those of an interrupted run.",
            "returned": "unless O(state=gathered)",
            "type": "bool",
        },
    }

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        # guests may be connected to it
        if change.action == "update" and {*change.to_set, *change.to_unset} != {"alias"}:
            yield INTERRUPTS

    def pending(self, api: Any) -> Iterable[Row]:
        """All items, running and staged."""
        return api.get(self.path, pending=1)

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Row]:
        return [row for row in map(staged, self.pending(api)) if row]

    def parents(self, item: Item) -> set[tuple[str, str]]:
        """The SDN objects that an item is built on, each as its list and its identifier."""
        return {(one.resource.option, one.name) for one in self.references(item) if issubclass(one.resource, SdnObject)}


def _check_peers(item: Item, kind: str) -> Iterator[Finding]:
    """VxlanPlugin.pm, EvpnPlugin.pm: the peers are either listed or those of a fabric."""
    if item["type"] == kind and bool(item.get("peers")) == bool(item.get("fabric")):
        yield Finding("", "requires either peers or fabric")


class Controller(SdnObject):
    name = "controller"
    plural = "SDN controllers"
    option = "controllers"
    variable = "pve_sdn_controllers"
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
        Field("fabric", "Fabric that provides the peers, instead of O(controllers[].peers).", **_FIRST_9),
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

    def check(self, item: Item) -> Iterable[Finding]:
        return _check_peers(item, "evpn")


class Zone(SdnObject):
    name = "zone"
    plural = "SDN zones"
    option = "zones"
    variable = "pve_sdn_zones"
    path = f"{PATH}/zones"
    key = Field("zone", "Name of the zone, 2 to 8 letters and digits.", **_SHORT)
    discriminator = Field(
        "type",
        "Type of the zone. V(simple) networks are local to each node, the others connect the nodes. Required to create a zone.",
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
        Field("ipam", "IPAM plugin, such as V(pve)."),
        Field("dhcp", "DHCP server.", choices=["dnsmasq"]),
        Field("dns", "DNS plugin."),
        Field("reversedns", "DNS plugin for reverse lookups."),
        Field("dnszone", "DNS domain of the guests. Requires O(zones[].dns).", along="dns"),
        Field("bridge", "Bridge of the nodes to use."),
        Field("bridge-disable-mac-learning", "Disable MAC address learning on the bridges.", BOOL, default=False),
        Field("tag", "Outer VLAN tag.", INT, limits=(1, 4094)),
        Field("vlan-protocol", "Protocol of the outer VLAN tag.", default="802.1q", choices=["802.1q", "802.1ad"]),
        Field("peers", "Addresses of the nodes for the VXLAN tunnels.", _IPS),
        Field("vxlan-port", "UDP port of the VXLAN tunnels.", INT, default=4789, limits=(1, 65535)),
        Field("fabric", "Fabric that provides the peers, instead of O(zones[].peers).", **_FIRST_9),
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
    path = f"{PATH}/vnets"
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

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[str]]:
        return cluster.uses(api, identities, {"": cluster.BRIDGE})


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
    path = f"{PATH}/vnets/{{vnet}}/subnets"
    key = Field("subnet", "Network, such as V(10.50.0.0/24).", Kind("network", _read_network, str))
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
TABLES: Mapping[str, SdnObject] = {one.option: one() for one in (Controller, Zone, Vnet, Subnet)}
