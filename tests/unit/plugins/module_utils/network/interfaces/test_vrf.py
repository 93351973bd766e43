# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each VRF has its own default gateway and addresses."""

from __future__ import annotations

from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.interfaces.test_plan import (
    FRESH,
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
