# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept.cables import cabling, segments
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept.cables.wiring import Wiring

from .racks import SWITCH, findings, interfaces, node, rack, run, stage, switch


def found(site, **options):
    return findings(run(site, "cabling", **options))


def member(site, number, nic):
    return site.nodes[number - 1].seen["bonds"]["bond0"]["members"][nic]


@pytest.mark.parametrize("count", [2, 3, 8])
def test_a_clean_rack_passes(count):
    result = run(rack(count), "cabling")
    assert (findings(result), stage(result, "cabling")["status"]) == ({}, "passed")
    grids = stage(result, "cabling")["grids"]
    assert [one["title"] for one in grids] == [
        "network management",
        "network storage",
        "VLAN 20 on vmbr1",
        "VLAN 30 on vmbr1",
    ]
    assert all("".join(one["rows"]).count(".") == count * (count - 1) for one in grids)


def test_a_node_sends_as_much_in_a_large_rack_as_in_a_small_one():
    small, large = (cabling.plan(rack(count)) for count in (3, 32))
    assert small.seconds == large.seconds
    assert small.calls["send"]["pve1"][0]["arguments"]["ports"] == large.calls["send"]["pve1"][0]["arguments"]["ports"]


@pytest.mark.parametrize("count", [2, 3])
def test_a_vlan_missing_on_one_port(count):
    (text,) = found(rack(count), ports={"pve2/lan0": {"tagged": frozenset({20})}}).values()
    assert text.startswith(
        "pve2 lan0 (sw1 Eth1/7): VLAN 30 does not pass: no frame, expected all. The switch port lacks"
    )


def test_a_vlan_that_the_switch_lacks_is_one_finding():
    site = rack()
    ports = {f"{name}/lan{number}": {"tagged": frozenset({20})} for name in site.names for number in (0, 1)}
    assert list(found(site, ports=ports)) == ["all/vmbr1.30/vlan"]


def test_a_vlan_that_leaves_a_port_without_its_tag():
    ports = {f"pve2/lan{number}": {"native": 30} for number in (0, 1)}
    assert list(found(rack(), ports=ports)) == ["pve2/vmbr1.30/reach"]


@pytest.mark.parametrize("mtu", [1500, 8996])
def test_a_small_mtu_on_one_port_is_one_finding_for_all_its_vlans(mtu):
    ((name, text),) = found(rack(), ports={"pve3/lan1": {"mtu": mtu}}).items()
    assert name == "pve3/lan1/mtu" and f"VLAN 20, VLAN 30: {mtu} bytes, expected 9000" in text


def test_a_small_mtu_on_the_node_is_not_blamed_on_the_switch():
    site = rack()
    for name in ("bond1", "san0", "san1"):
        site.nodes[1].seen["links"][name]["mtu"] = 1500
    ((name, text),) = found(site).items()
    assert name == "pve2/bond1/mtu" and "1500, expected 9000" in text


def test_a_vlan_missing_between_two_switches():
    site = rack(4)
    through = switch(site)
    forward = through.receive

    def receive(name, frame, now):
        apart = frame[12:16] == b"\x81\0\0\x1e"
        return [one for one in forward(name, frame, now) if not apart or (one[0] < "pve3") == (name < "pve3")]

    through.receive = receive
    ((name, text),) = found(site, through=through).items()
    assert name == "pve1/vmbr1.30/reach" and "from pve3 lan0" in text and "between the switches" in text


def test_swapped_cables_of_one_node():
    site = rack()
    member(site, 1, "lan1").update(partner=None, works=False)
    ((name, text),) = found(site, ports={"pve1/lan1": {"fabric": "san"}, "pve1/san1": {"fabric": "lan"}}).items()
    assert name == "pve1/lan1/swapped" and text.startswith("pve1 lan1 (sw1 Eth1/3) and pve1 san1 (sw1 Eth1/5)")


def test_one_cable_in_another_network():
    ((name, text),) = found(rack(), ports={"pve2/san1": {"fabric": "eno"}}).items()
    assert name == "pve2/san1/network" and "network management, expected network storage" in text


def test_swapped_cables_of_two_bonds():
    site = rack()
    member(site, 1, "lan1").update(partner=f"{SWITCH} key 2", works=False)
    member(site, 2, "lan1").update(partner=f"{SWITCH} key 1", works=False)
    ((name, text),) = found(site).items()
    assert name == "pve1/lan0/swapped" and "pve2 lan1" in text


@pytest.mark.parametrize(
    ("partner", "cause"),
    [(None, "not in the LACP group"), ("aa key 9", "another group"), (f"{SWITCH} key 3", "suspended")],
)
def test_a_member_outside_of_its_group(partner, cause):
    site = rack()
    member(site, 3, "lan1").update(partner=partner, works=False)
    ((name, text),) = found(site, ports={"pve3/lan1": {"up": False}}).items()
    assert name == "pve3/lan1/lacp" and cause in text


def test_a_loose_cable_and_a_missing_card():
    site = rack()
    site.nodes[0].seen["nics"]["san0"]["carrier"] = False
    del site.nodes[1].seen["nics"]["san1"], site.nodes[1].seen["links"]["san1"]
    assert list(found(site, ports={"pve1/san0": {"up": False}})) == ["pve1/san0/link", "pve2/san1/link"]


def test_a_node_that_could_not_listen_is_a_gap_and_no_witness():
    result = run(rack(), "cabling", answers={("listen", "pve2", ""): {"msg": "boom"}, ("collect", "pve2", ""): {}})
    assert findings(result) == {"pve2/frames": "pve2: no frames were tested: boom."}
    assert stage(result, "cabling")["status"] == "incomplete"


def test_a_vlan_may_be_meant_for_some_nodes():
    site = replace(
        rack(vlans=[20]),
        zones=[{"zone": "lab", "type": "vlan", "bridge": "vmbr1", "nodes": ["pve1", "pve3"]}],
        vnets=[{"vnet": "lab", "zone": "lab", "tag": 40}],
    )
    site.nodes[0].seen["vids"]["vmbr1"] = "30-50"
    assert {one.name: list(one.ports) for one in segments.of_guests(site)} == {
        "vmbr1.20": ["pve2", "pve3"],
        "vmbr1.40": ["pve1", "pve3"],
    }
    lacks = {
        f"pve{number}/lan{nic}": {"tagged": frozenset({vlan})} for number, vlan in ((1, 40), (2, 20)) for nic in (0, 1)
    }
    assert found(site, ports=lacks) == {}


def test_a_vlan_that_no_bridge_carries_and_an_interface_that_is_missing():
    site = rack(vlans=[20])
    for one in site.nodes:
        one.seen["vids"]["vmbr1"] = "30"
    site.nodes[2].declared.append({"name": "vmbr9", "bridge_ports": ["eno2"]})
    assert list(found(site)) == ["pve3/vmbr9/missing", "all/vmbr1.20/vlan"]


def test_guests_of_the_inventory_in_each_form():
    items = [
        {"networks": {"net0": "virtio,bridge=vmbr1,tag=7,trunks=8;10-11", "net1": None, "net2": {"bridge": "vmbr0"}}},
        {},
    ]
    site = replace(rack(vlans=()), attached=list(segments.devices(items)))
    assert [one.name for one in segments.of_guests(site)] == ["vmbr0", "vmbr1.7", "vmbr1.8", "vmbr1.10", "vmbr1.11"]


def test_the_way_down_through_vlans_and_open_vswitch():
    config = [
        *interfaces(1)[1:3],
        {"name": "vmbr1.20"},
        {"name": "bond2", "type": "OVSBond", "ovs_bonds": ["san0", "san1"], "ovs_bridge": "vmbr2"},
        {"name": "vmbr2", "type": "OVSBridge", "ovs_ports": ["bond2", "ceph"]},
        {"name": "ceph", "type": "OVSIntPort", "ovs_bridge": "vmbr2", "ovs_options": "tag=50"},
        {"name": "vmbr3", "bridge_ports": []},
    ]
    wiring = Wiring(node(1, config))
    ways = {
        name: [(one.nic, one.uplink, one.vlan) for one in wiring.ports(name)] for name in ("vmbr1.20", "ceph", "vmbr3")
    }
    assert ways == {
        "vmbr1.20": [("lan0", "bond0", 20), ("lan1", "bond0", 20)],
        "ceph": [("san0", "bond2", 50), ("san1", "bond2", 50)],
        "vmbr3": [],
    }


def test_a_full_mesh_passes_until_a_cable_fails():
    def config(number):
        return [
            interfaces(number)[0],
            *({"name": f"san{n}", "mtu": 9000, "addresses": [f"203.0.113.{number}/24"]} for n in (0, 1)),
        ]

    site = rack(nodes=[node(number, config(number)) for number in (1, 2, 3)], vlans=())
    for one in site.nodes:
        one.seen["bonds"] = {}
    cables = {f"pve{n}/san{end}": {"fabric": f"cable{(n + end) % 3}"} for n in (1, 2, 3) for end in (0, 1)}
    site.nodes[0].seen["routes"] = {"203.0.113.3": "san0", "203.0.113.2": "san1"}
    assert found(site, ports=cables) == {}
    assert list(found(site, ports=cables | {"pve1/san0": cables["pve1/san1"], "pve1/san1": cables["pve1/san0"]})) == [
        "pve1/storage/route"
    ]
    cables["pve1/san1"]["up"] = False
    assert list(found(site, ports=cables)) == ["pve1/san1/vlan", "pve2/san0/vlan"]


def test_a_mesh_that_falls_apart():
    site = rack(4, vlans=())
    for one in site.nodes:
        one.seen["bonds"]["bond1"].update(broadcast=True, standby=False)
    cables = {f"pve{n}/san{end}": {"fabric": f"cable{n > 2}{end}"} for n in (1, 2, 3, 4) for end in (0, 1)}
    assert list(found(site, ports=cables)) == ["pve1/storage/reach"]


def test_members_on_two_switches_without_a_link_between_them():
    site = rack()
    assert list(found(site, ports={f"{name}/san1": {"fabric": "other"} for name in site.names})) == [
        "pve1/storage/reach"
    ]


def test_a_small_mtu_everywhere_is_one_finding():
    site = rack(vlans=range(10, 16))
    ports = {f"{name}/lan{number}": {"mtu": 1500} for name in site.names for number in (0, 1)}
    assert list(found(site, ports=ports)) == ["all/bond0/mtu"]


@pytest.mark.parametrize(
    ("addresses", "name"),
    [
        (["203.0.113.3/25"], "pve3/storage/address"),
        (["203.0.113.2/24"], "pve3/storage/address"),
        ([], "pve3/bond1/address"),
    ],
)
def test_a_new_node_with_a_wrong_address(addresses, name):
    site = rack()
    site.nodes[2].seen["links"]["bond1"]["addresses"] = addresses
    site.nodes[2].declared[3]["addresses"] = addresses or ["203.0.113.3/24"]
    assert list(found(site)) == [name]


def test_a_routed_network_is_not_shown_as_passed():
    site = rack()
    for number, one in enumerate(site.nodes, 1):
        one.seen["links"]["bond1"]["addresses"] = [f"203.0.113.{number}/32"]
    assert list(found(site)) == ["all/storage/routed"]


def test_a_new_node_without_the_bridge_of_the_guests():
    site = rack(nodes=[node(1), node(2), node(3, [interfaces(3)[0], interfaces(3)[3]])])
    assert list(found(site)) == ["pve3/vmbr1/missing"]


def test_a_network_for_guests_is_tested_before_it_has_one():
    site = replace(rack(vlans=()), guest_bridge="vmbr1")
    site.networks["office"] = {"cidr": "198.51.100.0/24", "vlan": 40, "purposes": ["guests"]}
    assert list(found(site, ports={"pve2/lan1": {"tagged": frozenset()}})) == ["pve2/lan1/vlan"]


def test_the_native_vlan_leaves_without_a_tag():
    native = "tag=5 vlan_mode=native-untagged"
    config = [
        *interfaces(1)[1:3],
        {"name": "vmbr1.1"},
        {"name": "san0", "type": "OVSPort", "ovs_bridge": "vmbr2", "ovs_options": native},
        {"name": "vmbr2", "type": "OVSBridge", "ovs_ports": ["san0", "host"]},
        {"name": "host", "type": "OVSIntPort", "ovs_bridge": "vmbr2", "ovs_options": "tag=5"},
    ]
    wiring = Wiring(node(1, config))
    assert [port.vlan for name in ("vmbr1.1", "host") for port in wiring.ports(name)] == [0, 0, 0]
