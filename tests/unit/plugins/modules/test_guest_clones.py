# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Clones on another node than their source, and nodes that lack a storage."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.images import GuestImage
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster, Killed
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import after, migrate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of

STORAGES = "".join(
    f"{kind}: {name}\n\tcontent images,rootdir{more}\n\n"
    for kind, name, more in (
        ("dir", "local", ",iso\n\tpath /var/lib/vz"),
        ("dir", "nas", "\n\tpath /srv/nas\n\tshared 1"),
        ("dir", "one", "\n\tpath /srv/one\n\tnodes pve1"),
        ("dir", "two", "\n\tpath /srv/two\n\tnodes pve2"),
        ("dir", "nvme", ",iso\n\tpath /mnt/nvme\n\tcreate-base-path 0"),
        ("lvm", "chain", "\n\tvgname chain\n\tsnapshot-as-volume-chain 1"),
        ("zfspool", "tank", "\n\tpool tank\n\tnodes pve2"),
    )
)
CLONE = {"vmid": "310", "name": "ci", "clone": 800, "node": "pve2", "cores": 2, "running": True}
NOTES = "Golden\n\nbaremetal.proxmox has not finished creating ci."


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    found = Cluster(tmp_path, monkeypatch, STORAGES)
    for node in ("pve1", "pve3"):
        (tmp_path / node / "mnt/nvme").mkdir(parents=True)
    return found


def template(cluster, storage, more="", cloud_init=None):
    text = f"#Golden\nscsi0: {storage}:800/base-800-disk-0.qcow2,serial=database-1,size=1G\ntemplate: 1\n{more}"
    text += f"scsi30: {cloud_init or storage}:800/vm-800-cloudinit.qcow2,media=cdrom\n"
    cluster.write("nodes/pve1/qemu-server/800.conf", text)


def names(writes):
    return " ".join(path.rpartition("/")[2] for path, _form in writes)


def test_clone_of_a_local_template_is_made_beside_it_and_migrated(cluster):
    template(cluster, "local")
    notes = f"{NOTES}\nbaremetal.proxmox has not finished moving it to its node."
    assert cluster.apply(VirtualMachine, CLONE) == [
        ("/nodes/pve1/qemu/800/clone", {"newid": "310", "name": "ci", "full": "1", "description": notes}),
        ("/nodes/pve1/qemu/310/migrate", {"target": "pve2"}),
        ("/nodes/pve2/qemu/310/config", {"description": NOTES}),
        ("/nodes/pve2/qemu/310/config", {"cores": "2"}),
        ("/nodes/pve2/qemu/310/status/start", {}),
        ("/nodes/pve2/qemu/310/config", {"description": "Golden"}),
    ]
    cluster.task("POST", "/nodes/pve2/qemu/310/status/stop")
    cluster.task("POST", "/nodes/pve2/qemu/310/migrate", target="pve1")
    assert names(cluster.apply(VirtualMachine, CLONE)) == "start"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("source", "storage", "calls"),
    [
        ("nas", "nas", "clone config start"),
        ("nas", "local", "clone migrate config config start config"),
        ("local", "nas", "clone migrate config config start config"),
        ("one", "two", "clone migrate config config start config"),
        ("nas", "tank", "clone migrate move_disk move_disk config config start config"),
    ],
)
def test_clone_reaches_its_storage(cluster, source, storage, calls):
    template(cluster, source)
    assert names(cluster.apply(VirtualMachine, CLONE | {"full": True, "storage": storage})) == calls
    volumes = [text for key, text in cluster.config(310).items() if key.startswith(("scsi", "unused"))]
    assert (cluster.node_of(310), [one.partition(":")[0] for one in volumes]) == ("pve2", [storage, storage])


@pytest.mark.parametrize("path", ["/nodes/pve1/qemu/800/clone", "/nodes/pve1/tasks"], ids=["at_once", "on_its_detour"])
def test_clone_that_somebody_removes_gets_no_further_call(cluster, monkeypatch, path):
    template(cluster, "local")
    file = cluster.pve / "nodes/pve1/qemu-server/310.conf"
    after(cluster, monkeypatch, path, lambda: file.unlink(missing_ok=True))
    assert "somebody has removed it" in cluster.module(VirtualMachine, config=[CLONE])["msg"]
    assert [call[1] for call in cluster.writes] == ["/nodes/pve1/qemu/800/clone"]


def test_clone_stays_linked_if_only_the_cloud_init_drive_is_local(cluster):
    template(cluster, "nas", cloud_init="local")
    cluster.apply(VirtualMachine, CLONE | {"storage": "two"})
    assert cluster.node_of(310) == "pve2"
    assert cluster.config(310)["scsi0"].startswith("nas:800/base-800-disk-0.qcow2/")


@pytest.mark.slow
@pytest.mark.parametrize("done", range(1, 8))
def test_next_run_finishes_a_killed_detour(cluster, done):
    template(cluster, "local")
    clone = CLONE | {"storage": "tank"}
    cluster.fuse = done
    with pytest.raises(Killed):
        cluster.module(VirtualMachine, config=[clone])
    calls = ["clone", "migrate", "move_disk", "move_disk", "config", "config", "start", "config"]
    assert names(cluster.apply(VirtualMachine, clone)).split() == calls[done:]
    assert (cluster.node_of(310), cluster.runs(310), cluster.config(310)["description"]) == ("pve2", True, "Golden")


def test_container_is_cloned_to_another_node(cluster):
    cluster.write("nodes/pve1/lxc/800.conf", "rootfs: local:800/base-800-disk-0.raw,size=1G\ntemplate: 1\n")
    writes = cluster.apply(Container, CLONE | {"storage": "tank"})
    assert names(writes) == "clone migrate move_volume config config start config"
    assert (cluster.node_of(310), cluster.config(310)["rootfs"]) == ("pve2", "tank:subvol-310-disk-0,size=1G")


def test_template_and_its_clones_in_one_run(cluster):
    base = {"name": "base", "kind": "vm", "vmid": 800, "template": True}
    clones = [{"name": f"w{n}", "kind": "vm", "vmid": 310 + n, "clone": "base", "node": f"pve{n}"} for n in (1, 2, 3)]
    cluster.apply(VirtualMachine, *stages_of([base, *clones], defaults={"storage": "local"}).first["vm"])
    assert [cluster.node_of(310 + number) for number in (1, 2, 3)] == ["pve1", "pve2", "pve3"]


@pytest.mark.parametrize(
    ("source", "line", "options", "message"),
    [
        ("local", "", {"full": False}, "a linked clone on a local storage cannot leave pve1"),
        ("nas", "ide2: local:iso/a.iso,media=cdrom\n", {}, "the local image local:iso/a.iso in ide2"),
        ("local", "usb0: host=1-2\n", {}, "usb0 of its source only exists on pve1"),
        ("local", "ide2: cdrom,media=cdrom\nserial0: /dev/ttyS0\n", {}, "ide2, serial0 of its source only exists"),
        ("local", "", {"node": None, "full": True, "storage": "two"}, "two is not available on pve1"),
        ("one", "", {}, "storage one of its source is not available on pve2"),
        ("nvme", "", {}, "storage nvme of its source is not available on pve2"),
        ("local", "", {"storage": "one"}, "one is not available on pve2"),
        ("one", "", {"storage": "tank"}, "cannot copy from one to tank on pve2"),
        ("local", "", {"node": "pve3"}, "pve3 is offline"),
    ],
)
def test_impossible_clone_is_refused_beforehand(cluster, source, line, options, message):
    template(cluster, source, line)
    cluster.set_offline("pve3")
    assert message in cluster.refusal(VirtualMachine, CLONE | options)


@pytest.mark.parametrize(
    ("options", "chosen"),
    [
        ({"storage": "nas", "disks": {"scsi0": {"format": "raw"}}}, "raw"),
        ({"storage": "chain"}, "raw"),
        ({"storage": "chain", "node": "pve1"}, None),
    ],
)
def test_clone_that_cannot_be_qcow2(cluster, options, chosen):
    template(cluster, "local")
    assert cluster.apply(VirtualMachine, CLONE | {"full": True, **options})[0][1].get("format") == chosen


def test_source_is_judged_as_the_run_leaves_it(cluster):
    template(cluster, "nas", "ide2: local:iso/a.iso,media=cdrom\n")
    writes = cluster.apply(VirtualMachine, CLONE, {"vmid": "800", "disks": {"ide2": None}})
    assert names(writes) == "config clone config start"


def test_container_needs_no_detour_to_a_shared_storage(cluster):
    cluster.write("nodes/pve1/lxc/800.conf", "rootfs: local:800/base-800-disk-0.raw,size=1G\ntemplate: 1\n")
    assert names(cluster.apply(Container, CLONE | {"storage": "nas"})) == "clone config start"


ON_NVME = {"vmid": "320", "disks": {"scsi0": {"storage": "nvme", "size": "1G"}}}


def test_placement_and_migration_avoid_a_node_without_the_disk(cluster):
    cluster.write("nodes/pve1/qemu-server/100.conf", "memory: 4096\n")
    cluster.apply(VirtualMachine, ON_NVME)
    assert cluster.node_of(320) == "pve3"
    assert "storage nvme is not active on pve2" in migrate(cluster, {"vmid": 320, "node": "pve2"})["msg"]
    assert cluster.writes == []


def test_plan_names_the_inactive_storage_of_a_given_node(cluster):
    (warning,) = cluster.module(VirtualMachine, config=[ON_NVME | {"node": "pve2"}], check=True)["warnings"]
    assert "storage nvme is not active on pve2, only on pve1, pve3" in warning


def test_images_leave_out_a_node_without_the_disk(cluster):
    image = {"name": "a.iso", "storage": "nvme", "url": "https://images.example.org/a.iso"}
    result = cluster.module(GuestImage, config=[image], check=True)
    assert result["after"][0]["nodes"] == ["pve1", "pve3"]
    assert "storage nvme is not active on pve2" in result["warnings"][0]
