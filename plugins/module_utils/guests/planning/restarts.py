# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings that a running guest only gets with its next start.

A forecast after vmconfig_hotplug_pending in PVE/QemuServer.pm and PVE/LXC/Config.pm. Proxmox has the last word: a guest can also
refuse a device that it should take at once.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...definitions.changes import Change
from ...guest_config.guest import CONTAINER, VM, GuestKind
from ...guest_config.values import get_number, get_table

Values = Mapping[str, object]

_COMMON = {"description", "hookscript", "onboot", "pool", "protection", "startup", "tags", "cpulimit", "cpuunits"}
_NO_SETTINGS = {"running", "template", "state"}
_CLOUD_INIT = {
    "ciuser",
    "cipassword",
    "sshkeys",
    "ciupgrade",
    "citype",
    "cicustom",
    "nameserver",
    "searchdomain",
    "ipconfig",
}
_AT_ONCE = {
    VM: {*_COMMON, *_CLOUD_INIT, "name", "shares", "migrate_downtime", "migrate_speed", "vmstatestorage"},
    CONTAINER: {*_COMMON, "hostname", "cores", "memory", "swap", "networks"},
}
_DEFAULT_HOTPLUG = "network,disk,usb"
# The word in the option hotplug that a setting needs
_FEATURES = {"memory": "memory", "vcpus": "cpu", "tablet": "usb", "usb": "usb"}
_WITH_SLOTS = ("disks", "networks", "mounts", "devices")
_FIXED_OF_DISK = {"aio", "cache", "discard", "iothread", "product", "queues", "ro", "ssd", "vendor"}
_FIXED_OF_NIC = {"model", "macaddr", "queues", "mtu"}
# Calls of their own grow and move a volume
_LIVE_OF_MOUNT = {"size", "storage", "backup", "replicate"}
_LIVE_OF_AGENT = {"fstrim_cloned_disks", "freeze_fs", "sync_time_on_resume"}
# Whether these wait also depends on the release, or on the guest's system
_UNSURE = {"agent", "usb", "devices"}
_UNSURE_OF_MOUNT = {"backup", "replicate"}


def may_wait(kind: GuestKind, change: Change) -> bool:
    """Return False only if every release applies the whole update at once."""
    if any(list_waiting(kind, change)) or _UNSURE.intersection({*change.to_set, *change.to_unset}):
        return True
    if kind is not CONTAINER:
        return False
    before = _list_volumes(change.present.values if change.present else {})
    for slot, new in _list_volumes(change.to_set).items():
        if before.get(slot) and new and _UNSURE_OF_MOUNT & _list_differing(before[slot], new):
            return True
    return "memory" in change.to_unset


def _list_volumes(container: Values) -> dict[str, Values]:
    mounts = get_table(container, "mounts")
    return {"rootfs": get_table(container, "rootfs"), **{slot: get_table(mounts, slot) for slot in mounts}}


def list_waiting(kind: GuestKind, change: Change) -> Iterator[str]:
    """Yield the options and slots of an update that Proxmox will keep pending."""
    before = change.present.values if change.present else {}
    after = {**change.to_set, **dict.fromkeys(change.to_unset)}
    hotplug = str(before.get("hotplug", "1"))
    features = set(re.split(r"[,; ]+", _DEFAULT_HOTPLUG if hotplug == "1" else hotplug))
    for option in sorted(after.keys() - _AT_ONCE[kind] - _NO_SETTINGS):
        if option in _WITH_SLOTS:
            old, new = get_table(before, option), get_table(after, option)
            for slot in sorted(_list_differing(old, new)):
                if _does_slot_wait(option, slot, get_table(old, slot), get_table(new, slot), features):
                    yield slot
        elif _does_option_wait(option, before, after, features):
            yield option


def _does_option_wait(option: str, before: Values, after: Values, features: set[str]) -> bool:
    keys = _list_differing(get_table(before, option), get_table(after, option))
    if option in _FEATURES:
        return _FEATURES[option] not in features
    if option == "balloon":
        return (get_number(before, option) == 0) != (get_number(after, option) == 0)
    if option == "hotplug":
        return bool(re.search("cpu|memory", f"{before.get(option)} {after[option]}"))
    if option == "agent":
        return not (before.get(option) and after[option] and keys <= _LIVE_OF_AGENT)
    if option == "rootfs":
        return not keys <= _LIVE_OF_MOUNT
    return True


def _does_slot_wait(option: str, slot: str, old: Values, new: Values, features: set[str]) -> bool:
    keys = _list_differing(old, new)
    if option == "mounts":
        return bool(old) and not (new and keys <= _LIVE_OF_MOUNT)
    if option == "devices":
        return bool(old)
    if option == "networks":
        return "network" not in features and bool(not old or not new or keys & _FIXED_OF_NIC)
    if old and new:
        return bool(keys & _FIXED_OF_DISK)
    return "disk" not in features or slot.startswith(("ide", "sata"))


def _list_differing(old: Values, new: Values) -> set[str]:
    return {key for key in {*old, *new} if old.get(key) != new.get(key)}
