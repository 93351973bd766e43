"""Starts programs. In a directory, the stand-in shares its machine with a person, and must change nothing of it."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NoReturn

from . import paths

# They only read, or write the files that they are given
_HARMLESS = frozenset(
    {
        *("bzcat", "crushtool", "diff", "dpkg-query", "faketime", "lzop", "openssl", "qemu-img", "ssh-keygen", "stat"),
        *("systemd-detect-virt", "tar", "wget", "zcat", "zstd"),
    }
)
_SYSTEM = ("/bin/", "/sbin/", "/usr/")


def _executable(command: Sequence[Any]) -> str | None:
    """Return the program to start in place of this one, which then fails. A test's own programs in PATH do run.

    One that is missing fails in the same way, so that a test does not depend on what a person has installed.
    """
    name = Path(command[0]).name
    lists_links = name == "ip" and {"-j", "-json"} & set(command)
    found = shutil.which(command[0])
    if paths.is_machine():
        return None
    if found and (name in _HARMLESS or lists_links or not found.startswith(_SYSTEM)):
        return None
    return shutil.which("false")


def run(command: Sequence[Any], **options: Any) -> subprocess.CompletedProcess[Any]:
    """As subprocess.run."""
    if executable := _executable(command):
        options["executable"] = executable
    return subprocess.run(command, check=options.pop("check"), **options)


def spawn(command: Sequence[str], **options: Any) -> int:
    """Start a program that outlives this process, and return its PID."""
    if executable := _executable(command):
        options["executable"] = executable
    return subprocess.Popen(command, start_new_session=True, **options).pid


def become(command: Sequence[str], environment: Mapping[str, str] | None = None) -> NoReturn:
    """Replace this process."""
    os.execvpe(_executable(command) or command[0], list(command), os.environ if environment is None else environment)
