# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The HA manager forgets a request for a guest that is moving, new to it or frozen, and does not repeat a failed one."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_drain import (
    _machine,  # noqa: F401
    fixture_api,  # noqa: F401
    fixture_clock,  # noqa: F401
    manage,
    node_of,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import migrate
from pvestandin import guests, maintenance
from pvestandin.errors import Failure

TO_PVE2 = {"vmid": 110, "node": "pve2"}


def test_a_moving_vm_is_stopped_on_its_new_node(api):
    manage(api, "vm:110")
    maintenance.announce("vm:110", "pve1", "pve2")
    result = api.module(VirtualMachine, config=[{"vmid": 110, "running": False}])
    assert not result.get("failed"), result
    assert [path for _method, path, _params in api.writes] == ["/nodes/pve2/qemu/110/status/shutdown"]
    assert not guests.running("110")


def test_a_container_between_two_nodes_counts_as_running(api, clock):
    manage(api, "ct:120")
    maintenance.announce("ct:120", "pve1", "pve2")
    clock.sleep(1)
    assert (node_of(120), guests.running("120")) == ("pve2", False)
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
    def fail(*_arguments):
        raise Failure("migration aborted")

    manage(api, "vm:110")
    monkeypatch.setattr(maintenance, "move", fail)
    result = migrate(api, TO_PVE2)
    assert result["msg"].startswith("VM 110 web: it is still on pve1, and the HA manager is not moving it.")
    assert clock.now < 200
