# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.host.upgrade import upgrade_due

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
    assert upgrade_due(FRESH, own_ceph=True, external_ceph=False)
    assert not upgrade_due(FRESH | state, own_ceph=True, external_ceph=False)


@pytest.mark.parametrize(
    ("library", "external", "due"), [("9.1.7", True, True), ("9.1.10", True, False), ("9.1.7", False, False)]
)
def test_the_library_decides_for_external_ceph(library, external, due):
    node = FRESH | {"packages": {"libpve-storage-perl": library}, "python": {"proxmoxer": True}}
    assert upgrade_due(node, own_ceph=False, external_ceph=external) is due
