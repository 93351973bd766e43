# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What apt says that it would do, and the packages that no upgrade may remove."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...apt import grub_devices, secure_boot
from ...apt.packages import Apt
from ...core.errors import ProxmoxError
from ...core.findings import listed
from ...host import kernel_pin
from ...machine.commands import Command
from ...machine.machine import Machine
from .installed import Package, parse_status, read_installed

# Also if an installation was interrupted
SIMULATE = Command(("apt-get", "--simulate", "--fix-broken", "dist-upgrade"))
# Otherwise, apt takes an unknown name with a dot or a plus for a regular expression
EXACT_NAMES = ("-o", "APT::Cmd::Pattern-Only=true")
# Inst pve-manager [9.2.10] (9.2.11 Proxmox:stable [all]), Remv name [version]
_STEP = re.compile(r"^(Inst|Remv|Purg) (\S+)(?: \[([^\]]+)\])?(?: \((\S+))?", re.MULTILINE)
_NEVER = {"proxmox-ve", "proxmox-backup-server"}


@dataclass(frozen=True)
class PackageChanges:
    """C(packages): C(name), C(from) and C(to) of each upgraded or new package."""

    packages: list[dict[str, Any]]
    removed: list[str]

    def followed_by(self, later: PackageChanges) -> PackageChanges:
        by_name = {package["name"]: package for package in self.packages if package["name"] not in later.removed}
        for package in later.packages:
            first = by_name.get(package["name"], package)
            by_name[package["name"]] = {**package, "from": first["from"]}
        return PackageChanges(list(by_name.values()), [*self.removed, *later.removed])


@dataclass(frozen=True)
class Base:
    """The packages that a simulation starts from. C(options) make apt assume them if they are not installed yet."""

    packages: Mapping[str, Package]
    options: tuple[str, ...] = ()

    @classmethod
    def of(cls, machine: Machine) -> Base:
        return cls(read_installed(machine))

    def after(self, machine: Machine, changes: PackageChanges, lists: Sequence[str], file: Path) -> Base:
        """Write the status file that dpkg would have after the changes. C(lists): the options that apt found them with."""
        if not (changes.packages or changes.removed):
            return self
        stanzas = [package.stanza for name, package in self.packages.items() if name not in changes.removed]
        if changes.packages:
            show = Command(("apt-cache", *lists, "show"), rest="packages")
            names = [f"{package['name']}={package['to']}" for package in changes.packages]
            for record in machine.cli.run(show, packages=names, timeout=300).stdout.strip().split("\n\n"):
                stanzas.append(re.sub(r"(?m)^Status: .*\n", "", record) + "\nStatus: install ok installed")
        packages = parse_status(stanzas)
        file.write_text("".join(f"{package.stanza}\n\n" for package in packages.values()))
        # a cache of this state must not replace that of the real one
        no_cache = ("-o", "Dir::Cache::PkgCache=", "-o", "Dir::Cache::SrcPkgCache=")
        return Base(packages, ("-o", f"Dir::State::status={file}", *no_cache))


def with_options(command: Command, *options: str) -> Command:
    return Command((*command.words, *options))


def simulate(apt: Apt, command: Command) -> PackageChanges:
    output = apt.run(command)
    if output.rc:
        raise ProxmoxError("apt cannot plan the upgrade.", stderr=output.stdout[-4000:])
    steps = _STEP.findall(output.stdout)
    packages = [{"name": name, "from": old or None, "to": new} for verb, name, old, new in steps if verb == "Inst"]
    return PackageChanges(packages, [name for verb, name, _old, _new in steps if verb != "Inst"])


def require_harmless(machine: Machine, changes: PackageChanges) -> None:
    """Refuse changes after which the machine would lack its product, or would not boot."""
    removed = changes.removed
    needed = {secure_boot.PACKAGE} if secure_boot.enabled(machine) else set()
    if pin := kernel_pin.pinned(machine):
        needed |= {name for name in removed if kernel_pin.is_package_of(name, pin)}
    if own := (_NEVER | needed).intersection(removed):
        raise ProxmoxError(
            f"The upgrade would remove {listed(sorted(own))} and {len(removed) - len(own)} other packages.",
            hint="Check the repositories below /etc/apt on this host.",
        )
    secure_boot.require_kernel(machine, changes.packages)
    if any(one["name"] == grub_devices.PACKAGE for one in changes.packages):
        grub_devices.require_upgradable(machine)
