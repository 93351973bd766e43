"""The collection's command line, on a machine of the rack or from a recording."""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import (
    ENVIRONMENT,
    Cli,
    Command,
    Output,
)
from pve_rehearsal.rack.rack import Rack

from .recording import Answer

# Where a command finds the temporary file that the collection has written for it
FILE = "/run/contract-file"
_ENTER = """
for top in etc run var; do mount --bind "$0/$top" "/$top"; done
mount -t sysfs sysfs /sys
ip link set lo up
exec "$@"
"""


class Programs(Cli):
    def answer(self, argv: Sequence[str], *, together: bool = False) -> Answer:
        raise NotImplementedError

    def sh(self, script: str, stdin: str = "") -> str:
        """Arrange a situation. A recording needs none."""
        return ""

    @contextlib.contextmanager
    def beside(self, python: str) -> Iterator[None]:
        """Run each command while a process holds what this code has opened, such as a lock."""
        yield

    def run(self, command: Command, *, timeout: float = 60, secret: str | None = None, **given: Any) -> Output:
        if "file" in given:
            self.sh(f"cat > {FILE}", Path(given["file"]).read_text())
            given["file"] = FILE
        argv = command.argv(given)
        answer = self.answer(argv)
        if "file" in given:
            self.sh(f"rm {FILE}")
        if answer.rc not in command.ok:
            raise CliError(argv, answer.rc, answer.text, answer.stderr)
        return Output(argv, answer.rc, answer.text, answer.stderr)

    def start(self, command: Command, *, secret: str | None = None, keep: Sequence[int] = (), **given: Any) -> Any:
        argv = command.argv(given)
        answer = self.answer(argv, together=True)
        return SimpleNamespace(wait=lambda _seconds: Output(argv, answer.rc, answer.text))


class Replay(Programs):
    def __init__(self, answers: Sequence[Answer]) -> None:
        self.left = list(answers)

    def answer(self, argv: Sequence[str], *, together: bool = False) -> Answer:
        assert self.left and self.left[0].command == " ".join(argv), f"{argv} is not recorded here. See README.md"
        return self.left.pop(0)


class Node(Programs):
    """A machine of the rack. It prints all answers, so that the report of a failed test has them."""

    def __init__(self, rack: Rack, name: str = "pve1") -> None:
        self.rack, self.name = rack, name
        self.prefix = ["env", *(f"{key}={value}" for key, value in ENVIRONMENT.items())]
        self.answers: list[Answer] = []

    def answer(self, argv: Sequence[str], *, together: bool = False) -> Answer:
        self.answers.append(self._execute(argv, "", together=together))
        return self.answers[-1]

    def sh(self, script: str, stdin: str = "") -> str:
        answer = self._execute(["sh", "-ec", script], stdin, together=False)
        assert answer.rc == 0, answer
        return answer.text

    @contextlib.contextmanager
    def beside(self, python: str) -> Iterator[None]:
        plain = self.prefix
        code = f"{python}\nimport subprocess, sys\nsys.exit(subprocess.call(sys.argv[1:]))"
        self.prefix = [*plain, "python3", "-c", code]
        try:
            yield
        finally:
            self.prefix = plain

    def _execute(self, argv: Sequence[str], stdin: str, *, together: bool) -> Answer:
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT if together else subprocess.PIPE}
        done = self.rack.exec(self.name, [*self.prefix, *argv], input=stdin, text=True, timeout=600, **pipes)
        answer = Answer(" ".join(argv), done.returncode, done.stdout, done.stderr or "")
        print(f"{self.name}$ {answer.command}\n{answer.text}{answer.stderr}[exit code {answer.rc}]")
        return answer


class Sandbox(Node):
    """A machine's programs with a copy of its /etc, empty /run and /var, and no network but a loopback of their own."""

    def __enter__(self) -> Sandbox:
        self.folder = self.sh('d=$(mktemp -d); cp -ax /etc "$d"; mkdir -p "$d/run" "$d/var/tmp"; echo "$d"').strip()
        self.prefix += ["unshare", "--mount", "--net", "sh", "-ec", _ENTER, self.folder]
        return self

    def __exit__(self, *_error: object) -> None:
        self.rack.exec(self.name, ["rm", "-r", "--one-file-system", self.folder], check=True)


def lock(path: str, function: str) -> str:
    """Return code for `beside` that locks a file with fcntl's `flock` or `lockf`."""
    return f"import fcntl\nheld = open({path!r}, 'w')\nfcntl.{function}(held, fcntl.LOCK_EX)"
