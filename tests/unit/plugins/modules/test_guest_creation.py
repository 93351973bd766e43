# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""New guests get the built-in defaults, also if their creation is interrupted."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import errors, wording
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import TaskError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.run import GuestModule
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.approval import unapproved
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_guests import ISO, TEMPLATE
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_entries import ERP, IMAGE, WEB, Node
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_settings import Estate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_vm import FOREIGN, from_esxi
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of

NEW = {"name": "new", "kind": "vm", "vmid": 400, "storage": "tank"}


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Node(tmp_path, monkeypatch)


class Killed(BaseException):
    pass


CREATIONS = {
    "container": ({"kind": "container", "image": TEMPLATE}, ["lxc", "start", "config"], ""),
    "image": ({"image": IMAGE, "disk": "40G", "description": "Mine"}, ["qemu", "resize", "start", "config"], "Mine"),
    "clone": ({"clone": 200}, ["clone", "config", "start", "config"], "Ask accounting"),
    "import": ({"source": "esxi:ha-datacenter/datastore1/erp/erp.vmx"}, ["qemu", "config", "start", "config"], ""),
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "done"), [(name, n + 1) for name, one in CREATIONS.items() for n in range(len(one[1]))]
)
def test_next_run_finishes_a_killed_creation(node, monkeypatch, name, done):
    more, calls, notes = CREATIONS[name]
    from_esxi(node, monkeypatch, FOREIGN)
    entry, send = NEW | more, node.send

    def until_killed(*call):
        if len(node.writes) == done:
            raise Killed
        return send(*call)

    node.send = until_killed
    with pytest.raises(Killed):
        node.attempt(entry)
    node.send = send
    assert [path.rpartition("/")[2] for _method, path, _form in node.writes] == calls[:done]
    assert [call for call, _form in node.apply(entry)] == calls[done:]
    settings = node.of(entry, "config")
    assert (settings["onboot"], settings.get("description", "")) == (1, notes)
    node.of(entry, "status/stop", "POST")
    assert node.apply(entry) == []


@pytest.mark.parametrize("name", CREATIONS)
def test_approved_plan_covers_the_run_after_a_failed_start(node, monkeypatch, name):
    from_esxi(node, monkeypatch, FOREIGN)
    entry, send = NEW | CREATIONS[name][0], node.send

    def plan(entry):
        changes = []
        real = GuestModule.result

        def result(*arguments, **limits):
            found = real(*arguments, **limits)
            changes.extend(wording.changes_in(found))
            return found

        with monkeypatch.context() as here:
            here.setattr(GuestModule, "result", result)
            node.attempt(entry, check=True)
        return [line(STEPS["resources.cluster"], "pve1", one) for one in changes]

    def no_start(method, path, *rest):
        if path.endswith("/status/start"):
            raise TaskError(
                "UPID:pve1:00001000:00002000:69000000:qmstart:100:root@pam:", "bridge 'vmbr0' does not exist", []
            )
        return send(method, path, *rest)

    approved = plan(entry)
    node.send = no_start
    assert node.attempt(entry)["failed"]
    node.send = send
    rest = plan(entry)
    assert rest and unapproved(rest, approved) == []
    assert unapproved(plan(entry | {"description": "Other notes"}), approved)


def test_clone_keeps_the_devices_of_its_source(node):
    assert node.apply(NEW | {"clone": 200}, defaults={"image": IMAGE})[1] == ("config", {"onboot": "1"})
    node.of(WEB, "config", "PUT", delete="scsi1")
    writes = node.apply(NEW | {"vmid": 401, "clone": 201, "address": "dhcp"})
    assert writes[1] == ("config", {"onboot": "1", "ipconfig0": "ip=dhcp"})


def test_listed_devices_add_to_the_implied_ones(node):
    devices = {
        "disks": {"ide0": "1G", "ide2": "2G"},
        "networks": {"net1": {"bridge": "vmbr1"}},
        "ipconfig": {"ipconfig1": {"ip": "dhcp"}},
    }
    form = node.apply(NEW | devices | {"image": IMAGE, "iso": ISO, "address": "192.168.30.7"})[0][1]
    assert {key: value for key, value in form.items() if key.startswith(("ide", "scsi30", "net", "ipconfig"))} == {
        "ide0": "tank:1,discard=on",
        "ide1": f"{ISO},media=cdrom",
        "ide2": "tank:2,discard=on",
        "scsi30": "tank:cloudinit",
        "net0": "bridge=vmbr0,model=virtio,tag=30",
        "net1": "bridge=vmbr1,model=virtio",
        "ipconfig0": "gw=192.168.30.1,ip=192.168.30.7/24",
        "ipconfig1": "ip=dhcp",
    }


def test_only_new_vms_get_the_default_time_zone(node):
    created = node.attempt(NEW, ERP | {"cores": 2})["created"]
    found = stages_of([NEW, ERP, WEB | {"timezone": "UTC"}], defaults={"packages": ["vim"]}, created=created)
    assert [one["timezone"] for one in found.hosts] == ["host", None, "UTC"]


def test_imported_disk_grows_before_the_conversion(node):
    entry = ERP | {"template": True, "storage": "tank", "disks": {"scsi1": {"import_from": IMAGE, "size": "40G"}}}
    assert [call for call, _form in node.apply(entry)] == ["config", "resize", "template"]


@pytest.mark.parametrize("key", ["node", "storage", "source"])
def test_malformed_names_create_nothing(node, key):
    for name in (" ", ".", "..", "a/b", "-a", "..:a"):
        assert key in node.refusal(NEW | {key: name})


@pytest.mark.parametrize(
    ("kind", "more"), [("qemu", {}), ("lxc", {"ostemplate": "local:vztmpl/one.tar.zst", "storage": "tank"})]
)
def test_stand_in_takes_a_vmid_before_the_task_starts(tmp_path, monkeypatch, kind, more):
    estate = Estate(tmp_path, monkeypatch)
    monkeypatch.setattr("pvestandin.tasks.start", lambda *_words, **_arguments: "UPID")
    estate.call("POST", f"/nodes/pve1/{kind}", vmid="100", **more)
    with pytest.raises(AssertionError, match="100 already exists"):
        estate.call("POST", f"/nodes/pve2/{kind}", vmid="100", **more)


def test_plan_summarizes_what_a_new_clone_inherits(tmp_path, monkeypatch):
    declared = []

    def note_changes(result, _describe):
        declared.extend(wording.changes_in(result))
        return result

    monkeypatch.setattr(errors, "with_done", note_changes)
    Estate(tmp_path, monkeypatch).play(
        {"name": "a", "kind": "vm", "vmid": 100, "clone": 900, "address": "192.0.2.8"}, check=True
    )
    assert (
        declared[0].summary
        == "on pve1, clone of 900, memory 1 GiB, scsi0 4G on local-lvm, net0 on vmbr0 VLAN 30, address 192.0.2.8/24, started"
    )
