# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of a disk in /dev/disk/by-id: which one to use, and which disk a name means that udev no longer gives. No I/O.

Proxmox VE 9.3 installs multipath-tools, and with it the udev rules of sg3-utils (55-scsi-sg3_id.rules). With them, a SATA disk
behind a SAS controller is scsi-3WWN instead of ata-MODEL_SERIAL. Only their older releases add scsi-SVENDOR_MODEL_SERIAL.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, TypeVar

_Disk = TypeVar("_Disk", bound=Mapping[str, Any])
BY_ID = "/dev/disk/by-id"
# The names that come and go with these rules
CHANGING = (f"{BY_ID}/ata-", f"{BY_ID}/scsi-3", f"{BY_ID}/scsi-S")
# Among equals, the shortest wins, without a namespace or LUN at the end
PREFERENCE = (
    r"nvme-(?!eui\.|nvme\.|uuid\.)",
    r"ata-",
    r"scsi-(?=S)",
    r"scsi-",
    r"virtio-",
    r"sas-",
    r"mmc-",
    r"wwn-",
    r"nvme-",
    r"usb-",
    r"",
)


def preferred(by_id: Iterable[str], *, wwn_first: bool = False) -> str | None:
    """The name to use in an inventory, None for a disk without a unique name."""
    order = ("wwn-", *PREFERENCE) if wwn_first else PREFERENCE

    def rank(link: str) -> tuple[int, int, str]:
        name = link.rpartition("/")[2]
        return next(index for index, start in enumerate(order) if re.match(start, name)), len(name), name

    return min(by_id, key=rank, default=None)


def meant_by(path: str, disks: Iterable[_Disk]) -> _Disk | None:
    """Return the one disk that has this name with other udev rules. C(disks): entries of M(node_facts)."""
    found = [disk for disk in disks if _describes(path, disk)] if path.startswith(CHANGING) else []
    return found[0] if len(found) == 1 else None


def _describes(path: str, disk: Mapping[str, Any]) -> bool:
    name = path.removeprefix(f"{BY_ID}/")
    if name.startswith("scsi-3"):
        return f"{BY_ID}/wwn-0x{name.removeprefix('scsi-3')}" in disk["by_id"]
    vendor, model, serial = (_as_udev(disk.get(key)) for key in ("vendor", "model", "serial"))
    start = "ata-" if name.startswith("ata-") and vendor == "ATA" else f"scsi-S{vendor}_"
    if not (model and serial and name.startswith(start) and name.endswith(f"_{serial}")):
        return False
    # SCSI has only the first 16 characters of the model
    named = name.removeprefix(start).removesuffix(f"_{serial}")
    return named.startswith(model) or (start != "ata-" and model.startswith(named))


def _as_udev(text: str | None) -> str:
    return re.sub(r"[^\w#+.:=@-]", "_", "_".join((text or "").split()))
