"""A copy of the collection, to which a test adds the examples of docs/development/recipes.md."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
RECIPES = (ROOT / "docs/development/recipes.md").read_text()
PARTS = (
    "README.md",
    "changelogs/changelog.yaml",
    "docs",
    "galaxy.yml",
    "inventories",
    "meta",
    "playbooks",
    "plugins",
    "roles",
    "schemas",
    "tests/unit",
    "rehearsal/src",
    "tests/forked_playbook.py",
    "tests/known_secrets.py",
    "tests/offline.py",
    "tests/remote_tmp.py",
    "tools",
)


def copied(tmp_path_factory: pytest.TempPathFactory) -> Path:
    root = tmp_path_factory.mktemp("new") / "ansible_collections/baremetal/proxmox"
    for part in PARTS:
        (root / part).parent.mkdir(parents=True, exist_ok=True)
        if (ROOT / part).is_dir():
            shutil.copytree(ROOT / part, root / part, ignore=shutil.ignore_patterns("__pycache__"))
        else:
            shutil.copy(ROOT / part, root / part)
    return root


def attempt(root: Path, *command: str) -> subprocess.CompletedProcess[str]:
    place = str(root.parents[2])
    environment = {
        **os.environ,
        "PYTHONPATH": f"{root / 'rehearsal/src'}:{root / 'tests'}:{place}",
        "ANSIBLE_COLLECTIONS_PATH": place,
    }
    return subprocess.run([sys.executable, *command], cwd=root, env=environment, capture_output=True, text=True)


def run(root: Path, *command: str) -> str:
    done = attempt(root, *command)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout
