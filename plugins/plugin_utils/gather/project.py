# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files of a project around an inventory, which work alike in a shell, with Molecule and in AWX."""

from __future__ import annotations

import os
import sys
from importlib import metadata
from pathlib import Path

from jinja2 import Environment, FileSystemLoader, StrictUndefined

from .source import Source

INVENTORY = "inventory"
INSTALLED = "collections/ansible_collections/baremetal/proxmox"
_COLLECTION = Path(__file__).parents[3]
_TEMPLATES = {
    ".github/workflows/test.yml": "workflow.yml",
    ".gitignore": "gitignore",
    ".vscode/settings.json": "settings.json",
    "README.md": "README.md",
    "ansible.cfg": "ansible.cfg",
    "collections/requirements.yml": "collections.yml",
    "execution-environment.yml": "execution-environment.yml",
    "files/known_hosts": "known_hosts",
    "hooks/motd.yml": "hook.yml",
    "inventory/group_vars/all/project.yml": "project.yml",
    "inventory/group_vars/all/secrets.yml": "secrets.yml",
    "molecule/default/molecule.yml": "molecule.yml",
    "molecule/default/tests/test_nodes.py": "test_nodes.py",
    "molecule/requirements.txt": "molecule-requirements.txt",
    "requirements.txt": "requirements.txt",
    "roles/motd/tasks/main.yml": "role.yml",
    "secrets/.gitignore": "secrets.gitignore",
}
# AWX only runs playbooks that are files of the project
PLAYBOOKS = {
    "accept": "Test the rack by using it",
    "awx": "Set up this project in AWX",
    "backup_server_recovery": "Recover a backup server",
    "ceph_upgrade": "Upgrade Ceph",
    "drill": "Test the backups",
    "history": "Show who has changed what",
    "install": "Install bare machines",
    "patch": "Write manual changes as a patch for the inventory",
    "plan": "Show what site.yml would do",
    "preflight": "Check the machines",
    "recover": "Recover from the loss of a node",
    "report": "Write the report",
    "restore": "Restore guests or the whole site",
    "shutdown": "Shut the cluster down",
    "site": "Build the cluster",
    "startup": "Start the cluster",
    "upgrade": "Install updates",
    "validate": "Validate the inventory",
    "verify": "Verify the cluster",
}


def files(source: Source, login: dict[str, str] | None = None) -> dict[str, str]:
    """Return the contents by path, without the inventory itself. C(login): settings for ansible.cfg."""
    environment = Environment(
        loader=FileSystemLoader(Path(__file__).parent / "project_templates"),
        undefined=StrictUndefined,
        trim_blocks=True,
        keep_trailing_newline=True,
        # The braces are for Ansible
        variable_start_string="<<",
        variable_end_string=">>",
    )
    values = {
        "source": source,
        "login": login or {},
        "installed": INSTALLED,
        "python": f"{sys.version_info.major}.{sys.version_info.minor}",
        "requirements": _requirements(),
        "packages": _entries("bindep.txt"),
    }
    made = {}
    for path, template in _TEMPLATES.items():
        made[path] = _with_schema(path, environment.get_template(f"{template}.j2").render(values))
    for name, title in PLAYBOOKS.items():
        made[f"playbooks/{name}.yml"] = environment.get_template("playbook.yml.j2").render(name=name, title=title)
    return made


def placed(inventory: dict[str, str]) -> dict[str, str]:
    """Return the files of an inventory as those of a project."""
    moved = {f"{INVENTORY}/{name}": text for name, text in inventory.items()}
    return {path: _with_schema(path, text) for path, text in moved.items()}


def missing(directory: Path, made: dict[str, str]) -> dict[str, str]:
    """Return the files to write. One that exists belongs to the user."""
    return {name: text for name, text in made.items() if _is_free(directory, name)}


def differing(directory: Path, made: dict[str, str]) -> list[str]:
    taken = [name for name in made if not _is_free(directory, name)]
    return [name for name in taken if not _has(directory / name, made[name])]


def _is_free(directory: Path, name: str) -> bool:
    """A new directory group_vars/all would make Ansible ignore a file group_vars/all.yml."""
    path = directory / name
    if path.parent.parent.name == "group_vars" and not path.parent.is_dir():
        return not any(path.parent.with_suffix(suffix).exists() for suffix in ("", ".yml", ".yaml", ".json"))
    return not os.path.lexists(path)


def _has(path: Path, text: str) -> bool:
    return os.path.isfile(path) and os.access(path, os.R_OK) and path.read_bytes() == text.encode()


def _with_schema(path: str, text: str) -> str:
    if not (path.startswith(f"{INVENTORY}/") and path.endswith(".yml")):
        return text
    schema = "inventory" if path == f"{INVENTORY}/hosts.yml" else "variables"
    top = "../" * path.count("/")
    return f"# yaml-language-server: $schema={top}{INSTALLED}/schemas/{schema}.json\n{text}"


def _requirements() -> dict[str, str]:
    """Pin those of the collection to the versions of this run. One that is missing or unsupported keeps its range."""
    # ansible-core depends on it, but ansible-test imports plugins without it
    from packaging.requirements import Requirement

    found = {}
    for line in _entries("requirements.txt"):
        needed = Requirement(line)
        installed = next(iter(metadata.distributions(name=needed.name)), None)
        if installed and installed.version in needed.specifier:
            found[needed.name] = f"{needed.name}=={installed.version}"
        else:
            found[needed.name] = line
    return found


def _entries(name: str) -> list[str]:
    lines = (_COLLECTION / name).read_text().splitlines()
    return [line for line in lines if line and not line.startswith("#")]
