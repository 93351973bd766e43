"""The Makefile installs its tools only for the Python of .python-version, or a later one."""

import os
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
WANTED = (ROOT / ".python-version").read_text().strip()


def make_tools(state, release):
    """Return the result and the calls of pip, for an existing virtualenv with this release."""
    programs = state / "venv/bin"
    programs.mkdir(parents=True)
    for name, script in {
        "python3": f"echo {release}",
        "pip": f'echo "$*" >> {state}/calls',
        "ansible-playbook": "",
    }.items():
        (programs / name).write_text(f"#!/bin/sh\n{script}\n")
        (programs / name).chmod(0o755)
    (state / "calls").touch()
    environment = {"PATH": os.environ["PATH"], "RACK_STATE": str(state)}
    done = subprocess.run(["make", "tools"], cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    return done, (state / "calls").read_text().splitlines()


@pytest.mark.parametrize("release", ["3.9", "3.11"])
def test_an_older_release_is_refused(tmp_path, release):
    done, calls = make_tools(tmp_path, release)
    assert (done.returncode, calls) == (2, [])
    assert f"requires Python {WANTED}, but {tmp_path}/venv/bin/python3 is {release}." in done.stderr


@pytest.mark.parametrize("release", [WANTED, "3.100"])
def test_the_same_or_a_later_release_gets_the_tools(tmp_path, release):
    done, calls = make_tools(tmp_path, release)
    assert (done.returncode, calls) == (0, ["install -q --no-compile -r tests/requirements.txt"])
