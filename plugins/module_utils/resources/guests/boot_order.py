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
        yield from _unreachable_installer(outlook, order)


def _unreachable_installer(outlook: Outlook, order: list[str]) -> Iterator[Finding]:
    disks = given(outlook.after.get("disks"))
    discs = [slot for slot, drive in disks.items() if drive.get("file", "none") != "none"]
    systems = [slot for slot, drive in disks.items() if {"import_from", "source"} & drive.keys()]
    if discs and set(order).isdisjoint(discs + systems):
        problem = f"leaves out the ISO image in {discs[0]}, although the disks are empty"
        yield outlook.item.finding("boot", problem, f"Add {discs[0]}", warning=True)
