# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From the options of the modules C(vm) and C(container) back to the keys of C(pve_guests)."""

from __future__ import annotations

from collections.abc import Mapping
from copy import deepcopy
from dataclasses import replace
from typing import Any

from ....module_utils.definitions.resource import Item
from ....module_utils.gather.differences import Difference, at
from ....module_utils.guests.options.written import DEFAULTS
from ...common import ip
from ...guests.entry import Entry
from ...guests.site import Site
from ...inventory.guest_keys import KINDS, NETWORK, VALID

_ADDRESSES = {"ip": "address", "gw": "gateway", "ip6": "address6", "gw6": "gateway6"}
_INTERFACE = {"bridge": "bridge", "tag": "vlan"}
_VOLUME = {"size": "disk", "storage": "storage"}
# By kind and device, the short keys for its options
_SHORT: dict[str, dict[tuple[str, ...], dict[str, str]]] = {
    "container": {("rootfs",): _VOLUME, ("networks", "net0"): _INTERFACE | _ADDRESSES},
    "vm": {("disks", "scsi0"): _VOLUME, ("networks", "net0"): _INTERFACE, ("ipconfig", "ipconfig0"): _ADDRESSES},
}
# What cancels a default, where null does not
_EMPTY: dict[str, object] = {"ssh_keys": [], "packages": [], "disks": {}, "mounts": {}, "networks": {}}


def translated(difference: Difference, entry: Entry, written: Mapping[str, Any]) -> Difference:
    """Return the difference with the key and the form that the entry uses."""
    path, value = tuple(difference.path), difference.value
    if path[-1] == "storage" and difference.kind == "added":
        # the key storage is for all volumes of the guest
        return difference
    key = entry.written_as.get(".".join(path), "").removeprefix(DEFAULTS)
    if not key and at(written, path[:-1]) is None:
        key = _SHORT[entry.kind].get(path[:-1], {}).get(path[-1], "")
    if path == ("hostname",) and "hostname" not in written:
        key = "name"
    if path == ("memory",) and not str(written.get("memory")).isdecimal():
        return replace(difference, found=_memory(value))
    if not key or key == path[0]:
        return difference
    if path[-1] in ("gw", "gw6"):
        # the gateway of a network is traced to the address
        key = key.replace("address", "gateway")
    wanted = at(difference.wanted, path[1:])
    if key.startswith("address") and "/" not in str(written.get(key, "/")):
        value = _without_prefix(value, wanted)
    return replace(difference, path=(key,), found=value, wanted=wanted)


def _without_prefix(address: str | None, old: str | None) -> str | None:
    """Inside the same network, pve_networks still provides it."""
    new_network, old_network = ip.network(address), ip.network(old)
    if new_network is not None and old_network is not None and new_network.cidr == old_network.cidr:
        return str(new_network.ip)
    return address


def _memory(mebibytes: int) -> str:
    return f"{mebibytes}M" if mebibytes % 1024 else f"{mebibytes // 1024}G"


def new_entry(kind: str, gathered: Item, site: Site) -> Item:
    """Return an entry that leaves the guest as it is, whatever the defaults of the site say."""
    rest, resource = deepcopy(gathered), KINDS[kind]
    entry = {
        "name": rest.pop(resource.kind.name_setting),
        "kind": kind,
        "vmid": int(rest.pop("vmid")),
        "node": rest.pop("node"),
    }
    entry["memory"] = _memory(rest.pop("memory", resource.field("memory").default))
    for path, keys in _SHORT[kind].items():
        device = at(rest, path) or {}
        if "media" not in device:
            entry |= {key: device.pop(option) for option, key in keys.items() if option in device}
    for identifier in ("smbios1", "vmgenid"):
        rest.pop(identifier, None)
    entry |= _without_empty(rest)
    entry.setdefault("onboot", False)
    if "networks" not in gathered:
        entry["networks"] = {}
    elif site.networks and "address" in entry:
        entry.setdefault("vlan", None)
        entry.setdefault("gateway", None)
    for key in site.defaults:
        if key in VALID[kind] and key not in entry and _changes_existing(kind, key, entry):
            entry[key] = _EMPTY.get(key)
    return entry


def _changes_existing(kind: str, key: str, entry: Item) -> bool:
    if key in NETWORK:
        return entry.get("networks") != {}
    at_creation = {one.option for one in KINDS[kind].fields if one.transient}
    return key not in {*at_creation, "storage", "preset", "efidisk", "tpmstate"}


def _without_empty(values: Item) -> Item:
    found = {key: _without_empty(value) if isinstance(value, dict) else value for key, value in values.items()}
    return {key: value for key, value in found.items() if value != {}}
