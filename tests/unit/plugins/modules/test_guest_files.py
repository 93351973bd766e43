# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Raw LXC lines, snippets and OCI images."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.image_files.snippets import GuestSnippet
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.images import GuestImage
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_adoption import Adopted


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Adopted(tmp_path, monkeypatch)


HEAD = "#notes\nhostname: app\nlxc.environment: A=canary\n"
SECTIONS = "\n[pve:pending]\ncores: 2\n\n[monday]\nlxc.idmap: u 0 1 1\n"
TEXT = f"{HEAD}lxc.idmap = u 0 2 2\nlxc.cap.drop:\n{SECTIONS}"
SNIPPET = {"storage": "local", "name": "user.yml", "content": "#cloud-config\npassword: canary-ü\n"}


def test_raw_lines_leave_snapshots_and_pending_changes(node):
    item, notes = node.has(Container, TEXT).gather()
    assert item["lxc"] == ["lxc.idmap: u 0 2 2", "lxc.cap.drop:"]
    assert [one.split()[2] for one in notes] == ["lxc.environment"]
    assert node.attempt(item)["changes"] == []
    assert node.apply({"lxc": ["lxc.idmap: u 0 3 3", "lxc.idmap=g 0 3 3"]}) == []
    assert node.read(node.file) == f"{HEAD}lxc.idmap: u 0 3 3\nlxc.idmap: g 0 3 3\nlxc.cap.drop:\n{SECTIONS}"
    assert "canary" not in str(node.result)
    node.apply({"lxc": None})
    assert node.read(node.file) == HEAD + SECTIONS


@pytest.mark.parametrize(
    ("text", "line", "message"),
    [
        (TEXT, "lxc.rootfs.path: /", "does not accept lxc.rootfs.path"),
        (TEXT, "lxc.idmap: 1\n[other]", "expected a line"),
        (f"lock: backup\n{TEXT}", "lxc.idmap", "is locked (backup)"),
    ],
)
def test_refused_raw_line(node, text, line, message):
    assert message in node.has(Container, text).attempt({"lxc": [line]})["msg"]
    assert node.read(node.file) == text


def test_container_from_an_oci_image(node):
    image = {"storage": "local", "name": "web-1.tar", "reference": "registry.example.org/web:1"}
    node.module(GuestImage, config=[image])
    assert node.writes == [
        ("POST", "/nodes/pve1/storage/local/oci-registry-pull", {"reference": image["reference"], "filename": "web-1"})
    ]
    assert node.module(GuestImage, config=[image])["changes"] == []
    web = {"vmid": "101", "ostemplate": "local:vztmpl/web-1.tar", "rootfs": {"storage": "tank"}, "running": True}
    web |= {"env": ["PORT=80"], "lxc": ["lxc.init.cwd: /srv"]}
    node.module(Container, config=[web])
    assert [path.rpartition("/")[2] for _, path, _ in node.writes] == ["lxc", "config", "start"]
    assert node.read("nodes/pve1/lxc/101.conf").endswith("lxc.environment.runtime: PORT=80\nlxc.init.cwd: /srv\n")
    assert node.module(Container, config=[web])["changes"] == []


@pytest.mark.usefixtures("both_removals")
def test_snippet_is_written_changed_and_removed(node):
    file = node.root / "var/lib/vz/snippets/user.yml"
    assert (node.module(GuestSnippet, config=[SNIPPET], check=True)["changed"], file.exists()) == (True, False)
    assert "canary" not in str(node.module(GuestSnippet, config=[SNIPPET]))
    assert (file.read_text(), file.stat().st_mode & 0o777) == (SNIPPET["content"], 0o600)
    assert node.module(GuestSnippet, config=[SNIPPET])["changes"] == []
    node.has(VirtualMachine, "cicustom: user=local:snippets/user.yml")
    assert "host keys" in node.module(GuestSnippet, config=[{**SNIPPET, "content": "#!/bin/sh\n"}])["warnings"][0]
    assert (file.read_text(), file.stat().st_mode & 0o777) == ("#!/bin/sh\n", 0o700)
    removal = {"config": [SNIPPET], "state": "deleted", "allow_remove": ["local:snippets/user.yml"]}
    assert "used by VM 100" in node.module(GuestSnippet, **removal)["msg"]
    node.apply({"cicustom": None})
    node.module(GuestSnippet, **removal)
    assert list(file.parent.iterdir()) == []


@pytest.mark.usefixtures("both_removals")
@pytest.mark.parametrize("allowed", [[], ["local:snippets/other.yml"]])
def test_snippet_is_only_removed_by_name(node, allowed):
    node.module(GuestSnippet, config=[SNIPPET])
    result = node.module(GuestSnippet, config=[SNIPPET], state="deleted", allow_remove=allowed)
    assert "set allow_remove: ['local:snippets/user.yml']" in result["msg"]
    assert (node.root / "var/lib/vz/snippets/user.yml").read_text() == SNIPPET["content"]


def test_snippet_requires_its_content_type(node):
    assert (
        "`tank` does not accept snippets" in node.module(GuestSnippet, config=[{**SNIPPET, "storage": "tank"}])["msg"]
    )


def test_raw_lines_keep_their_encoding(node):
    mount = "lxc.mount.entry: /srv/Música srv none bind 0 0"
    assert node.has(Container, f"{mount}\n").gather()[0]["lxc"] == [mount]
    node.apply({"lxc": ["lxc.init.cwd: /Bücher"]})
    assert node.read(node.file) == f"{mount}\nlxc.init.cwd: /Bücher\n"
