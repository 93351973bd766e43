# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run says when a change is not in effect yet, and proposes nothing that does something else."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.users import Role
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn

SHARES = (
    "nfs: nas\n\tserver 127.0.0.1\n\texport /export\n\tpath /mnt/pve/nas\n\tcontent images\n\toptions soft\n\n"
    "cifs: smb\n\tserver 127.0.0.1\n\tshare pve\n\tpath /mnt/pve/smb\n\tcontent images\n"
)


@pytest.mark.parametrize(
    ("item", "warned"),
    [
        ({"storage": "nas", "options": "hard"}, True),
        ({"storage": "nas", "options": None}, True),
        ({"storage": "smb", "smbversion": "3.11"}, True),
        ({"storage": "nas", "options": "soft", "content": ["images", "iso"]}, False),
    ],
)
def test_mount_options_wait_for_the_next_mount(tmp_path, monkeypatch, item, warned):
    node = StandIn(tmp_path, monkeypatch, "9.2")
    node.write("storage.cfg", SHARES)
    result = node.module(Storage, config=[item], check=True)
    assert result["changed"]
    assert [f"umount /mnt/pve/{item['storage']}" in text for text in result["warnings"]] == [True] * warned


@pytest.mark.parametrize(
    ("release", "privilege", "advice"),
    [
        ("9.2", "VM.Monitor", "Sys.Audit for the QEMU monitor, and VM.GuestAgent.*"),
        ("8.4", "VM.GuestAgent.Audit", "VM.Monitor grants"),
        ("9.2", "VM.Consloe", "did you mean `VM.Console`"),
        ("9.2", "vm.audit", "did you mean `VM.Audit`"),
        ("8.4", "VM.Replicate", "no privilege VM.Replicate"),
    ],
)
def test_unknown_privilege_gets_no_unrelated_proposal(tmp_path, monkeypatch, release, privilege, advice):
    result = StandIn(tmp_path, monkeypatch, release).module(Role, config=[{"roleid": "Ci", "privs": [privilege]}])
    assert advice in result["msg"]
    assert ("did you mean" in result["msg"]) == ("did you mean" in advice)
