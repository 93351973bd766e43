# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""No guest is created empty beside the volumes of its VMID, whose configuration is lost."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from pvestandin.storage import features

STORAGES = """\
dir: local
\tpath /var/lib/vz
\tcontent images,rootdir,vztmpl

dir: data
\tpath /srv/data
\tcontent images,rootdir

dir: containers
\tpath /srv/containers
\tcontent rootdir
"""
ARCHIVE = "local:vztmpl/os.tar.zst"


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    found = Cluster(tmp_path, monkeypatch, STORAGES, ("pve1", "pve2"))
    for node in found.nodes:
        archive = tmp_path / node / "var/lib/vz/template/cache/os.tar.zst"
        archive.parent.mkdir(parents=True, exist_ok=True)
        archive.write_text("os")
    return found


def leave_volume(cluster, node, directory, name="vm-109-disk-0.raw"):
    file = cluster.base / node / directory / "images/109" / name
    file.parent.mkdir(parents=True)
    file.write_text("the only copy")
    return file


def container(storage):
    return {"vmid": 109, "hostname": "notes", "node": "pve2", "ostemplate": ARCHIVE, "rootfs": {"storage": storage}}


def vm(storage):
    return {"vmid": 109, "name": "notes", "node": "pve2", "disks": {"scsi0": {"storage": storage, "size": "1M"}}}


@pytest.mark.parametrize("check", [True, False])
@pytest.mark.parametrize("node", ["pve1", "pve2"])
@pytest.mark.parametrize(
    ("module", "item", "storage"),
    [(VirtualMachine, vm, "data"), (Container, container, "data"), (Container, container, "containers")],
)
def test_creation_is_refused(cluster, module, item, storage, node, check):
    leave_volume(cluster, node, f"srv/{storage}")
    result = cluster.module(module, config=[item(storage)], check=check)
    assert (result["failed"], cluster.writes) == (True, [])
    assert f"{storage}:109/vm-109-disk-0.raw on {node}" in result["msg"]
    assert "109.conf" in result["msg"] and "set ignore_volumes: ['109 notes']" in result["msg"]


def test_clone_is_refused(cluster):
    cluster.module(VirtualMachine, config=[vm("data") | {"vmid": 800, "name": "base", "template": True}])
    leave_volume(cluster, "pve2", "srv/data")
    result = cluster.module(VirtualMachine, config=[{"vmid": 109, "name": "notes", "clone": 800}])
    assert (result["failed"], cluster.writes) == (True, [])


def test_confirmation_names_the_guest_and_keeps_the_volume(cluster):
    file = leave_volume(cluster, "pve2", "srv/data")
    for other in ("109", "109 wiki", "110 notes"):
        assert cluster.module(VirtualMachine, config=[vm("data")], ignore_volumes=[other])["failed"]
    result = cluster.module(VirtualMachine, config=[vm("data")], ignore_volumes=["109 notes"])
    assert (result["failed"], result["created"], file.read_text()) == (False, [109], "the only copy")
    assert not cluster.module(VirtualMachine, config=[vm("data")])["changed"]


def test_volume_on_another_storage_is_a_warning(cluster):
    leave_volume(cluster, "pve1", "srv/data")
    result = cluster.module(VirtualMachine, config=[vm("local")])
    assert not result["failed"]
    assert "data:109/vm-109-disk-0.raw on pve1 has this VMID" in " ".join(result["warnings"])


def test_cloud_init_drive_holds_no_data(cluster):
    leave_volume(cluster, "pve1", "srv/data", "vm-109-cloudinit.qcow2")
    result = cluster.module(VirtualMachine, config=[vm("data")])
    assert (result["failed"], result["warnings"]) == (False, [])


def test_later_volume_is_found_on_a_storage_that_hides_it(cluster):
    leave_volume(cluster, "pve2", "srv/containers", "vm-109-disk-1.raw")
    result = cluster.module(Container, config=[container("containers")])
    assert "containers:109/vm-109-disk-1.raw on pve2" in result["msg"]


def test_volume_that_was_attached_without_its_size_gets_advice(cluster, monkeypatch):
    item = container("data") | {"rootfs": {"storage": "data", "size": "1G"}}
    cluster.module(Container, config=[item])
    cluster.write("nodes/pve2/lxc/109.conf", cluster.read("nodes/pve2/lxc/109.conf").replace(",size=1G", ""))
    monkeypatch.setattr(features, "real_size", lambda _volume, _noted: 2**30)
    assert "Run 'pct rescan --vmid 109'" in cluster.module(Container, config=[item])["msg"]
