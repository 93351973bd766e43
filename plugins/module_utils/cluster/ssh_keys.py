# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps root's SSH keys valid while /etc/pve is unmounted.

On Proxmox VE, /root/.ssh/authorized_keys is a link into /etc/pve, which is unmounted in the middle of a join. If the join
were interrupted there, nobody could log in with a key to finish it. By default, OpenSSH reads authorized_keys2 as well.
"""

from __future__ import annotations

import os

from ..machine.files import write
from ..machine.machine import Machine

KEYS = "/root/.ssh/authorized_keys"
SPARE = "/root/.ssh/authorized_keys2"
HEADER = b"# baremetal.proxmox: temporary copy, removed when the node has joined its cluster\n"


def copy_keys(machine: Machine) -> None:
    """To call before /etc/pve is unmounted. An authorized_keys2 of other origin is left alone."""
    keys, spare = machine.read_bytes(KEYS), machine.read_bytes(SPARE)
    linked = machine.path(KEYS).is_symlink() and os.readlink(machine.path(KEYS)).startswith("/etc/pve/")
    if linked and keys and (spare is None or spare.startswith(HEADER)):
        write(machine.path(SPARE), HEADER + keys, 0o600)


def remove_copy(machine: Machine) -> None:
    if (machine.read_bytes(SPARE) or b"").startswith(HEADER):
        machine.path(SPARE).unlink(missing_ok=True)
