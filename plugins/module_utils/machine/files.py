# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes files atomically, and locks them."""

from __future__ import annotations

import contextlib
import fcntl
import os
import stat
from collections.abc import Callable, Iterator
from pathlib import Path

from ..core.errors import writing


def write(path: str | Path, content: str | bytes, mode: int | None = None) -> None:
    """Replaces a file, or creates it, in one step that survives a power cut. See C(draft)."""
    with draft(path, mode) as publish:
        publish(content)


@contextlib.contextmanager
def draft(path: str | Path, mode: int | None = None) -> Iterator[Callable[[str | bytes], None]]:
    """Gives a function that puts a new version of the file in place; without a call, the file stays as it is.

    The draft is created at once, so that a directory that cannot be written to shows before there is a secret to lose. Only
    its owner can read it until it has C(mode), by default that of the present file, or 0644. Owner and group are kept. A
    symbolic link is followed.
    """
    target = Path(os.path.realpath(path))
    # neither apt nor systemd, modprobe or sysctl reads files with such a name
    temporary = target.with_name(f".{target.name}.{os.getpid()}~")
    with writing(target):
        temporary.unlink(missing_ok=True)
        handle = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_CLOEXEC, 0o600)

    def publish(content: str | bytes) -> None:
        with writing(target):
            with open(handle, "wb", closefd=False) as file:
                file.write(content.encode() if isinstance(content, str) else content)
            _adopt(handle, target, mode)
            os.fsync(handle)
            temporary.replace(target)
            folder = os.open(target.parent, os.O_RDONLY | os.O_DIRECTORY)
            try:
                os.fsync(folder)
            finally:
                os.close(folder)

    try:
        yield publish
    finally:
        os.close(handle)
        temporary.unlink(missing_ok=True)


def _adopt(handle: int, target: Path, mode: int | None) -> None:
    """Gives a draft the owner, group and mode of the file. Only changes are made: pmxcfs refuses most of them."""
    new, old = os.fstat(handle), target.stat() if target.exists() else None
    if old and (new.st_uid, new.st_gid) != (old.st_uid, old.st_gid):
        # only root can give a file away
        with contextlib.suppress(PermissionError):
            os.fchown(handle, old.st_uid, old.st_gid)
    wanted = mode if mode is not None else stat.S_IMODE(old.st_mode) if old else 0o644
    if stat.S_IMODE(new.st_mode) != wanted:
        os.fchmod(handle, wanted)


def try_lock(descriptor: int) -> bool:
    """Take the exclusive lock of an open file. Return False if somebody else has it."""
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
