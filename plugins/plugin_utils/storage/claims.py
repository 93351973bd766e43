# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The disks that a host takes for itself alone, and how to tell that two hosts mean the same LUN."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...module_utils.storage.file_systems import CLASSES

_OPTIONS = {
    "pve_storage_local": ("devices", *CLASSES),
    "pbs_server_disks": ("devices", *CLASSES),
    "pve_ceph_osds": ("device", "db_device", "wal_device"),
}
# Without the initiator's own adapter. Arrays may map another LUN to this number for each host.
_TARGET = re.compile(r"/by-path/.*?-((?:iscsi|fc)-.+-lun-\w+)$")


def claims(variables: Mapping[str, object]) -> Iterator[tuple[str, str]]:
    """(place in the inventory, device). Malformed entries are skipped."""
    for variable, options in _OPTIONS.items():
        for index, item in enumerate(_list(variables.get(variable))):
            if isinstance(item, Mapping):
                place = f"{variable}[{item.get('name') or index}]"
                yield from ((f"{place}.{option}", str(one)) for option in options for one in _list(item.get(option)))
    yield from (("pve_install_disks", str(one)) for one in _list(variables.get("pve_install_disks")))


def san_path(device: str) -> str | None:
    """Target and LUN number in a path below /dev/disk/by-path."""
    match = _TARGET.search(device)
    return match[1] if match else None


def _list(value: object) -> list[object]:
    return list(value) if isinstance(value, (list, tuple)) else [value] if value else []
