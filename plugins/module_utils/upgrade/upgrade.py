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
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ..apt import ceph_record, secure_boot
from ..apt.packages import Apt, booted_unfinished
from ..cluster import qdevice
from ..cluster.corosync import parse_conf
from ..cluster.membership import LOCAL_CONF
from ..core.effects import Change, Declared
from ..core.errors import ProxmoxError, Timeout
from ..core.wait import Deadline
from ..hardware import nic_pins
from ..host import kernel_pin
from ..interfaces import networking
from ..lease.lock import held
from ..machine.commands import SYSTEMCTL
from ..machine.machine import Machine, require_root
from . import downloads
from .options import UpgradeOptions
from .release import begun
from .updates.installation import Installation

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

# They are only loaded at boot
_BOOTED = re.compile(r"((proxmox|pve)-kernel-\d.*|linux-image-\d.*|(intel|amd64)-microcode)(:\w+)?")
_KERNEL = re.compile(r"kernel|linux-image")
_MICROCODE = re.compile(r"(intel|amd64)-microcode(:\w+)?")
_INFO = "/var/lib/dpkg/info"
_QDEVICE = "corosync-qdevice"


def upgrade_node(module: RunningModule, options: UpgradeOptions) -> dict[str, Any]:
    require_root()
    machine = Machine()
    # the cluster's services may not run until an interrupted installation is finished
    is_locked = not (module.check_mode or options.finish_only)
    with (
        held(machine, f"upgrade of {machine.hostname}") if is_locked else contextlib.nullcontext(),
        tempfile.TemporaryDirectory(prefix="baremetal-proxmox-") as scratch,
    ):
        installation = Installation(module, options, Apt(machine, Deadline(options.timeout)), Path(scratch))
        if options.finish_only:
            finished = machine.dpkg_unfinished() if module.check_mode else installation.finish()
            return Declared({"changed": finished}, Change("finish", "interrupted package installations"))
        if options.download_only:
            return downloads.download(module, installation)
        return _install(module, options, machine, installation)


def _install(
    module: RunningModule, options: UpgradeOptions, machine: Machine, installation: Installation
) -> dict[str, Any]:
    ceph_record.require_finished(machine)
    _require_pin(machine, options.kernel)
    unfinished = machine.dpkg_unfinished() or bool(begun(machine))
    if not module.check_mode:
        installation.finish()
    plan = installation.upgrade()
    if not module.check_mode and (unfinished or any(one["name"] == _QDEVICE for one in plan.packages)):
        _start_qdevice(machine)
    # a machine of which only some packages are upgraded is not ours to reboot
    is_whole = not options.only
    reasons = list(reboot_reasons(machine)) if is_whole else []
    if module.check_mode and is_whole:
        reasons += [f"{one['name']} {one['to']}" for one in plan.packages if _is_booted(machine, one["name"])]
    # a kernel that somebody else has installed is just as new
    pinned = nic_pins.pin(machine, check=module.check_mode) if reasons else []
    changed = bool(plan.packages or plan.removed or unfinished or pinned)
    if is_whole and not module.check_mode:
        secure_boot.require_bootable(machine, changed=changed)
    result = {
        "changed": changed,
        "unfinished": unfinished,
        "packages": plan.packages,
        "removed": plan.removed,
        "versions": [entry.as_dict() for entry in installation.reached],
        "reboot_required": reasons,
        "diff": {
            "before": {one["name"]: one["from"] for one in plan.packages} | dict.fromkeys(plan.removed, "installed"),
            "after": {one["name"]: one["to"] for one in plan.packages},
        },
    }
    if any(_KERNEL.search(reason) for reason in reasons) and not machine.container():
        result["running_kernel"] = kernel_pin.running(machine)
    if reasons and networking.is_missing_at_boot(machine):
        result["reboot_obstacle"] = f"{networking.PROBLEM}. {networking.ADVICE}"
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
