# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Directory storages whose file system is not mounted. Proxmox calls them active, and writes to the disk below."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping

from ..core.timed_calls import TimedCalls
from ..guest_config.storages import Storage
from ..machine import fstab, hangs
from ..machine.machine import Machine
from .check import Data

_UNITS = "/etc/systemd/system"


def find_missing(machine: Machine, definitions: Mapping[str, Data]) -> dict[str, str]:
    """Return the mount point that each such storage lacks."""
    mounted = fstab.mounted_types(machine)
    absent = [point for point in _list_mount_points(machine) if point not in mounted]
    found = {}
    for name, definition in definitions.items():
        is_guarded = str(definition.get("is_mountpoint") or 0).lower() not in ("0", "no", "off", "false")
        is_enabled = Storage(name, definition).is_enabled_on(machine.hostname)
        if definition["type"] not in ("dir", "btrfs") or is_guarded or not is_enabled:
            continue
        for point in absent:
            if f"{definition['path']}/".startswith(f"{point}/") and not _leads_to(machine, point, mounted):
                found[name] = point
    return found


def _list_mount_points(machine: Machine) -> list[str]:
    """Those of /etc/fstab and of the administrator's mount units, with the deepest last."""
    points = list(fstab.entries(machine))
    for unit in machine.listdir(_UNITS):
        if unit.endswith(".mount"):
            points += re.findall(r"(?m)^Where=(\S+)", machine.read(f"{_UNITS}/{unit}") or "")
    return sorted({os.path.normpath(point) for point in points if point.startswith("/")} - {"/"})


def _leads_to(machine: Machine, point: str, mounted: Mapping[str, str]) -> bool:
    """The kernel lists a mount under the target of a symbolic link."""
    try:
        target = TimedCalls(hangs.MOUNT_SECONDS).call(os.path.realpath, str(machine.path(point)))
    except TimeoutError:
        # only a mount can hang
        return True
    return os.path.normpath("/" + os.path.relpath(target, machine.root)) in mounted
