# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The devices of a VM, and their text in its configuration (PVE/QemuServer.pm, PVE/QemuServer/Drive.pm)."""

from __future__ import annotations

from collections.abc import Mapping

from ...core.parsers import read_mac
from ...definitions.kinds import INT, NUMBER, STR, parse_property_string, properties, read_bool, split_list, within
from ...guest_config import devices
from ...guest_config.devices import Disk
from ..fields import ADDRESSING, Part
from ..slots import GIB, number_of_bytes, origin, read_size
from . import vm_fields

MODELS = (
    "e1000", "e1000-82540em", "e1000-82544gc", "e1000-82545em", "e1000e", "i82551", "i82557b", "i82559er", "ne2k_isa",
    "ne2k_pci", "pcnet", "rtl8139", "virtio", "vmxnet3",
)  # fmt: skip


def _list_limits() -> list[str]:
    """Proxmox stores bps as mbps."""
    limits = []
    for direction in ("", "_rd", "_wr"):
        limits += [f"mbps{direction}", f"mbps{direction}_max"]
    for direction in ("", "_rd", "_wr"):
        limits += [f"iops{direction}", f"iops{direction}_max", f"iops{direction}_max_length"]
    return [*limits, "bps_max_length", "bps_rd_max_length", "bps_wr_max_length"]


def _read_discard(value: object) -> str:
    """YAML takes C(on) for true."""
    if value != "ignore" and read_bool(value):
        return "on"
    return "ignore"


def _read_pci_id(value: object) -> str:
    """YAML takes C(0x10de) for a number."""
    if isinstance(value, int):
        return f"{value:#06x}"
    return str(STR.read(value))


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
        **dict.fromkeys(_list_limits(), NUMBER.read),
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
        **dict.fromkeys(("firewall", "link_down", "host-tunnel"), read_bool),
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
    Part("disks", devices.DRIVE_SLOT, DRIVE, volume=True),
    Part("efidisk", "efidisk0", EFI, volume=True, single=True),
    Part("tpmstate", "tpmstate0", TPM, volume=True, single=True),
    Part("networks", devices.NIC_SLOT, NETWORK),
    Part("ipconfig", devices.IPCONFIG_SLOT, ADDRESS),
    Part("pci", devices.PCI_SLOT, PCI, short="host"),
    Part("usb", devices.USB_SLOT, USB, short="host"),
    *vm_fields.PARTS,
)


def parse_nic(text: str) -> dict[str, str]:
    """The text has the MAC address after the name of the model."""
    keys = parse_property_string(text, "model")
    for model in MODELS:
        if model in keys:
            return {"model": model, "macaddr": keys.pop(model), **keys}
    return keys


def parse_drive(text: str) -> dict[str, str]:
    keys = parse_property_string(text, "file")
    location = keys.pop("file", "") or keys.pop("volume", "")
    if keys.get("media") != "cdrom":
        return {**keys, **origin(location)}
    keys.pop("size", None)
    if devices.CLOUD_INIT_VOLUME.search(location):
        return {**keys, "media": "cloudinit", "storage": location.partition(":")[0]}
    return {**keys, "file": location or "none"}


def format_drive(part: Part, keys: Mapping[str, object], volume: str) -> str:
    """C(volume): the one that the drive has already."""
    disk = Disk.from_keys("", keys)
    pairs = [_format_location(part, disk, volume)]
    if disk.holds_data and disk.import_from:
        pairs.append(f"import-from={disk.import_from}")
    if disk.format:
        pairs.append(f"format={disk.format}")
    if disk.holds_data and disk.media:
        pairs.append(f"media={disk.media}")
    pairs.append(str(part.entry.write({key: keys[key] for key in keys if key not in _PLACE})))
    if disk.holds_data and volume and disk.size:
        pairs.append(f"size={disk.size}")
    return ",".join(filter(None, pairs))


def _format_location(part: Part, disk: Disk, volume: str) -> str:
    if disk.is_cloud_init and not volume:
        return f"{disk.storage}:cloudinit"
    if not disk.holds_data:
        return f"{volume or disk.file or 'none'},media=cdrom"
    if volume or disk.source:
        return volume or disk.source
    gibibytes = 1.0
    if disk.import_from:
        gibibytes = 0
    elif disk.size and not part.single:
        gibibytes = number_of_bytes(disk.size) / GIB
    return f"{disk.storage}:{gibibytes:.17g}"
