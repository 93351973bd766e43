# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each difference between a guest and its entry is in the patch or is listed, and Proxmox's own values are no difference."""

import re

import pytest
import yaml
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_patch import Team

pytestmark = pytest.mark.slow

EMPTY = "The patch is empty."
IMAGES = [
    {"name": "one.qcow2", "storage": "nas", "url": "https://images.example.org/one.qcow2"},
    {"name": "one.tar.zst", "storage": "nas", "url": "https://images.example.org/one.tar.zst"},
]
VM = {"name": "app", "kind": "vm", "vmid": 150, "image": "nas:import/one.qcow2", "running": False}
BOX = {"name": "box", "kind": "container", "vmid": 151, "image": "nas:vztmpl/one.tar.zst", "running": False}
TEMPLATE = VM | {"name": "base", "vmid": 900, "template": True, "memory": "1G"}
CLONE = {"name": "copy", "kind": "vm", "vmid": 152, "clone": "base", "running": False}


class Guests(Team):
    def __init__(self, base, monkeypatch, *entries, **defaults):
        variables = {"pve_guest_images": IMAGES, "pve_guest_defaults": {"storage": "nas", **defaults}}
        variables["pve_guests"] = list(entries)
        inventory = base / "hosts.yml"
        inventory.write_text(yaml.safe_dump({"pve": {"hosts": {"pve1": None}, "vars": variables}}))
        super().__init__(base, monkeypatch, inventory)

    def set(self, vmid, **values):
        self.call("PUT", f"{self.path(str(vmid))}/config", **values)

    def resize(self, vmid, disk, size):
        self.task("PUT", f"{self.path(str(vmid))}/resize", disk=disk, size=size)

    def entries(self):
        return yaml.safe_load(self.inventory.read_text())["pve"]["vars"]["pve_guests"]

    def patched(self):
        """Return the entries after a patch that leaves nothing to do."""
        assert "Not in the patch" not in (output := self.patch()), output
        assert (self.patch(), self.plan()) == (EMPTY, [])
        return self.entries()


def test_settings_that_a_new_guest_gets_differently_are_patched(tmp_path, monkeypatch):
    team = Guests(tmp_path, monkeypatch, VM, BOX | {"mounts": {"mp0": {"mp": "/srv", "size": "1G"}}})
    assert team.patch() == EMPTY
    vm, box = team.config("150"), team.config("151")
    network = vm["net0"].replace("virtio", "e1000").replace("vmbr0", "vmbr1")
    team.set(150, cpu="host", scsi0=vm["scsi0"].replace("iothread=1", "backup=0"), net0=network, delete="serial0")
    team.set(150, scsihw="lsi", machine="q35", boot="order=net0;scsi0", keyboard="de", agent="1,fstrim_cloned_disks=1")
    team.set(151, mp0=box["mp0"].replace("backup=1", "backup=0"), net0=box["net0"].replace("eth0", "eth7"))
    team.resize(150, "scsi0", "9G")
    team.resize(151, "rootfs", "20G")

    vm, box = team.patched()
    assert vm == VM | {
        "cpu": "host",
        "scsihw": "lsi",
        "machine": "q35",
        "keyboard": "de",
        "boot": ["net0", "scsi0"],
        "serial0": None,
        "agent": {"enabled": True, "fstrim_cloned_disks": True},
        "disk": "9G",
        "disks": {"scsi0": {"backup": False, "iothread": None}},
        "bridge": "vmbr1",
        "networks": {"net0": {"model": "e1000"}},
    }
    assert (box["disk"], box["mounts"]["mp0"]["backup"], box["networks"]) == ("20G", False, {"net0": {"name": "eth7"}})


def test_sizes_from_defaults_are_set_in_the_entry(tmp_path, monkeypatch):
    team = Guests(tmp_path, monkeypatch, VM, BOX, TEMPLATE, CLONE, disk="2G", memory=512)
    assert team.patch() == EMPTY
    for vmid, disk in ((150, "scsi0"), (151, "rootfs"), (152, "scsi0")):
        team.resize(vmid, disk, "5G")
        team.set(vmid, memory=3072)
    sizes = {"disk": "5G", "memory": "3G"}
    assert team.patched() == [VM | sizes, BOX | sizes, TEMPLATE, CLONE | sizes]


def test_values_from_proxmox_are_no_difference(tmp_path, monkeypatch):
    windows = {"name": "desk", "kind": "vm", "vmid": 153, "preset": "windows-11", "running": False}
    team = Guests(tmp_path, monkeypatch, VM | {"efidisk": {"pre_enrolled_keys": True}}, windows)
    # with a firmware that has the certificates of 2023 (create_efidisk in PVE/QemuServer/OVMF.pm)
    team.set(150, efidisk0=f"{team.config('150')['efidisk0']},ms-cert=2023k")
    assert "ms-cert=2023k" in team.config("150")["efidisk0"]
    assert team.config("153")["machine"].startswith("pc-q35-")
    assert team.patch() == EMPTY
    team.call("POST", "/pools", poolid="prod")
    team.call("PUT", "/pools", poolid="prod", vms="150")
    assert team.patch().endswith("  pool prod\nNone of this is in the patch.")


def test_removing_the_last_listed_interface_keeps_the_first(tmp_path, monkeypatch):
    team = Guests(tmp_path, monkeypatch, VM | {"networks": {"net1": {"bridge": "vmbr1"}}})
    team.set(150, delete="net1")
    assert team.patched() == [VM]


def test_differences_that_cannot_be_written_are_listed(tmp_path, monkeypatch):
    team = Guests(tmp_path, monkeypatch, VM, TEMPLATE, CLONE)
    team.set(150, cipassword="correct-horse", delete="net0")
    team.write("nodes/pve1/qemu-server/900.conf", "name: base\ntemplate: 1\n")
    team.inventory.write_text(team.inventory.read_text().replace("clone: base", "clone: 901"))
    output = team.patch().partition("Not in the patch:")[2]
    assert re.search(r"\[app\]\.networks\.net0: not on the cluster", output)
    assert re.search(r"\[app\]\.cipassword: only on the cluster", output)
    assert re.search(r"\[copy\]: only the settings in the inventory are compared", output)


def test_values_from_an_oci_image_are_no_difference(tmp_path, monkeypatch):
    team = Guests(tmp_path, monkeypatch, BOX)
    config = team.config("151")
    team.set(151, entrypoint="/app", cmode="console", net0=config["net0"] + ",host-managed=1")
    before = team.inventory.read_text()
    team.inventory.write_text(before.replace("vztmpl/one.tar.zst", "vztmpl/one.tar"))
    assert team.patch() == EMPTY
    team.inventory.write_text(before)
    assert team.patched()[0].keys() - BOX.keys() == {"entrypoint", "cmode", "networks"}


def test_a_clone_is_compared_with_a_template_outside_the_inventory(tmp_path, monkeypatch):
    team = Guests(tmp_path, monkeypatch, TEMPLATE, CLONE)
    variables = yaml.safe_load(team.inventory.read_text())
    del variables["pve"]["vars"]["pve_guests"][0]
    team.inventory.write_text(yaml.safe_dump(variables))
    assert team.patch().endswith("  VM 900\nNone of this is in the patch.")
    team.set(152, cpu="host")
    team.patch()
    assert team.entries() == [CLONE | {"cpu": "host"}]
