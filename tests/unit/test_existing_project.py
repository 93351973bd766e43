# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A project that exists: gathering into it, and the version that it pins."""

import os

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation import pinning, trial

HOSTS = "pve: {hosts: {pve1: {ansible_host: 192.0.2.11, team: ops}}}"


@pytest.mark.parametrize(
    ("made", "problem"),
    [
        ({"group_vars/pve/access.yml": ""}, "group_vars/pve would hide group_vars/pve.yml"),
        ({"hosts.yml": HOSTS.replace(", team: ops", "")}, "'team' is undefined"),
        ({"hosts.yml": HOSTS.replace("ops", "dev")}, None),
    ],
)
def test_gathered_files_are_tried_first(tmp_path, made, problem):
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/pve.yml").write_text("pve_access_groups: [{groupid: '{{ team }}'}]")
    (tmp_path / "hosts.yml").write_text(HOSTS)
    found = trial.damage(tmp_path, made, DataLoader())
    assert problem in found[0] if problem else found == []
    assert (tmp_path / "hosts.yml").read_text() == HOSTS


@pytest.mark.parametrize(
    ("pin", "later", "warnings"), [("ab" * 20, 60, 1), ("ab" * 20, -60, 0), ("v0.5.0", -60, 1), ("0.4.0", 60, 0)]
)
def test_a_pin_that_is_not_installed(tmp_path, pin, later, warnings):
    installed, file = tmp_path / "collections/installed", tmp_path / "collections/requirements.yml"
    installed.mkdir(parents=True)
    (installed / "MANIFEST.json").write_text('{"collection_info": {"version": "0.4.0"}}')
    file.write_text(f"collections: [{{name: 'https://git.example.org/ours.git', type: git, version: {pin}}}]")
    os.utime(file, (0, file.stat().st_mtime + later))
    found = [str(one) for one in pinning.outdated(tmp_path, installed) if one.warning]
    assert ["collection install --force" in one for one in found] == [True] * warnings
