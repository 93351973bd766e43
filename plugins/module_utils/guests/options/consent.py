# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The words that confirm the destruction of a guest: its VMID and its name."""

from __future__ import annotations

from collections.abc import Collection


def explain_stale_consent(vmid: str, name: str, allowed: Collection[str]) -> str | None:
    """Proxmox reuses VMIDs, so the reason must not offer to confirm the guest that has it now."""
    successor = "without a name"
    if name:
        successor = f"`{name}`"
    for consent in sorted(allowed):
        confirmed_vmid, _space, confirmed_name = consent.partition(" ")
        if confirmed_vmid == vmid and confirmed_name:
            return (
                f"the confirmed guest `{confirmed_name}` is gone or renamed, and another guest {successor} now has its VMID."
                f" Delete the old lines for `{consent}`"
            )
    return None
