# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests that move between three nodes, which one process plays."""

from __future__ import annotations

import functools
import json
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.control import settling
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import move
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_migrate import GuestMigrate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from pvestandin import dispatch, guests, proxy
from pvestandin import ha as manager
from pvestandin import migration as played

FILES = {
    ".members": json.dumps(
        {
            "nodename": "pve1",
            "version": 3,
            "cluster": {"name": "rack", "version": 3, "nodes": 3, "quorate": 1},
            "nodelist": {
                f"pve{number}": {"id": number, "online": int(number < 3), "ip": f"192.0.2.{number}"}
                for number in (1, 2, 3)
            },
        }
    ),
    "storage.cfg": (
        "dir: local\n\tpath /var/lib/vz\n\tcontent images,rootdir,iso\n\n"
        "zfspool: tank\n\tpool tank\n\tcontent images,rootdir\n\n"
        "zfspool: fast\n\tpool fast\n\tcontent images,rootdir\n\tnodes pve1\n"
    ),
    "nodes/pve1/qemu-server/110.conf": "boot: order=scsi0\nname: web\nscsi0: tank:vm-110-disk-0,size=8G\n",
    "nodes/pve1/qemu-server/111.conf": "hostpci0: 0000:01:00.0\nide2: local:iso/a.iso,media=cdrom\nname: gpu\n",
    "nodes/pve1/lxc/120.conf": "hostname: dns\nrootfs: tank:subvol-120-disk-0,size=8G\n",
    "nodes/pve1/lxc/121.conf": "hostname: log\nmp0: /srv,mp=/srv\nrootfs: fast:subvol-121-disk-0,size=8G\n",
}


@pytest.fixture(name="api")
def fixture_api(tmp_path: Path, monkeypatch: Any, request: Any) -> StandIn:
    found = StandIn(tmp_path / "node", monkeypatch, getattr(request.module, "RELEASE", "9.2"))
    for name, text in FILES.items():
        found.write(name, text)

    def forward(call: dispatch.Call, node: str, _address: str) -> proxy.Result:
        with monkeypatch.context() as there:
            there.setenv("PVE_STANDIN_NODE", node)
            answer = dispatch.answer(call)
        return answer.status, answer.data, answer.message, answer.errors, answer.attributes

    monkeypatch.setattr(proxy, "forward", forward)
    monkeypatch.setattr(move, "Deadline", functools.partial(Deadline, sleep=lambda _seconds: None))
    return found


def migrate(api: StandIn, *guests: dict[str, Any], **arguments: Any) -> dict[str, Any]:
    return api.run(started(GuestMigrate), guests=list(guests), **arguments)


def test_running_guests_keep_running(api: StandIn) -> None:
    for path in ("qemu/110", "lxc/120"):
        api.call("POST", f"/nodes/pve1/{path}/status/start")
    both = [{"vmid": 110, "node": "pve2"}, {"vmid": 120, "node": "pve2"}]
    moved = [
        {"vmid": 110, "name": "web", "from": "pve1", "to": "pve2"},
        {"vmid": 120, "name": "dns", "from": "pve1", "to": "pve2"},
    ]
    predicted = migrate(api, *both, restart=True, check=True)
    assert (predicted["changes"], api.writes) == (moved, [])
    result = migrate(api, *both, restart=True)
    assert api.writes == [
        (
            "POST",
            "/nodes/pve1/qemu/110/migrate",
            {"target": "pve2", "online": "1", "with-local-disks": "1", "with-conntrack-state": "1"},
        ),
        ("POST", "/nodes/pve1/lxc/120/migrate", {"target": "pve2", "restart": "1"}),
    ]
    assert result["changes"] == moved
    assert result["diff"] == predicted["diff"]
    assert result["diff"]["after"] == {"VM 110 web": "pve2", "container 120 dns": "pve2"}
    assert api.call("GET", "/nodes/pve2/qemu/110/status/current")["status"] == "running"
    assert not migrate(api, *both)["changed"]


def test_all_obstacles_are_told_before_anything_moves(api: StandIn) -> None:
    api.call("POST", "/nodes/pve1/lxc/120/status/start")
    wanted = {110: "pve3", 111: "pve2", 120: "pve2", 121: "pve2", 999: "pve2"}
    result = migrate(api, *({"vmid": vmid, "node": node} for vmid, node in wanted.items()))
    assert (result["failed"], api.writes) == (True, [])
    assert sorted(result["problems"]) == [
        "guests[110].node: pve3 is offline",
        "guests[111]: hostpci0 of VM 111 gpu only exists on pve1. Remove it first",
        "guests[111]: ide2 has the local image local:iso/a.iso. Eject it, or put it on a shared storage",
        "guests[120]: container 120 dns is running, and containers cannot be migrated live. Allow it to be"
        " restarted on its new node",
        "guests[121].node: storage fast is not available on pve2. Set storage to copy the disks to another one",
        "guests[121]: mp0 is the directory /srv of pve1. Add shared: true to the mount point if the target has the same"
        " directory",
        "guests[999]: no guest `999`",
    ]


def test_running_vm_with_a_mapped_device_is_refused(api):
    api.write("mapping/usb.cfg", "stick\n\tmap id=1234:5678,node=pve1\n\tmap id=1234:5678,node=pve2\n")
    api.call("POST", "/nodes/pve1/qemu/110/status/start")
    api.write("nodes/pve1/qemu-server/110.conf", FILES["nodes/pve1/qemu-server/110.conf"] + "usb0: mapping=stick\n")
    assert "usb0 of VM 110 web cannot be migrated live" in migrate(api, {"vmid": 110, "node": "pve2"})["msg"]
    assert api.writes == []


def test_guest_of_ha_does_not_move_to_another_storage_than_the_wanted_one(api):
    api.write("ha/resources.cfg", "vm: 110\n\tstate started\n")
    result = migrate(api, {"vmid": 110, "node": "pve2", "storage": "local"})
    assert "the HA manager cannot change the storage of a guest" in result["msg"] and api.writes == []


def test_a_node_is_emptied(api: StandIn, monkeypatch: Any) -> None:
    """Also of what does not run. Guests that cannot go anywhere stop it before the first one moves."""
    refused = migrate(api, all_of="pve1")
    assert (refused["failed"], api.writes) == (True, [])
    assert {text.partition(":")[0] for text in refused["problems"]} == {
        "guests[111]",
        "guests[121]",
        "guests[121].node",
    }
    api.call("DELETE", "/nodes/pve1/qemu/111")
    api.write(
        "nodes/pve1/lxc/121.conf", "hostname: log\nrootfs: local:900/base-900-disk-0.raw/121/vm-121-disk-0.qcow2\n"
    )
    refused = migrate(api, all_of="pve1")
    problem = (
        "guests[121]: rootfs is a linked clone on the local storage local. Back it up, and restore it on another node"
    )
    assert refused["problems"] == [problem]
    api.call("DELETE", "/nodes/pve1/lxc/121")
    api.writes.clear()
    # new guests have no statistics for some seconds
    monkeypatch.setattr(guests, "summary", lambda _vmid, _kind, _values: {})
    assert migrate(api, all_of="pve1")["changed"]
    assert api.writes == [
        ("POST", "/nodes/pve1/qemu/110/migrate", {"target": "pve2"}),
        ("POST", "/nodes/pve1/lxc/120/migrate", {"target": "pve2"}),
    ]
    assert not migrate(api, all_of="pve1")["changed"]
    assert migrate(api, all_of="pve9")["msg"].startswith("all_of: no node `pve9`")
    assert migrate(api, all_of="pve3")["msg"] == "all_of: pve3 is offline."


def test_disks_can_change_their_storage(api: StandIn) -> None:
    api.write("nodes/pve1/qemu-server/110.conf", "name: web\nscsi0: fast:vm-110-disk-0,size=8G\n")
    assert migrate(api, {"vmid": 110, "node": "pve2", "storage": "tank"})["changed"]
    assert api.writes == [("POST", "/nodes/pve1/qemu/110/migrate", {"target": "pve2", "targetstorage": "tank"})]
    result = migrate(api, {"vmid": 120, "node": "pve2", "storage": "fast"})
    assert result["msg"] == "guests[120].storage: storage fast is not available on pve2. Nothing was changed."


def after(api: StandIn, monkeypatch: Any, path: str, happens: Callable[[], Any]) -> None:
    """Something that happens on the node after each call of a path."""
    answer = api.send

    def send(method: str, called: str, params: Any, timeout: float) -> Any:
        found = answer(method, called, params, timeout)
        if called == path:
            happens()
        return found

    monkeypatch.setattr(api, "send", send)


def play_rounds(api: StandIn, monkeypatch: Any) -> None:
    """Each wait of the module is a round of the HA manager."""

    def sleep(_seconds: float) -> None:
        for node in ("pve1", "pve2"):
            with monkeypatch.context() as there:
                there.setenv("PVE_STANDIN_NODE", node)
                manager.turn(node)

    for module in (move, settling):
        monkeypatch.setattr(module, "Deadline", functools.partial(Deadline, sleep=sleep))


def manage(api: StandIn, resources: str) -> None:
    api.write("ha/resources.cfg", resources)
    (api.root / "run").mkdir(exist_ok=True)
    (api.root / "run/pve-ha-crm.pid").write_text(str(os.getpid()))


def test_the_ha_manager_is_asked_and_waited_for(api: StandIn, monkeypatch: Any) -> None:
    manage(api, "vm: 110\n")
    guest = {"vmid": 110, "node": "pve2"}
    result = migrate(api, guest, timeout=0)
    assert result["msg"].startswith(
        "VM 110 web: waited 0 s for it to arrive on pve2; last seen: on pve1. The HA manager"
    )
    api.write("ha/crm_commands", "")
    play_rounds(api, monkeypatch)
    assert migrate(api, guest)["changed"]
    assert (api.pve / "nodes/pve2/qemu-server/110.conf").exists()


def test_the_ha_manager_moves_guests_together(api: StandIn, monkeypatch: Any) -> None:
    api.write("nodes/pve1/qemu-server/112.conf", "name: db\n")
    manage(api, "vm: 110\n\nvm: 112\n")
    api.write("ha/rules.cfg", "resource-affinity: shop\n\taffinity positive\n\tresources vm:110,vm:112\n")
    play_rounds(api, monkeypatch)
    result = migrate(api, {"vmid": 110, "node": "pve2"}, {"vmid": 112, "node": "pve2"})
    assert not result.get("failed"), result
    assert [path for _method, path, _params in api.writes] == ["/nodes/pve1/qemu/110/migrate"]


def test_a_guest_is_still_on_its_way_with_another(api: StandIn, monkeypatch: Any) -> None:
    api.write("nodes/pve1/qemu-server/112.conf", "name: db\n")
    manage(api, "vm: 110\n\nvm: 112\n")
    config = "/nodes/pve1/qemu/112/config"

    def end() -> None:
        api.call("PUT", config, delete="lock", skiplock=1)
        played.migrate("qemu", "pve1", "112", "pve2", False, True, None)

    begin = "/nodes/pve1/qemu/110/migrate"
    after(api, monkeypatch, begin, lambda: api.writes and api.call("PUT", config, lock="migrate"))
    after(api, monkeypatch, "/nodes/pve1/tasks", end)
    play_rounds(api, monkeypatch)
    result = migrate(api, {"vmid": 110, "node": "pve2"}, {"vmid": 112, "node": "pve2"})
    assert not result.get("failed"), result
    assert [path for _method, path, _params in api.writes] == [begin]


def test_an_earlier_migration_is_waited_for(api: StandIn, monkeypatch: Any) -> None:
    config = "/nodes/pve1/qemu/110/config"
    api.call("PUT", config, lock="migrate")
    after(api, monkeypatch, "/nodes/pve1/tasks", lambda: api.call("PUT", config, delete="lock", skiplock=1))
    assert migrate(api, {"vmid": 110, "node": "pve2"})["changed"]


def test_a_guest_with_another_lock_is_refused(api: StandIn) -> None:
    api.call("PUT", "/nodes/pve1/qemu/110/config", lock="backup")
    result = migrate(api, {"vmid": 110, "node": "pve2"})
    assert "guests[110]: VM 110 web is locked (backup). Wait until its task has ended." in result["msg"]


def test_template_stays_with_its_linked_clones(api):
    api.write("nodes/pve1/qemu-server/800.conf", "name: base\nscsi0: tank:base-800-disk-0,size=1G\ntemplate: 1\n")
    api.call("POST", "/nodes/pve1/qemu/800/clone", newid=801)
    result = migrate(api, {"vmid": 800, "node": "pve2"})
    assert "linked clones on pve1 use the volumes of VM 800 base: 801" in result["msg"]
    assert api.writes == []


def test_no_guest_moves_if_another_has_an_unknown_target(api):
    result = migrate(api, {"vmid": 120, "node": "pve2"}, {"vmid": 110, "node": "pve9"})
    assert "guests[110].node: no node `pve9`" in result["msg"]
    assert api.writes == []


def test_no_guest_moves_if_another_is_on_an_offline_node(api):
    api.write("nodes/pve3/qemu-server/130.conf", "name: far\n")
    result = migrate(api, {"vmid": 110, "node": "pve2"}, {"vmid": 130, "node": "pve2"})
    assert "is on the node pve3, which is offline" in result["msg"]
    assert api.writes == []


def test_vm_stays_if_proxmox_cannot_check_its_migration(api, monkeypatch):
    def fail():
        raise ApiError(500, "GET", "/nodes/pve1/qemu/110/migrate", "storage is not online")

    after(api, monkeypatch, "/nodes/pve1/qemu/110/migrate", fail)
    assert "guests[110]: storage is not online" in migrate(api, {"vmid": 110, "node": "pve2"})["msg"]
    assert api.writes == []


def test_vm_stays_if_the_target_lacks_the_storage_of_its_iso_image(api):
    api.write(
        "storage.cfg", FILES["storage.cfg"] + "\ndir: isos\n\tpath /srv\n\tcontent iso\n\tshared 1\n\tnodes pve1\n"
    )
    api.write("nodes/pve1/qemu-server/110.conf", "name: web\nide2: isos:iso/a.iso,media=cdrom\n")
    assert "storage isos is not available on pve2" in migrate(api, {"vmid": 110, "node": "pve2"})["msg"]
    assert api.writes == []


def test_empty_names_are_refused(api: StandIn) -> None:
    assert "all_of: no node" in migrate(api, all_of="")["msg"]
    assert "storage: no storage" in migrate(api, {"vmid": 110, "node": "pve2", "storage": ""})["msg"]
    assert api.writes == []


def test_plain_vmids_go_to_the_node_of_the_module(api: StandIn) -> None:
    def run(**arguments: Any) -> dict[str, Any]:
        return api.run(started(GuestMigrate), guests=[110, {"vmid": 120, "node": "pve1"}], **arguments)

    assert "missing required arguments: node" in run()["msg"]
    assert "mutually exclusive: node|all_of" in run(node="pve2", all_of="pve1")["msg"]
    assert api.writes == []
    assert [(one["vmid"], one["to"]) for one in run(node="pve2")["changes"]] == [(110, "pve2")]
    assert not run(node="pve2")["changed"]
