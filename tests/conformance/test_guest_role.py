"""The role pve_guest through Ansible and HTTPS: images on three nodes, a container from one of them, a run that is killed,
and addresses from NetBox.
"""

from __future__ import annotations

import hashlib
import json
import threading
import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import playing
import pytest
import rig
from fileserver import FileServer
from netbox import NetBox
from test_access_role import recap

TEMPLATE = "debian-13-standard_13.1-2_amd64.tar.zst"
FILES = {TEMPLATE: b"a template", "cloud.qcow2": b"QFI\xfb and a system", "slow.iso": b"an installer"}
NODES = {"pve1": "127.0.0.31", "pve2": "127.0.0.32", "pve3": "127.0.0.33"}
STORAGES = "dir: local\n\tpath /var/lib/vz\n\tcontent images,import,iso,rootdir,vztmpl\n\n"


@pytest.fixture(scope="module")
def server() -> Iterator[FileServer]:
    with FileServer(FILES) as found:
        yield found


@pytest.fixture(scope="module")
def cluster(server: FileServer, tmp_path_factory: pytest.TempPathFactory) -> Iterator[rig.Rig]:
    secret = str(uuid.uuid4())
    made = rig.Rig(tmp_path_factory.mktemp("cluster"), NODES, f"root@pam!cap={secret}")
    (made.pve / "user.cfg").write_text("user:root@pam:1:0::::::\ntoken:root@pam!cap:0:0::\n")
    (made.pve / "priv/token.cfg").write_text(f"root@pam!cap {secret}\n")
    (made.pve / "storage.cfg").write_text(STORAGES)
    nodes = {name: {"id": number, "online": 1, "ip": NODES[name]} for number, name in enumerate(NODES, 1)}
    about = {"name": "rack", "version": 1, "nodes": 3, "quorate": 1}
    (made.pve / ".members").write_text(
        json.dumps({"nodename": "pve1", "version": 1, "cluster": about, "nodelist": nodes})
    )
    record = (
        f"Package: debian-13-standard\nLocation: {server.url}/{TEMPLATE}\n"
        f"sha512sum: {hashlib.sha512(FILES[TEMPLATE]).hexdigest()}\n"
    )
    for node in NODES:
        index = made.root(node) / "var/lib/pve-manager/apl-info/download.proxmox.com"
        index.parent.mkdir(parents=True)
        index.write_text(record)
    made.start()
    try:
        yield made
    finally:
        made.stop()


def play(cluster: rig.Rig, directory: Path, *words: str, fails: bool = False, **variables: Any) -> str:
    role = {"include_role": {"name": "baremetal.proxmox.pve_guest"}}
    playing.write(directory / "play.yml", playing.by_token(cluster), tasks=[role])
    (directory / "vars.json").write_text(json.dumps(variables))
    done = playing.run(directory, "play.yml", "-e", "@vars.json", *words, timeout=120)
    assert bool(done.returncode) is fails, done.stdout + done.stderr
    return done.stdout + done.stderr


def there(cluster: rig.Rig, name: str) -> list[str]:
    """The nodes that have a file, or a part of it."""
    return [node for node in NODES if any((cluster.root(node) / "var/lib/vz").rglob(f"{name}*"))]


@pytest.mark.system
def test_images_and_guests_in_one_run(cluster: rig.Rig, server: FileServer, tmp_path: Path) -> None:
    variables = {
        "pve_guest_images": [
            {"name": TEMPLATE, "storage": "local"},
            {"name": "cloud.qcow2", "storage": "local", "url": f"{server.url}/cloud.qcow2", "nodes": ["pve2"]},
        ],
        "pve_guest_containers": [
            {
                "vmid": 120,
                "node": "pve3",
                "ostemplate": f"local:vztmpl/{TEMPLATE}",
                "rootfs": {"storage": "local", "size": "1G"},
            }
        ],
    }
    output = play(cluster, tmp_path, "--check", **variables)
    assert "changed=1" in recap(output)
    assert "no volume" not in output
    assert server.asked == []
    assert "changed=1" in recap(play(cluster, tmp_path, **variables))
    assert there(cluster, TEMPLATE) == ["pve1", "pve2", "pve3"]
    assert there(cluster, "cloud.qcow2") == ["pve2"]
    assert (cluster.pve / "nodes/pve3/lxc/120.conf").exists()
    assert "changed=0" in recap(play(cluster, tmp_path, **variables))


def test_firewall_of_a_new_guest_on_another_node(cluster: rig.Rig, tmp_path: Path) -> None:
    firewall = {"enable": "yes", "rules": [{"type": "in", "action": "ACCEPT", "proto": "tcp", "dport": 443}]}
    guest = {"name": "walled", "kind": "vm", "vmid": 130, "node": "pve2", "storage": "local", "running": False}
    variables = {
        "pve_guests": [{**guest, "disk": "1G", "firewall": firewall}],
        "pve_guest_vms": [{"vmid": 131, "state": "absent"}],
        "pve_guest_firewalls": [{"vmid": 131, "enable": True}],
        "pve_firewall_options": {"enable": False},
    }
    assert "changed=1" in recap(play(cluster, tmp_path, **variables))
    assert "firewall=1" in (cluster.pve / "nodes/pve2/qemu-server/130.conf").read_text()
    assert [file.name for file in (cluster.pve / "firewall").iterdir()] == ["130.fw"]
    text = (cluster.pve / "firewall/130.fw").read_text()
    assert text == "[OPTIONS]\n\nenable: 1\n\n[RULES]\n\nIN ACCEPT -p tcp -dport 443\n\n"
    play(
        cluster,
        tmp_path,
        pve_guests=[{**guest, "firewall": firewall, "state": "absent"}],
        pve_guest_remove=["130 walled"],
    )
    assert list(cluster.pve.glob("**/130.*")) == []


@pytest.mark.system
def test_downloads_of_a_killed_run(cluster: rig.Rig, server: FileServer, tmp_path: Path) -> None:
    """They go on, and the next run waits for them."""
    image = {"name": "slow.iso", "storage": "local", "url": f"{server.url}/slow.iso"}
    server.asked.clear()
    server.open.clear()
    for node in NODES:
        given = {"content": "iso", "filename": image["name"], "url": image["url"]}
        assert cluster.call("POST", f"/nodes/{node}/storage/local/download-url", given)[0] == 200
    threading.Timer(8, server.open.set).start()
    play(cluster, tmp_path, pve_guest_images=[image])
    assert server.asked == ["slow.iso"] * 3
    for node in NODES:
        (file,) = (cluster.root(node) / "var/lib/vz/template/iso").iterdir()
        assert (file.name, file.read_bytes()) == ("slow.iso", FILES["slow.iso"])


@pytest.mark.system
def test_a_stopped_download(cluster: rig.Rig, server: FileServer, tmp_path: Path) -> None:
    """What it leaves is no image, and the next run downloads the whole."""
    image = {"name": "stopped.iso", "storage": "local", "url": f"{server.url}/slow.iso", "nodes": ["pve1"]}
    server.open.clear()
    given = {"content": "iso", "filename": image["name"], "url": image["url"]}
    upid = cluster.call("POST", "/nodes/pve1/storage/local/download-url", given)[2]["data"]
    end = time.monotonic() + 20
    while not there(cluster, "stopped.iso"):
        assert time.monotonic() < end, "the download does not begin"
        time.sleep(0.05)
    assert cluster.call("DELETE", f"/nodes/pve1/tasks/{upid}")[0] == 200
    content = cluster.call("GET", "/nodes/pve1/storage/local/content", {"content": "iso"})[2]["data"]
    assert [one["volid"] for one in content] == ["local:iso/slow.iso"]
    server.open.set()
    assert "changed=1" in recap(play(cluster, tmp_path, pve_guest_images=[image]))
    assert (cluster.root("pve1") / "var/lib/vz/template/iso/stopped.iso").read_bytes() == FILES["slow.iso"]


def test_addresses_from_netbox(cluster: rig.Rig, tmp_path: Path) -> None:
    token = "canary0123456789abcdef0123456789abcdef01"
    guest = {
        "kind": "vm",
        "network": "servers",
        "address": "netbox",
        "storage": "local",
        "running": False,
        "disk": "1G",
    }
    dns, web, mail = ({**guest, "name": name} for name in ("dns", "web", "mail"))
    variables: dict[str, Any] = {
        "pve_cluster_name": "prod",
        "pve_guest_vmid": "vlan_octet",
        "pve_networks": {"servers": {"cidr": "192.168.30.0/29", "gateway": "192.168.30.1", "vlan": 30}},
    }

    def run(*words: str, **more: Any) -> str:
        output = play(cluster, tmp_path, "-vvv", *words, **variables, **more)
        assert "canary" not in output
        return output

    def vms() -> list[str]:
        return sorted(file.stem for file in cluster.pve.glob("nodes/*/qemu-server/*.conf"))

    with NetBox(token) as netbox:
        variables["pve_guest_netbox"] = {"url": netbox.url, "token": token}
        assert "NetBox has no prefix 192.168.30.0/29" in run(pve_guests=[dns], fails=True)
        netbox.add_prefix("192.168.30.0/29")
        for number, what in ((1, "gateway"), (2, "a printer"), (5, "dns")):
            netbox.add_address(f"192.168.30.{number}/29", what)
        others = netbox.reserved()
        wrong = {"url": netbox.url, "token": "canary"}
        variables["pve_guest_netbox"], right = wrong, variables["pve_guest_netbox"]
        assert "Invalid v1 token (HTTP 403)" in run(pve_guests=[dns], fails=True)
        variables["pve_guest_netbox"] = right

        # -- reserved
        output = run("--check", pve_guests=[dns, web])
        assert "192.168.30.3 for dns" in output
        assert (netbox.reserved(), vms()) == (others, [])
        assert "changed=2" in recap(run(pve_guests=[dns, web]))
        ours = {"192.168.30.3/29": "baremetal.proxmox: prod/dns", "192.168.30.4/29": "baremetal.proxmox: prod/web"}
        assert (netbox.reserved(), vms()) == ({**others, **ours}, ["30003", "30004"])
        assert "changed=0" in recap(run(pve_guests=[dns, web]))
        full = run(pve_guests=[dns, web, mail, {**mail, "name": "db"}], fails=True)
        assert "192.168.30.0/29 has not enough free addresses in NetBox for mail, db." in full

        # -- released
        removal = {"pve_guests": [web], "pve_guest_state": "overridden", "pve_guest_images": []}
        assert "its data would be lost" in run(fails=True, **removal)
        assert netbox.reserved() == {**others, **ours}
        removal["pve_guest_remove"] = ["30003 dns", "30004 web", "120 CT120"]
        run(pve_guest_vms=[{"vmid": 30003}], **removal)
        assert (netbox.reserved(), vms()) == ({**others, **ours}, ["30003", "30004"])
        assert "192.168.30.3 for dns" in run("--check", **removal)
        assert netbox.reserved() == {**others, **ours}
        run(**removal)
        del ours["192.168.30.3/29"]
        assert (netbox.reserved(), vms()) == ({**others, **ours}, ["30004"])
        removal["pve_guest_state"] = "deleted"
        assert "changed=2" in recap(run(**removal))
        assert (netbox.reserved(), vms()) == (others, [])
        assert "changed=0" in recap(run(**removal))
