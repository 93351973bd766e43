# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each VRF has its own default gateway and addresses."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.interfaces import adoptable
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.checks import check_interfaces
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.interfaces.test_plan import (
    FRESH,
    NICS,
    plan,
)

BLUE = """
auto blue
iface blue
\tvrf-table auto

auto vmbr9
iface vmbr9 inet static
\taddress 10.0.0.1/24
\tgateway 10.0.0.253
\tbridge-ports none
\tvrf blue
"""
MAIN = {"name": "vmbr0", "bridge_ports": ["eno1"], "addresses": ["10.0.0.1/24"], "gateway": "10.0.0.254"}


def test_another_interface_can_be_changed():
    made = plan(BLUE + FRESH, [{**MAIN, "comments": "management"}])
    assert made.findings == [] and BLUE in made.text and "management" in made.text


def test_the_interface_in_the_vrf_can_be_changed():
    listed = {"name": "vmbr9", "type": "bridge", "addresses": ["10.0.0.1/24"], "gateway": "10.0.0.252"}
    made = plan(FRESH + BLUE, [listed])
    assert (made.findings, made.text) == ([], FRESH + BLUE.replace("253", "252"))


def test_a_second_gateway_in_one_vrf_is_refused():
    second = "\nauto vmbr8\niface vmbr8 inet manual\n\tbridge-ports none\n\tvrf blue\n"
    listed = {"name": "vmbr8", "type": "bridge", "addresses": ["10.0.8.1/24"], "gateway": "10.0.8.254"}
    (finding,) = plan(FRESH + BLUE + second, [listed]).findings
    assert finding.problem == "vmbr9 already has a default gateway"


UPLINK = {"name": "eno2.100", "addresses": ["10.0.0.1/24"], "gateway": "10.0.0.252", "mtu": 1400}
ROUTED = UPLINK | {"vrf": "red", "ip_forward": True, "routes": [{"to": "10.9.0.0/16", "via": "10.0.0.9"}]}
RED = FRESH + "\nauto red\niface red\n\tvrf-table auto\n"
# PVE::Network::Interfaces of pve-common 9.2.15 writes it back byte for byte
WRITTEN = """\
auto eno2.100
iface eno2.100 inet static
\taddress 10.0.0.1/24
\tgateway 10.0.0.252
\tip-forward on
\tmtu 1400
\tvrf red
\tpost-up ip route replace 10.9.0.0/16 via 10.0.0.9 dev eno2.100 vrf red
"""


def gathered(text):
    config, _notes = adoptable(text, NICS, NICS, {})
    assert plan(text, config).text == text
    return {item["name"]: item for item in config}


def test_an_uplink_is_written_and_gathered():
    assert check_interfaces([MAIN, ROUTED]) == []
    made = plan(RED, [MAIN, ROUTED])
    assert made.findings == [] and WRITTEN in made.text
    assert ROUTED.items() <= gathered(made.text)["eno2.100"].items()


@pytest.mark.parametrize(
    ("line", "value"), [("ip-forward off", False), ("ip_forward yes", True), ("ip-forward maybe", None)]
)
def test_forwarding_is_gathered(line, value):
    text = FRESH.replace("\tbridge-fd 0\n", f"\tbridge-fd 0\n\t{line}\n")
    assert gathered(text)["vmbr0"].get("ip_forward") is value


def test_omitted_options_stay_and_an_empty_vrf_goes():
    text = plan(RED, [ROUTED]).text
    assert plan(text, [UPLINK | {"routes": ROUTED["routes"]}]).text == text
    made = plan(text, [ROUTED | {"vrf": "", "addresses": ["10.0.0.2/24"], "gateway": None, "ip_forward": False}])
    assert made.findings == [] and "ip-forward off" in made.text and "vrf red" not in made.text


def test_a_route_of_the_main_table_stays_there():
    text = plan(RED, [ROUTED]).text.replace("eno2.100 vrf red", "eno2.100")
    assert plan(text, [UPLINK | {"routes": ROUTED["routes"]}]).text == text
    assert "routes" not in gathered(text)["eno2.100"]


@pytest.mark.parametrize(
    ("config", "path", "problem"),
    [
        ([ROUTED, ROUTED | {"name": "eno2.101", "addresses": ["10.0.0.2/24"]}], "[eno2.101].gateway", "already has"),
        ([ROUTED | {"vrf": "rde"}], "[eno2.100].vrf", "no VRF `rde`"),
        ([ROUTED | {"vrf": "vmbr0"}], "[eno2.100].vrf", "vmbr0 is of type bridge"),
        ([{"name": "eno1", "vrf": "red"}], "[eno1].vrf", "not valid on a port of vmbr0"),
        ([{"name": "eno1", "ip_forward": False}], "[eno1].ip_forward", "not valid on a port of vmbr0"),
        ([{"name": "bond0", "slaves": ["eno3"]}, {"name": "eno3", "vrf": "red"}], "[eno3].vrf", "a port of bond0"),
    ],
)
def test_refusals(config, path, problem):
    (finding,) = plan(RED, config).findings
    assert finding.path == path and problem in finding.problem


@pytest.mark.parametrize(
    ("item", "path"),
    [
        (UPLINK | {"vrf": "red\n\tup reboot"}, "[eno2.100].vrf"),
        (UPLINK | {"vrf": "a" * 16}, "[eno2.100].vrf"),
        ({"name": "eno2:1", "addresses": ["10.0.0.1/24"], "vrf": "red"}, "[eno2:1].vrf"),
        (UPLINK | {"comments": "costs\n${price}"}, "[eno2.100].comments"),
        (UPLINK | {"comments": "load <%50"}, "[eno2.100].comments"),
        ({"name": "vmbr1", "type": "OVSBridge", "ovs_options": "a=${b}"}, "[vmbr1].ovs_options"),
    ],
)
def test_bad_values(item, path):
    (finding,) = check_interfaces([item])
    assert finding.path == path and "unknown key" not in finding.problem


def test_an_interface_with_a_template_in_its_comment_is_still_gathered():
    text = FRESH.replace("\tbridge-fd 0\n", "\tbridge-fd 0\n#costs ${price}\n")
    assert "comments" not in gathered(text)["vmbr0"]


def test_what_the_file_has_already_blocks_nothing():
    text = FRESH.replace("iface eno1 inet manual\n", "iface eno1 inet manual\n\tip-forward on\n")
    made = plan(text + "\niface eno5 inet manual\n\tvrf gone\n", [{"name": "eno1", "comments": "a"}, {"name": "eno5"}])
    assert made.findings == []
