# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The password and the keys of a container are applied or refused. The scripts run here, on a home directory of the test."""

import subprocess

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.node_files import NodeFiles
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Killed

from .guest_settings import KEY, Estate

OTHER = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ2y other"
BOX = {"name": "app", "kind": "container", "vmid": 100, "image": "local:vztmpl/one.tar.zst"}
CLONE = {"name": "app", "kind": "container", "vmid": 100, "clone": 902}


def section(*keys):
    return "".join(f"{line}\n" for line in ("# --- BEGIN PVE ---", *keys, "# --- END PVE ---"))


@pytest.fixture
def estate(tmp_path, monkeypatch):
    estate = Estate(tmp_path, monkeypatch)
    estate.keys, estate.passwords = tmp_path / ".ssh/authorized_keys", tmp_path / "passwords"
    estate.keys.parent.mkdir()
    estate.keys.write_text(f"{section(KEY, OTHER)}by hand\n")
    estate.passwords.touch()

    def execute(_files, _node, words, _subject, text, _seconds):
        assert words[:4] == ["pct", "exec", "100", "--"] and estate.runs(100)
        script = f'chpasswd() {{ echo "$(cat)$*" >>{estate.passwords}; }}; {words[6].replace("~root", str(tmp_path))}'
        subprocess.run([*words[4:6], script, *words[7:]], input=text, text=True, check=True)

    monkeypatch.setattr(NodeFiles, "_execute", execute)
    return estate


@pytest.mark.parametrize("keys", [[KEY], []])
@pytest.mark.parametrize("has_record", [True, False], ids=["today", "earlier release"])
def test_deleted_key_is_removed(estate, keys, has_record):
    estate.converge(BOX | {"ssh_keys": [KEY, OTHER]})
    if not has_record:
        (estate.pve / "priv/baremetal-proxmox-secrets/container.json").unlink()
    assert estate.play(BOX | {"ssh_keys": keys}, check=True).changes[0]["set"] == ["ssh_public_keys"]
    assert estate.converge(BOX | {"ssh_keys": keys}) == ""
    assert estate.keys.read_text() == f"{section(*keys)}by hand\n"


@pytest.mark.parametrize(("password", "line"), [("second 'one'", "root:second 'one'"), ("$6$ab$cd", "root:$6$ab$cd-e")])
def test_changed_password_is_set(estate, password, line):
    estate.converge(BOX | {"password": "first one"})
    assert estate.play(BOX | {"password": password, "update_password": "on_create"}).changes == ()
    assert estate.converge(BOX | {"password": password}) == ""
    assert estate.passwords.read_text() == f"{line}\n"
    assert password not in (estate.pve / "priv/baremetal-proxmox-secrets/container.json").read_text()
    assert "password: expected a valid value" in estate.refuses(BOX | {"password": "one\nbin:two"})


def test_clone_gets_its_own_login(estate):
    assert estate.converge(CLONE | {"password": "first one"}, defaults={"ssh_keys": [OTHER]}) == ""
    assert (estate.keys.read_text(), estate.passwords.read_text()) == (f"{section(OTHER)}by hand\n", "root:first one\n")


def test_interrupted_clone_gets_its_login_in_the_next_run(estate):
    estate.fuse = 2
    with pytest.raises(Killed):
        estate.play(CLONE | {"ssh_keys": [OTHER]})
    estate.converge(CLONE | {"ssh_keys": [OTHER]})
    assert estate.keys.read_text() == f"{section(OTHER)}by hand\n"


@pytest.mark.parametrize("login", [{"ssh_keys": [KEY]}, {"password": "first one"}])
def test_stopped_container_is_refused(estate, login):
    assert "can only be set while the container runs" in estate.refuses(CLONE | login | {"running": False})
    estate.converge(BOX | {"running": False})
    assert "can only be set while the container runs" in estate.refuses(BOX | login)
    estate.converge(BOX | login | {"running": True})


def test_adopted_container_keeps_its_login_until_the_inventory_changes(estate):
    estate.write("nodes/pve1/lxc/100.conf", "hostname: app\nrootfs: local-lvm:vm-100-disk-0,size=4G\n")
    entry = {"name": "app", "kind": "container", "vmid": 100, "password": "first one", "ssh_keys": [KEY]}
    assert "The password of 100 is not known to be the given one" in estate.converge(entry)
    assert "ssh_keys: can only be set" in estate.refuses(entry | {"ssh_keys": [OTHER]})
