# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Work inside guests. It needs a container that really runs, with an address at which the controller can log in."""

from __future__ import annotations

import re

from pve_rehearsal.rehearsal.addresses import parsed
from pve_rehearsal.rehearsal.replacements import entries, guests
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, as_list
from pve_rehearsal.rehearsal.replacements.entries import Guest

_OTHER_SYSTEMS = re.compile(r"ubuntu|alpine|fedora|centos|rocky|alma|arch|suse|gentoo|devuan|openeuler|nixos|\.tar$")


def replace(draft: Draft) -> None:
    listed = list(entries.every(draft))
    reasons = {guest.name: _obstacle(draft, guest, listed) for guest in listed if guest.short}
    guests.edit(draft, lambda guest: _emptied(guest, reasons[guest.name]) if guest.short else None)
    reachable = {name for name, reason in reasons.items() if not reason}
    draft.edit(
        "pve_guest_pairs",
        lambda pair: None if reachable >= set(as_list(pair["guests"])) else (None, f"{pair['name']} is left out"),
    )
    draft.edit("pve_backup_files", lambda job: _file_backup(job, reachable))
    if reachable:
        _keys(draft, reachable)


def _obstacle(draft: Draft, guest: Guest, listed: list[Guest]) -> str:
    if guest.kind == "vm" or not draft.container:
        return "it is only configuration"
    if not (parsed(guest.values.get("address")) or parsed(guest.values.get("address6"))):
        return "it has no fixed address"
    if any(vnet.get("vnet") == guest.values.get("bridge") for vnet in draft.items("pve_sdn_vnets")):
        return "its VNet is not routed"
    origin = entries.source(guest, listed) if guest.item.get("clone") else guest
    image = origin and (origin.values.get("ostemplate") or origin.values.get("image"))
    # Every container of the stand-in is a Debian, where packages may have other names
    return "it is no Debian" if _OTHER_SYSTEMS.search(str(image).rpartition("/")[2]) else ""


def _emptied(guest: Guest, reason: str) -> guests.Change:
    nothing: Item = {"packages": [], "locale": None}
    work = {option: empty for option, empty in nothing.items() if guest.values.get(option)}
    if not (reason and work):
        return None
    return guest.item | work, f"{guest.name} gets no {' and no '.join(work)}, because {reason}"


def _file_backup(job: Item, reachable: set[str]) -> tuple[Item | None, str] | None:
    names = as_list(job.get("guests"))
    kept = [name for name in names if name in reachable]
    if kept == names:
        return None
    note = f"{job['name']} is left out in {', '.join(name for name in names if name not in kept)}"
    return (job | {"guests": kept} if kept else None), note


def _keys(draft: Draft, reachable: set[str]) -> None:
    """Also for guests without work, which a newer inventory may add. A guest without keys stays closed, as in a real run."""
    note = "containers also get the key of the twin's controller"

    def extended(item: Item) -> Item:
        given = {option: item[option] for option in ("ssh_keys", "ssh_public_keys") if item.get(option)}
        lists = {option: keys.strip().splitlines() if isinstance(keys, str) else keys for option, keys in given.items()}
        return item | {option: [*keys, draft.setting.public_key.strip()] for option, keys in lists.items()}

    guests.edit(draft, lambda one: (extended(one.item), note) if one.short and one.name in reachable else None)
    if defaults := draft.get("pve_guest_defaults"):
        draft.set("pve_guest_defaults", extended(defaults), note)
