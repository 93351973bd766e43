"""Corosync with two nodes and a QDevice. The fakes are the recorded answers."""

from __future__ import annotations

import contextlib

from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import corosync
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands

SERVER = "$(awk '$1 == \"host:\" {print $2}' /etc/corosync/corosync.conf)"


def quorum(node):
    return corosync.parse_quorum(node.run(commands.QUORUMTOOL).stdout)


def until(test):
    return f"timeout 90 sh -c 'until corosync-quorumtool -s | {test}; do sleep 1; done'"


@contextlib.contextmanager
def without_vote(node, harm, cure):
    node.sh(harm)
    try:
        node.sh(until('grep -q "^Total votes: *2"'))
        yield
    finally:
        node.sh(cure)
        node.sh(until('grep -q " A,V,.*(local)"'))


def expected(total, state):
    return {"quorate": True, "nodeid": 1, "expected": 3, "total": total, "qdevice": {"state": state, "votes": 1}}


def test_vote(node):
    assert quorum(node) == expected(3, "A,V,NMW")


def test_server_is_out_of_reach(node):
    with without_vote(node, f"ip route add blackhole {SERVER}", f"ip route delete blackhole {SERVER}"):
        assert quorum(node) == expected(2, "A,NV,NMW")


def test_daemon_is_stopped(node):
    with without_vote(node, "systemctl stop corosync-qdevice", "systemctl start corosync-qdevice"):
        assert quorum(node) == expected(2, "NR")
