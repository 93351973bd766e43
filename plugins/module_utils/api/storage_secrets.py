# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files in which a cluster keeps the password and the keys of a PBS storage (PVE/Storage/PBSPlugin.pm)."""

from __future__ import annotations

import hashlib

from ..machine.files import write
from ..machine.machine import Machine

DIRECTORY = "/etc/pve/priv/storage"
PASSWORD, KEY, MASTER_KEY = "pw", "enc", "master.pem"


def path(storage: str, kind: str) -> str:
    return f"{DIRECTORY}/{storage}.{kind}"


def read(machine: Machine, storage: str, kind: str) -> str:
    """Empty if there is no such file."""
    text = machine.read(path(storage, kind)) or ""
    return text.partition("\n")[0] if kind == PASSWORD else text.strip()


def digest(text: str) -> str:
    return hashlib.sha256(text.strip().encode()).hexdigest()


def retire_key(machine: Machine, storage: str) -> None:
    """Keeps a copy of the encryption key under a name that Proxmox VE neither replaces nor removes."""
    if key := read(machine, storage, KEY):
        write(machine.path(path(storage, f"{KEY}.{digest(key)[:8]}")), f"{key}\n", 0o600)
