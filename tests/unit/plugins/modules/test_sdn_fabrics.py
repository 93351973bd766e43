# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fabrics in the module sdn: the calls of each protocol, their order, and what is refused. Against the stand-in."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Item
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_sdn import applied, bad, good, paths, refuse

FABRIC, NODE = "/cluster/sdn/fabrics/fabric", "/cluster/sdn/fabrics/node"
KEY = "A" * 43 + "="
MESH = {"id": "mesh", "protocol": "openfabric", "ip_prefix": "10.2.0.0/24"}
FIRST = {"fabric_id": "mesh", "node_id": "pve1", "ip": "10.2.0.1", "interfaces": ["eno1", "eno2"]}
SECOND = {**FIRST, "node_id": "pve2", "ip": "10.2.0.2"}
OVERLAY = {
    "fabrics": [MESH],
    "fabric_nodes": [FIRST],
    "zones": [{"zone": "tunnel", "type": "vxlan", "fabric": "mesh"}],
    "vnets": [{"vnet": "far", "zone": "tunnel", "tag": 100}],
}
VPN = {"id": "vpn", "protocol": "wireguard"}
OFFICE = {"fabric_id": "vpn", "node_id": "office", "role": "external", "endpoint": "192.0.2.9:51820", "public_key": KEY}
INTERNAL = {"protocol": "wireguard", "role": "internal"}


@pytest.fixture
def api(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> StandIn:
    return StandIn(tmp_path / "node", monkeypatch, "9.2")


def tunnel(node: str, *others: str, interface: str = "wg0") -> Item:
    peers = [
        {"iface": interface, "node": one, **({} if one == "office" else {"node_iface": interface})} for one in others
    ]
    return {
        "fabric_id": "vpn",
        "node_id": node,
        "interfaces": [{"name": interface, "listen_port": 51820}],
        "peers": peers,
    }


def test_fabric_is_created_before_its_zone_and_removed_after_it(api: StandIn) -> None:
    good(api, **OVERLAY)
    node = {"node_id": "pve1", "protocol": "openfabric", "ip": "10.2.0.1", "interfaces": ["name=eno1", "name=eno2"]}
    assert api.writes == [
        ("POST", FABRIC, MESH),
        ("POST", f"{NODE}/mesh", node),
        ("POST", "/cluster/sdn/zones", {"zone": "tunnel", "type": "vxlan", "fabric": "mesh"}),
        ("POST", "/cluster/sdn/vnets", {"vnet": "far", "zone": "tunnel", "tag": "100"}),
        *applied(api),
    ]
    good(api, **{option: [] for option in OVERLAY}, state="overridden")
    removed = ("/vnets/far", "/zones/tunnel", "/fabrics/node/mesh/pve1", "/fabrics/fabric/mesh")
    assert paths(api) == [*(("DELETE", path) for path in removed), ("POST", "/lock"), ("PUT", "")]


def test_bgp_node_has_role_and_asn(api: StandIn) -> None:
    fabric = {**MESH, "protocol": "bgp", "bfd": True, "redistribute": [{"source": "connected"}]}
    good(api, fabrics=[fabric], fabric_nodes=[{**FIRST, "asn": 65001}])
    good(api, fabrics=[{**fabric, "redistribute": None}], fabric_nodes=[{**FIRST, "asn": 65002}])
    assert api.writes == [
        ("PUT", f"{FABRIC}/mesh", {"protocol": "bgp", "delete": ["redistribute"]}),
        ("PUT", f"{NODE}/mesh/pve1", {"protocol": "bgp", "role": "internal", "asn": "65002"}),
        *applied(api),
    ]


def test_wireguard_peers_are_written_after_all_nodes(api: StandIn) -> None:
    nodes = [tunnel("pve1", "pve2", "office"), tunnel("pve2", "pve1"), OFFICE]
    assert good(api, fabrics=[VPN], fabric_nodes=nodes)["warnings"] == []
    interfaces = {"interfaces": ["listen_port=51820,name=wg0"]}
    outside = {"node_id": "office", "role": "external", "endpoint": "192.0.2.9:51820", "public_key": KEY}
    peer = "iface=wg0,node={},node_iface=wg0,type=internal".format
    assert api.writes == [
        ("POST", FABRIC, VPN),
        ("POST", f"{NODE}/vpn", {"node_id": "pve1", **INTERNAL, **interfaces}),
        ("POST", f"{NODE}/vpn", {"node_id": "pve2", **INTERNAL, **interfaces}),
        ("POST", f"{NODE}/vpn", {"protocol": "wireguard", **outside}),
        ("PUT", f"{NODE}/vpn/pve1", {**INTERNAL, "peers": ["iface=wg0,node=office,type=external", peer("pve2")]}),
        ("PUT", f"{NODE}/vpn/pve2", {**INTERNAL, "peers": [peer("pve1")]}),
        *applied(api),
    ]
    assert not good(api, fabrics=[VPN], fabric_nodes=nodes, state="overridden")["changed"]
    assert not good(api, **good(api, state="gathered")["gathered"], state="overridden")["changed"]


def test_wireguard_interface_keeps_its_key(api: StandIn) -> None:
    good(api, fabrics=[VPN], fabric_nodes=[tunnel("pve1")])
    (text,) = api.call("GET", f"{NODE}/vpn/pve1")["interfaces"]
    key = next(part for part in text.split(",") if part.startswith("public_key="))
    good(api, fabric_nodes=[{**tunnel("pve1"), "interfaces": [{"name": "wg0", "listen_port": 4500}]}])
    assert api.writes[0] == (
        "PUT",
        f"{NODE}/vpn/pve1",
        {**INTERNAL, "interfaces": [f"listen_port=4500,name=wg0,{key}"]},
    )


@pytest.mark.parametrize(
    "nodes",
    [[], [tunnel("pve1")], [tunnel("pve1", "pve2", interface="wg1"), tunnel("pve2", "pve1", interface="wg1")]],
    ids=["all removed", "one removed", "interfaces renamed"],
)
def test_wireguard_peers_are_removed_first(api: StandIn, nodes: list[Item]) -> None:
    good(api, fabrics=[VPN], fabric_nodes=[tunnel("pve1", "pve2"), tunnel("pve2", "pve1")])
    good(api, fabric_nodes=nodes, state="overridden")
    assert api.writes[:2] == [
        ("PUT", f"{NODE}/vpn/{name}", {**INTERNAL, "delete": ["peers"]}) for name in ("pve1", "pve2")
    ]
    assert not good(api, fabric_nodes=nodes, state="overridden")["changed"]


def test_interrupted_run_is_completed(api: StandIn) -> None:
    api.call("POST", FABRIC, **VPN)
    api.call("POST", f"{NODE}/vpn", node_id="pve1", **INTERNAL, interfaces=["name=wg0,listen_port=51820"])
    good(api, fabrics=[VPN], fabric_nodes=[tunnel("pve1", "pve2"), tunnel("pve2")])
    assert paths(api) == [
        ("POST", "/fabrics/node/vpn"),
        ("PUT", "/fabrics/node/vpn/pve1"),
        ("POST", "/lock"),
        ("PUT", ""),
    ]


def test_pending_fabric_of_someone_else_is_refused(api: StandIn) -> None:
    api.call("POST", FABRIC, **MESH)
    api.call("POST", f"{NODE}/mesh", node_id="pve1", protocol="openfabric", ip="10.2.0.1")
    result = bad(api, zones=[{"zone": "inner", "type": "simple"}], state="overridden")
    assert "fabric 'mesh' new; fabric node 'mesh pve1' new. Nothing was changed." in result["msg"]


def test_failure_rolls_fabrics_back(api: StandIn, monkeypatch: pytest.MonkeyPatch) -> None:
    refuse(monkeypatch, "/cluster/sdn/vnets")
    result = bad(api, **OVERLAY)
    assert (result["changed"], api.read("sdn/fabrics.cfg")) == (False, "")


def test_overridden_keeps_fabrics_that_are_not_given_or_in_use(api: StandIn) -> None:
    good(api, **OVERLAY)
    before = api.read("sdn/fabrics.cfg")
    api.write("nodes/pve1/qemu-server/110.conf", "net0: virtio=BC:24:11:00:00:01,bridge=far\n")
    assert not good(api, **{option: [] for option in OVERLAY}, state="overridden")["changed"]
    api.write("nodes/pve1/qemu-server/110.conf", "")
    assert good(api, controllers=[], zones=[], vnets=[], subnets=[], state="overridden")["changed"]
    assert api.read("sdn/fabrics.cfg") == before


def test_prefix_may_grow_with_its_nodes(api: StandIn) -> None:
    good(api, fabrics=[MESH], fabric_nodes=[FIRST])
    good(api, fabrics=[{**MESH, "ip_prefix": "10.2.0.0/16"}], fabric_nodes=[{**FIRST, "ip": "10.2.9.1"}])
    assert paths(api)[:2] == [("PUT", "/fabrics/fabric/mesh"), ("PUT", "/fabrics/node/mesh/pve1")]


def node(**settings: object) -> dict[str, list[Item]]:
    return {"fabric_nodes": [{**SECOND, **settings}]}


def vpn(*nodes: Item) -> dict[str, list[Item]]:
    return {"fabrics": [VPN], "fabric_nodes": list(nodes)}


OSPF = {"id": "core", "protocol": "ospf", "ip_prefix": "10.3.0.0/24", "area": "1"}
REFUSED: list[tuple[Item, str]] = [
    ({"fabrics": [{"id": "new", "protocol": "openfabric"}]}, "fabrics[new]: requires ip_prefix or ip6_prefix"),
    ({"fabrics": [{**MESH, "id": "new"}]}, "fabrics[new].ip_prefix: 10.2.0.0/24 overlaps 10.2.0.0/24 of fabric 'mesh'"),
    ({"fabrics": [{**MESH, "ip_prefix": "fd00::/64"}]}, "fabrics[mesh].ip_prefix: expected an IPv4 network"),
    ({"fabrics": [{**MESH, "protocol": "bgp"}]}, "fabrics[mesh]: cannot change type from openfabric to bgp"),
    ({"fabrics": [{**OSPF, "area": "north"}]}, "fabrics[core].area: expected a number or an IPv4 address"),
    ({"fabrics": [{**OSPF, "redistribute": [{"source": "ospf"}]}]}, "ospf cannot redistribute its own routes"),
    (
        {"fabrics": [OSPF, {**OSPF, "id": "edge", "ip_prefix": "10.4.0.0/24", "area": "0.0.0.1"}]},
        "fabrics[edge].area: 0.0.0.1 is already used by fabric 'core'",
    ),
    (
        {"fabrics": [{**MESH, "ip_prefix": "10.7.0.0/24"}], "fabric_nodes": [{**FIRST, "ip": "10.7.0.1"}]},
        "fabrics[mesh].ip_prefix: does not fit the current address of node 'pve1'",
    ),
    (
        {"fabrics": [{"id": "mesh"}], "state": "deleted"},
        "fabrics[mesh]: cannot be deleted: zone 'tunnel' depends on it",
    ),
    ({"zones": [{"zone": "tunnel", "fabric": "mush"}]}, "zones[tunnel].fabric: no fabric `mush`"),
    ({"controllers": [{"controller": "c1", "type": "evpn", "asn": 1, "fabric": "no"}]}, "[c1].fabric: no fabric `no`"),
    (node(fabric_id="no"), "fabric_nodes[no pve2].fabric_id: no fabric `no`"),
    (node(ip=None), "fabric_nodes[mesh pve2].ip: required, because fabric 'mesh' has an ip_prefix"),
    (node(ip="10.9.0.2"), "fabric_nodes[mesh pve2].ip: 10.9.0.2 is not in 10.2.0.0/24"),
    (node(ip="10.2.0.1"), "fabric_nodes[mesh pve2].ip: 10.2.0.1 is already used by fabric node 'mesh pve1'"),
    (node(ip6="fd00::2"), "fabric_nodes[mesh pve2].ip6: fabric 'mesh' has no ip6_prefix"),
    (node(asn=1), "fabric_nodes[mesh pve2].asn: not an option of a node of a fabric with protocol openfabric"),
    (node(interfaces=[{"ip": "10.0.0.0/31"}]), "fabric_nodes[mesh pve2].interfaces[0].name: required"),
    (node(interfaces=[""]), "fabric_nodes[mesh pve2].interfaces[0].name: expected an interface name"),
    (
        node(interfaces=[{"name": "eno1", "listen_port": 1}]),
        "interfaces[eno1].listen_port: not supported by openfabric",
    ),
    (
        {"fabrics": [OSPF], "fabric_nodes": [{**FIRST, "fabric_id": "core", "ip": "10.3.0.1"}]},
        "fabric_nodes[core pve1].interfaces: eno1 is already used by fabric node 'mesh pve1'",
    ),
    (vpn(tunnel("pve1", "pve2")), "fabric_nodes[vpn pve1].peers: no fabric node `vpn pve2`"),
    (vpn(tunnel("pve1", "pve2"), tunnel("pve2", interface="wg1")), "peers: 'pve2' has no interface wg0"),
    (vpn({**tunnel("pve1"), "interfaces": ["wg0"]}), "interfaces[wg0].listen_port: required for wireguard"),
    (vpn({**OFFICE, "endpoint": "192.0.2.9"}), "fabric_nodes[vpn office].endpoint: requires a port"),
    (vpn({**OFFICE, "public_key": None}), "fabric_nodes[vpn office].public_key: required for an external peer"),
]


def test_bad_input_is_refused_before_any_write(api: StandIn) -> None:
    good(api, **OVERLAY)
    for lists, sentence in REFUSED:
        assert sentence in bad(api, **lists)["msg"]
        assert api.writes == []


def test_fabrics_require_release_9(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    api = StandIn(tmp_path / "node", monkeypatch, "8.4")
    result = bad(api, fabrics=[MESH])
    assert (result["msg"], api.writes) == (
        "fabrics: requires Proxmox VE 9.0 or later, this is 8.4. Nothing was changed.",
        [],
    )
    assert not good(api, fabrics=[], fabric_nodes=[], state="overridden")["changed"]
