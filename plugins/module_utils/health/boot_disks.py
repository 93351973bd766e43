# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether each disk of the ZFS pool that a machine boots from has a boot partition (pve-docs, system-booting.adoc)."""

from __future__ import annotations

import re
from collections.abc import Callable

from ..api import disk_health
from ..hardware import firmware, zfs
from ..machine.machine import Machine
from . import server_pools
from .check import Data
from .rows.disks import BootPool

_ROOT_POOL = re.compile(r"^([^/\s]+)\S* / zfs ", re.MULTILINE)


def read(machine: Machine, ask_api: Callable[[str], Data]) -> BootPool | None:
    """Return None unless proxmox-boot-tool keeps the boot partitions of a root pool. A failed disk has a check of its own."""
    uuids = set(firmware.proxmox_boot_uuids(machine))
    root = _ROOT_POOL.search(machine.read("/proc/mounts") or "")
    if not (uuids and root):
        return None
    # zpool first: if it hangs, it would also block a worker of the API
    disk_health.zfs_states(machine)
    members = zfs.members(server_pools.read_tree(machine, ask_api, root[1]))
    disks = [one.disk for one in members if one.state in ("ONLINE", "DEGRADED") and not (one.section or one.leaving)]
    missing = sorted(uuid for uuid in uuids if machine.lstat(f"/dev/disk/by-uuid/{uuid}") is None)
    return BootPool(root[1], disks, len(uuids) - len(missing), missing)
