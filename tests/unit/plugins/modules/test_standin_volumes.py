# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stand-in's volumes on three nodes: they exist, are listed where Proxmox lists them, and can be lost."""

import json
import sys

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from pvestandin import guest_volumes, guests, pvefiles
from pvestandin.cli import pvesm
from pvestandin.errors import Failure
from pvestandin.storage import volumes

DEFINITIONS = {
    "files": "dir: files\n\tpath /srv/files",
    "nas": "dir: nas\n\tpath /srv/nas\n\tshared 1",
    "thin": "lvmthin: thin\n\tvgname pve\n\tthinpool data",
    "san": "lvm: san\n\tvgname san\n\tshared 1",
    "tank": "zfspool: tank\n\tpool tank",
    "ceph": "rbd: ceph\n\tpool ceph",
}
SHARED = ("nas", "san", "ceph")


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    storages = "".join(f"{text}\n\tcontent images,rootdir\n\n" for text in DEFINITIONS.values())
    made = Cluster(tmp_path, monkeypatch, storages)
    (made.root / "var/lib/vz/template/cache").mkdir(parents=True)
    (made.root / "var/lib/vz/template/cache/debian.tar.zst").touch()
    return made


def rows(cluster, node, storage, **filters):
    return cluster.call("GET", f"/nodes/{node}/storage/{storage}/content", **filters)


def listed(cluster, node):
    return {row["volid"] for storage in DEFINITIONS for row in rows(cluster, node, storage)}


def assert_in_step(cluster):
    """Each node lists exactly the volumes of its guests, and the shared ones of all guests."""
    for node in cluster.nodes:
        assert listed(cluster, node) == {
            volid
            for vmid, known in pvefiles.guests().items()
            for volid in guest_volumes.named(known["type"], guests.read(known["node"], vmid, known["type"]))
            if known["node"] == node or volid.startswith(SHARED)
        }


def outcome(cluster, method, path, **params):
    upid = cluster.call(method, path, **params)
    return cluster.call("GET", f"/nodes/{upid.split(':')[1]}/tasks/{upid}/status")["exitstatus"]


def vm(cluster, storage, **more):
    cluster.task("POST", "/nodes/pve1/qemu", vmid=100, scsi0=f"{storage}:1", **more)
    return cluster.config(100)["scsi0"].partition(",")[0]


def container(cluster, storage):
    cluster.task("POST", "/nodes/pve1/lxc", vmid=200, ostemplate="local:vztmpl/debian.tar.zst", rootfs=f"{storage}:1")


@pytest.mark.parametrize("storage", DEFINITIONS)
def test_the_life_of_a_vm(cluster, storage):
    vm(cluster, storage, efidisk0=f"{storage}:1", tpmstate0=f"{storage}:1", ide2=f"{storage}:cloudinit")
    assert len(listed(cluster, "pve1")) == 4
    for method, path, params in (
        ("POST", "/nodes/pve1/qemu/100/config", {"scsi1": f"{storage}:2"}),
        ("POST", "/nodes/pve1/qemu/100/clone", {"newid": 101}),
        ("POST", "/nodes/pve1/qemu/101/move_disk", {"disk": "scsi1", "storage": "nas" if storage != "nas" else "san"}),
        ("POST", "/nodes/pve1/qemu/100/migrate", {"target": "pve2"}),
        ("POST", "/nodes/pve2/qemu/100/status/start", {}),
        ("POST", "/nodes/pve2/qemu/100/migrate", {"target": "pve1", "online": 1, "with-local-disks": 1}),
        ("POST", "/nodes/pve1/qemu/100/status/stop", {}),
        ("POST", "/nodes/pve1/qemu/100/template", {}),
        ("DELETE", "/nodes/pve1/qemu/101", {}),
        ("DELETE", "/nodes/pve1/qemu/100", {}),
    ):
        cluster.task(method, path, **params)
        assert_in_step(cluster)


@pytest.mark.parametrize(
    ("storage", "keys"),
    [("files", {"ctime", "parent", "used"}), ("thin", {"ctime"}), ("tank", {"name", "parent"})],
)
def test_keys_and_filters(cluster, storage, keys):
    volid = vm(cluster, storage)
    container(cluster, storage)
    cluster.task("PUT", "/nodes/pve1/qemu/100/resize", disk="scsi0", size="3G")
    (row,) = rows(cluster, "pve1", storage, content="images")
    common = {"volid": volid, "vmid": 100, "content": "images", "format": "raw", "size": 3 << 30}
    assert {key: row[key] for key in row.keys() - keys} == common and keys < row.keys()
    assert rows(cluster, "pve1", storage, vmid=200) == rows(cluster, "pve1", storage, content="rootdir") != []


@pytest.mark.parametrize(
    ("storage", "parent"),
    [("nas", "../100/base-100-disk-0.raw"), ("tank", "base-100-disk-0@__base__"), ("ceph", "base-100-disk-0@__base__")],
)
def test_a_linked_clone_has_a_parent(cluster, storage, parent):
    vm(cluster, storage)
    cluster.task("POST", "/nodes/pve1/qemu/100/template")
    cluster.task("POST", "/nodes/pve1/qemu/100/clone", newid=101)
    assert_in_step(cluster)
    assert [row["parent"] for row in rows(cluster, "pve1", storage, vmid=101)] == [parent]
    base = cluster.config(100)["scsi0"].partition(",")[0]
    assert "still in use" in outcome(cluster, "DELETE", f"/nodes/pve1/storage/{storage}/content/{base}")


def test_the_state_of_a_snapshot_goes_with_it(cluster):
    vm(cluster, "thin", start=1)
    cluster.task("POST", "/nodes/pve1/qemu/100/snapshot", snapname="before", vmstate=1)
    assert "thin:vm-100-state-before" in listed(cluster, "pve1")
    cluster.task("DELETE", "/nodes/pve1/qemu/100/snapshot/before")
    assert_in_step(cluster)


def test_a_migration_to_another_type_of_storage(cluster):
    vm(cluster, "files")
    cluster.task("POST", "/nodes/pve1/qemu/100/migrate", target="pve2", targetstorage="thin")
    assert listed(cluster, "pve2") == {"thin:vm-100-disk-0"}
    assert_in_step(cluster)


def test_a_failed_creation_leaves_no_volume(cluster):
    assert outcome(cluster, "POST", "/nodes/pve1/qemu", vmid=100, scsi0="nas:1", scsi1="thin:1,format=qcow2") != "OK"
    assert_in_step(cluster)


@pytest.mark.parametrize(
    ("storage", "error"),
    [
        ("files", "volume 'files:100/vm-100-disk-0.raw' does not exist"),
        ("nas", "volume 'nas:100/vm-100-disk-0.raw' does not exist"),
        ("thin", "no such logical volume pve/vm-100-disk-0"),
        ("san", "can't activate LV '/dev/san/vm-100-disk-0'"),
        ("tank", "timeout: no zvol device link for 'vm-100-disk-0'"),
        ("ceph", "start failed: QEMU exited with code 1"),
    ],
)
def test_a_lost_volume_prevents_the_start(cluster, monkeypatch, storage, error):
    volid = vm(cluster, storage)
    assert_in_step(cluster)
    monkeypatch.setattr(sys, "argv", ["pvesm", "free", volid])
    assert pvesm.main() == 0
    assert [listed(cluster, node) for node in cluster.nodes] == [set()] * 3
    assert outcome(cluster, "POST", "/nodes/pve1/qemu/100/status/start").startswith(error)


def test_a_guest_does_not_start_where_its_storage_is_not_enabled(cluster):
    vm(cluster, "tank")
    cluster.call("PUT", "/storage/tank", nodes="pve2")
    error = outcome(cluster, "POST", "/nodes/pve1/qemu/100/status/start")
    assert error == "storage 'tank' is not available on node 'pve1'"


@pytest.mark.parametrize("storage", ["files", "nas"])
def test_a_deleted_file_stays_lost(cluster, storage):
    vm(cluster, storage)
    assert_in_step(cluster)
    (cluster.root / f"srv/{storage}/images/100/vm-100-disk-0.raw").unlink()
    assert [listed(cluster, node) for node in cluster.nodes * 2] == [set()] * 6


def test_a_start_makes_the_cloud_init_drive_again(cluster):
    vm(cluster, "thin", ide2="thin:cloudinit")
    cluster.task("DELETE", "/nodes/pve1/storage/thin/content/vm-100-cloudinit")
    cluster.task("POST", "/nodes/pve1/qemu/100/status/start")
    assert_in_step(cluster)


@pytest.mark.parametrize(
    ("storage", "node", "result"),
    [
        ("nas", "pve3", "OK"),
        ("ceph", "pve3", "OK"),
        ("tank", "pve2", "OK"),
        ("tank", "pve3", "zfs error: cannot open 'tank/subvol-200-disk-0': dataset does not exist"),
    ],
)
def test_a_moved_file_finds_shared_volumes_and_replicas(cluster, storage, node, result):
    container(cluster, storage)
    if storage == "tank":
        cluster.call("POST", "/cluster/replication", id="200-0", type="local", target="pve2")
        cluster.call("GET", "/nodes/pve1/replication")
    (cluster.pve / f"nodes/{node}/lxc").mkdir()
    (cluster.pve / "nodes/pve1/lxc/200.conf").rename(cluster.pve / f"nodes/{node}/lxc/200.conf")
    assert outcome(cluster, "POST", f"/nodes/{node}/lxc/200/status/start") == result


def test_guests_and_replicas_of_an_older_stand_in_are_adopted_once(cluster):
    cluster.write("nodes/pve1/qemu-server/100.conf", "scsi0: tank:vm-100-disk-0,size=1G\n", volumes=False)
    copy = {"tank:vm-100-disk-0": {"100-0": "a"}}
    cluster.write("standin-replication.json", json.dumps({"snapshots": {"pve1": copy, "pve2": copy}}))
    for node in cluster.nodes:
        with cluster.on(node):
            guest_volumes.adopt()
    assert [listed(cluster, node) for node in cluster.nodes] == [set(copy), set(copy), set()]
    cluster.task("DELETE", "/nodes/pve1/storage/tank/content/vm-100-disk-0")
    guest_volumes.adopt()
    assert listed(cluster, "pve1") == set()


@pytest.fixture
def busy_volumes(monkeypatch):
    def refuse(volid):
        raise Failure(f"{volid} is busy")

    monkeypatch.setattr(volumes, "free", refuse)


@pytest.mark.usefixtures("busy_volumes")
def test_a_migration_that_cannot_free_the_original_fails_with_its_guest_running_on_the_target(cluster):
    vm(cluster, "thin", start=1)
    options = {"target": "pve2", "online": 1, "with-local-disks": 1}
    assert outcome(cluster, "POST", "/nodes/pve1/qemu/100/migrate", **options) == "migration problems"
    assert cluster.call("GET", "/nodes/pve2/qemu/100/status/current")["status"] == "running"
    assert listed(cluster, "pve1") == listed(cluster, "pve2") == {"thin:vm-100-disk-0"}


@pytest.mark.usefixtures("busy_volumes")
def test_a_move_that_cannot_free_the_original_succeeds_and_the_vm_forgets_it(cluster):
    vm(cluster, "thin")
    assert outcome(cluster, "POST", "/nodes/pve1/qemu/100/move_disk", disk="scsi0", storage="tank", delete=1) == "OK"
    assert guests.read("pve1", "100").volumes == {"tank:vm-100-disk-0"}
    assert listed(cluster, "pve1") == {"thin:vm-100-disk-0", "tank:vm-100-disk-0"}
