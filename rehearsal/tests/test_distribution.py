# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The package fits the collection, and keeps its state apart from a clone's."""

from __future__ import annotations

import os
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest
import yaml
from pve_rehearsal.rack import state

ROOT = Path(__file__).parents[2]
PROJECT = tomllib.loads((ROOT / "rehearsal/pyproject.toml").read_text())["project"]


def test_version_is_that_of_the_collection() -> None:
    assert PROJECT["version"] == yaml.safe_load((ROOT / "galaxy.yml").read_text())["version"]


def test_dependencies_are_those_of_the_scenarios() -> None:
    lines = [
        line
        for name in ("requirements.txt", "tests/requirements-scenario.txt")
        for line in (ROOT / name).read_text().splitlines()
    ]
    assert set(PROJECT["dependencies"]) == {
        line for line in lines if not line.startswith(("#", "-r", "sushy", "pyghmi"))
    }


def test_state_directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("RACK_STATE", raising=False)
    monkeypatch.delenv("XDG_STATE_HOME", raising=False)
    for variable, below in (
        ("HOME", ".local/state/pve-rehearsal"),
        ("XDG_STATE_HOME", "pve-rehearsal"),
        ("RACK_STATE", ""),
    ):
        monkeypatch.setenv(variable, str(tmp_path))
        assert state.state_dir() == tmp_path / below


def test_rack_of_a_clone_keeps_its_state_and_specs() -> None:
    environment = {name: value for name, value in os.environ.items() if name != "RACK_STATE"} | {"PYTHONPATH": "tests"}
    # -i reads on after the command has ended
    done = subprocess.run(
        [sys.executable, "-i", "-m", "rack", "--help"],
        input="from pve_rehearsal.rack import state; print(state.state_dir())",
        cwd=ROOT,
        env=environment,
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stdout.startswith("usage: rack")
    assert done.stdout.splitlines()[-1] == str((ROOT / ".rack").resolve())
    assert (ROOT / "tests/rack/specs/demo.yml").is_file()
