# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The udev properties by which the installer selects the disks for the system, from their names in /dev/disk/by-id."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase

from ...module_utils.hardware.serials import is_distinctive

PARTITION = re.compile(r"-part\d+$")
# Properties that have the rest of a link's name, with what may follow (udev rules 60-persistent-storage)
_PROPERTIES = (
    ("ata-", "ID_SERIAL", ""),
    ("virtio-", "ID_SERIAL", ""),
    ("scsi-0", "ID_SERIAL", ""),
    ("scsi-3", "ID_SERIAL", ""),
    ("wwn-", "ID_WWN_WITH_EXTENSION", ""),
    ("nvme-eui.", "ID_WWN", ""),
    ("nvme-nvme.", "ID_WWN", ""),
    ("nvme-uuid.", "ID_WWN", ""),
    # the number of the namespace
    ("nvme-", "ID_SERIAL", "*"),
)
# A shorter one could be that of another model, too
_SHORTEST_SERIAL = 6


def disk_filter(disks: Sequence[str]) -> dict[str, str]:
    """Selects up to two disks. Any match counts, and each property can be there only once."""
    names = [path.rpartition("/")[2] for path in disks]
    found: dict[str, str] = {}
    for name in sorted(names, key=lambda name: own_property(name) is None):
        one = own_property(name)
        key, pattern = one if one and one[0] not in found else ("DEVLINKS", f"*/dev/disk/by-id/{name}*")
        found[key] = pattern
    for name in names:
        for keys, value in _with_other_rules(name):
            if free := [key for key in keys if key not in found]:
                found[free[0]] = value
    return found


def also_selected(disks: Sequence[str], others: Iterable[str]) -> list[str]:
    """Those of the other disks that the filter selects too, because some of its patterns have an open end or no model."""
    patterns = disk_filter(disks)

    def selected(path: str) -> bool:
        link = path.rpartition("/")[2]
        key, value = own_property(link) or ("DEVLINKS", path)
        known = {name: other for keys, other in _with_other_rules(link) for name in keys}
        known |= {"DEVLINKS": path, key: value.rstrip("*")}
        return any(fnmatchcase(known.get(name, ""), pattern) for name, pattern in patterns.items())

    return [path for path in others if not PARTITION.search(path) and selected(path)]


def own_property(link: str) -> tuple[str, str] | None:
    for prefix, name, more in _PROPERTIES:
        if link.startswith(prefix):
            return name, link.partition("-")[2] + more
    return None


def _with_other_rules(link: str) -> Iterator[tuple[tuple[str, ...], str]]:
    """Properties that have the same value, for an installer that does not give the disk this name (hardware/disk_names.py)."""
    serial = link.rpartition("_")[2]
    if re.fullmatch(r"scsi-35[0-9a-f]{15}", link):
        yield ("ID_WWN_WITH_EXTENSION", "ID_WWN"), f"0x{link.removeprefix('scsi-3')}"
    elif re.match(r"(ata-|scsi-S).+_", link) and len(serial) >= _SHORTEST_SERIAL and is_distinctive(serial):
        yield ("ID_SCSI_SERIAL", "SCSI_IDENT_SERIAL"), serial
        if link.startswith("scsi-SATA_"):
            yield ("ID_SERIAL_SHORT",), serial
