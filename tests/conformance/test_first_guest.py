"""The first guest, user and backup job of docs/getting-started.md, on a node without a storage.cfg, as after Debian."""

import hashlib
import sys
import uuid

import playing
import pytest
import rig
import yaml
from fileserver import FileServer
from test_access_role import recap

sys.path.insert(0, str(playing.ROOT / "tests/unit"))

import documentation

PAGE = playing.ROOT / "docs/getting-started.md"
VARIABLES = yaml.safe_load(next(one for one in documentation.blocks(PAGE) if one.startswith("pve_guest_images")))
TEMPLATE, CONTENT = VARIABLES["pve_guest_images"][0]["name"], b"a template"


@pytest.fixture
def node(tmp_path):
    secret = str(uuid.uuid4())
    made = rig.Rig(tmp_path / "rig", {"pve1": "127.0.0.41"}, f"root@pam!cap={secret}")
    (made.pve / "user.cfg").write_text("user:root@pam:1:0::::::\ntoken:root@pam!cap:0:0::\n")
    (made.pve / "priv/token.cfg").write_text(f"root@pam!cap {secret}\n")
    (made.pve / "storage.cfg").unlink(missing_ok=True)
    index = made.root("pve1") / "var/lib/pve-manager/apl-info/download.proxmox.com"
    index.parent.mkdir(parents=True)
    with FileServer({TEMPLATE: CONTENT}) as server:
        digest = hashlib.sha512(CONTENT).hexdigest()
        index.write_text(f"Package: debian-13-standard\nLocation: {server.url}/{TEMPLATE}\nsha512sum: {digest}\n")
        made.start()
        try:
            yield made
        finally:
            made.stop()


@pytest.mark.system
def test_first_guest_user_and_backup_job(node, tmp_path):
    roles = [{"include_role": {"name": f"baremetal.proxmox.pve_{name}"}} for name in ("guest", "access", "backup")]
    playing.write(tmp_path / "play.yml", playing.by_token(node), VARIABLES, tasks=roles)
    for changed in (3, 0):
        done = playing.run(tmp_path, "play.yml")
        assert done.returncode == 0, done.stdout + done.stderr
        assert f"changed={changed} " in recap(done.stdout)
    assert "rootfs: local:100/" in (node.pve / "nodes/pve1/lxc/100.conf").read_text()
    assert "alice@pve:PVEAdmin" in (node.pve / "user.cfg").read_text()
    assert "prune-backups keep-daily=7" in (node.pve / "jobs.cfg").read_text()
