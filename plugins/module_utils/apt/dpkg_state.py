# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an interrupted dpkg has left, and whether it is still at work."""

from __future__ import annotations

import os
import re

from ..machine.machine import UNFINISHED, Machine

# APT holds the first between its calls of dpkg (frontend.txt in dpkg's documentation)
_LOCKS = ("/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock")


def list_unfinished(machine: Machine) -> list[str]:
    names = []
    for paragraph in (machine.read("/var/lib/dpkg/status") or "").split("\n\n"):
        if UNFINISHED.search(paragraph):
            names += re.findall(r"(?m)^Package: (\S+)", paragraph)
    return names


def is_working(machine: Machine) -> bool:
    """Only tests the locks: taking one could make APT fail."""
    for path in _LOCKS:
        try:
            with machine.path(path).open("rb") as file:
                os.lockf(file.fileno(), os.F_TEST, 0)
        except FileNotFoundError:
            continue
        except (BlockingIOError, PermissionError):
            return True
    return False
