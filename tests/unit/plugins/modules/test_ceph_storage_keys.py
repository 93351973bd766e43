# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""After a new key for client.admin, site.yml renews the copies of the storages that it has added."""

import os

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_storage_keys import CephStorageKeys
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.phases import ceph
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import SEEN, Run

from ..module_utils.ceph.fake_ceph import FakeCeph
from ..module_utils.fake_api import run_module
from .health_rack import NODES, Hostvars, Rack

OLD, NEW = "AQOldKey==", "AQNewKey=="
KEYRING = '[client.admin]\n\tkey = {}\n\tcaps mon = "allow *"\n'
ADMIN = "priv/ceph.client.admin.keyring"
FILES = {
    "storage.cfg": "rbd: vm\n\ncephfs: cephfs\n\nrbd: other\n\nrbd: own\n\tusername own\n\nrbd: far\n\tmonhost 203.0.113.1\n",
    ADMIN: KEYRING.format(NEW),
    **{f"priv/ceph/{name}.keyring": KEYRING.format(OLD) for name in ("vm", "other", "own", "far")},
    "priv/ceph/cephfs.secret": f"{OLD}\n",
}
KEYS = [{"entity": "client.admin", "key": NEW}]


def write_files(folder):
    for name, text in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


@pytest.fixture
def pve(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    write_files(tmp_path / "etc/pve")
    return tmp_path / "etc/pve"


def renew(pve, monkeypatch, *storages, check=False):
    module = CephStorageKeys(lambda _module: FakeCeph({"auth get *": KEYS}), Machine(pve.parents[1]))
    arguments = {"storages": list(storages), "_ansible_check_mode": check}
    result = run_module(monkeypatch, lambda _connect: module.run(), arguments, [])
    assert "AQ" not in str(result)
    return result


def changed_files(pve):
    return {name: (pve / name).read_text() for name, text in FILES.items() if (pve / name).read_text() != text}


def test_only_the_named_copies_are_renewed_and_only_once(pve, monkeypatch):
    predicted = renew(pve, monkeypatch, "vm", "cephfs", check=True)
    assert (len(predicted["changes"]), changed_files(pve)) == (2, {})
    assert renew(pve, monkeypatch, "vm", "cephfs")["changes"] == predicted["changes"]
    assert changed_files(pve) == {"priv/ceph/vm.keyring": FILES[ADMIN], "priv/ceph/cephfs.secret": f"{NEW}\n"}
    assert not renew(pve, monkeypatch, "vm", "cephfs")["changed"]


@pytest.mark.parametrize("name", ["own", "far", "../ceph.client.admin"])
def test_no_other_user_or_cluster_gets_the_admin_key(pve, monkeypatch, name):
    assert f"no storage {name} has a copy" in renew(pve, monkeypatch, "vm", name)["msg"]
    assert changed_files(pve) == {}


def test_a_stale_admin_keyring_is_not_copied(pve, monkeypatch):
    (pve / ADMIN).write_text(KEYRING.format("AQOlder=="))
    assert "does not have the key of client.admin either" in renew(pve, monkeypatch, "vm")["msg"]
    assert list(changed_files(pve)) == [ADMIN]


@pytest.mark.parametrize(
    ("more", "renewed"),
    [({}, ["vm", "cephfs"]), ({"pve_storage_definitions": [{"storage": "vm", "keyring": "given"}]}, ["cephfs"])],
)
def test_the_plan_has_a_line_for_each_added_storage_and_a_note_on_the_rest(tmp_path, monkeypatch, more, renewed):
    rack = Rack(tmp_path, monkeypatch)
    write_files(tmp_path / "pve")
    rack.ceph["auth get"] = KEYS
    read = rack.host().run
    inventory = {
        "pve_ceph_members": list(NODES),
        "pve_ceph_mons": list(NODES),
        "pve_ceph_network": "192.0.2.0/24",
        "pve_ceph_pools": [
            {"name": "vm", "add_storages": True},
            {"name": "own", "add_storages": True},
            {"name": "other"},
        ],
        "pve_ceph_filesystems": [{"name": "cephfs", "add_storage": "yes"}],
        **more,
    }
    hosts = {
        name: {**inventory, "inventory_hostname": name, SEEN: read.host(name).result("__pve_verify")} for name in NODES
    }
    run = Run({**hosts["pve1"], "ansible_play_hosts": list(NODES), "hostvars": Hostvars(hosts)}, DataLoader())
    run.planning = True
    *notes, call = ceph.storage_keys(run.own)
    assert (call.arguments, len(call.changes)) == ({"storages": renewed}, len(renewed))
    assert len(notes) == 4 - len(renewed) and "priv/ceph/own.keyring" in notes[-1]
    assert task(run, "ceph.storage_keys").problems == []
