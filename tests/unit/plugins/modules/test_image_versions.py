# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files that are not the listed ones, and templates from an earlier download."""

import hashlib

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.images import GuestImage
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.node_files import NodeFiles
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.fileserver import FileServer
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster

FILES = {"1.raw": b"first build", "2.raw": b"second build"}


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch, "dir: local\n\tpath /var/lib/vz\n\tcontent images,import\n", ("pve1",))


def image(name, server="https://images.example.org"):
    checksum = f"sha512:{hashlib.sha512(FILES[name]).hexdigest()}"
    return {"name": "os.raw", "storage": "local", "url": f"{server}/{name}", "checksum": checksum}


def told(node, item, **arguments):
    result = node.module(GuestImage, config=[item], **arguments)
    assert result["changes"] == []
    return " ".join(result.get("outdated", ()))


@pytest.mark.system
def test_download_is_compared_without_reading_it(node, monkeypatch):
    monkeypatch.delattr(NodeFiles, "checksum")
    disks = {"scsi0": {"storage": "local", "import_from": "local:import/os.raw"}}
    template = {"vmid": "800", "template": True, "disks": disks}
    with FileServer(FILES) as server:
        node.apply(GuestImage, image("1.raw", server.url))
        node.apply(VirtualMachine, template)
        assert told(node, image("1.raw", "https://mirror.example.org/pub")) == ""
        assert "checksum: the file on pve1 is not the listed one" in told(node, image("2.raw"), check=True)
        assert "url: the file on pve1" in told(node, image("2.raw") | {"checksum": None})
        assert "outdated" not in node.module(VirtualMachine, config=[template])
        node.apply(GuestImage, image("1.raw"), state="deleted", allow_remove=["local:import/os.raw"])
        node.apply(GuestImage, image("2.raw", server.url))
    assert told(node, image("2.raw")) == ""
    (text,) = node.module(VirtualMachine, config=[template])["outdated"]
    assert text.startswith("template 800: created from an earlier download")


def test_file_without_a_record_is_read_once(node, monkeypatch):
    node.write("../../var/lib/vz/import/os.raw", "first build")
    assert told(node, image("2.raw"), check=True) == ""
    assert told(node, image("2.raw") | {"compression": "gz"}) == ""
    assert told(node, image("1.raw")) == ""
    monkeypatch.delattr(NodeFiles, "checksum")
    assert "is not the listed one" in told(node, image("2.raw"))
    node.write("../../var/lib/vz/import/os.raw", "second build")
    assert told(node, image("2.raw"), check=True) == ""
