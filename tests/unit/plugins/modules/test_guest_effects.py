# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan marks changes of guests that destroy, interrupt or move data."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import errors
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import (
    DESTROYS,
    INTERRUPTS,
    MOVES_DATA,
    effects_of,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_migrate import GuestMigrate
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_rollback import GuestRollback
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_guest_migrate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_entries import ERP, WEB, Node

cluster = test_guest_migrate.fixture_api


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Node(tmp_path, monkeypatch)


@pytest.fixture
def effects(monkeypatch):
    """Those of each change of the last module that ran."""
    found, run = [], errors.run

    def watched(result):
        found[:] = map(effects_of, result["changes"])
        return result

    monkeypatch.setattr(errors, "run", lambda module, main, *_rest: run(module, lambda one: watched(main(one))))
    return found


@pytest.mark.parametrize(
    ("edit", "stopped", "running"),
    [
        ({"cores": 2}, (), ()),
        ({"cores": 2, "running": False}, (), (INTERRUPTS,)),
        ({"cores": 2, "restart": True}, (), (INTERRUPTS,)),
        ({"tags": ["a"], "restart": True}, (), ()),
        ({"template": True}, (DESTROYS,), (DESTROYS, INTERRUPTS)),
        ({"state": "absent"}, (DESTROYS,), (DESTROYS, INTERRUPTS)),
        ({"disks": {"scsi0": None}}, (DESTROYS,), (DESTROYS, INTERRUPTS)),
        ({"disks": {"sata1": None, "scsi0": "9G"}}, (), ()),
        ({"networks": {"net0": None}}, (), (INTERRUPTS,)),
        ({"networks": {"net0": {"rate": 10}, "net1": {"bridge": "vmbr0"}}}, (), ()),
        ({"vlan": 8}, (), (INTERRUPTS,)),
    ],
    ids=str,
)
def test_effects_of_an_edit(node, effects, edit, stopped, running):
    node.attempt(WEB | edit, check=True, allow_remove=["201 web"])
    assert effects.pop() == stopped
    node.of(WEB, "status/start", "POST")
    node.attempt(WEB | edit, check=True, allow_remove=["201 web"])
    assert effects == [running]


def test_restart_for_an_earlier_change_interrupts(node, effects):
    node.of(WEB, "status/start", "POST")
    node.of(WEB, "config", "PUT", cores=2)
    node.attempt(WEB | {"tags": ["a"], "restart": True})
    assert (effects, node.writes[-1][1]) == ([(INTERRUPTS,)], "/nodes/pve1/qemu/201/status/reboot")


def test_rollback(node, effects):
    node.of(ERP, "snapshot", "POST", snapname="before")
    node.of(ERP, "status/start", "POST")
    node.run(started(GuestRollback), guests=[{"vmid": 200, "snapshot": "before"}], allow_rollback=["200 erp"])
    assert effects == [(DESTROYS, INTERRUPTS)]


def test_migration_interrupts_only_containers(api, effects):
    for path in ("qemu/110", "lxc/120"):
        api.call("POST", f"/nodes/pve1/{path}/status/start")
    api.run(
        started(GuestMigrate), guests=[{"vmid": one, "node": "pve2"} for one in (110, 120)], restart=True, check=True
    )
    assert effects == [(MOVES_DATA,), (INTERRUPTS, MOVES_DATA)]
