# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Addresses for the guests that would get theirs from NetBox."""

from __future__ import annotations

import hashlib
import ipaddress

from pve_rehearsal.rehearsal.addresses import parsed
from pve_rehearsal.rehearsal.replacements import entries
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, texts, without


def replace(draft: Draft) -> None:
    if not draft.get("pve_guest_netbox"):
        return
    draft.set("pve_guest_netbox", None, "never contacted")
    written = texts([[host.given, host.others] for host in draft.hosts])
    taken: set[object] = set(map(parsed, (*written, *draft.setting.addresses.values())))
    waiting = [one for one in entries.every(draft) if one.short and one.values.get("address") == "netbox"]
    chosen = {}
    for guest in sorted(waiting, key=lambda one: one.name):
        chosen[guest.name] = _free(guest, taken)
        taken.add(parsed(chosen[guest.name]))

    def addressed(item: Item) -> tuple[Item, str] | None:
        found = chosen.get(str(item["name"]))
        return (item | {"address": found}, f"{item['name']} has {found}, not an address from NetBox") if found else None

    draft.edit("pve_guests", addressed)
    if draft.get("pve_guest_defaults", {}).get("address") == "netbox":
        draft.set("pve_guest_defaults", without(draft.get("pve_guest_defaults"), "address"))


def _free(guest: entries.Guest, taken: set[object]) -> str | None:
    """The name decides where the search starts, so a guest keeps its address when others are added. None if it is full."""
    network = ipaddress.ip_network(guest.network["cidr"], strict=False)
    size = network.num_addresses - 2
    start = int.from_bytes(hashlib.sha256(guest.name.encode()).digest()[:8], "big")
    candidates = (network[1 + (start + step) % size] for step in range(size))
    return next((f"{one}/{network.prefixlen}" for one in candidates if one not in taken), None)
