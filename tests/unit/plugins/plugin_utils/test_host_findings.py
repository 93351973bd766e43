# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.apt.findings import Candidate, host_problems
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import installed, node

URL = "http://download.proxmox.com/debian/pve"
CASES = {
    "a bare machine": (node(), "pve1", "10.99.0.11", []),
    "an installed node": (installed(1), "pve1", "10.99.0.11", []),
    "a member of the wanted cluster": (installed(1, cluster__name="prod"), "pve1", "10.99.0.11", []),
    "a member of another cluster": (
        installed(1, cluster__name="lab"),
        "pve1",
        "10.99.0.11",
        ["h: pve_cluster_name: this node is in the cluster 'lab', not 'prod'"],
    ),
    "an installed node on another Debian": (
        installed(1, debian__release="bullseye"),
        "pve1",
        "10.99.0.11",
        ["h: expected Debian bookworm or trixie, found bullseye"],
    ),
    "an address in another form": (
        node(addresses=["2001:db8::11"]),
        "pve1",
        "2001:DB8::11",
        ["h: pve_host_address: expected the canonical form 2001:db8::11, found 2001:DB8::11"],
    ),
    "an old Debian": (
        node(debian__release="bullseye"),
        "pve1",
        "10.99.0.11",
        ["h: expected Debian bookworm or trixie, found bullseye"],
    ),
    "no Debian": (
        node(debian__release=None),
        "pve1",
        "10.99.0.11",
        ["h: expected Debian bookworm or trixie, found no Debian"],
    ),
    "another architecture": (
        node(architecture="riscv64"),
        "pve1",
        "10.99.0.11",
        ["h: expected the architecture x86_64 or aarch64, found riscv64"],
    ),
    "a bad name": (
        node(),
        "pve_1",
        "10.99.0.11",
        [
            "h: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen,"
            " found 'pve_1'"
        ],
    ),
    "a rename": (
        installed(1),
        "pve9",
        "10.99.0.11",
        [
            "h: pve_host_name: expected 'pve1', found 'pve9'. Proxmox VE nodes cannot be renamed. To keep the node's name, set"
            " pve_host_name: pve1. For a new name, see 'Rename a node' in docs/hardware.md"
        ],
    ),
    "no address": (
        node(),
        "pve1",
        "pve1.example.org",
        ["h: pve_host_address: expected an IP address of this host, found 'pve1.example.org'"],
    ),
    "a loopback address": (
        node(),
        "pve1",
        "127.0.0.1",
        ["h: pve_host_address: other nodes cannot reach 127.0.0.1"],
    ),
    "an address of another machine": (
        node(),
        "pve1",
        "10.99.0.12",
        ["h: pve_host_address: this host does not have the address 10.99.0.12. It has 127.0.0.1, 10.99.0.11"],
    ),
    "all at once": (
        node(architecture="armv7l", debian__release="buster"),
        "-",
        "x",
        [
            "h: expected Debian bookworm or trixie, found buster",
            "h: expected the architecture x86_64 or aarch64, found armv7l",
            "h: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen,"
            " found '-'",
            "h: pve_host_address: expected an IP address of this host, found 'x'",
        ],
    ),
}


def problems(machine, name, address, cluster_name, url):
    wanted = Candidate("h", "pve_host", name, address, cluster_name, url)
    found = host_problems(machine, wanted, ["bookworm", "trixie"], installed=machine["proxmox"]["installed"])
    return list(map(str, found))


@pytest.mark.parametrize("machine, name, address, findings", CASES.values(), ids=CASES.keys())
def test_findings(machine, name, address, findings):
    assert problems(machine, name, address, "prod", URL) == findings


ENTERPRISE = "https://enterprise.proxmox.com/debian/pve"


def test_enterprise_needs_a_subscription_that_a_bare_machine_cannot_have():
    assert problems(node(), "pve1", "10.99.0.11", "", ENTERPRISE) == [
        "h: pve_host_repository: 'enterprise' requires a subscription, which can only be set after the installation."
        " Use 'no-subscription' until then"
    ]
    assert problems(installed(1), "pve1", "10.99.0.11", "", ENTERPRISE) == []


def test_without_a_cluster_in_the_inventory_any_cluster_will_do():
    assert problems(installed(1, cluster__name="lab"), "pve1", "10.99.0.11", "", URL) == []


@pytest.mark.parametrize(("wanted", "found", "refused"), [("", None, 0), ("prod", "prod", 0), ("prod", None, 1)])
def test_outdated_address_in_etc_hosts_only_stops_a_join(wanted, found, refused):
    moved = installed(1, cluster__name=found)
    moved["addresses"] = ["10.98.0.11"]
    assert len(problems(moved, "pve1", "10.99.0.11", wanted, URL)) == refused
    assert len(problems(moved, "pve1", "10.99.0.12", wanted, URL)) == 1
