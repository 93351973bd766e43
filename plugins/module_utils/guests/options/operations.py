# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a user can ask of migrations and rollbacks."""

from __future__ import annotations

from dataclasses import dataclass

from ...definitions.option import option


@dataclass(frozen=True, kw_only=True)
class ConvoyOptions:
    workers: int | None = option(None, least=1, origin="pve_guest_workers", added="0.5.0")
    """Most migrations at once from or to each node. V(1) handles all guests one after another.

    The default is the datacenter option C(max_workers). Without it, there are two if the migration network carries no link of
    corosync, and otherwise one."""
    pairs: list[object] | None = option(None, added="0.5.0")
    """Lists of guests, by name or VMID, of which only one is restarted at a time. With V([]), there are no such guests.

    By default, this applies to all guests."""


@dataclass(frozen=True, kw_only=True)
class MigratedGuest:
    vmid: int
    """VMID of the guest."""
    node: str
    """Node to migrate the guest to, unless O(node) names it."""
    storage: str | None = None
    """Storage for local disks on the target. By default, they stay on the storage of the same name."""


@dataclass(frozen=True, kw_only=True)
class MigrateOptions(ConvoyOptions):
    guests: list[MigratedGuest] = option([])
    """Guests and their nodes. A guest waits for the earlier ones that leave its target.

    With O(node), an item can be a plain VMID, as in V([110, 120])."""
    node: str | None = option(None, added="0.6.0")
    """Target of the O(guests) that name no node. Not valid with O(all_of)."""
    all_of: str | None = None
    """Also migrate all other guests of this node, running or not, such as before its removal.

    Each guest goes to the suitable node that has allocated the smallest share of its memory."""
    restart: bool = False
    """Allow running containers to be restarted. They cannot be migrated live."""
    timeout: int = 3600
    """Time limit for each guest in seconds."""


@dataclass(frozen=True, kw_only=True)
class RolledBackGuest:
    vmid: int
    """VMID of the guest."""
    snapshot: str
    """Name of the snapshot, unless O(snapshot) names it."""
    start: bool | None = None
    """Start the guest afterwards. By default, it is started if it was running before.

    A VM whose snapshot includes its RAM always runs afterwards."""


@dataclass(frozen=True, kw_only=True)
class RollbackOptions:
    guests: list[RolledBackGuest]
    """Guests to roll back. With O(snapshot), an item can be a plain VMID, as in V([110, 120])."""
    snapshot: str | None = option(None, added="0.6.0")
    """Snapshot of the O(guests) that name none."""
    allow_rollback: list[str] = option([])
    """VMIDs and names of the guests that may be rolled back, such as V(110 web). On a node, this includes any other guest
    that has attached one of their volumes."""
