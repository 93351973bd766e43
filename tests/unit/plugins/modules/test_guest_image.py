# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Images are really downloaded here, from a server on this machine to the stand-in's storages."""

from __future__ import annotations

import gzip
import hashlib
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ConnectionLost
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.images import GuestImage
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.run import ResourceModule
from ansible_collections.baremetal.proxmox.tests import selfsigned
from ansible_collections.baremetal.proxmox.tests.fileserver import FileServer
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn

STORAGES = (
    "dir: local\n\tpath /var/lib/vz\n\tcontent backup,iso,vztmpl,import\n\n"
    "dir: nas\n\tpath /srv/nas\n\tcontent iso\n\tshared 1\n\n"
    "dir: away\n\tpath /srv/away\n\tcontent iso\n\tnodes pve2\n\n"
    "dir: off\n\tpath /srv/off\n\tcontent iso\n\tdisable 1\n\n"
    "zfspool: tank\n\tpool tank\n\tcontent images,rootdir\n\n"
)
FILES = {
    "debian.iso": b"an installer",
    "debian.iso.gz": gzip.compress(b"an installer"),
    "cloud.img": b"QFI\xfb and a system",
    "page.html": b"<html>Not found</html>",
    "debian-13-standard_13.1-2_amd64.tar.zst": b"a template",
}
TEMPLATE = "debian-13-standard_13.1-2_amd64.tar.zst"
INDEX = """Package: debian-13-standard
Version: 13.1-2
Type: lxc
OS: debian-13
Section: system
Architecture: amd64
Location: {url}/{name}
md5sum: 0
sha512sum: {sha512}
Infopage: https://pve.proxmox.com/wiki/Linux_Container#pct_supported_distributions
Description: Debian 13 Trixie (standard)
 A small Debian Trixie system including all standard packages.

"""
ISO = "/nodes/pve1/storage/local/download-url"


def checksum(name: str, algorithm: str = "sha256") -> str:
    return f"{algorithm}:{hashlib.new(algorithm, FILES[name]).hexdigest()}"


@pytest.fixture
def server() -> Iterator[FileServer]:
    with FileServer(FILES) as found:
        yield found


@pytest.fixture(params=["9.2", "8.4"])
def api(request: Any, server: FileServer, tmp_path: Path, monkeypatch: Any) -> StandIn:
    found = StandIn(tmp_path / "node", monkeypatch, request.param)
    found.write("storage.cfg", STORAGES)
    index = INDEX.format(url=server.url, name=TEMPLATE, sha512=checksum(TEMPLATE, "sha512").partition(":")[2])
    found.write("../../var/lib/pve-manager/apl-info/download.proxmox.com", index)
    return found


def run(api: StandIn, *config: dict[str, Any], **arguments: Any) -> dict[str, Any]:
    result = api.module(GuestImage, config=list(config), **arguments)
    assert not result["failed"], result["msg"]
    assert bool(api.writes) == (result["changed"] and not arguments.get("check"))
    return result


def refused(api: StandIn, *config: dict[str, Any], **arguments: Any) -> str:
    result = api.module(GuestImage, config=list(config), **arguments)
    assert (result["failed"], api.writes) == (True, [])
    return str(result["msg"])


def there(api: StandIn) -> set[str]:
    """All files on the storages."""
    roots = [api.root / "var/lib/vz", api.root / "srv"]
    return {str(one.relative_to(api.root)) for root in roots for one in root.rglob("*") if one.is_file()}


@pytest.mark.system
def test_each_file_is_downloaded_once(api: StandIn, server: FileServer) -> None:
    wanted = [
        {"name": TEMPLATE, "storage": "local"},
        {"name": "debian.iso", "storage": "nas", "url": f"{server.url}/debian.iso", "checksum": checksum("debian.iso")},
        {"name": "cloud.qcow2", "storage": "local", "url": f"{server.url}/cloud.img", "verify_certificates": False},
    ]
    predicted = run(api, *wanted, check=True)
    assert (predicted["changed"], server.asked, there(api)) == (True, [], set())
    done = run(api, *wanted)
    assert (done["after"], done["warnings"]) == (predicted["after"], [])
    assert api.writes == [
        (
            "POST",
            "/nodes/pve1/aplinfo",
            {"storage": "local", "template": TEMPLATE},
        ),
        (
            "POST",
            "/nodes/pve1/storage/nas/download-url",
            {
                "content": "iso",
                "filename": "debian.iso",
                "url": f"{server.url}/debian.iso",
                "checksum-algorithm": "sha256",
                "checksum": checksum("debian.iso").partition(":")[2],
            },
        ),
        (
            "POST",
            ISO,
            {
                "content": "import",
                "filename": "cloud.qcow2",
                "url": f"{server.url}/cloud.img",
                "verify-certificates": "0",
            },
        ),
    ]
    assert there(api) == {
        f"var/lib/vz/template/cache/{TEMPLATE}",
        "srv/nas/template/iso/debian.iso",
        "var/lib/vz/import/cloud.qcow2",
    }
    assert not run(api, *wanted)["changed"]
    # not even for another content
    assert not run(api, {**wanted[1], "url": f"{server.url}/page.html", "checksum": checksum("page.html")})["changed"]
    assert len(server.asked) == 3


@pytest.mark.system
def test_a_compressed_image_is_decompressed(api: StandIn, server: FileServer) -> None:
    url = f"{server.url}/debian.iso.gz"
    run(
        api,
        {
            "name": "debian.iso",
            "storage": "local",
            "url": url,
            "checksum": checksum("debian.iso.gz"),
            "compression": "gz",
        },
    )
    assert (api.root / "var/lib/vz/template/iso/debian.iso").read_bytes() == FILES["debian.iso"]


@pytest.mark.parametrize(
    ("name", "given", "reason", "hint"),
    [
        ("debian.iso", {"checksum": f"md5:{'0' * 32}"}, "checksum mismatch: got '", "The server has another version"),
        ("nosuch.iso", {}, "ERROR 404: Not Found", ""),
        ("page.html", {"name": "page.qcow2"}, "Image is not in qcow2 format", ""),
    ],
)
@pytest.mark.system
def test_a_failed_download_says_why_and_leaves_nothing(
    api: StandIn, server: FileServer, name: str, given: dict[str, Any], reason: str, hint: str
) -> None:
    item = {"name": name, "storage": "local", "url": f"{server.url}/{name}", **given}
    result = api.module(GuestImage, config=[item])
    assert result["failed"]
    assert result["msg"].startswith(f"image 'local {item['name']}': task UPID:pve1:")
    assert reason in result["msg"]
    assert hint in result["msg"]
    assert "changed" not in result
    assert there(api) == set()


@pytest.mark.system
def test_a_certificate_that_nobody_knows(api: StandIn, tmp_path: Path) -> None:
    tls = (tmp_path / "certificate.pem", tmp_path / "key.pem")
    selfsigned.make(*tls, subject="/CN=127.0.0.1")
    with FileServer(FILES, tls) as server:
        item = {"name": "debian.iso", "storage": "local", "url": f"{server.url}/debian.iso"}
        message = api.module(GuestImage, config=[item])["msg"]
        assert "ERROR: The certificate of '127.0.0.1' is not trusted." in message
        assert message.endswith(
            "Install the server's CA on the node, or set verify_certificates: false with a checksum."
        )
        assert run(api, {**item, "verify_certificates": False, "checksum": checksum("debian.iso")})["changed"]


def test_a_full_storage(api: StandIn, server: FileServer) -> None:
    full = "download failed: Cannot write to '/var/lib/vz/template/iso/x.iso.tmp_dwnl.7' (No space left on device)."
    api.write(
        "../../run/pve-standin/faults.json", json.dumps([{"match": "download", "action": "task-fail", "message": full}])
    )
    result = api.module(GuestImage, config=[{"name": "x.iso", "storage": "local", "url": f"{server.url}/debian.iso"}])
    assert result["msg"].endswith("(No space left on device). Free space on the storage local.")


def test_what_stands_against_it_is_told_before_anything_is_downloaded(api: StandIn, server: FileServer) -> None:
    url = f"{server.url}/debian.iso"
    wrong = TEMPLATE.replace("13.1-2", "13.1-1")
    message = refused(
        api,
        {"name": "good.iso", "storage": "local", "url": url},
        {"name": wrong, "storage": "local"},
        {"name": "one.iso", "storage": "loca", "url": url},
        {"name": "two.iso", "storage": "tank", "url": url},
        {"name": "three.qcow2", "storage": "nas", "url": url},
        {"name": "four.iso", "storage": "off", "url": url},
        {"name": "five.iso", "storage": "away", "url": url},
        {"name": "six.iso", "storage": "away", "url": url, "nodes": ["pve1"]},
    )
    assert message.splitlines()[1:] == [
        "- config[loca one.iso].storage: no storage `loca` (did you mean `local`?)",
        f"- config[local {wrong}].name: no template `{wrong}` (did you mean `{TEMPLATE}`?). Set url, or run 'pveam update' on"
        " pve1 if the template is new",
        "- config[tank two.iso].storage: `tank` does not accept type iso. Add iso to its content",
        "- config[nas three.qcow2].storage: `nas` does not accept type import. Add import to its content",
        "- config[off four.iso].storage: `off` is disabled, or its nodes are offline",
        "- config[away five.iso].storage: `away` is disabled, or its nodes are offline",
        "- config[away six.iso].nodes: storage `away` is not available on pve1",
    ]


@pytest.mark.parametrize(
    ("item", "problem"),
    [
        ({"name": "debian.iso"}, "url: required for type iso"),
        ({"name": "debian.exe"}, "name: expected letters, digits, '-', '_' and '.', with an ending such as .qcow2"),
        ({"name": "my image.iso"}, "name: expected letters, digits"),
        (
            {"name": "x.iso", "type": "import", "url": "http://x"},
            "type: files of type import end in qcow2, raw, vmdk, ova",
        ),
        ({"name": "x.iso", "url": "https://me:secret@x/y"}, "url: expected a URL that begins with https://"),
        ({"name": "x.iso", "url": "http://x", "checksum": "sha256:12"}, "checksum: expected ALGORITHM:CHECKSUM"),
        ({"name": TEMPLATE, "url": "http://x", "compression": "gz"}, "compression: not an option of type vztmpl"),
        ({"name": TEMPLATE, "checksum": checksum(TEMPLATE)}, "checksum: only valid with url"),
    ],
)
def test_wrong_settings_are_named(api: StandIn, item: dict[str, Any], problem: str) -> None:
    assert problem in refused(api, {"storage": "local", **item})


@pytest.mark.usefixtures("both_removals")
@pytest.mark.system
def test_removal(api: StandIn, server: FileServer) -> None:
    item = {"name": "debian.iso", "storage": "local"}
    run(api, {**item, "url": f"{server.url}/debian.iso"})
    assert "To remove it, set allow_remove: ['local:iso/debian.iso']" in refused(api, item, state="deleted")
    assert "not listed and would be removed, but its data" in refused(api, state="overridden")
    allowed = {"allow_remove": ["local:iso/debian.iso"]}
    api.write("nodes/pve1/qemu-server/110.conf", "ide2: local:iso/debian.iso,media=cdrom,size=4M\n")
    message = refused(api, item, state="deleted", **allowed)
    assert message == "config[local debian.iso]: cannot be removed: used by VM 110 (ide2). Nothing was changed."
    result = run(api, state="overridden", **allowed)
    assert (result["changed"], len(result["warnings"])) == (False, 1)
    api.write("nodes/pve1/qemu-server/110.conf", "ide2: none,media=cdrom\n")
    run(api, item, state="deleted", **allowed)
    assert api.writes == [("DELETE", "/nodes/pve1/storage/local/content/local:iso/debian.iso", {})]
    assert there(api) == set()
    assert not run(api, item, state="deleted", **allowed)["changed"]


def test_what_exists_is_gathered_and_accepted(api: StandIn) -> None:
    for name in ("iso/debian.iso", "iso/Windows 11.iso", "cache/old.tar.gz", "iso/debian.iso.tmp_dwnl.1"):
        api.write(f"../../var/lib/vz/template/{name}", "")
    found = api.module(GuestImage, state="gathered")["gathered"]
    assert found == [
        {"storage": "local", "name": "debian.iso", "type": "iso", "nodes": ["pve1"]},
        {"storage": "local", "name": "old.tar.gz", "type": "vztmpl", "nodes": ["pve1"]},
    ]
    assert not run(api, *found, state="overridden")["changed"]


@pytest.mark.system
def test_a_guest_of_the_same_run(api: StandIn) -> None:
    """Its template does not exist yet when the plan is made."""
    guest = {"vmid": "120", "ostemplate": f"local:vztmpl/{TEMPLATE}", "rootfs": {"storage": "tank", "size": "1G"}}
    result = api.module(Container, config=[guest], check=True)
    assert (result["failed"], result["changed"]) == (False, True)
    run(api, {"name": TEMPLATE, "storage": "local"})
    assert api.module(Container, config=[guest])["changed"]


class Nodes:
    """Three nodes, of which the last is offline. C(files): what is where; C(running): downloads, and how each ends."""

    def __init__(self) -> None:
        self.files: set[tuple[str, str]] = set()
        self.running: dict[str, str] = {}
        self.ends: dict[str, str] = {}
        self.lost: set[str] = set()
        self.writes: list[str] = []

    def send(self, method: str, path: str, params: Any, timeout: float) -> Any:
        node, _slash, rest = path.removeprefix("/nodes/").partition("/")
        if method == "POST":
            self.writes.append(path)
            self.running[node] = params["filename"]
            if node in self.lost:
                self.lost.remove(node)
                raise ConnectionLost(method, path, "reset", maybe_done=True)
            return f"UPID:{node}:download"
        if path == "/storage":
            local = {"storage": "local", "path": "/var/lib/vz", "content": "iso"}
            return [local, {**local, "storage": "nas", "shared": 1, "nodes": "pve2,pve3"}]
        if path == "/nodes":
            return [{"node": f"pve{one}", "status": "offline" if one == 3 else "online"} for one in (1, 2, 3)]
        if path == "/cluster/status":
            return [{"name": "pve1", "local": 1}]
        assert node != "pve3"
        if rest == "tasks":
            return (
                [{"upid": f"UPID:{node}:download", "type": "download", "id": self.running[node]}]
                if node in self.running
                else []
            )
        if rest.endswith("/status"):
            if node in self.running:
                name = self.running.pop(node)
                self.files |= {(node, name)} if self.ends.get(node, "OK") == "OK" else set()
            return {"status": "stopped", "exitstatus": self.ends.get(node, "OK")}
        if rest.endswith("/log"):
            return [{"t": "ERROR 404: Not Found."}, {"t": f"TASK ERROR: {self.ends[node]}"}]
        return [{"volid": f"local:iso/{name}"} for where, name in sorted(self.files) if where == node]

    def renew(self) -> bool:
        return False

    def close(self) -> None:
        pass


@pytest.fixture
def rack() -> Nodes:
    return Nodes()


def download(rack: Nodes, monkeypatch: Any, storage: str = "local", **given: Any) -> dict[str, Any]:
    rack.writes = []
    item = {"name": "debian.iso", "storage": storage, "url": "https://example.org/debian.iso", **given}
    start = lambda connect: ResourceModule(GuestImage, connect).run()  # noqa: E731
    remote = {"api_host": "pve1", "api_token_id": "root@pam!x", "api_token_secret": "unused"}
    return run_module(monkeypatch, start, {"config": [item], **remote}, transport=rack)


def url(node: str, storage: str = "local") -> str:
    return f"/nodes/{node}/storage/{storage}/download-url"


def test_every_node_that_is_online_downloads_to_its_local_storage(rack: Nodes, monkeypatch: Any) -> None:
    rack.files.add(("pve2", "debian.iso"))
    result = download(rack, monkeypatch)
    assert (rack.writes, result["changes"]) == (
        [url("pve1")],
        [{"action": "update", "item": "local debian.iso", "set": ["nodes"]}],
    )
    assert result["warnings"] == []
    assert not download(rack, monkeypatch)["changed"]
    assert not download(rack, monkeypatch, nodes=["pve2", "pve3"])["changed"]


def test_one_node_downloads_to_a_shared_storage(rack: Nodes, monkeypatch: Any) -> None:
    assert download(rack, monkeypatch, "nas")["changed"]
    assert rack.writes == [url("pve2", "nas")]
    assert not download(rack, monkeypatch, "nas")["changed"]


def test_a_node_that_fails_does_not_stop_the_others(rack: Nodes, monkeypatch: Any) -> None:
    rack.ends["pve1"] = "download failed: exit code 8"
    result = download(rack, monkeypatch)
    assert (result["failed"], result["changed"]) == (True, True)
    assert (
        "task UPID:pve1:download failed: download failed: exit code 8; its log: ERROR 404: Not Found." in result["msg"]
    )
    assert rack.files == {("pve2", "debian.iso")}
    rack.ends.clear()
    assert download(rack, monkeypatch)["changed"]
    assert rack.writes == [url("pve1")]


def test_a_download_of_a_killed_run_is_awaited(rack: Nodes, monkeypatch: Any) -> None:
    rack.running["pve1"] = "debian.iso"
    assert download(rack, monkeypatch)["changed"]
    assert rack.writes == [url("pve2")]
    # one that failed is repeated
    rack.files.clear()
    rack.running["pve1"], rack.ends["pve1"] = "debian.iso", "unexpected status"
    assert download(rack, monkeypatch, nodes=["pve1"])["failed"]
    assert rack.writes == [url("pve1")]


def test_a_lost_answer_does_not_start_a_second_download(rack: Nodes, monkeypatch: Any) -> None:
    rack.lost.add("pve2")
    result = download(rack, monkeypatch)
    assert (result["failed"], rack.writes) == (False, [url("pve1"), url("pve2")])
    assert rack.files == {("pve1", "debian.iso"), ("pve2", "debian.iso")}
