# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Includes the mount points of a container in its backups. Proxmox leaves out a volume without the key C(backup)."""

from __future__ import annotations

from collections.abc import Mapping

from ...guest_config.options import parse_options
from ...guest_config.values import get_list, get_table, get_text
from ..options import notes
from ..options.definition import Values


def list_undecided(guest: Mapping[str, object]) -> list[str]:
    """Return the slots of the volumes that lack the key."""
    mounts = get_table(guest, "mounts")
    return [slot for slot in mounts if "storage" in get_table(mounts, slot) and "backup" not in get_table(mounts, slot)]


def add_defaults(values: Values, present: Values) -> None:
    """Set the key for the existing volumes that the item lists, and for all volumes of a new clone."""
    wanted = parse_options(values)
    is_new_clone = bool(wanted.clone) and notes.is_unfinished(wanted, get_text(present, "description"))
    # Proxmox changes no mount point of a protected container (update_pct_config in PVE/LXC/Config.pm)
    if present.get("protection") or ("mounts" in values and values["mounts"] is None):
        return
    mounts = dict(get_table(values, "mounts"))
    for slot in list_undecided(present):
        if slot not in mounts and not is_new_clone:
            continue
        keys = mounts.get(slot, {})
        if not isinstance(keys, Mapping) or {"backup", "source"} & keys.keys():
            continue
        if is_new_clone or f"mounts.{slot}.backup" not in get_list(values, "create_only"):
            mounts[slot] = {**keys, "backup": True}
            values["mounts"] = mounts
