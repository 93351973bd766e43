# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Names for the lines of a plan that may solve a pending finding (C(Finding.awaits)).

A name is a module (C(firewall_rule)), an item (C(storage nas)), an option of either (C(ha_resource vm:101: group)), or a phase.
"""

from __future__ import annotations

PHASE = "phase "


def phases(*names: str) -> tuple[str, ...]:
    """A name may also be that of a single step."""
    return tuple(f"{PHASE}{name}" for name in names)


def guest(vmid: object, option: str) -> tuple[str, ...]:
    return f"vm {vmid}: {option}", f"container {vmid}: {option}"


# The user's own tasks, which may put anything on a host
HOOKS = phases("hooks")
# They set up storages, and their lines do not name them
STORAGES = phases("storage", "backup", "ceph", "ceph_external")
