# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests that cannot be created as they are listed. Sizes stay, because they have no effect in the stand-in."""

from __future__ import annotations

from collections.abc import Callable

from pve_rehearsal.rehearsal.addresses import parsed
from pve_rehearsal.rehearsal.replacements import entries
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, without
from pve_rehearsal.rehearsal.replacements.entries import Guest

Change = tuple[Item | None, str] | None


def replace(draft: Draft) -> None:
    machines: set[object] = {parsed(draft.setting.addresses.get(one.name)) for one in draft.hosts if one.group != "pve"}
    machines.discard(None)
    edit(draft, lambda guest: _machine(guest, machines))
    listed = list(entries.every(draft))
    edit(draft, lambda guest: _without_origin(guest, listed))
    note = "overcommit is not checked, because the nodes have another amount of memory"
    edit(draft, lambda guest: (without(guest.item, "overcommit"), note))
    if defaults := draft.get("pve_guest_defaults"):
        draft.set("pve_guest_defaults", without(defaults, "overcommit"), note)
    for variable in entries.LISTS:
        kinds = {guest.kind for guest in listed if guest.variable == variable}
        if "vm" in kinds or (kinds and not draft.container):
            draft.note(variable, f"{'VMs' if draft.container else 'guests'} are only configuration")


def edit(draft: Draft, change: Callable[[Guest], Change]) -> None:
    """Draft.edit for the guests of all lists."""

    def of_list(variable: str) -> None:
        draft.edit(variable, lambda item: change(entries.read(draft, variable, item)))

    for variable in entries.LISTS:
        of_list(variable)


def _machine(guest: Guest, machines: set[object]) -> Change:
    tables = (guest.item.get(option) for option in ("networks", "ipconfig"))
    slots = [one for table in tables if isinstance(table, dict) for one in table.values() if isinstance(one, dict)]
    if machines.isdisjoint(map(parsed, (guest.values.get("address"), *(one.get("ip") for one in slots)))):
        return None
    return None, f"{guest.name} is a machine of the twin, not a guest"


def _without_origin(guest: Guest, listed: list[Guest]) -> Change:
    """images.py gives such a container a template."""
    if guest.item.get("source"):
        what = "imported"
    elif guest.item.get("clone") and entries.source(guest, listed) is None:
        what = f"cloned from {guest.item['clone']}, which the inventory does not create"
    else:
        return None
    item = without(guest.item, "source", "clone", "full", *([] if guest.short else ["storage"]))
    if guest.short:
        # The default image was not meant for it
        item |= {"image": None} if "image" in guest.values else {}
    elif guest.kind == "container" and isinstance(rootfs := item.get("rootfs", {}), dict):
        item["rootfs"] = {"storage": guest.item.get("storage") or "local-lvm", **rootfs}
    return item, f"{guest.name} is created anew, not {what}"
