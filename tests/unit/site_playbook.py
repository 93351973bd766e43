"""The real ansible-playbook on an inventory, without any machine."""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import forked_playbook
import pytest

ROOT = Path(__file__).parents[2]


@dataclass(frozen=True)
class Run:
    """One end of ansible-playbook."""

    code: int
    output: str
    connected: bool

    def warned(self, sentence: str) -> bool:
        """Ansible breaks the lines of warnings as it likes."""
        return "".join(f"[WARNING]: {sentence}".split()) in "".join(self.output.split())


Play = Callable[..., Run]


def runner(tmp_path_factory: pytest.TempPathFactory) -> Play:
    """Runs site.yml, or another playbook, on an inventory. A script stands in the place of ssh and notes its calls."""

    def run(inventory: Path, *arguments: str, playbook: str = "site.yml", **environment: str) -> Run:
        directory = tmp_path_factory.mktemp("run")
        calls, ssh = directory / "calls", directory / "ssh"
        ssh.write_text(f'#!/bin/sh\necho "$@" >> {calls}\nexit 255\n')
        ssh.chmod(0o755)
        process = forked_playbook.run(
            ["-i", str(inventory), str(Path("playbooks", playbook)), *arguments],
            cwd=ROOT,
            environment={
                **os.environ,
                "ANSIBLE_SSH_EXECUTABLE": str(ssh),
                "ANSIBLE_NOCOLOR": "1",
                "ANSIBLE_STDOUT_CALLBACK": "default",
                **environment,
            },
            timeout=120,
        )
        return Run(process.returncode, process.stdout + process.stderr, calls.exists())

    return run
