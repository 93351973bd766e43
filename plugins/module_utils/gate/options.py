# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the module C(cluster_gate)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..definitions.option import option


@dataclass(frozen=True, kw_only=True)
class GateOptions:
    state: Literal["locked", "entered", "left", "unlocked"]
    """V(entered) begins a step on this node, and V(left) ends it. The cluster is held in between.

    V(locked) holds the cluster over several steps, until V(unlocked) with the same O(reason). Run both on all nodes."""
    step: Literal["network", "reboot", "restart"] | None = None
    """What is about to happen. Required with O(state=entered).

    V(network) disarms HA until the cluster is released.

    V(reboot) waits for the node's backups and other tasks.

    V(restart) is for daemons other than corosync, so the node keeps its vote."""
    reason: str = "maintenance"
    """What other runs are told."""
    accept: list[str] = option([])
    """Health checks of Ceph that do not matter, such as V(POOL_NO_REDUNDANCY)."""
    force: bool = False
    """Ask neither quorum nor Ceph, for a step that repairs them. The lock of another run still counts."""
    require_manager: bool = option(True, added="0.3.0")
    """Whether Ceph needs an active manager before a restart of its daemons, and after a step. Without one, the state of its
    data is unknown. Only turn this off for restarts of monitors and managers."""
    patience: int = 600
    """Time in seconds to wait for tasks, HA, quorum and Ceph."""
    timeout: int = 900
    """Time in seconds that the step may take. After that, another controller may take the run for dead."""
