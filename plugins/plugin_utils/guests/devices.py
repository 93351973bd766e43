# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The disks and network interfaces of an entry of C(pve_guests), and which of their settings nobody has asked for."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.core.findings import Invalid
from ...module_utils.core.kinds import parse_property_string
from ...module_utils.resources.guests.cloud_init import drive_slot
from ...module_utils.resources.guests.hardware import free_drive
from .connection import Connection
from .keys import NETWORK
from .settings import Settings
from .site import Site

Item = dict[str, Any]
# Windows lacks VirtIO drivers. Its setup finds them on a second drive.
DRIVERS = {"windows-11": "virtio-win"}


@dataclass
class Devices:
    """Builds C(item), with the module options C(create_only) and C(adapt)."""

    settings: Settings
    site: Site
    item: Item = field(default_factory=dict)
    create_only: set[str] = field(default_factory=set)
    adapt: set[str] = field(default_factory=set)

    @property
    def values(self) -> Mapping[str, Any]:
        return self.settings.values

    @property
    def _copied(self) -> bool:
        return "clone" in self.values or "source" in self.values

    @property
    def _from_image(self) -> bool:
        return self.values.get("image") is not None and not self._copied

    @property
    def _storage(self) -> Item:
        return {"storage": self.values["storage"]}

    @property
    def _size(self) -> Item:
        return {"size": self.values["disk"]} if "disk" in self.values else {}

    def container(self, connection: Connection) -> None:
        values = self.values
        rootfs = values.get("rootfs", {})
        if isinstance(rootfs, Mapping) and not {"volume", "source"} & rootfs.keys():
            rootfs = self._device("rootfs", {} if self._copied else self._storage, {**self._size, **rootfs})
        self.item["rootfs"] = rootfs
        self._interface({"name": "eth0"}, {**connection.interface, **connection.addressing})
        if "mounts" in values:
            self.item["mounts"] = {slot: self._volume(f"mounts.{slot}", one) for slot, one in values["mounts"].items()}
        if self._from_image:
            self.item["ostemplate"] = self._image(values["image"], "image", "vztmpl")
        if values.get("ssh_keys"):
            self.item["ssh_public_keys"] = values.get("ssh_public_keys", values["ssh_keys"])

    def vm(self, connection: Connection) -> None:
        values = self.values
        self._disks()
        self._interface({}, dict(connection.interface))
        if "source" in values:
            self.item["source"] = {"volume": values["source"], **self._storage, "bridge": values["bridge"]}
        if self.settings.preset == "linux":
            self._cloud_init(dict(connection.addressing))
        if values.get("iso") is not None:
            self._insert("ide0", values["iso"])
            if self.settings.preset in DRIVERS:
                self._insert("ide1", DRIVERS[self.settings.preset])
        for name in (one for one in ("efidisk", "tpmstate") if one in values):
            # the format of an existing volume does not change with a preset
            stated = values[name] if name in self.settings.stated else {}
            self.item[name] = self._device(name, {**self._storage, **values[name]}, stated)

    def use_firewall(self) -> None:
        """On the interfaces that the entry describes, unless they say otherwise. Proxmox filters no others."""
        table = self.item["networks"]
        if not table or not isinstance(table, Mapping):
            return
        table = {
            slot: parse_property_string(one, "model") if isinstance(one, str) else one for slot, one in table.items()
        }
        self.item["networks"] = {
            slot: {"firewall": True, **one} if isinstance(one, Mapping) else one for slot, one in table.items()
        }

    def _image(self, name: object, key: str, content: str) -> str:
        """The volume that a key of the entry names."""
        try:
            return self.site.image(str(name), content)
        except Invalid as error:
            raise error.inside(key) from None

    def _device(self, place: str, implied: Item, stated: Mapping[str, Any]) -> Item:
        self.create_only |= {f"{place}.{key}" for key in implied if key not in stated}
        return {**implied, **stated}

    def _volume(self, place: str, value: object, **implied: object) -> Mapping[str, Any] | None:
        """A disk or mount point on the storage of the guest. A size alone is enough."""
        stated = value if isinstance(value, Mapping) or value is None else {"size": value}
        if stated is None or {"media", "source"} & stated.keys():
            return stated
        return self._device(place, {**self._storage, **implied}, stated)

    def _disks(self) -> None:
        listed = dict(self.values.get("disks", {}))
        first = listed.get("scsi0")
        if "scsi0" not in listed and self._size:
            listed["scsi0"] = self._size
            self.adapt.add("scsi0")
        elif "scsi0" not in listed and not self._copied:
            listed["scsi0"] = {}
            self.create_only.add("disks.scsi0")
        elif isinstance(first, Mapping) and "disk" in self.settings.written and not {"media", "source"} & first.keys():
            listed["scsi0"] = {**self._size, **first}
        disks = self.item["disks"] = {}
        for slot, one in listed.items():
            implied: Item = {"discard": "on"}
            # Proxmox rejects it on the other buses (PVE/QemuServer/Drive.pm)
            if str(slot).startswith(("scsi", "virtio")):
                implied["iothread"] = True
            if slot == "scsi0" and self._from_image:
                implied["import_from"] = self._image(self.values["image"], "image", "import")
            disks[slot] = self._volume(f"disks.{slot}", one, **implied)

    def _insert(self, preferred: str, iso: str) -> None:
        slot = free_drive(preferred, self.item["disks"])
        self.item["disks"][slot] = {"media": "cdrom", "file": self._image(iso, "iso", "iso")}
        self.adapt.add(slot)

    def _cloud_init(self, addressing: Item) -> None:
        disks = self.item["disks"]
        if self._from_image and not any(one and one.get("media") == "cloudinit" for one in disks.values()):
            slot = drive_slot(self.values, disks)
            disks[slot] = {**self._storage, "media": "cloudinit"}
            self.create_only.add(f"disks.{slot}")
        # any other VM may have cloud-init, which only the module can see
        expected = self._from_image or "clone" in self.values
        if self._from_image or (
            addressing and (expected or "address" in self.settings.written or "address6" in self.settings.written)
        ):
            self._first("ipconfig", "ipconfig0", {}, addressing, fallback={"ip": "dhcp"})
            self.adapt |= set() if expected or "ipconfig" in self.values else {"ipconfig"}
        if self.values.get("ssh_keys") and (expected or "ssh_keys" in self.settings.written):
            self.item["sshkeys"] = self.values.get("sshkeys", self.values["ssh_keys"])
            self.adapt |= set() if expected else {"sshkeys"}

    def _interface(self, implied: Item, given: Item) -> None:
        stated = {key: value for key, value in given.items() if key != "bridge" or key in self.settings.stated}
        self._first("networks", "net0", {**implied, "bridge": given["bridge"]}, stated, fallback={})
        table = self.values.get("networks", {})
        if not isinstance(table, Mapping):
            return
        if "net0" in table:
            own = table["net0"]
            loose = (
                isinstance(own, Mapping)
                and "address" in self.settings.written
                and not {"bridge", "ip", "ip6"} & own.keys()
            )
        else:
            loose = self._copied or not NETWORK.isdisjoint(self.settings.stated)
        if loose:
            self.adapt.add("net0")

    def _first(self, option: str, slot: str, implied: Item, stated: Item, fallback: Item) -> None:
        """Adds the first slot to the table that the entry may have. C(fallback): for a new guest that states nothing."""
        place, table = f"{option}.{slot}", self.values.get(option, {})
        if option in self.values and not (table and isinstance(table, Mapping)):
            self.item[option] = table
            return
        own = table.get(slot, {})
        own = parse_property_string(own, "model") if isinstance(own, str) else own
        if not isinstance(own, Mapping):
            self.item[option] = table
            return
        short = NETWORK.intersection(self.settings.written)
        if not short and {"bridge", "ip", "ip6"} & own.keys():
            # it is complete, and may be in another network than the default one
            stated = {}
        if option in self.settings.written:
            # its own bridge may carry the VLAN already, and its own address may have another gateway
            apart = {key for key, owner in (("tag", "bridge"), ("gw", "ip"), ("gw6", "ip6")) if owner in own}
            stated = {key: value for key, value in stated.items() if key not in apart}
        stated = {**own, **stated} if short and option not in self.settings.written else {**stated, **own}
        if not stated and slot not in table:
            self.create_only.add(place)
        self.item[option] = {**table, slot: self._device(place, implied, stated or fallback)}


def read_devices(settings: Settings, connection: Connection, site: Site) -> Devices:
    """Raises C(Invalid)."""
    devices = Devices(settings, site)
    if settings.kind == "container":
        devices.container(connection)
    else:
        devices.vm(connection)
    return devices
