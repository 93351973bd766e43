# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files of a machine that other users than their owner and group may not read."""

from __future__ import annotations

import os
import stat
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from itertools import islice
from pathlib import PurePosixPath

from . import fstab
from .machine import Machine

# Whatever is deeper, or in a larger directory, counts as private
_DEPTH, _DEPTH_OF_ETC, _ENTRIES = 5, 8, 10_000
_LINKS = 8
# Other file systems may hang, or hold the files of guests
_SYSTEM_MOUNTS = ("/boot", "/opt", "/srv", "/tmp", "/usr", "/usr/local", "/var", "/var/log")
_LOCAL_TYPES = ("btrfs", "ext2", "ext3", "ext4", "tmpfs", "xfs", "zfs")
# The home of a user that has yet to be created will be private, too
_HOMES = "/home"


@dataclass(frozen=True)
class PrivatePaths:
    """C(paths): files, and directories with all that is in them. C(links): the targets of symbolic links to directories."""

    paths: Collection[str] = ("/",)
    links: Mapping[str, str] = field(default_factory=dict)

    def covers(self, path: str) -> bool:
        """Return whether a file is private, or would be if it existed. So is one of which nothing is known."""
        resolved = _resolve(path, self.links)
        if resolved is None or _is_too_deep(resolved):
            return True
        return self.covers_by_name(path) or self.covers_by_name(str(resolved))

    def covers_inside(self, directory: str) -> bool:
        """Return whether C(paths) has a directory, or anything below it."""
        start = f"{_resolve(directory, self.links)}/".replace("//", "/")
        return any(f"{path}/".startswith(start) for path in self.paths)

    def covers_by_name(self, path: str) -> bool:
        """Return whether C(paths) has a file or one of its directories."""
        return any(str(place) in self.paths for place in (PurePosixPath(path), *PurePosixPath(path).parents))


def _resolve(path: str, links: Mapping[str, str]) -> PurePosixPath | None:
    if not path.startswith("/"):
        return None
    current = PurePosixPath("/", os.path.normpath(path).lstrip("/"))
    for _link in range(_LINKS):
        link = next((place for place in (current, *current.parents) if str(place) in links), None)
        if link is None:
            return current
        current = PurePosixPath(links[str(link)], current.relative_to(link))
    return None


def _is_too_deep(path: PurePosixPath) -> bool:
    return len(path.parts) - 1 > (_DEPTH_OF_ETC if path.is_relative_to("/etc") else _DEPTH)


def read(machine: Machine) -> PrivatePaths:
    """No link is followed, because its target may hang."""
    private = {_HOMES}
    for point, kind in fstab.mounted_types(machine).items():
        if point != "/" and not (point in _SYSTEM_MOUNTS and kind in _LOCAL_TYPES):
            private.add(point)
    links: dict[str, str] = {}
    directories, left = {"/"}, ["/"]
    while left:
        found = _scan(machine, left.pop(), private, links)
        directories.update(found)
        left += [name for name in found if not _is_too_deep(PurePosixPath(name, "file"))]
    everything, to_directories = PrivatePaths(private, links), {}
    for link, target in links.items():
        if str(_resolve(link, links)) in directories:
            to_directories[link] = target
        elif everything.covers(link):
            private.add(link)
    return PrivatePaths(sorted(private), to_directories)


def _scan(machine: Machine, directory: str, private: set[str], links: dict[str, str]) -> list[str]:
    """Add the private entries and the links of a directory. Return the directories in it that all users may enter."""
    found = []
    try:
        with os.scandir(machine.path(directory)) as listing:
            entries = list(islice(listing, _ENTRIES + 1))
    except OSError:
        entries = None
    if entries is None or len(entries) > _ENTRIES:
        private.add(directory)
        return []
    for entry in entries:
        path = os.path.join(directory, entry.name)
        if path in private or not path.isprintable():
            continue
        try:
            mode = entry.stat(follow_symlinks=False).st_mode
            if stat.S_ISLNK(mode):
                links[path] = os.path.normpath(os.path.join(directory, os.readlink(entry)))
        except OSError:
            mode = 0
        if not mode & (stat.S_IXOTH if stat.S_ISDIR(mode) else stat.S_IROTH):
            private.add(path)
        elif stat.S_ISDIR(mode):
            found.append(path)
    return found
