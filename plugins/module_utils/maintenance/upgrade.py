# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_upgrade): upgrades all packages, and finds out whether the machine has to be rebooted.

Both come from the machine itself, so that the next run knows as much after an interruption.
"""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from ..cluster import qdevice
from ..cluster.corosync import parse_conf
from ..cluster.membership import LOCAL_CONF
from ..core.changes import judge
from ..core.effects import Change, Declared
from ..core.errors import ProxmoxError, Timeout
from ..core.findings import listed
from ..core.history import recording
from ..core.wait import Deadline
from ..lease.lock import held
from ..node import ceph_record, grub_devices, kernel_pin, nic_pins, secure_boot
from ..node.commands import SYSTEMCTL, Command
from ..node.machine import Machine, require_root
from ..node.packages import RENAMES_NICS, UPDATE, UPGRADE, Apt, booted_unfinished
from . import downloads
from .release import RELEASES, TRY, Switch, begun

if TYPE_CHECKING:
    from ..core.options import Options

ARGUMENTS: dict[str, Any] = {
    "release": {"type": "str", "choices": list(RELEASES)},
    "accept": {"type": "list", "elements": "str", "default": []},
    "kernel": {"type": "str"},
    "download_only": {"type": "bool", "default": False},
    "timeout": {"type": "int", "default": 1800},
}

# Also if an installation was interrupted
SIMULATE = Command(("apt-get", "--simulate", "--fix-broken", "dist-upgrade"))
TRY_UPDATE = Command((*UPDATE.words, *TRY))
TRY_SIMULATE = Command((*SIMULATE.words, *TRY))
# Inst pve-manager [9.2.10] (9.2.11 Proxmox:stable [all]), Remv name [version]
_STEP = re.compile(r"^(Inst|Remv) (\S+)(?: \[([^\]]+)\])?(?: \((\S+))?", re.MULTILINE)
# They are only loaded at boot
_BOOTED = re.compile(r"((proxmox|pve)-kernel-\d.*|linux-image-\d.*|(intel|amd64)-microcode)(:\w+)?")
_MICROCODE = re.compile(r"(intel|amd64)-microcode(:\w+)?")
_INFO = "/var/lib/dpkg/info"
_QDEVICE = "corosync-qdevice"
_NEVER = {"proxmox-ve", "proxmox-backup-server"}


def converge(module: Options) -> dict[str, Any]:
    require_root()
    machine = Machine()
    with contextlib.nullcontext() if module.check_mode else held(machine, f"upgrade of {machine.hostname}"):
        if module.params["download_only"]:
            return downloads.converge(module, machine)
        return _converge(module, machine)


def _converge(module: Options, machine: Machine) -> dict[str, Any]:
    ceph_record.require_finished(machine)
    _require_pin(machine, module.params["kernel"])
    unfinished = machine.dpkg_unfinished() or bool(begun(machine))
    apt = Apt(machine, Deadline(module.params["timeout"]))
    if not module.check_mode:
        apt.finish()
    switching = begun(machine)
    plan = PackageChanges([], []) if switching else _upgrade(apt, check=module.check_mode)
    if module.params["release"] or switching:
        plan = _next_release(module, machine, apt) or plan
    if not module.check_mode and (unfinished or any(one["name"] == _QDEVICE for one in plan.packages)):
        _start_qdevice(machine)
    reasons = list(reboot_reasons(machine))
    if module.check_mode:
        reasons += [f"{one['name']} {one['to']}" for one in plan.packages if _is_booted(machine, one["name"])]
    # a kernel that somebody else has installed is just as new
    pinned = nic_pins.pin(machine, check=module.check_mode) if reasons else []
    changed = bool(plan.packages or plan.removed or unfinished or pinned)
    if not module.check_mode:
        secure_boot.require_bootable(machine, changed=changed)
    result = {
        "changed": changed,
        "unfinished": unfinished,
        "packages": plan.packages,
        "removed": plan.removed,
        "reboot_required": reasons,
        "diff": {
            "before": {one["name"]: one["from"] for one in plan.packages} | dict.fromkeys(plan.removed, "installed"),
            "after": {one["name"]: one["to"] for one in plan.packages},
        },
    }
    if unfinished and not plan.packages:
        return Declared(result, Change("finish", "the interrupted upgrade"))
    if plan.removed and not plan.packages:
        return Declared(result, Change("remove", ", ".join(plan.removed)))
    if pinned and not plan.packages:
        return Declared(result, Change("pin", "the names of the NICs"))
    count = f"{len(plan.packages)} package{'s' if len(plan.packages) != 1 else ''}"
    return Declared(result, Change("upgrade", f"{count}, which requires a reboot" if reasons else count))


def _start_qdevice(machine: Machine) -> None:
    """Debian's package stops the client for its upgrade, and does not start it again."""
    text = machine.read(LOCAL_CONF)
    enabled = machine.lstat(f"/etc/systemd/system/multi-user.target.wants/{_QDEVICE}.service")
    if enabled and text and parse_conf(text).qdevice:
        machine.cli.run(SYSTEMCTL, verb="start", units=[_QDEVICE])
        # whether the cluster can do without the vote is checked before the reboot
        with contextlib.suppress(Timeout):
            qdevice.await_vote(machine, 60)


def _require_pin(machine: Machine, wanted: str | None) -> None:
    found = kernel_pin.pinned(machine) or kernel_pin.LATEST
    if wanted and wanted != found:
        raise ProxmoxError(
            f"kernel: expected {wanted}, but {machine.hostname} would boot {found}.", hint="Run site.yml first."
        )


def _is_booted(machine: Machine, package: str) -> bool:
    """Whether the next boot loads it. With a pin, other kernels only lie in /boot."""
    if not _BOOTED.fullmatch(package):
        return False
    pin = kernel_pin.pinned(machine)
    return not pin or bool(_MICROCODE.fullmatch(package)) or kernel_pin.is_package_of(package, pin)


@dataclass(frozen=True)
class PackageChanges:
    packages: list[dict[str, Any]]
    removed: list[str]


def _upgrade(apt: Apt, *, check: bool) -> PackageChanges:
    # also in check mode, or the answer would be old
    apt.update()
    plan = _planned(apt, SIMULATE)
    ceph_record.require_same_release(apt.machine, plan.packages)
    if plan.packages and not check:
        if any(RENAMES_NICS.fullmatch(one["name"]) for one in plan.packages):
            nic_pins.pin(apt.machine)
        recording.announce("upgrade the packages")
        apt.check("cannot upgrade the packages", UPGRADE)
    return plan


def _next_release(module: Options, machine: Machine, apt: Apt) -> PackageChanges | None:
    """None if the machine already has it."""
    switch = Switch(machine, RELEASES[begun(machine) or module.params["release"]])
    if not switch.due:
        return None
    accept = [text for text in module.params["accept"] if text.strip()]
    judge(module, switch.findings(accept, check_mode=module.check_mode))
    try:
        switch.prepare()
        apt.update(TRY_UPDATE)
        plan = _planned(apt, TRY_SIMULATE)
    finally:
        switch.clean()
    if not module.check_mode:
        switch.begin()
        apt.update()
        recording.announce("upgrade the packages")
        apt.check("cannot upgrade the packages", UPGRADE)
        switch.require_boot_loader(accept)
        switch.end()
    return plan


def _planned(apt: Apt, command: Command) -> PackageChanges:
    output = apt.run(command)
    if output.rc:
        raise ProxmoxError("apt cannot plan the upgrade.", stderr=output.stdout[-4000:])
    steps = _STEP.findall(output.stdout)
    packages = [{"name": name, "from": old or None, "to": new} for verb, name, old, new in steps if verb == "Inst"]
    removed = [name for verb, name, _old, _new in steps if verb == "Remv"]
    needed = {secure_boot.PACKAGE} if secure_boot.enabled(apt.machine) else set()
    if pin := kernel_pin.pinned(apt.machine):
        needed |= {name for name in removed if kernel_pin.is_package_of(name, pin)}
    if own := (_NEVER | needed).intersection(removed):
        raise ProxmoxError(
            f"The upgrade would remove {listed(sorted(own))} and {len(removed) - len(own)} other packages.",
            hint="Check the repositories below /etc/apt on this host.",
        )
    secure_boot.require_kernel(apt.machine, packages)
    if any(one["name"] == grub_devices.PACKAGE for one in packages):
        grub_devices.require_upgradable(apt.machine)
    return PackageChanges(packages, removed)


def reboot_reasons(machine: Machine) -> Iterator[str]:
    """Kernels and microcode that were installed after the boot, and programs that still use replaced libraries."""
    booted = machine.boot_time()
    if booted_unfinished(machine):
        yield "it was booted with half-installed packages"
    for file in sorted(machine.path(_INFO).glob("*.list")):
        name = file.name.removesuffix(".list")
        if _is_booted(machine, name) and file.stat().st_mtime > booted:
            yield f"{name} was installed after the last boot"
    if (pin := kernel_pin.pinned(machine)) and pin != kernel_pin.running(machine) and not machine.container():
        yield f"the pinned kernel {pin} is not running"
    if outdated := _outdated(machine):
        yield f"{', '.join(outdated)}: uses replaced libraries"


def _outdated(machine: Machine) -> Sequence[str]:
    """Not those in containers, which have libraries of their own."""
    own, found = _namespace(machine, "self"), set()
    for entry in machine.path("/proc").iterdir():
        if not entry.name.isdigit() or _namespace(machine, entry.name) != own:
            continue
        maps = _text(machine, f"/proc/{entry.name}/maps")
        if re.search(r" /(?:usr/)?lib/\S+\.so\S* \(deleted\)$", maps, re.MULTILINE):
            found.add(_text(machine, f"/proc/{entry.name}/comm").strip())
    return sorted(found)


def _namespace(machine: Machine, process: str) -> str | None:
    try:
        return os.readlink(machine.path(f"/proc/{process}/ns/pid"))
    except OSError:
        # it has ended
        return None


def _text(machine: Machine, path: str) -> str:
    try:
        return machine.path(path).read_text(errors="replace")
    except OSError:
        return ""
