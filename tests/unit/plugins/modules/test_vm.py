# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is special about virtual machines. test_contract.py holds the module to what all of them promise."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_guests import FILES, ISO
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from pvestandin import guests

CONFIG = "/nodes/pve1/qemu/110/config"
IMAGE = "local:import/debian-13.qcow2"
KEY = "ssh-ed25519 AAAA+/= admin"
# As Proxmox VE 9.2 writes it
RECORDED = """\
agent: enabled=1,fstrim_cloned_disks=1
boot: order=scsi0;net0
cipassword: $5$x
cores: 1
cpu: x86-64-v2-AES
ide2: tank:vm-110-cloudinit,media=cdrom,size=4M
ipconfig0: ip=192.0.2.10/24,gw=192.0.2.1
memory: 512
meta: creation-qemu=10.0.13,ctime=1797490047
name: web
net0: virtio=BC:24:11:FF:3F:CE,bridge=vmbr0,firewall=1,mtu=1400,rate=10,tag=20
ostype: l26
sata0: local:iso/small.iso,media=cdrom,size=2M
scsi0: tank:vm-110-disk-0,backup=1,cache=writeback,discard=on,iothread=1,size=2G,ssd=1,bps_rd_length=7
scsihw: virtio-scsi-single
smbios1: uuid=11111111-2222-3333-4444-555555555555
sshkeys: ssh-ed25519%20AAAA%2B%2F%3D%20admin
tags: b;a
vmgenid: 842e8961-d19a-4365-8391-0cda3f5b8249
"""


@pytest.fixture
def api(tmp_path: Path, monkeypatch: Any) -> StandIn:
    found = StandIn(tmp_path / "node", monkeypatch, "9.2")
    for name, text in {**FILES, f"../../var/lib/vz/import/{IMAGE.rpartition('/')[2]}": ""}.items():
        found.write(name, text)
    return found


def run(api: StandIn, *config: dict[str, Any], **arguments: Any) -> dict[str, Any]:
    result = api.module(VirtualMachine, config=list(config), **arguments)
    assert not result["failed"], result["msg"]
    return result


def refused(api: StandIn, *config: dict[str, Any], **arguments: Any) -> str:
    result = api.module(VirtualMachine, config=list(config), **arguments)
    assert (result["failed"], api.writes) == (True, [])
    return str(result["msg"])


def calls(api: StandIn) -> list[tuple[str, str, dict[str, Any]]]:
    return [(method, path, {k: v for k, v in given.items() if k != "digest"}) for method, path, given in api.writes]


def test_a_cloud_image_becomes_a_machine(api: StandIn) -> None:
    web = {
        "vmid": "110",
        "name": "web",
        "disks": {
            "scsi0": {"storage": "tank", "size": "20G", "import_from": IMAGE, "discard": True},
            "ide2": {"storage": "tank", "media": "cloudinit"},
        },
        "networks": {"net0": {"bridge": "vmbr0"}},
        "ipconfig": {"ipconfig0": {"ip": "dhcp"}},
        "sshkeys": [KEY],
        "running": True,
    }
    run(api, web)
    created, grown, started = calls(api)
    assert created == (
        "POST",
        "/nodes/pve1/qemu",
        {
            "vmid": "110",
            "name": "web",
            "scsi0": f"tank:0,import-from={IMAGE},discard=on",
            "ide2": "tank:cloudinit",
            "net0": "bridge=vmbr0,model=virtio",
            "ipconfig0": "ip=dhcp",
            "sshkeys": "ssh-ed25519%20AAAA%2B%2F%3D%20admin",
            "ostype": "l26",
            "scsihw": "virtio-scsi-single",
            "cpu": "x86-64-v2-AES",
        },
    )
    assert started == ("POST", "/nodes/pve1/qemu/110/status/start", {})
    assert grown == ("PUT", "/nodes/pve1/qemu/110/resize", {"disk": "scsi0", "size": "20G"})
    assert not run(api, web)["changed"]


def test_a_disk_has_a_size_by_default(api: StandIn) -> None:
    run(api, {"vmid": "110", "disks": {"scsi0": {"storage": "tank"}}})
    assert calls(api)[0][2]["scsi0"] == "tank:32"
    assert not run(api, {"vmid": "110", "disks": {"scsi0": {"storage": "other"}}})["changed"]


def test_a_second_network_interface_has_a_model_too(api: StandIn) -> None:
    run(api, {"vmid": "110", "networks": {"net0": {"bridge": "vmbr0"}}})
    run(api, {"vmid": "110", "networks": {"net1": {"bridge": "vmbr0"}}})
    assert calls(api) == [("POST", "/nodes/pve1/qemu/110/config", {"net1": "bridge=vmbr0,model=virtio"})]


def test_what_proxmox_wrote_is_read_and_kept(api: StandIn) -> None:
    api.write("nodes/pve1/qemu-server/110.conf", RECORDED)
    (found,) = run(api, {"vmid": "110"}, state="gathered")["gathered"]
    assert found["disks"]["ide2"] == {"media": "cloudinit", "storage": "tank"}
    assert found["disks"]["sata0"] == {"file": "local:iso/small.iso", "media": "cdrom"}
    assert (found["boot"], found["sshkeys"]) == (["scsi0", "net0"], [KEY])
    assert "cipassword" not in found
    assert not run(api, found)["changed"]
    run(api, {"vmid": "110", "disks": {"scsi0": {"cache": None}}, "networks": {"net0": {"tag": 30}}})
    assert calls(api) == [
        (
            "POST",
            CONFIG,
            {
                # also a key that this collection does not know
                "scsi0": "tank:vm-110-disk-0,backup=1,discard=on,iothread=1,ssd=1,size=2G,bps_rd_length=7",
                "net0": "bridge=vmbr0,firewall=1,macaddr=BC:24:11:FF:3F:CE,model=virtio,mtu=1400,rate=10,tag=30",
            },
        )
    ]


def test_a_disk_of_another_hypervisor_is_copied_from_a_file(api: StandIn) -> None:
    """Proxmox recognizes VHDX by itself, but only with a path: no storage lists such files."""
    erp = {"vmid": "113", "name": "erp", "disks": {"sata0": {"storage": "tank", "import_from": "/mnt/old/erp.vhdx"}}}
    run(api, erp)
    assert calls(api)[0][2]["sata0"] == "tank:0,import-from=/mnt/old/erp.vhdx"
    assert not run(api, erp)["changed"]


def test_a_clone_gets_its_own_settings(api: StandIn) -> None:
    """Among them those that Proxmox's clone ignores: cloud-init, CPU and the size of the disk."""
    api.write("nodes/pve1/qemu-server/900.conf", RECORDED.replace("-110-", "-900-") + "template: 1\n")
    build = {
        "vmid": "112",
        "name": "build",
        "clone": 900,
        "cores": 8,
        "ipconfig": {"ipconfig0": {"ip": "192.0.2.12/24"}},
        "disks": {"scsi0": {"size": "100G"}},
        "running": True,
    }
    run(api, build)
    assert calls(api) == [
        ("POST", "/nodes/pve1/qemu/900/clone", {"newid": "112", "name": "build"}),
        ("PUT", "/nodes/pve1/qemu/112/resize", {"disk": "scsi0", "size": "100G"}),
        ("POST", "/nodes/pve1/qemu/112/config", {"cores": "8", "ipconfig0": "gw=192.0.2.1,ip=192.0.2.12/24"}),
        ("POST", "/nodes/pve1/qemu/112/status/start", {}),
    ]
    assert not run(api, build)["changed"]
    run(api, {"vmid": "114", "clone": 900, "disks": {}, "networks": {"net0": None}})
    kept = api.read("nodes/pve1/qemu-server/114.conf")
    assert "scsi0: " in kept and "net0: " not in kept
    assert "config[113].clone: no VM `901`" in refused(api, {"vmid": "113", "clone": 901})


def test_windows_keeps_the_version_of_its_machine_type(api: StandIn) -> None:
    """Proxmox chooses one when it creates the VM, and Windows does not take another one well."""
    win = {"vmid": "111", "ostype": "win11", "machine": "q35"}
    assert run(api, win)["warnings"] == []
    assert "machine: pc-q35-10.0+pve1\n" in api.read("nodes/pve1/qemu-server/111.conf")
    assert not run(api, win)["changed"]
    run(api, {**win, "machine": "pc"})
    assert calls(api) == [("POST", "/nodes/pve1/qemu/111/config", {"machine": "pc"})]


@pytest.mark.parametrize(("style", "stored"), [("shape=full", "db;prod"), ("case-sensitive=1", "DB;Prod")])
def test_tags_have_the_case_of_the_datacenter(api: StandIn, style: str, stored: str) -> None:
    api.write("datacenter.cfg", f"tag-style: {style}\n")
    tagged = {"vmid": "110", "tags": ["Prod", "DB"]}
    assert run(api, tagged)["warnings"] == []
    assert f"tags: {stored}\n" in api.read("nodes/pve1/qemu-server/110.conf")
    assert not run(api, tagged)["changed"]


def test_a_disk_that_grows_and_changes_while_the_machine_runs(api: StandIn) -> None:
    """The change is pending with the size that the disk has then."""
    run(api, {"vmid": "110", "disks": {"scsi0": {"storage": "tank", "size": "8G"}}, "running": True})
    larger = {"vmid": "110", "disks": {"scsi0": {"size": "20G", "discard": True}}}
    run(api, larger)
    assert calls(api) == [
        ("PUT", "/nodes/pve1/qemu/110/resize", {"disk": "scsi0", "size": "20G"}),
        ("POST", CONFIG, {"scsi0": "tank:vm-110-disk-0,discard=on,size=20G"}),
    ]
    assert not run(api, larger)["changed"]


def test_a_further_disk_from_an_image_has_its_size_at_once(api: StandIn) -> None:
    run(api, {"vmid": "110", "disks": {"scsi0": {"storage": "tank"}}})
    further = {"vmid": "110", "disks": {"scsi1": {"storage": "tank", "size": "20G", "import_from": IMAGE}}}
    assert run(api, further)["warnings"] == []
    assert calls(api) == [
        ("POST", CONFIG, {"scsi1": f"tank:0,import-from={IMAGE}"}),
        ("PUT", "/nodes/pve1/qemu/110/resize", {"disk": "scsi1", "size": "20G"}),
    ]
    assert not run(api, further)["changed"]


def test_the_boot_order_stays_when_media_change(api: StandIn) -> None:
    """Proxmox adds each CD drive that it is told of to the order."""
    server = {"vmid": "110", "boot": ["scsi0"], "disks": {"scsi0": {"storage": "tank"}}}
    run(api, server)
    server["disks"] = {"ide2": {"media": "cdrom", "file": "none"}}
    run(api, server)
    assert calls(api) == [("POST", CONFIG, {"ide2": "none,media=cdrom"}), ("POST", CONFIG, {"boot": "order=scsi0"})]
    assert not run(api, server)["changed"]


def test_sizes_are_exact(api: StandIn) -> None:
    run(api, {"vmid": "110", "disks": {"scsi0": {"storage": "tank", "size": "10000M"}}})
    assert calls(api)[0][2]["scsi0"] == "tank:9.765625"


def test_a_disk_whose_size_is_no_whole_number_of_kibibytes(api: StandIn) -> None:
    api.write("nodes/pve1/qemu-server/110.conf", "scsi0: tank:vm-110-disk-0,size=8004304384\n")
    run(api, {"vmid": "110", "disks": {"scsi0": {"size": "20G"}}})
    assert calls(api) == [("PUT", "/nodes/pve1/qemu/110/resize", {"disk": "scsi0", "size": "20G"})]


def test_a_weight_above_what_proxmox_stores(api: StandIn) -> None:
    api.write("nodes/pve1/qemu-server/110.conf", "cpuunits: 10000\n")
    assert not run(api, {"vmid": "110", "cpuunits": 50000})["changed"]


def test_linked_clones_are_removed_before_their_template(api: StandIn) -> None:
    """A volume of a linked clone begins with the name of the template's."""
    scsi0 = "scsi0: tank:base-900-disk-0"
    api.write("nodes/pve1/qemu-server/900.conf", f"{scsi0},size=1G\ntemplate: 1\n")
    api.write("nodes/pve1/qemu-server/950.conf", f"{scsi0}/vm-950-disk-0,size=1G\n")
    run(api, {"vmid": "900"}, {"vmid": "950"}, state="deleted", allow_remove=["900", "950"])
    assert [path for _method, path, _given in api.writes] == ["/nodes/pve1/qemu/950", "/nodes/pve1/qemu/900"]


def test_an_interrupted_clone_is_completed(api: StandIn) -> None:
    api.write("nodes/pve1/qemu-server/900.conf", RECORDED.replace("-110-", "-900-") + "template: 1\n")
    api.call("POST", "/nodes/pve1/qemu/900/clone", newid=112, name="build")
    run(api, {"vmid": "112", "name": "build", "clone": 900, "cores": 8})
    assert calls(api) == [("POST", "/nodes/pve1/qemu/112/config", {"cores": "8"})]


def test_a_clone_that_an_interrupted_run_has_started_is_awaited(api: StandIn, monkeypatch: Any) -> None:
    """Its task has the VMID of the source."""
    file, task = "nodes/pve1/qemu-server/112.conf", "UPID:pve1:00000001:00000001:00000001:qmclone:900:root@pam:"
    api.write(file, "lock: clone\n")
    send = api.send

    def answer(method: str, path: str, params: Any, timeout: float) -> Any:
        if path == "/nodes/pve1/tasks":
            known = params.get("vmid", "900") == "900"
            return [{"upid": task, "type": "qmclone", "id": "900", "status": "RUNNING"}] if known else []
        if path == f"/nodes/pve1/tasks/{task}/status":
            api.write(file, "name: build\n")
            return {"status": "stopped", "exitstatus": "OK"}
        return send(method, path, params, timeout)

    monkeypatch.setattr(api, "send", answer)
    run(api, {"vmid": "112", "name": "build", "clone": 900, "cores": 8})
    assert calls(api) == [("POST", "/nodes/pve1/qemu/112/config", {"cores": "8"})]


def test_a_restart_ends_when_the_machine_runs_again(api: StandIn, monkeypatch: Any) -> None:
    """Proxmox's task ends when it is off."""
    run(api, {"vmid": "110", "memory": 512, "running": True})
    send, status = api.send, f"{CONFIG.removesuffix('/config')}/status"

    def answer(method: str, path: str, params: Any, timeout: float) -> Any:
        found = send(method, path, params, timeout)
        if path in (f"{status}/reboot", f"{status}/current"):
            guests.switch("110", path != f"{status}/reboot")
        return found

    monkeypatch.setattr(api, "send", answer)
    assert run(api, {"vmid": "110", "memory": 1024, "running": True, "restart": True})["warnings"] == []


def test_a_running_machine_is_shut_down_before_it_is_removed(api: StandIn) -> None:
    run(api, {"vmid": "110", "name": "web", "running": True})
    run(api, {"vmid": "110"}, state="deleted", allow_remove=["110 web"])
    assert calls(api) == [
        ("POST", "/nodes/pve1/qemu/110/status/shutdown", {"forceStop": "1", "timeout": "60"}),
        ("DELETE", "/nodes/pve1/qemu/110", {"purge": "1"}),
    ]


@pytest.mark.parametrize(
    ("disk", "problem"),
    [
        ({"size": "8G"}, "disks.scsi0.storage: required for a new volume"),
        (
            {"storage": "tank", "import_from": "local:import/x.qcow2"},
            f"no volume `local:import/x.qcow2` (did you mean `{IMAGE}`?)",
        ),
        ({"media": "cdrom", "file": "local:iso/x.iso"}, f"no volume `local:iso/x.iso` (did you mean `{ISO}`?) on pve1"),
        ({"storage": "tank", "size": "8G", "file": ISO}, "disks.scsi0.file: only valid with media cdrom"),
        ({"storage": "tank", "size": "8G", "cach": "none"}, "disks.scsi0: unknown key `cach` (did you mean `cache`?)"),
    ],
)
def test_wrong_disks_are_named(api: StandIn, disk: dict[str, Any], problem: str) -> None:
    assert problem in refused(api, {"vmid": "110", "disks": {"scsi0": disk}})


def test_tags_that_proxmox_refuses(api: StandIn) -> None:
    """Before the first guest is created."""
    message = refused(api, {"vmid": "110"}, {"vmid": "111", "tags": ["a/b"]})
    assert "config[111].tags: expected letters, digits, '_', '-', '+' and '.', found 'a/b'" in message


def test_a_disk_inside_an_ova_file(api: StandIn) -> None:
    api.write("../../var/lib/vz/import/erp.ova", "")
    disk = {"storage": "tank", "import_from": "local:import/erp.ova/erp-disk1.vmdk"}
    assert run(api, {"vmid": "110", "disks": {"scsi0": disk}}, check=True)["warnings"] == []


# As PVE/Storage/ESXiPlugin.pm describes one
ERP = "esxi:ha-datacenter/datastore1/erp/erp.vmx"
FOREIGN: dict[str, Any] = {
    "type": "vm",
    "source": "esxi",
    "create-args": {
        "name": "erp-old",
        "cores": 4,
        "memory": "8192",
        "ostype": "l26",
        "bios": "ovmf",
        "scsihw": "pvscsi",
        "boot": "order=scsi0;ide0",
        "smbios1": "uuid=564d1f2e-0000-0000-0000-000000000001",
        "ide0": "none,media=cdrom",
    },
    "disks": {"scsi0": {"volid": "esxi:ha-datacenter/datastore1/erp/erp.vmdk", "size": 4294967296}, "efidisk0": 1},
    "net": {"net0": {"model": "vmxnet3", "macaddr": "00:50:56:aa:bb:cc"}},
    "warnings": [{"type": "efi-state-lost", "key": "bios", "value": "ovmf"}],
}


def from_esxi(api: StandIn, monkeypatch: Any, found: Any) -> None:
    """What the storage of an ESXi host tells, which the stand-in has not."""
    send = api.send

    def answer(method: str, path: str, params: Any, timeout: float) -> Any:
        if path == "/nodes/pve1/storage/esxi/import-metadata":
            assert (method, params) == ("GET", {"volume": "ha-datacenter/datastore1/erp/erp.vmx"})
            return found
        return send(method, path, params, timeout)

    monkeypatch.setattr(api, "send", answer)


def test_a_vm_of_another_hypervisor(api: StandIn, monkeypatch: Any) -> None:
    from_esxi(api, monkeypatch, FOREIGN)
    erp = {
        "vmid": "113",
        "name": "erp",
        "source": {"volume": ERP, "storage": "tank"},
        "memory": 16384,
        "disks": {},
        "networks": {"net0": {"tag": 30}},
        "running": True,
    }
    result = run(api, erp)
    assert any("EFI settings are not imported" in one for one in result["warnings"])
    created, completed, started = calls(api)
    assert created == (
        "POST",
        "/nodes/pve1/qemu",
        {
            "vmid": "113",
            "name": "erp",
            "cores": "4",
            "cpu": "x86-64-v2-AES",
            "memory": "8192",
            "ostype": "l26",
            "bios": "ovmf",
            "scsihw": "pvscsi",
            "boot": "order=scsi0;ide0",
            "smbios1": "uuid=564d1f2e-0000-0000-0000-000000000001",
            "ide0": "none,media=cdrom",
            "scsi0": "tank:0,import-from=esxi:ha-datacenter/datastore1/erp/erp.vmdk",
            "efidisk0": "tank:1,efitype=4m",
            "net0": "bridge=vmbr0,macaddr=00:50:56:AA:BB:CC,model=vmxnet3,tag=30",
        },
    )
    assert completed == ("POST", "/nodes/pve1/qemu/113/config", {"memory": "16384"})
    assert started == ("POST", "/nodes/pve1/qemu/113/status/start", {})
    assert not run(api, erp)["changed"]


def test_a_vm_that_runs_elsewhere_is_not_imported(api: StandIn, monkeypatch: Any) -> None:
    from_esxi(api, monkeypatch, {**FOREIGN, "warnings": [{"type": "guest-is-running"}]})
    message = refused(api, {"vmid": "113", "source": {"volume": ERP, "storage": "tank"}})
    assert "config[113].source: the VM is running. Shut it down, because its disks would change" in message
    assert "config[113].source.storage: required" in refused(api, {"vmid": "113", "source": {"volume": ERP}})


@pytest.mark.parametrize("state", ["merged", "replaced"])
@pytest.mark.parametrize(("stated", "cpu"), [({}, "host"), ({"kvm": False}, "max"), ({"cpu": "max"}, "max")])
def test_a_new_vm_suits_an_arm_node(api, monkeypatch, state, stated, cpu):
    send = api.send

    def on_arm(method, path, params, timeout):
        answer = send(method, path, params, timeout)
        return [{**row, "host-arch": "aarch64"} for row in answer] if path == "/cluster/resources" else answer

    monkeypatch.setattr(api, "send", on_arm)
    vm = {"vmid": 110, "disks": {"ide0": {"media": "cdrom", "file": ISO}}, "adapt": ["ide0"], **stated}
    assert "x86" not in str(run(api, vm, state=state, check=True))
    run(api, vm, state=state)
    ((_method, _path, sent),) = api.writes
    assert (sent["cpu"], sent["bios"], sent["scsi2"], sent.get("ide0")) == (cpu, "ovmf", f"{ISO},media=cdrom", None)
    assert not run(api, vm, state=state)["changed"]


def test_an_emulated_arm_vm_stays_so_after_the_import_of_its_disk(api):
    run(api, {"vmid": 110, "arch": "aarch64", "disks": {"scsi0": {"storage": "tank", "import_from": IMAGE}}})
    config = api.call("GET", CONFIG)
    assert (config["cpu"], config["bios"]) == ("max", "ovmf")
