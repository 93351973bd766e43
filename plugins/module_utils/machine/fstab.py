# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The entries of /etc/fstab, and whether they are mounted."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

from .machine import Machine

if TYPE_CHECKING:
    from .answer import MountInfo

HIDDEN = "********"
_PASSWORD = re.compile(r"\b(pass(?:word|wd)?2?)=[^,]*")


def entries(machine: Machine) -> dict[str, list[str]]:
    """Source, type and options by mount point, without passwords."""
    lines = (line.split() for line in (machine.read("/etc/fstab") or "").splitlines())
    return {
        words[1]: [words[0], words[2], _PASSWORD.sub(rf"\1={HIDDEN}", words[3])]
        for words in lines
        if len(words) > 3 and not words[0].startswith("#")
    }


def mounted_types(machine: Machine) -> dict[str, str]:
    """The type of each file system that is mounted, by its mount point."""
    lines = (line.split() for line in (machine.read("/proc/mounts") or "").splitlines())
    return {words[1]: words[2] for words in lines if len(words) > 2}


def states(machine: Machine, paths: Sequence[str]) -> dict[str, MountInfo]:
    """Without a look at the mount points, which hang while their server is away."""
    listed, mounted = entries(machine), mounted_types(machine)
    return {path: {"entry": listed.get(path), "mounted": path.rstrip("/") in mounted} for path in paths}
