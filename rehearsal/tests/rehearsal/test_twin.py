# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The machines and cables that an inventory implies."""

from __future__ import annotations

import pytest
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.metal import udev
from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rehearsal import machine, twin
from pve_rehearsal.rehearsal.model import Host

GIB = 1 << 30
LAN = {"lan": {"cidr": "192.0.2.0/24", "gateway": "192.0.2.254"}}


def host(number, *interfaces, group="pve", others=None, **values):
    values = {"pve_network_interfaces": list(interfaces), **values} if interfaces else values
    return Host(f"pve{number}", group, values, values, {"ansible_host": f"192.0.2.{number}", **(others or {})})


def at(name, address, **more):
    return {"name": name, "addresses": [address], **more}


def derive(*inventories, backend=None):
    made = twin.derive("twin", list(inventories), "trixie", backend)
    assert Spec.from_dict(made.spec.to_dict()) == made.spec
    return made


def cables(made):
    """The sets of NICs that are on one Ethernet."""
    found = {}
    for node in made.spec.nodes:
        for nic in node.nics:
            found.setdefault(nic.network, []).append(f"{node.name}/{nic.name}")
    return sorted(" ".join(sorted(names)) for names in found.values())


def words(node):
    return " ".join(line.strip() for line in node.network_file.splitlines() if line and line[0] != "#")


def test_containers_with_ceph_refuse_the_official_packages(monkeypatch):
    monkeypatch.setenv("RACK_PROXMOX_REPOSITORY", "file:///mirror")
    derive([host(1, pve_networks=LAN)])
    with pytest.raises(RackError, match="containers have neither"):
        derive([host(1, pve_networks=LAN, pve_ceph_osds=[{"device": "/dev/disk/by-id/ata-A"}])])


def test_without_interfaces_a_node_is_as_the_installer_leaves_it():
    made = derive([host(1, pve_networks=LAN)])
    assert made.spec.backend == "container"
    assert "vmbr0 inet static address 192.0.2.1/24 gateway 192.0.2.254 bridge-ports nic0" in words(made.spec.nodes[0])
    assert [one.own for one in made.spec.networks] == [["192.0.2.254/24"]]


@pytest.mark.parametrize(
    ("interfaces", "warned"),
    [
        ([{"name": "vmbr0", "bridge_ports": ["eno1"]}], True),
        ([{"name": "vmbr1", "bridge_ports": ["eno2"]}], False),
        ([{"name": "vmbr0", "bridge_ports": ["eno2"]}, at("eno1", "192.0.2.1/24")], False),
    ],
)
def test_warns_if_vmbr0_may_lose_the_address_of_the_node(interfaces, warned):
    notes = derive([host(1, *interfaces)]).notes
    assert any("would be cut off" in note.text for note in notes) == warned


def test_the_rack_takes_no_address_that_the_inventory_has():
    guests = [{"name": "web", "address": "192.0.2.253/24"}]
    assert derive([host(1, pve_guests=guests), host(254)]).spec.management.gateway == "192.0.2.252"


def test_addresses_of_links_and_of_ceph_get_nics():
    networks = {"ceph": {"cidr": "10.2.0.0/24", "mtu": 9000, "purposes": ["ceph_public"]}}
    links = [{"number": 0, "address": "10.1.0.7"}]
    others = {"nas": "10.2.0.9", "fast": "10.2.0.7"}
    made = derive(
        [
            host(1, pve_networks=networks, pve_cluster_links=links, others=others),
            host(2, pve_networks=networks, others={"nas": "10.2.0.9"}),
        ]
    )
    assert "nic1 inet static address 10.1.0.7/24" in words(made.spec.nodes[0])
    assert "nic2 inet static address 10.2.0.7/24 mtu 9000" in words(made.spec.nodes[0])
    assert "address 10.2.0.254/24" in words(made.spec.nodes[1])
    assert cables(made) == ["pve1/nic0 pve2/nic0", "pve1/nic1", "pve1/nic2 pve2/nic1"]


def test_a_machine_starts_with_the_way_in_only():
    bridge = at("vmbr0", "192.0.2.1/24", bridge_ports=["eno1"], post_up=["iptables -F"])
    (node,) = derive([host(1, at("eno2", "10.1.0.1/24"), bridge)]).spec.nodes
    assert [(nic.name, nic.address) for nic in node.nics] == [("eno1", "192.0.2.1"), ("eno2", None)]
    assert "10.1.0.1" not in words(node)
    assert "iptables" not in words(node)


def test_a_trunk_with_lacp_and_a_server_on_an_access_port():
    trunk = [
        {"name": "bond0", "slaves": ["eno1", "eno2"], "bond_mode": "802.3ad"},
        {"name": "vmbr0", "bridge_ports": ["bond0"], "bridge_vlan_aware": True},
        at("vmbr0.10", "192.0.2.1/24", gateway="192.0.2.254"),
    ]
    spec = derive([host(1, *trunk), host(9, group="pbs")]).spec
    assert (spec.backend, spec.management.vlan, spec.management.own) == ("metal", 10, ["192.0.2.254/24"])
    assert [(nic.name, nic.lag, nic.native) for node in spec.nodes for nic in node.nics] == [
        ("eno1", "bond0", 1),
        ("eno2", "bond0", 1),
        ("nic0", None, 10),
    ]
    assert {nic.network for node in spec.nodes for nic in node.nics} == {spec.management.parent}
    assert udev.files(spec, spec.nodes[0])["etc/systemd/network/10-rack-1.link"].endswith("Name=eno2\n")
    with pytest.raises(RackError, match=r"pve1: pve_network_interfaces\[bond0\]: containers have no bonds"):
        derive([host(1, *trunk)], backend="container")


AWARE = at("vmbr0", "192.0.2.1/24", bridge_ports=["eno1"], bridge_vlan_aware=True, bridge_vids="10 20")


@pytest.mark.parametrize(("backend", "aware"), [(None, False), ("container", False), ("metal", True)])
def test_vlan_aware_bridge_is_plain_in_containers(backend, aware):
    spec = derive([host(1, AWARE, pve_guests=[{"name": "web", "tags": ["ops"]}])], backend=backend).spec
    assert spec.backend == (backend or "container")
    assert "bridge-ports eno1" in words(spec.nodes[0])
    assert ("bridge-vlan-aware yes bridge-vids 10 20" in words(spec.nodes[0])) == aware
    assert ("bridge-v" in words(spec.nodes[0])) == aware


@pytest.mark.parametrize(
    "values",
    [
        {"pve_sdn_zones": [{"zone": "lan", "type": "vlan", "bridge": "vmbr0"}]},
        {"pve_guest_containers": [{"vmid": 100, "networks": {"net0": {"bridge": "vmbr0", "tag": 10}}}]},
        {"pve_guest_vms": [{"vmid": 100, "networks": {"net0": "virtio,bridge=vmbr0,trunks=10;20"}}]},
    ],
)
def test_vlan_aware_bridge_with_tags_needs_qemu(values):
    assert derive([host(1, AWARE, **values)]).spec.backend == "metal"


def test_open_vswitch():
    spec = derive(
        [
            host(
                1,
                {"name": "vmbr0", "type": "OVSBridge", "ovs_ports": ["bond0", "mgmt"]},
                {
                    "name": "bond0",
                    "ovs_bonds": ["eno1", "eno2"],
                    "ovs_bridge": "vmbr0",
                    "bond_mode": "lacp-balance-tcp",
                },
                at("mgmt", "192.0.2.1/24", ovs_bridge="vmbr0", ovs_tag=7),
            )
        ]
    ).spec
    assert (spec.management.vlan, spec.nodes[0].services) == (7, ["corosync", "openvswitch-switch"])
    assert [nic.lag for nic in spec.nodes[0].nics] == ["bond0", "bond0"]


def test_two_ports_of_a_bridge_are_no_loop():
    made = derive(
        [host(number, at("vmbr0", f"192.0.2.{number}/24", bridge_ports=["eno1", "eno2"])) for number in (1, 2)]
    )
    assert cables(made) == ["pve1/eno1 pve2/eno1", "pve1/eno2", "pve2/eno2"]


def test_a_bridge_that_is_only_named_exists():
    (node,) = derive([host(1, at("vmbr1.20", "10.1.0.1/24"))]).spec.nodes
    assert "iface vmbr1 inet manual bridge-ports nic1" in words(node)


def test_a_gateway_outside_of_the_network_and_guests_behind_the_node():
    made = derive(
        [
            host(
                1,
                at("eno1", "192.0.2.1/32", gateway="100.64.0.1"),
                at("vmbr0", "10.1.0.1/24"),
                others={"rehearsal_controller_address": "10.5.0.5"},
            )
        ]
    )
    assert made.spec.management.own == ["192.0.2.254/24", "100.64.0.1/32"]
    assert made.routes == [
        "address add 10.5.0.5/32 dev lo",
        "route replace 192.0.2.0/24 dev br0 src 10.5.0.5",
        "route replace 100.64.0.1/32 dev br0 src 10.5.0.5",
        "route replace 10.1.0.0/24 via 192.0.2.1 src 10.5.0.5",
    ]


def test_dhcp_and_match_are_replaced_and_listed():
    one = host(1, {"name": "lan0", "match": {"pci": "01:00.0"}, "pin": True, "method": "dhcp"}, pve_networks=LAN)
    assert machine.listed(one) == [at("lan0", "192.0.2.1/24", gateway="192.0.2.254")]
    assert [note.text for note in derive([one]).notes] == [
        "lan0 has this name from the start, without `match`",
        "lan0 does not use DHCP",
    ]


def two(second, third):
    return [
        host(n, at("eno1", f"192.0.2.{n}/24"), at("eno2", f"{second}.{n}/24"), at("eno3", f"{third}.{n}/24"))
        for n in (1, 2)
    ]


def test_a_change_does_not_move_cables():
    old = two("10.1.0", "10.2.0")
    assert (
        cables(derive(old, two("10.2.0", "10.1.0")))
        == cables(derive(old))
        == [f"pve1/eno{number} pve2/eno{number}" for number in (1, 2, 3)]
    )


def test_a_change_does_not_move_a_vlan():
    old, new = ([host(1, at(f"eno1.{tag}", "192.0.2.1/24"))] for tag in (10, 11))
    assert derive(old, new).spec.management.vlan == 10


def test_new_nics_and_nodes_are_plugged_in():
    old = [host(1, at("eno1", "192.0.2.1/24"))]
    assert cables(derive(old, two("10.1.0", "10.2.0"))) == [
        f"pve1/eno{number} pve2/eno{number}" for number in (1, 2, 3)
    ]


def test_a_mistyped_link_of_a_running_node_gets_no_nic():
    old, new = ([host(1, pve_cluster_links=[{"number": 0, "address": one}])] for one in ("10.1.0.1", "10.1.0.111"))
    assert "10.1.0.111" not in words(derive(old, new).spec.nodes[0])


def test_a_change_that_lists_the_interfaces_finds_them():
    made = derive([host(1)], [host(1, at("vmbr0", "192.0.2.1/24", bridge_ports=["eno1"]))])
    assert cables(made) == ["pve1/eno1"]
    assert "address 192.0.2.1/24 bridge-ports eno1" in words(made.spec.nodes[0])


def test_disks_of_both_versions():
    first, second, fast = (f"/dev/disk/by-id/nvme-{name}" for name in "ABC")
    old = [host(1, pve_ceph_osds=[{"device": first}])]
    new = [host(1, pve_ceph_osds=[{"device": second, "db_device": fast, "db_size": 60}])]
    spec = derive(old, new).spec
    assert [(disk.link, disk.size // GIB) for disk in spec.nodes[0].disks] == [(first, 10), (second, 10), (fast, 70)]
    rules = udev.files(spec, spec.nodes[0])["etc/udev/rules.d/70-rack-disks.rules"]
    assert '"pve1-disk2", SYMLINK+="disk/by-id/nvme-B"' in rules
    assert '"partition", ENV{ID_SERIAL_SHORT}=="pve1-disk2", SYMLINK+="disk/by-id/nvme-B-part%n"' in rules


@pytest.mark.parametrize(
    ("one", "message"),
    [
        (host(1, others={"ansible_host": "2001:db8::1"}), "pve1: ansible_host: a rehearsal needs the IPv4 address"),
        (
            host(1, pve_ceph_osds=[{"device": '/dev/disk/by-id/a" b'}]),
            "pve1: pve_ceph_osds: udev gives no disk the name",
        ),
        (host(1, others={"rehearsal_controller_address": ""}), "pve1: rehearsal_controller_address: expected an IPv4"),
        (host(1, at("vmbr0", "192.0.2.1/24")), "pve1: pve_network_interfaces: 192.0.2.1 is on a bridge without ports"),
    ],
)
def test_what_has_no_twin(one, message):
    with pytest.raises(RackError, match=message):
        derive([one])


def test_a_new_link_in_another_network_gets_a_nic():
    made = derive([host(1)], [host(1, pve_cluster_links=[{"number": 1, "address": "10.2.0.1"}])])
    assert "nic1 inet static address 10.2.0.1/24" in words(made.spec.nodes[0])


def test_what_a_change_takes_for_granted_is_listed():
    old, new = (
        [host(1, at("vmbr0", "192.0.2.1/24", bridge_ports=[nic], gateway=gateway))]
        for nic, gateway in (("eno1", "192.0.2.254"), ("eno11", "192.0.2.77"))
    )
    assert [note.text for note in derive(old, new).notes] == [
        "eno11 is new, and taken to exist and to be plugged in",
        "the new gateway 192.0.2.77 is taken to answer",
    ]


def test_a_renamed_host_is_the_same_machine():
    renamed = Host("pve1.example.org", "pve", others={"ansible_host": "192.0.2.1"})
    assert [node.name for node in derive([host(1)], [renamed, host(2)]).spec.nodes] == ["pve1", "pve2"]


def test_a_bridge_that_only_guests_name_exists():
    guests = [
        {"name": "a", "bridge": "vmbr1", "address": "10.1.0.5/24", "gateway": "10.1.0.1"},
        {"name": "b", "bridge": "net1"},
    ]
    spec = derive([host(1, pve_guests=guests, pve_sdn_vnets=[{"vnet": "net1"}])]).spec
    assert "iface vmbr1 inet manual bridge-ports nic1" in words(spec.nodes[0])
    assert "net1" not in words(spec.nodes[0])
    assert spec.network(spec.nodes[0].nics[1].network).own == ["10.1.0.1/24"]


def test_next_hops_and_pinged_addresses_answer():
    second = at("eno2", "10.2.0.5/24", routes=[{"to": "10.9.0.0/24", "via": "10.2.0.1"}])
    spec = derive([host(1, second, pve_network_confirm_pings=[{"address": "10.2.0.200"}])]).spec
    assert spec.networks[1].own == ["10.2.0.1/24", "10.2.0.200/24"]


@pytest.mark.parametrize("name", ["192.0.2.9", "vote.example.org"])
def test_a_qdevice_has_the_address_that_the_nodes_use(name):
    voter = host(9, group="debian", others={"ansible_host": name, "pve_cluster_qdevice_address": "10.1.0.9"})
    assert "address 10.1.0.9/24" in words(derive([host(1), voter]).spec.nodes[1])


def test_an_address_of_nat_is_not_on_the_machine():
    one = host(1, at("eno1", "10.1.0.1/24"), pve_host_address="10.1.0.1")
    assert [(nic.name, nic.address) for nic in derive([one]).spec.nodes[0].nics] == [("eno1", "10.1.0.1")]


def test_a_routed_bridge_may_have_the_address_of_the_nic():
    made = derive([host(1, at("vmbr0", "192.0.2.1/32"), at("eno1", "192.0.2.1/32", gateway="192.0.2.254"))])
    assert (cables(made), made.routes) == (["pve1/eno1"], [])


def test_nodes_in_qemu_are_installed_if_their_names_can_stay():
    node = host(1, pve_host_name="pve1")
    assert derive([node], backend="metal").spec.installed
    assert not derive([node]).spec.installed
    assert not derive([node, host(2, pve_host_name="other")], backend="metal").spec.installed
    assert not derive([node, host(2, group="pbs")], backend="metal").spec.installed
