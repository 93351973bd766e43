# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks of what would stop APT on a host."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.apt import grub_devices
from ...module_utils.core.findings import Finding
from .limits import Machine


def discs(machine: Machine) -> Iterator[Finding]:
    """Only a new host is sure to need the package lists, and a hook may correct its sources before that."""
    may_work = bool(machine.facts["proxmox"]["installed"] or machine.declared.get("hooks"))
    for path in machine.ask("apt", "cdrom_sources") or ():
        problem = f"{path} has a CD or DVD as a package source, so APT cannot update its lists"
        hint = "Remove the entry with 'cdrom:', and add a Debian mirror if there is none"
        yield machine.finding("apt_cdrom", problem, hint, warning=may_work)


def grub(machine: Machine) -> Iterator[Finding]:
    if problem := machine.ask("apt", "grub_problem"):
        yield machine.finding("grub_devices", problem, grub_devices.HINT)


CHECKS = (discs, grub)
