# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares an existing ZFS pool with the settings of its item that only apply at its creation."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..core.findings import listed
from ..definitions.mismatches import Mismatch
from ..hardware.zfs import Vdev
from ..machine.commands import Command
from ..machine.machine import Machine
from .file_systems import FileSystem

# The pool's own property is only the default for new vdevs (zpoolprops(7), vdevprops(7))
SECTOR_SIZES = Command(("zpool", "get", "-Hp", "-o", "name,property,value", "ashift,path"), ("pool", "vdevs"))
_HINT = "Correct the item, or move the data to a new pool"


def list_mismatches(machine: Machine, pool: FileSystem, vdevs: Sequence[Vdev]) -> Iterator[Mismatch]:
    """C(vdevs): those that hold the data."""
    if pool.names_level and not _has_layout(pool, vdevs):
        actual = listed(f"{vdev.level} of {len(vdev.members)}" for vdev in vdevs)
        given = f"{pool.raidlevel} of {len(pool.devices)} disks" + (f" in {pool.vdevs} vdevs" if pool.vdevs else "")
        problem = f"the item of ZFS pool {pool.name} has a {given}, but the pool's vdevs are {actual}"
        yield Mismatch(pool.name, "raidlevel", problem, _HINT)
    ashift = pool.options.get("ashift")
    if ashift and (others := _read_ashifts(machine, pool.name, vdevs) - {str(ashift)}):
        problem = f"the item of ZFS pool {pool.name} has ashift {ashift}, but its vdevs have {listed(sorted(others))}"
        yield Mismatch(pool.name, "ashift", problem, _HINT)


def _has_layout(pool: FileSystem, vdevs: Sequence[Vdev]) -> bool:
    """An item may list only some disks of its pool, and then says nothing about the number of vdevs."""
    level, groups = pool.layout
    if any(vdev.level != level for vdev in vdevs):
        return False
    lists_all_disks = len(pool.devices) == sum(len(vdev.members) for vdev in vdevs)
    return not lists_all_disks or len(groups) == len(vdevs)


def _read_ashifts(machine: Machine, pool: str, vdevs: Sequence[Vdev]) -> set[str]:
    """Only top-level vdevs count. A disk in a mirror shows its own sector size."""
    output = machine.cli.run(SECTOR_SIZES, pool=pool, vdevs="all-vdevs").stdout
    rows = [line.split("\t") for line in output.splitlines()]
    tops = {vdev.name for vdev in vdevs}
    tops |= {name for name, kind, value in rows if kind == "path" and value in tops}
    return {value for name, kind, value in rows if kind == "ashift" and name in tops}
