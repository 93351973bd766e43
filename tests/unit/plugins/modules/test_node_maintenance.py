# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The maintenance of pve1, one of the nodes of test_guest_migrate. Two of the three are online."""

from __future__ import annotations

import functools
import json
import os
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import variables
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain import drain, ha
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain import maintenance as drain_maintenance
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain.modules.node_maintenance import NodeMaintenance
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import checks
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import on_cluster as flow
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Command, Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import conf
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import (
    FILES,
    fixture_api,  # noqa: F401
)
from pvestandin import maintenance, migration

ALL = ("qemu/110", "qemu/111", "lxc/120")
FREE = {"*": "interrupt"}
CONF = conf(1, 1, 2, 3)
# tank is on all nodes
SHARED = FILES["storage.cfg"].replace("zfspool: tank\n\tpool tank", "dir: tank\n\tpath /tank\n\tshared 1")


class Commands:
    """ha-manager, and the state of networking.service."""

    networking = "enabled"

    def run(self, command: Command, **given: Any) -> Output:
        if given == {"units": ["networking.service"]}:
            return Output([], 0, f"Id=networking.service\nActiveState=active\nUnitFileState={self.networking}\n")
        assert command is ha.MAINTENANCE
        maintenance.ask(given["verb"], given["node"])
        return Output([], 0, "")


@pytest.fixture(autouse=True)
def _machine(api: StandIn, tmp_path: Path, monkeypatch: Any) -> None:
    machine = Machine(tmp_path / "node", Commands())  # type: ignore[arg-type]
    machine.hostname = "pve1"
    monkeypatch.setattr(flow, "Machine", lambda: machine)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(checks, "corosync_status", lambda _machine: ([], None))
    monkeypatch.setattr(drain_maintenance, "Deadline", functools.partial(Deadline, sleep=lambda _seconds: None))
    monkeypatch.setattr(drain, "Deadline", functools.partial(Deadline, sleep=lambda _seconds: None))
    api.write("storage.cfg", SHARED)
    for path in ALL:
        api.call("POST", f"/nodes/pve1/{path}/status/start")


def run(api: StandIn, ceph: FakeCeph | None = None, **arguments: Any) -> dict[str, Any]:
    limits = {"patience": 5, "timeout": 5}
    return api.run(
        lambda connect: NodeMaintenance(connect, lambda _module: ceph).run(),
        **{**limits, **arguments},
    )


def test_guests_leave_and_return(api: StandIn) -> None:
    predicted = run(api, guests=FREE, check=True)
    assert api.writes == []
    left = run(api, guests=FREE, timeout=3600)
    assert (left["changes"], left["kept"]) == (predicted["changes"], [])
    assert [(one["vmid"], one["action"], one.get("to")) for one in left["changes"]] == [
        (110, "migrate", "pve2"),
        (111, "stop", None),
        (120, "migrate", "pve2"),
    ]
    # a guest may ignore it
    assert api.writes[-1] == ("POST", "/nodes/pve1/qemu/111/status/shutdown", {"timeout": "600"})
    assert api.call("GET", "/nodes/pve2/qemu/110/config")["tags"] == "back-to-pve1"
    assert not run(api, guests=FREE)["changed"]

    back = run(api, state="absent")
    assert [(one["vmid"], one["action"], one.get("to")) for one in back["changes"]] == [
        (110, "migrate", "pve1"),
        (111, "start", None),
        (120, "migrate", "pve1"),
    ]
    for path in ALL:
        assert api.call("GET", f"/nodes/pve1/{path}/status/current")["status"] == "running"
        assert "tags" not in api.call("GET", f"/nodes/pve1/{path}/config")
    assert not run(api, state="absent")["changed"]


def test_everything_is_refused_before_the_first_guest_moves(api: StandIn, monkeypatch: Any) -> None:
    quorum = {"total": 2, "expected": 3}
    monkeypatch.setattr(checks, "corosync_status", lambda _machine: ([], quorum))
    api.write("corosync.conf", CONF)
    result = run(api)
    assert api.writes == []
    assert sorted(result["problems"]) == [
        "guests[111]: hostpci0 of VM 111 gpu only exists on pve1. Remove it first."
        " ide2 has the local image local:iso/a.iso. Eject it, or put it on a shared storage",
        "guests[120]: container 120 dns is running, and containers cannot be migrated live. Allow its interruption with"
        " the option guests",
        "without pve1, the cluster has 1 votes, and needs 2 for quorum. Bring the other nodes back. If there are only two,"
        " set quorum: false",
    ]
    named = run(api, **{variables.KEY: {"guests": "pve_upgrade_guests", "quorum": "pve_upgrade_quorum"}})["msg"]
    assert "Allow its interruption with pve_upgrade_guests" in named
    assert "set pve_upgrade_quorum: false" in named
    api.write("ha/resources.cfg", "vm: 110\n")
    assert "If there are only two, remove their HA resources first" in run(api, guests=FREE, quorum=False)["msg"]
    api.write("ha/resources.cfg", "")
    assert run(api, guests=FREE, quorum=False)["changed"]


def test_a_word_for_each_guest(api: StandIn) -> None:
    api.call("PUT", "/nodes/pve1/lxc/120/config", tags="infra;dns")
    result = run(api, guests={111: "keep", "dns": "interrupt"})
    assert [one["vmid"] for one in result["changes"]] == [110, 120]
    assert result["kept"] == [111]
    assert api.call("GET", "/nodes/pve2/lxc/120/config")["tags"] == "back-to-pve1;dns;infra"
    assert (
        run(api, guests={"*": "move"})["msg"]
        == "guests.*: expected migrate, interrupt or keep, found 'move'. Nothing was changed."
    )


def test_the_other_nodes_need_memory(api: StandIn) -> None:
    api.call("PUT", "/nodes/pve1/qemu/110/config", memory=str(1 << 20))
    api.call("POST", "/nodes/pve1/qemu/110/status/stop")
    api.call("POST", "/nodes/pve1/qemu/110/status/start")
    result = run(api, guests={111: "keep", 120: "keep"})
    assert "GiB of memory for VM 110 web" in result["msg"]
    assert api.writes == []


def test_unused_local_disks_are_named(api: StandIn) -> None:
    file = "nodes/pve1/qemu-server/110.conf"
    api.write(file, api.read(file) + "unused0: fast:vm-110-disk-0\n")
    message = run(api, guests={111: "keep", 120: "keep"})["msg"]
    assert "has unused disks on the local storage fast of pve1: fast:vm-110-disk-0" in message
    assert ("qm set 110 --delete unused0" in message, api.writes) == (True, [])


def test_local_disks_are_not_copied(api: StandIn) -> None:
    api.write("storage.cfg", FILES["storage.cfg"])
    result = run(api, guests={111: "keep", 120: "keep"})
    assert "the disks of VM 110 web are on the local storage tank of pve1" in result["msg"]
    planned = run(api, guests=FREE, check=True)
    assert {one["action"] for one in planned["changes"]} == {"stop"}
    # unless the other node has them
    api.write("replication.cfg", "local: 110-0\n\ttarget pve2\n")
    planned = run(api, guests=FREE, check=True)
    assert [(one["vmid"], one["action"]) for one in planned["changes"]] == [
        (110, "migrate"),
        (111, "stop"),
        (120, "stop"),
    ]


def test_a_single_node(api: StandIn) -> None:
    api.write(".members", '{"nodename": "pve1", "version": 1}')
    assert "there is no other node for VM 110 web. Allow its interruption with the option guests" in run(api)["msg"]
    assert {one["action"] for one in run(api, guests=FREE, check=True)["changes"]} == {"stop"}


def test_the_rules_of_the_ha_manager(api: StandIn, tmp_path: Path) -> None:
    (tmp_path / "node/run/pve-ha-crm.pid").write_text(str(os.getpid()))
    api.write("ha/resources.cfg", "vm: 110\n")
    api.write("ha/rules.cfg", "node-affinity: home\n\tresources vm:110\n\tnodes pve1\n\tstrict 1\n")
    result = run(api, guests=FREE)
    assert "there is no other node for VM 110 web: the HA rule home leaves no other node" in result["msg"]
    assert api.writes == []


def test_what_the_ha_manager_does_not_move(api: StandIn) -> None:
    api.write("ha/resources.cfg", "vm: 110\n")
    service = {"vm:110": {"node": "pve1", "state": "error"}}
    disarm = {"mode": "freeze", "state": "disarmed"}
    api.write("ha/manager_status", json.dumps({"node_status": {}, "service_status": service, "disarm": disarm}))
    assert sorted(run(api, guests=FREE)["problems"]) == [
        "guests[110]: VM 110 web is in the HA state error, in which the HA manager does not move it. See 'Error Recovery' in the"
        " manual of the HA manager",
        "the HA manager is disarmed. Run 'ha-manager crm-command arm-ha' first",
    ]
    assert api.writes == []


def test_tasks_are_waited_for(api: StandIn, monkeypatch: Any) -> None:
    answer = api.send

    def send(method: str, path: str, params: Any, timeout: float) -> Any:
        if path == "/nodes/pve1/tasks":
            return [{"type": "vzdump", "id": "110"}, {"type": "vncproxy", "id": "111"}]
        return answer(method, path, params, timeout)

    monkeypatch.setattr(api, "send", send)
    text = "waited 0 s for the tasks on pve1 to end; last seen: vzdump 110"
    assert run(api, guests=FREE, patience=0)["msg"].startswith(text)
    assert run(api, guests=FREE, check=True)["warnings"][0].startswith(text)
    assert api.writes == []


@pytest.mark.slow
@pytest.mark.parametrize("failback", [0, 1])
def test_the_ha_manager_moves_its_guests(api: StandIn, tmp_path: Path, monkeypatch: Any, failback: int) -> None:
    api.write("ha/resources.cfg", f"vm: 110\n\tfailback {failback}\n")
    (tmp_path / "node/run/pve-ha-crm.pid").write_text(str(os.getpid()))
    answer = api.send

    def send(method: str, path: str, params: Any, timeout: float) -> Any:
        """Each node has its turn, as its own manager."""
        for node in ("pve1", "pve2"):
            with monkeypatch.context() as there:
                there.setenv("PVE_STANDIN_NODE", node)
                mode = "maintenance" if node in maintenance.notes()["nodes"] else "active"
                api.write(f"nodes/{node}/lrm_status", f'{{"mode": "{mode}", "timestamp": 0}}')
                maintenance.carry_out(node)
                migration.carry_out(node)
        return answer(method, path, params, timeout)

    monkeypatch.setattr(api, "send", send)
    left = run(api, guests=FREE)
    assert [one["vmid"] for one in left["changes"]] == [110, 111, 120]
    assert not any("/qemu/110/" in path for _method, path, _params in api.writes)
    assert api.call("GET", "/nodes/pve2/qemu/110/status/current")["status"] == "running"
    again = run(api, guests=FREE)
    assert (again["changed"], again["active"]) == (False, True)
    assert "return guest 110 to pve1" in run(api, state="absent")["done"]
    assert api.call("GET", "/nodes/pve1/qemu/110/status/current")["status"] == "running"
    assert not run(api, state="absent")["changed"]


def test_ceph_is_asked_about_osds_below_another_crush_host(api: StandIn) -> None:
    answers = {
        "osd tree": {"nodes": [{"type": "host", "name": "pve1-fast", "children": [5]}]},
        "osd metadata": [{"id": 5, "hostname": "pve1"}, {"id": 6, "hostname": "pve2"}],
        "mon dump": {"mons": []},
        "health detail=detail": {"status": "HEALTH_OK", "checks": {}},
        "osd dump": {"osds": [{"osd": 5, "up": 1, "in": 1}]},
        "osd ok-to-stop ids=5": {"ok_to_stop": False},
        "osd set-group flags=noout who=pve1-fast": None,
    }
    assert "for Ceph to spare the OSDs of pve1" in run(api, FakeCeph(answers), guests=FREE, timeout=0)["msg"]
    ceph = FakeCeph({**answers, "osd ok-to-stop ids=5": {"ok_to_stop": True}})
    run(api, ceph, guests=FREE)
    assert "osd set-group flags=noout who=pve1-fast" in ceph.calls


def test_ceph_spares_the_node(api: StandIn) -> None:
    host = {"type": "host", "name": "pve1", "children": [0, 3]}
    answers = {
        "osd tree": {"nodes": [host]},
        "osd metadata": [],
        "mon dump": {"mons": [{"name": "pve1"}, {"name": "pve2"}]},
        "health detail=detail": {"status": "HEALTH_OK", "checks": {}},
        "osd dump": {"osds": [{"osd": number, "up": 1, "in": 1} for number in (0, 3)]},
        "osd ok-to-stop ids=0,3": CephError("osd ok-to-stop", 16, "1 PGs would become offline"),
        "mon ok-to-stop ids=pve1": None,
        "osd set-group flags=noout who=pve1": None,
    }
    refused = run(api, FakeCeph(answers), guests=FREE, patience=0)
    assert "for Ceph to spare the OSDs of pve1; last seen: ceph osd ok-to-stop: 1 PGs would" in refused["msg"]
    assert api.writes == []
    ceph = FakeCeph({**answers, "osd ok-to-stop ids=0,3": {"ok_to_stop": True}})
    assert run(api, ceph, guests=FREE)["changed"]
    assert ceph.calls[-1] == "osd set-group flags=noout who=pve1"

    answers["osd dump"] |= {"crush_node_flags": {"pve1": ["noout"]}}
    answers |= {
        "quorum_status": {"quorum_names": ["pve1"], "monmap": {"mons": [{"name": "pve1"}]}},
        "osd unset-group flags=noout who=pve1": None,
        "status": {"pgmap": {"num_pgs": 0}},
    }
    ceph = FakeCeph(answers)
    assert run(api, ceph, state="absent")["active"]
    assert "osd unset-group flags=noout who=pve1" in ceph.calls


def test_a_locked_guest_that_cannot_return_is_named_with_the_remedy(api: StandIn) -> None:
    run(api, guests=FREE, timeout=3600)
    file = "nodes/pve1/qemu-server/111.conf"
    api.write(file, f"lock: backup\n{api.read(file)}")
    assert "remove the lock with 'qm unlock 111'" in run(api, state="absent")["msg"]


def test_a_task_behind_many_consoles_is_waited_for(api: StandIn, monkeypatch: Any) -> None:
    rows = [{"upid": f"UPID:{n}", "type": "vncproxy", "starttime": n} for n in range(60, 0, -1)]
    rows.append({"upid": "UPID:0", "type": "vzdump", "starttime": 0})
    send = api.send

    def with_tasks(method: str, path: str, params: Any, timeout: float) -> Any:
        return rows[: int(params.get("limit", 50))] if path.endswith("/tasks") else send(method, path, params, timeout)

    monkeypatch.setattr(api, "send", with_tasks)
    assert "vzdump" in run(api, guests=FREE, patience=0)["msg"]
