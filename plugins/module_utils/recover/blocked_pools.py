# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Warns if the restore of a VM would hang on Ceph.

At the end of that restore, Proxmox lists the images of all enabled storages (rescan in PVE/QemuServer.pm).
It does not for a container.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..ceph.connection import Ceph
from ..core.errors import ProxmoxError
from ..core.findings import listed
from ..guest_config.guest import VM
from .ledger import Ledger
from .outage import Outage
from .rescue import RESTORE, Rescue


def warn_of_restores(outage: Outage, ledger: Ledger, rescues: Iterable[Rescue], ceph: Ceph | None) -> None:
    """C(ceph): None if it does not answer."""
    vms = [rescue.guest.title for rescue in rescues if rescue.action == RESTORE and rescue.guest.kind is VM]
    storages = sorted(
        one.name for one in outage.view.storages.list_of_ceph("rbd") if one.takes(VM) and not one.is_disabled
    )
    if vms and storages and _may_block(ceph):
        problem = (
            f"the restore of {listed(vms)} may hang, because Proxmox VE then scans Ceph's pools, which may be blocked"
        )
        commands = "; ".join(f"pvesm set {name} --disable 1" for name in storages)
        ledger.warn(problem, f"Until they work again, disable their storages: {commands}")


def _may_block(ceph: Ceph | None) -> bool:
    try:
        return ceph is None or "PG_AVAILABILITY" in ceph.command("health", detail="detail")["checks"]
    except ProxmoxError:
        return True
