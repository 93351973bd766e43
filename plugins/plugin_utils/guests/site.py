# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the entries of C(pve_guests) refer to: networks, images, defaults, and the rules for VMIDs and storages."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.core.findings import Invalid, missing
from ...module_utils.definitions.kinds import LIST, TAGS
from ...module_utils.guests.image_files.names import stored_name
from ...module_utils.guests.images import content_type

# The key in C(pve_guest_storages) for guests with any tag or none
EVERY = "*"


@dataclass(frozen=True)
class Site:
    """What guests refer to: C(pve_networks), C(pve_guest_images), C(pve_guest_defaults), C(pve_guest_vmid) and
    C(pve_guest_storages). C(pairs), C(pve_guest_pairs), refer to guests.

    C(addresses): those from NetBox by the name of the guest. None, like the address of a guest, if it is not known yet.
    C(others): the guests of C(pve_guest_vms) and C(pve_guest_containers).
    """

    networks: Mapping[str, Any] = field(default_factory=dict)
    images: Sequence[Mapping[str, Any]] = ()
    defaults: Mapping[str, Any] = field(default_factory=dict)
    numbers: str = "given"
    storages: Mapping[str, Sequence[str]] = field(default_factory=dict)
    pairs: Sequence[Mapping[str, Any]] = ()
    addresses: Mapping[str, str | None] | None = field(default_factory=dict)
    others: Sequence[object] = ()

    def rules(self, tags: object) -> dict[str, Sequence[str]]:
        """The storages that C(pve_guest_storages) allows a guest with these tags, by tag."""
        known = {EVERY, *(TAGS.read(tags or []) or ())}
        return {tag: LIST.read(allowed) or () for tag, allowed in self.storages.items() if tag in known}

    def storage(self, tags: object) -> str | None:
        """The first one that all rules allow."""
        first, *others = [*self.rules(tags).values()] or [()]
        return next((one for one in first if all(one in allowed for allowed in others)), None)

    def image(self, name: str, content: str) -> str:
        """The volume of the newest image whose name starts with the given one. Volumes and paths stay as they are."""
        if ":" in name or name.startswith("/"):
            return name
        known = _by_name(self.images, content)
        found = _starting_with(name, known)
        if not found and content == "import":
            known = _by_name([_as_disk(one) for one in self.images], content)
            found = _starting_with(name, known)
        if not found:
            hint = "List it in pve_guest_images, or name a volume such as local:iso/debian.iso"
            raise Invalid(missing(f"{content} image", name, known), hint)
        newest = max(found, key=lambda one: [(0, int(part)) if part.isdigit() else (1, part) for part in _parts(one)])
        return f"{known[newest]['storage']}:{content}/{newest}"

    def downloads(self, vms: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
        """Return the images for the module. One named C(.img) is a disk image if one of these VMs is made from it."""
        used = set()
        for vm in vms:
            for disk in (vm.get("disks") or {}).values():
                if isinstance(disk, Mapping):
                    used |= {disk.get("import_from"), disk.get("file")}
        listed = {image_volume(image) for image in self.images}
        found = []
        for image in self.images:
            is_disk = image_volume(_as_disk(image)) in used - listed
            if is_disk:
                found.append(_as_disk(image))
            if not is_disk or image_volume(image) in used:
                found.append(image)
        return found


def used_files(guests: Iterable[Mapping[str, Any]]) -> set[str]:
    """Return the images and snippets that the options of these guests name."""
    return set(re.findall(r"[\w.-]+:(?:iso|import|vztmpl|snippets)/[^,'\"/]+", repr(list(guests))))


def _as_disk(image: Mapping[str, Any]) -> Mapping[str, Any]:
    return {**image, "type": "import"} if str(image.get("name")).endswith(".img") else image


def image_volume(image: Mapping[str, Any]) -> str:
    name = stored_name(image)
    return f"{image.get('storage')}:{content_type(name)}/{name}"


def _by_name(images: Iterable[Mapping[str, Any]], content: str) -> dict[str, Mapping[str, Any]]:
    return {stored_name(one): one for one in images if content_type(stored_name(one)) == content}


def _starting_with(start: str, images: Mapping[str, Mapping[str, Any]]) -> list[str]:
    found = []
    for name, image in images.items():
        if start in (name, image.get("name")) or re.match(rf"{re.escape(start)}[-_.]", name):
            found.append(name)
    return found


def _parts(name: str) -> list[str]:
    return re.findall(r"\d+|\D+", name)
