# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The time zone of a node or a guest."""

from __future__ import annotations

from collections.abc import Iterable

from ..core import variables
from ..core.errors import InputError
from ..machine.configuration import Context, Setting, Symlink, read_content
from .options import ZONE

ZONES = "/usr/share/zoneinfo"


def time_zone(name: str, on: Context) -> Iterable[Setting]:
    """The same files as from timedatectl, which PVE/Systemd.pm calls."""
    if not ZONE.fullmatch(name) or not (on.machine.path(f"{ZONES}/{name}").is_file() or on.early):
        raise InputError(f"{variables.name('timezone')}: no time zone '{name}' in {ZONES}.")
    path = "/etc/localtime"
    found = read_content(on.machine, path)
    same = isinstance(found, Symlink) and found.target.partition("/zoneinfo/")[2] == name
    files: dict[str, str | Symlink | None] = {path: found if same else Symlink(f"{ZONES}/{name}")}
    # Debian 13 no longer has this file
    if on.machine.lstat("/etc/timezone"):
        files["/etc/timezone"] = f"{name}\n"
    yield Setting("timezone", files)
