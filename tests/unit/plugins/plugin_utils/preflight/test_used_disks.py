# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Disks that a later phase would refuse stop the run before their node joins."""

import pytest

from . import racks

UUID = "0a0a0a0a-1b1b-4c2c-8d3d-4e4e4e4e4e4e"
REFUSED = [("fail", "pve3", "osd_device_empty")]


@pytest.fixture
def rack():
    """pve3 is new, and has osd.1 of the cluster."""
    found = racks.Rack()
    found.ceph_hosts, found.ceph_fsids, found.ceph_osds = racks.HOSTS, (racks.CLUSTER,), {UUID: "pve3"}
    contents = [{**entry, "osd_fsid": UUID} for entry in racks.osd()]
    found.facts["pve3"]["disks"][1] = racks.disk(empty=False, contents=contents)
    found.declared["pve3"] |= {"ceph_osds": [{"device": "/dev/sdb"}]}
    return found


def consent(rack):
    rack.declared["pve3"] |= {"ceph_osds": [{"device": "/dev/sdb", "wipe": True}], "ceph_allow_wipe": True}


@pytest.mark.parametrize("rejoining", [True, False])
def test_own_osd_is_accepted(rack, rejoining):
    rack.declared["pve3"]["rejoining"] = rejoining
    assert rack.found() == []


def test_purged_osd_is_refused_unless_it_may_be_wiped(rack):
    rack.ceph_osds = {}
    assert rack.found() == REFUSED
    assert "pve_ceph_osds: /dev/sdb is not empty: it holds osd.1" in str(rack.verdict().failures[0])
    consent(rack)
    assert rack.found() == []


def test_rejoining_node_wipes_nothing(rack):
    consent(rack)
    rack.declared["pve3"]["rejoining"] = True
    rack.ceph_osds = {}
    assert rack.found() == REFUSED
    rack.facts["pve3"]["disks"][1]["contents"] = [{"device": "/dev/sdb", "what": "zfs", "text": "ZFS"}]
    assert rack.found() == REFUSED


def test_database_of_a_purged_osd_is_refused(rack):
    rack.facts["pve3"]["disks"].append(racks.disk("sdc"))
    rack.declared["pve3"]["ceph_osds"] = [{"device": "/dev/sdc", "db_device": "/dev/sdb"}]
    assert rack.found() == []
    rack.ceph_osds = {}
    assert rack.found() == REFUSED


def test_osd_of_another_host_may_move_but_is_not_taken_back(rack):
    rack.ceph_osds = {UUID: "pve2"}
    assert rack.found() == []
    rack.declared["pve3"]["rejoining"] = True
    assert rack.found() == REFUSED


def test_nothing_is_purged_without_an_answer_of_the_monitors(rack):
    rack.ceph_osds = None
    assert rack.found() == []


def test_refusal_of_node_storage_names_the_variable(rack):
    rack.declared["pve3"]["storage_problems"] = ["pve_storage_local[tank].devices: not imported"]
    (failure,) = rack.verdict().failures
    assert str(failure) == "pve3: storage_device_usable: pve_storage_local[tank].devices: not imported"
    rack.declared["pve3"]["hooks"] = True
    assert rack.found() == [("warn", "pve3", "storage_device_usable")]


def test_disks_that_could_not_be_checked_are_a_warning(rack):
    rack.declared["pve3"]["storage_failure"] = "lsblk timed out"
    assert rack.found() == [("warn", "pve3", "storage_device_usable")]
