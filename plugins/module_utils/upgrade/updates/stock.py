# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The sources, package lists and files of an upgrade, kept from its download until its installation.

Proxmox refreshes apt's own lists every day (pve-manager, bin/pveupdate), and apt or a user may empty its cache at any time.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterable
from pathlib import Path

from ...machine.machine import Machine

DIRECTORY = "/var/cache/baremetal-proxmox-upgrade"
_ARCHIVES = "/var/cache/apt/archives"


class Stock:
    """What a machine has put aside for one release of Debian. Hard links take no further space."""

    def __init__(self, machine: Machine, release: str) -> None:
        self.machine = machine
        self.directory = machine.path(f"{DIRECTORY}/{release}")

    @property
    def exists(self) -> bool:
        return (self.directory / "archives/partial").is_dir()

    @property
    def lists(self) -> tuple[str, ...]:
        """The options that make apt read these sources and lists."""
        return (
            *("-o", f"Dir::Etc::SourceList={self.directory}/sources.list"),
            *("-o", f"Dir::Etc::SourceParts={self.directory}/sources.list.d"),
            *("-o", f"Dir::State::Lists={self.directory}/lists"),
            *("-o", f"Dir::Cache::PkgCache={self.directory}/pkgcache.bin"),
            *("-o", f"Dir::Cache::SrcPkgCache={self.directory}/srcpkgcache.bin"),
        )

    @property
    def archives(self) -> tuple[str, ...]:
        """The option that makes apt install these files."""
        return ("-o", f"Dir::Cache::Archives={self.directory}/archives")

    def keep_lists(self, sources: str, lists: str) -> None:
        """Start anew. C(sources): the directory with sources.list and sources.list.d."""
        shutil.rmtree(self.directory, ignore_errors=True)
        # a source may have a password in its URL
        self.directory.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        for name in ("sources.list.d", "lists/partial"):
            (self.directory / name).mkdir(parents=True)
        origin = self.machine.path(sources)
        for file in (origin / "sources.list", *origin.glob("sources.list.d/*")):
            if file.is_file():
                shutil.copy2(file, self.directory / file.relative_to(origin))
        for file in self.machine.path(lists).iterdir():
            # apt replaces a list, and never writes into it
            if file.is_file() and file.name != "lock":
                _link(file, self.directory / "lists" / file.name)
        (self.directory / "archives/partial").mkdir(parents=True)

    def keep_files(self, names: Iterable[str]) -> None:
        """Take them from apt's cache. The installation downloads a file that is not there."""
        for name in names:
            file = self.machine.path(f"{_ARCHIVES}/{name}")
            if file.is_file():
                _link(file, self.directory / "archives" / name)


def discard(machine: Machine) -> None:
    shutil.rmtree(machine.path(DIRECTORY), ignore_errors=True)


def _link(file: Path, target: Path) -> None:
    """The list of a local repository is a symbolic link to a file that may be overwritten."""
    if file.is_symlink() or file.stat().st_dev != target.parent.stat().st_dev:
        shutil.copy2(file, target)
    else:
        os.link(file, target)
