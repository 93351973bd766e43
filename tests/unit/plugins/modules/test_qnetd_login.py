# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes are root on the QNetd host only while they set up the QDevice."""

import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.modules import qnetd_login
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.root_keys import list_root_keys
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

NODE = "ssh-rsa AAAAnode root@pve1"
OTHERS = (
    b'# Gr\xfc\xdfe\nssh-rsa AAAAother root@pve1\ncommand="uptime" ssh-rsa AAAAnode root@pve1\nssh-rsa AAAAana ana@desk'
)


@pytest.fixture
def file(tmp_path, monkeypatch):
    monkeypatch.setattr(qnetd_login, "Machine", lambda: Machine(tmp_path))
    (tmp_path / "root/.ssh").mkdir(parents=True)
    return tmp_path / "root/.ssh/authorized_keys"


def run(monkeypatch, **arguments):
    return run_module(monkeypatch, lambda _connect: qnetd_login.QnetdLogin().run(), arguments)


def test_login_expires_and_leaves_nothing_behind(monkeypatch, file):
    file.write_bytes(OTHERS)
    run(monkeypatch, grant=NODE)
    assert re.match(rb'expiry-time="\d{12}" ssh-rsa AAAAnode ', file.read_bytes())
    assert [run(monkeypatch)["changed"] for _run in range(2)] == [True, False]
    assert file.read_bytes() == OTHERS


def test_only_the_unrestricted_keys_of_the_nodes_are_removed(monkeypatch, file):
    file.write_bytes(f"{NODE}\n".encode() + OTHERS)
    revoke = [NODE, "ssh-rsa AAAAana root@pve1"]
    preview = run(monkeypatch, revoke=revoke, _ansible_check_mode=True)
    assert preview["changes"] == [{"action": "remove", "item": "the SSH key of root@pve1"}]
    assert file.read_bytes().startswith(NODE.encode())
    run(monkeypatch, revoke=revoke)
    assert file.read_bytes() == OTHERS


@pytest.mark.parametrize("text", ["", 'command="x" ssh-rsa AAAA', "ssh-rsa AAAA,x"])
def test_only_a_key_is_granted(monkeypatch, file, text):
    assert "expected a public SSH key" in run(monkeypatch, grant=text)["msg"]
    assert not file.exists()


def test_keys_of_a_cluster_include_earlier_installations_but_no_people(tmp_path, file):
    file.with_name("id_rsa.pub").write_text(f"{NODE}\n")
    (tmp_path / "etc/pve/priv").mkdir(parents=True)
    (tmp_path / "etc/pve/priv/authorized_keys").write_text("ssh-rsa AAAAold root@pve2\nssh-rsa AAAAana root@desk\n")
    assert list_root_keys(Machine(tmp_path), ["pve1", "pve2"]) == [NODE, "ssh-rsa AAAAold root@pve2"]
