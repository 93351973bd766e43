# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""SDN fabrics and their nodes (PVE/API2/Network/SDN/Fabrics/*.pm of pve-network, sdn/fabric of proxmox-ve-config).

- Every write names the protocol, and is refused unless all fabrics are valid afterwards: see fabric_checks.py.
- The schema lacks some settings of BGP. The API passes them on all the same, and the web interface sends them
  (www/manager6/sdn/fabrics/bgp).
- WireGuard nodes name each other as peers, so these are written separately: see wireguard.py.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from ..api.connection import Api
from ..core import identifiers
from ..core.effects import INTERRUPTS
from ..core.findings import Finding
from ..core.repeated import Repeated
from ..definitions.changes import Change
from ..definitions.kinds import BOOL, INT, parse_property_string
from ..definitions.resource import Field, Item, Reference, Resource, Variant
from ..resources.cluster import Node
from . import fabric_values as values
from .common import PATH, Row, SdnObject

Form = dict[str, "str | Repeated"]

_FIRST_92 = (9, 2)
_HEAD = ("id", "fabric_id", "node_id", "protocol")


def read_all(api: Api) -> dict[str, list[Row]]:
    """Fabrics and their nodes in one call, by list. A new one has even its name under C(pending).

    Without the digest, like the pending rows of the other lists.
    """
    answer = api.get(f"{PATH}/fabrics/all", pending=1)
    return {
        option: [_with_head(row) for row in answer.get(kind, ())]
        for option, kind in (("fabrics", "fabrics"), ("fabric_nodes", "nodes"))
    }


def _with_head(row: Row) -> Row:
    head = {name: value for name, value in (row.get("pending") or {}).items() if name in _HEAD}
    return {**head, **{name: value for name, value in row.items() if name != "digest"}}


class FabricObject(SdnObject):
    """A fabric or one of its nodes."""

    since = (9, 0)
    recreatable = False

    def pending(self, api: Api) -> Iterable[Row]:
        return read_all(api)[self.option]

    def effects(self, change: Change) -> Iterable[str]:
        yield from super().effects(change)
        # Ceph, corosync or migrations may run over it
        if change.action == "delete":
            yield INTERRUPTS

    def unset(self, names: Sequence[str]) -> Form:
        return {"delete": Repeated(sorted(names))} if names else {}


class Fabric(FabricObject):
    name = "fabric"
    plural = "SDN fabrics"
    option = "fabrics"
    variable = "pve_sdn_fabrics"
    essentials = {"ip_prefix": "addresses from {}"}
    path = f"{PATH}/fabrics/fabric"
    key = Field(
        "id",
        "Name of the fabric, 2 to 8 letters, digits and hyphens.",
        pattern=r"[a-zA-Z0-9][a-zA-Z0-9-]{0,6}[a-zA-Z0-9]",
        meaning="2 to 8 letters, digits and '-'",
    )
    discriminator = Field(
        "protocol",
        "Type of the fabric. Required to create a fabric. V(bgp) and V(wireguard) require Proxmox VE 9.2 or later.",
        choices=["openfabric", "ospf", "bgp", "wireguard"],
    )
    variants = {
        "openfabric": Variant(optional="ip_prefix ip6_prefix hello_interval csnp_interval route_filter"),
        "ospf": Variant(required="ip_prefix area", optional="redistribute route_filter"),
        "bgp": Variant(
            optional="ip_prefix ip6_prefix bfd redistribute route_filter route_map_in route_map_out", since=_FIRST_92
        ),
        "wireguard": Variant(optional="ip_prefix ip6_prefix persistent_keepalive", since=_FIRST_92),
    }
    fields = (
        Field("ip_prefix", "IPv4 network that contains the addresses of all nodes.", values.IPV4_PREFIX),
        Field("ip6_prefix", "IPv6 network that contains the addresses of all nodes.", values.IPV6_PREFIX),
        Field("hello_interval", "Seconds between hello packets.", INT, limits=(1, 600)),
        Field("csnp_interval", "Seconds between complete sequence number packets.", INT, limits=(1, 600)),
        Field("area", "OSPF area, as a number or an IPv4 address.", values.AREA),
        Field("bfd", "Detect failed links with BFD.", BOOL, default=False, resets=True),
        Field("redistribute", "Other routes to announce.", values.REDISTRIBUTE, since=_FIRST_92),
        Field(
            "route_filter", "Prefix list of the routes to install, instead of the fabric's networks.", since=_FIRST_92
        ),
        Field("route_map_in", "Route map for received routes."),
        Field("route_map_out", "Route map for announced routes."),
        Field("persistent_keepalive", "Seconds between keepalive packets.", INT, default=0, limits=(0, 65535)),
    )

    def check(self, item: Item) -> Iterable[Finding]:
        protocol = item["protocol"]
        if protocol in ("openfabric", "bgp") and not (item.get("ip_prefix") or item.get("ip6_prefix")):
            yield Finding("", "requires ip_prefix or ip6_prefix")
        routes = item.get("redistribute")
        if isinstance(routes, list) and any(one["source"] == protocol for one in routes):
            yield Finding("redistribute", f"{protocol} cannot redistribute its own routes")

    def update(self, api: Api, change: Change, form: Form) -> None:
        api.put(self.address(change.key), protocol=change.label, **form, **self.unset(change.to_unset))


class FabricNode(FabricObject):
    """Its protocol is that of its fabric."""

    name = "fabric node"
    plural = "nodes of SDN fabrics"
    option = "fabric_nodes"
    variable = "pve_sdn_fabric_nodes"
    essentials = {"ip": "address {}", "interfaces": "interfaces: {}"}
    path = f"{PATH}/fabrics/node/{{fabric_id}}"
    reported = ("protocol",)
    key = Field(
        "node_id",
        "Node of the cluster, or any name for an external WireGuard peer.",
        pattern=identifiers.NODE.pattern,
        meaning="a node name without its domain",
    )
    scope = (Field("fabric_id", "Fabric of the node.", refers=Fabric),)
    fields = (
        Field("ip", "IPv4 address of the node. Required if the fabric has an C(ip_prefix).", values.IPV4),
        Field("ip6", "IPv6 address of the node. Required if the fabric has an C(ip6_prefix).", values.IPV6),
        Field(
            "interfaces",
            [
                "Interfaces of the node in the fabric. C(ip) and C(ip6) include a prefix length, and cannot be used with BGP.",
                "C(hello_multiplier) is for OpenFabric, C(network_type) for OSPF. WireGuard creates the interfaces, which"
                " require a C(listen_port) and may have a link-local address (C(ip6_ll)).",
            ],
            values.INTERFACES,
        ),
        Field(
            "asn",
            "Autonomous system number. Required for BGP fabrics, and only used for them.",
            INT,
            limits=(1, 4294967295),
        ),
        Field(
            "role",
            "V(external) for a WireGuard peer outside of the cluster.",
            default="internal",
            choices=["internal", "external"],
            fixed=True,
        ),
        Field(
            "endpoint",
            "Address or host name at which WireGuard peers reach the node. Required for an external peer, in which case it must"
            " include a port.",
            pattern=r"\S+",
            meaning="an address or a host name",
        ),
        Field(
            "public_key",
            "Public key of an external WireGuard peer. Required for such a peer.",
            pattern=r"[A-Za-z0-9+/]{43}=",
            meaning="a WireGuard key in Base64",
        ),
        Field("allowed_ips", "Networks that WireGuard peers route to the node.", values.NETWORKS),
        Field(
            "peers",
            "WireGuard peers of the node. Each connects its C(iface) to another C(node) of the fabric, and to the"
            " C(node_iface) of that node unless it is external.",
            values.PEERS,
        ),
    )

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        return {Fabric, Node}

    def place(self, identity: str) -> tuple[str, str]:
        fabric, _blank, node = identity.partition(" ")
        return self.path.format(fabric_id=fabric), node

    def references(self, item: Item) -> Iterator[Reference]:
        if "fabric_id" not in item:
            return
        yield Reference("fabric_id", Fabric, item["fabric_id"])
        if item.get("role") != "external":
            yield Reference("node_id", Node, item["node_id"])
        for peer in entries(item, "peers"):
            yield Reference("peers", FabricNode, f"{item['fabric_id']} {peer['node']}")

    def depends(self, item: Item) -> set[str]:
        """Peers name each other, which gives no order."""
        return set()

    def create(self, api: Api, change: Change, form: Form) -> None:
        collection, node = self.place(change.key)
        protocol = api.get(Fabric().address(change.key.partition(" ")[0]))["protocol"]
        role = str(form.pop("role", "internal"))
        form.pop("peers", None)
        api.post(collection, node_id=node, **kind_of({"protocol": protocol, "role": role}), **form)

    def update(self, api: Api, change: Change, form: Form) -> None:
        row = change.present.raw if change.present else {}
        form.pop("peers", None)
        if "interfaces" in form:
            form["interfaces"] = _with_keys(form["interfaces"], row)
        if changed := {**form, **self.unset([name for name in change.to_unset if name != "peers"])}:
            api.put(self.address(change.key), **kind_of(row), **changed)


def entries(item: Mapping[str, object], option: str) -> list[Item]:
    """Interfaces or peers. A value that this collection cannot read is a text, and has none."""
    value = item.get(option)
    return value if isinstance(value, list) else []


def kind_of(row: Row) -> dict[str, str]:
    """The parameters that every write of a node needs."""
    role = {"role": row.get("role", "internal")} if row["protocol"] in ("bgp", "wireguard") else {}
    return {"protocol": row["protocol"], **role}


def _with_keys(interfaces: Iterable[str], row: Row) -> Repeated:
    """Existing WireGuard interfaces are sent with their public key, as the web interface does."""
    present = map(parse_property_string, row.get("interfaces", ())) if row["protocol"] == "wireguard" else ()
    keys = {one["name"]: f",public_key={one['public_key']}" for one in present}
    return Repeated(text + keys.get(parse_property_string(text)["name"], "") for text in interfaces)
