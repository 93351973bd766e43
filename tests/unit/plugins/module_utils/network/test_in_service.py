# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Network changes on a node where corosync and Ceph run."""

from __future__ import annotations

import itertools
import json
import socket
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import connectivity
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.in_use import InUse, Peer
from ansible_collections.baremetal.proxmox.plugins.modules import node_network_confirm

from .test_change import LINKS, World

OWN = "192.0.2.11"
NIC = {"name": "ens18", "addresses": [f"{OWN}/24"]}
MOVED = {"name": "ens18", "addresses": ["192.0.2.21/24"]}
SOCKETS = """\
LISTEN 0 512  192.0.2.11:6802 0.0.0.0:* users:(("ceph-osd",pid=9,fd=18))
LISTEN 0 128  0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=8,fd=3))
ESTAB  0 0    192.0.2.11:40000 192.0.2.12:6804 users:(("ceph-osd",pid=9,fd=19))
ESTAB  0 0    192.0.2.11:40001 192.0.2.11:3300 users:(("ceph-osd",pid=9,fd=20))
ESTAB  0 0    192.0.2.11:6802 192.0.2.77:51000 users:(("ceph-osd",pid=9,fd=21))
ESTAB  0 0    192.0.2.11:40002 192.0.2.78:7000 users:(("curl",pid=7,fd=3))
ESTAB  0 0    [2001:db8::11]:40003 [2001:db8::5]:6789
"""


class Node(World):
    def __init__(self, root):
        super().__init__(root)
        self.node.machine.hostname = "pve1"
        self.write("usr/bin/pveversion", "")
        self.write("etc/network/interfaces", f"auto ens18\niface ens18 inet static\n\taddress {OWN}/24\n")
        self.has(OWN)
        self.reach = connectivity.Reach(1488, passes=True)
        self.second, self.alive, self.connected, self.status, self.token = 0, {0, 1}, {0, 1}, "joined", True

    def has(self, address):
        link = {**LINKS[1], "mtu": 1500, "addr_info": [{"family": "inet", "local": address}]}
        self.cli.answers["ip -json -details address show"] = (0, json.dumps([link]))

    def corosync(self, address=OWN):
        nodes = [f"node {{\nname: pve{n}\nnodeid: {n}\nring0_addr: {one}\n}}\n" for n, one in ((1, address), (2, "b"))]
        self.write("etc/corosync/corosync.conf", f"nodelist {{\n{''.join(nodes)}}}\n")
        self.write("run/corosync.pid", "7")
        self.write("proc/7/comm", "corosync")
        self.tick()

    def tick(self, _seconds=1):
        self.second += 1
        lines = [f"stats.srp.orf_token_rx (u64) = {self.second * self.token}"]
        for link in (0, 1):
            lines.append(f"stats.knet.node2.link{link}.connected (u8) = {int(link in self.connected)}")
            lines.append(
                f"stats.knet.node2.link{link}.rx_pong_packets (u64) = {self.second if link in self.alive else 1}"
            )
        self.cli.answers["corosync-cmapctl -m stats"] = (0, "\n".join(lines))
        self.cli.answers["corosync-cmapctl runtime"] = (0, f"runtime.members.2.status (str) = {self.status}\n")

    def start(self):
        self.started = self.change([{**NIC, "mtu": 9000}])["transaction"]
        self.write("run/net/state.json", '{"state": "applied"}')

    def verdict(self, cluster=True):
        said = []
        self.transaction.confirm = lambda: said.append("confirmed")
        self.transaction.reject = said.append
        self.transaction.await_end = lambda: None
        params = {"transaction": self.started, "look": False, "pings": [], "cluster": cluster}
        node_network_confirm.main_confirm(SimpleNamespace(params=params))
        (only,) = said
        return only


@pytest.fixture
def node(tmp_path, monkeypatch):
    made = Node(tmp_path)
    clock = itertools.count().__next__
    monkeypatch.setattr(node_network_confirm, "Transaction", lambda: made.transaction)
    monkeypatch.setattr(node_network_confirm, "Machine", lambda: made.node.machine)
    monkeypatch.setattr(
        node_network_confirm, "Deadline", lambda seconds: Deadline(seconds, clock=clock, sleep=made.tick)
    )
    monkeypatch.setattr(connectivity, "reach", lambda _peer: made.reach)
    names = {"pve1-ring": OWN, "renamed": "192.0.2.21"}
    monkeypatch.setattr(socket, "getaddrinfo", lambda name, *_args, **_more: [(0, 0, 0, "", (names[name], 0))])
    return made


@pytest.mark.parametrize("written", [OWN, "pve1-ring"])
@pytest.mark.parametrize("item", [MOVED, {"name": "ens18"}, {**NIC, "autostart": False}])
def test_address_of_a_link_cannot_be_removed(node, written, item):
    node.corosync(written)
    (finding,) = node.findings([item], check_mode=True)
    assert finding.startswith(f"pve1: config: cannot remove {OWN}, which corosync link 0 uses. ")


def test_address_that_corosync_resolved_earlier_cannot_be_removed(node):
    node.corosync("renamed")
    node.cli.answers["corosync-cfgtool -s"] = (0, f"LINK ID 0 udp\n\taddr\t= {OWN}\n")
    assert "corosync link 0" in node.findings([MOVED])[0]


def test_leased_address_can_only_become_static(node):
    node.corosync()
    node.write("etc/network/interfaces", "auto ens18\niface ens18 inet dhcp\n")
    assert "corosync link 0" in node.findings([MOVED], check_mode=True)[0]
    assert node.change([NIC], check_mode=True)["changed"]


def test_address_can_move_to_a_bridge(node):
    node.corosync()
    result = node.change([{"name": "ens18"}, {**NIC, "name": "vmbr0", "bridge_ports": ["ens18"]}])
    assert result["changed"] and result["mtus"] == {OWN: 1500}


@pytest.mark.parametrize(
    ("conf", "sockets", "user"),
    [
        (f"[global]\nmon host = [v2:{OWN}:3300/0,v1:{OWN}:6789/0]", "", "a Ceph monitor"),
        (f"[osd.3]\ncluster_addr = {OWN}", "", "Ceph's osd.3"),
        ("", SOCKETS, "ceph-osd"),
    ],
)
def test_address_of_ceph_cannot_be_removed(node, conf, sockets, user):
    node.write("etc/pve/ceph.conf", conf)
    node.cli.answers["ss "] = (0, sockets)
    assert f"cannot remove {OWN}, which {user} uses" in node.findings([MOVED])[0]


def test_ceph_client_needs_some_address_in_the_public_network(node):
    node.write("etc/pve/ceph.conf", "[global]\npublic_network = 192.0.2.12/24")
    assert "Ceph's public_network" in node.findings([{**NIC, "addresses": ["198.51.100.11/24"]}])[0]
    assert node.change([MOVED])["changed"]


def test_peers_are_the_other_ceph_hosts(node):
    node.write("etc/pve/ceph.conf", f"[global]\nmon_host = {OWN} 192.0.2.13")
    node.cli.answers["ss "] = (0, SOCKETS)
    found = [peer[1:] for peer in InUse(node.node.machine).peers()]
    assert found == [("192.0.2.12", 6804), ("192.0.2.13", 3300), ("2001:db8::5", 6789)]


@pytest.mark.parametrize(
    ("after", "verdict"),
    [
        ({}, "confirmed"),
        ({"connected": {0}}, "corosync link 1 to pve2 is down"),
        # corosync has not noticed yet
        ({"alive": {1}}, "corosync link 0 to pve2 is down"),
        ({"status": "left"}, "corosync lost the member pve2"),
        ({"token": False}, "corosync receives no token from the other members"),
        ({"reach": None}, "Ceph at 192.0.2.13 is unreachable"),
        ({"reach": connectivity.Reach(8988, passes=False)}, "packets of 8988 bytes to Ceph at 192.0.2.13 are lost"),
        ({"reach": connectivity.Reach(None, passes=False)}, "confirmed"),
    ],
)
def test_corosync_and_ceph_decide_without_any_ping(node, after, verdict):
    node.corosync()
    node.write("etc/pve/ceph.conf", "[global]\nmon_host = 192.0.2.13")
    node.start()
    vars(node).update(after)
    assert node.verdict() == verdict
    assert node.verdict(cluster=False) == "confirmed"


@pytest.mark.parametrize("reach", [None, connectivity.Reach(1488, passes=False)])
def test_earlier_faults_do_not_block_a_change(node, reach):
    node.connected, node.reach = {0}, reach
    node.corosync()
    node.write("etc/pve/ceph.conf", "[global]\nmon_host = 192.0.2.13")
    node.start()
    assert node.verdict() == "confirmed"


def test_address_lost_as_a_side_effect_rolls_back(node):
    node.corosync()
    node.start()
    node.has("192.0.2.99")
    assert node.verdict() == f"corosync link 0 lost its address {OWN}"


def test_closed_port_proves_that_the_host_is_reachable():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        assert connectivity.reach(Peer("Ceph", *closed.getsockname())) == (None, False)
