# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The devices of a container, and their text in its configuration (PVE/LXC/Config.pm)."""

from __future__ import annotations

import re
from collections.abc import Mapping

from ...core.findings import Invalid, expected
from ...core.parsers import read_mac
from ...definitions.kinds import INT, NUMBER, STR, parse_property_string, properties, read_bool, split_list, within
from ...guest_config import devices
from ...guest_config.devices import Disk
from ..fields import ADDRESSING, Part
from ..slots import GIB, number_of_bytes, origin, read_size

_OPTIONS = ("discard", "lazytime", "noatime", "nodev", "noexec", "nosuid")
_VLAN = within(1, 4094)


def _read_options(value: object) -> list[str] | None:
    found = sorted(set(split_list(value)))
    if strange := set(found) - set(_OPTIONS):
        raise expected(f"some of {', '.join(_OPTIONS)}", ", ".join(sorted(strange)))
    return found or None


def _settle_volume(values: dict[str, object]) -> dict[str, object]:
    """C(STORAGE:SIZE_IN_GIB) is Proxmox's own form of a new volume."""
    volume = str(values.pop("volume", ""))
    if not volume:
        return values
    if volume.startswith("/"):
        return {**values, "source": volume}
    new = re.fullmatch(r"([^:]+):(\d+(?:\.\d+)?)", volume)
    if new is None:
        raise Invalid("existing volumes cannot be attached", "Set storage and size for a new one", "volume")
    return {**values, "storage": new[1], "size": read_size(f"{new[2]}G")}


def _read_trunks(value: object) -> list[int] | None:
    return sorted(set(map(_VLAN, split_list(value)))) or None


def _drop_type(values: dict[str, object]) -> dict[str, object]:
    """There is only one."""
    values.pop("type", None)
    return values


_VOLUME = {
    **dict.fromkeys(("volume", "storage", "source", "mp", "idmap"), STR.read),
    "size": read_size,
    **dict.fromkeys(("acl", "quota", "replicate", "ro", "shared", "backup", "keepattrs"), read_bool),
    "mountoptions": _read_options,
}
MOUNT = properties("mount point", _VOLUME, settle=_settle_volume, short="volume")
# Not in Proxmox's text for a volume, but in front of it
_PLACE = ("storage", "size", "source")
NETWORK = properties(
    "network interface",
    {
        **dict.fromkeys(("name", "bridge"), STR.read),
        **ADDRESSING,
        "hwaddr": read_mac,
        "tag": _VLAN,
        "trunks": _read_trunks,
        "mtu": within(64, 65535),
        "rate": NUMBER.read,
        **dict.fromkeys(("firewall", "link_down", "host-managed"), read_bool),
        "type": STR.read,
    },
    settle=_drop_type,
)
DEVICE = properties(
    "device",
    {"path": STR.read, "mode": STR.read, "uid": INT.read, "gid": INT.read, "deny-write": read_bool},
    short="path",
)
FEATURES = properties(
    "features",
    {
        **dict.fromkeys(("nesting", "keyctl", "fuse", "mknod", "force_rw_sys"), read_bool),
        "mount": lambda value: split_list(value) or None,
    },
)
PARTS = (
    Part("rootfs", "rootfs", MOUNT, volume=True, single=True),
    Part("mounts", devices.MOUNT_SLOT, MOUNT, volume=True),
    Part("networks", devices.NIC_SLOT, NETWORK),
    Part("devices", devices.DEVICE_SLOT, DEVICE, short="path"),
)


def parse_mount(text: str) -> dict[str, str]:
    """A mount point has its storage in place of the volume's whole name."""
    keys = parse_property_string(text, "volume")
    location = keys.pop("volume", "")
    return {**keys, **origin(location)}


def format_mount(keys: Mapping[str, object], volume: str) -> str:
    """C(volume): the one that the mount point has already."""
    disk = Disk.from_keys("", keys)
    new_volume = f"{disk.storage}:{number_of_bytes(disk.size or '0G') / GIB:.17g}"
    pairs = [volume or disk.source or new_volume]
    pairs.append(str(MOUNT.write({key: keys[key] for key in keys if key not in _PLACE})))
    if volume and disk.size:
        pairs.append(f"size={disk.size}")
    return ",".join(filter(None, pairs))
