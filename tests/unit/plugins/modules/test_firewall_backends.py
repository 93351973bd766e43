# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guards of the firewall know that nftables has other built-in rules than iptables."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall import lockout
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.options import (
    FirewallNodeOptions,
    FirewallOptions,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.rule_lists import ClusterRules

from .standin_cluster import Cluster
from .test_sdn import good
from .test_sdn_guards import INTERFACES, guest

NFTABLES, CLOSED = "[OPTIONS]\nnftables: 1\n", "[OPTIONS]\nenable: 1\npolicy_out: DROP\n"
RULES = "[RULES]\nOUT ACCEPT -p udp -dport 5405:5412\nOUT ACCEPT -p tcp -dport 22,8006\n"


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    monkeypatch.setattr(lockout, "needed", lambda _api: (set(), set()))
    found = Cluster(tmp_path, monkeypatch, "dir: local\n\tpath /var/lib/vz\n\tcontent images\n", ("pve1", "pve2"))
    for number, node in enumerate(found.nodes, 1):
        file = tmp_path / node / "etc/network/interfaces"
        file.parent.mkdir(exist_ok=True)
        file.write_text(f"auto vmbr0\niface vmbr0 inet static\n\taddress 192.0.2.{number}/24\n\tbridge-ports none\n")
    return found


@pytest.mark.parametrize(
    ("files", "resource", "arguments"),
    [
        ({"nodes/pve2/host.fw": NFTABLES}, FirewallOptions, {"config": {"enable": True, "policy_out": "DROP"}}),
        ({"firewall/cluster.fw": CLOSED}, FirewallNodeOptions, {"config": {"nftables": True}}),
        (
            {"nodes/pve1/host.fw": NFTABLES, "firewall/cluster.fw": CLOSED + RULES},
            ClusterRules,
            {"config": [], "state": "overridden"},
        ),
    ],
    ids=["policy", "backend", "rules"],
)
def test_nodes_are_not_separated(cluster, files, resource, arguments):
    for name, text in files.items():
        cluster.write(name, text)
    result = cluster.module(resource, **arguments)
    assert (result["failed"], cluster.writes) == (True, [])
    assert "could no longer open connections to the other nodes" in result["msg"] and "5405:5412" in result["msg"]
    assert cluster.module(resource, **arguments, allow_lockout=True)["changed"]


@pytest.mark.parametrize("files", [{}, {"nodes/pve2/host.fw": NFTABLES, "firewall/cluster.fw": RULES}])
def test_policy_out_is_fine_with_iptables_or_the_rules(cluster, files):
    for name, text in files.items():
        cluster.write(name, text)
    result = cluster.module(FirewallOptions, config={"enable": True, "policy_out": "DROP"})
    assert (result["failed"], result["changed"]) == (False, True)


@pytest.mark.parametrize("nftables", [True, False])
def test_running_guests_keep_their_nat(cluster, nftables):
    cluster.write("../network/interfaces", INTERFACES)
    subnet = {"vnet": "desk", "subnet": "10.8.0.0/24", "gateway": "10.8.0.1", "snat": True}
    cluster.set_offline("pve2")
    good(
        cluster, zones=[{"zone": "home", "type": "simple"}], vnets=[{"vnet": "desk", "zone": "home"}], subnets=[subnet]
    )
    guest(cluster, "desk")
    cluster.write("nodes/pve1/host.fw", NFTABLES if nftables else "")
    result = cluster.module(FirewallOptions, config={"enable": True, "policy_forward": "DROP"})
    assert ("VM 240 pos would be cut off" in result.get("msg", "")) is nftables


@pytest.mark.parametrize("running", [True, False])
def test_other_backend_names_the_guests_to_restart(cluster, running):
    guest(cluster, "vmbr0", running=running)
    result = cluster.module(FirewallNodeOptions, config={"nftables": True})
    assert ["VM 240" in text for text in result["warnings"]] == [True] * running
    assert cluster.module(FirewallNodeOptions, config={"nftables": True, "tcpflags": True})["warnings"] == []
