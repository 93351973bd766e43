# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a user can ask of the maintenance of a node."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..core.findings import expected
from ..definitions.option import option
from ..guests.options.operations import ConvoyOptions

MIGRATE, INTERRUPT, KEEP = "migrate", "interrupt", "keep"


def _read_rule(_guest: str, rule: object) -> object:
    if rule not in (MIGRATE, INTERRUPT, KEEP):
        raise expected(f"{MIGRATE}, {INTERRUPT} or {KEEP}", rule)
    return rule


@dataclass(frozen=True, kw_only=True)
class MaintenanceOptions(ConvoyOptions):
    state: Literal["present", "absent"] = "present"
    """V(present) starts the maintenance. When the module returns, the node is empty.

    V(absent) ends it, once the Ceph daemons of the node are back."""
    reason: str = "maintenance"
    """Why the node is in maintenance. Other runs show it, with the user and the time."""
    temporary: bool = False
    """The maintenance only serves the work of this playbook, so that the next run of C(upgrade.yml) may end it.

    With O(state=absent), only such a maintenance is ended. What an administrator has begun stays."""
    guests: dict[str, str] = option({}, read_entry=_read_rule, variable="pve_upgrade_guests")
    """What may happen to running guests, by VMID, name, tag, or C(*) for all others. The first entry that names a guest
    counts. AWX only preserves that order if the variable is written as a list.

    With V(migrate), the default, a guest must not be interrupted. If it cannot be migrated live, such as a container or a VM
    with a PCI device, nothing is changed.

    With V(interrupt), such a guest is restarted on another node. If it cannot move, it is shut down until the end of the
    maintenance.

    With V(keep), it keeps running on the node, which must not be rebooted then. The HA manager migrates its VMs anyway. For
    its containers, V(keep) is refused, because it would restart them."""
    quorum: bool = option(True, variable="pve_upgrade_quorum")
    """Refuse the maintenance if the other nodes have no quorum without this one.

    With V(false), their guests keep running, but the cluster cannot be changed until the node is back. Two nodes without a
    QDevice require it. It has no effect with HA resources, because HA would restart the other node."""
    accept: list[str] = option([])
    """Health checks of Ceph that do not matter, such as V(POOL_NO_REDUNDANCY)."""
    patience: int = option(600, variable="pve_upgrade_patience")
    """Time in seconds to wait for running tasks, and for Ceph to be healthy, before and after the work on a node."""
    timeout: int = 3600
    """Time limit for each guest in seconds.

    To shut down, a guest has the C(down) time of its C(startup) option, or else at most 10 minutes."""
