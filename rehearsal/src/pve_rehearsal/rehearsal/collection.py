# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the installed collection, whose playbooks a rehearsal runs and whose code it imports."""

from __future__ import annotations

import importlib
import json
import os
import subprocess
import sys
from pathlib import Path

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rehearsal.project import project_of

NAME = "baremetal.proxmox"
_TOP = "ansible_collections"


def directory() -> Path:
    """Return ROOT/ansible_collections/baremetal/proxmox. Raises ModuleNotFoundError if Python does not find it."""
    return Path(next(iter(importlib.import_module(f"{_TOP}.{NAME}").__path__)))


def playbook(name: str) -> Path:
    return directory().resolve() / "playbooks" / name


def load(inventory: Path, own_playbook: Path | None) -> None:
    """Make the collection importable, from where Ansible finds it. One on Python's path, such as a clone, comes first."""
    try:
        directory()
    except ModuleNotFoundError:
        beside = [own_playbook.parent / "collections"] if own_playbook else []
        sys.path.append(str(_root([*beside, *_configured(inventory)])))


def _root(roots: list[Path]) -> Path:
    for root in roots:
        if root.joinpath(_TOP, *NAME.split(".")).is_dir():
            return root
    raise RackError(
        f"the collection {NAME} is not in {', '.join(map(str, roots))}. "
        "Install it with `ansible-galaxy collection install`, or set collections_path in ansible.cfg."
    )


def _configured(inventory: Path) -> list[Path]:
    """Ansible's collections_path for the project. ansible-config reads no inventory, so it needs no sandbox."""
    project, config = project_of(inventory)
    environment = os.environ | {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
    done = subprocess.run(
        ["ansible-config", "dump", "--format=json"],
        cwd=project,
        env=environment | ({"ANSIBLE_CONFIG": str(config)} if config else {}),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        raise RackError(f"ansible-config has failed: {done.stderr.strip()}")
    (paths,) = (one["value"] for one in json.loads(done.stdout) if one.get("name") == "COLLECTIONS_PATHS")
    return [path.parent if path.name == _TOP else path for path in map(Path, paths)]
