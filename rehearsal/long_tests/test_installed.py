# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rehearsal without a clone: pip and ansible-galaxy install the last commit from its git URL."""

from __future__ import annotations

import os
import stat
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import project, source
from pve_rehearsal.rack import state
from rehearsal_under_test import PASSED, results
from site_under_test import ROOT

SOURCE = "rehearsal/src/"
FILES = {
    "ansible.cfg": """
[defaults]
collections_path = collections
inventory_ignore_patterns = ^hooks$
""",
    "inventory/hosts.yml": """
pve:
  hosts:
    pve1.example.org: {ansible_host: 192.0.2.11}
  vars:
    pve_network_interfaces:
      - {name: eno1, type: eth}
      - {name: vmbr0, bridge_ports: [eno1], bridge_vlan_aware: true, addresses: [192.0.2.11/24], gateway: 192.0.2.1}
""",
    "inventory/group_vars/pve.yml": """
pve_task_hooks:
  - {after: host, tasks: hooks/record.yml}
""",
    "inventory/hooks/record.yml": """
- name: Record the inventory and the version of Proxmox VE
  ansible.builtin.shell:
    cmd: version=$(pveversion) && echo "{{ inventory_dir }} $version" > /root/hook
    creates: /root/hook
""",
}


def git(*words: str) -> str:
    return subprocess.check_output(["git", *words], cwd=ROOT, text=True).strip()


@dataclass(frozen=True)
class User:
    """Has a home with a virtualenv, and a project. Nothing in the environment leads to the clone."""

    home: Path
    project: Path

    def run(self, *command: str | Path) -> None:
        ours = ("ANSIBLE_", "CALLER_", "MAKE", "PYTHON", "RACK_NAME", "RACK_STATE", "REHEARSAL_", "VIRTUAL_ENV", "XDG_")
        environment = {name: value for name, value in os.environ.items() if not name.startswith(ours)}
        environment |= {"HOME": str(self.home), "PATH": f"{self.home}/venv/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
        subprocess.run(command, cwd=self.project, env=environment, stdin=subprocess.DEVNULL, check=True)


@pytest.fixture(name="user", scope="module")
def fixture_user(tmp_path_factory: pytest.TempPathFactory) -> User:
    user = User(tmp_path_factory.mktemp("home"), tmp_path_factory.mktemp("project"))
    for name, text in FILES.items():
        (user.project / name).parent.mkdir(parents=True, exist_ok=True)
        (user.project / name).write_text(text)
    url, commit = f"git+file://{ROOT}", git("rev-parse", "HEAD")
    user.run(sys.executable, "-m", "venv", user.home / "venv")
    user.run("pip", "install", "--quiet", f"{url}@{commit}#subdirectory=rehearsal")
    user.run("ansible-galaxy", "collection", "install", f"{url},{commit}")
    return user


@pytest.fixture(name="rehearsed", scope="module")
def fixture_rehearsed(user: User) -> Iterator[Path]:
    """The user's state directory, while the twin runs. It shares the tests' cache of images and packages."""
    own = user.home / ".local/state/pve-rehearsal"
    own.mkdir(parents=True)
    state.cache_dir().mkdir(parents=True, exist_ok=True)
    (own / "cache").symlink_to(state.cache_dir())
    try:
        user.run("pve-rehearse", "--inventory=inventory", "--keep")
        yield own
    finally:
        user.run("pve-rack", "down", "--all")


def test_package_has_all_files_with_their_modes(user: User) -> None:
    (packages,) = user.home.glob("venv/lib/python3*/site-packages")
    listed = [line.split(maxsplit=3) for line in git("ls-tree", "-r", "HEAD", SOURCE).splitlines()]
    assert {
        str(file.relative_to(packages)): bool(file.stat().st_mode & stat.S_IXUSR)
        for file in (packages / "pve_rehearsal").rglob("*")
        if file.is_file() and file.suffix != ".pyc"
    } == {path.removeprefix(SOURCE): mode == "100755" for mode, _kind, _hash, path in listed}


def test_collection_is_without_the_package(user: User) -> None:
    collection = user.project / "collections/ansible_collections/baremetal/proxmox"
    assert (collection / "playbooks/site.yml").is_file()
    assert not (collection / "rehearsal").exists()


def test_scenario_of_a_project(tmp_path: Path, tmp_path_factory: pytest.TempPathFactory) -> None:
    """Before the other twin is built."""
    files = project.files(source.pinned(str(ROOT), "HEAD"))
    files["inventory/hosts.yml"] = FILES["inventory/hosts.yml"]
    files["inventory/group_vars/pve.yml"] = "pve_task_hooks: [{after: host, tasks: hooks/motd.yml}]"
    files["molecule/default/tests/test_nodes.py"] += '    assert host.file("/etc/motd").contains("Ansible manages")\n'
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    owner = User(tmp_path_factory.mktemp("home"), tmp_path)
    # A project pins the versions of the Python that has written it, which can be newer than Debian's
    owner.run(sys.executable, "-m", "venv", owner.home / "venv")
    owner.run("pip", "install", "--quiet", "-r", "molecule/requirements.txt")
    owner.run("ansible-galaxy", "collection", "install", "-r", "collections/requirements.yml")
    owner.run("env", f"RACK_STATE={state.state_dir()}", "molecule", "test")
    assert results(tmp_path / "rehearsal").items() >= dict.fromkeys(("plan", "site", "tests"), "passed").items()


def test_all_stages_pass_in_containers(rehearsed: Path) -> None:
    (output,) = (rehearsed / "rehearsals").iterdir()
    assert results(output) == dict.fromkeys(PASSED, "passed")
    assert "are containers" in (output / "summary.md").read_text()
    assert "vmbr0 is not VLAN-aware" in (output / "summary.md").read_text()


@pytest.mark.usefixtures("rehearsed")
def test_hook_has_run_on_the_node(user: User) -> None:
    user.run("pve-rack", "exec", "pve1", "--", "grep", "-F", f"{user.project}/inventory pve-manager/", "/root/hook")
