# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of disks in an inventory that the udev rules of Proxmox VE 9.3 can remove (hardware/disk_names.py)."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import Any

# multipath-tools depends on it
PACKAGE = "sg3-utils-udev"
_VARIABLES = ("pve_ceph_osds", "pve_storage_local", "pbs_server_disks", "pve_guests")
HINT = "OSDs and storages are still found by model and serial number, but a guest or a mount with the old name fails"
_ATA_NAME = re.compile(r"(/dev/disk/by-id/ata-[\w#+.:=@-]+?)(?:-part\d+)?(?![\w#+.:=@-])")


def in_inventory(value_of: Callable[[str], object]) -> list[str]:
    """The whole disks with such a name anywhere in the variables of a host."""
    return sorted({name for variable in _VARIABLES for name in _ATA_NAME.findall(str(value_of(variable)))})


def at_risk(disks: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    """{name: its replacement}. C(disks): entries of M(node_facts), which only prefer wwn- to ata- for this reason."""
    names = ((name, disk["stable_id"]) for disk in disks for name in disk["by_id"])
    return {name: lasting for name, lasting in names if "/ata-" in name and "/wwn-" in lasting}


def problems(names: Collection[str], disks: Iterable[Mapping[str, Any]]) -> Iterator[str]:
    for name, lasting in at_risk(disks).items():
        if name in names:
            yield f"{name} is behind a SAS controller, and can lose this name with Proxmox VE 9.3. Use {lasting}"
