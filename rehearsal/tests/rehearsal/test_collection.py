# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Without a clone, a rehearsal finds the collection where Ansible does."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from pve_rehearsal.rack import host
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.processes import PACKAGE_PARENT
from pve_rehearsal.rehearsal.model import Options
from pve_rehearsal.rehearsal.stages import Rehearsal

BELOW = "ansible_collections/baremetal/proxmox"
FIND = """
from pathlib import Path
from pve_rehearsal.rehearsal import collection
collection.load(Path("../project/hosts.yml").resolve(), Path("../plays/site.yml").resolve())
print(collection.directory())
"""
REHEARSE = ("-m", "pve_rehearsal.rehearsal", "--inventory=../project/hosts.yml")


def python(top: Path, *words: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run in an empty directory beside the project."""
    for name in ("here", "home", "project"):
        (top / name).mkdir(exist_ok=True)
    (top / "project/hosts.yml").touch()
    own = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    own |= {"HOME": str(top / "home"), "PYTHONPATH": str(PACKAGE_PARENT), "RACK_STATE": str(top / "state"), **variables}
    return subprocess.run(
        [sys.executable, *words], cwd=top / "here", env=own, capture_output=True, text=True, check=False
    )


def test_search_order_is_that_of_ansible(tmp_path: Path) -> None:
    def found(root: str, **variables: str) -> bool:
        (tmp_path / root / BELOW).mkdir(parents=True)
        return python(tmp_path, "-c", FIND, **variables).stdout == f"{tmp_path / root / BELOW}\n"

    assert found("home/.ansible/collections")
    (tmp_path / "project/ansible.cfg").write_text("[defaults]\ncollections_path = empty:collections\n")
    assert found("project/collections")
    assert found("other", ANSIBLE_COLLECTIONS_PATH=f"{tmp_path}/other/ansible_collections")
    assert found("plays/collections")


def test_missing_collection_is_refused(tmp_path: Path) -> None:
    done = python(tmp_path, *REHEARSE, ANSIBLE_COLLECTIONS_PATH=f"{tmp_path}/empty")
    assert done.returncode == 1
    assert done.stderr.startswith(f"rehearsal: FAILED: the collection baremetal.proxmox is not in {tmp_path}/empty. ")


def test_collection_of_another_commit_is_refused(tmp_path: Path) -> None:
    (tmp_path / "other" / BELOW).mkdir(parents=True)
    done = python(tmp_path, *REHEARSE, ANSIBLE_COLLECTIONS_PATH=f"{tmp_path}/other")
    assert done.returncode == 1
    assert done.stderr.endswith("Install both from the same commit.\n")


def test_missing_debian_packages_are_named_first(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("RACK_STATE", str(tmp_path / "state"))
    monkeypatch.setattr(host.shutil, "which", lambda tool, path: None if tool == "ip" else tool)
    with pytest.raises(RackError, match=r"apt-get install .*iproute2"):
        Rehearsal(Options(tmp_path)).stage("create")
    assert not (tmp_path / "state").exists()
