# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Images as vendors publish them: compressed, or named .img."""

import bz2
import gzip
import hashlib
import lzma

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.images import GuestImage
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.site import Site
from ansible_collections.baremetal.proxmox.tests.fileserver import FileServer
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster, Killed
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of

RAW, QCOW2 = b"boot sector".ljust(1024, b"\0"), b"QFI\xfb and a system"
FILES = {
    "metal.raw.xz": lzma.compress(RAW),
    "home.qcow2.xz": lzma.compress(QCOW2),
    "router.img.gz": gzip.compress(RAW) + b"# signature",
    "wall.img.bz2": bz2.compress(RAW),
    "latest": lzma.compress(RAW),
    "cloud.img": QCOW2,
    "cut.raw.xz": lzma.compress(RAW)[:-20],
    "zipped": b"PK\x03\x04 and more",
}


@pytest.fixture
def server():
    with FileServer(FILES) as found:
        yield found


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch, "dir: local\n\tpath /var/lib/vz\n\tcontent import,iso\n", ["pve1"])


def image(server, name, file, **more):
    return {"name": name, "storage": "local", "url": f"{server.url}/{file}", **more}


def stored(node):
    return {one.name: one.read_bytes() for one in (node.root / "var/lib/vz").rglob("*") if one.is_file()}


@pytest.mark.system
@pytest.mark.parametrize(
    ("name", "file", "result"),
    [
        ("metal.raw", "metal.raw.xz", {"metal.raw": RAW}),
        ("home.qcow2.xz", "home.qcow2.xz", {"home.qcow2": QCOW2}),
        ("router.raw", "router.img.gz", {"router.raw": RAW}),
        ("wall.raw", "wall.img.bz2", {"wall.raw": RAW}),
        ("metal.raw", "latest", {"metal.raw": RAW}),
        ("setup.iso", "metal.raw.xz", {"setup.iso": RAW}),
    ],
)
def test_image_is_unpacked(node, server, name, file, result):
    checksum = hashlib.sha256(FILES[file]).hexdigest()
    ((path, form),) = node.apply(GuestImage, image(server, name, file, checksum=f"sha256:{checksum}"))
    assert (path, form["checksum"], form.get("compression")) == (
        "/nodes/pve1/storage/local/download-url",
        checksum,
        None,
    )
    assert stored(node) == result


@pytest.mark.system
@pytest.mark.parametrize(("name", "more"), [("cloud.img", {"type": "import"}), ("router.img.gz", {})])
def test_img_becomes_a_qcow2_image(node, server, name, more):
    node.apply(GuestImage, image(server, name, name, **more))
    assert {file: data[:4] for file, data in stored(node).items()} == {f"{name.removesuffix('.gz')}.qcow2": QCOW2[:4]}


@pytest.mark.system
@pytest.mark.parametrize(
    ("file", "message"),
    [
        ("cut.raw.xz", "Unexpected end of input"),
        ("zipped", "it is a zip file"),
        ("disk.tar.xz", "tar archives are not unpacked"),
        ("home.qcow2.xz", "a name that ends in .qcow2"),
        ("cloud.img", "a name that ends in .qcow2"),
    ],
)
def test_what_is_no_raw_disk_leaves_nothing(node, server, file, message):
    assert message in node.module(GuestImage, config=[image(server, "disk.raw", file)])["msg"]
    assert stored(node) == {}


@pytest.mark.parametrize(("file", "message"), [("zipped", "it is a zip file"), ("cloud.img", "it is a qcow2 image")])
def test_other_format_is_not_stored_as_raw(node, server, file, message):
    assert message in node.module(GuestImage, config=[image(server, "disk.raw", file)])["msg"]
    assert stored(node) == {}


@pytest.mark.system
def test_next_run_unpacks_the_download_of_a_killed_one(node, server):
    wanted = image(server, "metal.raw", "metal.raw.xz")
    node.fuse = 1
    with pytest.raises(Killed):
        node.module(GuestImage, config=[wanted])
    assert (node.apply(GuestImage, wanted), stored(node)) == ([], {"metal.raw": RAW})


@pytest.mark.parametrize("file", ["metal.raw.xz?v=2", "get?file=metal.raw.XZ"])
def test_remote_run_refuses_a_compressed_disk_image(node, server, file):
    login = {"api_host": "pve.example.org", "api_token_id": "root@pam!ci", "api_token_secret": "unused"}
    result = node.module(GuestImage, config=[image(server, "metal.raw", file)], **login)
    assert ("the API cannot unpack it" in result["msg"], node.writes) == (True, [])


def test_img_is_a_disk_image_only_for_a_vm_that_is_made_from_it():
    images = [{"name": name, "storage": "local"} for name in ("jammy-cloud.img", "floppy.img", "home-16.qcow2.xz")]
    entries = [
        {"name": "a", "kind": "vm", "vmid": 350, "image": "jammy", "iso": "floppy"},
        {"name": "b", "kind": "vm", "vmid": 351, "image": "home-16.qcow2.xz"},
    ]
    vms = stages_of(entries, images=images).first["vm"]
    assert [one["disks"]["scsi0"]["import_from"] for one in vms] == [
        "local:import/jammy-cloud.img.qcow2",
        "local:import/home-16.qcow2",
    ]
    assert Site(images=images).downloads(vms) == [images[0] | {"type": "import"}, *images[1:]]
