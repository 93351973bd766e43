# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the guests of an inventory, by the rules of plugins/plugin_utils/guests/entry.py."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator
from dataclasses import dataclass

from pve_rehearsal.rehearsal.addresses import parsed
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, as_list, texts

# The lists in the format of the modules, and the kind of their guests
LISTS = {"pve_guests": None, "pve_guest_containers": "container", "pve_guest_vms": "vm"}


@dataclass(frozen=True)
class Guest:
    """item: as it is listed. values: with pve_guest_defaults. network: its entry in pve_networks, or empty."""

    variable: str
    item: Item
    values: Item
    network: Item

    @property
    def short(self) -> bool:
        return self.variable == "pve_guests"

    @property
    def kind(self) -> str:
        return str(LISTS[self.variable] or self.item["kind"]).strip().lower()

    @property
    def name(self) -> str:
        return str(self.item.get("name") or self.item.get("hostname") or self.item.get("vmid"))

    @property
    def absent(self) -> bool:
        return self.item.get("state") == "absent"

    @property
    def vmid(self) -> int | None:
        if self.values.get("vmid") is not None:
            return int(self.values["vmid"])
        # vlan_octet is the only rule
        own, vlan = parsed(self.values.get("address")), self.values.get("vlan", self.network.get("vlan"))
        return int(vlan) * 1000 + int(own) % 256 if own and vlan else None


def read(draft: Draft, variable: str, item: Item) -> Guest:
    if variable != "pve_guests":
        return Guest(variable, item, item, {})
    values = draft.get("pve_guest_defaults", {}) | item
    return Guest(variable, item, values, _network(draft, values))


def every(draft: Draft) -> Iterator[Guest]:
    return (read(draft, variable, item) for variable in LISTS for item in draft.items(variable))


def source(guest: Guest, guests: list[Guest]) -> Guest | None:
    """The listed guest of which this one is a clone."""
    wanted = str(guest.item.get("clone"))
    return next((one for one in guests if wanted in (one.name, str(one.vmid))), None)


def storages(draft: Draft, guest: Guest) -> set[str]:
    """A superset of the names of the storages that a guest uses."""
    named = {text.partition(":")[0] for text in texts(guest.item)}
    if not guest.short or guest.item.get("storage"):
        return named
    tags = {"*", *as_list(guest.values.get("tags"))}
    first, *others = [as_list(one) for tag, one in draft.get("pve_guest_storages", {}).items() if tag in tags] or [[]]
    by_rule = next((one for one in first if all(one in allowed for allowed in others)), None)
    return named | {by_rule or guest.values.get("storage") or "local-lvm"}


def _network(draft: Draft, values: Item) -> Item:
    known: dict[str, Item] = {name: one for name, one in draft.get("pve_networks", {}).items() if one.get("cidr")}
    if values.get("network"):
        return known.get(values["network"], {})
    own = parsed(values.get("address"))
    found = [one for one in known.values() if own and own in ipaddress.ip_network(one["cidr"], strict=False)]
    found += [one for one in known.values() if "vlan" in values and one.get("vlan") == values["vlan"]]
    return found[0] if found else {}
