# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Disks of an old Ceph cluster are only wiped with its FSID. Preflight and ceph_osd judge the same disks alike."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd.disks import Disks
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import (
    FSID,
    OTHER,
    label,
    tags,
    volumes,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_osd_refusals as disks
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_ceph_osd_refusals import (
    GROUP,
    POST,
    UUID,
    WIPE,
    A,
    B,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.preflight import racks

world = disks.world
C = "/dev/disk/by-id/ata-SDC"
THIRD = "33333333-3434-4565-8787-909090909090"
SECOND_OSD = "22222222-1212-4545-8989-cdcdcdcdcdcd"
CONSENT = {"wipe": True, "wipe_fsids": [OTHER]}
AS_DATA, AS_DATABASE = {"device": A}, {"device": B, "db_device": A, "db_size": 1}
OLD_DATABASE = {f"osd-db-{UUID}": tags(UUID, 0, "db", OTHER)}
ZAP = "ceph-bluestore-tool zap-device --yes-i-really-really-mean-it --dev"
LARGE = 4 << 30


def preflight(world, *config, allow_wipe=True, kind="failures", **declared):
    """The failures or warnings of a new node with the disks of C(world)."""
    found = Disks(world.tree.machine, world.tree.devices)
    found.read()
    rack = racks.Rack()
    rack.ceph_hosts, rack.ceph_fsids = racks.HOSTS, (FSID,)
    rack.ceph_osds = {row["uuid"]: "pve3" for row in world.osds.values()}
    rack.facts["pve3"]["disks"] = [disk.facts for disk in found.all.values()]
    rack.declared["pve3"] |= {"ceph_osds": list(config), "ceph_allow_wipe": allow_wipe, **declared}
    return [str(one) for one in getattr(rack.verdict(), kind) if "osd_device_empty" in str(one)]


def assert_refused(world, entry, words, allow_wipe=True):
    before = world.digest("sda")
    (failure,) = preflight(world, entry, allow_wipe=allow_wipe)
    assert words in failure
    for check in (True, False):
        result = world.run(entry, allow_wipe=allow_wipe, check=check)
        assert (result["failed"], world.writes) == (True, [])
        assert words in result["msg"]
    assert world.digest("sda") == before


def old_databases(world, _path=None, **more):
    world.disk("sda", volumes(GROUP, OLD_DATABASE | more), size=LARGE)
    world.lvm["pvs"] = [{"pv_name": "/dev/sda", "vg_name": GROUP, "vg_free": "0"}]


def active_volume(world, tmp_path):
    disks.other_cluster_volume(world, tmp_path)
    world.tree.holder(disks.base(world), "dm-0", "253:0", "ceph-block", "LVM")


@pytest.mark.parametrize(
    ("prepare", "writes"),
    [
        (disks.other_cluster, [WIPE]),
        (disks.copied_label, [WIPE, f"{ZAP} /dev/sda"]),
        (active_volume, [f"{ZAP} /dev/{GROUP}/osd-block-{UUID}", f"vgchange --activate n {GROUP}", WIPE]),
    ],
)
def test_the_disk_is_wiped(world, tmp_path, prepare, writes):
    prepare(world, tmp_path)
    world.tree.write(f"/dev/{GROUP}/osd-block-{UUID}", b"")
    entry = {"device": A, "wipe": True, "wipe_fsids": [OTHER.upper()]}
    assert preflight(world, entry) == []
    predicted = world.run(entry, allow_wipe=True, check=True)
    assert ([one["action"] for one in predicted["changes"]], world.writes) == (["wipe", "create"], [])
    assert world.run(entry, allow_wipe=True)["changes"] == predicted["changes"]
    assert world.writes == [*writes, f"{POST} dev={A}"]


def test_the_consent_spares_the_new_osd(world, tmp_path):
    disks.other_cluster(world, tmp_path)
    assert [world.run(AS_DATA | CONSENT, allow_wipe=True)["changed"] for _run in range(2)] == [True, False]
    assert (world.writes, preflight(world, AS_DATA | CONSENT)) == ([], [])


def test_a_shared_database_device_is_wiped_once(world):
    old_databases(world), world.disk("sdb"), world.disk("sdc")
    config = [{**AS_DATABASE, **CONSENT, "device": device} for device in (B, C)]
    assert preflight(world, *config) == []
    assert not world.run(*config, allow_wipe=True)["failed"]
    assert world.writes == [WIPE, *(f"{POST} db_dev={A} db_dev_size=1.0 dev={device}" for device in (B, C))]


@pytest.mark.parametrize("use", [AS_DATA, AS_DATABASE], ids=["data", "database"])
@pytest.mark.parametrize(
    ("consent", "allow_wipe", "words"),
    [
        ({"wipe": True}, True, f"wipe_fsids: [{OTHER}]"),
        ({"wipe": True, "wipe_fsids": [THIRD]}, True, f"wipe_fsids: [{OTHER}]"),
        ({"wipe": True, "wipe_fsids": [OTHER, FSID]}, True, f"{FSID} is this cluster"),
        ({"wipe_fsids": [OTHER]}, True, "wipe: true"),
        (CONSENT, False, "allow_wipe"),
    ],
    ids=["no FSID", "wrong FSID", "own FSID", "no wipe", "no switch"],
)
def test_each_consent_is_needed(world, use, consent, allow_wipe, words):
    old_databases(world), world.disk("sdb")
    assert_refused(world, use | consent, words, allow_wipe)


def mounted(world, tmp_path):
    disks.other_cluster(world, tmp_path)
    world.tree.write("/proc/self/mountinfo", "1 1 8:0 / /srv rw - ext4 /dev/sda rw\n")


def two_clusters(world, _path):
    old_databases(world, **{f"osd-db-{SECOND_OSD}": tags(SECOND_OSD, 1, "db", THIRD)})


def two_disks(world, _path):
    old_databases(world), world.disk("sdc", volumes(GROUP, OLD_DATABASE))
    world.lvm["pvs"].append({"pv_name": "/dev/sdc", "vg_name": GROUP, "vg_free": "0"})


@pytest.mark.parametrize(
    ("prepare", "words"),
    [
        (mounted, "It is never wiped: mounted on /srv"),
        (two_clusters, f"wipe_fsids: [{OTHER}, {THIRD}]"),
        (two_disks, "also uses"),
        (disks.unknown_cluster, "of an unknown cluster. If nobody needs it, clear it with"),
    ],
)
def test_what_the_consent_does_not_cover(world, tmp_path, prepare, words):
    prepare(world, tmp_path)
    assert_refused(world, AS_DATA | CONSENT, words)


def test_a_volume_that_is_open_or_belongs_to_a_living_osd_stays(world):
    """Preflight cannot tell."""
    old_databases(world), world.disk("sdb")
    world.lvm["lvs"] = [{"vg_name": GROUP, "lv_name": f"osd-db-{UUID}", "lv_device_open": "1", "lv_tags": ""}]
    assert "has open volumes" in world.run(AS_DATABASE | CONSENT, allow_wipe=True)["msg"]
    assert world.writes == []
    world.lvm["lvs"] = []
    world.put("sda", volumes(GROUP, OLD_DATABASE | {f"osd-db-{SECOND_OSD}": tags(world.osd(0), 0, "db")}), LARGE)
    assert "it holds osd.0 of this cluster" in world.run(AS_DATABASE | CONSENT, allow_wipe=True)["msg"]
    assert world.writes == []


def partitions(world, second):
    world.disk("sda", size=LARGE)
    for number, content in enumerate([label(UUID, number=0, fsid=OTHER, role="bluefs db"), second], 1):
        world.tree.partition(disks.base(world), number, f"8:{number}", content)


def reformatted(world):
    world.copy_label(world.disk("sda", disks.ext4(), size=LARGE), label(UUID, number=0, fsid=OTHER))


def test_a_database_device_with_only_old_partitions_is_wiped(world):
    partitions(world, label(SECOND_OSD, number=1, fsid=OTHER, role="bluefs db")), world.disk("sdb")
    assert preflight(world, AS_DATABASE | CONSENT) == []
    assert world.run(AS_DATABASE | CONSENT, allow_wipe=True, check=True)["changes"][0]["action"] == "wipe"


@pytest.mark.parametrize(
    "prepare",
    [
        lambda world: old_databases(world, home=[]),
        lambda world: partitions(world, disks.ext4()),
        lambda world: partitions(world, b"data without a signature"),
        lambda world: partitions(world, volumes("data", {"home": []})),
        lambda world: world.disk("sda", volumes(None), size=LARGE),
        reformatted,
    ],
    ids=["volume", "file system", "unknown partition", "volume on a partition", "no Ceph", "reformatted"],
)
def test_a_database_device_with_other_data_is_never_wiped(world, prepare):
    prepare(world), world.disk("sdb")
    assert_refused(world, AS_DATABASE | CONSENT, "is not empty")


@pytest.mark.parametrize("use", [AS_DATA, AS_DATABASE], ids=["data", "database"])
def test_a_rejoining_node_wipes_nothing(world, use):
    old_databases(world), world.disk("sdb")
    assert len(preflight(world, use | CONSENT, rejoining=True)) == 1
    result = world.run(use | CONSENT, allow_wipe=True, take_back_from="pve1")
    assert (result["failed"], world.writes) == (True, [])
    assert "has no OSD that this cluster knows" in result["msg"]


def test_an_empty_physical_volume_is_no_leftover_on_a_new_node(world):
    world.disk("sda", volumes(None))
    assert_refused(world, AS_DATA, "wipe: true")
    assert preflight(world, {**AS_DATA, "wipe": True}) == []


def test_an_old_osd_without_tags_is_named_before_the_join(world):
    world.disk("sda", volumes(GROUP, {f"osd-block-{UUID}": []}), size=LARGE)
    world.lvm["pvs"] = [{"pv_name": "/dev/sda", "vg_name": GROUP, "vg_free": "0"}]
    assert_refused(world, AS_DATA, "is not empty")
    assert preflight(world, {**AS_DATA, "wipe": True}) == []
    (warning,) = preflight(world, {**AS_DATA, "wipe": True}, kind="warnings")
    assert "ceph-volume lvm zap --destroy /dev/sda" in warning


def test_a_hook_may_still_clear_the_disk(world, tmp_path):
    disks.other_cluster(world, tmp_path)
    assert preflight(world, {**AS_DATA, "wipe": True}, hooks=True) == []


def test_a_text_that_is_no_fsid(world, tmp_path):
    disks.other_cluster(world, tmp_path)
    result = world.run({**AS_DATA, "wipe": True, "wipe_fsids": ["*"]}, allow_wipe=True)
    assert ("expected the FSID of a Ceph cluster" in result["msg"], world.writes) == (True, [])
