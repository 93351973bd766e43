# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""cluster_gate, and node_maintenance behind it, on pve1 of three nodes. All of them are online, and vm:110 is in HA."""

import functools
import json
import os
import threading
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import status
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import checks, links, steps
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import gate as gate_work
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import on_cluster as flow
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate.modules import cluster_gate as operation
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import VARIABLE, Run
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import (
    Disruption,
    Maintenance,
    Record,
    State,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.modules import cluster_gate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import conf
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import fixture_api  # noqa: F401
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_maintenance import FREE, _machine  # noqa: F401
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_maintenance import run as drain
from pvestandin import ha, maintenance, peers

NODES = ("pve1", "pve2", "pve3")
DISARM = ("POST", "/cluster/ha/status/disarm-ha", {"resource-mode": "freeze"})
ARM = ("POST", "/cluster/ha/status/arm-ha", {})


class Cluster:
    def __init__(self, api, monkeypatch):
        self.api, self.patch, self.machine = api, monkeypatch, flow.Machine()
        self.record = Record(self.machine)
        self.connected, self.system, self.old, self.stopped, self.ceph = True, "running", set(), set(), None
        self._send, self._command = api.send, self.machine.cli.run
        self.members(3, 3)
        self.be("first")

    def be(self, name, ended=""):
        self.patch.setenv(VARIABLE, Run(name, f"{name}@desk", "desk", ended=ended).encode())

    def members(self, online, size):
        self.votes = {"total": online, "expected": size}
        found = json.loads(self.api.read(".members"))
        found["cluster"]["quorate"] = int(2 * online > size)
        numbers = range(1, size + 1)
        found["nodelist"] = {f"pve{n}": {"id": n, "online": int(n <= online), "ip": f"192.0.2.{n}"} for n in numbers}
        self.api.write(".members", json.dumps(found))
        self.api.write("corosync.conf", conf(1, *numbers))
        peers.forget()

    def corosync(self, _node):
        return [{"number": 0, "peers": [{"nodeid": 2, "connected": self.connected}]}], self.votes

    def command(self, command, **given):
        return Output([], 0, self.system) if command is steps.SYSTEM_STATE else self._command(command, **given)

    def send(self, method, path, params, timeout):
        match path.split("/")[1:]:
            case ["nodes", node, "services", service, "state"]:
                return {"active-state": "inactive" if (node, service) in self.stopped else "active"}
            case ["nodes", node, "services", service, verb]:
                self.api.writes.append((verb, node, service))
                return (self.stopped.add if verb == "stop" else self.stopped.discard)((node, service))
            case ["nodes", node, "version"] if node in self.old:
                return {"release": "8.4"}
            case ["cluster", "ha", "status", _part]:
                for node in NODES[: self.votes["total"]]:
                    with self.patch.context() as there:
                        there.setenv("PVE_STANDIN_NODE", node)
                        ha.turn(node)
        return self._send(method, path, params, timeout)

    def gate(self, state, **arguments):
        return self.api.run(lambda _connect: cluster_gate.main(), state=state, **{"patience": 5, **arguments})

    def passes(self, state, **arguments):
        result = self.gate(state, **arguments)
        assert not result.get("failed"), result
        return self.api.writes

    def drained(self, node):
        with self.record.edit() as state:
            state.nodes[node] = Maintenance("ops@desk", "new fans", 0)


@pytest.fixture
def cluster(api, _machine, monkeypatch):  # noqa: F811
    found = Cluster(api, monkeypatch)
    (api.root / "usr/bin").mkdir()
    (api.root / "usr/bin/pveversion").touch()
    (api.root / "run/pve-ha-crm.pid").write_text(str(os.getpid()))
    for node in NODES:
        (api.pve / "nodes" / node).mkdir(exist_ok=True)
    api.write("ha/resources.cfg", "vm: 110\n")
    monkeypatch.setattr(api, "send", found.send)
    monkeypatch.setattr(found.machine.cli, "run", found.command)
    for module in (checks, links):
        monkeypatch.setattr(module, "corosync_status", found.corosync)
    monkeypatch.setattr(operation, "Machine", lambda: found.machine)
    monkeypatch.setattr(operation, "connect_locally", lambda: Client(api))
    monkeypatch.setattr(operation.Ceph, "from_module", lambda _module: found.ceph)
    for user in (operation, gate_work):
        monkeypatch.setattr(user, "Deadline", functools.partial(Deadline, sleep=lambda _seconds: None))
    return found


def test_ha_is_disarmed_once_for_all_network_steps(cluster):
    assert cluster.gate("entered", step="network", check=True)["changes"] == [{"action": "disarm", "item": "HA"}]
    assert (cluster.api.writes, cluster.record.read()) == ([], State())
    assert cluster.passes("locked") == []
    for writes in ([DISARM], []):
        assert cluster.passes("entered", step="network") == writes
        assert cluster.passes("left") == []
    assert status.READERS["ha"](Client(cluster.api), "pve1")["ha_disarmed"]
    assert cluster.passes("unlocked") == [ARM]
    assert not status.READERS["ha"](Client(cluster.api), "pve1")["ha_disarmed"]
    assert cluster.record.read() == State()
    assert not cluster.gate("unlocked")["changed"]


def test_older_nodes_stop_all_lrms_before_the_crms(cluster):
    cluster.old, cluster.stopped = {"pve2"}, {("pve3", "pve-ha-crm")}
    services = [(node, service) for service in ("pve-ha-lrm", "pve-ha-crm") for node in NODES][:-1]
    assert cluster.passes("entered", step="network") == [("stop", *one) for one in services]
    assert cluster.passes("left") == [("start", *one) for one in services]
    assert cluster.record.read() == State()


def test_next_run_arms_ha_after_a_kill(cluster):
    cluster.passes("entered", step="network")
    cluster.be("second")
    for result in (cluster.gate("locked"), cluster.gate("unlocked"), drain(cluster.api, guests=FREE)):
        assert "held by first@desk since" in result["msg"]
    assert cluster.gate("unlocked", check=True)["changes"] == [{"action": "arm", "item": "HA"}]
    cluster.be("second", ended="first")
    assert cluster.passes("unlocked") == [ARM]
    assert cluster.record.read() == State()


def test_ha_that_an_administrator_disarmed_stays_disarmed(cluster):
    maintenance.queue("disarm-ha ignore")
    assert cluster.passes("entered", step="network") + cluster.passes("left") + cluster.passes("unlocked") == []


def test_step_is_not_done_while_a_link_or_member_is_missing(cluster):
    cluster.passes("entered", step="reboot")
    cluster.connected = False
    cluster.members(2, 3)
    assert "pve3 is offline; corosync link 0 to pve2 is down" in cluster.gate("left", patience=0)["msg"]
    assert list(cluster.record.read().steps) == ["pve1"]
    cluster.be("second", ended="first")
    cluster.passes("locked")
    assert "corosync link 0 to pve2 is down" in drain(cluster.api, state="absent", patience=0)["msg"]


def with_rows(cluster, *rows):
    """More lines in the status of HA."""

    def send(method, path, params, timeout):
        answer = cluster.send(method, path, params, timeout)
        return [*answer, *rows] if path == "/cluster/ha/status/current" else answer

    cluster.patch.setattr(cluster.api, "send", send)


def test_guest_that_stays_frozen_in_maintenance_is_not_waited_for(cluster):
    maintenance.ask("enable", "pve3")
    with_rows(cluster, {"type": "service", "sid": "vm:130", "node": "pve3", "state": "freeze", "status": ""})
    assert cluster.passes("entered", step="network", force=True) + cluster.passes("left") == [DISARM, ARM]


def test_watchdog_of_a_busy_lrm_is_waited_for(cluster):
    with_rows(cluster, {"type": "lrm", "node": "pve2", "status": "pve2 (disarm mode, watchdog active, now)"})
    assert "pve2 (disarm mode, watchdog active" in cluster.gate("entered", step="network", patience=1)["msg"]


def test_pending_recovery_stops_the_services_instead(cluster):
    with_rows(cluster, {"type": "service", "sid": "vm:130", "node": "pve3", "state": "recovery", "status": ""})
    assert {verb for verb, _node, _service in cluster.passes("entered", step="network")} == {"stop"}


def test_unreachable_peer_does_not_keep_the_others_disarmed(cluster):
    def send(method, path, params, timeout):
        if path.startswith("/nodes/pve2/"):
            raise ApiError(500, method, path, "no route")
        return cluster.send(method, path, params, timeout)

    cluster.old = {"pve2"}
    cluster.passes("entered", step="network")
    cluster.patch.setattr(cluster.api, "send", send)
    assert "could not arm HA on all nodes" in cluster.gate("unlocked")["warnings"][0]
    assert {node for node, _service in cluster.stopped} == {
        node for node, _service in cluster.record.read().ha.services
    }
    assert {node for node, _service in cluster.stopped} == {"pve2"}


def test_step_that_was_never_entered_is_not_waited_for(cluster):
    cluster.members(1, 3)
    assert cluster.passes("left", patience=0) == []


def test_link_that_was_down_before_does_not_count(cluster):
    cluster.connected = False
    assert cluster.passes("entered", step="reboot") + cluster.passes("left") == []


def test_node_that_is_going_down_keeps_its_step(cluster):
    cluster.passes("entered", step="reboot")
    cluster.be("second", ended="first")
    cluster.system = "stopping\n"
    assert "pve1 is shutting down" in cluster.gate("locked")["msg"]


def test_open_step_of_another_node_is_refused_or_waited_for(cluster, monkeypatch):
    monkeypatch.setattr(steps, "Deadline", functools.partial(Deadline, clock=time.time, sleep=threading.Event().wait))
    until = time.time() + 1
    with cluster.record.edit() as state:
        state.steps["pve2"] = Disruption("reboot", "first", until)
    assert "has not finished the reboot of pve2" in cluster.gate("entered", step="reboot")["msg"]
    cluster.be("second")
    cluster.passes("entered", step="reboot")
    assert time.time() > until


@pytest.mark.parametrize(
    ("online", "size", "resources", "step", "error"),
    [
        (2, 3, "", "network", "the cluster has 1 votes, and needs 2"),
        (1, 3, "", "restart", "pve1 has no quorum (it cannot reach pve2, pve3). If"),
        (1, 3, "", "network", "If this change repairs that, set pve_network_wait_for_cluster: false"),
        (2, 2, "vm: 110\n", "reboot", "need a QDevice"),
        (2, 2, "vm: 110\n", "network", None),
        (2, 2, "", "reboot", None),
        (2, 3, "", "restart", None),
    ],
)
def test_votes(cluster, online, size, resources, step, error):
    cluster.members(online, size)
    cluster.api.write("ha/resources.cfg", resources)
    result = cluster.gate("entered", step=step, patience=0 if error else 5)
    assert error in result["msg"] if error else not result.get("failed")


@pytest.mark.parametrize("sign", ["record", "tag", "HA"])
def test_node_in_maintenance_counts_as_away(cluster, sign):
    if sign == "record":
        cluster.drained("pve2")
    elif sign == "tag":
        cluster.api.call("PUT", "/nodes/pve1/lxc/120/config", tags="back-to-pve2")
    else:
        maintenance.ask("enable", "pve2")
    why = {"record": "ops@desk since 1970-01-01 00:00:00 UTC: new fans", "tag": "guests have", "HA": "maintenance mode"}
    for result in (cluster.gate("entered", step="reboot"), drain(cluster.api, guests=FREE, quorum=False)):
        assert f"pve2 is in maintenance ({why[sign]}" in result["msg"]
    assert cluster.api.writes == []


def test_second_drain_of_five_nodes_avoids_the_first_and_asks_ceph_about_both(cluster):
    cluster.api.write("ha/resources.cfg", "")
    cluster.members(5, 5)
    cluster.drained("pve2")
    targets = {one.get("to") for one in drain(cluster.api, guests=FREE, check=True)["changes"]} - {None}
    assert targets and "pve2" not in targets
    answers = {
        "osd tree": {"nodes": [{"type": "host", "name": f"pve{n}", "children": [n]} for n in (1, 2, 3)]},
        "osd metadata": [],
        "mon dump": {"mons": []},
        "health detail=detail": {"checks": {}},
        "osd ok-to-stop ids=1,2": CephError("osd ok-to-stop", 16, "8 PGs would become offline"),
    }
    cluster.ceph = FakeCeph(answers)
    for result in (
        drain(cluster.api, cluster.ceph, guests=FREE, patience=0),
        cluster.gate("entered", step="reboot", patience=0),
    ):
        assert "spare the OSDs of pve1 and pve2 (in maintenance)" in result["msg"]


def test_upgrade_leaves_a_deliberate_drain(cluster):
    api = cluster.api
    noted = drain(api, guests=FREE, reason="new fans")["maintenance"]
    assert (noted["owner"], noted["reason"]) == ("first@desk", "new fans")
    cluster.be("second")
    for state in ("present", "absent"):
        result = drain(api, guests=FREE, reason="upgrade", temporary=True, state=state)
        assert (result["changed"], result["maintenance"], api.writes) == (False, noted, [])
    assert drain(api, state="absent")["changed"]
    assert cluster.record.read() == State()


def test_upgrade_leaves_the_maintenance_mode_of_an_administrator(cluster):
    maintenance.ask("enable", "pve1")
    for state in ("present", "absent"):
        assert drain(cluster.api, guests=FREE, temporary=True, state=state)["changed"]
    assert (maintenance.notes()["nodes"], cluster.record.read()) == (["pve1"], State())


def test_upgrade_ends_a_maintenance_that_has_only_tags(cluster):
    drain(cluster.api, guests=FREE)
    with cluster.record.edit() as state:
        state.nodes.clear()
    assert {111, 120} <= {one["vmid"] for one in drain(cluster.api, temporary=True, state="absent")["changes"]}
    assert maintenance.notes()["nodes"] == []


def test_guests_do_not_return_to_half_installed_packages(cluster):
    drain(cluster.api, guests=FREE)
    cluster.machine.path("/var/lib/dpkg").mkdir()
    cluster.machine.path("/var/lib/dpkg/status").write_text("Package: a\nStatus: install ok unpacked\n")
    assert "pve1 has half-installed packages" in drain(cluster.api, state="absent")["msg"]
    assert cluster.api.writes == []


def test_without_a_controller_ha_is_armed_but_not_disarmed(cluster, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(reader, "abandoned", lambda: True)
        assert "Ansible is no longer connected" in cluster.gate("entered", step="network")["msg"]
    assert (cluster.api.writes, cluster.record.read().steps) == ([], {})
    cluster.passes("entered", step="network")
    monkeypatch.setattr(reader, "abandoned", lambda: True)
    assert cluster.passes("unlocked") == [ARM]
