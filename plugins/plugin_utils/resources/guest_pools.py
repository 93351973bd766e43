# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells the module C(pool) which guests name their own pool, because a call may have the pools without the guests."""

from __future__ import annotations

from ...module_utils.access.pool_run import OPTION
from ..guests.phases import guest
from ..steps.context import Data, Host


def pick_guest_pools(host: Host) -> Data:
    """Return further options for that module."""
    values = host.values
    if "pve_access_pools" not in values:
        return {}
    written = [values.get("pve_guest_defaults") or {}]
    for variable in ("pve_guests", "pve_guest_vms", "pve_guest_containers"):
        written += values.get(variable) or ()
    if not any("pool" in entry for entry in written):
        return {}
    return {OPTION: {str(item["vmid"]): item["pool"] for item in guest.declared(host) if "pool" in item}}
