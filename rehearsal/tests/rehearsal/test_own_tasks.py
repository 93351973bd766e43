# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Task files of the user's project work in the sandbox, by paths that start at inventory_dir."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rehearsal import overlay
from pve_rehearsal.rehearsal.controller import Controller
from pve_rehearsal.rehearsal.model import Host, Replaced
from pve_rehearsal.rehearsal.sandbox import Sandbox

pytestmark = [pytest.mark.system, pytest.mark.skipif(os.geteuid() != 0, reason="namespaces need root")]
FILES = {
    "ansible.cfg": "[defaults]\ninventory_ignore_patterns = ^hooks$\n",
    "inventory/hosts.yml": "pve: {hosts: {pve1: {ansible_host: 192.0.2.11}}}",
    "inventory/hooks/beside.yml": "- ansible.builtin.set_fact: {beside: '{{ inventory_dir }}'}",
    "tasks/above.yml": "- ansible.builtin.debug: {msg: 'found {{ beside }} as {{ ansible_user }}'}",
}


@pytest.fixture(name="sandbox")
def fixture_sandbox(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Sandbox]:
    monkeypatch.setenv("RACK_STATE", str(tmp_path / "state"))
    monkeypatch.delenv("ANSIBLE_CONFIG", raising=False)
    rack = Rack("sandbox")
    sandbox = Sandbox(rack.directory)
    sandbox.create()
    yield sandbox
    rack.down()


@pytest.mark.parametrize("source", ["inventory", "inventory/hosts.yml"])
def test_tasks_are_found_from_inventory_dir(sandbox: Sandbox, tmp_path: Path, source: str) -> None:
    project, log = tmp_path / "project", tmp_path / "log"
    paths = ["{{ inventory_dir }}/hooks/beside.yml", "{{ inventory_dir }}/../tasks/above.yml"]
    play = {"hosts": "pve", "gather_facts": False, "tasks": [{"ansible.builtin.include_tasks": one} for one in paths]}
    for name, text in (FILES | {"play.yml": json.dumps([play])}).items():
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        (project / name).write_text(text)
    hosts = [Host("pve1", "pve", others={"ansible_host": "192.0.2.11"})]
    overlay.write(sandbox.shared / "twin", hosts, Replaced({}, []), sandbox.rack_dir)
    sources = [project / source, sandbox.shared / "twin/hosts.yml"]
    assert Controller(sandbox, sources[0], None).run(["ansible-playbook", "-v", "play.yml"], sources, log) == 0
    assert f"found {project}/inventory as root" in log.read_text()
