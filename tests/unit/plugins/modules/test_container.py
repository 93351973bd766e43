# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is special about containers. test_contract.py holds the module to what all of them promise."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import node_files
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.apply import update
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.slots import merged, read_size
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_guests import FILES, TEMPLATE
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn

CONFIG = "/nodes/pve1/lxc/120/config"
DNS = {
    "vmid": "120",
    "name": "dns",
    "ostemplate": TEMPLATE,
    "rootfs": {"storage": "tank", "size": "8G"},
    "mounts": {"mp0": {"mp": "/srv", "storage": "tank", "size": "10G"}},
    "networks": {"net0": {"name": "eth0", "bridge": "vmbr0", "ip": "dhcp"}},
}


@pytest.fixture
def api(tmp_path: Path, monkeypatch: Any) -> StandIn:
    found = StandIn(tmp_path / "node", monkeypatch, "9.2")
    for name, text in FILES.items():
        found.write(name, text)
    return found


def run(api: StandIn, *config: dict[str, Any], **arguments: Any) -> dict[str, Any]:
    result = api.module(Container, config=list(config), **arguments)
    assert not result["failed"], result["msg"]
    return result


def refused(api: StandIn, *config: dict[str, Any], **arguments: Any) -> str:
    result = api.module(Container, config=list(config), **arguments)
    assert (result["failed"], api.writes) == (True, [])
    return str(result["msg"])


def calls(api: StandIn) -> list[tuple[str, str, dict[str, Any]]]:
    return [(method, path, {k: v for k, v in given.items() if k != "digest"}) for method, path, given in api.writes]


def test_the_calls_that_create_and_start_one(api: StandIn) -> None:
    run(api, {**DNS, "running": True})
    assert calls(api) == [
        (
            "POST",
            "/nodes/pve1/lxc",
            {
                "vmid": "120",
                "hostname": "dns",
                "ostemplate": TEMPLATE,
                "unprivileged": "1",
                "rootfs": "tank:8",
                "mp0": "tank:10,backup=1,mp=/srv",
                "net0": "bridge=vmbr0,ip=dhcp,name=eth0",
            },
        ),
        ("POST", "/nodes/pve1/lxc/120/status/start", {}),
    ]
    assert not run(api, {**DNS, "running": True})["changed"]


@pytest.mark.parametrize("release", ["8.4", "9.2"])
def test_a_new_one_is_unprivileged(tmp_path: Path, monkeypatch: Any, release: str) -> None:
    api = StandIn(tmp_path / "node", monkeypatch, release)
    for name, text in FILES.items():
        api.write(name, text)
    run(api, DNS)
    assert "unprivileged: 1\n" in api.read("nodes/pve1/lxc/120.conf")
    run(api, {**DNS, "vmid": "121", "unprivileged": False})
    assert "unprivileged" not in api.read("nodes/pve1/lxc/121.conf")


def test_volumes_grow_and_never_shrink(api: StandIn) -> None:
    run(api, DNS)
    run(api, {"vmid": "120", "rootfs": {"size": "9G"}, "mounts": {"mp0": {"size": "20G"}}})
    resize = "/nodes/pve1/lxc/120/resize"
    assert calls(api) == [
        ("PUT", resize, {"disk": "rootfs", "size": "9G"}),
        ("PUT", resize, {"disk": "mp0", "size": "20G"}),
    ]
    message = refused(api, {"vmid": "120", "mounts": {"mp0": {"size": "5G"}}})
    assert (
        message
        == "config[120].mounts.mp0.size: cannot shrink from 20G to 5G. Set it to 20G or more. Nothing was changed."
    )


def test_only_what_is_written_is_managed(api: StandIn) -> None:
    """Not even a key of the same interface, and not the storage, which only counts at creation."""
    run(api, DNS)
    before = api.read("nodes/pve1/lxc/120.conf")
    (address,) = [part for part in before.replace("\n", ",").split(",") if part.startswith("hwaddr=")]
    api.call("PUT", CONFIG, cores=3, net1="name=eth1,bridge=vmbr1")
    change = {
        "vmid": "120",
        "networks": {"net0": {"tag": 30, "ip": None}},
        "rootfs": {"storage": "local", "size": "8G"},
    }
    run(api, change)
    assert calls(api) == [("PUT", CONFIG, {"net0": f"bridge=vmbr0,{address},name=eth0,tag=30"})]
    assert "cores: 3" in api.read("nodes/pve1/lxc/120.conf")
    assert not run(api, change)["changed"]


def test_a_guest_away_from_home_keeps_the_tag_that_says_so(api: StandIn) -> None:
    run(api, {**DNS, "tags": ["infra"]})
    api.call("PUT", CONFIG, tags="back-to-pve2;infra")
    assert not run(api, {"vmid": "120", "tags": ["infra"]})["changed"]
    run(api, {"vmid": "120", "tags": ["dns"]})
    assert calls(api) == [("PUT", CONFIG, {"tags": "back-to-pve2;dns"})]


def test_a_mount_point_that_is_taken_away_keeps_its_volume(api: StandIn) -> None:
    run(api, DNS)
    run(api, {"vmid": "120", "mounts": {"mp0": None, "mp1": {"mp": "/data", "source": "/srv/data", "ro": True}}})
    assert calls(api) == [("PUT", CONFIG, {"mp1": "/srv/data,mp=/data,ro=1", "delete": "mp0"})]
    assert "unused0: tank:subvol-120-disk-1\n" in api.read("nodes/pve1/lxc/120.conf")


def test_what_waits_for_a_restart_is_told_and_counts_as_set(api: StandIn) -> None:
    run(api, {**DNS, "running": True})
    change = {"vmid": "120", "features": {"nesting": True}, "memory": 1024}
    result = run(api, change)
    assert result["pending"] == {"120": ["features"]}
    assert "container 120: features will only take effect after a restart." in result["warnings"]
    result = run(api, change)
    assert (result["changed"], result["pending"]) == (False, {"120": ["features"]})
    result = run(api, {"vmid": "120", "timezone": "host", "restart": True})
    assert calls(api)[-1] == ("POST", "/nodes/pve1/lxc/120/status/reboot", {})
    assert "pending" not in result
    assert "[pve:pending]" not in api.read("nodes/pve1/lxc/120.conf")


def test_removal_takes_the_number_and_the_name(api: StandIn) -> None:
    run(api, {**DNS, "protection": True, "running": True})
    message = refused(api, {"vmid": "120"}, state="deleted", allow_remove=["120 dns"])
    assert (
        message == "config[120]: cannot be removed: it is protected. Set protection: false first. Nothing was changed."
    )
    run(api, {"vmid": "120", "protection": False})
    message = refused(api, {"vmid": "120"}, state="deleted", allow_remove=["120"])
    assert "its data would be lost. To remove it, set allow_remove: ['120 dns']" in message
    run(api, {"vmid": "120"}, state="deleted", allow_remove=["120 dns"])
    assert calls(api) == [
        ("POST", "/nodes/pve1/lxc/120/status/shutdown", {"forceStop": "1", "timeout": "60"}),
        ("DELETE", "/nodes/pve1/lxc/120", {"purge": "1"}),
    ]


def test_devices_without_any_setting_stay_as_they_are(api: StandIn) -> None:
    run(api, DNS)
    empty = {"rootfs": {"size": None}, "mounts": {}, "networks": {"net0": {}}}
    assert not run(api, {"vmid": "120", **empty})["changed"]


def test_another_name_is_another_container(api: StandIn) -> None:
    run(api, DNS)
    web = {**DNS, "name": "web"}
    message = refused(api, web)
    assert "config[120].vmid: already used by the container dns on pve1. To rename that container, set" in message
    run(api, {**web, "rename": True})
    assert calls(api) == [("PUT", CONFIG, {"hostname": "web"})]


def test_what_stands_against_a_new_one_is_told_before_anything_is_made(api: StandIn) -> None:
    api.write("nodes/pve1/qemu-server/121.conf", "name: web\n")
    template = TEMPLATE.replace("13.1", "13.0")
    wrong = {**DNS, "ostemplate": template, "rootfs": {"storage": "tnak", "size": "8G"}}
    message = refused(api, wrong, {**DNS, "vmid": "121"})
    for text in (
        f"config[120].ostemplate: no volume `{template}` (did you mean `{TEMPLATE}`?) on pve1",
        "config[120].rootfs.storage: no storage `tnak` (did you mean `tank`?)",
        "config[121].vmid: already used by the VM web on pve1",
    ):
        assert text in message


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        ({"rootfs": {"size": "8G"}}, "rootfs.storage: required for a new volume"),
        ({"rootfs": {"storage": "tank", "size": "8"}}, "rootfs.size: expected a size such as 8G, found '8'"),
        ({"rootfs": {"volume": "tank:subvol-7-disk-0"}}, "rootfs.volume: existing volumes cannot be attached"),
        ({"mounts": {"mp0": {"source": "/srv"}}}, "mounts.mp0.mp: required"),
        ({"mounts": {"mp0": {"source": "/srv", "mp": "/x", "size": "1G"}}}, "mp0.size: cannot be combined with source"),
        ({"networks": {"net0": {"bridge": "vmbr0"}}}, "networks.net0.name: required"),
        ({"networks": {"eth0": {"name": "eth0"}}}, "networks: no slot `eth0`; expected netN"),
        ({"networks": {"net0": {"name": "eth0", "vlan": 3}}}, "networks.net0: unknown key `vlan`"),
        ({"networks": {"net0": {"name": "eth0", "tag": 5000}}}, "networks.net0.tag: expected 1 to 4094, found 5000"),
    ],
)
def test_wrong_devices_are_named(api: StandIn, change: dict[str, Any], problem: str) -> None:
    assert problem in refused(api, {**DNS, **change})


def test_sizes_and_slots() -> None:
    assert [read_size(one) for one in ("8G", "8GiB", "1024M", "0.5G", "1536M", "0T")] == [
        "8G",
        "8G",
        "1G",
        "512M",
        "1536M",
        "0G",
    ]
    assert merged({"a": {"x": None, "y": 2}, "b": None}, {"a": {"x": 1}, "b": {"z": 1}, "c": {"z": 1}}) == {
        "a": {"y": 2},
        "c": {"z": 1},
    }


def test_a_node_that_is_offline_is_named_at_once(api: StandIn) -> None:
    members = {
        "nodename": "pve1",
        "version": 3,
        "cluster": {"name": "rack", "version": 3, "nodes": 2, "quorate": 1},
        "nodelist": {"pve1": {"id": 1, "online": 1}, "pve2": {"id": 2, "online": 0}},
    }
    api.write(".members", json.dumps(members))
    api.write("nodes/pve2/lxc/122.conf", "rootfs: tank:subvol-122-disk-0,size=8G\n")
    api.write("nodes/pve2/lxc/123.conf", "rootfs: tank:subvol-123-disk-0,size=8G\n")
    message = refused(api, {"vmid": "122", "memory": 1024}, {"vmid": "123"})
    both = "container 122 is on the node pve2, which is offline; container 123 is on the node pve2, which is offline."
    assert message.startswith(f"{both} Nothing was changed.")
    run(api, DNS)


def test_the_memory_of_a_node_is_only_promised_as_far_as_allowed(api: StandIn) -> None:
    run(api, {**DNS, "memory": 512, "overcommit": 100})
    message = refused(api, {**DNS, "vmid": "121", "memory": 2**20, "overcommit": 150})
    assert re.search(
        r"config\[121\]\.overcommit: \d+ % of the memory of pve1 would be allocated to guests, 150 % are", message
    )


def test_a_template_and_its_clones(api: StandIn) -> None:
    golden = {**DNS, "vmid": "900", "hostname": "golden", "mounts": {}, "template": True}
    del golden["name"]
    run(api, {"vmid": "121", "clone": 900}, golden)
    template, clone = (
        ("POST", "/nodes/pve1/lxc/900/template", {}),
        ("POST", "/nodes/pve1/lxc/900/clone", {"newid": "121"}),
    )
    assert calls(api)[1:] == [template, clone]
    assert not run(api, golden)["changed"]
    message = refused(api, {"vmid": "900", "template": False})
    assert "config[900].template: a template cannot be converted back. Clone it." in message

    clone = {
        "vmid": "122",
        "hostname": "web",
        "clone": 900,
        "memory": 1024,
        "networks": {"net0": {"ip": "192.0.2.9/24"}},
        "storage": "local",
        "rootfs": {"size": "20G"},
        "running": True,
    }
    run(api, clone)
    (address,) = re.findall("hwaddr=([^,]+)", api.read("nodes/pve1/lxc/122.conf"))
    assert calls(api) == [
        ("POST", "/nodes/pve1/lxc/900/clone", {"newid": "122", "hostname": "web"}),
        ("PUT", "/nodes/pve1/lxc/122/resize", {"disk": "rootfs", "size": "20G"}),
        (
            "PUT",
            "/nodes/pve1/lxc/122/config",
            {"memory": "1024", "net0": f"bridge=vmbr0,hwaddr={address},ip=192.0.2.9/24,name=eth0"},
        ),
        ("POST", "/nodes/pve1/lxc/122/status/start", {}),
    ]
    assert not run(api, clone)["changed"]
    run(api, {**clone, "vmid": "123", "full": True, "running": False})
    assert calls(api)[0] == (
        "POST",
        "/nodes/pve1/lxc/900/clone",
        {"newid": "123", "hostname": "web", "full": "1", "storage": "local"},
    )
    # that of a normal container is always a full one
    run(api, {**clone, "vmid": "124", "clone": 123, "running": False})
    assert calls(api)[0][2] == {"newid": "124", "hostname": "web", "storage": "local"}
    run(api, {"vmid": "125", "clone": 900, "rootfs": {}, "mounts": {}})
    assert calls(api) == [("POST", "/nodes/pve1/lxc/900/clone", {"newid": "125"})]


def test_no_size_is_the_one_that_a_volume_has(api: StandIn) -> None:
    run(api, DNS)
    assert not run(api, {"vmid": "120", "mounts": {"mp0": {"mp": "/srv", "size": None}}})["changed"]


def test_the_list_of_guests_tells_late_what_is_a_template(api: StandIn, monkeypatch: Any) -> None:
    def send(method: str, path: str, *given: Any) -> Any:
        answer = real_send(method, path, *given)
        return [{**row, "template": 0} for row in answer] if path == "/cluster/resources" else answer

    real_send = api.send
    monkeypatch.setattr(api, "send", send)
    golden = {**DNS, "vmid": "900", "hostname": "golden", "mounts": {}, "template": True}
    del golden["name"]
    run(api, golden, {"vmid": "121", "clone": 900, "storage": "tank"})
    assert ("POST", "/nodes/pve1/lxc/900/clone", {"newid": "121"}) in calls(api)


def test_a_directory_has_no_linked_clones_of_containers(api: StandIn) -> None:
    api.write("storage.cfg", FILES["storage.cfg"] + "dir: srv\n\tpath /srv\n\tcontent images,rootdir\n\n")
    golden = {**DNS, "vmid": "900", "hostname": "golden", "mounts": {}, "template": True}
    del golden["name"]
    run(api, {**golden, "rootfs": {"storage": "srv", "size": "8G"}})
    result = api.module(Container, config=[{"vmid": "121", "clone": 900, "full": False}], check=True)
    assert "Set full: true." in result["msg"]
    run(api, {"vmid": "121", "clone": 900})
    assert ("POST", "/nodes/pve1/lxc/900/clone", {"newid": "121", "full": "1"}) in calls(api)


def test_a_running_container_is_not_converted(api: StandIn) -> None:
    run(api, {**DNS, "running": True})
    assert "config[120].template: the guest is running. Set running: false." in refused(
        api, {"vmid": "120", "template": True}
    )
    run(api, {"vmid": "120", "template": True, "running": False})
    assert [path.rpartition("/")[2] for _method, path, _given in calls(api)] == ["shutdown", "template"]


def test_a_template_that_the_storage_refuses_is_an_error(api: StandIn) -> None:
    """Proxmox answers before it has looked at the storage."""
    run(api, DNS)
    refusal = "Template feature is not available for 'tank:vm-120-disk-0'"
    fault = {"match": "vztemplate", "action": "task-fail", "message": refusal}
    api.write("../../run/pve-standin/faults.json", json.dumps([fault]))
    result = api.module(Container, config=[{"vmid": "120", "template": True}])
    assert result["failed"]
    assert refusal in result["msg"]


def test_guests_of_another_task_are_kept(api: StandIn) -> None:
    run(api, DNS, {**DNS, "vmid": "121"})
    assert not run(api, DNS, state="overridden", keep=["121"])["changed"]
    assert "its data would be lost" in refused(api, DNS, state="overridden")


def test_a_run_whose_ansible_is_gone_leaves_the_rest_to_the_next_one(api: StandIn, monkeypatch: Any) -> None:
    answers = [False, True]
    monkeypatch.setattr(reader, "abandoned", lambda: answers.pop(0))
    two = [DNS, {**DNS, "vmid": "121"}]
    assert "Ansible is no longer connected" in api.module(Container, config=two)["msg"]
    assert [given["vmid"] for _method, _path, given in calls(api)] == ["120"]


@pytest.mark.parametrize("zero", [0, "0", 0.0, "0G"])
def test_size_zero_needs_no_unit(api: StandIn, zero: Any) -> None:
    api.module(Container, config=[{**DNS, "rootfs": {"storage": "tank", "size": zero}}])
    assert calls(api)[0][2]["rootfs"] == "tank:0"


@pytest.mark.parametrize("change", [{"timezone": "host"}, {"running": False}, {"lxc": ["lxc.cap.drop: sys_time"]}])
def test_no_further_step_of_an_update_without_a_controller(api, change, lose_controller_after):
    run(api, {**DNS, "running": True})
    lose_controller_after(update, "_write_settings")
    assert "no longer connected" in api.module(Container, config=[{"vmid": "120", "restart": True, **change}])["msg"]
    assert not [path for _method, path, _given in calls(api) if "/status/" in path]
    assert "sys_time" not in api.read("nodes/pve1/lxc/120.conf")


def test_no_line_is_written_while_a_task_has_locked_the_container(api, monkeypatch):
    def lock_afterwards(*arguments, **options):
        answer = write_settings(*arguments, **options)
        api.write("nodes/pve1/lxc/120.conf", "lock: snapshot\n" + api.read("nodes/pve1/lxc/120.conf"))
        return answer

    run(api, DNS)
    write_settings = update._write_settings
    monkeypatch.setattr(node_files, "Machine", lambda: Machine(api.root))
    monkeypatch.setattr(update, "_write_settings", lock_afterwards)
    result = api.module(Container, config=[{"vmid": "120", "lxc": ["lxc.cap.drop: sys_time"]}])
    assert "the container is locked (snapshot)" in result["msg"]
    assert "sys_time" not in api.read("nodes/pve1/lxc/120.conf")


def test_remote_run_writes_no_line(api):
    run(api, DNS)
    remote = {"api_host": "pve.example.org", "api_token_id": "root@pam!x", "api_token_secret": "unused"}
    item = {"vmid": "120", "memory": 256, "lxc": ["lxc.cap.drop: sys_time"]}
    assert "lxc: the API has no access to this file" in refused(api, item, **remote)


def test_remote_run_touches_no_file_of_its_own_machine(api, monkeypatch):
    """That may be a node of another cluster."""
    monkeypatch.setattr(node_files, "Machine", lambda: Machine(api.root))
    connection = Api(FakeClient(api))
    connection.host = "pve.example.org"
    with pytest.raises(InputError, match="the API has no access to this file"):
        node_files.NodeFiles(connection).write("pve1", "/var/lib/vz/user.yml", "text", executable=False)
    assert not (api.root / "var/lib/vz/user.yml").exists()


def test_line_with_an_environment_variable_is_refused_without_its_value(api):
    message = refused(api, {**DNS, "lxc": ["lxc.environment: TOKEN=hunter2"]})
    assert "lxc.environment would show its value in logs" in message
    assert "hunter2" not in message


def test_container_with_snapshots_does_not_become_a_template(api):
    run(api, DNS)
    api.call("POST", "/nodes/pve1/lxc/120/snapshot", snapname="monday")
    assert "template: the guest has snapshots (monday)" in refused(api, {"vmid": "120", "template": True})
