# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a new VM gets on arm64 instead of the defaults for x86.

Sources: PVE.qemu.Architecture of the web interface, get_default_cpu_type in PVE/QemuServer/CPUConfig.pm, PVE/QemuServer/PCI.pm.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import count
from typing import Any

from ...core.findings import Finding
from ...node.architectures import ARM


def _free_slot(disks: Mapping[str, object]) -> str:
    return next(f"scsi{number}" for number in count(2) if f"scsi{number}" not in disks)


def adapt(change: Any, stated: Mapping[str, Any], host: str | None) -> Iterator[Finding]:
    """Adjust a creation once its node is chosen. C(stated): the user's options. C(host): the architecture of the node."""
    if (stated.get("arch") or host) != ARM:
        return
    accelerated = host == ARM and stated.get("kvm") is not False
    defaults = {"cpu": "host" if accelerated else "max", "bios": "ovmf"}
    settings: dict[str, Any] = {name: value for name, value in defaults.items() if not stated.get(name)}
    if "bios" in settings and not stated.get("efidisk"):
        yield change.finding("efidisk", "missing, so EFI settings are lost at every start", warning=True)
    disks = dict(change.to_set.get("disks") or {})
    for slot in [one for one in disks if one.startswith("ide")]:
        movable = slot in (stated.get("adapt") or ()) and slot not in (stated.get("boot") or ())
        if movable:
            free = _free_slot(disks)
            disks[free] = disks.pop(slot)
            settings["disks"] = disks
        else:
            yield change.finding(f"disks.{slot}", "an ARM VM does not start with IDE", "Use a SCSI slot", warning=True)
    change.to_set.update(settings)
    change.goal.values.update(settings)
