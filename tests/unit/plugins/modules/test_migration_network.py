# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Migrations and drains while a node has no address in the migration network, or two. pve1 asks the others over SSH."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain.drain import Drain
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_migrate import GuestMigrate
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.transfer_addresses import check_addresses
from ansible_collections.baremetal.proxmox.plugins.module_utils.view import answers
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.cluster import ClusterView
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.nodes import Nodes

from ..module_utils.fake_api import started
from .standin_cluster import Cluster

STORAGES = "dir: nas\n\tpath /nas\n\tcontent images\n\tshared 1\n\nzfspool: tank\n\tpool tank\n\tcontent images\n"
TWO = ["198.51.100.2", "198.51.100.50"]


class Kernels:
    """Answers C(ip) on pve1, and over SSH for the others. A node without an entry is not reached."""

    def __init__(self):
        self.addresses = {f"pve{number}": [f"198.51.100.{number}"] for number in (1, 2, 3)}

    def run(self, command, **given):
        argv = command.argv(given)
        node = f"pve{argv[-2][-1]}" if argv[0] == "ssh" else "pve1"
        if node not in self.addresses:
            raise CliError(argv, 255, "", "Host key verification failed.")
        link = {"flags": ["UP"], "addr_info": [{"local": address} for address in self.addresses[node]]}
        return Output(argv, 0, json.dumps([link]))


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    made = Cluster(tmp_path, monkeypatch, STORAGES)
    made.write("datacenter.cfg", "migration: secure,network=198.51.100.0/24\n")
    made.write("nodes/pve1/qemu-server/110.conf", "memory: 16\n")
    made.task("POST", "/nodes/pve1/qemu/110/status/start")
    made.machine = Machine(made.root, Kernels())
    made.machine.hostname, made.addresses = "pve1", made.machine.cli.addresses
    (made.root / "usr/bin").mkdir(parents=True, exist_ok=True)
    (made.root / "usr/bin/pveversion").touch()
    monkeypatch.setattr(answers, "Machine", lambda: made.machine)
    return made


def migrate(cluster):
    return cluster.run(started(GuestMigrate), guests=[{"vmid": 110, "node": "pve2"}])


def drain(cluster, **options):
    plan = Drain(Api(Client(cluster)), cluster.machine, {"*": "migrate"}, **options)
    return [step.target for step in plan.steps], {str(finding): finding.warning for finding in plan.findings}


@pytest.mark.parametrize(
    ("addresses", "words"), [([], "no address"), (TWO, "2 addresses (198.51.100.2, 198.51.100.50)")]
)
def test_a_migration_is_refused_before_it_begins(cluster, addresses, words):
    cluster.addresses["pve2"] = addresses
    assert f"pve2 has {words} in the migration network 198.51.100.0/24" in migrate(cluster)["msg"]
    assert cluster.writes == []


def test_a_guest_can_leave_a_node_with_two_addresses(cluster):
    cluster.addresses["pve1"] = TWO
    assert (migrate(cluster)["warnings"], cluster.node_of(110)) == ([], "pve2")


def test_without_ssh_the_api_tells_what_it_knows(cluster):
    del cluster.addresses["pve2"]
    cluster.write("../network/interfaces", "iface eno2 inet static\n\taddress 198.51.100.1/24\n")
    assert "pve2 has no address" in migrate(cluster)["msg"]
    cluster.write("../network/interfaces", "iface eno2 inet dhcp\n")
    (warning,) = migrate(cluster)["warnings"]
    assert "cannot tell whether pve2 has an address" in warning


def test_a_node_that_hides_its_interfaces_is_not_said_to_lack_the_address(cluster, monkeypatch):
    def read_interfaces(_view, node):
        if node == "pve2":
            raise ApiError("GET", "/nodes/pve2/network", 596, "Connection timed out")
        return {"eno2": {"address": f"198.51.100.{node[-1]}"}}

    del cluster.addresses["pve2"]
    monkeypatch.setattr(Nodes, "read_interfaces", read_interfaces)
    (warning,) = migrate(cluster)["warnings"]
    assert "cannot tell whether pve2 has an address" in warning


def test_an_offline_node_is_not_asked_for_its_addresses(cluster, monkeypatch):
    cluster.addresses["pve2"] = []
    monkeypatch.setattr(Nodes, "is_online", lambda _view, node: node != "pve2")
    assert list(check_addresses(ClusterView(Api(Client(cluster))), "pve2")) == []


def test_the_replication_network_only_counts_for_a_replicated_guest(cluster):
    cluster.write("datacenter.cfg", "replication: secure,network=203.0.113.0/24\n")
    cluster.write("replication.cfg", "local: 110-0\n\ttarget pve2\n")
    assert "pve2 has no address in the replication network" in migrate(cluster)["msg"]
    cluster.write("replication.cfg", "")
    assert migrate(cluster)["changed"]


def test_a_clone_that_would_have_to_migrate_is_not_begun(cluster):
    cluster.addresses["pve2"] = TWO
    cluster.write("nodes/pve1/qemu-server/900.conf", "scsi0: tank:vm-900-disk-0,size=1G\n")
    item = {"vmid": 140, "clone": 900, "full": True, "node": "pve2"}
    assert "pve2 has 2 addresses" in cluster.refusal(VirtualMachine, item)


def test_a_drain_names_the_node_that_it_passes_over(cluster):
    cluster.addresses["pve2"] = TWO
    targets, findings = drain(cluster)
    assert targets == ["pve3"]
    assert [("pve2 has 2 addresses" in text, is_warning) for text, is_warning in findings.items()] == [(True, True)]


def test_a_drain_without_a_reachable_node_is_refused(cluster):
    cluster.addresses.update(pve2=TWO, pve3=[])
    targets, findings = drain(cluster)
    assert (targets, list(findings.values())) == ([], [False])


def test_an_upgrade_whose_guests_could_not_return_is_refused(cluster):
    cluster.addresses["pve1"] = TWO
    ((text, is_warning),) = drain(cluster, is_temporary=True)[1].items()
    assert text.startswith("its guests could not return: pve1 has 2 addresses") and not is_warning


def test_a_node_that_has_lost_its_card_can_be_drained_for_the_repair(cluster):
    cluster.addresses["pve1"] = []
    targets, findings = drain(cluster)
    ((text, is_warning),) = findings.items()
    assert targets and text.startswith("its guests could not return: pve1 has no address") and is_warning
