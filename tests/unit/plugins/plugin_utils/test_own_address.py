# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which step moves pve1 to a new management address."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import POSITION
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import member
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_networking_steps import step

OLD, NEW, SIX = "192.0.2.1", "192.0.2.21", "2001:db8::1"
STEPS = ("network.address", "network.late_address", "host.address")


def node_with(announced=OLD, resolved=(OLD,), present=(OLD, NEW), writable=True, certified=None, link=OLD):
    node = {**member(1), "resolves_to": list(resolved), "addresses": list(present)}
    node["certificate_names"] = ["pve1", "127.0.0.1", certified or announced or OLD]
    nodes = [{"name": "pve1", "address": announced, "links": {"0": link}}, {"name": "pve2", "links": {}}]
    node["cluster"] = {**node["cluster"], "nodes": nodes if announced else [], "writable": writable}
    return node


def list_moving(wanted=NEW, removed=(), **state):
    node = node_with(**state)
    variables = {
        "pve_host_name": "pve1",
        "pve_host_domain": "example.org",
        "pve_host_address": wanted,
        "pve_network_interfaces": [{"name": "eno1", "addresses": None}, {"name": "vmbr0", "addresses": [f"{NEW}/24"]}],
        "__pve_network_plan": {"due": bool(removed), "removed_addresses": list(removed)},
    }
    calls = {name: step(name, node, **variables).calls for name in STEPS}
    assert all(one[0].arguments == {"fqdn": "pve1.example.org", "address": NEW} for one in calls.values() if one)
    return [name for name in STEPS if calls[name]]


def test_the_node_moves_before_it_loses_the_old_address():
    assert list_moving(removed=[OLD])[0] == "network.address"
    assert POSITION["network.address"] < POSITION["network.change"] < POSITION["network.late_address"]


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({"wanted": OLD}, []),
        ({"wanted": OLD, "resolved": []}, []),
        ({"resolved": [OLD, NEW]}, []),
        ({"announced": SIX, "resolved": [SIX, OLD], "present": [SIX, OLD, NEW]}, []),
        ({"resolved": [NEW], "announced": NEW, "certified": OLD}, ["host.address"]),
        ({"resolved": [NEW], "announced": NEW, "removed": [OLD]}, []),
        ({}, ["host.address"]),
        ({"removed": ["198.51.100.1"]}, ["host.address"]),
        ({"announced": None}, ["host.address"]),
        ({"present": [OLD], "removed": [OLD]}, ["network.late_address"]),
        ({"resolved": [NEW, OLD], "removed": [OLD]}, ["network.address"]),
        ({"resolved": [NEW], "present": [NEW]}, ["host.address"]),
        ({"resolved": [NEW, OLD], "present": [NEW]}, ["host.address"]),
        ({"wanted": "198.51.100.9", "removed": [OLD]}, []),
        ({"wanted": OLD, "removed": [OLD]}, []),
        ({"removed": [OLD], "writable": False}, []),
    ],
)
def test_who_moves_it(given, expected):
    assert list_moving(**given) == expected


@pytest.mark.parametrize(
    ("link", "wanted", "is_refused"),
    [("pve1", NEW, True), ("PVE1.example.org", NEW, True), ("pve1", OLD, False), ("pve1-ring", NEW, False)],
)
def test_a_name_that_corosync_uses_keeps_its_address(link, wanted, is_refused):
    problems = step("host.check", node_with(link=link), pve_host_name="pve1", pve_host_address=wanted).problems
    assert any(f"corosync link 0 uses the name {link}" in one for one in problems) == is_refused
