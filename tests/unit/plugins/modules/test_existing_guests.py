# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An entry of pve_guests changes only what it says."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_guests import ISO, TEMPLATE
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_entries import APP, ERP, IMAGE, WEB, Node
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Node(tmp_path, monkeypatch)


def config(**settings):
    return [("config", settings)]


def interface(settings):
    """The write of net0 of the container."""
    return config(net0=",".join(sorted(f"bridge=vmbr1,hwaddr=BC:24:11:00:00:03,name=lan0,{settings}".split(","))))


@pytest.mark.parametrize("entry", [ERP, WEB, APP], ids=lambda one: one["name"])
def test_short_entry_changes_nothing(node, entry):
    assert node.apply(entry) == []
    assert node.apply(entry, defaults={"image": IMAGE, "storage": "tank"}) == []


EDITS = [
    (ERP, {"cores": 8}, config(cores="8")),
    (ERP, {"running": "yes"}, [("start", {})]),
    (ERP, {"running": None}, []),
    (ERP, {"agent": {"enabled": True}}, config(agent="enabled=1,fstrim_cloned_disks=1")),
    (ERP, {"startup": {"order": 1}}, config(startup="order=1,up=60")),
    (ERP, {"disk": "100G"}, [("resize", {"disk": "ide0", "size": "100G"})]),
    (ERP, {"iso": ISO}, config(ide1=f"{ISO},media=cdrom")),
    (ERP, {"vlan": 8}, config(net1="bridge=vmbr1,macaddr=BC:24:11:00:00:01,model=e1000,tag=8")),
    (ERP, {"address": "10.0.0.5/24"}, []),
    (ERP, {"image": IMAGE, "storage": "tank", "disks": {"scsi0": "4G"}}, config(scsi0="tank:4,discard=on,iothread=1")),
    (ERP, {"storage": "tank", "disks": {"sata0": "4G"}}, config(sata0="tank:4,discard=on")),
    (ERP, {"disks": {"ide2": {"ssd": True}}}, config(ide2="tank:vm-200-disk-1,format=raw,ssd=1,size=8G")),
    (WEB, {"iso": ISO}, config(sata1=f"{ISO},media=cdrom")),
    (WEB, {"disks": {"scsi0": "9G"}}, [("resize", {"disk": "scsi0", "size": "9G"})]),
    (WEB, {"preset": "linux"}, config(ostype="l26", agent="enabled=1", serial0="socket")),
    (WEB, {"address": "dhcp", "vlan": 30}, config(ipconfig0="ip=dhcp")),
    (
        WEB,
        {"address": "10.0.0.5/24"},
        config(ipconfig0="ip=10.0.0.5/24", net0="bridge=vmbr1,macaddr=BC:24:11:00:00:02,model=virtio"),
    ),
    (APP, {"features": {"nesting": True}}, config(features="fuse=1,keyctl=1,nesting=1")),
    (APP, {"preset": "linux"}, config(features="fuse=1,keyctl=1,nesting=1", timezone="host")),
    (APP, {"preset": "docker"}, config(features="fuse=1,keyctl=1,nesting=1", timezone="host")),
    (APP, {"features": {"fuse": None}}, config(features="keyctl=1")),
    (APP, {"mounts": {"mp0": {"ro": True}}}, config(mp0="/srv,mp=/srv,ro=1")),
    (APP, {"address": "192.168.30.6"}, interface("ip=192.168.30.6/24,gw=192.168.30.1,tag=30")),
    (APP, {"address": "192.168.30.5", "gateway": None}, interface("ip=192.168.30.5/24,tag=30")),
    (APP, {"address": "192.0.2.6"}, interface("ip=192.0.2.6/24")),
    (APP, {"address": "dhcp"}, interface("ip=dhcp")),
    (APP, {"address": "dhcp", "network": "ops"}, interface("ip=dhcp,tag=30")),
    (APP, {"vlan": None}, interface("ip=192.168.30.5/24,gw=192.168.30.1")),
    (APP, {"networks": {"net1": {"name": "eth1", "bridge": "vmbr2"}}}, config(net1="bridge=vmbr2,name=eth1")),
]


@pytest.mark.slow
@pytest.mark.parametrize(("entry", "edit", "writes"), EDITS, ids=[f"{one[0]['name']} {one[1]}" for one in EDITS])
def test_edit_changes_one_thing(node, entry, edit, writes):
    assert node.apply(entry | edit) == writes


def test_own_defaults_are_enforced(node):
    assert node.apply(ERP, defaults={"memory": "2G", "running": True}) == [*config(memory="2048"), ("start", {})]


@pytest.mark.parametrize(("old", "new"), [("10.1.0.5/24", "10.1.0.6/24"), ("10.2.0.5/32", "10.3.0.5/32")])
def test_reachable_gateway_and_its_tag_stay(node, old, new):
    node.of(APP, "config", "PUT", **interface(f"ip={old},gw=10.1.0.1,tag=5")[0][1])
    assert node.apply(APP | {"address": new}) == interface(f"ip={new},gw=10.1.0.1,tag=5")


def test_every_guest_of_a_run_loses_its_tag(node):
    node.apply(ERP, WEB, defaults={"network": "lan"})
    assert "tag" not in node.of(ERP, "config")["net1"] + node.of(WEB, "config")["net0"]


def test_untagged_default_network_adds_no_interface(node):
    node.of(ERP, "config", "PUT", delete="net1")
    assert node.apply(ERP, defaults={"network": "lan"}) == []


def test_cd_drive_never_replaces_a_disk(node):
    drive = {"disks": {"ide0": {"media": "cdrom", "file": ISO}}}
    assert "disks.ide0: the VM has a disk in this slot" in node.refusal(ERP | drive)


def test_replaced_keeps_protection_firmware_and_memory(node):
    assert node.apply(ERP, state="replaced") == config(delete="cores,description,startup")
    assert node.apply(APP | {"features": {"nesting": True}}, state="replaced") == config(features="nesting=1")


def test_implied_preset_keeps_features_with_replaced(node):
    assert node.apply(APP, state="replaced") == []


def test_overridden_keeps_what_a_clone_inherited(node):
    assert node.apply(ERP | {"clone": 900}, state="overridden", allow_remove=["201 web"]) == [("201", {"purge": "1"})]


def test_absent_removes_only_the_named_guest(node):
    gone = {"state": "absent", "image": "no-longer-listed"}
    assert "its data would be lost" in node.refusal(WEB | gone)
    assert "it is protected" in node.refusal(ERP | gone, allow_remove=["200 erp"])
    assert "belongs to the VM web" in node.refusal(WEB | gone | {"name": "old"}, allow_remove=["201 web"])
    assert node.apply(ERP, WEB | gone, allow_remove=["200 erp", "201 web"]) == [("201", {"purge": "1"})]
    with pytest.raises(InputError, match=r"pve_guests\[web\].state: expected present or absent"):
        stages_of([WEB | {"state": "absnt"}])
    with pytest.raises(InputError, match="state: absent is only valid for a single guest"):
        stages_of([WEB], defaults=gone)


def test_new_address_creates_no_second_guest(node):
    dns = {"name": "dns", "kind": "container", "image": TEMPLATE, "storage": "tank"}
    old, new = dns | {"address": "192.168.30.53"}, dns | {"address": "192.168.30.54"}
    node.apply(old)
    assert "the container dns already exists with the VMID 30053. Set vmid: 30053" in node.refusal(new)
    assert node.apply(old, new)[0][1]["vmid"] == "30054"


def test_false_as_text_stops_nothing(node):
    node.of(ERP, "status/start", "POST")
    assert node.apply(ERP | {"template": "false", "packages": ["vim"]}) == []
    assert stages_of([ERP | {"packages": ["vim"]}], defaults={"template": "no"}).late["vm"] == []


@pytest.mark.parametrize("value", ["flase", "", 2, ["false"]])
def test_mistyped_boolean_is_an_error(value):
    for key in ("template", "running", "restart", "rename", "protection", "full", "onboot"):
        with pytest.raises(InputError, match=rf"pve_guests\[erp\].{key}: expected true or false"):
            stages_of([ERP | {key: value}])
        with pytest.raises(InputError, match=rf"pve_guest_defaults.{key}: expected true or false"):
            stages_of([ERP], defaults={key: value})


def test_mistyped_options_are_errors(node):
    assert "discard: expected a boolean" in node.refusal(ERP | {"disks": {"ide0": {"discard": "no!"}}})
    assert "create_only: no option" in node.refusal(ERP | {"cores": 1, "create_only": ["core"]})


def test_disk_grows_the_boot_disk_whose_slot_is_listed_too(node):
    writes = node.apply(ERP | {"disk": "100G", "disks": {"ide0": {"ssd": True}}})
    assert [(call, list(params)) for call, params in writes] == [("resize", ["disk", "size"]), ("config", ["ide0"])]
    assert writes[0][1] == {"disk": "ide0", "size": "100G"}


def test_vlan_goes_to_the_first_interface_whose_slot_is_listed_too(node):
    node.of(ERP, "config", "PUT", net2="virtio,bridge=vmbr2")
    writes = node.apply(ERP | {"vlan": 8, "networks": {"net1": {"firewall": True}}})
    assert writes == config(net1="bridge=vmbr1,firewall=1,macaddr=BC:24:11:00:00:01,model=e1000,tag=8")


def test_tag_is_removed_from_an_interface_with_other_settings(node):
    edit = {"address": "dhcp", "networks": {"net0": {"firewall": True}}}
    assert node.apply(APP | edit) == interface("firewall=1,ip=dhcp")


def test_routed_guest_loses_gateway_and_tag_in_an_ordinary_subnet(node):
    node.of(APP, "config", "PUT", **interface("ip=10.2.0.5/32,gw=10.1.0.1,tag=5")[0][1])
    assert node.apply(APP | {"address": "10.3.0.5/24"}) == interface("ip=10.3.0.5/24")


def test_complete_interface_gets_no_tag_or_gateway(node):
    node.of(APP, "config", "PUT", **interface("ip=192.168.30.5/24")[0][1])
    own = {"name": "lan0", "bridge": "vmbr1", "ip": "192.168.30.5/24"}
    assert node.apply(APP | {"address": "192.168.30.5", "vlan": 30, "networks": {"net0": own}}) == []


def test_module_keeps_the_firmware_when_it_replaces(node):
    assert node.module(VirtualMachine, config=[{"vmid": 200, "name": "erp"}], state="replaced")["changed"]
    assert node.of(ERP, "config")["bios"] == "ovmf"
