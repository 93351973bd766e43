# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What ties a guest to its node, and what it needs on another one."""

from __future__ import annotations

from collections.abc import Iterator

from ..guests.cluster_view import ClusterView
from ..guests.config import Section


def list_bound_slots(config: Section) -> Iterator[str]:
    """Yield the settings that name something by its path or bus address on the node."""
    for slot in config.settings:
        device, disk = config.passthrough.get(slot), config.disks.get(slot)
        if device and device.option == "pci" and not device.mapping:
            yield slot
        # an ID names the same disk everywhere, or none
        has_local_path = disk and disk.is_path and not disk.source.startswith("/dev/disk/by-id/")
        if disk and has_local_path and not (disk.shared or disk.is_firmware_state):
            yield slot


def list_shared_storages(view: ClusterView, config: Section) -> set[str]:
    disks = config.disks_with_memory_state.values()
    return {disk.storage for disk in disks if view.get_storage(disk.storage).is_shared}


def has_storage(view: ClusterView, node: str, name: str) -> bool:
    return view.get_storage(name).is_enabled_on(node) and not view.is_inactive(node, name)


def list_missing_devices(view: ClusterView, node: str, config: Section) -> Iterator[str]:
    """Yield the bridges and hardware mappings of a guest that a node does not have. A template needs none."""
    if config.is_template:
        return
    for bridge in sorted({nic.bridge for nic in config.nics.values() if nic.bridge}):
        if bridge not in (view.bridges.get(node) or ()):
            yield f"the bridge {bridge}"
    for device in config.passthrough.values():
        if device.mapping and device.mapping not in (view.mappings.get((node, device.mapping_type)) or ()):
            yield f"the mapping {device.mapping}"
