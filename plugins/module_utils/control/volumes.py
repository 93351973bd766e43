# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The only way to free a guest's volume, or to tell the user how. Neither touches what a recovery keeps."""

from __future__ import annotations

from collections.abc import Collection

from ..api.connection import Api
from ..core.errors import ProxmoxError
from ..core.findings import Finding, listed
from ..guest_config.devices import find_storage
from ..lease.losses import advise_finishing
from ..view.cluster import ClusterView


def find_hold(view: ClusterView, node: str, volumes: Collection[str]) -> Finding | None:
    """Return why these volumes of a node must be neither freed nor overwritten."""
    if kept := [volume for volume in volumes if view.replication.is_kept(node, volume)]:
        return Finding("", f"a recovery keeps {listed(kept)} on {node}, which may be newer", advise_finishing(node))
    return None


def advise(view: ClusterView, node: str, volumes: Collection[str], advice: str) -> str:
    """Return an C(advice) that frees or overwrites these volumes, unless the user must not follow it."""
    hold = find_hold(view, node, volumes)
    return hold.hint if hold else advice


def advise_freeing(view: ClusterView, node: str, volumes: Collection[str], condition: str) -> str:
    """C(condition) begins the sentence."""
    commands = "; ".join(f"pvesm free {volume}" for volume in volumes)
    return advise(view, node, volumes, f"{condition} run '{commands}' on {node}")


def free(api: Api, node: str, volume: str) -> None:
    if hold := find_hold(ClusterView(api), node, [volume]):
        raise ProxmoxError(f"{hold.problem}.", hint=f"{hold.hint}.")
    free_own(api, node, volume)


def free_own(api: Api, node: str, volume: str) -> None:
    """For a volume that a restore has allocated or replaces. A recovery that restores a guest keeps all its other volumes."""
    api.delete(f"/nodes/{node}/storage/{find_storage(volume)}/content/{volume}")
