# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes one key of a device without losing the others, and drops the keys of a device that another one replaces."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Sequence

from ...core.changes import Change, Present
from ...core.findings import Finding, Invalid
from ...core.kinds import Kind, option_name
from ...core.resource import Item
from ..volume_ids import VolumeId
from .fields import Part
from .hardware import media
from .slots import Entry


def understood(kind: Kind, entry: Entry) -> tuple[Entry, list[str]]:
    """The keys that this kind can read, and the others as C(key=value)."""
    known, rest = {}, []
    for key, value in entry.items():
        try:
            kind.read({key: value})
            known[key] = value
        except Invalid:
            rest.append(f"{key}={value}")
    return known, rest


def with_unknown(text: str, unknown: Iterable[str]) -> str:
    """Appends the keys that C(text) does not set."""
    stated = {_key(one) for one in text.split(",")}
    return ",".join([text, *(one for one in unknown if _key(one) not in stated)])


def _key(pair: str) -> str:
    """The limits of a disk have older names (PVE/QemuServer/Drive.pm)."""
    key = option_name(pair.partition("=")[0])
    return f"m{key}" if key in ("bps", "bps_rd", "bps_wr") else key.replace("_max_length", "_length")


def _sort(entry: Entry) -> str:
    return "source" if "source" in entry and media(entry) == "disk" else media(entry)


def replaces(part: Part, entry: Entry, old: Entry) -> bool:
    """Whether the given keys describe another sort of drive or mount point than the slot has."""
    stated = {key: value for key, value in entry.items() if value is not None}
    telling = {
        "disk": {"source"},
        "source": {"storage"},
        "cdrom": {"source", "storage", "size", "import_from"},
        "cloudinit": {"source", "size", "import_from"},
    }.get(_sort(old), set())
    if not part.volume:
        return False
    if stated.get("media", media(old)) != media(old):
        return True
    return media(stated) == "disk" and bool(telling & stated.keys())


def inherited(part: Part, slot: str, entry: Entry | None, old: Entry) -> Entry:
    """The keys of a device that still apply with the given ones. Raises C(Invalid) rather than detach a volume."""
    if not entry:
        return old
    dropped: Collection[str] = ()
    if replaces(part, entry, old):
        if _sort(old) == "disk" or media(old) == "disk" != media(entry):
            whom = "container" if part.option in ("mounts", "rootfs") else "VM"
            raise Invalid(
                f"the {whom} has a disk in this slot", "Choose a free slot, or remove the disk first", part.place(slot)
            )
        dropped = old.keys() - {"mp"}
    elif entry.get("host") or entry.get("mapping"):
        dropped = ("host", "mapping")
    return {key: value for key, value in old.items() if key not in dropped}


def unreadable(change: Change, parts: Sequence[Part]) -> Iterable[Finding]:
    """A slot that cannot be read is not free."""
    omitted = change.present.raw["omitted"] if change.present else {}
    for part in parts:
        for slot in (one for one in part.by_slot(change.to_set.get(part.option)) if one in omitted):
            yield change.finding(
                part.place(slot), f"cannot be read: {omitted[slot]}", "Correct the guest's configuration file"
            )


def differences(
    change: Change, parts: Sequence[Part], written: Callable[[Part, Entry, str], str]
) -> tuple[dict[str, str], list[str], dict[str, str]]:
    """(texts of slots to write, slots to take away, new sizes of volumes)."""
    texts, gone, grown = {}, [], {}
    values, raw = (change.present.values, change.present.raw) if change.present else ({}, {})
    for part in (one for one in parts if one.option in (*change.to_set, *change.to_unset)):
        now, goal = part.by_slot(values.get(part.option)), part.by_slot(change.to_set.get(part.option))
        gone += [slot for slot in now if slot not in goal]
        for slot, entry in goal.items():
            old, kept = now.get(slot) or {}, raw["unknown"].get(slot, [])
            if old and replaces(part, entry, old):
                old, kept = {}, []
            if "storage" in old and entry.get("size") != old.get("size"):
                grown[slot] = entry["size"]
                old = {**old, "size": entry["size"]}
            if entry == old:
                continue
            if (
                part.volume
                and old
                and slot not in grown
                and all(entry.get(key) == old.get(key) for key in ("source", "file"))
            ):
                # the size as Proxmox has noted it, to the byte
                kept = [*re.findall(r"(?:^|,)(size=[^,]+)", raw["texts"][slot]), *kept]
                entry = {key: value for key, value in entry.items() if key != "size"}
            volume = volume_of(raw["texts"][slot]) if "storage" in old else ""
            texts[slot] = with_unknown(written(part, entry, volume), kept)
    return texts, gone, grown


def volume_of(text: str) -> str:
    named = re.search(r"(?:^|,)(?:volume|file)=([^,]+)", text)
    return named[1] if named else next(one for one in text.split(",") if one and "=" not in one)


def with_formats(guest: Present, parts: Sequence[Part]) -> Item:
    """Return the options of a guest, after adding the formats that the names of its volumes tell."""
    for part in parts:
        for slot, entry in part.by_slot(guest.values.get(part.option)).items():
            if part.volume and "storage" in entry:
                volume = VolumeId.in_setting(guest.raw["texts"][slot])
                entry.setdefault("format", volume.format if volume else "raw")
    return guest.values
