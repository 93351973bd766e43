# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a new VM gets on arm64 instead of the defaults for x86.

Sources: PVE.qemu.Architecture of the web interface, get_default_cpu_type in PVE/QemuServer/CPUConfig.pm, PVE/QemuServer/PCI.pm.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from ...apt.architectures import ARM
from ...core.findings import Finding
from ...definitions.changes import Change
from ...guest_config.options import GuestOptions
from ...guest_config.values import get_table
from ..options.definition import Values

LOST_EFI_SETTINGS = "missing, so EFI settings are lost at every start"


def adapt_creation(change: Change, wanted: GuestOptions, node_architecture: str) -> tuple[Change, list[Finding]]:
    """C(wanted): the item without any defaults."""
    warnings: list[Finding] = []
    if (wanted.arch or node_architecture) != ARM:
        return change, warnings
    settings: Values = {}
    if not wanted.cpu and node_architecture == ARM and wanted.kvm is not False:
        settings["cpu"] = "host"
    elif not wanted.cpu:
        settings["cpu"] = "max"
    if not wanted.bios:
        settings["bios"] = "ovmf"
        if "efidisk0" not in wanted.disks:
            warnings.append(change.finding("efidisk", LOST_EFI_SETTINGS, warning=True))
    disks = dict(get_table(change.to_set, "disks"))
    for slot in list(disks):
        if not slot.startswith("ide"):
            continue
        if slot in wanted.adapt and slot not in wanted.boot:
            free_slot = _find_free_slot(disks)
            disks[free_slot] = disks.pop(slot)
            settings["disks"] = disks
        else:
            problem = "an ARM VM does not start with IDE"
            warnings.append(change.finding(f"disks.{slot}", problem, "Use a SCSI slot", warning=True))
    item = replace(change.goal, values={**change.goal.values, **settings})
    return replace(change, wanted=item, to_set={**change.to_set, **settings}), warnings


def _find_free_slot(taken: Collection[str]) -> str:
    number = 2
    while f"scsi{number}" in taken:
        number += 1
    return f"scsi{number}"
