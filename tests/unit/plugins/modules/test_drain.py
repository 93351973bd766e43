# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Drains of pve1 in a cluster of three nodes whose HA manager is at work."""

from __future__ import annotations

import functools
import os
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import connection
from ansible_collections.baremetal.proxmox.plugins.module_utils.control import power, settling, start_order
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain import drain, ha
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain import maintenance as drain_maintenance
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import checks
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import move
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.reading import existing
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.history import reading, recorder, store
from ansible_collections.baremetal.proxmox.plugins.module_utils.history.events import Origin
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import transfer_addresses
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.ha import Rule
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import (
    FILES,
    fixture_api,  # noqa: F401
    migrate,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_maintenance import (
    FREE,
    _machine,  # noqa: F401
    run,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_vm_lock import lock_out
from pvestandin import guests, maintenance, peers, pvefiles
from pvestandin import ha as manager
from pvestandin import migration as played
from pvestandin.errors import Failure

LONG = {"guests": FREE, "timeout": 3600, "patience": 600}


@pytest.fixture(autouse=True, name="clock")
def fixture_clock(api, _machine, monkeypatch):  # noqa: F811
    """Each wait of the module is a round of the HA manager, of ten seconds."""
    clock = SimpleNamespace(now=0)

    def sleep(_seconds):
        clock.now += 10
        for node in ("pve1", "pve2", "pve3"):
            with monkeypatch.context() as there:
                there.setenv("PVE_STANDIN_NODE", node)
                manager.turn(node)

    clock.sleep = sleep
    for module in (checks, connection, drain_maintenance, drain, ha, move, existing, power, settling):
        monkeypatch.setattr(module, "Deadline", functools.partial(Deadline, clock=lambda: clock.now, sleep=sleep))
    # the environment says which node answers
    monkeypatch.setattr(peers, "ThreadPoolExecutor", lambda max_workers: ThreadPoolExecutor(1))
    api.write(".members", FILES[".members"].replace('"online": 0', '"online": 1'))
    for node in ("pve2", "pve3"):
        (api.pve / "nodes" / node).mkdir(exist_ok=True)
    (api.root / "run/pve-ha-crm.pid").write_text(str(os.getpid()))
    return clock


def add(api, node, vmid):
    api.write(f"nodes/{node}/qemu-server/{vmid}.conf", f"name: vm{vmid}\n")
    guests.switch(vmid, True)


def manage(api, sids, *rules):
    api.write("ha/resources.cfg", "".join(f"{sid.replace(':', ': ')}\n\n" for sid in sids.split(",")))
    api.write("ha/rules.cfg", "\n".join(rules))


def prefer(sids, nodes):
    return f"node-affinity: front\n\tresources {sids}\n\tnodes {nodes}\n"


def apart(sids):
    return f"resource-affinity: separate\n\taffinity negative\n\tresources {sids}\n"


def together(sids):
    return f"resource-affinity: near\n\taffinity positive\n\tresources {sids}\n"


def assert_settled(*vmids):
    services = manager.manager_status()["service_status"]
    assert {(one["state"], one.get("running")) for one in services.values()} == {("started", 1)}
    assert all(map(guests.running, map(str, vmids)))


def node_of(vmid):
    return pvefiles.guests()[str(vmid)]["node"]


def target(result, vmid):
    return next(one["to"] for one in result["changes"] if one["vmid"] == vmid)


def assert_in_service(api):
    assert maintenance.notes()["nodes"] == []
    for path in ("qemu/110", "qemu/111", "lxc/120"):
        assert api.call("GET", f"/nodes/pve1/{path}/status/current")["status"] == "running"
        assert "tags" not in api.call("GET", f"/nodes/pve1/{path}/config")
    assert not run(api, state="absent", check=True)["active"]


def test_preferred_nodes_taken_by_a_partner_are_refused(api, clock):
    add(api, "pve2", 112)
    both = "vm:110,vm:112"
    manage(api, both, prefer(both, "pve1,pve2"), apart(both))
    assert run(api, guests=FREE)["problems"] == [
        "guests[110]: there is no other node for VM 110 web: the HA rule front leaves only pve2, and the HA rule separate"
        " keeps it apart from vm:112 on pve2. Change or disable the rule, or stop the guest"
    ]
    assert (api.writes, maintenance.requests()) == ([], [])
    api.call("PUT", "/cluster/ha/resources/vm:112", state="stopped")
    for _round in range(2):
        clock.sleep(10)
    assert target(run(api, **LONG), 110) == "pve2"


def test_a_container_without_a_free_node_is_refused(api):
    add(api, "pve2", 112)
    add(api, "pve3", 113)
    manage(api, "ct:120,vm:112,vm:113", apart("ct:120,vm:112,vm:113"))
    assert "container 120 dns: the HA rule separate keeps it apart from vm:112 on pve2" in run(api, guests=FREE)["msg"]
    assert (
        "keeps container 120 dns away from vm:113" in migrate(api, {"vmid": 120, "node": "pve3"}, restart=True)["msg"]
    )
    assert api.writes == []


def test_a_guest_leaves_its_preferred_node_and_returns(api):
    manage(api, "vm:110", prefer("vm:110", "pve1:2,pve3:1"))
    assert "a node affinity rule keeps VM 110 web on other nodes" in migrate(api, {"vmid": 110, "node": "pve3"})["msg"]
    assert target(run(api, check=True, **LONG), 110) == target(run(api, **LONG), 110) == "pve3"
    run(api, state="absent", **LONG)
    assert_in_service(api)


@pytest.mark.slow
@pytest.mark.parametrize("rule", [apart("ct:120,vm:112"), together("ct:120,vm:110")])
@pytest.mark.parametrize("failback", [0, 1])
def test_drain_and_return_end_when_the_manager_has_settled(api, rule, failback):
    add(api, "pve2", 112)
    manage(api, "ct:120,vm:110,vm:112", rule)
    api.call("PUT", "/cluster/ha/resources/ct:120", failback=failback)
    assert not run(api, **LONG).get("failed")
    assert_settled(110, 120)
    assert not run(api, state="absent", **LONG).get("failed")
    assert_settled(110, 120)
    assert_in_service(api)


def test_a_drain_waits_for_a_partner_that_counts_on_two_nodes(api):
    add(api, "pve2", 112)
    manage(api, "vm:110,vm:112", apart("vm:110,vm:112"))
    maintenance.announce("vm:112", "pve2", "pve3")
    maintenance.move("qemu", "pve2", "112", "pve3")
    assert "vm:112 (migrate)" in run(api, **{**LONG, "patience": 0})["msg"]
    assert "vm:112 (migrate)" in run(api, check=True, **LONG)["warnings"][0]
    assert (api.writes, maintenance.requests()) == ([], [])
    assert target(run(api, **LONG), 110) == "pve2"


def test_a_migration_ends_when_the_container_runs_again(api):
    manage(api, "ct:120")
    assert migrate(api, {"vmid": 120, "node": "pve3"}, restart=True)["changed"]
    assert (node_of(120), guests.running("120")) == ("pve3", True)


def test_stop_and_start_end_when_the_manager_has_acted(api):
    manage(api, "vm:110")
    for running, state in ((False, "stopped"), (True, "started")):
        result = api.module(VirtualMachine, config=[{"vmid": 110, "running": running}])
        assert result.get("changed") and not result.get("failed"), result
        assert (guests.running("110"), manager.manager_status()["service_status"]["vm:110"]["state"]) == (
            running,
            state,
        )


def test_a_guest_that_ha_is_moving_away_is_not_at_its_target(api):
    manage(api, "vm:110")
    maintenance.ask("enable", "pve1")
    manager.turn("pve2")
    maintenance.announce("vm:110", "pve1", "pve2")
    assert manager.manager_status()["service_status"]["vm:110"]["state"] == "migrate"
    assert "pve1 is in maintenance" in migrate(api, {"vmid": 110, "node": "pve1"})["msg"]


def test_a_migration_that_ha_reverts_fails_at_once(api, clock, monkeypatch):
    """Up to pve-ha-manager 5.2.0, a node affinity rule does not refuse the request."""
    manage(api, "vm:110", prefer("vm:110", "pve1"))
    monkeypatch.setattr(played, "blocked", lambda *_: {})
    # within the same round, the manager decides anew
    monkeypatch.setattr(maintenance, "_receive", lambda node: node == "pve1" and back())

    def back():
        if node_of(110) == "pve3" and clock.now > 10:
            maintenance.move("qemu", "pve3", "110", "pve1")
            maintenance._note("moving", "vm:110", None)

    monkeypatch.setattr(maintenance, "_targets", lambda *_: {})
    assert "the HA manager has moved it on to pve1" in migrate(api, {"vmid": 110, "node": "pve3"})["msg"]
    assert clock.now < 60


def test_groups_place_containers_on_release_8(api):
    version = api.root / "usr/share/pve-standin/version.json"
    version.write_text(version.read_text().replace("9.2", "8.4"))
    api.write("ha/resources.cfg", "ct: 120\n\tgroup front\n")
    api.write("ha/groups.cfg", "group: front\n\tnodes pve1\n\trestricted 1\n")
    assert "the HA group front leaves no other node" in run(api, guests=FREE)["msg"]
    api.write("ha/groups.cfg", "group: front\n\tnodes pve1,pve3\n\tnofailback 1\n")
    assert target(run(api, **LONG), 120) == "pve3"
    run(api, state="absent", **LONG)
    assert_in_service(api)


@pytest.mark.parametrize(
    ("group", "is_refused"),
    [
        ("nodes pve1\n\trestricted 1\n\tnofailback 1", True),
        ("nodes pve1", True),
        ("nodes pve1:2,pve3:1", True),
        ("nodes pve1\n\tnofailback 1", False),
        ("nodes pve1,pve3\n\trestricted 1", False),
    ],
)
def test_a_migration_that_a_group_would_revert_is_refused(api, monkeypatch, group, is_refused):
    """The preconditions of Proxmox VE 8 know nothing of HA."""
    monkeypatch.setattr(played, "blocked", lambda *_: {})
    version = api.root / "usr/share/pve-standin/version.json"
    version.write_text(version.read_text().replace("9.2", "8.4"))
    api.write("ha/resources.cfg", "vm: 110\n\tgroup front\n")
    api.write("ha/groups.cfg", f"group: front\n\t{group}\n")
    result = migrate(api, {"vmid": 110, "node": "pve3"})
    assert ("the HA group front keeps" in result.get("msg", ""), api.writes == []) == (is_refused, is_refused)
    assert node_of(110) == ("pve1" if is_refused else "pve3")


def test_a_negative_node_affinity_avoids_its_nodes():
    rule = Rule.read("", {"resources": "vm:110", "nodes": "pve2", "affinity": "negative"})
    assert (rule.best(["pve2", "pve3"]), rule.best(["pve2"])) == ({"pve3"}, {"pve2"})


def test_the_result_names_the_node_that_ha_chose(api):
    add(api, "pve2", 112)
    manage(api, "vm:110,vm:112")
    assert target(run(api, check=True, **LONG), 110) is None
    assert target(run(api, **LONG), 110) == node_of(110) == "pve3"


def test_ha_would_choose_a_node_without_the_storage(api):
    api.write("storage.cfg", api.read("storage.cfg").replace("shared 1", "shared 1\n\tnodes pve1,pve3"))
    manage(api, "vm:110")
    assert "would choose pve2, but storage tank is not available on pve2" in run(api, guests=FREE)["msg"]
    api.write("datacenter.cfg", "crs: ha=static\n")
    assert "may choose pve2" in run(api, guests=FREE, check=True)["warnings"][0]


def test_refusal_names_nodes_without_a_status(api, monkeypatch):
    send = api.send

    def without_pvestatd(method, path, params, timeout):
        answer = send(method, path, params, timeout)
        if path in ("/nodes", "/cluster/resources"):
            unknown = [
                {"node": row["node"], "type": "node", "status": "unknown"} for row in answer if row["type"] == "node"
            ]
            return [*unknown, *(row for row in answer if row["type"] != "node")]
        return answer

    monkeypatch.setattr(api, "send", without_pvestatd)
    problem = "pvestatd reports no metrics of pve2, pve3, so nothing tells whether a guest fits there"
    assert f"{problem}. Check 'journalctl -u pvestatd' there" in run(api)["problems"]


def test_keep_is_refused_for_an_ha_container(api):
    manage(api, "ct:120")
    assert "container 120 dns has to keep running, but the HA manager" in run(api, guests={"*": "keep"})["msg"]
    assert (api.writes, maintenance.requests()) == ([], [])


@pytest.mark.parametrize("fails", [False, True])
def test_a_drain_without_progress_is_undone(api, monkeypatch, clock, fails):
    add(api, "pve1", 112)
    manage(api, "vm:110")
    move = played.migrate

    @functools.wraps(move)
    def failing(of, node, vmid, *more, **named):
        if vmid == "110":
            raise Failure("migration aborted")
        move(of, node, vmid, *more, **named)

    monkeypatch.setattr(*((played, "migrate", failing) if fails else (maintenance, "_targets", lambda *_: {})))
    reason = "failed 3 times to migrate" if fails else "nothing has moved for 60 s, and pve1 still runs"
    result = run(api, **LONG)
    assert f"{reason} VM 110 web" in result["msg"]
    assert result["msg"].endswith("The drain was undone, and pve1 is in service again.")
    assert clock.now < 120
    # there and back; nothing was interrupted
    assert [path.split("/", 4)[4] for method, path, _params in api.writes if method == "POST"] == ["112/migrate"] * 2
    assert_in_service(api)


def test_an_earlier_maintenance_is_not_undone(api, monkeypatch):
    run(api, guests={110: "keep", **FREE})
    manage(api, "vm:110")
    monkeypatch.setattr(maintenance, "_targets", lambda *_: {})
    assert "pve1 stays in maintenance" in run(api, **LONG)["msg"]
    assert node_of(120) != "pve1"


def test_a_new_rule_keeps_a_guest_from_returning(api):
    manage(api, "vm:110")
    away = target(run(api, **LONG), 110)
    manage(api, "vm:110", prefer("vm:110", away))
    assert run(api, state="absent", **LONG)["warnings"][0].endswith(f"other nodes than pve1. It stays on {away}.")
    assert (node_of(110), node_of(120)) == (away, "pve1")


def test_a_guest_of_another_drained_node_keeps_its_home(api):
    api.call("PUT", "/nodes/pve1/qemu/110/config", tags="back-to-pve4")
    away = target(run(api, guests=FREE), 110)
    assert api.call("GET", f"/nodes/{away}/qemu/110/config")["tags"] == "back-to-pve4"


def test_a_replicated_vm_with_a_snapshot_migrates_live(api):
    api.write("storage.cfg", FILES["storage.cfg"])
    api.write("replication.cfg", "local: 110-0\n\ttarget pve3\n")
    name = "nodes/pve1/qemu-server/110.conf"
    config = f"{FILES[name]}\n[before]\n{FILES[name]}"
    api.write(name, config.replace("size=8G", "replicate=0,size=8G"))
    assert run(api, guests=FREE, check=True)["changes"][0]["action"] == "stop"
    api.write(name, config)
    assert target(run(api, guests=FREE), 110) == "pve3"
    run(api, state="absent")
    assert_in_service(api)


def test_drain_and_return_outlast_the_file_lock_of_a_vm(api):
    lock_out(api, "qmshutdown", 111, 2)
    assert not run(api, **LONG)["failed"]
    lock_out(api, "qmstart", 111, 2)
    run(api, state="absent")
    assert api.writes.count(("POST", "/nodes/pve1/qemu/111/status/start", {})) == 3
    assert_in_service(api)


def test_guests_stop_and_start_in_their_startup_order(api, monkeypatch):
    def actions():
        return [(path.split("/", 4)[4], given.get("timeout")) for method, path, given in api.writes if method == "POST"]

    api.call("PUT", "/nodes/pve1/lxc/120/config", startup="1,up=20,down=300")
    api.call("PUT", "/nodes/pve1/qemu/111/config", startup="order=2,up=30,down=900")
    run(api, **LONG)
    assert actions() == [("110/migrate", None), ("111/status/shutdown", "900"), ("120/migrate", "300")]
    delays = []
    monkeypatch.setattr(
        start_order, "time", SimpleNamespace(sleep=lambda seconds: delays.append((len(actions()), seconds)))
    )
    run(api, state="absent")
    assert actions() == [("120/migrate", "300"), ("111/status/start", None), ("110/migrate", None)]
    assert delays == [(1, 20)]


@pytest.mark.parametrize(("newer", "same"), [("pve2", "pve3"), ("pve3", "pve2")])
def test_guests_avoid_a_newer_node_from_which_they_could_not_return(api, newer, same):
    send = api.send
    api.send = lambda *call: {"version": "9.3.1"} if call[1] == f"/nodes/{newer}/version" else send(*call)
    result = run(api, **LONG)
    assert (target(result, 110), target(result, 120)) == (same, same)


def test_the_rule_for_all_others_may_come_first(api):
    manage(api, "ct:120")
    assert "container 120 dns has to keep running" in run(api, guests={"*": "interrupt", "dns": "keep"})["msg"]


GONE = "Ansible is no longer connected"


def test_no_drain_begins_without_a_controller(api, monkeypatch):
    manage(api, "ct:120")
    monkeypatch.setattr(reader, "abandoned", lambda: True)
    result = run(api, **LONG)
    assert GONE in result["msg"] and not result.get("changed")
    assert (api.writes, maintenance.requests()) == ([], [])
    assert_in_service(api)


def test_ha_gets_no_order_if_the_controller_goes_during_the_wait_for_replication(api, monkeypatch):
    manage(api, "ct:120")
    orders, ask = [], maintenance.ask
    monkeypatch.setattr(maintenance, "ask", lambda verb, node: orders.append(verb) or ask(verb, node))
    monkeypatch.setattr(drain.runs, "await_idle", lambda *_: monkeypatch.setattr(reader, "abandoned", lambda: True))
    result = run(api, **LONG)
    assert GONE in result["msg"] and "restarted" not in result["msg"]
    assert "enable" not in orders
    assert_in_service(api)


@pytest.mark.parametrize("last", ["110/migrate", "120/migrate"])
def test_a_drain_is_undone_without_a_controller(api, monkeypatch, last):
    monkeypatch.setattr(reader, "abandoned", lambda: any(call[1].endswith(last) for call in api.writes))
    result = run(api, **LONG)
    assert GONE in result["msg"] and "The drain was undone" in result["msg"]
    assert not any("/111/" in path for _method, path, _params in api.writes)
    assert_in_service(api)


def test_the_history_of_an_undone_drain_names_what_ha_has_restarted(api, monkeypatch):
    manage(api, "ct:120")
    monkeypatch.setattr(store, "PMXCFS", api.pve)
    monkeypatch.setattr(store, "log", lambda *_arguments: None)
    monkeypatch.setenv(recorder.VARIABLE, recorder.Request(Origin("a1"), 1, "pve1", "node_maintenance").encode())
    monkeypatch.setattr(reader, "abandoned", lambda: "pve1" in maintenance.notes()["nodes"] and node_of(120) != "pve1")
    assert "The HA manager has restarted container 120 dns. The drain was undone" in run(api, **LONG)["msg"]
    lines = [(str(one), one.state) for one in reading.read().records["a1"].changes()]
    assert {("undo the drain of pve1", "done"), ("restart guest 120 dns", "done")} <= set(lines)
    assert_in_service(api)


def test_guests_do_not_return_without_a_controller(api, monkeypatch):
    manage(api, "ct:120")
    run(api, **LONG)
    monkeypatch.setattr(reader, "abandoned", lambda: True)
    assert GONE in run(api, state="absent", **LONG)["msg"]
    assert (api.writes, maintenance.requests(), maintenance.notes()["nodes"]) == ([], [], ["pve1"])


def test_no_migration_begins_if_the_controller_goes_during_the_wait_for_replication(api, monkeypatch):
    monkeypatch.setattr(move.runs, "await_idle", lambda *_: monkeypatch.setattr(reader, "abandoned", lambda: True))
    assert GONE in migrate(api, {"vmid": 120, "node": "pve3"}, restart=True)["msg"]
    assert api.writes == []


@pytest.mark.parametrize("temporary", [True, False])
def test_only_an_upgrade_needs_the_way_back(api, monkeypatch, temporary):
    api.write("datacenter.cfg", "migration: secure,network=198.51.100.0/24\n")
    addresses = {"pve1": [], "pve2": ["198.51.100.2"], "pve3": ["198.51.100.3"]}
    monkeypatch.setattr(transfer_addresses, "_read_addresses", lambda _view, node: (addresses[node], True))
    result = run(api, guests=FREE, temporary=temporary, check=True)
    assert "its guests could not return" in str(result["problems" if temporary else "warnings"])
