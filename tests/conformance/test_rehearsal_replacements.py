"""The stand-in builds what a rehearsal puts in place of a NAS, of images and of guests that exist."""

from __future__ import annotations

import json
import socket
import uuid

import playing
import pytest
import rig
from pve_rehearsal.rack import proxy
from pve_rehearsal.rehearsal.model import Host, Setting
from pve_rehearsal.rehearsal.replacements import replace
from test_access_role import recap

NODES = {"pve1": "127.0.0.41", "pve2": "127.0.0.42"}
CONTENT = ["images", "rootdir", "iso", "vztmpl", "import"]
GIVEN = {
    "pve_storage_definitions": [
        {"storage": "nas", "type": "nfs", "server": "nas.invalid", "export": "/a", "content": CONTENT}
    ],
    "pve_guest_images": [
        {"name": "debian-13-standard_13.1-2_amd64.tar.zst", "storage": "nas"},
        {"name": "cloud.qcow2", "storage": "nas", "url": "https://cloud.invalid/cloud.qcow2"},
    ],
    # The first node downloads the images
    "pve_guest_defaults": {"node": "pve2", "storage": "nas", "running": False},
    "pve_guests": [
        {"name": "web", "kind": "container", "vmid": 100, "image": "debian-13", "disk": "200G"},
        {"name": "app", "kind": "vm", "vmid": 101, "image": "cloud", "disk": "64G", "memory": "64G", "overcommit": 100},
        {
            "name": "win",
            "kind": "vm",
            "vmid": 102,
            "iso": "nas:iso/win.iso",
            "pci": {"hostpci0": {"host": "0000:41:00.0"}},
        },
        {"name": "copy", "kind": "container", "vmid": 103, "clone": 900},
        {"name": "erp", "kind": "vm", "vmid": 104, "source": "esxi:ha-datacenter/datastore1/erp/erp.vmx"},
    ],
    "pve_guest_containers": [{"vmid": 105, "rootfs": {"storage": "local-lvm", "size": "8G"}}],
}


@pytest.fixture
def url():
    with proxy.Server(socket.create_server(("127.0.0.1", 0)), None, quiet=True) as server:
        server.start()
        yield f"http://127.0.0.1:{server.server_address[1]}"
        server.shutdown()


@pytest.fixture
def cluster(tmp_path_factory):
    secret = str(uuid.uuid4())
    made = rig.Rig(tmp_path_factory.mktemp("cluster"), NODES, f"root@pam!cap={secret}")
    (made.pve / "user.cfg").write_text("user:root@pam:1:0::::::\ntoken:root@pam!cap:0:0::\n")
    (made.pve / "priv/token.cfg").write_text(f"root@pam!cap {secret}\n")
    nodes = {name: {"id": number, "online": 1, "ip": NODES[name]} for number, name in enumerate(NODES, 1)}
    about = {"name": "rack", "version": 1, "nodes": 2, "quorate": 1}
    (made.pve / ".members").write_text(
        json.dumps({"nodename": "pve1", "version": 1, "cluster": about, "nodelist": nodes})
    )
    made.start()
    yield made
    made.stop()


@pytest.mark.system
def test_replaced_storages_and_guests_converge(cluster, url, tmp_path):
    setting = Setting("container", False, "trixie", url, "", "key", NODES)
    variables = GIVEN | replace([Host("pve1", "pve", GIVEN, GIVEN)], setting).variables["pve1"]
    (tmp_path / "vars.json").write_text(json.dumps(variables))
    tasks = [{"include_role": {"name": f"baremetal.proxmox.{role}"}} for role in ("pve_storage", "pve_guest")]
    playing.write(tmp_path / "play.yml", playing.by_token(cluster), tasks=tasks)
    for expected in ("changed=2", "changed=0"):
        done = playing.run(tmp_path, "play.yml", "-e", "@vars.json", timeout=120)
        assert done.returncode == 0, done.stdout + done.stderr
        assert expected in recap(done.stdout)
    assert sorted(int(file.stem) for file in cluster.pve.glob("nodes/*/*/1*.conf")) == list(range(100, 106))
