# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster-wide locks of pmxcfs (cfs_lock in PVE/Cluster.pm): only one node can create a directory in C(LOCKS)."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

from ..core.errors import Timeout
from ..core.wait import Deadline

LOCKS = "/etc/pve/priv/lock"


@contextlib.contextmanager
def locked(root: str | Path, name: str, timeout: float = 150.0) -> Iterator[None]:
    """For short work only: after two minutes, pmxcfs gives the lock to whoever asks for it."""
    lock = Path(root) / LOCKS.lstrip("/") / name

    def take() -> tuple[bool, str | None]:
        try:
            lock.parent.mkdir(exist_ok=True)
            lock.mkdir()
        except OSError as error:
            with contextlib.suppress(OSError):
                # asks pmxcfs to release the lock of a killed process
                os.utime(lock, (0, 0))
            return False, error.strerror
        return True, None

    try:
        Deadline(timeout).until(f"the lock {LOCKS}/{name}", take)
    except Timeout as error:
        error.hint = "Does the cluster have quorum? See 'pvecm status'."
        raise
    try:
        yield
    finally:
        with contextlib.suppress(OSError):
            lock.rmdir()
