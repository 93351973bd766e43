# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The address and ports under which installers reach the controller."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install.controller import problems


@pytest.mark.parametrize("address", [None, "", "198.51.100.7", "2001:db8::7", "admin", "3rd-floor.example.org."])
def test_names_and_ip_addresses_pass(address):
    assert list(problems(address, {"port": 65535, "unset": None})) == []


@pytest.mark.parametrize(
    "address",
    ["198.51.100.7/25", "a, b", 'a"; b', "https://a", "a:8443", "a\n", "198.51.100.256", "198.51", "fe80::7"],
)
def test_other_addresses_are_refused(address):
    assert [one.path for one in problems(address, {})] == ["pve_install_address"]


@pytest.mark.parametrize("port", [0, -1, 65536])
def test_impossible_port_is_refused(port):
    assert [one.path for one in problems("admin", {"port": port})] == ["port"]
