# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

import pytest
from ansible_collections.baremetal.proxmox.plugins.filter.host_upgrade_due import host_upgrade_due

FRESH = {
    "proxmox": {"installed": True},
    "unfinished": {"install": False},
    "cluster": {"member": False},
    "guests": 0,
    "packages": {},
}


@pytest.mark.parametrize(
    "state",
    [
        *({"packages": {name: "1"}} for name in ("ceph-base", "corosync-qnetd", "proxmox-backup-server")),
        {"guests": 1},
        {"guests": None},
        {"cluster": {"member": True}},
        {"proxmox": {"installed": False}},
        {"unfinished": {"install": True}},
    ],
)
def test_only_a_fresh_node_is_upgraded(state):
    assert host_upgrade_due(FRESH, ["pve1"], 0)
    assert not host_upgrade_due(FRESH | state, ["pve1"], 0)


@pytest.mark.parametrize(
    ("library", "external", "due"), [("9.1.7", 1, True), ("9.1.10", 1, False), ("9.1.7", 0, False)]
)
def test_the_library_decides_for_external_ceph(library, external, due):
    node = FRESH | {"packages": {"libpve-storage-perl": library}, "python": {"proxmoxer": True}}
    assert host_upgrade_due(node, [], external) is due
