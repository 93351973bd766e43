# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which device of an existing guest is meant by "its disk", "its CD drive" or "its network interface" (C(adapt))."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping

from ...core.findings import Invalid
from ...core.resource import Item
from .slots import Entry, given

# Buses from which every firmware and installer reads without a driver
_DRIVES = (*(f"ide{number}" for number in range(4)), *(f"sata{number}" for number in range(6)))


def media(drive: Entry) -> str:
    return str(drive.get("media") or "disk")


def free_drive(preferred: str, taken: Collection[str]) -> str:
    """Raises C(Invalid) if there is none."""
    for slot in (preferred, *_DRIVES):
        if slot not in taken:
            return slot
    raise Invalid("no IDE or SATA slot is free for another drive", path="disks")


def actual_slots(values: Item, present: Item) -> dict[str, str]:
    """The slots of the guest, by the given slots that C(adapt) names."""
    loose = values.get("adapt") or ()
    found = _drives(values.get("disks") or {}, loose, present)
    networks = values.get("networks") or {}
    for slot in (one for one in loose if one.startswith("net") and one not in present.get("networks", ())):
        first = next(iter(_in_order(set(present.get("networks", ())) - {*found.values()})), "")
        own = networks.get(first, {})
        # an interface that the item removes or connects by its slot is another one
        if first and own is not None and not {"bridge", "ip", "ip6"} & own.keys():
            found[slot] = first
            found[slot.replace("net", "ipconfig")] = found[slot].replace("net", "ipconfig")
    return found


def _drives(wanted: Mapping[str, Entry | None], loose: Collection[str], present: Item) -> dict[str, str]:
    now = present.get("disks") or {}
    drives = {slot: one for slot, one in given(wanted).items() if slot in loose}
    fixed = wanted.keys() - drives.keys()
    inserted = {one["file"]: slot for slot, one in now.items() if "file" in one and slot not in fixed}
    found = {slot: inserted[one["file"]] for slot, one in drives.items() if one.get("file") in inserted}
    for slot in [one for one in drives if one not in found]:
        taken = {*fixed, *found.values()}
        # the boot disk stays the boot disk when the item lists its slot, too
        others = taken - given(wanted).keys() | {*found.values()} if media(drives[slot]) == "disk" else taken
        order = (one for one in (slot, *present.get("boot", ()), *_in_order(now)) if one in now and one not in others)
        same = next((one for one in order if media(now[one]) == media(drives[slot])), None)
        found[slot] = same or free_drive(slot, {*taken, *now})
    return found


def _in_order(slots: Iterable[str]) -> list[str]:
    return sorted(slots, key=lambda slot: (int(re.sub(r"\D", "", slot)), slot))


def drop_unused_cloud_init(values: Item, present: Item) -> None:
    """Removes the cloud-init settings that C(adapt) names if the VM has no drive for them."""
    drives = [*given(present.get("disks")).values(), *given(values.get("disks")).values()]
    if any(media(one) == "cloudinit" for one in drives):
        return
    for name in {"ipconfig", "sshkeys"}.intersection(values.get("adapt") or ()):
        values.pop(name, None)
