# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether an entry of a PCI mapping describes the device that its node has (assert_valid in PVE/Mapping/PCI.pm).

Proxmox can only make this comparison for an entry that it has stored, and a plan has not stored its own.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any


def list_differences(
    entry: Mapping[str, Any], devices: Mapping[str, Mapping[str, Any]], *, mdev: bool
) -> Iterator[str]:
    """C(devices): as the API lists them, by address. Of several devices, only the first has to be in the IOMMU group."""
    for number, path in enumerate(str(entry.get("path", "")).split(";")):
        device = devices.get(path if "." in path else f"{path}.0")
        if device is None:
            yield f"there is no device {path}"
            continue
        actual = {
            "id": _join(device, "vendor", "device"),
            "subsystem_id": _join(device, "subsystem_vendor", "subsystem_device"),
        }
        if number == 0:
            actual["iommugroup"] = "" if device.get("iommugroup", -1) == -1 else str(device["iommugroup"])
        for key, value in actual.items():
            if str(entry.get(key, "")) != value:
                yield f"{path} needs {key}: {value}" if value else f"{path} has no {key}"
        if bool(device.get("mdev")) != mdev:
            yield f"{path} needs mdev: {str(not mdev).lower()}"


def _join(device: Mapping[str, Any], *keys: str) -> str:
    return ":".join(str(device[key]).removeprefix("0x") for key in keys if device.get(key))
