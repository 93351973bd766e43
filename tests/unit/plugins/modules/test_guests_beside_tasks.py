# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a backup, a restore or a move does to a guest is no drift."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.guest import RESTARTING_LOCKS
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_resources import run as run_batch
from pvestandin import configs

STORAGES = (
    "dir: local\n\tpath /var/lib/vz\n\tcontent images,rootdir,backup\n\n"
    "dir: nas\n\tpath /srv/nas\n\tcontent images\n\tshared 1\n"
)
FILE = "nodes/pve1/qemu-server/340.conf"
VM = "/nodes/pve1/qemu/340"


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch, STORAGES, ["pve1"])


@pytest.mark.parametrize(("line", "wanted"), [("template: 1\n", {"template": True}), ("", {"running": False})])
def test_vm_that_only_runs_for_its_backup_is_off(node, line, wanted):
    node.write(FILE, f"lock: backup\n{line}")
    assert node.call("GET", "/nodes/pve1/qemu")[0]["status"] == "running"
    assert node.call("GET", "/cluster/resources", type="vm")[0]["status"] == "prelaunch"
    assert node.apply(VirtualMachine, {"vmid": "340", **wanted}) == []
    assert node.result["warnings"] == []


def test_running_vm_runs_during_its_backup(node):
    node.apply(VirtualMachine, {"vmid": "340", "running": True})
    configs.set_lock("qemu", "pve1", "340", "backup")
    assert node.apply(VirtualMachine, {"vmid": "340", "running": True}) == []
    assert (node.result["before"][0]["running"], node.result["warnings"]) == (True, [])


@pytest.mark.parametrize("lock", RESTARTING_LOCKS)
def test_container_that_a_task_has_stopped_is_not_started(node, lock):
    node.write("nodes/pve1/lxc/341.conf", f"lock: {lock}\n")
    assert node.apply(Container, {"vmid": "341", "running": True}) == []
    assert node.result["warnings"] == [f"container 341 is not started, because it is locked ({lock})."]


@pytest.mark.parametrize(
    ("item", "write"),
    [
        ({"vmid": "340", "cores": 2}, (f"{VM}/config", {"cores": "2"})),
        ({"vmid": "342", "clone": 340}, (f"{VM}/clone", {"newid": "342"})),
    ],
)
def test_change_waits_for_the_end_of_a_backup(node, item, write):
    node.write(FILE, "lock: backup\ntemplate: 1\n")
    send, asked = node.send, []

    def with_a_backup(method, path, params, timeout):
        if params.get("typefilter") != "vzdump":
            return send(method, path, params, timeout)
        asked.append(path)
        if len(asked) == 3:
            configs.remove_lock("qemu", "pve1", "340", "backup")
        return [{"type": "vzdump", "id": ""}]

    node.send = with_a_backup
    assert (node.apply(VirtualMachine, item), len(asked)) == ([write], 3)


def test_lock_without_a_task_ends_the_run(node):
    node.write(FILE, "lock: backup\n")
    config = [{"vmid": "339"}, {"vmid": "340", "cores": 2}]
    assert "qm unlock 340" in node.module(VirtualMachine, config=config, check=True)["warnings"][-1]
    assert "qm unlock 340" in node.module(VirtualMachine, config=config)["msg"]
    assert node.writes == []


def test_start_in_the_ha_state_error_is_refused_at_once(node):
    node.write(FILE, "name: web\n")
    send = node.send

    def failed(method, path, params, timeout):
        answer = send(method, path, params, timeout)
        return [row | {"hastate": "error"} for row in answer] if path == "/cluster/resources" else answer

    node.send = failed
    result = node.module(VirtualMachine, config=[{"vmid": "340", "running": True}])
    assert "ha-manager set vm:340 --state disabled" in result["msg"] and node.writes == []


@pytest.mark.parametrize("size", ["9K", "528K", "8M"])
def test_sizes_of_tpm_and_efi_volumes_are_not_compared(node, size):
    node.write(
        FILE, f"efidisk0: nas:340/vm-340-disk-0.raw,size={size}\ntpmstate0: nas:340/vm-340-disk-1.raw,size={size}\n"
    )
    volume = {"storage": "nas", "size": "4M"}
    assert node.apply(VirtualMachine, {"vmid": "340", "efidisk": volume, "tpmstate": volume}) == []


def test_size_that_a_storage_has_rounded_up_is_no_shrinking(node):
    node.write(FILE, "scsi0: nas:340/vm-340-disk-0.raw,size=2252M\n")
    assert node.apply(VirtualMachine, {"vmid": "340", "disks": {"scsi0": {"size": "2250M"}}}) == []
    assert "cannot shrink" in node.refusal(VirtualMachine, {"vmid": "340", "disks": {"scsi0": {"size": "2248M"}}})


def test_move_to_a_shared_storage_names_the_original(node):
    node.write(FILE, "scsi0: local:340/vm-340-disk-0.raw,size=1G\n")
    node.apply(VirtualMachine, {"vmid": "340", "move_volumes": True, "disks": {"scsi0": {"storage": "nas"}}})
    assert "local:340/vm-340-disk-0.raw stays as an unused disk" in node.result["warnings"][0]


@pytest.mark.parametrize("removes", [False, True])
def test_check_mode_names_a_lock_that_fails_the_run(node, removes):
    node.write("nodes/pve1/lxc/341.conf", "hostname: proxy\nlock: snapshot-delete\n")
    arguments = {"config": [{"vmid": "341", "memory": 1024}]}
    arguments |= {"state": "deleted", "allow_remove": ["341 proxy"]} if removes else {}
    (warning,) = node.module(Container, check=True, **arguments)["warnings"]
    assert "locked (snapshot-delete)" in warning and "pct unlock 341" in warning
    assert node.module(Container, **arguments)["failed"]


def test_lock_is_no_warning_without_a_change(node):
    node.write("nodes/pve1/lxc/341.conf", "memory: 1024\nlock: snapshot-delete\n")
    assert node.module(Container, config=[{"vmid": "341", "memory": 1024}], check=True)["warnings"] == []


def let_ha_move(node, polls):
    """Container 341 is off in the state relocate, until it has been asked for its status so often."""
    node.write("nodes/pve1/lxc/341.conf", "hostname: web\n")
    node.write("nodes/pve1/lxc/342.conf", "hostname: db\n")
    send, asked = node.send, []

    def moving(method, path, params, timeout):
        answer = send(method, path, params, timeout)
        if path == "/cluster/resources":
            return [row | {"hastate": "relocate"} if row.get("vmid") == 341 else row for row in answer]
        if path.endswith("/341/status/current"):
            asked.append(path)
            if len(asked) < polls:
                return {"status": "stopped", "ha": {"managed": 1, "state": "relocate"}}
            return {"status": "running", "ha": {"managed": 1, "state": "started"}}
        return answer

    node.send = moving
    return asked


def compare_both(node, monkeypatch):
    config = {"container": {"config": [{"vmid": "341", "running": True}, {"vmid": "342", "cores": 2}]}}
    return run_batch(node, config, monkeypatch, check=True)


def test_comparison_sees_a_moving_guest_arrive(node, monkeypatch):
    let_ha_move(node, 3)
    result = compare_both(node, monkeypatch)
    assert (result["warnings"], [one["item"] for one in result["modules"]["container"]["changes"]]) == ([], ["342"])


def test_comparison_postpones_a_guest_that_keeps_moving(node, monkeypatch):
    asked = let_ha_move(node, 10**9)
    result = compare_both(node, monkeypatch)
    assert result["warnings"] == ["container 341 is postponed, because the HA manager is moving it."]
    assert [one["item"] for one in result["modules"]["container"]["changes"]] == ["342"]
    assert 1 < len(asked) <= 60


def test_comparison_postpones_a_guest_that_another_run_creates(node):
    node.write(FILE, "lock: clone\n")
    send, upid = node.send, "UPID:pve1:00000001:00000001:00000001:qmclone:800:root@pam:"

    def cloning(method, path, params, timeout):
        if path == "/nodes/pve1/tasks":
            return [{"upid": upid, "id": "800", "type": "qmclone"}]
        return {"status": "running"} if upid in path else send(method, path, params, timeout)

    node.send = cloning
    result = node.module(VirtualMachine, config=[{"vmid": "340", "cores": 2}], check=True)
    assert (result["changed"], result["warnings"]) == (
        False,
        ["VM 340 is postponed, because it is still being created."],
    )
