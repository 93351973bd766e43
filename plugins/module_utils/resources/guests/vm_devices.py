# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The devices of a VM, and their text in its configuration (PVE/QemuServer.pm, PVE/QemuServer/Drive.pm)."""

from __future__ import annotations

import re
from typing import Any

from ...core.kinds import (
    INT,
    NUMBER,
    STR,
    parse_property_string,
    properties,
    read_bool,
    split_list,
    within,
)
from ...core.parsers import read_mac
from ...core.resource import Item
from . import vm_fields
from .fields import ADDRESSING, Part
from .slots import GIB, Entry, number_of_bytes, origin, read_size

MODELS = (
    "e1000", "e1000-82540em", "e1000-82544gc", "e1000-82545em", "e1000e", "i82551", "i82557b", "i82559er", "ne2k_isa",
    "ne2k_pci", "pcnet", "rtl8139", "virtio", "vmxnet3",
)  # fmt: skip
_LIMITS = [
    f"{unit}{kind}{rest}"
    # Proxmox stores bps as mbps
    for unit, rests in (("mbps", ("", "_max")), ("iops", ("", "_max", "_max_length")), ("bps", ("_max_length",)))
    for kind in ("", "_rd", "_wr")
    for rest in rests
]


def _read_discard(value: Any) -> str:
    """YAML takes C(on) for true."""
    return "on" if value != "ignore" and read_bool(value) else "ignore"


def _read_pci_id(value: Any) -> str:
    """YAML takes C(0x10de) for a number."""
    return f"{value:#06x}" if isinstance(value, int) else str(STR.read(value))


DRIVE = properties(
    "disk",
    {
        **dict.fromkeys(("storage", "source", "file", "media", "import-from", "format"), STR.read),
        "size": read_size,
        "discard": _read_discard,
        **dict.fromkeys(
            ("iothread", "ssd", "backup", "replicate", "ro", "shared", "snapshot", "scsiblock", "detect_zeroes"),
            read_bool,
        ),
        **dict.fromkeys(("cache", "aio", "serial", "wwn", "rerror", "werror", "vendor", "product", "model"), STR.read),
        "queues": INT.read,
        **dict.fromkeys(_LIMITS, NUMBER.read),
    },
)
EFI = properties(
    "EFI disk",
    {
        "storage": STR.read,
        "size": read_size,
        "source": STR.read,
        "format": STR.read,
        "efitype": STR.read,
        "pre-enrolled-keys": read_bool,
        "ms-cert": STR.read,
    },
)
TPM = properties(
    "TPM state", {"storage": STR.read, "size": read_size, "source": STR.read, "format": STR.read, "version": STR.read}
)
# Not in Proxmox's text for a disk, but in front of it
_PLACE = ("storage", "size", "source", "file", "media", "import_from", "format")
NETWORK = properties(
    "network interface",
    {
        **dict.fromkeys(("model", "bridge"), STR.read),
        "macaddr": read_mac,
        "tag": within(1, 4094),
        "trunks": split_list,
        "mtu": within(1, 65520),
        "queues": within(0, 64),
        "rate": NUMBER.read,
        **dict.fromkeys(("firewall", "link_down"), read_bool),
    },
    short="model",
)
ADDRESS = properties("addresses", ADDRESSING)
PCI = properties(
    "PCI device",
    {
        **dict.fromkeys(("host", "mapping", "mdev", "romfile", "driver"), STR.read),
        **dict.fromkeys(("vendor-id", "device-id", "sub-vendor-id", "sub-device-id"), _read_pci_id),
        **dict.fromkeys(("pcie", "rombar", "x-vga", "legacy-igd"), read_bool),
    },
    short="host",
)
USB = properties("USB device", {"host": STR.read, "mapping": STR.read, "usb3": read_bool}, short="host")

PARTS = (
    Part("disks", r"(?:ide|sata|scsi|virtio)[0-9]+", DRIVE, volume=True),
    Part("efidisk", "efidisk0", EFI, volume=True, single=True),
    Part("tpmstate", "tpmstate0", TPM, volume=True, single=True),
    Part("networks", r"net[0-9]+", NETWORK),
    Part("ipconfig", r"ipconfig[0-9]+", ADDRESS),
    Part("pci", r"hostpci[0-9]+", PCI, short="host"),
    Part("usb", r"usb[0-9]+", USB, short="host"),
    *vm_fields.PARTS,
)
# drive_is_cloudinit in PVE/QemuServer/Drive.pm
_CLOUD_INIT = re.compile(r"[:/](vm-\d+-)?cloudinit(\.(raw|qcow2?|vmdk))?$")


def described(part: Part, text: str) -> Item:
    if part.option == "networks":
        given = parse_property_string(text, "model")
        model = next((name for name in MODELS if name in given), None)
        return {"model": model, "macaddr": given.pop(model), **given} if model else given
    if not part.volume:
        return parse_property_string(text, part.short)
    values: Item = parse_property_string(text, "file")
    volume = str(values.pop("file", "") or values.pop("volume", ""))
    storage = volume.partition(":")[0]
    if values.get("media") == "cdrom":
        values.pop("size", None)
        return values | (
            {"media": "cloudinit", "storage": storage}
            if _CLOUD_INIT.search(volume)
            else {"media": "cdrom", "file": volume or "none"}
        )
    return {**values, **origin(volume)}


def written(part: Part, entry: Entry, volume: str = "") -> str:
    if not part.volume:
        return str(part.entry.write(entry))
    rest = str(part.entry.write({key: value for key, value in entry.items() if key not in _PLACE}))
    if entry.get("media") in ("cloudinit", "cdrom"):
        drive = f"{volume or entry.get('file', 'none')},media=cdrom"
        if entry["media"] == "cloudinit" and not volume:
            drive = f"{entry['storage']}:cloudinit"
        return ",".join(filter(None, [drive, entry.get("format") and f"format={entry['format']}", rest]))
    size = number_of_bytes(entry["size"]) / GIB if entry.get("size") and part.option == "disks" else 1
    new = f"{entry.get('storage')}:{0 if entry.get('import_from') else size:.17g}"
    once = [f"{key.replace('_', '-')}={entry[key]}" for key in ("import_from", "format", "media") if key in entry]
    size_now = f"size={entry['size']}" if volume and entry.get("size") else ""
    return ",".join(filter(None, [volume or entry.get("source") or new, *once, rest, size_now]))
