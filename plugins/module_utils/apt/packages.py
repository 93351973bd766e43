# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(packages): apt on a machine where an earlier run may have been interrupted, or still installs."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Any

from ..core import wording
from ..core.effects import Change, Declared
from ..core.errors import ProxmoxError, Timeout
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..hardware import nic_pins
from ..interfaces import ifupdown
from ..machine.commands import SYSTEMCTL, Command, Output
from ..machine.files import write
from ..machine.machine import MARKS, Machine
from . import ceph_keys, grub_devices, secure_boot
from .ceph_record import in_cluster, require_same_release
from .options import PackageOptions

# Existing configuration files are kept
_DPKG = ("--force-confdef", "--force-confold")
_QUIET = ("env", "DEBIAN_FRONTEND=noninteractive")
_APT = (*_QUIET, "apt-get", "--yes", "-o", "DPkg::Options::=--force-confdef", "-o", "DPkg::Options::=--force-confold")
CONFIGURE = Command((*_QUIET, "dpkg", *_DPKG, "--configure", "--pending"))
FIX = Command((*_APT, "install", "--fix-broken", "--no-remove"))
UPDATE = Command(("apt-get", "update", "-o", "APT::Update::Error-Mode=any"))
UPGRADE = Command((*_APT, "dist-upgrade"))
INSTALL = Command((*_APT, "install"), rest="packages")
INSTALL_ALONE = Command((*_APT, "install", "--no-install-recommends"), rest="packages")
SIMULATE = Command(("apt-get", "--simulate", "install"), rest="packages")
SIMULATE_UPGRADE = Command(("apt-get", "--simulate", "dist-upgrade"))
ANSWER = Command(("debconf-set-selections",))
# Otherwise, 'apt autoremove' may remove packages that were installed as dependencies
KEEP = Command(("apt-mark", "manual"), rest="packages")

# Kernels, what depends on one, and udev
RENAMES_NICS = re.compile(
    r"((proxmox|pve)-(default-)?kernel.*|linux-image-.*|proxmox-(ve|backup|secure-boot-support)|udev|systemd)([:=/].*)?"
)
# apt-get removes a package whose name ends in a dash, and takes other texts for options or patterns
_LOCKED = re.compile(r"^.*(?: locked by |Could not get lock).*$", re.MULTILINE)
# dpkg goes on with the other packages, so the cause is far from the end of the output
_DPKG_PROBLEM = re.compile(r"^dpkg: error processing (?:archive|package) (\S+) .*\n\s+(.*\S)", re.MULTILINE)
_PROBLEM = re.compile(r"^E: (.+)$", re.MULTILINE)
_SOURCE_PROBLEM = re.compile(r"^[EW]: (?!Some index files)(.+)$", re.MULTILINE)
_ENTERPRISE = "//enterprise.proxmox.com/"
_COUNTS = re.compile(r"^(\d+) upgraded, (\d+) newly installed,.* (\d+) to remove", re.MULTILINE)
# An installation is never killed
_HOURS = 12 * 3600.0
_BOOTED_UNFINISHED = "/run/baremetal-proxmox-booted-unfinished"


def booted_unfinished(machine: Machine) -> bool:
    """After a power cut during an installation, the new kernel is older than the boot, and yet it is not running."""
    status = machine.lstat("/var/lib/dpkg/status")
    stale = status is not None and status.st_mtime < machine.boot_time()
    return machine.path(_BOOTED_UNFINISHED).exists() or (stale and machine.dpkg_unfinished())


class Apt:
    """Runs dpkg and apt. Each command waits until C(deadline) while another process has their lock."""

    def __init__(self, machine: Machine, deadline: Deadline) -> None:
        self.machine = machine
        self.cli = machine.cli
        self.deadline = deadline

    def run(self, command: Command, **given: Any) -> Output:
        """The output, whatever the exit code. The command survives the end of this process."""

        def attempt() -> tuple[bool, Any]:
            output = self.cli.start(command, **given).wait(_HOURS)
            if output is None:
                raise Timeout(" ".join(command.words), _HOURS)
            locked = _LOCKED.search(output.stdout) if output.rc else None
            return (False, locked[0]) if locked else (True, output)

        found: Output = self.deadline.until("another package installation to finish", attempt, interval=2)
        return found

    def finish(self, repair: Callable[[], Command] = lambda: FIX) -> bool:
        """Configures what an interrupted installation left unpacked. Returns whether there was anything."""
        if booted_unfinished(self.machine):
            self.machine.path(_BOOTED_UNFINISHED).parent.mkdir(exist_ok=True)
            write(self.machine.path(_BOOTED_UNFINISHED), "")
        output = self.run(CONFIGURE)
        if output.rc and grub_devices.PACKAGE in output.stdout:
            grub_devices.require_upgradable(self.machine)
        if output.rc and "dependency problems" not in output.stdout:
            raise _failure("cannot finish an interrupted installation", output)
        # dpkg was interrupted before it unpacked all dependencies
        if output.rc:
            self.check("cannot install missing dependencies", repair())
        return bool(output.stdout.strip())

    def update(self, command: Command = UPDATE, *, subscribed: bool = True) -> None:
        output = self.run(command)
        errors = [line for line in _PROBLEM.findall(output.stdout) if not line.startswith("Some index files")]
        if not subscribed and errors and all(_ENTERPRISE in line for line in errors):
            return
        if output.rc:
            reasons = dict.fromkeys(line.strip(" :") for line in _SOURCE_PROBLEM.findall(output.stdout))
            raise ProxmoxError(
                f"apt cannot download all package lists: {'; '.join(reasons) or output.stdout.strip()}.",
                hint="Check the network and the mirror, or fix the repository below /etc/apt on this host.",
            )

    def check(self, problem: str, command: Command, **given: Any) -> bool:
        """Runs a command of apt-get that has to succeed. Returns whether it changed any package."""
        output = self.run(command, **given)
        if output.rc:
            raise _failure(problem, output)
        counts = _COUNTS.search(output.stdout)
        return counts is None or any(map(int, counts.groups()))


def _failure(problem: str, output: Output) -> ProxmoxError:
    of_dpkg = [f"{name.rpartition('/')[2]}: {cause}" for name, cause in _DPKG_PROBLEM.findall(output.stdout)]
    reasons = "; ".join(dict.fromkeys([*of_dpkg[:3], *_PROBLEM.findall(output.stdout)])) or f"exit code {output.rc}"
    return ProxmoxError(f"apt {problem}: {reasons}", stderr=output.stdout[-4000:])


def ensure(machine: Machine, options: PackageOptions, *, check: bool) -> dict[str, Any]:
    """The result of the module with these options."""
    names = list(dict.fromkeys(options.name))
    record = machine.path(f"{MARKS}/{options.record}") if options.record else None
    recorded = record is not None and record.exists()
    if check:
        missing = _missing(machine, names)
        result = _result(names, missing, bool(missing and options.upgrade), machine.dpkg_unfinished() or recorded)
        return _with_pins(result, _pin(machine, options, missing, check=True))
    apt = Apt(machine, Deadline(options.timeout))
    if record and not recorded:
        record.parent.mkdir(parents=True, exist_ok=True)
        write(record, "", 0o600)
    finished = apt.finish() or recorded
    missing = _missing(machine, names)
    if missing or options.update:
        apt.update(subscribed=options.subscribed)
    if any(name.startswith(("ceph", "radosgw")) for name in missing) and in_cluster(machine):
        # it would take the installed packages of Ceph along
        ceph = read_ceph_versions(machine)
        require_same_release(machine, [{"name": "ceph-base", "from": ceph.installed, "to": ceph.candidate}])
    if missing and grub_devices.problem(machine) and _upgrades_grub(apt, missing, upgrade=options.upgrade):
        if record and not recorded:
            record.unlink(missing_ok=True)
        grub_devices.require_upgradable(machine)
    require_reader()
    pinned = _pin(machine, options, missing, check=False)
    upgraded = bool(missing and options.upgrade) and apt.check("cannot upgrade the installed packages", UPGRADE)
    due = missing
    if options.ceph:
        ceph = read_ceph_versions(machine)
        try:
            ceph_keys.require_usable(machine, ceph)
        except ProxmoxError:
            if record and not recorded:
                record.unlink(missing_ok=True)
            raise
        # Proxmox VE comes with Ceph's clients, which are too old for its keys as well
        due = missing if ceph.installed else names
    if missing:
        _keep_network(machine, apt, missing)
        _install(apt, options, names, due)
    if not options.background:
        if options.reload and (missing or finished):
            machine.cli.run(SYSTEMCTL, verb="reload", units=options.reload)
        if record:
            # The module of a killed run goes on on the node, and may have finished first
            record.unlink(missing_ok=True)
    result = _with_pins(_result(names, missing, upgraded, finished), pinned)
    if options.bootable and not options.background:
        secure_boot.require_bootable(machine, changed=result["changed"])
    return result


def _pin(machine: Machine, options: PackageOptions, missing: Sequence[str], *, check: bool) -> list[str]:
    """Before the installation, so that the new initramfs has the pins, and a power cut cannot come between."""
    due = options.bootable or (missing and options.upgrade) or any(map(RENAMES_NICS.fullmatch, missing))
    return nic_pins.pin(machine, check=check) if due else []


def _with_pins(result: Declared, pinned: list[str]) -> dict[str, Any]:
    if pinned:
        result["diff"]["after"]["pinned"] = pinned
        result.changes = result.changes or (Change("pin", "the names of the NICs"),)
    return Declared({**result, "changed": result["changed"] or bool(pinned), "pinned": pinned}, *result.changes)


def _missing(machine: Machine, names: Sequence[str]) -> list[str]:
    return [name for name, version in machine.packages(names).items() if version is None]


def read_ceph_versions(machine: Machine) -> ceph_keys.Versions:
    return ceph_keys.Versions.read(machine, "ceph-base")


def _upgrades_grub(apt: Apt, missing: Sequence[str], *, upgrade: bool) -> bool:
    line = f"\nInst {grub_devices.PACKAGE} "
    if upgrade and line in apt.run(SIMULATE_UPGRADE).stdout:
        return True
    return line in apt.run(SIMULATE, packages=missing).stdout


def _keep_network(machine: Machine, apt: Apt, missing: Sequence[str]) -> None:
    """Proxmox's products replace ifupdown with ifupdown2, which has to bring up the network at the next boot."""
    if ifupdown.lacks_dhclient(machine) and "\nInst ifupdown2 " in apt.run(SIMULATE, packages=missing).stdout:
        apt.check(f"cannot install {ifupdown.DHCP_CLIENT}", INSTALL, packages=[ifupdown.DHCP_CLIENT])


def _install(apt: Apt, options: PackageOptions, names: Sequence[str], missing: Sequence[str]) -> None:
    answers = [line for line in options.answers if line.split()[0] in missing]
    if answers:
        apt.cli.run(ANSWER, secret="".join(f"{line}\n" for line in answers))
    present = [name for name in names if name not in missing]
    if present:
        apt.cli.run(KEEP, packages=[re.split("[=/]", name, maxsplit=1)[0] for name in present])
    command = INSTALL if options.recommends else INSTALL_ALONE
    if options.background:
        apt.cli.start(command, packages=missing)
    else:
        apt.check(f"cannot install {', '.join(missing)}", command, packages=missing)


def _result(names: Sequence[str], missing: Sequence[str], upgraded: bool, finished: bool) -> Declared:
    present = [name for name in names if name not in missing]
    result = {
        "changed": bool(missing or upgraded or finished),
        "installed": list(missing),
        "upgraded": upgraded,
        "diff": {"before": {"packages": sorted(present)}, "after": {"packages": sorted(names)}},
    }
    upgrade = [Change("upgrade", "the installed packages")] if upgraded else []
    if finished and not (upgraded or missing):
        return Declared(result, Change("finish", "interrupted package installations"))
    return Declared(result, *upgrade, *wording.installed(missing))
