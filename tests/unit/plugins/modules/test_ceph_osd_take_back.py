# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A reinstalled node starts its own OSDs as they are, and wipes nothing."""

import os
import uuid

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import (
    FSID,
    OTHER,
    OsdWorld,
    label,
    tags,
    volumes,
)

GROUP = "ceph-0a0a0a0a-1b1b-4c2c-8d3d-4e4e4e4e4e4e"
DATABASES = "ceph-dbdbdbdb-1b1b-4c2c-8d3d-4e4e4e4e4e4e"
A = "/dev/disk/by-id/ata-SDA"
ACTIVATE = f"vgchange --activate y {GROUP}"


@pytest.fixture
def world(tmp_path, monkeypatch):
    return OsdWorld(tmp_path / "root", monkeypatch)


def survivor(world, fsid=FSID, **row):
    osd = world.osd(4, up=False, **row)
    world.disk("sda", volumes(GROUP, {f"osd-block-{osd}": tags(osd, 4, fsid=fsid)}))
    return osd


def take_back(world, check=False, **entry):
    options = {"take_back_from": "pve1", "allow_wipe": True, "start_failed": False}
    return world.run({"device": A, "wipe": True, **entry}, check=check, **options)


def test_osd_starts_with_its_database(world):
    osd = survivor(world)
    database = world.shared("sdb", DATABASES, [4], size=1, free=1)
    predicted = take_back(world, check=True, db_device=database)
    assert world.writes == []
    assert take_back(world, db_device=database)["changes"] == predicted["changes"] == [{"action": "start", "osd": 4}]
    assert world.writes == [ACTIVATE, f"vgchange --activate y {DATABASES}", f"ceph-volume lvm activate 4 {osd}"]
    assert os.readlink(world.tree.root / "etc/ceph/ceph.conf") == "/etc/pve/ceph.conf"
    assert not take_back(world, db_device=database)["changed"]


def test_osd_that_ceph_has_marked_out_is_marked_in(world):
    osd = survivor(world, **{"in": False, "autoout": True})
    result = take_back(world)
    assert world.writes == [ACTIVATE, f"ceph-volume lvm activate 4 {osd}", "osd in ids=['4']"]
    assert [(one["up"], one["in"]) for one in result["osds"]] == [(True, True)]


def test_osd_that_somebody_has_marked_out_stays_out(world):
    survivor(world, **{"in": False})
    assert "osd.4 is out" in take_back(world)["warnings"][0]
    assert not world.osds[4]["in"]


def test_interrupted_activation_is_repeated(world):
    osd = survivor(world)
    world.tree.write("/var/lib/ceph/osd/ceph-4/block", "")
    world.units[4] = "failed"
    take_back(world)
    assert world.writes == ["systemctl reset-failed ceph-osd@4.service", ACTIVATE, f"ceph-volume lvm activate 4 {osd}"]


def test_osd_without_lvm_gets_its_directory(world):
    world.disk("sda", label(world.osd(4, up=False), number=4, fsid=FSID))
    assert not take_back(world)["failed"]
    assert world.writes == [
        f"ceph-bluestore-tool prime-osd-dir --no-mon-config --dev {A} --path /var/lib/ceph/osd/ceph-4",
        "auth get entity=osd.4",
        "chown -R ceph:ceph /var/lib/ceph/osd/ceph-4",
        "systemctl enable --now ceph-osd@4.service",
    ]
    assert os.readlink(world.tree.root / "var/lib/ceph/osd/ceph-4/block") == A


@pytest.mark.parametrize(
    "prepare, problem",
    [
        (lambda world: survivor(world, host="pve2"), "osd.4 ran on pve2, not on pve1"),
        (lambda world: survivor(world, fsid=OTHER), "No disk is wiped"),
        (lambda world: (survivor(world), world.osds.clear()), "No disk is wiped"),
        (lambda world: (survivor(world), world.osds[4].update(uuid=str(uuid.uuid4()))), "No disk is wiped"),
        (lambda world: world.disk("sda", volumes("data")), "No disk is wiped"),
    ],
    ids=["other host", "other cluster", "purged", "number reused", "no OSD"],
)
def test_other_disk_is_refused_despite_the_consent_to_wipe(world, prepare, problem):
    prepare(world)
    before = world.digest("sda")
    assert problem in take_back(world)["msg"]
    assert (world.writes, world.digest("sda")) == ([], before)


def test_empty_disk_gets_a_new_osd(world):
    world.disk("sda")
    assert [one["action"] for one in take_back(world)["changes"]] == ["create"]


def test_prediction_before_the_installation(world):
    survivor(world)
    world.installed = False
    assert take_back(world, check=True)["changes"] == [{"action": "start", "osd": 4}]
