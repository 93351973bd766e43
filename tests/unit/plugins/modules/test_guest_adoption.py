# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gathering a guest changes nothing, and an edit changes only what it names."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_adoption import Adopted


@pytest.fixture
def node(tmp_path, monkeypatch):
    made = Adopted(tmp_path, monkeypatch)
    (image,) = tmp_path.rglob("debian-13.iso")
    image.with_name("my-cloudinit.iso").write_bytes(image.read_bytes())
    return made


ISO = "local:iso/my-cloudinit.iso"
CLOUD = "ide2: tank:vm-100-cloudinit,media=cdrom"
DISK = "tank:vm-100-disk-0"


def drive(**keys):
    return {"disks": {"ide2": keys}}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "edit", "written"),
    [
        ("ide2: /dev/sdx,size=976762584K", drive(ssd=True), {"ide2": "/dev/sdx,ssd=1,size=976762584K"}),
        ("bios: ovmf", {"cores": 3}, {"cores": "3"}),
        ("memory: current=256", {"memory": 300}, {"memory": "300"}),
        ("tags: Prod", {"tags": ["Prod"], "cores": 3}, {"cores": "3"}),
        ("boot: dc\nbootdisk: ide0", {"boot": ["dc"], "cores": 3}, {"cores": "3"}),
        ("net0: model=later,bridge=vmbr0", {"cores": 3}, {"cores": "3"}),
        ("agent: 1,guest-fsfreeze=1", {"agent": {"type": "isa"}}, {"agent": "enabled=1,guest-fsfreeze=1,type=isa"}),
        (
            f"ide2: {DISK},format=qcow2,media=disk,size=1025",
            drive(ssd=True),
            {"ide2": f"{DISK},format=qcow2,media=disk,ssd=1,size=1025"},
        ),
        (f"ide2: {DISK},bps=9,iops_rd_length=2", drive(mbps=5), {"ide2": f"{DISK},mbps=5,iops_rd_length=2"}),
        (f"ide0: gone:vm-100-disk-0\nide2: {DISK}", drive(ssd=True), {"ide2": f"{DISK},ssd=1"}),
        ("ide2: none,media=cdrom,serial=A", drive(file=ISO), {"ide2": f"{ISO},media=cdrom,serial=A"}),
        ("ide2: none,media=cdrom,bps=9", drive(media="cloudinit", storage="tank"), {"ide2": "tank:cloudinit"}),
        ("ide2: none,media=cdrom", drive(storage="tank", size="2G"), {"ide2": "tank:2"}),
        ("ide2: /dev/sdx,backup=0", drive(storage="tank", size="2G"), {"ide2": "tank:2"}),
        (CLOUD, drive(media="cdrom", file=ISO), {"ide2": f"{ISO},media=cdrom"}),
        ("usb0: host=1-2,usb3=1", {"usb": {"usb0": {"mapping": "key"}}}, {"usb0": "mapping=key,usb3=1"}),
        (
            "hostpci0: 01:00,later=1",
            {"pci": {"hostpci0": {"vendor_id": 0x10DE}}},
            {"hostpci0": "host=01:00,vendor-id=0x10de,later=1"},
        ),
        ("startup: 2,later=1", {"startup": {"up": 5}}, {"startup": "order=2,up=5,later=1"}),
        (
            "virtiofs1: films",
            {"virtiofs": {"virtiofs1": {"direct_io": True}}},
            {"virtiofs1": "direct-io=1,dirid=films"},
        ),
    ],
)
def test_edit_of_a_vm(node, text, edit, written):
    assert node.has(VirtualMachine, text).apply(node.gather()[0]) == []
    assert node.apply(edit) == [written]


@pytest.mark.parametrize(
    ("text", "edit", "written"),
    [
        ("features: mknod=1", {"features": {"fuse": True}}, {"features": "fuse=1,mknod=1"}),
        ("mp0: /srv,mp=/data,shared=1", {"mounts": {"mp0": {"storage": "tank"}}}, {"mp0": "tank:8,backup=1,mp=/data"}),
        (
            "lxc.environment.runtime: A=1\nlxc.environment.runtime: B=2",
            {"env": ["C=canary, 3", "A"]},
            {"env": "B=2\0C=canary, 3"},
        ),
        ("lxc.environment.runtime: A=canary", {"env": ["A"]}, {"delete": "env"}),
    ],
)
def test_edit_of_a_container(node, text, edit, written):
    assert node.has(Container, text).apply(node.gather()[0]) == []
    assert node.apply(edit) == [written]
    assert "canary" not in str([node.result, node.gather()])


@pytest.mark.parametrize(
    ("text", "edit", "message"),
    [
        (f"ide2: {DISK}", drive(source="/dev/sdx"), "has a disk in this slot"),
        (f"ide2: {DISK},ssd=1,ssd=0", drive(storage="tank"), "disks.ide2: cannot be read"),
        ("net0: model=later", {"networks": {"net0": {"model": "other"}}}, "net0.model: expected one of"),
    ],
)
def test_refused_edit(node, text, edit, message):
    assert message in node.has(VirtualMachine, text).attempt(edit)["msg"]
    assert node.writes == []


def test_notes_name_what_is_left_out(node):
    text = f"args: -S\nboot: c\nagent: 1,later=2\nlater: 1\nbios: later\nunused0: {DISK}\n"
    text += "vmgenid: 11111111-2222-3333-4444-555555555555"
    item, notes = node.has(VirtualMachine, text).gather()
    assert item == {"vmid": "100", "args": "-S", "agent": {"enabled": True}, "vmgenid": "1"}
    unknown, left_out = notes[:-2], notes[-2:]
    assert [one.split(": ")[2] for one in unknown] == ["bios=later", "agent.later, later"]
    assert [one.split()[2] for one in left_out] == ["boot", "unused0"]
    assert node.apply(item) == []


@pytest.mark.parametrize("state", ["replaced", "overridden"])
@pytest.mark.parametrize(
    ("resource", "text"),
    [
        (VirtualMachine, "args: -S\nvcpus: 1\nnuma0: cpus=0\naudio0: device=AC97\nserial1: socket"),
        (Container, "lxc.environment.runtime: A=1\nlxc.cap.drop:"),
    ],
)
def test_no_state_resets_the_less_common_settings(node, state, resource, text):
    assert node.has(resource, text).attempt({}, state=state)["changes"] == []


def test_disk_moves_only_on_request(node):
    assert node.has(VirtualMachine, f"ide2: {DISK},size=1G").apply(drive(storage="local")) == []
    assert node.apply({**drive(storage="local", size="2G", ssd=True), "move_volumes": True}) == [
        {"disk": "ide2", "storage": "local"},
        {"disk": "ide2", "size": "2G"},
        {"ide2": "local:100/vm-100-disk-0.raw,ssd=1,size=2G"},
    ]
    assert f"unused0: {DISK}" in node.read(node.file)


def test_volume_of_a_container_moves_after_its_shutdown(node):
    node.has(Container, f"rootfs: {DISK},size=1G").apply({"running": True})
    edit = {"rootfs": {"storage": "local"}, "move_volumes": True}
    assert "rootfs cannot move while the container runs" in node.attempt(edit)["msg"]
    assert node.apply({**edit, "running": False})[1:] == [{"volume": "rootfs", "storage": "local"}]


@pytest.mark.parametrize(
    ("text", "edit", "warns"),
    [
        (CLOUD, {"ciuser": "ops"}, True),
        (CLOUD, {"ipconfig": {"ipconfig0": {"ip": "dhcp"}}}, True),
        (CLOUD, {"networks": {"net0": {"bridge": "vmbr0"}}}, False),
        (CLOUD, {"cicustom": "vendor=local:snippets/a"}, False),
        (f"{CLOUD}\ncicustom: meta=local:snippets/a", {"ciuser": "ops"}, False),
        ("cores: 1", {"ciuser": "ops"}, False),
    ],
)
def test_warning_about_host_keys(node, text, edit, warns):
    assert ("host keys" in str(node.has(VirtualMachine, text).attempt(edit, check=True)["warnings"])) is warns


def test_tpm_state_moves_after_the_shutdown(node):
    node.has(VirtualMachine, f"tpmstate0: {DISK},size=4M,version=v2.0").apply({"running": True})
    edit = {"tpmstate": {"storage": "local"}, "move_volumes": True}
    assert "tpmstate0 cannot move while the VM runs" in node.attempt(edit)["msg"]
    assert node.writes == []
    assert node.apply({**edit, "running": False})[1:] == [{"disk": "tpmstate0", "storage": "local"}]


@pytest.mark.parametrize("text", ["smp: 2", "smp: 2\nsockets: 3"])
def test_old_name_of_sockets_stays_out_of_the_inventory(node, text):
    """Proxmox rewrites it with every change."""
    item, notes = node.has(VirtualMachine, text).gather()
    assert [one.split()[2] for one in notes] == ["smp"]
    assert node.apply({**item, "onboot": True}) == [{"onboot": "1"}]
    assert "smp" not in node.read(node.file)
