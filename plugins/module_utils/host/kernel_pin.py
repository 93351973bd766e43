# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The kernel that a machine boots although it has newer ones (pve-docs, system-booting.adoc).

proxmox-boot-tool keeps the version in a file. It updates GRUB by itself, but the EFI system partitions only on request.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..core import variables
from ..core.errors import InputError
from ..hardware import firmware
from ..machine.commands import Command
from ..machine.configuration import Context, Refresh, Setting
from ..machine.machine import Machine
from .boot import REFRESH_ESPS
from .host_setting import HostSetting
from .options import LATEST, HostOptions

PIN = "/etc/kernel/proxmox-boot-pin"
_TOOL = ("proxmox-boot-tool", "kernel")


def pinned(machine: Machine) -> str | None:
    return next(iter((machine.read(PIN) or "").split()), None)


def running(machine: Machine) -> str:
    return (machine.read("/proc/sys/kernel/osrelease") or "").strip()


def package(version: str) -> str:
    return f"proxmox-kernel-{version}-signed"


def is_package_of(name: str, version: str) -> bool:
    return bool(re.fullmatch(rf"(?:proxmox|pve)-kernel-{re.escape(version)}(?:-signed)?(?::\w+)?", name))


class KernelPin(HostSetting):
    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        version = options.kernel
        if version is None:
            return
        machine, pins = on.machine, version != LATEST
        if pins and not on.check and not machine.lstat(f"/boot/vmlinuz-{version}"):
            raise InputError(
                f"{variables.name('kernel')}: {version} is not in /boot.",
                hint=f"Install the package {package(version)}.",
            )
        same = pinned(machine) == (version if pins else None)
        refresh = [Refresh("kernel-pin", Command((*_TOOL, "pin", version) if pins else (*_TOOL, "unpin")))]
        refresh += [Refresh("kernel-pin-esps", REFRESH_ESPS)] if firmware.proxmox_boot_uuids(machine) else []
        waits = pins and not on.container and running(machine) != version
        yield Setting(
            "kernel",
            {PIN: machine.read(PIN) if same else f"{version}\n" if pins else None},
            refresh=refresh,
            pending=[f"kernel {version}"] if waits else [],
        )

    def gather(self, machine: Machine) -> HostOptions:
        return HostOptions(kernel=pinned(machine))
