# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the guest modules start, stop and create, in particular while pve1 is in maintenance."""

from __future__ import annotations

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import (
    after,
    fixture_api,  # noqa: F401
    migrate,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_maintenance import SHARED
from pvestandin import guests

TAGGED = "pve1 is in maintenance (guests have the tag back-to-pve1)"


def vm(api, *config, **options):
    return api.module(VirtualMachine, config=list(config), **options)


@pytest.fixture(name="_drained")
def fixture_drained(api):
    api.write("nodes/pve1/qemu-server/112.conf", "tags: back-to-pve1\n")
    api.write("nodes/pve2/qemu-server/113.conf", "memory: 900000\ntags: back-to-pve1;shop\n")


@pytest.mark.usefixtures("_drained")
@pytest.mark.parametrize("options", [{"check": True}, {}, {"state": "replaced"}])
def test_a_guest_stays_stopped_and_tagged(api, options):
    result = vm(api, {"vmid": "112", "running": True}, **options)
    assert (result["changed"], api.writes) == (False, [])
    assert result["warnings"] == [f"VM 112 is not started, because {TAGGED}."]


def test_the_maintenance_mode_of_ha_counts(api):
    api.write("ha/manager_status", json.dumps({"node_status": {"pve1": "maintenance"}}))
    result = api.module(Container, config=[{"vmid": "120", "running": True, "onboot": True}])
    assert [path for _method, path, _params in api.writes] == ["/nodes/pve1/lxc/120/config"]
    assert "container 120 is not started" in result["warnings"][0]


@pytest.mark.usefixtures("_drained")
def test_new_guests_go_to_other_nodes(api):
    for check in (True, False):
        assert TAGGED in vm(api, {"vmid": "130", "node": "pve1"}, check=check)["msg"]
        assert TAGGED in vm(api, {"vmid": "130", "clone": 110}, check=check)["msg"]
    api.write("storage.cfg", SHARED)
    vm(api, {"vmid": "130"}, {"vmid": "131", "clone": 112}, {"vmid": "132", "clone": 113})
    tags = [api.call("GET", f"/nodes/pve2/qemu/{vmid}/config").get("tags") for vmid in (130, 131, 132)]
    assert tags == [None, None, "shop"]


@pytest.mark.usefixtures("_drained")
def test_no_guest_moves_to_the_node(api):
    assert not vm(api, {"vmid": "113", "node": "pve1"})["changed"]
    assert TAGGED in migrate(api, {"vmid": 113, "node": "pve1"})["msg"]
    assert TAGGED in migrate(api, all_of="pve2")["msg"]
    assert api.writes == []


@pytest.mark.usefixtures("_drained")
def test_a_gathered_inventory_has_no_maintenance_tags(api):
    found = vm(api, {"vmid": "112"}, {"vmid": "113"}, state="gathered")["gathered"]
    assert [one.get("tags") for one in VirtualMachine().inventory_value(found)] == [None, ["shop"]]


def test_a_run_without_changes_does_not_ask_about_maintenance(api, monkeypatch):
    guests.switch(110, True)
    after(api, monkeypatch, "/cluster/ha/status/manager_status", pytest.fail)
    config = [{"vmid": "110", "running": True}, {"vmid": "111", "running": True, "create_only": ["running"]}]
    assert not vm(api, *config)["changed"]


def test_running_follows_the_startup_option(api):
    api.call("PUT", "/nodes/pve1/qemu/111/config", startup="order=1,down=400")
    vm(api, {"vmid": "110", "running": True}, {"vmid": "111", "running": True})
    assert api.writes == [("POST", f"/nodes/pve1/qemu/{vmid}/status/start", {}) for vmid in (111, 110)]
    vm(api, {"vmid": "111", "running": False}, {"vmid": "110", "running": False})
    assert api.writes == [
        ("POST", "/nodes/pve1/qemu/110/status/shutdown", {"forceStop": "1", "timeout": "60"}),
        ("POST", "/nodes/pve1/qemu/111/status/shutdown", {"forceStop": "1", "timeout": "400"}),
    ]


@pytest.mark.parametrize(
    ("kind", "path", "setting"),
    [(VirtualMachine, "qemu/110", {"cores": 4}), (Container, "lxc/120", {"timezone": "host"})],
)
def test_the_restart_of_a_killed_run_is_made_up(api, kind, path, setting):
    api.call("POST", f"/nodes/pve1/{path}/status/start")
    api.call("PUT", f"/nodes/pve1/{path}/config", **setting)
    item = {"vmid": path[-3:], "restart": True}
    assert not api.module(kind, config=[item])["changed"]
    planned = api.module(kind, config=[item | setting], check=True)
    assert (planned["changes"], api.writes) == ([{"action": "update", "item": path[-3:], "set": ["restart"]}], [])
    assert api.module(kind, config=[item | setting])["warnings"] == []
    assert api.writes == [("POST", f"/nodes/pve1/{path}/status/reboot", {})]
    assert not api.module(kind, config=[item | setting])["changed"]
