# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a file outlasts the run that writes it.

Sources: awx/main/tasks/jobs.py, ansible_runner/config/_base.py, and proc_pid_mountinfo(5).
"""

from __future__ import annotations

import os
import re
from pathlib import Path

MOUNTS = Path("/proc/self/mountinfo")
WITH_THE_JOB = "is deleted when this job ends"
_TEMPORARY = ("/tmp", "/var/tmp", "/private/tmp", "/dev/shm", "/run/user")
_VOLATILE_TYPES = ("overlay", "fuse.fuse-overlayfs", "tmpfs", "ramfs")


def in_job() -> bool:
    """Whether this process is in a container of AWX or ansible-runner."""
    return "AWX_PRIVATE_DATA_DIR" in os.environ or os.environ.get("AWX_ISOLATED_DATA_DIR", "").startswith("/runner/")


def ends_with_job(path: str | Path) -> bool:
    """A job only keeps what is on a volume. Its own directory is a volume, too, but AWX removes that."""
    if not in_job():
        return False
    file = _resolved(path)
    own = ("/runner", os.environ.get("AWX_PRIVATE_DATA_DIR") or "/runner")
    if any(file.is_relative_to(directory) for directory in own):
        return True
    return is_temporary(file) or not _is_on_volume(file)


def is_temporary(path: str | Path) -> bool:
    file = _resolved(path)
    if (kept := os.environ.get("PVE_LASTING_DIRECTORY")) and file.is_relative_to(_resolved(kept)):
        return False
    return any(file.is_relative_to(directory) for directory in _TEMPORARY)


def has_temporary_home() -> bool:
    """This marks the jobs of other programs, such as Semaphore."""
    return is_temporary("~")


def why_lost(path: str | Path) -> str | None:
    """Return the rest of a sentence that starts with the path."""
    if ends_with_job(path):
        return WITH_THE_JOB
    if has_temporary_home() and is_temporary(path):
        return "is in a temporary directory"
    return None


def _resolved(path: str | Path) -> Path:
    return Path(os.path.realpath(os.path.expanduser(path)))


def _is_on_volume(file: Path) -> bool:
    try:
        lines = MOUNTS.read_text(errors="replace").splitlines()
    except OSError:
        return False
    lasts: dict[Path, bool] = {}
    for line in lines:
        mount, _dash, file_system = line.partition(" - ")
        source, escaped = mount.split()[3:5]
        target = re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), escaped)
        volatile = file_system.split()[0] in _VOLATILE_TYPES or "kubernetes.io~empty-dir" in source
        lasts[Path(target)] = target != "/" and not volatile
    for directory in (file, *file.parents):
        if directory in lasts:
            return lasts[directory]
    return False
