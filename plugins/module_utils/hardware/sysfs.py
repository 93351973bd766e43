# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Attributes in /sys and /proc. Missing ones, and those that a driver refuses to return, are None."""

from __future__ import annotations

import os
import re
from typing import Any

from ..core.errors import CliError, NotInstalled, Timeout
from ..machine.commands import Command
from ..machine.machine import Machine, Unreadable

# placeholders in firmware
PLACEHOLDER = re.compile(
    r"(?i)to be filled.*|default string|system (serial number|product name|manufacturer|version)|not specified|none"
    r"|not applicable|not available|unknown|empty|o\.e\.m\.?|x+|0+|-|\.+"
)


def text(machine: Machine, path: str) -> str | None:
    """The stripped text, None if empty. For example, the speed of a NIC that is down returns EINVAL."""
    try:
        return (machine.read(path) or "").strip("\0 \t\n") or None
    except Unreadable:
        return None


def number(machine: Machine, path: str, base: int = 10) -> int | None:
    try:
        return int(text(machine, path) or "", base)
    except ValueError:
        return None


def flag(machine: Machine, path: str) -> bool | None:
    """True for C(1) or C(Y), None if it does not exist."""
    found = text(machine, path)
    return None if found is None else found in ("1", "Y", "y")


def names(machine: Machine, path: str) -> list[str]:
    """The sorted entries of a directory; empty if it does not exist."""
    try:
        return sorted(os.listdir(machine.path(path)))
    except OSError:
        return []


def target(machine: Machine, path: str) -> str | None:
    """The base name of a symbolic link's target."""
    try:
        return os.path.basename(os.readlink(machine.path(path)))
    except OSError:
        return None


def real(machine: Machine, path: str) -> str:
    """The path without symbolic links, relative to the machine's root."""
    root = os.path.realpath(machine.root)
    found = os.path.realpath(machine.path(path))
    return "/" + os.path.relpath(found, root) if root != "/" else found


def firmware_text(machine: Machine, path: str) -> str | None:
    """Like C(text), but None for placeholders."""
    return meaningful(text(machine, path))


def meaningful(found: str | None) -> str | None:
    return None if found is None or PLACEHOLDER.fullmatch(found.strip()) else found.strip()


def output(machine: Machine, command: Command, **given: Any) -> str | None:
    """Output of a command, None if it is not installed, fails or times out."""
    try:
        return machine.cli.run(command, **given).stdout
    except (CliError, NotInstalled, Timeout):
        return None
