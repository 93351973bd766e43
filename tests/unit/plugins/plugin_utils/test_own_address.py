# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which step moves pve1 to a new management address."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases.registry import POSITION
from ansible_collections.baremetal.proxmox.tests.unit.plugins.filter.nodes import member
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_networking_steps import step

OLD, NEW = "192.0.2.1", "192.0.2.21"
STEPS = ("network.address", "network.late_address", "host.address")


def list_moving(wanted=NEW, announced=OLD, resolved=(OLD,), present=(OLD, NEW), removed=(), writable=True):
    node = {**member(1), "resolves_to": list(resolved), "addresses": list(present)}
    nodes = [{"name": "pve1", "address": announced}] if announced else []
    node["cluster"] = {**node["cluster"], "nodes": nodes, "writable": writable}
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
