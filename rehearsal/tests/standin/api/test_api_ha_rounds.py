"""The HA stack answers at once and acts later, one step in each round (PVE/HA/{Manager,LRM}.pm)."""

from __future__ import annotations

import json
import os
import time

import pytest
from pvestandin import dispatch, guest_volumes, guests, ha, maintenance, paths, pvefiles, registry, tasks

NODES = ("pve1", "pve2")
GUESTS = {"vm:310": "/nodes/pve1/qemu/310", "ct:320": "/nodes/pve1/lxc/320"}


def call(method, path, **params):
    answer = dispatch.answer(dispatch.Call(method, path, params, "root@pam"))
    assert answer.status == 200, answer
    return answer.data


@pytest.fixture
def rounds(node, monkeypatch):
    """Two nodes with a running VM and a running container. Returns what is seen of a service now and after each round."""
    registry.load()
    listed = {name: {"id": number, "online": 1, "ip": f"127.0.0.{number}"} for number, name in enumerate(NODES, 1)}
    cluster = {"name": "two", "nodes": 2, "quorate": 1, "version": 1}
    node.write(".members", json.dumps({"nodename": "pve1", "version": 1, "cluster": cluster, "nodelist": listed}))
    node.write("nodes/pve1/qemu-server/310.conf", "name: shop\n")
    node.write("nodes/pve1/lxc/320.conf", "hostname: dns\n")
    node.write("nodes/pve2/lrm_status", "")
    node.write("ha/resources.cfg", "vm: 310\n\nct: 320\n")
    guests.switch(310, True)
    guests.switch(320, True)
    paths.at("/run/pve-ha-crm.pid").write_text(str(os.getpid()))

    def run_task(_ctx, kind, _ident, work, **arguments):
        work(**arguments)
        return kind

    monkeypatch.setattr(tasks, "start", run_task)

    def seen(sid):
        (row,) = (row for row in call("GET", "/cluster/ha/status/current") if row.get("sid") == sid)
        vmid = sid.partition(":")[2]
        return row.get("crm_state"), row["state"], row["node"], pvefiles.guests()[vmid]["node"], guests.running(vmid)

    def watch(sid, count):
        found = [seen(sid)]
        for _round in range(count):
            for name in reversed(NODES):
                with monkeypatch.context() as there:
                    there.setenv("PVE_STANDIN_NODE", name)
                    ha.turn(name)
            found.append(seen(sid))
        return found

    return watch


@pytest.mark.parametrize("sid", GUESTS)
def test_stop_and_start_happen_after_their_tasks(rounds, sid):
    assert call("POST", f"{GUESTS[sid]}/status/shutdown") == "hastop"
    assert rounds(sid, 2) == [
        ("started", "started", "pve1", "pve1", True),
        ("request_stop", "request_stop", "pve1", "pve1", True),
        ("stopped", "stopped", "pve1", "pve1", False),
    ]
    assert call("GET", f"/cluster/ha/resources/{sid}")["state"] == "stopped"
    assert call("POST", f"{GUESTS[sid]}/status/start") == "hastart"
    assert rounds(sid, 2) == [
        ("stopped", "starting", "pve1", "pve1", False),
        ("started", "starting", "pve1", "pve1", False),
        ("started", "started", "pve1", "pve1", True),
    ]


def test_new_resource_is_queued_and_then_enforced(rounds):
    call("DELETE", "/cluster/ha/resources/vm:310")
    call("POST", "/cluster/ha/resources", sid="vm:310", state="disabled")
    assert rounds("vm:310", 2) == [
        (None, "queued", "pve1", "pve1", True),
        ("request_stop", "request_stop", "pve1", "pve1", True),
        ("stopped", "disabled", "pve1", "pve1", False),
    ]


def test_ignored_resource_stops_without_the_manager(rounds):
    call("PUT", "/cluster/ha/resources/vm:310", state="ignored")
    assert call("POST", "/nodes/pve1/qemu/310/status/stop") == "qmstop"
    assert rounds("vm:310", 2)[-1] == (None, "ignored", "pve1", "pve1", False)


def test_service_is_moving_before_and_after_its_configuration(rounds):
    assert call("POST", "/nodes/pve1/lxc/320/migrate", target="pve2", restart=1) == "hamigrate"
    assert rounds("ct:320", 5) == [
        ("started", "started", "pve1", "pve1", True),
        ("relocate", "relocate", "pve1", "pve1", True),
        ("relocate", "relocate", "pve1", "pve2", False),
        ("relocate", "relocate", "pve1", "pve2", False),
        ("started", "starting", "pve2", "pve2", False),
        ("started", "started", "pve2", "pve2", True),
    ]


def test_stop_of_a_moving_service_is_forgotten(rounds):
    call("POST", "/nodes/pve1/lxc/320/migrate", target="pve2", restart=1)
    rounds("ct:320", 1)
    assert call("POST", "/nodes/pve1/lxc/320/status/stop") == "hastop"
    assert rounds("ct:320", 7)[-1] == ("started", "started", "pve2", "pve2", True)


def test_services_freeze_when_their_lrm_stops(rounds):
    rounds("vm:310", 1)
    ha.stop_lrm("pve1")
    assert rounds("vm:310", 0)[0][0] == "freeze"


def test_maintenance_outlasts_a_reboot(rounds):
    """Otherwise, the manager would send the guests back to a node that is going down."""
    maintenance.ask("enable", "pve2")
    rounds("vm:310", 1)
    ha.stop_lrm("pve2")
    assert ha.manager_status()["node_status"] == {"pve1": "online", "pve2": "maintenance"}


def test_proxmox_ve_8_runs_its_guests_without_rules(node, rounds):
    node.set_release("8.4")
    assert rounds("vm:310", 2)[-1] == ("started", "started", "pve1", "pve1", True)


@pytest.mark.parametrize(("age", "changed", "written"), [(2, False, False), (2, True, True), (10, False, True)])
def test_manager_writes_an_unchanged_status_once_in_its_round(rounds, node, age, changed, written):
    rounds("vm:310", 3)
    status = ha.manager_status()
    status["timestamp"] = int(time.time()) - age
    node.write(ha.STATUS, json.dumps(status))
    if changed:
        node.write("ha/resources.cfg", "vm: 310\n")
    answered = ha.manager_status()
    assert answered == json.loads(pvefiles.read(ha.STATUS))
    assert (answered["timestamp"] > status["timestamp"]) == written


@pytest.mark.parametrize("quorate", [0, 1])
def test_round_does_nothing_while_no_node_is_online(rounds, node, quorate):
    """After a join or a boot, the file system lists the nodes before it has entered their group."""
    connected = pvefiles.read(".members")
    starting = json.loads(connected)
    starting["cluster"]["quorate"] = quorate
    for member in starting["nodelist"].values():
        member["online"] = 0
    node.write(".members", json.dumps(starting))
    ha.turn("pve1")
    assert ha.manager_status() == {}
    node.write(".members", connected)
    assert rounds("vm:310", 2)[-1] == ("started", "started", "pve1", "pve1", True)


def test_container_stays_if_the_target_lacks_its_storage(node, rounds):
    node.write("storage.cfg", "lvmthin: thin\n\tvgname pve\n\tthinpool data\n\tcontent rootdir\n\tnodes pve1\n")
    node.write("nodes/pve1/lxc/320.conf", "hostname: dns\nrootfs: thin:vm-320-disk-0,size=1G\n")
    guest_volumes.provide("lxc", "pve1", "320")
    call("POST", f"{GUESTS['ct:320']}/migrate", target="pve2", restart=1)
    assert rounds("ct:320", 5)[-1][2:] == ("pve1", "pve1", True)


@pytest.mark.parametrize(("file", "starts"), [("interfaces", True), ("interfaces.d/own", True), ("other", False)])
def test_start_needs_the_bridge(node, rounds, file, starts):
    paths.at("/etc/network/interfaces.d").mkdir(parents=True, exist_ok=True)
    paths.at("/etc/network/interfaces").write_text("iface vmbr0 inet manual\n\tbridge-ports none\n")
    paths.at(f"/etc/network/{file}").write_text("iface vmbr1 inet manual\n\tbridge-ports none\n")
    node.write("nodes/pve1/qemu-server/310.conf", "name: shop\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr1\n")
    guests.switch(310, False)
    assert rounds("vm:310", 3)[-1][-1] is starts
