# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of a Ceph release upgrade that need no access to the cluster: packages and object gateways."""

from __future__ import annotations

import os
import re

from ...apt import ceph_keys
from ...apt import ceph_releases as releases
from ...apt.packages import INSTALL_ALONE, Apt
from ...core.errors import ProxmoxError
from ...core.findings import listed
from ...core.reader import require_reader
from ...core.wait import Deadline
from ...machine.commands import SYSTEMCTL, Command
from ...machine.machine import Machine

SOURCES = Command(
    ("dpkg-query", "--show", "--showformat", "${source:Package}\t${Package}\t${Version}\t${db:Status-Status}\n")
)
UPGRADE = Command((*INSTALL_ALONE.words, "--only-upgrade"), rest="packages")
SIMULATE = Command((*UPGRADE.words, "--simulate"), rest="packages")
DOWNLOAD = Command((*UPGRADE.words, "--download-only"), rest="packages")
CANDIDATES = Command(("apt-cache", "policy"), rest="packages")
GATEWAYS = Command(("systemctl", "show", "--property=Id,MainPID", "ceph-radosgw@*.service"))
LISTENERS = Command(("ss", "--no-header", "--listening", "--tcp", "--numeric", "--processes"))
# Libraries and manager modules come and go between releases; these do not
_PROGRAMS = frozenset({"ceph-common", "ceph-base", "ceph-mon", "ceph-mgr", "ceph-osd", "ceph-mds", "radosgw"})
_NEEDED = _PROGRAMS | {"proxmox-ve", "pve-manager", "pve-qemu-kvm", "proxmox-backup-server"}


class Packages:
    """The installed packages that are built from Ceph's source."""

    def __init__(self, machine: Machine, target: int) -> None:
        self.machine, self.target = machine, target
        rows = [line.split("\t") for line in machine.cli.run(SOURCES).stdout.splitlines()]
        self.installed = {
            name: releases.number(version)
            for source, name, version, status in rows
            if source == "ceph" and status not in ("not-installed", "config-files")
        }
        self.releases = {release for name, release in self.installed.items() if name in _PROGRAMS}

    @property
    def old(self) -> bool:
        return any(release < self.target for release in self.releases)

    def download(self, apt: Apt) -> None:
        apt.check("cannot download Ceph", DOWNLOAD, packages=self._available(apt))

    def upgrade(self, apt: Apt) -> None:
        """The daemons keep running."""
        names = self._available(apt)
        require_reader()
        apt.check("cannot upgrade Ceph", UPGRADE, packages=names)
        if "ceph-osd" in names and "ceph-volume" not in self.installed:
            # Part of ceph-osd up to Pacific. Without it, no OSD starts after a reboot.
            apt.check("cannot install ceph-volume", INSTALL_ALONE, packages=["ceph-volume"])
        if self.machine.has_proxmox:
            self.machine.cli.run(SYSTEMCTL, verb="try-reload-or-restart", units=["pvedaemon", "pveproxy"])

    def _available(self, apt: Apt) -> list[str]:
        """Return the packages to upgrade. Raises if the repositories do not have the release."""
        apt.finish()
        apt.update()
        host, wanted = self.machine.hostname, releases.name(self.target)
        policy = self.machine.cli.run(CANDIDATES, packages=sorted(self.installed)).stdout
        candidates = dict(re.findall(r"^(\S+):\n.*\n +Candidate: (\S+)", policy, re.MULTILINE))
        names = [name for name, version in candidates.items() if releases.number(version) == self.target]
        if lacking := sorted(_PROGRAMS.intersection(self.installed).difference(names)):
            raise ProxmoxError(
                f"{host}: expected {wanted} in the repositories, found {lacking[0]} {candidates.get(lacking[0])}.",
                hint="Check pve_ceph_repository and pve_ceph_repository_url.",
            )
        removed = re.findall(r"^Remv (\S+)", apt.run(SIMULATE, packages=names).stdout, re.MULTILINE)
        if lost := _NEEDED.intersection(removed):
            raise ProxmoxError(f"{host}: installing {wanted} would remove {listed(sorted(lost))}.", hint=ceph_keys.HINT)
        return names


def old_gateways(machine: Machine) -> list[str]:
    """Return the units of the gateways whose program was replaced after they started."""
    return [unit for unit, pid in _gateways(machine).items() if _replaced(machine, pid)]


def restart_gateway(machine: Machine, unit: str, deadline: Deadline) -> None:
    """A gateway listens only after it has connected to the cluster."""

    def listens() -> tuple[bool, str]:
        pid = _gateways(machine).get(unit)
        return f"pid={pid}," in machine.cli.run(LISTENERS).stdout, f"no open port, see 'journalctl -u {unit}'"

    restart(machine, [unit])
    deadline.until(f"{unit} to accept connections", listens, interval=1)


def restart(machine: Machine, units: list[str]) -> None:
    """systemd completes a restart even if this process is killed."""
    require_reader()
    # Ceph's units allow only a few starts in half an hour
    machine.cli.run(SYSTEMCTL, verb="reset-failed", units=units)
    machine.cli.run(SYSTEMCTL, verb="restart", units=units, timeout=600)


def _gateways(machine: Machine) -> dict[str, str]:
    blocks = machine.cli.run(GATEWAYS).stdout.split("\n\n")
    units = [dict(re.findall(r"(\w+)=(.*)", block)) for block in blocks]
    return {one["Id"]: one["MainPID"] for one in units if one}


def _replaced(machine: Machine, pid: str) -> bool:
    try:
        return os.readlink(machine.path(f"/proc/{pid}/exe")).endswith(" (deleted)")
    except FileNotFoundError:
        return False
