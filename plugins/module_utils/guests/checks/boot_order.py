# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the boot order of a VM fits its devices. Proxmox checks that in an update, but not in a creation (PVE/API2/Qemu.pm)."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ...core.findings import Finding, listed
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan


def check_boot_order(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    order = plan.after.boot
    if plan.starts_empty:
        yield from _check_installer(plan)
    if not (order and plan.wanted.boot):
        return
    devices = _list_boot_devices(plan)
    # an order in the old form has letters in place of slots
    absent = [slot for slot in order if re.fullmatch(r"[a-z]+\d+", slot) and slot not in devices]
    if not absent:
        if plan.starts_empty:
            yield from _check_system(plan)
        return
    problem, hint = f"the VM has no device {listed(absent)}", ""
    if devices:
        hint = f"It has {listed(sorted(devices))}"
    if plan.starts_empty or order == plan.before.boot:
        yield plan.warn("boot", problem, hint)
    else:
        yield plan.refuse("boot", problem, hint)


def _list_boot_devices(plan: GuestPlan) -> set[str]:
    devices = {*plan.after.drives, *plan.after.nics}
    for slot, device in plan.after.passthrough.items():
        if device.option in ("pci", "usb"):
            devices.add(slot)
    if plan.existing:
        # a device that cannot be read still occupies its slot
        devices.update(plan.existing.omitted)
    return devices


def _check_system(plan: GuestPlan) -> Iterator[Finding]:
    images, discs = [], []
    for slot, drive in plan.after.drives.items():
        if slot in plan.after.boot and (drive.has_disc or drive.import_from or drive.source):
            return
        if drive.import_from:
            images.append(slot)
        if drive.has_disc:
            discs.append(slot)
    if images:
        yield plan.warn("boot", f"leaves out {images[0]}, to which the image is copied", f"Add {images[0]}")
    elif discs:
        problem = f"leaves out the ISO image in {discs[0]}, although the disks are empty"
        yield plan.warn("boot", problem, f"Add {discs[0]}")


def _check_installer(plan: GuestPlan) -> Iterator[Finding]:
    """An entry with C(iso) still gets the default C(image). Without an order, a VM boots from its disk first."""
    if not plan.written.is_default("disks.scsi0.import_from"):
        return
    ahead = plan.after.boot
    if "scsi0" in ahead:
        ahead = ahead[: ahead.index("scsi0")]
    installers = set()
    for slot, drive in plan.after.drives.items():
        if drive.has_disc and plan.written.find_key(drive.option) == "iso":
            installers.add(slot)
    if installers and installers.isdisjoint(ahead):
        problem = "is not booted, because the VM gets the image from pve_guest_defaults"
        yield plan.warn("iso", problem, "To install from the ISO image, set image: null")
