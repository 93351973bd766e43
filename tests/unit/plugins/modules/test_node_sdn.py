# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module node_sdn on a node whose files and programs answer as those of Proxmox VE do."""

import json
import os
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import status
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError, ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.sdn.runtime import INTERFACES, RUNNING
from ansible_collections.baremetal.proxmox.plugins.module_utils.sdn.modules import node_sdn

BRIDGE = "#version:3\n\nauto desk\niface desk\n\tbridge_ports none\n"
HOOK = "\tpost-up iptables -t nat -A POSTROUTING -s '10.8.0.0/24' -o vmbr0 -j SNAT --to-source 10.7.0.1\n"
RULE = "POSTROUTING -s 10.8.0.0/24 -o vmbr0 -j SNAT --to-source 10.7.0.1"
EVPN = "iface desk\n\tbridge_ports vxlan_desk\n\niface vrf_deep\n\tvrf-table auto\n\niface vxlan_desk\n\tvxlan-id 7\n"
UP, DOWN = {"state": "Established"}, {"state": "Connect"}


class Node(Machine):
    def __init__(self, root):
        super().__init__(root, self)
        self.hostname, self.rules, self.peers, self.zones = "pve1", [], {}, []
        self.active = {"dnsmasq@home.service"}
        self.devices = {"desk": {"flags": ["UP"]}, "vxlan_desk": {"flags": ["UP"], "master": "desk"}}
        for path in ("/usr/bin/pveversion", "/usr/sbin/iptables-save", "/etc/dnsmasq.d/home/10-desk.conf", "/run/utmp"):
            self.put(path, "content")
        self.put("/etc/dnsmasq.conf", "# Configuration file for dnsmasq.\n\n#port=5353\n")
        self.put(INTERFACES, BRIDGE)
        zones, subnets = {"home": {"dhcp": "dnsmasq"}}, {"home-10.8.0.0-24": {"vnet": "desk"}}
        self.put(RUNNING, json.dumps({"zones": {"ids": zones}, "subnets": {"ids": subnets}}))

    def put(self, path, text):
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.path(path).write_text(text)

    def run(self, command, *, timeout=60, **given):
        argv = command.argv(given)
        answers = {
            "ip": json.dumps([{"ifname": name, **one} for name, one in self.devices.items()]),
            "iptables-save": "".join(f"-A {rule}\n" for rule in self.rules),
            "vtysh": json.dumps({"l2VpnEvpn": {"peers": self.peers}}),
        }
        if argv[0] in answers:
            return Output(argv, 0, answers[argv[0]])
        if argv[1] == "show":
            state = "active\nUnitFileState=enabled" if argv[-1] in self.active else "inactive\nUnitFileState=disabled"
            return Output(argv, 0, f"Id={argv[-1]}\nActiveState={state}")
        self.writes.append(" ".join(argv))
        if argv[0] == "iptables":
            self.rules.remove(" ".join(argv[5:]))
        elif argv[1] == "disable":
            self.active.remove(argv[-1])
        elif "dnsmasq.service" in self.active:
            raise CliError(argv, 1, "", "Job for dnsmasq@home.service failed")
        else:
            self.active.add(f"{argv[-1]}.service")
        return Output(argv, 0, "")

    def module(self, *, check=False, **params):
        self.writes, self.warnings = [], []
        params = {"dhcp": False, "verify": False, "known": {}, "timeout": 0, **params}
        return node_sdn.NodeSdn().converge(SimpleNamespace(params=params, check_mode=check, warn=self.warnings.append))

    def converge(self, **params):
        """Return the writes. Check mode has to agree, and a second run has to change nothing."""
        predicted = self.module(check=True, **params)
        assert self.writes == []
        assert self.module(**params) == predicted
        writes = self.writes
        assert not self.module(**params)["changed"]
        return writes


@pytest.fixture
def node(tmp_path, monkeypatch):
    made = Node(tmp_path)
    monkeypatch.setattr(node_sdn, "Machine", lambda: made)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(status, "read_status", lambda *_arguments: {"sdn": made.zones})
    return made


def test_the_default_instance_makes_way_for_the_zone(node):
    node.active = {"dnsmasq.service"}
    assert node.converge(verify=True) == ["systemctl disable --now dnsmasq.service", "systemctl start dnsmasq@home"]


def test_the_default_instance_is_only_disabled_for_dhcp(node):
    node.active = {"dnsmasq.service"}
    node.put(RUNNING, "{}")
    assert node.converge() == []
    assert node.converge(dhcp=True) == ["systemctl disable --now dnsmasq.service"]


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("/etc/dnsmasq.conf", "interface=vmbr1\n"),
        ("/etc/dnsmasq.d/pxe", "enable-tftp\n"),
        ("/etc/default/dnsmasq", 'DNSMASQ_OPTS="--conf-file=/etc/own"\n'),
    ],
)
def test_a_default_instance_in_use_stays(node, path, text):
    node.active = {"dnsmasq.service"}
    node.put(path, text)
    with pytest.raises(ProxmoxError, match="pve1: dnsmasq@home is not running"):
        node.module(verify=True)
    assert node.writes == ["systemctl start dnsmasq@home"]


def test_all_copies_of_an_ended_nat_rule_are_removed(node):
    foreign = RULE.replace("10.8.0.0", "10.9.0.0")
    node.rules = [RULE, foreign, RULE]
    node.put(INTERFACES, BRIDGE + HOOK)
    assert node.converge() == []
    node.put(INTERFACES, BRIDGE)
    assert node.converge() == [f"iptables -w -t nat -D {RULE}"] * 2
    assert (node.rules, node.warnings) == ([foreign], [])


def test_a_nat_rule_that_has_moved_to_the_host_network_stays(node):
    node.rules = [RULE]
    node.put(INTERFACES, BRIDGE + HOOK)
    node.module()
    node.put(INTERFACES, BRIDGE)
    node.put("/etc/network/interfaces", f"iface vmbr0\n{HOOK}")
    assert (node.converge(), node.warnings) == ([], [])


def test_a_nat_rule_of_unknown_origin_is_only_named(node):
    node.rules = [RULE]
    assert node.converge() == []
    assert f"'iptables -w -t nat -D {RULE}'" in node.warnings[0]


@pytest.mark.parametrize(
    ("part", "value", "name"),
    [
        ("devices", {"desk": {"flags": []}, "vxlan_desk": {"flags": ["UP"], "master": "desk"}}, "vnet/pve1/desk"),
        ("devices", {"desk": {"flags": ["UP"]}, "vxlan_desk": {"flags": ["UP"]}}, "tunnel/pve1/desk"),
        ("peers", {"10.7.0.9": DOWN}, "bgp/pve1/10.7.0.9"),
        ("peers", {"10.7.0.2": DOWN, "10.7.0.9": UP}, "bgp/pve1/10.7.0.2"),
        ("zones", [{"zone": "wire", "status": "error", "error": "till: vnet is not generated"}], "sdn/pve1/wire"),
    ],
)
def test_a_missing_part_fails_unless_it_is_known(node, part, value, name):
    node.put(INTERFACES, EVPN)
    node.put("/etc/pve/.members", json.dumps({"nodelist": {"pve2": {"ip": "10.7.0.2", "online": 1}}}))
    setattr(node, part, value)
    with pytest.raises(ProxmoxError, match=name):
        node.module(verify=True)
    assert not node.module(verify=True, known={name: "in repair"})["changed"]


@pytest.mark.parametrize(("online", "peers"), [(0, {"10.7.0.9": DOWN}), (1, {"10.7.0.9": DOWN, "10.7.0.2": UP})])
def test_an_offline_node_or_one_of_several_routers_is_a_warning(node, online, peers):
    node.put(INTERFACES, EVPN)
    node.put("/etc/pve/.members", json.dumps({"nodelist": {"pve2": {"online": online}}}))
    node.peers = peers
    node.module(verify=True)
    (warning,) = node.warnings
    assert "the BGP session with 10.7.0.9 is down (Connect)" in warning


def test_no_nat_rule_is_removed_without_a_controller(node, lose_controller):
    node.rules = [RULE]
    node.put(INTERFACES, BRIDGE + HOOK)
    node.converge()
    node.put(INTERFACES, BRIDGE)
    lose_controller()
    with pytest.raises(ProxmoxError, match="no longer connected"):
        node.module()
    assert node.rules == [RULE]
