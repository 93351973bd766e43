# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes of the network beside guests, and VLAN-aware bridges without VLANs."""

from __future__ import annotations

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import read_options
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Hangs, Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.change import NetworkChange
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.plan import gather_interfaces
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.options import NetworkOptions
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.test_change import FILE, LINKS, World

STANZAS = """
auto bond0\niface bond0 inet manual\n  bond-slaves ens19 ens20\n  bond-mode active-backup\n
auto vmbr2\niface vmbr2 inet manual\n  bridge-ports bond0\n  bridge-vlan-aware yes\n  bridge-vids 30 40\n
auto vmbr3\niface vmbr3 inet static\n  address 10.9.0.1/24\n  bridge-ports none\n
auto vmbr4\niface vmbr4 inet manual\n  bridge-ports ens18.7
"""
SDN = "auto office\niface office\n\tbridge_ports vmbr2.40\n"
OVS = """
auto ens19\niface ens19 inet manual\n  ovs_type OVSPort\n  ovs_bridge vmbr2\n
auto vmbr2\niface vmbr2 inet manual\n  ovs_type OVSBridge\n  ovs_ports ens19
"""
SDN_ON_OVS = """
auto ln_office\niface ln_office\n  ovs_type OVSIntPort\n  ovs_bridge vmbr2\n  ovs_options tag=40\n
auto office\niface office\n  bridge_ports ln_office
"""
BOND = {"name": "bond0", "slaves": ["ens19", "ens20"]}
BRIDGE = {"name": "vmbr2", "bridge_ports": ["bond0"], "bridge_vlan_aware": True, "bridge_vids": [30, 40]}


def node(root, network, *, running=True, stanzas=STANZAS, sdn=SDN):
    world = World(root)
    world.write("etc/network/interfaces", FILE + stanzas)
    world.write("etc/network/interfaces.d/sdn", sdn)
    config = f"hostname: git\nnet0: name=eth0,bridge={network}\n\n[old]\nnet0: name=eth0,bridge=vmbr9\n"
    world.write(f"etc/pve/nodes/{world.node.machine.hostname}/lxc/205.conf", config)
    devices = [{"ifname": "veth205i0", "master": "fwbr205i0"}, {"ifname": "fwpr205p0", "master": "vmbr2"}]
    world.cli.answers["ip -json -details address show"] = (0, json.dumps(LINKS + devices * running))
    return world


def check(world, entry, state="merged"):
    """Return the lines of the plan that follow the change itself, and the warnings."""
    params = {"config": [entry], "state": state, "confirm_timeout": 60, "variable": "config", "host": "pve1"}
    change = NetworkChange(world.node, read_options(NetworkOptions, params), world.transaction)
    return [str(one) for one in change.run(check_mode=True).changes[1:]], change.warnings


@pytest.mark.parametrize(
    ("network", "entry", "lost"),
    [
        ("vmbr2", BRIDGE | {"bridge_ports": None}, "the uplink of vmbr2, because the list omits bridge_ports of vmbr2"),
        ("vmbr2,tag=30", {"name": "vmbr2", "bridge_ports": ["bond0"]}, "VLAN 30 on vmbr2"),
        ("office", BRIDGE | {"bridge_ports": None}, "the uplink of office"),
        ("vmbr2", BOND, "the uplink of vmbr2, because the list omits bond_mode of bond0"),
        ("vmbr3", {"name": "vmbr3", "mtu": 1400}, "the node's address on vmbr3"),
    ],
)
def test_an_omitted_option_is_refused(tmp_path, network, entry, lost):
    (finding,) = node(tmp_path, network).findings([entry])
    assert finding.startswith(f"pve1: config: container 205 git would lose {lost}")


@pytest.mark.parametrize(
    ("network", "entry", "lost"),
    [
        ("vmbr2", BRIDGE | {"bridge_ports": []}, "the uplink of vmbr2"),
        ("vmbr2,tag=30", BRIDGE | {"bridge_vids": "40"}, "VLAN 30 on vmbr2"),
        ("vmbr2,trunks=30;40;50", BRIDGE | {"bridge_vids": 30}, "VLAN 40 on vmbr2"),
        ("vmbr2,tag=30", BRIDGE | {"bridge_vlan_aware": False, "bridge_vids": None}, "VLAN 30 on vmbr2"),
        ("office", BRIDGE | {"bridge_vids": [30]}, "the uplink of office"),
        ("vmbr4", {"name": "vmbr4", "bridge_ports": ["ens18.8"]}, "the uplink of vmbr4"),
    ],
)
def test_an_explicit_change_names_the_guest(tmp_path, network, entry, lost):
    lines, warnings = check(node(tmp_path, network), entry)
    assert lines == [f"disconnect container 205 git from {lost}"]
    assert warnings[0] == f"pve1: config: this change takes {lost} from container 205 git."


@pytest.mark.parametrize("options", [{"autostart": False}, {"type": "OVSBridge"}])
def test_a_bridge_that_stops_or_changes_its_type_is_lost(tmp_path, options):
    entry = {"name": "vmbr3", "addresses": ["10.9.0.1/24"], **options}
    lines, _warnings = check(node(tmp_path, "vmbr3"), entry)
    assert lines[-1:] == ["disconnect container 205 git from the bridge vmbr3"]


@pytest.mark.parametrize("autostart", [False, True])
def test_a_bridge_that_was_started_by_hand_is_not_lost(tmp_path, autostart):
    world = node(tmp_path, "vmbr3", stanzas=STANZAS.replace("auto vmbr3\n", ""))
    entry = {"name": "vmbr3", "addresses": ["10.9.0.1/24"], "mtu": 1400, "autostart": autostart}
    assert check(world, entry) == ([], [])


def test_overridden_names_the_guests_of_a_removed_bridge(tmp_path):
    lines, _warnings = check(node(tmp_path, "vmbr2"), {"name": "ens18", "addresses": ["192.0.2.11/24"]}, "overridden")
    assert lines == ["disconnect container 205 git from the bridge vmbr2"]


@pytest.mark.parametrize(
    "entry",
    [
        BRIDGE | {"bridge_vids": "20-30"},
        BOND | {"bond_mode": "802.3ad"},
        BRIDGE | {"bridge_ports": ["ens18"]},
        {"name": "bond0", "slaves": ["ens19"], "bond_mode": "active-backup"},
    ],
)
def test_a_change_that_keeps_the_guest_connected_is_quiet(tmp_path, entry):
    assert check(node(tmp_path, "vmbr2,tag=30"), entry) == ([], [])


def test_a_stopped_guest_and_a_dropped_option_are_warnings(tmp_path):
    lines, warnings = check(node(tmp_path, "vmbr2", running=False), BRIDGE | {"bridge_ports": None})
    assert lines == []
    assert warnings == [
        "pve1: config: this change takes the uplink of vmbr2 from container 205 git (stopped).",
        "pve1: config[vmbr2]: given as a whole, so it loses bridge_ports. List every option that should stay.",
    ]


@pytest.mark.parametrize(
    ("moved", "lost"),
    [
        ({"addresses": ["192.0.2.11/24"], "gateway": "192.0.2.1"}, []),
        ({"addresses": ["192.0.2.11/24"]}, ["gateway"]),
        ({"addresses": ["192.0.2.12/24"], "gateway": "192.0.2.1"}, ["addresses"]),
    ],
)
def test_an_address_that_moves_to_a_bridge_is_not_lost(tmp_path, moved, lost):
    world = World(tmp_path)
    static = "static\n  address 192.0.2.11/24\n  gateway 192.0.2.1"
    world.write("etc/network/interfaces", FILE.replace("manual", static))
    config = [{"name": "ens18", "type": "eth"}, {"name": "vmbr0", "bridge_ports": ["ens18"], **moved}]
    params = {"config": config, "state": "merged", "confirm_timeout": 60, "variable": "config", "host": "pve1"}
    change = NetworkChange(world.node, read_options(NetworkOptions, params), world.transaction)
    change.run(check_mode=True)
    warning = "pve1: config[ens18]: given as a whole, so it loses {}. List every option that should stay."
    assert change.warnings == [warning.format(option) for option in lost]


def test_without_pmxcfs_the_devices_tell_the_bridge(tmp_path, monkeypatch):
    def hang(_machine, path):
        raise Hangs(path, 10)

    monkeypatch.setattr(Machine, "listdir", hang)
    with pytest.raises(InputError, match="container 205 would lose the uplink of vmbr2"):
        check(node(tmp_path, "vmbr2"), BRIDGE | {"bridge_ports": None})


def test_missing_vids_are_only_added_on_request(tmp_path):
    world, text = World(tmp_path), FILE + STANZAS.replace("  bridge-vids 30 40\n", "")
    world.write("etc/network/interfaces", text)
    assert not world.change(gather_interfaces(text)[0], check_mode=True)["changed"]
    assert not world.change([BRIDGE | {"bridge_vids": None}], check_mode=True)["changed"]
    (diff,) = world.change([BRIDGE | {"bridge_vids": "2-4094"}], check_mode=True)["diff"]
    assert diff["after"] == FILE + STANZAS.replace("30 40", "2-4094")


def test_a_listed_bridge_that_stays_without_vids_is_named(tmp_path):
    world = node(tmp_path, "vmbr2,tag=30", stanzas=STANZAS.replace("  bridge-vids 30 40\n", ""))
    warning = "pve1: config[vmbr2]: VLAN-aware, but passes no VLAN to its ports. Set bridge_vids."
    assert check(world, BRIDGE | {"bridge_vids": None}) == ([], [warning])


@pytest.mark.parametrize(("mode", "added"), [("active-backup", True), ("802.3ad", False)])
def test_missing_link_checks_are_only_added_on_request(tmp_path, mode, added):
    stanzas = STANZAS.replace("active-backup", mode)
    world, bond = node(tmp_path, "vmbr2", stanzas=stanzas), BOND | {"bond_mode": mode}
    assert not world.change([bond], check_mode=True)["changed"]
    assert not world.change(gather_interfaces(FILE + stanzas)[0], check_mode=True)["changed"]
    result = world.change([bond | {"bond_miimon": "100"}], check_mode=True)
    assert ("bond-miimon 100" in str(result["diff"])) == added


@pytest.mark.parametrize("network", ["vmbr2", "office"])
def test_a_nic_that_omits_its_ovs_bridge_is_refused(tmp_path, network):
    (finding,) = node(tmp_path, network, stanzas=OVS, sdn=SDN_ON_OVS).findings([{"name": "ens19", "mtu": 1400}])
    assert f"would lose the uplink of {network}, because the list omits ovs_bridge of ens19" in finding


@pytest.mark.parametrize(
    ("network", "options", "lost"),
    [
        ("vmbr2,tag=30", {"ovs_options": "trunks=40,50"}, ["VLAN 30 on vmbr2"]),
        ("vmbr2,tag=40", {"ovs_options": "trunks=40,50"}, []),
        ("vmbr2,tag=30", {"ovs_tag": 5}, ["VLAN 30 on vmbr2"]),
        ("vmbr2,tag=30", {"ovs_tag": 5, "ovs_options": "vlan_mode=native-untagged"}, []),
        ("office", {"ovs_options": "trunks=30"}, ["the uplink of office"]),
    ],
)
def test_the_vlans_of_an_ovs_port(tmp_path, network, options, lost):
    world = node(tmp_path, network, stanzas=OVS, sdn=SDN_ON_OVS)
    lines, _warnings = check(world, {"name": "ens19", "ovs_bridge": "vmbr2", **options})
    assert lines == [f"disconnect container 205 git from {what}" for what in lost]


TAKING = {"name": "bond0.40", "addresses": ["10.40.0.1/24"]}


@pytest.mark.parametrize("network", ["vmbr2,tag=40", "vmbr2,trunks=30;40", "office"])
@pytest.mark.parametrize("entry", [TAKING, {"name": "vlan40", "vlan_raw_device": "bond0"}])
def test_interface_that_takes_the_vlan_of_a_running_guest_is_refused(tmp_path, network, entry):
    (finding,) = node(tmp_path, network).findings([entry])
    assert finding.startswith(f"pve1: config[{entry['name']}]: container 205 git would lose ")
    assert "takes the frames of VLAN 40 from vmbr2. Use vmbr2.40" in finding


@pytest.mark.parametrize(
    ("network", "entry"), [("vmbr2,tag=30", TAKING), ("vmbr2,tag=40", TAKING | {"name": "vmbr2.40"})]
)
def test_interface_that_takes_nothing_passes(tmp_path, network, entry):
    assert check(node(tmp_path, network), entry) == ([], [])


def test_taken_vlan_of_a_stopped_guest_is_a_warning(tmp_path):
    _lines, warnings = check(node(tmp_path, "vmbr2,tag=40", running=False), TAKING)
    assert warnings == ["pve1: config: this change takes VLAN 40 on vmbr2 from container 205 git (stopped)."]


def test_vlan_that_is_taken_already_stops_no_change(tmp_path):
    world = node(tmp_path, "vmbr2,tag=40", stanzas=f"{STANZAS}\nauto bond0.40\niface bond0.40 inet manual\n")
    assert check(world, TAKING) == ([], [])
