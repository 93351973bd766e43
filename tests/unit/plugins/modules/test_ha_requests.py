# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The HA manager forgets a request for a guest that is moving, new to it or frozen, and does not repeat a failed one."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_drain import (
    LONG,
    _machine,  # noqa: F401
    fixture_api,  # noqa: F401
    fixture_clock,  # noqa: F401
    manage,
    node_of,
    prefer,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import migrate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_maintenance import run
from pvestandin import guests, ha_power, maintenance
from pvestandin.errors import Failure

TO_PVE2 = {"vmid": 110, "node": "pve2"}


def fail(*_arguments):
    raise Failure("aborted")


def test_a_moving_vm_is_stopped_on_its_new_node(api):
    manage(api, "vm:110")
    maintenance.announce("vm:110", "pve1", "pve2")
    result = api.module(VirtualMachine, config=[{"vmid": 110, "running": False}])
    assert not result.get("failed"), result
    assert [path for _method, path, _params in api.writes] == ["/nodes/pve2/qemu/110/status/shutdown"]
    assert not guests.running("110")


@pytest.mark.parametrize(
    ("rounds", "place"),
    [(0, ("pve1", True)), (1, ("pve2", False)), (2, ("pve2", False))],
    ids=["leaving", "between two nodes", "arrived"],
)
def test_a_moving_container_is_stopped(api, clock, rounds, place):
    manage(api, "ct:120")
    maintenance.announce("ct:120", "pve1", "pve2")
    for _round in range(rounds):
        clock.sleep(1)
    assert (node_of(120), guests.running("120")) == place
    result = api.module(Container, config=[{"vmid": 120, "running": False}])
    assert result.get("changed") and not result.get("failed"), result
    for _round in range(4):
        clock.sleep(1)
    assert not guests.running("120")


@pytest.mark.parametrize("stop", [True, False], ids=["stop", "migration"])
def test_a_new_resource_is_waited_for(api, stop):
    api.call("POST", "/cluster/ha/resources", sid="vm:110")
    result = api.module(VirtualMachine, config=[{"vmid": 110, "running": False}]) if stop else migrate(api, TO_PVE2)
    assert not result.get("failed"), result
    assert (node_of(110), guests.running("110")) == (("pve1", False) if stop else ("pve2", True))


def test_a_frozen_guest_is_not_requested_to_move(api, clock):
    manage(api, "vm:110")
    maintenance.queue("disarm-ha freeze")
    clock.sleep(1)
    result = migrate(api, TO_PVE2)
    assert "in the HA state freeze" in result["msg"] and "ha-manager status" in result["msg"]
    assert api.writes == []
    assert clock.now < 200


def test_a_failed_migration_ends_the_wait(api, clock, monkeypatch):
    manage(api, "vm:110")
    monkeypatch.setattr(maintenance, "move", fail)
    result = migrate(api, TO_PVE2)
    assert result["msg"].startswith("VM 110 web: it is still on pve1, and the HA manager is not moving it.")
    assert clock.now < 200


def test_a_container_that_never_starts_is_read_as_stopped(api, clock, monkeypatch):
    manage(api, "ct:120")
    guests.switch("120", False)
    monkeypatch.setattr(ha_power, "start", lambda _node, _vmid: None)
    assert api.module(Container, config=[{"vmid": 120, "running": True}], check=True)["changed"]
    assert 0 < clock.now < 200


def test_a_failed_return_is_told(api, monkeypatch):
    manage(api, "vm:110")
    assert not run(api, **LONG).get("failed")
    monkeypatch.setattr(maintenance, "move", fail)
    result = run(api, state="absent", **LONG)
    assert not result.get("failed"), result
    assert result["warnings"] == [
        "guests[110]: the HA manager has not brought VM 110 web back to pve1. It stays on pve2. See the task log there."
    ]
    assert not run(api, state="absent", check=True)["active"]


def test_a_return_that_fails_again_and_again_ends_the_wait(api, clock, monkeypatch):
    manage(api, "vm:110", prefer("vm:110", "pve1:2,pve3:1"))
    assert not run(api, **LONG).get("failed")
    monkeypatch.setattr(maintenance, "move", fail)
    clock.now = 0
    assert "failed 3 times to return vm:110 to pve1" in run(api, state="absent", **LONG)["msg"]
    assert clock.now < 200


@pytest.mark.parametrize("move", ["migration", "drain", "return"])
def test_a_container_that_does_not_start_after_its_move_is_an_error(api, monkeypatch, move):
    manage(api, "ct:120")
    api.call("PUT", "/cluster/ha/resources/ct:120", max_relocate=0)
    if move == "return":
        assert not run(api, **LONG).get("failed")
    monkeypatch.setattr(ha_power, "start", lambda _node, _vmid: None)
    if move == "migration":
        result = migrate(api, {"vmid": 120, "node": "pve2"}, restart=True)
    else:
        result = run(api, state="absent" if move == "return" else "present", **LONG)
    assert result.get("failed") and "the HA manager has failed to start" in result["msg"], result
    assert "Error Recovery" in result["msg"]


def test_a_start_that_the_manager_gives_up_is_an_error(api, monkeypatch):
    manage(api, "ct:120")
    api.call("PUT", "/cluster/ha/resources/ct:120", max_relocate=0)
    assert api.module(Container, config=[{"vmid": 120, "running": False}])["changed"]
    monkeypatch.setattr(ha_power, "start", lambda _node, _vmid: None)
    result = api.module(Container, config=[{"vmid": 120, "running": True}])
    assert "the HA manager has failed to start the container" in result["msg"]


def test_a_failed_return_starts_what_was_shut_down_and_moves_nothing(api, monkeypatch):
    manage(api, "ct:120")
    api.call("PUT", "/cluster/ha/resources/ct:120", max_relocate=0)
    assert not run(api, **LONG).get("failed")
    assert not guests.running("111")
    monkeypatch.setattr(ha_power, "start", lambda _node, _vmid: None)
    result = run(api, state="absent", **LONG)
    assert "failed to start ct:120" in result["msg"] and result["changed"]
    assert guests.running("111") and node_of(110) != "pve1"
    assert not run(api, state="absent", **LONG).get("failed")
    assert node_of(110) == "pve1"


def relocating(monkeypatch, targets):
    """A container that arrives on one of these nodes is sent on before it is seen running (next_state_started)."""
    receive = maintenance._receive

    def send_on(node):
        if node in targets and maintenance.notes()["moving"].get("ct:120") == {"state": "started", "node": node}:
            maintenance.announce("ct:120", node, targets[node])
            maintenance._note("services", "ct:120", None)
        else:
            receive(node)

    monkeypatch.setattr(maintenance, "_receive", send_on)


@pytest.mark.parametrize("sent_on", [False, True])
def test_a_drain_tells_of_a_guest_whose_home_the_manager_forgot(api, monkeypatch, sent_on):
    manage(api, "ct:120")
    relocating(monkeypatch, {"pve2": "pve3"} if sent_on else {})
    result = run(api, **LONG)
    assert not result.get("failed"), result
    assert node_of(120) == ("pve3" if sent_on else "pve2")
    assert any("ct:120" in one and "pve1" in one for one in result.get("warnings", ())) is sent_on


@pytest.mark.parametrize("state", [{}, {"state": "started"}, {"state": "enabled"}])
def test_a_new_resource_that_is_still_off_does_not_stay_started(api, clock, state):
    guests.switch("120", False)
    api.call("POST", "/cluster/ha/resources", sid="ct:120", **state)
    assert not api.module(Container, config=[{"vmid": 120, "running": False}]).get("failed")
    for _round in range(4):
        clock.sleep(1)
    assert not guests.running("120")


@pytest.mark.parametrize("manager", ["none", "disarmed"])
def test_a_new_resource_is_not_waited_for_without_an_armed_manager(api, clock, manager):
    guests.switch("120", False)
    api.call("POST", "/cluster/ha/resources", sid="ct:120")
    if manager == "none":
        (api.root / "run/pve-ha-crm.pid").unlink()
    else:
        maintenance.queue("disarm-ha freeze")
        maintenance.take_requests("pve1")
    result = api.module(Container, config=[{"vmid": 120, "running": False}])
    assert (result["failed"], result["changed"], clock.now) == (False, False, 0)
