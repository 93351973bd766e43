# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The devices of a guest, and the slots that they are in (PVE/QemuServer/Drive.pm, PVE/LXC/Config.pm).

A device is the same whether it comes from a configuration or from the options of a module. C(keys) has all that was given.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from .values import get_switch, get_text, split_keys

DISK_BUSES = ("ide", "sata", "scsi", "virtio")

DRIVE_SLOT = f"(?:{'|'.join(DISK_BUSES)})[0-9]+"
MOUNT_SLOT = "mp[0-9]+"
DISK_SLOT = f"{DRIVE_SLOT}|efidisk0|tpmstate0|rootfs|{MOUNT_SLOT}"
UNUSED_SLOT = "unused[0-9]+"
NIC_SLOT = "net[0-9]+"
IPCONFIG_SLOT = "ipconfig[0-9]+"
PCI_SLOT = "hostpci[0-9]+"
USB_SLOT = "usb[0-9]+"
SHARE_SLOT = "virtiofs[0-9]+"
DEVICE_SLOT = "dev[0-9]+"
# The option, the key that Proxmox leaves out, and the type of hardware mapping
PASSTHROUGH_SLOTS = {
    PCI_SLOT: ("pci", "host", "pci"),
    USB_SLOT: ("usb", "host", "usb"),
    SHARE_SLOT: ("virtiofs", "dirid", "dir"),
    DEVICE_SLOT: ("devices", "path", ""),
}
SINGLE_DISKS = {"efidisk0": "efidisk", "tpmstate0": "tpmstate", "rootfs": "rootfs"}
# drive_is_cloudinit in PVE/QemuServer/Drive.pm
CLOUD_INIT_VOLUME = re.compile(r"[:/](vm-\d+-)?cloudinit(\.(raw|qcow2?|vmdk))?$")
_MAC_ADDRESS = re.compile(r"(?i)(?:[0-9a-f]{2}:){5}[0-9a-f]{2}")


def find_storage(location: str) -> str:
    """Return the storage of a volume ID, or an empty text for a path."""
    if re.match(r"[^/:]+:", location):
        return location.partition(":")[0]
    return ""


@dataclass(frozen=True)
class Disk:
    """A disk, a drive or a mount point. Its data is in one of three places.

    C(storage): it has a volume there, whose ID is C(volume) if it comes from a configuration.
    C(source): a path of the node, or a volume that exists already. C(file): the image in a CD drive.
    """

    slot: str
    storage: str = ""
    volume: str = ""
    source: str = ""
    file: str = ""
    media: str = ""
    size: str = ""
    format: str = ""
    import_from: str = ""
    mount_path: str = ""
    backup: bool | None = None
    replicate: bool = True
    shared: bool = False
    efi_type: str = "2m"
    pre_enrolled_keys: bool = False
    tpm_version: str = "v1.2"
    keys: Mapping[str, object] = field(default_factory=dict)

    @classmethod
    def from_keys(cls, slot: str, keys: Mapping[str, object]) -> Disk:
        return cls(
            slot,
            storage=get_text(keys, "storage"),
            volume=get_text(keys, "volume"),
            source=get_text(keys, "source"),
            file=get_text(keys, "file"),
            media=get_text(keys, "media"),
            size=get_text(keys, "size"),
            format=get_text(keys, "format"),
            import_from=get_text(keys, "import_from"),
            mount_path=get_text(keys, "mp"),
            backup=get_switch(keys, "backup"),
            replicate=get_switch(keys, "replicate") is not False,
            shared=bool(get_switch(keys, "shared")),
            efi_type=get_text(keys, "efitype") or cls.efi_type,
            pre_enrolled_keys=bool(get_switch(keys, "pre_enrolled_keys")),
            tpm_version=get_text(keys, "version") or cls.tpm_version,
            keys=keys,
        )

    @classmethod
    def from_text(cls, slot: str, text: str) -> Disk:
        keys = split_keys(text, "file")
        location = keys.pop("file", "") or keys.pop("volume", "")
        if keys.get("media") == "cdrom" and CLOUD_INIT_VOLUME.search(location):
            keys["media"] = "cloudinit"
        if keys.get("media") == "cdrom":
            keys["file"] = location
        elif find_storage(location):
            keys.update(storage=find_storage(location), volume=location)
        else:
            keys["source"] = location
        return cls.from_keys(slot, keys)

    @property
    def option(self) -> str:
        """The path of its option, such as C(disks.scsi0)."""
        if self.slot in SINGLE_DISKS:
            return SINGLE_DISKS[self.slot]
        if re.fullmatch(MOUNT_SLOT, self.slot):
            return f"mounts.{self.slot}"
        return f"disks.{self.slot}"

    @property
    def location(self) -> str:
        return self.volume or self.source or self.file

    @property
    def needed_storage(self) -> str:
        """Unlike C(storage), this is also that of an image or of another guest's volume."""
        return self.storage or find_storage(self.location)

    @property
    def holds_data(self) -> bool:
        return self.media in ("", "disk")

    @property
    def is_cd_drive(self) -> bool:
        return self.media == "cdrom"

    @property
    def is_cloud_init(self) -> bool:
        return self.media == "cloudinit"

    @property
    def is_on_bus(self) -> bool:
        return bool(re.fullmatch(DRIVE_SLOT, self.slot))

    @property
    def is_firmware_state(self) -> bool:
        return self.slot in ("efidisk0", "tpmstate0")

    @property
    def is_path(self) -> bool:
        return self.source.startswith("/")

    @property
    def has_disc(self) -> bool:
        return self.file not in ("", "none")

    def differs_beyond_storage_and_size(self, old: Disk) -> bool:
        keys = {*self.keys, *old.keys} - {"storage", "size"}
        return any(self.keys.get(key) != old.keys.get(key) for key in keys)

    def replaces(self, old: Disk) -> bool:
        """Return whether these keys describe another sort of drive or mount point than the slot has."""
        if self.media and self.media != (old.media or "disk"):
            return True
        if not self.holds_data:
            return False
        if old.holds_data and old.source:
            return bool(self.storage)
        if old.holds_data:
            return bool(self.source)
        if old.is_cd_drive and self.storage:
            return True
        return bool(self.source or self.size or self.import_from)


@dataclass(frozen=True)
class Nic:
    """A network interface, or the addresses that cloud-init gives to that of a VM."""

    slot: str
    bridge: str = ""
    tag: str = ""
    mac_address: str = ""
    model: str = ""
    name: str = ""
    firewall: bool | None = None
    ip: str = ""
    ip6: str = ""
    keys: Mapping[str, object] = field(default_factory=dict)

    @classmethod
    def from_keys(cls, slot: str, keys: Mapping[str, object]) -> Nic:
        return cls(
            slot,
            bridge=get_text(keys, "bridge"),
            tag=get_text(keys, "tag"),
            mac_address=get_text(keys, "macaddr") or get_text(keys, "hwaddr"),
            model=get_text(keys, "model"),
            name=get_text(keys, "name"),
            firewall=get_switch(keys, "firewall"),
            ip=get_text(keys, "ip"),
            ip6=get_text(keys, "ip6"),
            keys=keys,
        )

    @classmethod
    def from_text(cls, slot: str, text: str) -> Nic:
        """A VM has its MAC address after the name of its model."""
        keys = split_keys(text, "model")
        for key, value in list(keys.items()):
            if key not in ("macaddr", "hwaddr") and _MAC_ADDRESS.fullmatch(value):
                keys.update(model=key, macaddr=keys.pop(key))
        return cls.from_keys(slot, keys)

    @property
    def uses_vlans(self) -> bool:
        return bool(self.tag or self.keys.get("trunks"))

    def has_same_link(self, other: Nic) -> bool:
        """Only the rate changes without a disconnection."""
        return {**self.keys, "rate": None} == {**other.keys, "rate": None}


def has_pci_address(existing: Iterable[str], address: str) -> bool:
    """The domain 0000 and the function may be left out (lspci in PVE/SysFSTools.pm)."""
    return any(known.startswith((address, f"0000:{address}")) for known in existing)


@dataclass(frozen=True)
class Passthrough:
    """A device or directory of the node. C(option) has it in an item. C(mapping_type): V(pci), V(usb) or V(dir)."""

    slot: str
    option: str
    mapping_type: str = ""
    mapping: str = ""
    host: str = ""
    path: str = ""
    keys: Mapping[str, object] = field(default_factory=dict)

    @classmethod
    def from_keys(cls, slot: str, pattern: str, keys: Mapping[str, object]) -> Passthrough:
        option, _short, mapping_type = PASSTHROUGH_SLOTS[pattern]
        mapping = get_text(keys, "mapping") or get_text(keys, "dirid")
        return cls(slot, option, mapping_type, mapping, get_text(keys, "host"), get_text(keys, "path"), keys)

    @property
    def pci_addresses(self) -> list[str]:
        """Those that it names without a mapping. One without a function stands for all functions of its card."""
        return list(filter(None, self.host.split(";"))) if self.option == "pci" else []

    @property
    def has_bus_address(self) -> bool:
        """Whether it names hardware that only its node is known to have."""
        return self.host not in ("", "spice")
