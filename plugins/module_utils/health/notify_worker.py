# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The service that delivers a node's notifications from a queue, according to the changelog of pve-manager 9.2.32."""

from __future__ import annotations

from ..machine.machine import Machine

UNIT = "pve-notify-worker"
_FOLDERS = ("/usr/lib/systemd/system", "/lib/systemd/system", "/etc/systemd/system")


def state(machine: Machine) -> str | None:
    """Return the state of the service, or None on a machine that does not have it."""
    if not any(machine.lstat(f"{folder}/{UNIT}.service") for folder in _FOLDERS):
        return None
    return machine.services([UNIT])[UNIT]
