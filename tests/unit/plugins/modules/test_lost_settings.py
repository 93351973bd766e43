# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that depend on each other, or on the source of a guest: applied, refused before any change, or reported."""

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_settings import KEY, TEMPLATES, Estate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Killed

VM = {"name": "app", "kind": "vm", "vmid": 100, "running": False}
CLOUD, INSTALLED = VM | {"image": "local:import/one.qcow2"}, VM | {"iso": "local:iso/one.iso"}
CLONE, PLAIN = VM | {"clone": 900}, VM | {"clone": 901}
BOX = VM | {"kind": "container", "image": "local:vztmpl/one.tar.zst"}
BOX_CLONE = VM | {"kind": "container", "clone": 902}
SIZES = {"memory": "3G", "disk": "50G"}
SNIPPET = "local:snippets/one.yml"


@pytest.fixture
def estate(tmp_path, monkeypatch):
    return Estate(tmp_path, monkeypatch)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("entry", "defaults", "key", "text"),
    [
        (INSTALLED | {"boot": ["scsi0", "sata3"]}, {}, "sata3", "one.iso"),
        (PLAIN | {"full": True, "disks": {"virtio0": {"storage": "tank"}}}, {}, "virtio0", "tank:"),
        (BOX_CLONE | {"full": True, "rootfs": {"storage": "tank"}}, {}, "rootfs", "tank:"),
        (CLOUD | {"disks": {"ide3": {"media": "cloudinit"}}}, {"storage": "tank"}, "ide3", "tank:vm-100-cloudinit"),
        (CLONE | {"preset": "appliance", "address": "192.0.2.8"}, {}, "ipconfig0", "ip=192.0.2.8/24"),
        (INSTALLED | {"disks": {"ide3": {"media": "cloudinit"}}}, {"ssh_keys": [KEY]}, "sshkeys", "AAAAC3"),
        (INSTALLED | {"preset": "windows-11", "tpmstate": {"storage": "tank"}}, {}, "tpmstate0", "version=v2.0"),
        (PLAIN | {"disks": {"virtio0": "6G"}}, SIZES, "virtio0", "size=6G"),
        (VM | {"source": "local:import/one.ova"}, {"clone": 900}, "net0", "vmxnet3"),
        (CLOUD | {"disks": {"scsi0": {"media": "disk"}}}, {}, "scsi0", "local-lvm:"),
        (PLAIN, SIZES, "memory", "3072"),
        (PLAIN, SIZES, "virtio0", "size=50G"),
        (PLAIN, {"disk": "1G"}, "virtio0", "size=4G"),
        (BOX_CLONE, SIZES, "rootfs", "size=50G"),
        (CLOUD | {"disks": {"scsi0": {"ssd": True}}}, SIZES, "scsi0", "size=50G"),
        (CLOUD | {"clone": None}, {"clone": 901}, "scsi0", "vm-100-disk-0"),
        (VM | {"clone": "plain"}, {}, "virtio0", "base-901"),
        (BOX_CLONE | {"clone": "base"}, {}, "rootfs", "basevol-902"),
        (CLOUD | {"vlan": 5, "networks": {"net0": {"bridge": "vmbr1", "tag": 5}}}, {}, "net0", "tag=5"),
        (INSTALLED, {"ssh_keys": [KEY], "ciuser": "ops", "address": "dhcp", "full": True}, "ide0", "one.iso"),
    ],
)
def test_applied_without_a_warning(estate, entry, defaults, key, text):
    assert estate.converge(entry, defaults=defaults) == ""
    config = estate.config(100)
    assert text in str(config[key])
    assert not {"unused0", "description"} & config.keys()
    assert estate.play(entry, defaults=defaults).said == ""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("entry", "warning"),
    [
        (CLOUD | {"boot": ["scsi0", "virtio2"]}, "boot: the VM has no device virtio2"),
        (INSTALLED | {"boot": ["scsi0"]}, "boot: leaves out the ISO image in ide0"),
        (CLOUD | {"disks": {"virtio0": "9G"}, "boot": ["virtio0"]}, "boot: leaves out scsi0, to which the image"),
        (PLAIN | {"storage": "tank"}, "storage: has no effect, because a linked clone"),
        (PLAIN | {"address": "192.0.2.8"}, "address: has no effect, because the VM has no cloud-init drive"),
        (CLOUD | {"disks": {"scsi0": {"import-from": "local:import/two.qcow2"}}}, "image: has no effect"),
        (CLOUD | {"disk": "9G", "disks": {"scsi0": "8G"}}, "disk: has no effect"),
        (CLOUD | {"address": "dhcp", "gateway": "192.0.2.1"}, "gateway: has no effect"),
        (CLOUD | {"vlan": 5, "networks": {"net0": {"bridge": "vmbr1"}}}, "vlan: has no effect"),
        (BOX | {"preset": "docker", "features": {"fuse": True}}, "preset: does not set nesting, keyctl"),
    ],
)
def test_reported_once(estate, entry, warning):
    (said,) = estate.converge(entry).splitlines()
    assert warning in said


@pytest.mark.parametrize(
    ("entry", "error"),
    [
        (
            PLAIN | {"disks": {"virtio0": {"storage": "tank"}}},
            "virtio0.storage: has no effect, because the volume stays",
        ),
        (PLAIN | {"full": True, "disks": {"virtio0": {"storage": "local"}}}, "the volume stays on local-lvm"),
        (PLAIN | {"full": True, "disks": {"virtio0": {"format": "qcow2"}}}, "format: has no effect"),
        (CLOUD | {"ostype": "win11", "nameserver": "192.0.2.53"}, "nameserver: has no effect"),
        (CLOUD | {"cicustom": f"user={SNIPPET}", "ssh_keys": [KEY]}, "ssh_keys: has no effect, because the snippet"),
        (CLOUD | {"cicustom": f"network={SNIPPET}", "address": "192.0.2.8"}, "replaces the network data"),
        (CLOUD | {"ipconfig": {"ipconfig1": {"ip": "dhcp"}}}, "the VM has no interface net1"),
        (CLONE | {"cipassword": "$2b$12$abcdefghijklmnopqrstuv"}, "does not know this kind of hash"),
    ],
)
def test_key_of_a_new_guest_without_effect_is_refused(estate, entry, error):
    assert error in estate.refuses(entry)


def test_key_without_effect_does_not_stop_an_existing_guest_or_as_a_default(estate):
    entry = CLOUD | {"cicustom": f"user={SNIPPET}"}
    assert "the value in pve_guest_defaults has no effect" in estate.converge(entry, defaults={"ssh_keys": [KEY]})
    assert "ssh_keys: has no effect" in estate.converge(entry | {"ssh_keys": [KEY], "cores": 3})


@pytest.mark.parametrize(
    ("entry", "error"),
    [
        (CLONE | {"disks": {"scsi9": {"media": "cloudinit", "storage": "tank"}}}, "has a cloud-init drive in ide2"),
        (CLONE | {"boot": ["virtio0"]}, "boot: the VM has no device virtio0"),
        (PLAIN | {"memory": 600}, "memory: 600 MiB is less than balloon, 768 MiB"),
        (BOX_CLONE | {"mounts": {"mp1": "5G"}}, "mounts.mp1.mp: required"),
        (BOX | {"hostname": "app.example.org"}, "hostname: not valid here, because name is the host name"),
        (VM | {"clone": ["plain"]}, "clone: expected a VMID or a name"),
        (CLONE | {"disk": "1G"}, "cannot shrink from 4G to 1G"),
        (BOX_CLONE | {"unprivileged": False}, "unprivileged: differs from the source"),
        (VM | {"source": "local:import/one.ova", "boot": ["sata0"]}, "boot: the VM has no device sata0"),
    ],
)
def test_refused_before_the_copy_exists(estate, entry, error):
    assert error in estate.refuses(entry)


@pytest.mark.parametrize("entry", [PLAIN, BOX_CLONE])
def test_default_sizes_leave_an_existing_clone_alone(estate, entry):
    estate.converge(entry)
    outcome = estate.play(entry, defaults=SIZES)
    assert (outcome.changes, outcome.said) == ((), "")


@pytest.mark.parametrize("entry", [CLONE, BOX_CLONE, VM | {"source": "local:import/one.ova"}])
def test_default_memory_below_that_of_the_source_is_reported_at_creation(estate, entry):
    (said,) = estate.converge(entry, defaults={"memory": 256}).splitlines()
    assert "memory: the new guest gets 256 MiB from pve_guest_defaults, although its source has" in said
    assert int(estate.config(100)["memory"]) == 256
    assert estate.play(entry, defaults={"memory": 256}).said == ""


def test_own_memory_below_that_of_the_source_is_not_reported(estate):
    assert estate.converge(CLONE | {"memory": 256}, defaults={"memory": 300}) == ""


@pytest.mark.parametrize(
    ("keys", "warns"),
    [
        ({}, True),
        ({"preset": "windows-11", "boot": ["scsi0", "ide2"]}, True),
        ({"boot": ["ide0", "scsi0"]}, False),
        ({"image": None}, False),
        ({"image": CLOUD["image"]}, False),
    ],
)
def test_default_image_that_hides_the_installer_is_reported(estate, keys, warns):
    defaults = {"image": CLOUD["image"]}
    assert ("iso: is not booted" in estate.converge(INSTALLED | keys, defaults=defaults)) == warns
    assert estate.play(INSTALLED | keys, defaults=defaults).said == ""


@pytest.fixture
def without_local_lvm(estate):
    for name in ("storage.cfg", *(f"nodes/pve1/{template}.conf" for template in TEMPLATES)):
        estate.write(name, estate.read(name).replace("local-lvm", "local-zfs"))
    return estate


@pytest.mark.parametrize(
    "entry", [CLONE | {"disk": "9G"}, PLAIN | {"disk": "9G"}, PLAIN | {"disks": {"virtio0": "9G"}, "full": True}]
)
def test_clone_grows_without_the_built_in_storage(without_local_lvm, entry):
    assert without_local_lvm.converge(entry) == ""
    assert "size=9G" in str(without_local_lvm.config(100))


@pytest.mark.parametrize(
    "entry",
    [
        PLAIN | {"disks": {"scsi1": "9G"}},
        PLAIN | {"preset": "windows-11"},
        BOX_CLONE | {"mounts": {"mp0": {"mp": "/srv", "size": "9G"}}},
    ],
)
def test_volume_that_a_clone_adds_needs_its_storage(without_local_lvm, entry):
    predicted, outcome = without_local_lvm.play(entry, check=True), without_local_lvm.play(entry)
    assert (outcome.refused, without_local_lvm.writes) == (True, [])
    for said in (predicted.said, outcome.said):
        assert "storage: no storage `local-lvm`" in said


@pytest.mark.parametrize("boot", ["order=scsi0;ide2", "scsi0;ide2", "scsi0,ide2", ["order=scsi0;ide2"]])
def test_boot_order_as_proxmox_writes_it(estate, boot):
    assert estate.converge(INSTALLED | {"boot": boot}) == ""
    assert estate.config(100)["boot"] == "order=scsi0;ide2"


def test_default_memory_stays_above_the_balloon_of_the_source(estate):
    assert "does not fit the balloon" in estate.converge(PLAIN, defaults={"memory": 600})
    assert int(estate.config(100)["memory"]) == 1024


def test_existing_firmware_volumes_keep_their_content(estate):
    estate.converge(VM | {"efidisk": {}, "tpmstate": {}})
    assert "tpmstate.version: cannot change" in estate.refuses(VM | {"tpmstate": {"version": "v2.0"}})
    assert "pre_enrolled_keys: has no effect" in estate.converge(VM | {"efidisk": {"pre_enrolled_keys": True}})


def test_address_for_the_login_is_only_reported_for_a_new_vm(estate):
    entry = INSTALLED | {"address": "192.0.2.8", "packages": ["vim"]}
    assert "address: has no effect" in estate.converge(entry)
    assert estate.play(entry).said == ""


@pytest.mark.parametrize("writes", [1, 2, 3])
def test_killed_clone_still_gets_the_storage_of_its_disk(estate, writes):
    entry = CLONE | {"full": True, "disks": {"scsi0": {"storage": "tank"}}}
    estate.fuse = writes
    with pytest.raises(Killed):
        estate.play(entry)
    assert estate.converge(entry) == ""
    assert [estate.config(100)[slot].partition(":")[0] for slot in ("scsi0", "ide2")] == ["tank", "local-lvm"]


def test_address_of_an_unlisted_guest_is_reported_in_the_same_network_only(estate):
    estate.converge(BOX | {"name": "old", "vmid": 101, "address": "192.0.2.8", "node": "pve2"})
    entry = CLOUD | {"address": "192.0.2.8"}
    assert "address: 192.0.2.8 is also the address of guest 101 (old)" in estate.play(entry, check=True).said
    assert estate.play(entry | {"vlan": 31}, check=True).said == ""
    estate.set_offline("pve2")
    assert estate.converge(entry) == ""


def test_clones_that_should_be_apart_are_reported(estate):
    said = estate.converge(PLAIN, PLAIN | {"name": "twin", "vmid": 101, "apart_from": [100]})
    assert "[101].apart_from: guest 100 is on the same node, pve1. Set node" in said


def test_clones_that_inherit_one_address_are_reported(estate):
    said = estate.converge(CLONE, CLONE | {"name": "twin", "vmid": 101})
    assert "198.51.100.9 is also the address of guest 100 (app)" in said


def test_name_of_a_template_has_to_be_unique_for_a_new_clone(estate):
    entry = VM | {"clone": "plain"}
    assert "no VM template `plian` (did you mean `plain`?)" in estate.play(VM | {"clone": "plian"}).said
    estate.converge(entry)
    estate.write("nodes/pve2/qemu-server/905.conf", "name: plain\ntemplate: 1\n")
    assert estate.converge(entry) == ""
    assert "the templates 901, 905 all have the name plain" in estate.refuses(entry | {"vmid": 101})


def test_each_missing_vmid_gets_a_proposal(estate):
    listed = [VM | {"vmid": 120}, VM | {"vmid": 121, "template": True}, VM | {"vmid": 9000, "template": True}]
    first, second = estate.refuses({"name": "a", "kind": "vm"}, *listed, VM | {"vmid": None}).splitlines()
    assert "pve_guests[a].vmid: required. Add vmid: 122" in first
    assert "Add vmid: 123" in second


RUNNING = BOX | {"address": "192.0.2.8", "running": True}
OLD = RUNNING | {"name": "old", "vmid": 101}


def test_guest_does_not_start_with_the_address_of_a_running_one(estate):
    estate.converge(OLD)
    assert "address: 192.0.2.8 is also the address of guest 101 (old), and both would run" in estate.refuses(RUNNING)
    assert "both would run" in estate.refuses(CLOUD | {"address": "192.0.2.8", "running": True})
    assert "is also the address" in estate.converge(RUNNING | {"running": False})
    assert "both would run" in estate.refuses(RUNNING)
    estate.converge(OLD | {"running": False})
    assert "is also the address" in estate.converge(RUNNING)


def test_running_guest_does_not_get_the_address_of_another(estate):
    estate.converge(OLD, RUNNING | {"address": "192.0.2.9"})
    assert "both would run" in estate.refuses(RUNNING)
    assert estate.converge(OLD | {"address": "192.0.2.9"}, RUNNING) == ""
