# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Preflight finds a LUN that two hosts claim under names without a WWN."""

import pytest

from .racks import HOSTS, Rack

WWN = "600144f028f88a0000005037a95d0001"


@pytest.mark.parametrize(
    ("transport", "wwn", "refused"),
    [("iscsi", f"naa.{WWN}", HOSTS[:2]), ("fc", f"0x{WWN[:-1]}2", ()), ("fc", None, ()), ("usb", f"0x{WWN}", ())],
)
def test_lun_of_two_hosts(transport, wwn, refused):
    rack = Rack()
    for host in HOSTS:
        rack.facts[host]["disks"][1].update(transport=transport, wwn=wwn if host == "pve2" else f"0x{WWN}")
    for host in HOSTS[:2]:
        rack.declared[host]["disks"] = {
            "pve_storage_local": [{"name": "thin", "devices": ["/dev/disk/by-path/pci-sdb"]}]
        }
    assert rack.found() == [("fail", host, "disk_unique") for host in refused]


def test_lun_as_an_osd_of_all_hosts():
    rack = Rack()
    rack.everywhere(ceph_osds=[{"device": "/dev/disk/by-path/pci-sdb"}])
    for host in HOSTS:
        rack.facts[host]["disks"][1].update(transport="sas", wwn=f"0x{WWN}")
    assert rack.found() == [("fail", host, "disk_unique") for host in HOSTS]


def test_disks_of_a_pool_to_import_pass():
    rack = Rack()
    contents = [{"device": "/dev/sdb1", "what": "zfs", "text": "ZFS, pool tank", "pool": "tank"}]
    rack.facts["pve1"]["disks"][1].update(empty=False, contents=contents)
    pool = {"name": "tank", "type": "zfs", "devices": ["/dev/disk/by-path/pci-sdb"]}
    rack.declared["pve1"]["disks"] = {"pve_storage_local": [pool]}
    assert rack.found() == []
