# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of the traffic that the features of a cluster need, beyond what Proxmox's firewall accepts by itself. Pure.

The validation, C(pve_firewall_feature_rules) and the guard for running guests all read this table.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..sdn.layout import Item, Layout
from .rules import Rule

# Proxmox allows 512 characters for the source of a rule
_PEERS_PER_RULE = 12


@dataclass(frozen=True)
class Service:
    """C(match): the part of a rule that selects it. C(ports): those to try. C(reply): the port of untracked answers."""

    match: Mapping[str, str]
    proto: str
    ports: Sequence[int] = (0,)
    reply: int = 0

    @classmethod
    def at(cls, proto: str, port: int) -> Service:
        return cls({"proto": proto, "dport": str(port)}, proto, (port,))


ANYTHING = Service({}, "tcp", (443,))
BFD = Service({"proto": "udp", "dport": "3784,4784"}, "udp", (3784,))
BGP = Service({"macro": "BGP"}, "tcp", (179,))
CEPH = Service({"macro": "Ceph"}, "tcp", (3300, 6800))
COROSYNC = Service({"proto": "udp", "dport": "5405:5412"}, "udp", (5405,))
DHCP = Service({"macro": "DHCPfwd"}, "udp", (67,), reply=68)
DHCP6 = Service({"macro": "DHCPv6"}, "udp", (547,), reply=546)
DNS = Service({"macro": "DNS"}, "udp", (53,))
INSECURE = Service({"proto": "tcp", "dport": "60000:60050"}, "tcp", (60000,))
OSPF = Service({"macro": "OSPF"}, "89")
SSH = Service({"macro": "SSH"}, "tcp", (22,))
VRRP = Service({"proto": "112"}, "112")


@dataclass(frozen=True)
class Need:
    """One row.

    peers     the addresses or networks at the other end, empty for any
    client    the address or network that packets come from, if the rule does not name it
    local     the address of the node that the rule names
    nodes     the nodes that need it, empty for all
    vnets     the VNets whose guests depend on it
    mutual    the nodes also open such connections
    optional  the feature works without it
    private   only the user knows the peers, so that no rule is added
    only      the one direction that is filtered, if that is not the incoming one
    """

    feature: str
    service: Service
    peers: Sequence[str] = ()
    iface: str = ""
    client: str = ""
    local: str = ""
    nodes: Sequence[str] = ()
    vnets: Sequence[str] = ()
    mutual: bool = True
    optional: bool = False
    private: bool = False
    only: str = ""

    @property
    def directions(self) -> tuple[str, ...]:
        if self.only:
            return (self.only,)
        return ("in", "out") if self.mutual or self.service.reply else ("in",)

    def rule(self, direction: str) -> Rule:
        remote, local = ("source", "dest") if direction == "in" else ("dest", "source")
        rule = {"type": direction, "action": "ACCEPT", **self.service.match}
        rule |= {"iface": self.iface, remote: ",".join(self.peers), local: self.local}
        return {name: value for name, value in rule.items() if value}


@dataclass
class Features:
    """C(ceph): its public and cluster networks, None without Ceph. C(addresses): the main ones of the nodes.

    C(nftables): the nodes with that backend, if there are other nodes to talk to.
    """

    sdn: Layout = field(default_factory=Layout)
    datacenter: Item = field(default_factory=dict)
    ceph: Sequence[str] | None = None
    gateways: Sequence[str] = ()
    gateway_port: int = 0
    gateways_share_address: bool = False
    backup_servers: Sequence[str] = ()
    addresses: Sequence[str] = ()
    nftables: Sequence[str] = ()


def needs(features: Features) -> Iterator[Need]:
    """Yield rows that each fit into one rule."""
    for rows in (
        _cluster,
        _ceph,
        _gateways,
        _backup_servers,
        _transfers,
        _tunnels,
        _controllers,
        _fabrics,
        _dhcp,
        _nat,
    ):
        for need in rows(features):
            yield from _split(need)


def _split(need: Need) -> Iterator[Need]:
    if not need.peers:
        yield need
    for is_ipv6 in (False, True):
        peers = [one for one in need.peers if (":" in one) == is_ipv6]
        for start in range(0, len(peers), _PEERS_PER_RULE):
            yield replace(need, peers=peers[start : start + _PEERS_PER_RULE])


def _network(text: object) -> str:
    """Proxmox takes a network with host bits for these features, but not in a rule. An invalid one is empty."""
    try:
        return str(ipaddress.ip_network(str(text), strict=False))
    except ValueError:
        return ""


def _cluster(features: Features) -> Iterator[Need]:
    """Corosync's links may be in any network."""
    if not features.nftables:
        return
    yield Need("corosync", COROSYNC, nodes=features.nftables, only="out")
    for name, service in (("SSH", SSH), ("the API", Service.at("tcp", 8006))):
        yield Need(f"{name} between the nodes", service, features.addresses, nodes=features.nftables, only="out")


def _ceph(features: Features) -> Iterator[Need]:
    if features.ceph is None:
        return
    networks = list(dict.fromkeys(filter(None, map(_network, features.ceph))))
    yield Need("Ceph", CEPH, networks[:1], private=not networks)
    for network in networks[1:]:
        # the monitors are only in the public network
        yield Need("Ceph", replace(CEPH, ports=(6800,)), [network])


def _gateways(features: Features) -> Iterator[Need]:
    if features.gateways:
        service = Service.at("tcp", features.gateway_port)
        yield Need("S3 of the object gateways", service, nodes=features.gateways, mutual=False, private=True)
    if len(features.gateways) > 1 and features.gateways_share_address:
        yield Need("VRRP of the object gateways", VRRP, nodes=features.gateways)


def _backup_servers(features: Features) -> Iterator[Need]:
    if features.backup_servers and features.addresses:
        yield Need("backups to a node", Service.at("tcp", 8007), features.addresses, nodes=features.backup_servers)


def _transfers(features: Features) -> Iterator[Need]:
    for name in ("migration", "replication"):
        settings = features.datacenter.get(name) or {}
        network = _network(settings.get("network"))
        if network:
            yield Need(name, SSH, [network])
        peers = [network] if network else features.addresses
        if peers and settings.get("type") == "insecure":
            yield Need(f"insecure {name}", INSECURE, peers)


def _vnets(sdn: Layout, zones: Sequence[Item]) -> list[str]:
    names = {zone["zone"] for zone in zones}
    return [name for name, vnet in sdn.all("vnets").items() if vnet.get("zone") in names]


def _tunnels(features: Features) -> Iterator[Need]:
    sdn = features.sdn
    for name, zone in sdn.all("zones").items():
        if peers := sdn.peers(zone):
            service = Service.at("udp", zone.get("vxlan_port") or 4789)
            yield Need(
                f"VXLAN of zone {name}", service, peers, nodes=zone.get("nodes") or (), vnets=_vnets(sdn, [zone])
            )


def _controllers(features: Features) -> Iterator[Need]:
    """Proxmox enables BFD for all peers (PVE/Network/SDN/Controllers). Without it, BGP notices a dead peer later."""
    sdn = features.sdn
    for name, controller in sdn.all("controllers").items():
        peers = sdn.peers(controller)
        if not peers:
            continue
        if controller.get("node"):
            # it routes the underlay or the uplink of all EVPN zones
            nodes, zones = [controller["node"]], sdn.where("zones", "type", "evpn")
        else:
            nodes, zones = controller.get("nodes") or [], sdn.where("zones", "controller", name)
        yield Need(f"BGP of controller {name}", BGP, peers, nodes=nodes, vnets=_vnets(sdn, zones))
        yield Need(f"BFD of controller {name}", BFD, peers, nodes=nodes, optional=True)


def _fabrics(features: Features) -> Iterator[Need]:
    sdn = features.sdn
    for name, fabric in sdn.all("fabrics").items():
        zones = [zone for zone in sdn.all("zones").values() if sdn.underlay(zone).get("fabric") == name]
        for member in sdn.where("fabric_nodes", "fabric_id", name):
            for interface in member.get("interfaces") or ():
                for need in _fabric_link(name, fabric, interface):
                    yield replace(need, nodes=[member["node_id"]], vnets=_vnets(sdn, zones))


def _fabric_link(name: str, fabric: Item, interface: Item) -> Iterator[Need]:
    """OpenFabric does not use IP, so the firewall does not see it."""
    protocol = fabric.get("protocol")
    if protocol == "ospf":
        yield Need(f"OSPF of fabric {name}", OSPF, iface=interface["name"])
    elif protocol == "bgp":
        yield Need(f"BGP of fabric {name}", BGP, iface=interface["name"])
        if fabric.get("bfd"):
            yield Need(f"BFD of fabric {name}", BFD, iface=interface["name"], optional=True)
    elif protocol == "wireguard" and interface.get("listen_port"):
        yield Need(f"WireGuard of fabric {name}", Service.at("udp", int(interface["listen_port"])))


def _dhcp(features: Features) -> Iterator[Need]:
    """dnsmasq announces the gateway as the name server, unless the subnet names another one."""
    for subnet in features.sdn.all("subnets").values():
        vnet, gateway = subnet["vnet"], subnet.get("gateway")
        zone = features.sdn.zone_of(vnet)
        if not zone.get("dhcp"):
            continue
        need = Need(f"DHCP on {vnet}", DHCP, iface=vnet, nodes=zone.get("nodes") or (), vnets=[vnet], mutual=False)
        if ":" in subnet["subnet"]:
            yield replace(need, feature=f"DHCPv6 on {vnet}", service=DHCP6, client="fe80::/64")
        else:
            yield replace(need, client="0.0.0.0/32")
        if gateway and subnet.get("dhcp_dns_server") in (None, gateway):
            yield replace(need, feature=f"DNS on {vnet}", service=DNS, client=subnet["subnet"], local=gateway)


def _nat(features: Features) -> Iterator[Need]:
    for subnet in features.sdn.all("subnets").values():
        if subnet.get("snat"):
            vnet = subnet["vnet"]
            nodes = features.sdn.zone_of(vnet).get("nodes") or ()
            need = Need(f"the NAT of {vnet}", ANYTHING, local=subnet["subnet"], nodes=nodes, vnets=[vnet])
            yield replace(need, mutual=False, private=True, only="forward")
