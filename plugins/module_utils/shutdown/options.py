# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules that shut a cluster down, and start it again, can be asked."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..definitions.option import option

NodeState = Literal["held", "idle", "off", "ready", "released"]


@dataclass(frozen=True, kw_only=True)
class WaitOptions:
    accept: list[str] = option([], origin="pve_power_ceph_accept")
    """Health checks of Ceph that do not matter, such as V(POOL_NO_REDUNDANCY). With V(OSD_DOWN), a node that has booted does
    not wait for its OSDs."""
    patience: int = option(900, origin="pve_power_timeout")
    """Time in seconds for each wait, such as for the nodes, their services, Ceph, HA, or the start of a guest."""


@dataclass(frozen=True, kw_only=True)
class ClusterPowerOptions(WaitOptions):
    state: Literal["stopped", "started"]
    """State of the cluster. Either one can follow an interrupted run."""
    confirm: str | None = option(None, variable="pve_power_confirm")
    """Name of the cluster, or of a standalone node. A shutdown requires it, except in check mode. Playbooks only take it as
    an extra variable."""
    nodes: list[str] | None = None
    """Nodes that will be turned off. If set, O(state=stopped) requires that exactly these are online."""
    offline: list[str] = option([])
    """Nodes that may be offline."""
    force: list[int] = option([], variable="pve_power_force")
    """VMIDs of guests that may be stopped forcibly if they are paused or do not shut down in time. They lose unsaved data."""
    skip: list[int] = option([], variable="pve_power_skip")
    """VMIDs of guests to leave stopped at startup, even though they were running before the shutdown."""
    controller_macs: list[str] = option([])
    """MAC addresses of the controller. O(state=stopped) is refused if a running guest has one of them."""


@dataclass(frozen=True, kw_only=True)
class NodePowerOptions(WaitOptions):
    state: NodeState
    """V(held) keeps the node from starting guests at boot while the cluster has the record of a shutdown.

    V(idle) stops the job scheduler, C(pvestatd) and object gateways, and unmounts CephFS storages.

    V(off) shuts the machine down. The module returns before that.

    V(ready) waits until the node has booted and its OSDs are up. Without a reboot, it starts what V(idle) has stopped.

    V(released) undoes V(held)."""
