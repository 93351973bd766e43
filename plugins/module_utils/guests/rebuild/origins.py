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
from ...core.errors import ProxmoxError
from ...core.findings import listed
from ...core.grouping import some
from ...definitions.changes import Present, Wanted
from ...guest_config.guest import GuestKind
from ...guest_config.options import GuestOptions, parse_options
from ...guest_config.values import get_table, get_text
from ...resources.records import Build, Records
from ..image_files.versions import ImageVersions
from ..options.rebuild_time import parse_request
from ..reading.settings import GuestState


def list_marks(guest: Present) -> list[str]:
    """Return what a restore keeps, and what another guest with this VMID would not have."""
    if uuid := get_text(get_table(guest.values, "smbios1"), "uuid"):
        return [uuid]
    return sorted(parse_options(guest.values).list_mac_addresses().values())


class Origins:
    def __init__(self, kind: GuestKind, api: Api) -> None:
        self._kind = kind
        self._images = ImageVersions(api)
        self.records = Records(api, "guests")

    def record(self, item: Wanted, guest: Present | None) -> None:
        """C(guest): the new guest, if it has been read."""
        if not self.records.available:
            return
        wanted = parse_options(item.values)
        build = Build(int(time.time()), parse_request(wanted.rebuild), wanted.list_origins(), keys=_digest_keys(wanted))
        if guest:
            build.marks = list_marks(guest)
            build.disks = sorted(parse_options(guest.values).drives)
            for option, volume in build.sources.items():
                build.versions[option] = self._images.downloaded(volume, GuestState.from_row(guest.raw).node)
        build.write(self.records, item.key)

    def forget(self, vmid: str) -> None:
        if self.records.available:
            with contextlib.suppress(ProxmoxError):
                self.records.drop(vmid)

    def describe_outdated(self, items: Sequence[Wanted], present: Mapping[str, Present]) -> list[str]:
        """Return one sentence for each new source, with the guests that were not created from it."""
        copies = [item for item in items if item.key in present and parse_options(item.values).list_origins()]
        if not copies:
            return []
        recorded = self.records.names()
        titles: dict[str, list[str]] = {}
        for item in copies:
            if item.key not in recorded:
                continue
            for difference in self._describe_differences(parse_options(item.values), present[item.key]):
                titles.setdefault(difference, []).append(self._name_guest(present[item.key]))
        return [f"{some(titles[text])}: {text}. That takes a rebuild, see docs/rebuild.md" for text in titles]

    def _name_guest(self, guest: Present) -> str:
        options, noun = parse_options(guest.values), self._kind.noun
        if options.template:
            noun = "template"
        return f"{noun} {guest.key} {options.name}".strip()

    def find_build(self, guest: Present) -> Build | None:
        """Return None unless the record is that of this very guest."""
        build = Build.read(self.records, guest.key)
        if not build.time or (build.marks and set(build.marks).isdisjoint(list_marks(guest))):
            return None
        return build

    def _describe_differences(self, wanted: GuestOptions, guest: Present) -> Iterator[str]:
        build = self.find_build(guest)
        if build is None:
            return
        if guest.values.get("template") and _digest_keys(wanted) not in ("", build.keys):
            yield "created with other keys than those in ssh_keys (ssh_public_keys)"
        for option, source in wanted.list_origins().items():
            if option == "clone" and not source.isdecimal():
                # no template has this name any more, or several have
                continue
            is_added_later = option.startswith("disks.") and option.split(".")[1] not in build.disks
            if is_added_later and option not in build.sources:
                continue
            old = build.sources.get(option) or listed(build.sources.values()) or "empty disks"
            if old != source:
                yield f"created from {old}, but {_name_key(option)} is now {source}"
            elif guest.values.get("template") and build.versions.get(option):
                version = self._images.downloaded(source, GuestState.from_row(guest.raw).node)
                if version not in ("", build.versions[option]):
                    yield f"created from an earlier download of the {_name_key(option)} {source}"


def _name_key(option: str) -> str:
    """Return the key of C(pve_guests), with the option of the module if that has another name."""
    name = option.rpartition(".")[2]
    if name in ("clone", "source"):
        return name
    return f"image ({name})"


def _digest_keys(wanted: GuestOptions) -> str:
    """Proxmox only takes the SSH keys of a container with an archive."""
    if not (wanted.ssh_public_keys and wanted.ostemplate):
        return ""
    return digest_keys(wanted.ssh_public_keys)


def digest_keys(keys: Sequence[str]) -> str:
    return hashlib.sha256("\n".join(keys).encode()).hexdigest()[:16]
