"""Corosync with three nodes and two links. The fakes are those of the tests of links and of the network in service."""

from __future__ import annotations

import contextlib
import dataclasses
import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import corosync, link_change, running
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.link_status import LinkStatus
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.membership import read_membership
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster import test_corosync, test_links
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network import test_in_service

from .programs import Node

# What the collection reads beside the answers
FILES = (
    "/etc/pve/.members /etc/pve/corosync.conf /etc/pve/nodes/*/ssh_known_hosts"
    " /run/corosync.pid /proc/$(cat /run/corosync.pid)/comm"
)


class Fake:
    patience = 0

    def __init__(self, root):
        self.model = test_links.Cluster(root)
        self.model.start(re.sub(r"(\t\tring)0_addr: 10.0.1(.*\n)", r"\g<0>\g<1>1_addr: 10.0.2\2", test_links.CONF))
        self.machine = self.model.machine

    @contextlib.contextmanager
    def cut(self, _conf):
        self.model.broken.add(1)
        yield
        self.model.broken.clear()


class Real:
    patience = 60

    def __init__(self, rack, root):
        self.rack, node = rack, Node(rack)
        self.machine = Machine(root, node)
        self.machine.hostname = node.name
        for path in node.sh(f'for file in {FILES}; do [ ! -e "$file" ] || echo "$file"; done').split():
            self.machine.path(path).parent.mkdir(parents=True, exist_ok=True)
            self.machine.path(path).write_text(node.sh(f"cat {path}"))

    @contextlib.contextmanager
    def cut(self, conf):
        """Link 0 between pve2 and pve3."""
        node, route = Node(self.rack, "pve2"), f"blackhole {conf.nodes['pve3'].links[0]}"
        node.sh(f"ip route add {route}")
        try:
            yield
        finally:
            node.sh(f"ip route delete {route}")


@pytest.fixture
def cluster(side, request, tmp_path):
    return Fake(tmp_path) if side == "fake" else Real(request.getfixturevalue("rack"), tmp_path)


@pytest.fixture
def conf(cluster):
    return corosync.parse_conf(cluster.machine.read("/etc/pve/corosync.conf"))


@pytest.fixture
def status(cluster):
    return LinkStatus(cluster.machine, read_membership(cluster.machine))


def test_connected_links(cluster, conf):
    peers = [{"nodeid": number, "connected": True} for number in (2, 3)]
    assert corosync.parse_links(cluster.machine.cli.run(commands.CFGTOOL).stdout) == [
        {"number": number, "address": conf.nodes["pve1"].links[number], "peers": peers} for number in (0, 1)
    ]


def test_version_in_use(conf, status):
    assert status.outdated(conf) == []
    following = dataclasses.replace(conf, version=conf.version + 1)
    assert sorted(status.outdated(following)) == ["pve1", "pve2", "pve3"]


def test_only_its_ends_see_a_broken_link(cluster, conf, status):
    def wait_for(gaps):
        def probe():
            found = {number: sorted(pairs) for number, pairs in status.gaps(conf).items()}
            return found == gaps, found

        Deadline(cluster.patience).until(str(gaps), probe, interval=1)

    with cluster.cut(conf):
        wait_for({0: ["pve2 to pve3", "pve3 to pve2"], 1: []})
    wait_for({0: [], 1: []})


def test_invalid_configuration_is_refused(cluster, conf, tmp_path):
    file = tmp_path / "candidate"
    file.write_text(conf.text)
    cluster.machine.cli.run(link_change.CHECK, file=file)
    # one node lacks a link
    file.write_text(conf.text.replace(f"ring1_addr: {conf.nodes['pve3'].links[1]}", ""))
    with pytest.raises(CliError) as caught:
        cluster.machine.cli.run(link_change.CHECK, file=file)
    assert caught.value.rc == 8


def test_counters_grow(side, request, tmp_path):
    if side == "fake":
        node = test_in_service.Node(tmp_path)
        node.corosync()
        machine, deadline = node.node.machine, Deadline(5, sleep=node.tick)
    else:
        machine, deadline = Real(request.getfixturevalue("rack"), tmp_path).machine, Deadline(60)
    before = running.traffic(machine)
    assert 2 in before.members

    def grown():
        now = running.traffic(machine)
        return now.tokens > before.tokens and all(
            now.answers[2, link] > before.answers[2, link] for link in (0, 1)
        ), now

    deadline.until("tokens and heartbeats", grown, interval=1)


def test_quorum(side, request):
    real = side == "real"
    text = Node(request.getfixturevalue("rack")).run(commands.QUORUMTOOL).stdout if real else test_corosync.QUORUM
    found = corosync.parse_quorum(text)
    assert found.pop("total") in (2, 3)
    assert found == {"quorate": True, "nodeid": 1, "expected": 3, "qdevice": None}


def test_not_running(sandbox):
    assert corosync.parse_quorum(sandbox.run(commands.QUORUMTOOL).stdout) is None
    assert corosync.parse_links(sandbox.run(commands.CFGTOOL).stdout) == []
    assert running.parse_cmap(sandbox.run(running.CMAP, arguments=["-m", "stats"]).stdout) == {}
