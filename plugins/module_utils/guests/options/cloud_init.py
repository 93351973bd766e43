# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where cloud-init finds its drive, and what Proxmox does with its password (PVE/QemuServer/Cloudinit.pm).

Proxmox hashes a password in the update of a VM, but not in its creation. Windows needs the password itself, so Proxmox never
hashes it there (PVE/API2/Qemu.pm).
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

from .slot_choice import find_free_drive

PASSWORD = "cipassword"
NEW_INSTANCE = "cloud-init will regenerate the SSH host keys at the next start"
_HASH = re.compile(r"\$(1|2[aby]|5|6|y)\$.+\$.")


def is_clear_text(password: str) -> bool:
    return bool(password) and not _HASH.match(password)


def choose_drive_slot(values: Mapping[str, object], taken: Collection[str]) -> str:
    """Return the slot for the drive of a new VM: the last one on SCSI, out of the way of disks that are added later."""
    has_virtio = str(values.get("scsihw", "virtio")).startswith("virtio")
    if has_virtio and "ide2" not in str(values.get("boot")):
        for number in range(30, 0, -1):
            if f"scsi{number}" not in taken:
                return f"scsi{number}"
    return find_free_drive("ide2", taken)
