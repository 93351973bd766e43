# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the kernel can use Ceph's keys.

The clients in the kernel, which mount CephFS and map the RBD images of containers, know the key type aes256k since 7.0
(pve-manager, PVE/Ceph/Services.pm).
"""

from __future__ import annotations

from ..machine.machine import Machine

LIMITATION = "cannot use Ceph keys of the type aes256k for CephFS, or for containers on RBD"
HINT = (
    "Boot kernel 7.0 or later with upgrade.yml. To remove a pin first, set 'pve_host_kernel: latest' and run host.yml."
)
_FIRST_MAJOR = 7
_RUNNING = "/proc/sys/kernel/osrelease"
_PIN = "/etc/kernel/proxmox-boot-pin"


def is_too_old(kernel: str) -> bool:
    major = kernel.partition(".")[0]
    return major.isdecimal() and int(major) < _FIRST_MAJOR


def limitation(machine: Machine) -> str | None:
    """Return a sentence about the running or the pinned kernel, if it is too old. A container cannot choose its kernel."""
    running = (machine.read(_RUNNING) or "").strip()
    if is_too_old(running) and not machine.container():
        return f"the running kernel {running} {LIMITATION}"
    pinned = (machine.read(_PIN) or "").strip()
    if is_too_old(pinned):
        return f"the pinned kernel {pinned} {LIMITATION}"
    return None
