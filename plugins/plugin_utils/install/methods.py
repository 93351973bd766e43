# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How the installer gets onto a machine."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal


@dataclass(frozen=True)
class Method:
    """C(device): the boot device for a BMC, if it has one for this. C(reboot_mode): what the installer does at its end."""

    name: str
    device: Literal["cd", "pxe", "http"] | None
    reboot_mode: str
    over_network: bool = False


# A medium has to be out before the next boot. The boot server sends an installed machine to its disk.
MEDIA = Method("media", "cd", "power-off")
STICK = Method("stick", None, "power-off")
PXE = Method("pxe", "pxe", "reboot", over_network=True)
HTTP = Method("http", "http", "reboot", over_network=True)
METHODS = {one.name: one for one in (MEDIA, PXE, HTTP, STICK)}


def chosen(name: str | None, protocol: str | None = None) -> Method:
    """IPMI has no virtual media."""
    return METHODS.get(name or "", PXE if protocol == "ipmi" else MEDIA)
