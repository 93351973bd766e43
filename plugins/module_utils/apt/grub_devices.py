# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The disks that the package grub-pc writes the boot loader to. Its postinst fails if it has none, or if one is gone."""

from __future__ import annotations

import re

from ..core.errors import CliError, ProxmoxError
from ..machine.commands import Command
from ..machine.machine import Machine

PACKAGE = "grub-pc"
SHOW = Command(("debconf-show", PACKAGE))
HINT = (
    "Select the boot disks with 'dpkg-reconfigure grub-pc', or after a failed upgrade with 'dpkg --configure grub-pc'"
)
_IMAGES = ("/boot/grub/core.img", "/boot/grub/i386-pc/core.img")
_ANSWER = re.compile(r"^[* ] grub-pc/(\w+):[ \t]*(.*)$", re.MULTILINE)


def problem(machine: Machine) -> str | None:
    """Return why the next upgrade of the package would fail."""
    if not _writes_boot_loader(machine):
        return None
    try:
        answers = dict(_ANSWER.findall(machine.cli.run(SHOW).stdout))
    except CliError:
        return None
    if "install_devices" not in answers:
        return None
    devices = [word.removesuffix(",") for word in answers["install_devices"].split()]
    if gone := [device for device in devices if not machine.path(device).exists()]:
        return f"GRUB cannot be upgraded: grub-pc/install_devices names {', '.join(gone)}, which this host lacks"
    if not devices and answers.get("install_devices_empty") != "true":
        return "GRUB cannot be upgraded: grub-pc/install_devices names no disk"
    return None


def require_upgradable(machine: Machine) -> None:
    if found := problem(machine):
        raise ProxmoxError(f"{found}.", hint=f"{HINT}.")


def _writes_boot_loader(machine: Machine) -> bool:
    # also true for a package that a failed upgrade has left unconfigured
    installed = machine.path(f"/var/lib/dpkg/info/{PACKAGE}.postinst").exists()
    if not installed or machine.path("/etc/kernel/proxmox-boot-uuids").exists():
        return False
    return any(machine.path(image).exists() for image in _IMAGES) and not machine.container()
