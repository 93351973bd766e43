# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Follows the installations that somebody has to start at the machine."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ..common import repeats


@dataclass
class Progress:
    waiting: list[str] = field(default_factory=list)
    installing: list[str] = field(default_factory=list)
    installed: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        parts = {"Installed": self.installed, "Installing": self.installing, "Still waiting for": self.waiting}
        return " ".join(f"{title}: {', '.join(hosts)}." for title, hosts in parts.items() if hosts)


def read(directory: Path, hosts: Sequence[str]) -> Progress:
    found = Progress()
    for host in repeats.in_order(hosts):
        if (directory / f"{host}.report").exists():
            found.installed.append(host)
        elif (directory / f"{host}.asked").exists():
            found.installing.append(host)
        else:
            found.waiting.append(host)
    return found


def follow(directory: Path, hosts: Sequence[str], patience: float, say: Callable[[str], None]) -> Progress:
    """Say each change, until all are installed or none has moved on for C(patience) seconds. One stick takes them in turn."""
    before = Progress()
    moved = time.monotonic()
    strangers: set[str] = set()
    while True:
        for line in sorted(_strangers(directory) - strangers):
            say(f"No installation is waiting for the machine with {line}.")
            strangers.add(line)
        now = read(directory, hosts)
        if now != before:
            say(str(now))
            before, moved = now, time.monotonic()
        if not (now.waiting or now.installing) or time.monotonic() - moved >= patience:
            return now
        time.sleep(0.5)


def _strangers(directory: Path) -> set[str]:
    file = directory / "strangers"
    return set(file.read_text().splitlines()) if file.exists() else set()
