# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of C(pbs_recovery)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ...api.product import BACKUP_SERVER
from ...definitions.option import option
from ..options import Namespace


@dataclass(frozen=True, kw_only=True)
class KeptCopy(Namespace):
    max_depth: int | None = None
    """Levels of namespaces that the copy has below the one at which it begins. All if unset."""


@dataclass(frozen=True, kw_only=True)
class Source(KeptCopy):
    host: str
    """Address of the server with the copy."""
    port: int = BACKUP_SERVER.port
    """Its port."""
    fingerprint: str
    """SHA-256 fingerprint of its certificate."""
    secret: str = option(no_log=True)
    """Secret of the token that V(shared) has created there."""
    remote_store: str
    """Datastore with the copy."""
    remote_ns: str = ""
    """Namespace at which the copy begins."""
    snapshots: int
    """Number of snapshots in RV(copies). The module fails if the token sees fewer."""


@dataclass(frozen=True, kw_only=True)
class Owner(Namespace):
    group: str | None = None
    """A single group, such as V(vm/100)."""
    prefixes: list[str] | None = None
    """Only the groups whose names begin with one of these, such as V(vm/), and only if they had no owner but root."""
    owner: str
    """User or API token."""
    comment: str | None = None
    """Create the token with this comment if it does not exist. Its secret is discarded."""


@dataclass(frozen=True, kw_only=True)
class RecoveryOptions:
    server: str
    """Name of the recovered server. A server takes part in one recovery at a time."""
    state: Literal["held", "shared", "copied", "released"]
    """V(held) stops the sync and prune jobs of O(datastores) and O(copies), and waits for their running tasks. For
    O(datastores), it also stops garbage collection, and removes the ACL entries on and below them that allow writing.

    V(shared) lets the token C(baremetal-recovery@pbs!copy) read O(copies). Its secret is in
    C(/var/lib/baremetal-proxmox/recovery.token).

    V(copied) pulls from O(sources), fails unless this server then has all their snapshots, and sets the O(owners).

    V(released) undoes V(held) and V(shared). Jobs with C(remove_vanished) then remove whatever was not copied back."""
    datastores: list[str] = option([])
    """The datastores that are recovered on this server."""
    copies: list[KeptCopy] = option([])
    """The namespaces on this server at which copies begin."""
    sources: list[Source] = option([])
    """The copies to pull from."""
    owners: list[Owner] = option([])
    """Owners of the groups in a namespace, without those below it. Other groups keep theirs, which is C(root@pam) for new
    ones."""
