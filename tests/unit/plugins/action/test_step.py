# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A step whose module cannot predict its changes."""

import json
import os
import shlex

import pytest
from site_playbook import ROOT

PLAYBOOK = """
- hosts: pve1
  gather_facts: false
  vars:
    pve_ceph_mons: [pve1]
    __pve_read:
      node: {proxmox: {installed: true}, unfinished: {install: false}, cluster: {member: false}, guests: 0, packages: {}}
  tasks:
    - baremetal.proxmox.step: {name: host.upgrade}
"""


def test_check_mode_announces_it_without_asking_the_host(play, tmp_path):
    (tmp_path / "hosts").write_text("pve1\n")
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    run = play(tmp_path / "hosts", "--check", playbook=os.path.relpath(tmp_path / "play.yml", ROOT / "playbooks"))
    assert run.code == 0, run.output
    assert "would upgrade all packages" in run.output
    assert "changed=1" in run.output
    assert not run.connected


@pytest.mark.slow
def test_module_is_told_the_variables_for_its_hints(play, tmp_path):
    answer = {"failed": True, "msg": "refused"}
    python = tmp_path / "python"
    python.write_text(f"#!/bin/sh\ncat $1 >{tmp_path}/sent\necho {shlex.quote(json.dumps(answer))}\n")
    python.chmod(0o755)
    (tmp_path / "hosts").write_text(f"[pve]\npve1 ansible_connection=local ansible_python_interpreter={python}\n")
    (tmp_path / "play.yml").write_text(PLAYBOOK.replace("host.upgrade", "resources.cluster"))
    playbook = os.path.relpath(tmp_path / "play.yml", ROOT / "playbooks")
    run = play(tmp_path / "hosts", "-e", "pve_guest_state=overridden", playbook=playbook)
    assert "refused" in run.output
    assert '"vm.allow_remove": "pve_guest_remove"' in (tmp_path / "sent").read_text()
