# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The disks, mount points and drives of an entry of C(pve_guests)."""

from __future__ import annotations

import re
from collections.abc import Mapping

from ...module_utils.core.findings import Invalid
from ...module_utils.guests.options.cloud_init import choose_drive_slot
from ...module_utils.guests.options.slot_choice import find_free_drive
from ..inventory.presets import PRESETS
from .guest import Guest
from .site import Site
from .values import Options, Origin, Value

# Windows lacks VirtIO drivers. Its setup finds them on a second drive.
DRIVERS = {"windows-11": "virtio-win"}
_FIRST = "scsi0"


def add_to_container(item: Options, guest: Guest, site: Site) -> None:
    """Raises C(Invalid)."""
    item.put("rootfs", _rootfs(guest))
    if "mounts" in guest.values:
        mounts = guest.values["mounts"].parts()
        item.put("mounts", Options({slot: _volume(guest, mount, {}) for slot, mount in mounts.items()}))
    own_archive = guest.get("ostemplate") and guest.in_entry("ostemplate") and not guest.in_entry("image")
    if guest.from_image and not own_archive:
        item.put("ostemplate", _image(guest.values["image"], "vztmpl", site))


def add_to_vm(item: Options, guest: Guest, site: Site) -> None:
    """Raises C(Invalid)."""
    disks = _disks(guest, site)
    item.put("disks", disks)
    if guest.preset == "linux" and guest.from_image and not lists_cloud_init(guest):
        drive = {"storage": guest.get("storage"), "media": "cloudinit"}
        disks.put(choose_drive_slot(guest.data, disks.members), Value(drive, keys=("storage",)))
    if guest.get("iso") is not None:
        iso = guest.values["iso"]
        _insert(disks, _slot_to_boot_from(guest, disks), _image(iso, "iso", site))
        if guest.preset in DRIVERS:
            _insert(disks, "ide1", _image(iso.becomes(DRIVERS[guest.preset]), "iso", site))
    for name in ("efidisk", "tpmstate"):
        if name in guest.values:
            item.put(name, _firmware_volume(guest, name))


def lists_cloud_init(guest: Guest) -> bool:
    """Return whether the inventory names a cloud-init drive for a VM."""
    disks = guest.get("disks") or {}
    return any(isinstance(disk, Mapping) and disk.get("media") == "cloudinit" for disk in disks.values())


def _storage(guest: Guest) -> dict[str, Value]:
    return {"storage": guest.values["storage"].at_creation()}


def _image(name: Value, content: str, site: Site) -> Value:
    try:
        return name.becomes(site.image(str(name.data), content))
    except Invalid as error:
        raise error.inside(name.keys[0]) from None


def _rootfs(guest: Guest) -> Value | Options:
    own = guest.values.get("rootfs", Value({}))
    if not isinstance(own.data, Mapping) or {"volume", "source"} & own.data.keys():
        return own
    below = {} if guest.copied else _storage(guest)
    if "disk" in guest.values:
        below["size"] = guest.values["disk"]
    return Options.of(below, own.parts())


def _volume(guest: Guest, own: Value, below: Mapping[str, Value]) -> Value | Options:
    """Return a disk or mount point on the storage of the guest. A size alone is enough. C(below): defaults for its keys."""
    if own.data is None:
        return own
    if isinstance(own.data, str) and re.search("[/:=]", own.data):
        # in Proxmox's own notation
        return own
    if not isinstance(own.data, Mapping):
        own = own.becomes({"size": own.data})
    if "source" in own.data or str(own.data.get("volume")).startswith("/"):
        return own
    if "media" not in own.data or (own.data["media"] == "disk" and not guest.copied):
        return Options.of(_storage(guest), below, own.parts())
    # the source of a copy may have this drive already, on a cluster without the built-in storage
    knows_storage = guest.in_inventory("storage") or not guest.copied
    if own.data["media"] in ("cloudinit", "disk") and knows_storage:
        return Options.of(_storage(guest), own.parts())
    return own


def _disks(guest: Guest, site: Site) -> Options:
    listed = guest.values.get("disks", Value({})).parts()
    size = guest.values.get("disk")
    first = _disk_defaults(_FIRST)
    if guest.from_image:
        first["import_from"] = _image(guest.values["image"], "import", site).at_creation()
    if size:
        # a default does not grow an existing disk that the inventory describes by its slot
        first["size"] = size.at_creation() if _FIRST in listed and size.origin is Origin.SITE else size

    disks = Options()
    for slot, own in listed.items():
        disks.put(slot, _volume(guest, own, first if slot == _FIRST else _disk_defaults(slot)))
    if _FIRST in listed or (guest.copied and not size):
        return disks
    if size and size.initial:
        disks.put(_FIRST, Options({"size": size}, initial=True))
    else:
        disks.put(_FIRST, Options({**_storage(guest), **first}, initial=not size))
    if size:
        disks.adaptable.add(_FIRST)
    return disks


def _disk_defaults(slot: str) -> dict[str, Value]:
    found = {"discard": Value("on")}
    # Proxmox rejects it on the other buses (PVE/QemuServer/Drive.pm)
    if str(slot).startswith(("scsi", "virtio")):
        found["iothread"] = Value(True)
    return found


def _slot_to_boot_from(guest: Guest, disks: Options) -> str:
    """Return the slot for the installer's CD: one that the boot order names and nothing else uses."""
    free = [slot for slot in re.findall(r"\b(?:ide|sata)\d\b", str(guest.get("boot"))) if slot not in disks.members]
    if guest.copied or "ide0" in free or not free:
        return "ide0"
    return str(free[0])


def _insert(disks: Options, preferred: str, iso: Value) -> None:
    slot = find_free_drive(preferred, disks.members)
    disks.put(slot, iso.becomes({"media": "cdrom", "file": iso.data}))
    disks.adaptable.add(slot)


def _firmware_volume(guest: Guest, name: str) -> Options:
    """The format of an existing volume does not change with a preset."""
    of_preset = Value(PRESETS["vm"][guest.preset].get(name, {}))
    own = guest.values[name].parts() if guest.in_inventory(name) else {}
    return Options.of(_storage(guest), of_preset.parts(), own)
