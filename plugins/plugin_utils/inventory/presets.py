# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The built-in settings of new guests."""

from __future__ import annotations

from typing import Any

# For new guests, below what C(pve_guest_defaults) and the guest itself say
DEFAULTS: dict[str, Any] = {"bridge": "vmbr0", "storage": "local-lvm", "memory": "2G", "onboot": True, "running": True}
PRESETS: dict[str, dict[str, dict[str, Any]]] = {
    "container": {
        # systemd in an unprivileged container needs nesting
        "linux": {"features": {"nesting": True}, "timezone": "host"},
        "docker": {"features": {"nesting": True, "keyctl": True}, "timezone": "host"},
    },
    "vm": {
        "linux": {"ostype": "l26", "agent": {"enabled": True}, "serial0": "socket", "timezone": "host"},
        "windows-11": {
            "ostype": "win11",
            "machine": "q35",
            "bios": "ovmf",
            "efidisk": {"efitype": "4m", "pre_enrolled_keys": True},
            "tpmstate": {"version": "v2.0"},
            "agent": {"enabled": True},
            "localtime": True,
        },
        "appliance": {},
    },
}
