"""Interfaces that the file has and the configuration does not list."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.checks import check_interfaces
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.test_change import FILE, World

BOND = "auto bond1\niface bond1 inet manual\n\tbond-slaves ens19 ens20\n\tbond-mode active-backup\n\tmtu 9000\n"
BRIDGE = "auto vmbr2\niface vmbr2 inet static\n\taddress 10.0.2.5/24\n\tgateway 10.0.2.1\n\tbridge-ports bond1\n"
SWITCH = "auto vmbr3\niface vmbr3 inet manual\n\tovs_type OVSBridge\n"
USERS = [
    {"name": "vmbr2.7", "addresses": ["2001:db8:7::5/64"]},
    {"name": "bond1.7", "mtu": 9000},
    {"name": "vlan7", "vlan_raw_device": "vmbr2"},
    {"name": "vmbr4", "bridge_ports": ["bond1.8"]},
    {"name": "vmbr2:1", "addresses": ["10.0.3.5/24"]},
    {"name": "int0", "type": "OVSIntPort", "ovs_bridge": "vmbr3"},
]


@pytest.fixture
def world(tmp_path: Path) -> World:
    found = World(tmp_path)
    found.write("etc/network/interfaces", "\n".join([FILE, BOND, BRIDGE, SWITCH]))
    return found


@pytest.mark.parametrize("item", USERS, ids=lambda item: item["name"])
def test_merged_builds_on_an_unlisted_interface(world: World, item: dict[str, Any]) -> None:
    after = world.change([item], check_mode=True)["diff"][0]["after"]
    assert f"iface {item['name']} " in after
    assert BOND in after
    assert BRIDGE in after


@pytest.mark.parametrize("item", USERS, ids=lambda item: item["name"])
def test_interface_below_has_to_stay_and_to_exist(world: World, item: dict[str, Any]) -> None:
    (removed,) = world.findings([item], state="overridden")
    world.write("etc/network/interfaces", FILE)
    (absent,) = world.findings([item])
    assert all("no interface" in one or "no OVS bridge" in one for one in (removed, absent))


@pytest.mark.parametrize(
    ("item", "problem"),
    [
        ({"name": "vmbr4", "bridge_ports": ["bond1"]}, "bond1 is already used by vmbr"),
        ({"name": "vmbr2.7", "mtu": 9000}, "exceeds the MTU of vmbr2"),
        ({"name": "vmbr2.7", "addresses": ["10.0.7.5/24"], "gateway": "10.0.7.1"}, "already has a default gateway"),
        ({"name": "int0", "type": "OVSIntPort", "ovs_bridge": "vmbr2"}, "no OVS bridge `vmbr2`"),
    ],
)
def test_conflict_with_an_unlisted_interface_is_refused(world: World, item: dict[str, Any], problem: str) -> None:
    (finding,) = world.findings([item])
    assert problem in finding


def test_listed_bridge_of_another_type_is_no_mere_warning() -> None:
    config = [{"name": "vmbr3", "bridge_ports": ["ens18"]}, USERS[-1]]
    assert [(one.path, one.warning) for one in check_interfaces(config, partial=True)] == [("[int0].ovs_bridge", False)]
