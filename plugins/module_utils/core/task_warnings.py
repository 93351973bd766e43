# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The warnings of the Proxmox tasks that a module has waited for. The module passes them on when it ends.

Proxmox VE logs them with the prefix C(WARN:) (PVE/RESTEnvironment.pm). The backup server only counts them.
"""

from __future__ import annotations

from collections.abc import Iterable

_PREFIX = "WARN: "
_MOST_LINES = 5
_noted: list[str] = []


def note(upid: str, status: str, log: Iterable[str]) -> None:
    """Remember the warnings in the log of a task that has ended with C(WARNINGS: n)."""
    task = _describe_task(upid)
    lines = [line.partition(_PREFIX)[2].strip().rstrip(".") for line in log if _PREFIX in line]
    for line in lines[:_MOST_LINES]:
        _noted.append(f"{task}: {line}.")
    if not 0 < len(lines) <= _MOST_LINES:
        _noted.append(f"{task} has ended with {status}. See the log of {upid}")


def withdraw(text: str) -> None:
    """Drop the warnings with this text, because the module has dealt with their cause."""
    _noted[:] = [warning for warning in _noted if text not in warning]


def take() -> list[str]:
    """Return the warnings, each once, and forget them."""
    warnings = list(dict.fromkeys(_noted))
    _noted.clear()
    return warnings


def _describe_task(upid: str) -> str:
    """The UPID of a backup server has one more field ahead of the type."""
    fields = upid.split(":")
    subject = " ".join(fields[-4:-2]).strip()
    return f"task {subject} on {fields[1]}"
