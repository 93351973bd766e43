# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cloud-init passwords. Proxmox hashes one in the update of a VM, but not in its creation (PVE/API2/Qemu.pm).

Windows needs the password itself, so Proxmox never hashes it there.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding
from ...node.machine import Machine

OPTION = "cipassword"
# An update would take 2b and y for passwords, and hash them again
_HASH = re.compile(r"\$(1|2[aby]|5|6|y)\$.+\$.")


def is_clear(password: object) -> bool:
    return bool(password) and not _HASH.match(str(password))


def hashed_again(change: Change) -> Iterator[Finding]:
    """Warn of a hash that an update is about to spoil."""
    if str(change.to_set.get(OPTION)).startswith(("$2b$", "$y$")):
        problem = "Proxmox does not know this kind of hash, and takes it for the password itself"
        yield change.finding(OPTION, problem, "Use a SHA-512 hash", warning=True)


def stored_in_clear(api: Api, row: Mapping[str, Any]) -> Iterator[Finding]:
    """Warn if an existing VM has an unhashed password. The API masks it, so only a run on a node can tell."""
    if api.host or not row.get(OPTION) or str(row.get("ostype")).startswith("w"):
        return
    text = Machine().read(f"/etc/pve/nodes/{row['location']}/qemu-server/{row['vmid']}.conf") or ""
    current = text.partition("\n[")[0]
    stored = re.search(rf"^{OPTION}: *(.+)", current, re.MULTILINE)
    if stored and is_clear(stored[1]):
        problem = "stored in clear in the VM's configuration, its cloud-init drive and its backups"
        yield Finding(OPTION, problem, "Set a new password, with update_password: always for one run", warning=True)
