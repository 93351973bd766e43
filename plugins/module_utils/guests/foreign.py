# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""VMs of other hypervisors: OVA and OVF files, and those on a storage of type esxi.

Proxmox reads their description (PVE/API2/Storage/Status.pm, import-metadata) and leaves the rest to whoever creates the VM.
Each disk is an object with C(volid) and maybe C(size), and efidisk0 just true: EFI settings are never imported.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..definitions.kinds import STR, properties
from ..definitions.resource import Item
from .slots import given

SOURCE = properties("source", dict.fromkeys(("volume", "storage", "bridge", "working-storage"), STR.read))
# As in qemu/OSDefaults.js of pve-manager
_WITH_LSI_DRIVER = ("w2k", "wxp")


def devices(
    found: Item, source: Mapping[str, Any], wanted: Mapping[str, Any]
) -> tuple[dict[str, Item], dict[str, Item]]:
    """(disks, network interfaces) by slot, with what the user has given for them."""
    # a CD drive never takes the place of a disk
    disks, own = (
        {},
        {slot: one for slot, one in given(wanted.get("disks")).items() if one.get("media", "disk") == "disk"},
    )
    interfaces = given(wanted.get("networks"))
    for slot, one in (found.get("disks") or {}).items():
        if isinstance(one, (Mapping, str)):
            volume = one if isinstance(one, str) else one["volid"]
            rest = {key: value for key, value in own.get(slot, {}).items() if key != "size"}
            disks[slot] = {"storage": source["storage"], "import_from": volume, **rest}
    networks = {
        slot: {"bridge": source.get("bridge", "vmbr0"), **one, **interfaces.get(slot, {})}
        for slot, one in (found.get("net") or {}).items()
    }
    return disks, networks


def settings(found: Item, given: Iterable[str]) -> Item:
    """The rest of the description. What the user has given comes afterwards."""
    return {key: value for key, value in (found.get("create-args") or {}).items() if key not in given}


def missing_hardware(found: Item, wanted: Mapping[str, Any]) -> Item:
    """Return the CPU type and the SCSI controller if the description has none, as that of an OVA file.

    The API would choose kvm64, which current systems refuse, and an LSI controller, for which cloud kernels have no driver.
    """
    described = found.get("create-args") or {}
    names = ["cpu", "scsihw"]
    if described.get("ostype") in _WITH_LSI_DRIVER:
        names.remove("scsihw")
    return {name: wanted[name] for name in names if name not in described}
