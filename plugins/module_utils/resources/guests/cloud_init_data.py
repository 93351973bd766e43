# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cloud-init settings that Proxmox stores, but that do not reach the VM (PVE/QemuServer/Cloudinit.pm)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...core.findings import Finding
from ...core.resource import Item
from .hardware import media
from .outlook import Outlook
from .slots import given

_USER = ("ciuser", "cipassword", "sshkeys", "ciupgrade")
_NETWORK = ("ipconfig", "nameserver")
_ALL = (*_USER, *_NETWORK, "searchdomain", "citype", "cicustom")


def findings(outlook: Outlook) -> Iterator[Finding]:
    if not _drives(outlook.after):
        hint = "Add one with disks: {scsi30: {media: cloudinit}}, or configure this inside the VM"
        for path in _paths(outlook, _ALL):
            yield from outlook.own_without_effect(path, "the VM has no cloud-init drive", hint)
        return
    yield from _second_drive(outlook)
    yield from _hidden_by_snippets(outlook)
    yield from _without_interface(outlook)
    yield from _not_in_format(outlook)


def _drives(values: Item) -> list[str]:
    return [slot for slot, drive in given(values.get("disks")).items() if media(drive) == "cloudinit"]


def _paths(outlook: Outlook, options: Iterable[str]) -> Iterator[str]:
    """Yield those of these options that the item sets."""
    values = outlook.item.values
    for option in options:
        if option == "ipconfig":
            for slot, entry in given(values.get(option)).items():
                yield from (f"ipconfig.{slot}.{key}" for key in entry)
        elif values.get(option) is not None:
            yield option


def _second_drive(outlook: Outlook) -> Iterator[Finding]:
    """Proxmox refuses it even in the call that removes the first one (create_disks in PVE/API2/Qemu.pm)."""
    old = _drives(outlook.before)
    added = [slot for slot in _drives(outlook.after) if slot not in old]
    first = (old or added)[0]
    whom = "the source of the clone" if old and outlook.new else "the VM"
    for slot in added:
        if slot != first:
            problem = f"{whom} has a cloud-init drive in {first}, and Proxmox allows only one"
            yield outlook.item.finding(f"disks.{slot}", problem, f"Use {first}, or remove that drive in an earlier run")


def _hidden_by_snippets(outlook: Outlook) -> Iterator[Finding]:
    after = outlook.after
    if not after.get("cicustom") or after.get("citype") == "opennebula":
        return
    hidden: dict[str, tuple[str, ...]] = {"user": _USER, "network": _NETWORK}
    if _has_cloudbase(after):
        # Cloudbase-Init finds them in the metadata
        hidden |= {"user": ("ciuser", "ciupgrade"), "meta": ("cipassword", "sshkeys")}
    for pair in str(after["cicustom"]).split(","):
        data = pair.partition("=")[0].strip()
        hint = "Put the setting into the snippet, or pass the snippet as vendor data" if data == "user" else ""
        for path in _paths(outlook, hidden.get(data, ())):
            if path != "ciuser" or not outlook.describes(path):
                yield from outlook.without_effect(path, f"the snippet in cicustom replaces the {data} data", hint)


def _has_cloudbase(values: Item) -> bool:
    return str(values.get("ostype")).startswith("w") and values.get("citype") in (None, "configdrive2")


def _not_in_format(outlook: Outlook) -> Iterator[Finding]:
    after = outlook.after
    if after.get("citype") == "opennebula":
        for path in _paths(outlook, ["cicustom", "ciupgrade"]):
            yield from outlook.without_effect(path, "the format opennebula has no place for it")
    # only a fixed address has a prefix
    if _has_cloudbase(after) and "/" not in str(after.get("ipconfig")):
        for path in _paths(outlook, ["nameserver"]):
            yield from outlook.own_without_effect(path, "Windows only gets it together with a fixed address")


def _without_interface(outlook: Outlook) -> Iterator[Finding]:
    after = outlook.after
    interfaces = {*(after.get("networks") or ()), *after.get("unreadable", ())}
    for path in _paths(outlook, ["ipconfig"]):
        slot = path.split(".")[1]
        interface = slot.replace("ipconfig", "net")
        if slot in (after.get("ipconfig") or ()) and interface not in interfaces:
            yield from outlook.own_without_effect(path, f"the VM has no interface {interface}")
