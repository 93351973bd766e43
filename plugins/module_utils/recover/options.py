# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a user can ask of a recovery, and of the removal of a node."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..core import variables
from ..core.findings import Invalid
from ..core.identifiers import read_node_name, read_storage_mapping
from ..definitions.option import option
from ..guest_config.guest import Guest


@dataclass(frozen=True, kw_only=True)
class RecoverOptions:
    nodes: list[str] = option(read=read_node_name, origin="pve_recover_node")
    """Names of the lost nodes. Run the module on another node."""
    state: Literal["recovered", "rejoining"] = "recovered"
    """V(rejoining) prepares the return of nodes with a new boot disk, and moves no guest. Until the module runs with
    V(recovered), HA neither moves guests to these nodes nor starts any there."""
    guests: list[str] = option([], variable="pve_recover_guests")
    """VMIDs or names of the only guests to bring back. By default, all.

    A listed guest also goes on if it loses a volume, if a newer copy is out of reach, if its disks may have changed places
    since the backup, if its backup may not fit on a thin storage, or if its node lacks a snippet or free memory."""
    exclude: list[str] = option([], variable="pve_recover_exclude")
    """VMIDs or names of guests that wait for the repair of their node."""
    running: list[str] = option([])
    """VMIDs of guests that count as having run, if the cluster no longer knows."""
    addresses: list[str] = option([])
    """Further addresses of the lost nodes, besides those that corosync uses."""
    ignore_addresses: list[str] = option([], variable="pve_recover_ignore_addresses")
    """Addresses of the lost nodes or their guests that other machines have now."""
    surviving_storages: list[str] = option([])
    """With O(state=rejoining), the local storages whose volumes RV(guests) assumes to have survived."""
    storages: dict[str, str] = option({}, read=read_storage_mapping, variable="pve_recover_storages")
    """For restores, the new storage for each old one. The key V(*) stands for all others."""
    remove: list[str] = option([], read=read_node_name, origin="pve_recover_remove")
    """Those of O(nodes) that never return. They are removed afterwards with their Ceph daemons, as by
    M(baremetal.proxmox.node_remove). Local storages that only they had are removed from the configuration.

    The configuration of a guest without any copy is moved to C(/etc/pve/priv/baremetal-proxmox-lost-guests).

    If all nodes that are offline are listed, the others go on even without quorum."""
    workers: int = option(4, least=1, variable="pve_recover_workers")
    """Number of restores, and of starts, that run on each node at once."""
    timeout: int = option(600, least=1, variable="pve_recover_timeout")
    """Time in seconds to wait for HA to recover its guests, and for replication to a node that is back."""

    def __post_init__(self) -> None:
        if not self.nodes:
            raise Invalid("expected the name of at least one node", path=variables.name("nodes"))
        if self.is_rejoining and self.remove:
            raise Invalid("a node that is taken back cannot be removed", path=variables.name("remove"))

    @property
    def is_rejoining(self) -> bool:
        return self.state == "rejoining"

    def names(self, guest: Guest) -> bool:
        return guest.vmid in self.guests or guest.name in self.guests

    def selects(self, guest: Guest) -> bool:
        is_excluded = guest.vmid in self.exclude or guest.name in self.exclude
        return not is_excluded and (self.names(guest) or not self.guests)


@dataclass(frozen=True, kw_only=True)
class RemoveOptions:
    name: str = option(read=read_node_name)
    """Name of the node to remove."""
    ceph: bool = False
    """Also remove the OSDs, the monitor, the manager, the metadata server and the object gateway of a dead node from Ceph.

    The module refuses to do so if the other OSDs do not have all data."""
