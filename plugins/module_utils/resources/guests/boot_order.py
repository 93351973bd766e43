# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the boot order of a VM fits its devices. Proxmox checks that in an update, but not in a creation (PVE/API2/Qemu.pm)."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ...core.findings import Finding, listed
from .outlook import Outlook
from .slots import given


def findings(outlook: Outlook) -> Iterator[Finding]:
    order = outlook.after.get("boot")
    if not outlook.before:
        yield from _installer_behind_image(outlook, order or [])
    if not (order and outlook.item.values.get("boot")):
        return
    devices = set(outlook.after.get("unreadable", ()))
    for option in ("disks", "networks", "pci", "usb"):
        devices.update(outlook.after.get(option) or ())
    # an order in the old form has letters in place of slots
    absent = [slot for slot in order if re.fullmatch(r"[a-z]+\d+", slot) and slot not in devices]
    if absent:
        refused = bool(outlook.before) and order != outlook.before.get("boot")
        hint = f"It has {listed(sorted(devices))}" if devices else ""
        yield outlook.item.finding("boot", f"the VM has no device {listed(absent)}", hint, warning=not refused)
    elif not outlook.before:
        yield from _unreachable_system(outlook, order)


def _unreachable_system(outlook: Outlook, order: list[str]) -> Iterator[Finding]:
    discs, images = _discs(outlook), _slots_with(outlook, "import_from")
    if not set(order).isdisjoint([*discs, *images, *_slots_with(outlook, "source")]):
        return
    if images:
        problem = f"leaves out {images[0]}, to which the image is copied"
        yield outlook.item.finding("boot", problem, f"Add {images[0]}", warning=True)
    elif discs:
        problem = f"leaves out the ISO image in {discs[0]}, although the disks are empty"
        yield outlook.item.finding("boot", problem, f"Add {discs[0]}", warning=True)


def _installer_behind_image(outlook: Outlook, order: list[str]) -> Iterator[Finding]:
    """An entry with C(iso) still gets the default C(image). Without an order, a VM boots from its disk first."""
    if not outlook.written.is_default("disks.scsi0.import_from"):
        return
    ahead = order
    if "scsi0" in order:
        ahead = order[: order.index("scsi0")]
    installers = [slot for slot in _discs(outlook) if outlook.written.key(f"disks.{slot}") == "iso"]
    if installers and set(ahead).isdisjoint(installers):
        problem = "is not booted, because the VM gets the image from pve_guest_defaults"
        yield outlook.item.finding("iso", problem, "To install from the ISO image, set image: null", warning=True)


def _discs(outlook: Outlook) -> list[str]:
    disks = given(outlook.after.get("disks"))
    return [slot for slot, drive in disks.items() if drive.get("file", "none") != "none"]


def _slots_with(outlook: Outlook, key: str) -> list[str]:
    return [slot for slot, drive in given(outlook.after.get("disks")).items() if key in drive]
