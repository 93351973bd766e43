"""OSDs on partitions and behind multipath, and the space that DBs get by default."""

from __future__ import annotations

import uuid

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import (
    BUS,
    FSID,
    OsdWorld,
    label,
    tags,
    volumes,
)

GIB = 1 << 30


@pytest.fixture
def world(tmp_path, monkeypatch):
    return OsdWorld(tmp_path / "root", monkeypatch)


def base(name):
    return f"/sys/devices/{BUS.format(ord(name[-1]) - ord('a'))}/block/{name}"


def gathered(world):
    result = world.run(state="gathered", check=True)
    return [one["device"] for one in result["gathered"]], result["warnings"]


def test_osd_on_a_partition_is_not_gathered_as_its_disk(world):
    world.disk("sda")
    world.tree.partition(base("sda"), 3, "8:3", label(world.osd(4), number=4, fsid=FSID))
    whole = world.disk("sdb", label(world.osd(5), number=5, fsid=FSID))
    note = "osd.4 is left out and stays as it is: it uses the partition /dev/sda3, not a whole disk."
    assert gathered(world) == ([whole], [note])


def test_db_on_a_partition_is_not_gathered_as_its_disk(world):
    osd = world.osd(0)
    world.disk("sda", label(osd, number=0, fsid=FSID))
    world.disk("sdb")
    world.tree.partition(base("sdb"), 1, "8:17", label(osd, role="bluefs db"))
    devices, (note,) = gathered(world)
    assert (devices, "/dev/sdb1" in note) == ([], True)


def test_each_osd_on_an_nvme_is_noted_with_its_own_partition(world):
    disk = world.tree.disk("nvme0n1", "259:0", "pci0000:00/0000:00:01.0/nvme/nvme0", ids=("by-id/nvme-A",))
    for number in (1, 2):
        world.osd(number)
        world.tree.partition(disk, number, f"259:{number}", physical(world, ("block", number)))
    devices, (first, second) = gathered(world)
    assert (devices, "/dev/nvme0n1p1" in first, "/dev/nvme0n1p2" in second) == ([], True, True)


def physical(world, *parts, group=None, others=()):
    """A physical volume with a logical one for each (role, number), and with C(others) for other purposes."""
    logical = {f"osd-{role}-{uuid.uuid4()}": tags(world.osds[number]["uuid"], number, role) for role, number in parts}
    return volumes(group or f"ceph-{uuid.uuid4()}", logical | {name: [] for name in others})


@pytest.mark.parametrize(
    ("disks", "listed", "reasons"),
    [
        ({"sda": [("block", 0), ("db", 1)], "sdb": [("block", 1)]}, ["SDA"], {1: "holds the data of osd.0"}),
        ({"sda": [("block", 0)], "sdb": [("block", 0)], "sdc": [("block", 1)]}, ["SDC"], {0: "on several disks"}),
        ({"sda": [("block", 0)], "sdb": [("db", 0), ("wal", 0)], "sdc": [("block", 1)]}, ["SDC"], {0: "same disk"}),
        (
            {"sda": [("block", 0), ("block", 1)], "sdb": [("db", 1)]},
            [],
            {0: "shares its disk with osd.1", 1: "several OSDs"},
        ),
        ({"sda": [("block", 0)], "sdb": [("db", 1)]}, ["SDA"], {1: "no disk"}),
    ],
)
def test_layout_that_no_entry_can_describe_is_noted(world, disks, listed, reasons):
    world.osd(0)
    world.osd(1)
    for name, parts in disks.items():
        world.disk(name, physical(world, *parts))
    result = world.run(state="gathered", check=True)
    assert [one["device"] for one in result["gathered"]] == [f"/dev/disk/by-id/ata-{name}" for name in listed]
    for (number, reason), note in zip(reasons.items(), result["warnings"], strict=True):
        assert note.startswith(f"osd.{number} is left out")
        assert reason in note
    again = world.run(*result["gathered"], check=True)
    assert (again["failed"], again["changed"]) == (False, False)


def test_osd_beside_other_volumes_is_not_gathered_as_its_disk(world):
    world.osd(0)
    world.disk("sda", physical(world, ("block", 0), group="guests", others=["vm-100-disk-0"]))
    devices, (note,) = gathered(world)
    assert (devices, "has other volumes" in note) == ([], True)


def two_paths(world, content, *serials, held=True):
    names = [world.disk(name, content) for name in ("sda", "sdb")]
    for name, serial in zip(("sda", "sdb"), serials or ("Z1", "Z1"), strict=True):
        world.tree.write(f"{base(name)}/device/wwid", "naa.5000c50012345678")
        world.tree.write(f"{base(name)}/device/serial", serial)
        if held:
            world.tree.holder(base(name), "dm-0", "253:0", "mpatha", "mpath")
    return names


@pytest.mark.parametrize("held", [True, False])
def test_two_paths_are_one_disk(world, held):
    first, second = two_paths(world, label(world.osd(0), number=0, fsid=FSID), held=held)
    note = "osd.0 is left out and stays as it is: its disk /dev/sda is reached through multipath."
    assert gathered(world) == ([], [note])
    result = world.run({"device": second})
    assert (result["failed"], result["changed"]) == (False, False)
    assert "is already used by" in world.run({"device": first}, {"device": second})["msg"]
    assert "several paths (/dev/sda, /dev/sdb)" in world.run({"device": first}, state="absent", cleanup=True)["msg"]
    assert world.writes == []


def test_db_and_wal_on_two_paths_of_one_disk_are_refused(world):
    first, second = two_paths(world, b"", held=False)
    entry = {"device": world.disk("sdc"), "db_device": first, "wal_device": second}
    assert "/dev/sdb is already used as db_device" in world.run(entry, check=True)["msg"]


def test_copy_on_a_disk_with_the_same_wwid_is_still_refused(world):
    first, _second = two_paths(world, label(world.osd(0), number=0, fsid=FSID), "Z1", "Z2", held=False)
    assert "one of them is a copy" in world.run({"device": first})["msg"]


@pytest.fixture
def entries(world):
    """A tenth of the three disks is 1200 GiB."""
    fast = world.disk("sdd", size=1000 * GIB)
    return [{"device": world.disk(name, size=4000 * GIB), "db_device": fast} for name in ("sda", "sdb", "sdc")]


def test_default_sizes_have_to_fit(world, entries):
    problem = "need 1200 GiB together, but only 1000.0 GiB are free on the disk. Without db_size"
    assert problem in world.run(*entries)["msg"]
    assert world.writes == []
    # the same run may still set bluestore_block_db_size
    (warning,) = world.run(*entries, check=True)["warnings"]
    assert problem in warning
    assert world.run(*entries[:2], {**entries[2], "db_size": 199}, check=True)["warnings"] == []


def test_lvm_needs_room_on_an_empty_db_disk(world, entries):
    assert "LVM needs a few MiB" in world.run(*entries[:2], {**entries[2], "db_size": 200})["msg"]
    assert world.writes == []


def test_settings_of_ceph_replace_the_default_size(world, entries):
    def fits():
        return not world.run(*entries, check=True)["warnings"]

    def stored(section, gib):
        row = {"section": section, "name": "bluestore_block_db_size", "value": str(gib * GIB), "mask": ""}
        world.settings.append({**row, "level": "dev", "can_update_at_runtime": False})

    world.tree.write("/etc/pve/ceph.conf", f"[global]\nbluestore block db size = {300 * GIB}\n")
    assert fits()
    stored("global", 340)
    assert not fits()
    stored("osd", 100)
    assert fits()
