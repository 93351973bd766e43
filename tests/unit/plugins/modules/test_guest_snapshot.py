# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is special about snapshots. test_contract.py holds the module to what all of them promise."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_rollback import GuestRollback
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.snapshot import Snapshot
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.view import answers
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_snapshots import FILES
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from pvestandin import guests


@pytest.fixture
def api(tmp_path: Path, monkeypatch: Any) -> StandIn:
    found = StandIn(tmp_path / "node", monkeypatch, "9.2")
    for name, text in FILES.items():
        found.write(name, text)
    return found


def run(api: StandIn, *config: dict[str, Any], **arguments: Any) -> dict[str, Any]:
    result = api.module(Snapshot, config=list(config), **arguments)
    assert not result["failed"], result["msg"]
    return result


def refused(api: StandIn, *config: dict[str, Any], **arguments: Any) -> str:
    result = api.module(Snapshot, config=list(config), **arguments)
    assert (result["failed"], api.writes) == (True, [])
    return str(result["msg"])


def test_the_calls(api: StandIn) -> None:
    both = [{"vmid": 110, "name": "now", "vmstate": True}, {"vmid": 120, "name": "now", "vmstate": True}]
    api.call("POST", "/nodes/pve1/qemu/110/status/start")
    result = run(api, *both)
    assert api.writes == [
        ("POST", "/nodes/pve1/qemu/110/snapshot", {"snapname": "now", "vmstate": "1"}),
        ("POST", "/nodes/pve1/lxc/120/snapshot", {"snapname": "now"}),
    ]
    assert all(re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", when) for when in result["created"].values())
    assert "vmstate: tank:vm-110-state-now" in api.read("nodes/pve1/qemu-server/110.conf")
    assert not run(api, *both)["changed"]
    run(api, {"vmid": 110, "name": "now", "description": "x"})
    assert api.writes == [("PUT", "/nodes/pve1/qemu/110/snapshot/now/config", {"description": "x"})]
    run(api, {"vmid": 110, "name": "now"}, state="deleted", allow_remove=["110 now"])
    assert api.writes == [("DELETE", "/nodes/pve1/qemu/110/snapshot/now", {})]


def test_a_restore_point_is_only_lost_by_name(api: StandIn) -> None:
    run(api, {"vmid": 110, "name": "now"})
    message = refused(api, {"vmid": 110, "name": "now"}, state="deleted")
    assert "its data would be lost. To remove it, set allow_remove: ['110 now']" in message


def test_what_stands_against_snapshots_is_told_before_one_is_made(api: StandIn) -> None:
    message = refused(api, *({"vmid": vmid, "name": "now"} for vmid in (110, 121, 999)))
    assert "config[999 now].vmid: no guest `999`" in message
    assert "config[121 now]: not all volumes of container 121 log support snapshots" in message


@pytest.mark.parametrize("name", ["1st", "a", "current", "pending", "x" * 41])
def test_names_that_proxmox_refuses(api: StandIn, name: str) -> None:
    assert "expected 2 to 40 letters, digits, - and _" in refused(api, {"vmid": 110, "name": name})


# -- guest_rollback


def roll_back(api: StandIn, *guests: dict[str, Any], check: bool = False, **arguments: Any) -> dict[str, Any]:
    return api.run(started(GuestRollback), check=check, guests=list(guests), **arguments)


def test_a_rollback_is_explicit_and_keeps_a_guest_running(api: StandIn) -> None:
    run(api, {"vmid": 110, "name": "now"})
    api.call("PUT", "/nodes/pve1/qemu/110/config", memory="4096", cores=2)
    api.call("POST", "/nodes/pve1/qemu/110/status/start")
    guest = {"vmid": 110, "snapshot": "now"}
    result = roll_back(api, guest)
    assert (result["failed"], api.writes) == (True, [])
    assert result["msg"] == (
        "guests[110]: everything that VM 110 web has written since the snapshot would be lost. To roll back, set"
        " allow_rollback: ['110 web']. Nothing was changed."
    )
    for check in (True, False):
        result = roll_back(api, guest, check=check, allow_rollback=["110 web"])
        assert result["changes"] == [{"vmid": 110, "name": "web", "snapshot": "now"}]
        assert result["diff"] == {
            "before": {"VM 110 web": {"cores": 2, "memory": "4096"}},
            "after": {"VM 110 web": {"memory": "2048"}},
        }
    assert api.writes == [("POST", "/nodes/pve1/qemu/110/snapshot/now/rollback", {"start": "1"})]
    assert api.call("GET", "/nodes/pve1/qemu/110/status/current")["status"] == "running"
    assert "memory: 2048" in api.read("nodes/pve1/qemu-server/110.conf").partition("[")[0]


def test_plain_vmid_rolls_back_to_the_snapshot_of_the_module(api: StandIn) -> None:
    run(api, {"vmid": 110, "name": "now"})
    options = {"guests": [110], "allow_rollback": ["110 web"]}
    assert "missing required arguments: snapshot" in api.run(started(GuestRollback), **options)["msg"]
    result = api.run(started(GuestRollback), snapshot="now", **options)
    assert result["changes"] == [{"vmid": 110, "name": "web", "snapshot": "now"}]


def test_a_rollback_of_a_new_guest(api: StandIn, monkeypatch: Any) -> None:
    """For some seconds, the list of guests has no name for it."""
    run(api, {"vmid": 110, "name": "now"})
    monkeypatch.setattr(guests, "summary", lambda _vmid, _kind, _values: {})
    assert roll_back(api, {"vmid": 110, "snapshot": "now"}, allow_rollback=["110 web"])["changed"]


def test_no_rollback_chooses_between_two_snapshots(api):
    run(api, {"vmid": 110, "name": "now"})
    both = {"vmid": 110, "snapshot": "now"}, {"vmid": 110, "snapshot": "earlier"}
    assert "guests[110]: listed twice" in roll_back(api, *both, allow_rollback=["110 web"])["msg"]
    assert api.writes == []


def test_what_stands_against_a_rollback_is_told_at_once(api: StandIn) -> None:
    run(api, {"vmid": 110, "name": "first"}, {"vmid": 120, "name": "first"})
    file = "nodes/pve1/qemu-server/110.conf"
    api.write(file, re.sub(r"snaptime: \d+", "snaptime: 1", api.read(file)))
    run(api, {"vmid": 110, "name": "second"})
    api.call("PUT", "/nodes/pve1/lxc/120/config", lock="backup")
    wanted = [
        {"vmid": 110, "snapshot": "first"},
        {"vmid": 120, "snapshot": "first"},
        {"vmid": 121, "snapshot": "frist"},
    ]
    result = roll_back(api, *wanted, allow_rollback=["110 web", "120 dns"])
    assert (result["failed"], api.writes) == (True, [])
    assert result["problems"] == [
        "guests[110].snapshot: its storage only rolls back to the latest snapshot, and second is later. Remove later"
        " snapshots first",
        "guests[120]: container 120 dns is locked (backup). Wait until its task has ended. If none is running, remove the"
        " lock with 'pct unlock 120'",
        "guests[121].snapshot: no snapshot `frist`",
    ]


def test_no_rollback_begins_without_a_controller(api: StandIn, monkeypatch: Any) -> None:
    run(api, {"vmid": 110, "name": "now"})
    monkeypatch.setattr(reader, "abandoned", lambda: True)
    result = roll_back(api, {"vmid": 110, "snapshot": "now"}, allow_rollback=["110 web"])
    assert "Ansible is no longer connected" in result["msg"] and api.writes == []


def test_template_is_refused_before_the_first_snapshot(api: StandIn) -> None:
    name = "nodes/pve1/lxc/120.conf"
    api.write(name, f"template: 1\n{api.read(name)}")
    assert "is a template" in refused(api, {"vmid": 110, "name": "now"}, {"vmid": 120, "name": "now"})


@pytest.mark.parametrize("volume", ["vm-110-disk-0", "vm-111-disk-0"], ids=["lent", "borrowed"])
def test_rollback_needs_the_consent_of_each_user_of_a_volume(api: StandIn, monkeypatch: Any, volume: str) -> None:
    monkeypatch.setattr(answers, "Machine", lambda: Machine(api.root))
    for vmid, name in ((110, "web"), (111, "other")):
        api.write(f"nodes/pve1/qemu-server/{vmid}.conf", f"name: {name}\nscsi0: tank:{volume},size=8G\n")
    run(api, {"vmid": 110, "name": "now"})
    guest = {"vmid": 110, "snapshot": "now"}
    result = roll_back(api, guest, allow_rollback=["110 web"])
    assert (result["failed"], api.writes) == (True, [])
    assert f"VM 111 other uses tank:{volume} as scsi0, and would lose" in result["msg"]
    assert roll_back(api, guest, allow_rollback=["110 web", "111 other"])["changed"]
