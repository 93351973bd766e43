"""Runs ansible-playbook as a fork of a process that has done the imports, which are most of the time of a short run.

Each run has a process of its own, but all have the same ID for the lock of a cluster. A test of that lock or of Ansible's start
starts the command itself.
"""

from __future__ import annotations

import atexit
import json
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

PROGRAM = Path(__file__).with_name("playbook_parent.py")
# Ansible reads its settings at import, except for the options of plugins
_READ_AT_IMPORT = ("ANSIBLE_", "HOME", "PYTHON")
_OF_PLUGINS = ("ANSIBLE_REMOTE_TEMP", "ANSIBLE_SSH_EXECUTABLE")


class Parent:
    """A running playbook_parent.py. It makes one run at a time."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self._directory = Path(tempfile.mkdtemp(prefix="playbook-"))
        self._local = self._directory / "local"
        self._log = self._directory / "log"
        with self._log.open("w") as log:
            self._process = subprocess.Popen(
                [sys.executable, "-P", str(PROGRAM), str(self._directory / "payloads")],
                cwd=PROGRAM.parents[1],
                env={**environment, "ANSIBLE_LOCAL_TEMP": str(self._local)},
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
            )
        atexit.register(self._close)

    def _close(self) -> None:
        self._process.communicate()
        shutil.rmtree(self._directory)

    def run(
        self, command: list[str], cwd: Path, environment: Mapping[str, str], timeout: int
    ) -> subprocess.CompletedProcess[str]:
        assert self._process.stdout
        with tempfile.NamedTemporaryFile("r") as stdout, tempfile.NamedTemporaryFile("r") as stderr:
            request = {
                "command": command,
                "cwd": str(cwd),
                "environment": dict(environment),
                "timeout": timeout,
                "stdout": stdout.name,
                "stderr": stderr.name,
            }
            print(json.dumps(request), file=self._process.stdin, flush=True)
            code = self._process.stdout.readline()
            # A warning of an import belongs to each run
            of_imports = self._log.read_text()
            assert code, of_imports
            done = subprocess.CompletedProcess(command, int(code), stdout.read(), of_imports + stderr.read())
        if done.returncode == -signal.SIGALRM:
            shutil.rmtree(self._local)
            raise subprocess.TimeoutExpired(command, timeout, done.stdout, done.stderr)
        assert list(self._local.iterdir()) == [], "the run has left temporary files, which may hold secrets"
        return done


_PARENTS: dict[frozenset[tuple[str, str]], Parent] = {}


def run(
    arguments: Sequence[str], *, cwd: Path, environment: Mapping[str, str], timeout: int
) -> subprocess.CompletedProcess[str]:
    """Like subprocess.run with captured text. Other settings of Ansible in the environment get another parent."""
    settings = frozenset(
        (name, value)
        for name, value in environment.items()
        if name.startswith(_READ_AT_IMPORT) and name not in _OF_PLUGINS
    )
    if settings not in _PARENTS:
        _PARENTS[settings] = Parent(environment)
    return _PARENTS[settings].run(["ansible-playbook", *arguments], cwd, environment, timeout)
