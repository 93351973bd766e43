# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""node_address on pve1 of three nodes, which moves from 192.0.2.1 to 192.0.2.21. vm:110 is in HA."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import State
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands
from ansible_collections.baremetal.proxmox.plugins.module_utils.renumber import own_address
from ansible_collections.baremetal.proxmox.plugins.module_utils.renumber.modules import node_address as operation
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.tasks import Tasks
from ansible_collections.baremetal.proxmox.plugins.modules import node_address
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_cluster_gate import (  # noqa: F401
    _machine,
    cluster,
    fixture_api,
)

OLD, NEW, SIX = "192.0.2.1", "192.0.2.21", "2001:db8::1"
HOSTS = f"127.0.0.1 localhost\n{OLD} pve1.example.org pve1\n192.0.2.2 pve2\n"
HA = [("pve1", "pve-ha-lrm"), ("pve1", "pve-ha-crm")]
STOP, START = ([(verb, *one) for one in HA] for verb in ("stop", "start"))
RESTART = "systemctl restart pve-cluster"
RENEW = ["pvecm updatecerts --force 1", "systemctl try-reload-or-restart pveproxy pve-firewall"]


class Node:
    """pmxcfs looks the name up when it starts, and the certificate gets what pmxcfs has found."""

    def __init__(self, gate, monkeypatch):
        self.gate, self.api, self.hosts = gate, gate.api, gate.machine.path("/etc/hosts")
        self.addresses, self.certified, self.starts = [OLD, NEW], OLD, True
        self.hosts.write_text(HOSTS)
        monkeypatch.setattr(gate.machine, "addresses", lambda: self.addresses)
        monkeypatch.setattr(gate.machine.cli, "run", self.command)
        monkeypatch.setattr(own_address, "resolve", lambda name: (name, self.resolve()))
        monkeypatch.setattr(gate.machine, "list_certificate_names", lambda: ["pve1", self.certified])
        monkeypatch.setattr(operation, "Machine", lambda: gate.machine)
        monkeypatch.setattr(operation, "connect_locally", lambda: Client(gate.api))

    def resolve(self):
        found = [line.split()[0] for line in self.hosts.read_text().splitlines() if "pve1" in line.split()]
        return sorted(found, key=lambda address: ":" not in address)

    def announce(self, address):
        members = json.loads(self.api.read(".members"))
        members["nodelist"]["pve1"]["ip"] = address
        self.api.write(".members", json.dumps(members))

    def command(self, command, **given):
        if command not in (commands.SYSTEMCTL, commands.PVECM_UPDATECERTS):
            return self.gate.command(command, **given)
        self.api.writes.append(" ".join(command.argv(given)))
        if self.api.writes[-1] == RESTART:
            if not self.starts:
                raise ProxmoxError("pve-cluster does not start")
            self.announce(self.resolve()[0])
        elif command is commands.PVECM_UPDATECERTS:
            self.certified = json.loads(self.api.read(".members"))["nodelist"]["pve1"]["ip"]
        return None

    def move(self, **arguments):
        arguments = {"fqdn": "pve1.example.org", "address": NEW, "patience": 1, **arguments}
        return self.api.run(lambda _connect: node_address.main(), **arguments)

    def assert_refuses(self, text, **arguments):
        assert text in self.move(**arguments)["msg"]
        assert (self.api.writes, self.hosts.read_text(), self.gate.record.read()) == ([], HOSTS, State())


@pytest.fixture
def node(cluster, monkeypatch):  # noqa: F811
    return Node(cluster, monkeypatch)


def test_pmxcfs_restarts_while_ha_is_stopped_on_this_node_alone(node):
    predicted = node.move(check=True)["changes"]
    assert (node.api.writes, node.hosts.read_text()) == ([], HOSTS)
    assert node.move()["changes"] == predicted
    assert node.api.writes == [*STOP, RESTART, *START, *RENEW]
    assert (node.hosts.read_text(), node.certified) == (HOSTS.replace(f"{OLD} ", f"{NEW} "), NEW)
    assert node.gate.record.read() == State()
    assert not node.move()["changed"]


def test_nodes_that_have_all_lost_their_addresses_are_repaired(node, monkeypatch):
    def send(method, path, params, timeout):
        if path.startswith(("/nodes/pve2/", "/nodes/pve3/")):
            raise ApiError(method, path, 595, "No route to host")
        return node.gate.send(method, path, params, timeout)

    monkeypatch.setattr(node.api, "send", send)
    node.addresses.remove(OLD)
    node.hosts.write_text(HOSTS.replace(f"{OLD} ", f"{NEW} "))
    assert [one["action"] for one in node.move()["changes"]] == ["restart", "renew"]
    assert node.certified == NEW


def test_ha_stays_stopped_if_pmxcfs_does_not_return_and_the_next_run_starts_it(node):
    node.starts = False
    assert node.move()["failed"]
    assert node.api.writes == [*STOP, RESTART]
    assert node.gate.passes("unlocked") == START


def test_the_next_call_completes_a_failed_one(node):
    node.starts = False
    node.move()
    node.announce(NEW)
    node.move()
    assert node.api.writes == [*START, *RENEW]


def test_a_later_network_change_still_disarms_the_other_nodes(node):
    node.starts = False
    node.move()
    assert ("stop", "pve2", "pve-ha-lrm") in node.gate.passes("entered", step="network")


def test_ha_that_the_run_has_disarmed_stays_so(node):
    node.gate.passes("locked")
    node.gate.passes("entered", step="network")
    node.gate.passes("left")
    node.move()
    assert node.api.writes == [RESTART, *RENEW]


def test_a_cluster_that_uses_ipv6_does_not_notice_a_new_ipv4_address(node):
    node.hosts.write_text(f"{HOSTS}{SIX} pve1\n")
    node.addresses.append(SIX)
    node.announce(SIX)
    node.certified = SIX
    assert node.move()["changes"] == [{"action": "write", "item": "/etc/hosts"}]
    assert node.resolve() == [SIX, NEW]


@pytest.mark.parametrize("address", ["192.0.2.99", "127.0.0.1", "pve1", f"{NEW}/24", f"{NEW}\n10.0.0.1"])
def test_only_an_address_of_the_node_is_taken(node, address):
    node.addresses.append("127.0.0.1")
    node.assert_refuses("address: expected an address of this node", address=address)


@pytest.mark.parametrize("fqdn", ["pve2", "pve1.example.org\n10.0.0.1 pve2", "pve1.a b", ""])
def test_the_node_is_not_renamed(node, fqdn):
    node.assert_refuses("fqdn: expected pve1", fqdn=fqdn)


def test_nothing_moves_without_quorum(node):
    node.gate.members(1, 3)
    node.assert_refuses("has no quorum", patience=0)


def test_a_backup_is_awaited(node, monkeypatch):
    monkeypatch.setattr(Tasks, "list_working", lambda *_given: [SimpleNamespace(type="vzdump")])
    node.assert_refuses("the tasks on pve1", patience=0)


def test_nothing_begins_after_the_controller_has_gone(node, monkeypatch):
    def leave(*_given):
        monkeypatch.setattr(reader, "abandoned", lambda: True)
        return []

    monkeypatch.setattr(Tasks, "list_working", leave)
    node.assert_refuses("no longer connected")


def test_pmxcfs_is_not_restarted_into_an_address_from_elsewhere(node, monkeypatch):
    monkeypatch.setattr(node, "resolve", lambda: [OLD])
    assert f"resolves to {OLD} instead of {NEW}" in node.move()["msg"]
    assert node.api.writes == []
