# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""References to guests that the twin does not have: the inventory does not create them, or they were left out."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from pve_rehearsal.rehearsal.replacements import entries
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, as_list

_REASON = "which the twin does not have"


def replace(draft: Draft) -> None:
    # A reference to a guest with state absent stays, because it is a fault
    known = _Known({str(guest.vmid) for guest in entries.every(draft)})
    draft.edit("pve_ha_guests", lambda one: known.whole(one["sid"]))
    draft.edit("pve_verify_ha_guests", known.whole)
    draft.edit("pve_guest_firewalls", lambda one: known.whole(one["vmid"]))
    draft.edit("pve_datacenter_replication_jobs", lambda job: known.whole(str(job["id"]).partition("-")[0]))
    draft.edit(
        "pve_ha_placement",
        lambda rule: known.part(rule, "name", "guests", least=2 if rule["how"] in ("together", "apart") else 1),
    )
    draft.edit("pve_access_pools", lambda pool: known.part(pool, "poolid", "vms"))
    draft.edit("pve_backup_jobs", lambda job: known.part(job, "id", "vmid", least=1))
    draft.edit("pve_backup_jobs", lambda job: known.part(job, "id", "exclude"))


@dataclass(frozen=True)
class _Known:
    vmids: set[str]

    def has(self, guest: Any) -> bool:
        """guest: a VMID, or an HA resource such as vm:100."""
        return str(guest).rpartition(":")[2].strip() in self.vmids

    def whole(self, guest: Any) -> tuple[None, str] | None:
        return None if self.has(guest) else (None, f"left out for {guest}, {_REASON}")

    def part(self, item: Item, key: str, option: str, least: int = 0) -> tuple[Item | None, str] | None:
        """Without the unknown guests in an option. The item is left out if fewer than least remain."""
        named = as_list(item.get(option))
        kept = list(filter(self.has, named))
        if kept == named:
            return None
        missing = ", ".join(str(one) for one in named if one not in kept)
        if len(kept) < least:
            return None, f"{item[key]} is left out, because it needs {missing}, {_REASON}"
        return item | {option: kept}, f"{item[key]} does not name {missing}, {_REASON}"
