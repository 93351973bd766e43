# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files that guests are made from. The proxy has a placeholder, which the stand-in takes for an image of any format."""

from __future__ import annotations

import re

from pve_rehearsal.rehearsal.replacements import entries, guests
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, texts, without
from pve_rehearsal.rehearsal.replacements.entries import Guest

# A storage of its own, because the inventory may have none for templates. storages.py defines it.
STORAGE = "rehearsal"
TEMPLATE = f"{STORAGE}:vztmpl/debian-placeholder.tar.zst"
_VOLUME = re.compile(r"(?:^|[=,])([A-Za-z][\w.-]*):(iso|vztmpl|import|snippets)/([\w.-]+)")


def replace(draft: Draft) -> None:
    guests.edit(draft, _template)
    url = f"{draft.setting.proxy}/placeholder"
    draft.edit("pve_guest_images", lambda image: _download(image, url))
    present = [guest.values for guest in entries.every(draft) if not guest.absent]
    for storage, content, name in sorted({one for text in texts(present) for one in _VOLUME.findall(text)}):
        variable = "pve_guest_snippets" if content == "snippets" else "pve_guest_images"
        listed = draft.items(variable)
        if not any(one.get("storage") == storage and name in _names(one) for one in listed):
            origin = {"content": "#!/bin/sh\n"} if content == "snippets" else {"url": url}
            note = f"{storage}:{content}/{name}, which the inventory expects to exist, is a placeholder"
            item = {"name": name, "storage": storage, **origin}
            draft.set(variable, [*listed, item], "" if storage == STORAGE else note)


def _names(image: Item) -> set[str]:
    """The names that a listed file may get on its storage."""
    given = str(image.get("name"))
    unpacked = re.sub(r"\.(bz2|gz|lzo|xz|zst)$", "", given)
    return {given, unpacked, f"{unpacked}.qcow2"}


def _template(guest: Guest) -> guests.Change:
    """For containers that exist on the real cluster, and for templates at a path of the node."""
    option = "image" if guest.short and not guest.values.get("ostemplate") else "ostemplate"
    template = str(guest.values.get(option) or "/")
    if guest.kind != "container" or guest.absent or guest.item.get("clone") or not template.startswith("/"):
        return None
    return guest.item | {option: TEMPLATE}, f"{guest.name} has no template on a storage, and gets a placeholder"


def _download(image: Item, url: str) -> tuple[Item, str] | None:
    # The stand-in simulates registries
    if image.get("reference"):
        return None
    item = without(image, "checksum", "compression", "verify_certificates") | {"url": url}
    return item, f"{image.get('name')} is a placeholder"
