# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a backup, a restore or a move does to a guest is no drift."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import guest_locks
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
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


@pytest.mark.parametrize("lock", guest_locks.RESTARTING)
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
    assert "qm unlock 340" in node.module(VirtualMachine, config=[{"vmid": "340", "cores": 2}])["msg"]
    assert node.writes == []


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
