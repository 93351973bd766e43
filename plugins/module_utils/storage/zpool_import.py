# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Imports a ZFS pool that is on the listed disks, with the unit that Proxmox VE gives a new one (PVE/API2/Disks/ZFS.pm).

The pool is named by its GUID, because other disks may hold a pool of the same name.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ..ceph.osd.disks import Disk, Disks
from ..core import variables, wording
from ..core.errors import CliError, NotInstalled, ProxmoxError
from ..core.findings import Finding, listed
from ..machine.commands import SYSTEMCTL, Command
from ..machine.machine import Machine
from .file_systems import FileSystem, unusable

_WORDS = ("zpool", "import", "-d", "/dev/disk/by-id")
# Without a pool it only lists them. 1: there is none.
SCAN = Command(_WORDS, ok=(0, 1))
IMPORT = Command(_WORDS, rest="arguments")
ESCAPE = Command(("systemd-escape", "--template=zfs-import@.service"), ("name",))
UNIT = "/lib/systemd/system/zfs-import@.service"
_ELSEWHERE = re.compile(r"another (system|host)")


@dataclass(frozen=True)
class Import:
    pool: FileSystem
    guid: str

    def summary(self) -> dict[str, object]:
        if "force_import" not in self.pool.consents:
            return self.pool.summary("import")
        subject = f"ZFS pool {self.pool.name}, even if another host has not exported it"
        return wording.entry({**self.pool.details(), "action": "import", "forced": True}, "import", subject)

    def run(self, machine: Machine) -> None:
        force = ["-f"] if "force_import" in self.pool.consents else []
        try:
            machine.cli.run(IMPORT, arguments=[*force, self.guid], timeout=1800)
            if machine.path(UNIT).exists():
                unit = machine.cli.run(ESCAPE, name=self.pool.name).stdout.strip()
                machine.cli.run(SYSTEMCTL, verb="enable", units=[unit])
        except ProxmoxError as error:
            error.message = f"{variables.name('config')}[{self.pool.name}]: {error.message}"
            # the list shows one status only, so another one may have hidden this
            if isinstance(error, CliError) and not force and _ELSEWHERE.search(error.stderr):
                error.message, error.hint = str(_in_use(self.pool).inside(variables.name("config"))), None
            raise


def waiting(disks: Disks, pool: FileSystem) -> list[Disk]:
    """The listed disks that hold a pool of this name. Only for a pool that the node does not have."""
    found = filter(None, map(disks.find, pool.devices))
    return [disk for disk in found if pool.kind == "zfs" and pool.on(disk)]


def plan(disks: Disks, pool: FileSystem) -> Iterator[Import | Finding]:
    held = waiting(disks, pool)
    entries = [one for disk in held for one in disk.contents]
    guids = sorted({str(one.get("uuid")) for one in entries if one.get("pool") == pool.name})
    others = [device for device in pool.devices if disks.find(device) not in held]
    used = [device for device in others if (disk := disks.find(device)) and not disk.empty]
    if not pool.consents & {"allow_import", "force_import"}:
        problem = f"a pool of this name is on {listed(disk.name for disk in held)}, but is not imported"
        yield pool.finding("devices", problem, f"To import it, {pool.consent('allow_import')}")
    elif len(guids) > 1 or not guids[0].isdecimal():
        yield pool.finding("devices", f"expected the disks of one pool, found the pool IDs {listed(guids)}")
    elif any(one.get("type") in ("EFI system", "BIOS boot") for one in entries):
        problem = "a system is installed on this pool, whose datasets would be mounted over those of the node"
        yield pool.finding("devices", problem, "Import it with 'zpool import -R /mnt'")
    elif used:
        yield from unusable(disks, pool, "devices", used)
    elif refusal := _refusal(disks.machine, pool, guids[0], held):
        yield refusal
    else:
        yield Import(pool, guids[0])
        if others:
            problem = f"the pool is imported without {listed(others)}"
            yield replace(pool.finding("devices", problem, "The next run compares its disks"), warning=True)


def _refusal(machine: Machine, pool: FileSystem, guid: str, held: Sequence[Disk] = ()) -> Finding | None:
    """What ZFS has against the import (show_import in cmd/zpool/zpool_main.c)."""
    try:
        text = machine.cli.run(SCAN, timeout=300).stdout
    except NotInstalled:
        # in check mode, before the role pve_host installs it
        is_active = any(one.get("exported") is False for disk in held for one in disk.contents)
        return _in_use(pool) if is_active and "force_import" not in pool.consents else None
    blocks = [" ".join(block.partition("config:")[0].split()) for block in re.split(r"(?m)^\s*pool: ", text)]
    found = re.search(rf" id: {guid} state: (\w+)(.*)", "\n".join(blocks))
    if not found:
        return pool.finding(
            "devices", f"ZFS finds no pool with the ID {guid}", "It may be destroyed. See 'zpool import -D'"
        )
    state, status = found[1], found[2].partition("comment:")[0]
    if state not in ("ONLINE", "DEGRADED"):
        reason = status.partition("status: ")[2].partition(" action:")[0].rstrip(".")
        return pool.finding("devices", f"the pool is {state} and cannot be imported", reason or "See 'zpool import'")
    return _in_use(pool) if _ELSEWHERE.search(status) and "force_import" not in pool.consents else None


def _in_use(pool: FileSystem) -> Finding:
    problem = (
        "another host or an earlier installation has not exported the pool. Two hosts that use it at once destroy it"
    )
    return pool.finding("devices", problem, f"If no other host uses it, {pool.consent('force_import')}")
