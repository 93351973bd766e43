# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A change of the firewall is refused if it drops traffic that a running guest depends on."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall import lockout
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.objects import Alias
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.options import FirewallOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.reachability import Node
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.rule_lists import ClusterRules, NodeRules

from . import test_resources
from .standin_api import StandIn
from .test_sdn import RELEASES, good
from .test_sdn_guards import INTERFACES, LISTS, guest

ON = {"enable": True}
TUNNEL = {"type": "in", "action": "ACCEPT", "proto": "udp", "dport": "4789"}
WORKING = "[OPTIONS]\nenable: 1\n[ALIASES]\npeers 10.7.0.0/24\n[RULES]\nIN ACCEPT -source peers -p udp -dport 4789\n"


@pytest.fixture(params=RELEASES)
def api(request, tmp_path, monkeypatch):
    node = StandIn(tmp_path / "node", monkeypatch, request.param)
    monkeypatch.setattr(lockout, "needed", lambda _api: (set(), set()))
    node.write("../network/interfaces", INTERFACES)
    good(node, **LISTS)
    return node


def refusal(api, resource, **arguments):
    result = api.module(resource, **arguments)
    assert (result["failed"], api.writes) == (True, [])
    assert "VM 240 pos would be cut off" in result["msg"]
    return result["msg"]


@pytest.mark.parametrize(("bridge", "traffic"), [("shop", "VXLAN of zone wide"), ("desk", "DHCP on desk")])
def test_enabling_is_refused_unless_it_is_allowed(api, bridge, traffic):
    guest(api, bridge)
    assert f"would drop {traffic}" in refusal(api, FirewallOptions, config=ON, allow_lockout=True)
    assert api.module(FirewallOptions, config=ON, allow_disconnect=True)["changed"]
    # what is dropped already does not block other changes
    assert api.module(ClusterRules, config=[{**TUNNEL, "dport": "123"}])["changed"]


@pytest.mark.parametrize(("bridge", "running"), [("shop", False), ("till", True)])
def test_a_stopped_or_unaffected_guest_does_not_count(api, bridge, running):
    guest(api, bridge, running=running)
    assert api.module(FirewallOptions, config=ON)["changed"]


@pytest.mark.parametrize(
    ("resource", "arguments"),
    [
        (ClusterRules, {"config": [], "state": "overridden"}),
        (ClusterRules, {"config": [{**TUNNEL, "iface": "vmbr1"}], "state": "overridden"}),
        (NodeRules, {"config": [{**TUNNEL, "action": "DROP", "iface": "vmbr0"}]}),
        (Alias, {"config": [{"name": "peers", "cidr": "10.7.0.2"}]}),
        (FirewallOptions, {"config": {"policy_out": "DROP"}}),
    ],
)
def test_a_later_change_is_refused(api, resource, arguments):
    guest(api, "shop")
    api.write("firewall/cluster.fw", WORKING)
    assert "VXLAN of zone wide" in refusal(api, resource, **arguments)


def test_disks_on_the_own_ceph_count(api):
    guest(api, "till")
    api.write("nodes/pve1/qemu-server/240.conf", "name: pos\nscsi0: fast:vm-240-disk-0,size=1G\n")
    api.write("storage.cfg", "rbd: fast\n\tpool fast\n\tcontent images\n")
    assert "would drop Ceph" in refusal(api, FirewallOptions, config=ON)
    api.write("storage.cfg", "rbd: fast\n\tpool fast\n\tcontent images\n\tmonhost 10.3.0.1\n")
    assert api.module(FirewallOptions, config=ON)["changed"]


def test_check_mode_counts_the_rules_of_the_same_run(api, monkeypatch):
    guest(api, "shop")
    assert "would be cut off" in api.module(FirewallOptions, config=ON, check=True)["warnings"][0]
    config = {"firewall_rule": {"config": [TUNNEL]}, "firewall_options": {"config": ON}}
    result = test_resources.run(api, config, monkeypatch, check=True)
    assert (result["changed"], result["warnings"]) == (True, [])


@pytest.mark.parametrize(("osd", "refused"), [("pve1", True), ("pve2", False)])
def test_a_ceph_client_needs_no_incoming_traffic(api, monkeypatch, osd, refused):
    guest(api, "till")
    api.write("nodes/pve1/qemu-server/240.conf", "name: pos\nscsi0: fast:vm-240-disk-0,size=1G\n")
    api.write("storage.cfg", "rbd: fast\n\tpool fast\n\tcontent images\n")
    answers = {
        "/cluster/ceph/metadata": {"mon": {"pve2@pve2": {}}, "mgr": {}, "mds": {}, "osd": [{"hostname": osd}]},
        "/nodes/pve1/ceph/cfg/raw": "[global]\n\tpublic_network = 10.4.0.1/24\n",
    }
    send = api.send
    monkeypatch.setattr(api, "send", lambda method, path, *more: answers.get(path) or send(method, path, *more))
    assert api.module(FirewallOptions, config=ON)["failed"] == refused


@pytest.mark.slow
@pytest.mark.parametrize(
    ("peer", "policy_out", "refused"),
    [
        ([], "ACCEPT", False),
        ([], "DROP", True),
        ([Node("pve2", "10.7.0.2")], "ACCEPT", True),
        ([Node("pve2", "10.7.0.2", on=False)], "ACCEPT", False),
    ],
)
def test_bgp_is_only_lost_if_neither_side_can_connect(api, monkeypatch, peer, policy_out, refused):
    good(
        api,
        controllers=[{"controller": "core", "type": "evpn", "asn": 65000, "peers": ["10.7.0.1", "10.7.0.2"]}],
        zones=[{"zone": "deep", "type": "evpn", "controller": "core", "vrf_vxlan": 9}],
        vnets=[{"vnet": "far", "zone": "deep", "tag": 90}],
    )
    api.module(ClusterRules, config=[TUNNEL, {**TUNNEL, "type": "out"}])
    guest(api, "far")
    monkeypatch.setattr(lockout, "_nodes", lambda _api: [Node("pve1", "10.7.0.1"), *peer])
    result = api.module(FirewallOptions, config={**ON, "policy_out": policy_out})
    assert (result["failed"], "would drop BGP" in result.get("msg", "")) == (refused, refused)
