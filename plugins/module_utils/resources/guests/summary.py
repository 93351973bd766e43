# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One line about a new guest, for whoever approves the plan."""

from __future__ import annotations

from collections.abc import Sequence

from ...core.resource import Item
from .fields import Part
from .hardware import media
from .slots import given


def of_new(values: Item, parts: Sequence[Part]) -> str:
    """Return its node, size, volumes and addresses. C(values): its options, with those that it inherits."""
    facts = [f"on {values['node']}" if values.get("node") else "node chosen by the run"]
    if values.get("clone"):
        facts.append(f"clone of {values['clone']}")
    if values.get("cores"):
        facts.append(f"cores {values['cores']}")
    if values.get("memory"):
        facts.append(f"memory {values['memory']} MiB")
    addresses = []
    for part in parts:
        for slot, entry in given(part.by_slot(values.get(part.option))).items():
            addresses += [entry[key] for key in ("ip", "ip6") if key in entry]
            if part.option in ("disks", "rootfs", "mounts") and "storage" in entry and media(entry) == "disk":
                facts.append(f"{slot} {entry.get('size', 'as large as its source')} on {entry['storage']}")
    if addresses:
        facts.append(f"address {' '.join(addresses)}")
    return ", ".join(facts)
