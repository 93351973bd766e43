# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A new VM has snapshots, a hashed password, and hardware for which its system has drivers."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster, Killed
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_vm import ERP, from_esxi
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of
from pvestandin import passwords
from pvestandin.storage import imports

STORAGES = (
    "dir: files\n\tpath /srv/files\n\tcontent images\n\n"
    "dir: plain\n\tpath /srv/plain\n\tcontent images\n\tformat raw\n\n"
    "zfspool: tank\n\tpool tank\n\tcontent images\n"
)
VM = "/nodes/pve1/qemu/330"
UEFI = {"vmid": "330", "efidisk": {"storage": "files"}, "tpmstate": {"storage": "files", "version": "v2.0"}}
LOGIN = {"vmid": "330", "name": "shop", "cipassword": "canary-horse", "running": True}


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch, STORAGES, ["pve1"])


def test_new_vm_on_files_takes_a_snapshot(node):
    ((_path, form),) = node.apply(VirtualMachine, UEFI | {"disks": {"scsi0": {"storage": "files"}}})
    assert [form[slot] for slot in ("scsi0", "efidisk0", "tpmstate0")] == [
        "files:32,format=qcow2",
        "files:1,format=qcow2",
        "files:1,format=qcow2,version=v2.0",
    ]
    node.task("POST", f"{VM}/snapshot", snapname="first")


def test_tpm_state_is_raw_on_release_8(tmp_path, monkeypatch):
    ((_path, form),) = Cluster(tmp_path, monkeypatch, STORAGES, ["pve1"], "8.4").apply(VirtualMachine, UEFI)
    assert (form["efidisk0"], form["tpmstate0"]) == ("files:1,format=qcow2", "files:1,version=v2.0")


def test_only_new_volumes_without_a_stated_format_become_qcow2(node):
    node.write("nodes/pve1/qemu-server/330.conf", "scsi0: files:330/vm-330-disk-0.raw,size=1G\n")
    disks = {f"scsi{n}": {"storage": name} for n, name in enumerate(("files", "files", "plain", "tank", "files"))}
    disks["scsi4"]["format"] = "raw"
    ((_path, form),) = node.apply(VirtualMachine, {"vmid": "330", "disks": disks})
    assert form == {
        "scsi1": "files:32,format=qcow2",
        "scsi2": "plain:32,format=raw",
        "scsi3": "tank:32",
        "scsi4": "files:32,format=raw",
    }


def test_full_clone_from_a_block_storage_becomes_qcow2(node):
    node.write("nodes/pve1/qemu-server/800.conf", "scsi0: tank:base-800-disk-0,size=1G\ntemplate: 1\n")
    writes = node.apply(VirtualMachine, {"vmid": "330", "clone": 800, "full": True, "storage": "files"})
    assert writes == [
        ("/nodes/pve1/qemu/800/clone", {"newid": "330", "full": "1", "storage": "files", "format": "qcow2"})
    ]


@pytest.mark.parametrize(("ostype", "controller"), [("other", "virtio-scsi-single"), ("wxp", None)])
def test_import_gets_format_cpu_and_controller(node, monkeypatch, ostype, controller):
    disks = {"scsi0": {"volid": "files:import/shop.ova/shop.vmdk"}}
    from_esxi(node, monkeypatch, {"create-args": {"ostype": ostype}, "disks": disks})
    monkeypatch.setattr(imports, "copy", lambda _source, _volume: None)
    node.apply(VirtualMachine, {"vmid": "330", "source": {"volume": ERP, "storage": "files"}})
    config = node.config(330)
    assert (config["cpu"], config.get("scsihw")) == ("x86-64-v2-AES", controller)
    assert config["scsi0"] == "files:330/vm-330-disk-0.qcow2,size=2G"


@pytest.mark.parametrize(
    ("options", "slot"),
    [
        ({"machine": "q35"}, "scsi30"),
        ({"disks": {"scsi30": "1G"}}, "scsi29"),
        ({"scsihw": "lsi"}, "ide2"),
        ({"boot": ["scsi0", "ide2"]}, "ide2"),
    ],
)
def test_slot_of_the_cloud_init_drive(options, slot):
    (item,) = stages_of([{"name": "shop", "kind": "vm", "vmid": 330, "image": "files:import/a.raw", **options}]).first[
        "vm"
    ]
    assert [key for key, disk in item["disks"].items() if disk.get("media") == "cloudinit"] == [slot]


@pytest.mark.parametrize(("machine", "warnings"), [("q35", 1), ("pc", 0)])
def test_own_cloud_init_drive_on_ahci_gets_a_warning(node, machine, warnings):
    node.apply(
        VirtualMachine,
        {"vmid": "330", "machine": machine, "disks": {"ide2": {"storage": "tank", "media": "cloudinit"}}},
    )
    assert ["no driver" in one for one in node.result["warnings"]] == [True] * warnings


def test_password_is_hashed_before_the_first_start(node):
    (_path, created), *rest = node.apply(VirtualMachine, LOGIN)
    assert "cipassword" not in created
    assert rest == [(f"{VM}/config", {"cipassword": "canary-horse"}), (f"{VM}/status/start", {})]
    passwords.check("canary-horse", node.config(330)["cipassword"])


@pytest.mark.parametrize("options", [{}, {"create_only": ["cipassword"]}, {"clone": 800}])
def test_password_is_set_after_a_killed_creation(node, options):
    node.write("nodes/pve1/qemu-server/800.conf", "cipassword: of-the-template\ntemplate: 1\n")
    node.fuse = 1
    with pytest.raises(Killed):
        node.module(VirtualMachine, config=[LOGIN | options])
    node.apply(VirtualMachine, LOGIN | options)
    passwords.check("canary-horse", node.config(330)["cipassword"])


def test_clone_gets_its_own_password(node):
    node.write("nodes/pve1/qemu-server/800.conf", "cipassword: of-the-template\ntemplate: 1\n")
    node.apply(VirtualMachine, LOGIN | {"clone": 800})
    passwords.check("canary-horse", node.config(330)["cipassword"])


def test_hash_that_an_update_would_hash_again_stays(node):
    node.apply(VirtualMachine, LOGIN | {"cipassword": "$y$j9T$salt$digest"})
    assert node.config(330)["cipassword"] == "$y$j9T$salt$digest"


def test_existing_password_in_clear_is_reported_until_it_is_written_again(node):
    node.task(
        "POST", "/nodes/pve1/qemu", vmid=330, name="shop", cipassword="canary-old", ide2="tank:cloudinit", start=1
    )
    assert node.apply(VirtualMachine, LOGIN | {"update_password": "on_create"}) == []
    assert "cipassword: stored in clear" in node.result["warnings"][0]
    assert "canary" not in str(node.result["warnings"])
    assert node.module(VirtualMachine, config=[LOGIN])["changed"]
    assert node.module(VirtualMachine, config=[LOGIN])["warnings"] == []


@pytest.mark.parametrize("password", ["canary-horse", "$6$salt$digest"])
def test_template_with_a_password_and_options_for_the_creation(node, password):
    item = {"vmid": "330", "cipassword": password, "template": True, "create_only": ["template", "cipassword"]}
    node.apply(VirtualMachine, item)
    assert (node.config(330)["template"], "description" in node.config(330)) == (1, False)


@pytest.mark.parametrize("item", [{"vmid": "800"}, {"vmid": "330", "clone": 800}])
@pytest.mark.parametrize(
    ("change", "warning"),
    [({"machine": "q35"}, "no driver"), ({"cipassword": "$y$j9T$salt$digest"}, "Use a SHA-512 hash")],
)
def test_clone_and_existing_vm_are_checked_too(node, item, change, warning):
    node.write("nodes/pve1/qemu-server/800.conf", "ide2: tank:vm-800-cloudinit,media=cdrom\n")
    result = node.module(VirtualMachine, config=[item | change], check=True)
    assert result["failed"] is ("cipassword" in change)
    assert warning in (result["msg"] if result["failed"] else str(result["warnings"]))


def test_img_among_the_iso_images_is_refused_with_the_cure(node):
    item = {"vmid": "330", "disks": {"scsi0": {"storage": "tank", "import_from": "files:iso/cloud.img"}}}
    assert "type: import" in node.module(VirtualMachine, config=[item], check=True)["msg"]
