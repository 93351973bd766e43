# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of C(node_datasets)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Literal

from ...definitions.option import option


@dataclass(frozen=True, kw_only=True)
class Dataset:
    name: str
    """Full name, such as V(tank/media). Missing parents are created."""
    properties: dict[str, Any] | None = None
    """Native and user properties with the values of C(zfs set). V(null) makes the dataset inherit a property, or resets it if
    it cannot be inherited.

    A dataset with C(volsize) is a volume."""
    state: Literal["present", "absent"] = "present"
    """V(absent) destroys the dataset and its snapshots, if O(allow_remove) lists it."""


@dataclass(frozen=True, kw_only=True)
class PlannedStorage:
    storage: str
    """Storage ID."""
    dataset: str
    """The storage's option C(pool)."""


@dataclass(frozen=True, kw_only=True)
class BindMount:
    vmid: int
    """VMID of the container."""
    path: str
    """Directory on the host."""
    here: bool = False
    """Whether the container is created on this host if it does not exist."""


@dataclass(frozen=True, kw_only=True)
class DatasetOptions:
    config: list[Dataset] = option(origin="pve_storage_datasets pbs_server_datasets")
    """List of datasets."""
    allow_remove: list[str] = option([], variable="pve_storage_datasets_remove pbs_server_datasets_remove")
    """Absent datasets of O(config) that may be destroyed with their data and snapshots. One that is in use, such as by a
    datastore, is refused."""
    new_pools: list[str] = option([], origin="pve_storage_local pbs_server_disks")
    """Pools that an earlier task creates. Check mode takes them as empty if they do not exist."""
    imported_pools: list[str] = option([])
    """Pools that an earlier task may import. While one is missing, its datasets are skipped with a warning."""
    removed_storages: list[str] = option([])
    """Storages that an earlier task removes. Check mode ignores them."""
    storages: list[PlannedStorage] = option([])
    """Storages of the type C(zfspool) that a later task defines. Check mode reports those without a dataset."""
    bind_mounts: list[BindMount] = option([])
    """Bind mounts that a later task adds. Check mode reports those whose directory is missing in a dataset."""
