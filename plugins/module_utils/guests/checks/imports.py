# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Proxmox cannot import, or only imports in part (import-metadata in PVE/API2/Storage/Status.pm)."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ...core.errors import ApiError
from ...core.findings import Finding
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan

_LOSSES = {
    "efi-state-lost": "EFI settings are not imported. If the VM does not boot, select its boot loader in the firmware once",
    "nvme-unsupported": "NVMe disks become SCSI disks, which may have other names in the VM",
}


def check_imported_vm(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    if not (plan.is_new and plan.wanted.source):
        return
    node, volume = plan.wanted.node, plan.wanted.source.volume
    try:
        description = view.storages.describe_import(node, volume)
    except ApiError as error:
        problem = f"cannot read {volume} on {node}: {error.reason}"
        yield plan.refuse_for_now("source", problem, absent=f"volume {volume}", awaits=("guest_image",))
        return
    warnings = description.get("warnings")
    if not isinstance(warnings, list):
        return
    types = {str(warning["type"]) for warning in warnings}
    if "guest-is-running" in types:
        yield plan.refuse(
            "source", "the VM is running", "Shut it down, because its disks would change during the import"
        )
    for loss in sorted(types.intersection(_LOSSES)):
        yield plan.warn("source", _LOSSES[loss])


def check_imported_disks(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    for drive in plan.to_set.drives.values():
        if re.match(r"[^/:]+:iso/", drive.import_from):
            hint = "Download it with type: import, or under a name that ends in .qcow2"
            yield plan.refuse(f"{drive.option}.import_from", "Proxmox imports no volume of the type iso", hint)
