# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where cloud-init finds its drive, and changes after which it takes a VM for a new one.

The instance ID is a hash of the user data and the network data, unless a snippet has the metadata (PVE/QemuServer/Cloudinit.pm).
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ...core.changes import Change
from ...core.findings import Finding
from ...core.resource import Item
from .hardware import free_drive, media
from .slots import given, merged

CONSEQUENCE = "cloud-init will regenerate the SSH host keys at the next start"
_SOURCES = {
    "user": {"name", "searchdomain", "ciuser", "cipassword", "sshkeys", "ciupgrade"},
    "network": {"ipconfig", "nameserver", "searchdomain", "networks", "citype"},
}


def snippets(cicustom: object) -> dict[str, str]:
    """The volumes that the instance ID depends on, by their purpose."""
    found = dict(re.findall(r"\b(user|network|meta)=([^,]+)", str(cicustom)))
    return {"meta": found["meta"]} if "meta" in found else found


def _addressed(values: Item) -> dict[str, object]:
    networks = values.get("networks") or {}
    return {
        slot: networks.get(slot.replace("ipconfig", "net"), {}).get("macaddr") for slot in values.get("ipconfig") or ()
    }


def warnings(change: Change) -> Iterator[Finding]:
    old = change.present.values if change.present else {}
    drives = map(media, (old.get("disks") or {}).values())
    if "cloudinit" not in drives or old.get("template") or str(old.get("ostype")).startswith("w"):
        return
    changed = {**change.to_set, **dict.fromkeys(change.to_unset)}
    new = {**old, **changed}
    own = snippets(new.get("cicustom"))
    causes = {
        name for data, names in _SOURCES.items() if not {data, "meta"} & own.keys() for name in names & {*changed}
    }
    if _addressed(old) == _addressed(new):
        causes.discard("networks")
    if own != snippets(old.get("cicustom")):
        causes.add("cicustom")
    if causes:
        yield change.finding("", f"{CONSEQUENCE}, because of the change to {', '.join(sorted(causes))}", warning=True)


def drive_slot(values: Mapping[str, Any], taken: Collection[str]) -> str:
    """Return the slot for the drive of a new VM: the last one on SCSI, out of the way of disks that are added later."""
    has_virtio = str(values.get("scsihw", "virtio")).startswith("virtio")
    if has_virtio and "ide2" not in str(values.get("boot")):
        for number in range(30, 0, -1):
            if f"scsi{number}" not in taken:
                return f"scsi{number}"
    return free_drive("ide2", taken)


def hidden_drives(change: Change, before: Item) -> Iterator[Finding]:
    """Warn of a drive on an AHCI controller, which on q35 also has the IDE slots. C(before): the VM, or the source of a clone."""
    values = {**before, **change.to_set}
    if change.action == "create":
        values["disks"] = merged(change.to_set.get("disks") or {}, given(before.get("disks")))
    known = set(_on_ahci(before)) if change.present else set()
    for slot in _on_ahci(values):
        if slot not in known:
            problem = "cloud kernels may have no driver for this bus, and then get no address or keys"
            yield change.finding(f"disks.{slot}", problem, "Put the cloud-init drive in scsi30", warning=True)


def _on_ahci(values: Item) -> Iterator[str]:
    if str(values.get("ostype")).startswith("w"):
        return
    buses = ("sata", "ide") if "q35" in str(values.get("machine")) else ("sata",)
    for slot, drive in given(values.get("disks")).items():
        if media(drive) == "cloudinit" and slot.startswith(buses):
            yield slot
