# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The installer only erases the disks of the system."""

from __future__ import annotations

from pathlib import Path

import pytest
from validate_in_process import judge

INVENTORY = Path(__file__).parents[1] / "inventories/good/install.yml"


@pytest.mark.parametrize(
    "system, data, erased",
    [
        (["nvme-ACME_S1"], "nvme-ACME_S1_2", True),
        (["nvme-ACME_S1_1"], "nvme-ACME_S1_2", False),
        (["virtio-disk0", "virtio-disk1"], "virtio-disk10", True),
        (["virtio-disk1"], "virtio-disk10", False),
        (["ata-A"], "ata-A", True),
        (["nvme-ACME_S1"], "nvme-ACME_S1-part4", False),
    ],
)
def test_a_filter_must_not_select_data_disks(system: list[str], data: str, erased: bool) -> None:
    variables = {
        "pve_install_disks": [f"/dev/disk/by-id/{name}" for name in system],
        "pve_ceph_osds": [{"device": f"/dev/disk/by-id/{data}"}],
    }
    errors = "\n".join(judge(INVENTORY, variables).errors)
    assert (f"would erase /dev/disk/by-id/{data} of pve_ceph_osds" in errors) is erased
