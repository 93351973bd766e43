# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What guests were created from, and whether their items still name that."""

from __future__ import annotations

import contextlib
import hashlib
import time
from collections.abc import Iterator, Mapping, Sequence

from ...api.connection import Api
from ...core.changes import Present, Wanted
from ...core.errors import ProxmoxError
from ...core.findings import listed
from ...core.grouping import some
from ...core.resource import Item
from .image_versions import ImageVersions
from .reading import ExistingGuests
from .rebuild import request
from .records import Build, Records
from .slots import given


def sources(values: Item) -> dict[str, str]:
    """Return what a new guest is copied from, by the option that names it. An ISO image is only inserted."""
    found = {option: str(values[option]) for option in ("clone", "ostemplate") if values.get(option)}
    if values.get("source"):
        found["source"] = str(values["source"].get("volume"))
    for slot, disk in given(values.get("disks")).items():
        if "import_from" in disk:
            found[f"disks.{slot}.import_from"] = disk["import_from"]
    return found


def mac_addresses(values: Item) -> dict[str, str]:
    """Return them by slot."""
    found = {}
    for slot, network in given(values.get("networks")).items():
        if address := network.get("macaddr") or network.get("hwaddr"):
            found[slot] = address
    return found


def marks(guest: Present) -> list[str]:
    """Return what a restore keeps, and what another guest with this VMID would not have."""
    if uuid := (guest.values.get("smbios1") or {}).get("uuid"):
        return [uuid]
    return sorted(mac_addresses(guest.values).values())


class Origins:
    def __init__(self, guest: ExistingGuests, api: Api) -> None:
        self._guest = guest
        self._images = ImageVersions(api)
        self.records = Records(api, "guests")

    def record(self, item: Wanted, guest: Present | None) -> None:
        """C(guest): the new guest, if it has been read."""
        if not self.records.available:
            return
        build = Build(int(time.time()), request.seconds(item.values), sources(item.values), keys=_keys(item.values))
        if guest:
            build.marks = marks(guest)
            build.disks = sorted(guest.values.get("disks", ()))
            for option, volume in build.sources.items():
                build.versions[option] = self._images.downloaded(volume, guest.raw["location"])
        build.write(self.records, item.key)

    def forget(self, vmid: str) -> None:
        if self.records.available:
            with contextlib.suppress(ProxmoxError):
                self.records.drop(vmid)

    def outdated(self, items: Sequence[Wanted], present: Mapping[str, Present]) -> list[str]:
        """Return one sentence for each new source, with the guests that were not created from it."""
        copies = [item for item in items if item.key in present and sources(item.values)]
        recorded = self.records.names() if copies else set()
        guests: dict[str, list[str]] = {}
        for item in copies:
            if item.key not in recorded:
                continue
            guest = present[item.key]
            noun = "template" if guest.values.get("template") else self._guest.name
            title = f"{noun} {item.key} {guest.values.get(self._guest.title, '')}".strip()
            for difference in self._differences(item, guest):
                guests.setdefault(difference, []).append(title)
        return [f"{some(titles)}: {text}. That takes a rebuild, see docs/rebuild.md" for text, titles in guests.items()]

    def _differences(self, item: Wanted, guest: Present) -> Iterator[str]:
        build, wanted = Build.read(self.records, item.key), sources(item.values)
        if not build.time or (build.marks and set(build.marks).isdisjoint(marks(guest))):
            return
        if _keys(item.values) not in ("", build.keys):
            yield "created with other keys than those in ssh_keys (ssh_public_keys)"
        for option, source in wanted.items():
            if option == "clone" and not source.isdecimal():
                # no template has this name any more, or several have
                continue
            added_later = option.startswith("disks.") and option.split(".")[1] not in build.disks
            if added_later and option not in build.sources:
                continue
            old = build.sources.get(option) or listed(build.sources.values()) or "empty disks"
            if old != source:
                yield f"created from {old}, but {_key(option)} is now {source}"
            elif guest.values.get("template") and build.versions.get(option):
                version = self._images.downloaded(source, guest.raw["location"])
                if version not in ("", build.versions[option]):
                    yield f"created from an earlier download of the {_key(option)} {source}"


def _key(option: str) -> str:
    """Return the key of C(pve_guests), with the option of the module if that has another name."""
    name = option.rpartition(".")[2]
    return name if name in ("clone", "source") else f"image ({name})"


def _keys(values: Item) -> str:
    """Return a digest of the SSH keys of a container, which Proxmox only takes with an archive."""
    if not (values.get("ssh_public_keys") and values.get("ostemplate")):
        return ""
    return hashlib.sha256("\n".join(values["ssh_public_keys"]).encode()).hexdigest()[:16]
