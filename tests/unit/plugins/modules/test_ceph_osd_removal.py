# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""OSDs that go, and those whose disk died."""

from __future__ import annotations

import uuid
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import (
    BUS,
    FSID,
    OTHER,
    Killed,
    OsdWorld,
    label,
    tags,
    volumes,
)

GROUP = "ceph-0a0a0a0a-1b1b-4c2c-8d3d-4e4e4e4e4e4e"
OSD = "/nodes/pve1/ceph/osd"
A, B = "/dev/disk/by-id/ata-SDA", "/dev/disk/by-id/ata-SDB"
POOL = {"pool_name": "vm", "crush_rule": 0, "size": 3}


@pytest.fixture
def world(tmp_path: Path, monkeypatch: Any) -> OsdWorld:
    """osd.0 and osd.1 here, osd.2 and osd.3 elsewhere."""
    made = OsdWorld(tmp_path / "root", monkeypatch)
    for number, name in ((0, "sda"), (1, "sdb")):
        made.disk(name, label(made.osd(number), number=number, fsid=FSID))
    made.osd(2, host="pve2"), made.osd(3, host="pve3")
    made.pools = [POOL]
    return made


def absent(world: OsdWorld, *devices: str, **more: Any) -> dict[str, Any]:
    return world.run(*({"device": device} for device in devices), state="absent", **more)


def test_an_osd_is_emptied_stopped_and_destroyed(world: OsdWorld) -> None:
    predicted = absent(world, A, check=True)
    assert world.writes == []
    result = absent(world, A)
    assert world.writes == [f"POST {OSD}/0/out", "POST /nodes/pve1/ceph/stop service=osd.0", f"DELETE {OSD}/0"]
    assert (result["changes"], result["diff"]) == (predicted["changes"], predicted["diff"])
    assert result["diff"] == {"before": {"osd.0": {"up": True, "in": True, "device": A}}, "after": {}}
    assert world.bytes("sda").startswith(b"bluestore")
    again = absent(world, A)
    assert (again["changed"], world.writes) == (False, [])
    assert "the OSD is already removed, but the disk still holds" in again["warnings"][0]


def test_its_disk_is_emptied_when_told(world: OsdWorld) -> None:
    absent(world, A, cleanup=True)
    assert world.writes[-1] == f"DELETE {OSD}/0 cleanup=1"
    assert world.bytes("sda").count(0) == 64 << 20
    assert absent(world, A, cleanup=True)["changed"] is False


@pytest.mark.parametrize("removed_before", [False, True])
def test_cleanup_removes_the_copies_of_the_label(world: OsdWorld, removed_before: bool) -> None:
    content = label(world.osd(7), number=7, fsid=FSID)
    device = world.disk("sdd", b"" if removed_before else content, size=8 << 30)
    world.copy_label(device, content)
    if removed_before:
        del world.osds[7]
    assert not absent(world, device, cleanup=True)["failed"]
    assert world.writes[-1] == "ceph-bluestore-tool zap-device --yes-i-really-really-mean-it --dev /dev/sdd"
    assert [one["action"] for one in world.run({"device": device})["changes"]] == ["create"]


def test_a_label_copy_of_another_cluster_is_not_removed(world: OsdWorld) -> None:
    device = world.disk("sdd", size=8 << 30)
    world.copy_label(device, label(str(uuid.uuid4()), number=7, fsid=OTHER))
    assert (absent(world, device, cleanup=True)["failed"], world.writes) == (True, [])


def test_the_disk_of_a_running_osd_does_not_count_as_shared(world: OsdWorld) -> None:
    world.tree.devices.busy.add("/dev/sda")
    result = absent(world, A, cleanup=True, check=True)
    assert result["changed"] and not result.get("warnings")


def test_it_waits_until_it_is_safe(world: OsdWorld) -> None:
    world.unsafe[0] = "active"
    result = absent(world, A)
    assert "waited 0 s for osd.0 to be safe to destroy; last seen: osd.0 still serves placement groups" in result["msg"]
    assert "No OSD was destroyed" in result["msg"]
    assert world.writes == [f"POST {OSD}/0/out"]
    assert 0 in world.osds
    absent(world, A, force=[0])
    assert world.writes == ["POST /nodes/pve1/ceph/stop service=osd.0", f"DELETE {OSD}/0"]


@pytest.mark.parametrize("verdict", ["active", "missing_stats", "stored_pgs"])
def test_one_unsafe_osd_keeps_all(world: OsdWorld, verdict: str) -> None:
    world.pools = [{**POOL, "size": 2}]
    world.unsafe[1] = verdict
    assert "last seen: osd.1 " in absent(world, A, B)["msg"]
    assert world.writes == [f"POST {OSD}/0/out", f"POST {OSD}/1/out"]


@pytest.mark.parametrize("answer", [None, "", {}, {"safe_to_destroy": []}, {"safe_to_destroy": [1]}])
def test_answer_without_a_yes_destroys_nothing(world: OsdWorld, monkeypatch: Any, answer: Any) -> None:
    monkeypatch.setattr(world, "_safe", lambda _given: answer)
    assert "Ceph does not call osd.0 safe" in absent(world, A)["msg"]
    assert world.writes == [f"POST {OSD}/0/out"]


@pytest.mark.parametrize(
    "state", ["remapped+peering", "active+remapped+backfill_wait", "stale+active+clean", "unknown"]
)
def test_safe_verdict_needs_clean_placement_groups(world: OsdWorld, state: str) -> None:
    """Ceph says "safe" while they peer, and the monitors still have the clean states from before."""
    world.digest_states = world.states
    world.states = [{"state_name": "active+clean", "count": 5}, {"state_name": state, "count": 3}]
    assert "No OSD was destroyed" in absent(world, A)["msg"]
    assert world.writes == [f"POST {OSD}/0/out"]


def test_cleanup_spares_other_partitions_of_a_db_disk(world: OsdWorld) -> None:
    partitioned(world)
    result = absent(world, A, cleanup=True)
    assert [write for write in world.writes if "wipedisk" in write] == []
    assert "The DB or WAL of osd.0 stays on /dev/disk/by-id/ata-SDC" in result["warnings"][0]


def partitioned(world: OsdWorld) -> None:
    """The DBs of osd.0 and osd.1 are partitions of one disk."""
    parts = [label(world.osds[number]["uuid"], number=number, fsid=FSID, role="bluefs db") for number in (0, 1)]
    world.disk("sdc")
    for index, content in enumerate(parts, 1):
        world.tree.partition(f"/sys/devices/{BUS.format(2)}/block/sdc", index, f"8:{32 + index}", content)


def test_several_are_emptied_together(world: OsdWorld) -> None:
    world.pools = [{**POOL, "size": 2}]
    absent(world, A, B)
    assert world.writes[:2] == [f"POST {OSD}/0/out", f"POST {OSD}/1/out"]
    assert world.ceph is not None
    assert "osd safe-to-destroy ids=0,1" in world.ceph.calls
    assert sorted(world.osds) == [2, 3]


def test_safety_that_cannot_be_reached_is_refused_before(world: OsdWorld) -> None:
    result = absent(world, A, B)
    assert (
        "the pool vm needs 3 buckets of type host with OSDs that are in, but only 2 are left without osd.0, osd.1"
        in result["msg"]
    )
    assert result["problems"][0].startswith("The OSDs would never become safe to destroy: the pool")
    assert world.writes == []
    absent(world, A, B, force=[0, 1])
    assert sorted(world.osds) == [2, 3]


def test_data_that_has_no_room_is_refused_before(world: OsdWorld, monkeypatch: Any) -> None:
    full = {"osd df": lambda _given: {"nodes": [{"id": one, "kb": 1000, "kb_used": 700} for one in world.osds]}}
    answers = world.answers
    monkeypatch.setattr(world, "answers", lambda: answers() | full)
    assert "the data would fill 93% of the remaining OSDs" in absent(world, A)["msg"]
    assert world.writes == []


@pytest.mark.slow
@pytest.mark.parametrize("cleanup", [False, True])
def test_killed_anywhere_the_next_run_goes_on(world: OsdWorld, cleanup: bool) -> None:
    row, content = dict(world.osds[0]), world.bytes("sda")
    for at in range(1, 20):
        world.osds[0], world.units[0] = dict(row), "active"
        world.put("sda", content)
        world.steps, world.kill_at = 0, at
        try:
            absent(world, A, cleanup=cleanup)
        except Killed:
            world.kill_at = None
            assert not absent(world, A, cleanup=cleanup)["failed"], at
        else:
            assert at > 6
            return
        assert sorted(world.osds) == [1, 2, 3], at
        assert absent(world, A, cleanup=cleanup)["changed"] is False, at
        assert (world.bytes("sda").count(0) == 64 << 20) == cleanup, at
    raise AssertionError("it was always killed")


def test_what_proxmox_does_not_find_is_purged(world: OsdWorld) -> None:
    """A kill has left it in the map without a place in the CRUSH tree."""
    world.osds[0].update({"placed": False, "up": False, "in": False})
    world.units[0] = "inactive"
    absent(world, A, cleanup=True)
    assert world.writes == [
        "osd purge-actual id=0 yes_i_really_mean_it=True",
        "systemctl disable ceph-osd@0.service",
        "PUT /nodes/pve1/disks/wipedisk disk=/dev/sda",
    ]


def test_volumes_of_what_proxmox_does_not_find(world: OsdWorld) -> None:
    osd = world.osd(4, up=False, placed=False, **{"in": False})
    world.disk("sdc", volumes(GROUP, {f"osd-block-{osd}": tags(osd, 4)}))
    absent(world, "/dev/disk/by-id/ata-SDC", cleanup=True)
    zap = f"ceph-volume lvm zap --destroy --osd-fsid {osd}"
    assert world.writes == [
        "osd purge-actual id=4 yes_i_really_mean_it=True",
        "systemctl disable ceph-osd@4.service",
        zap,
    ]


def test_an_osd_under_another_crush_host(world: OsdWorld) -> None:
    """Proxmox goes by CRUSH; the setting that kept it there does not wait for the next OSD of its number."""
    world.osds[0]["crush_host"] = "pve1-fast"
    absent(world, A)
    assert world.writes == [
        f"POST {OSD}/0/out",
        "POST /nodes/pve1/ceph/stop service=osd.0",
        "osd purge-actual id=0 yes_i_really_mean_it=True",
        "systemctl disable ceph-osd@0.service",
        "config rm name=crush_location who=osd.0",
    ]


def test_disks_without_an_osd_stay_as_they_are(world: OsdWorld) -> None:
    world.disk("sdc"), world.disk("sdd", label(str(uuid.uuid4()), number=0, fsid=OTHER))
    assert absent(world, "/dev/disk/by-id/ata-SDC", cleanup=True)["changed"] is False
    result = absent(world, "/dev/disk/by-id/ata-SDD", cleanup=True)
    assert f"the disk holds osd.0 of the cluster {OTHER}, not an OSD of this cluster" in result["msg"]
    assert "there is nothing to remove" in absent(world, "/dev/disk/by-id/gone")["warnings"][0]
    assert world.writes == []


@pytest.mark.parametrize("fsid", [OTHER, FSID])
def test_another_osd_of_its_number_would_be_wiped_with_it(world: OsdWorld, fsid: str) -> None:
    """Proxmox zaps by number, also the disk of another cluster."""
    other = str(uuid.uuid4())
    world.disk("sdc", volumes(GROUP, {f"osd-block-{other}": tags(other, 0, fsid=fsid)}))
    result = absent(world, A)
    assert f"/dev/disk/by-id/ata-SDC holds osd.0 of the cluster {fsid}" in result["msg"]
    die(world)
    for call in ({"osds": [0], "state": "absent"}, {"config": [{"device": A, "replaces": [0]}]}):
        config = call.pop("config", [])
        assert "Proxmox removes OSDs by number" in world.run(*config, **call)["msg"]
    assert world.writes == []


def test_an_osd_that_was_never_whole_goes_at_once(world: OsdWorld) -> None:
    osd = world.osd(4, up=False, new=True)
    world.disk("sdc", label(osd, number=4, fsid=FSID))
    absent(world, "/dev/disk/by-id/ata-SDC")
    assert world.writes == [
        "systemctl stop ceph-osd@4.service",
        "PUT /nodes/pve1/disks/wipedisk disk=/dev/sdc",
        "osd purge-new id=4 yes_i_really_mean_it=True",
    ]


# -- dead disks


def die(world: OsdWorld, number: int = 0, name: str = "sda") -> None:
    """The disk is another one, new and empty, and the daemon is down."""
    world.put(name, b"")
    world.osds[number]["up"], world.units[number] = False, "failed"


def test_a_dead_disk_is_replaced_in_one_run(world: OsdWorld) -> None:
    die(world)
    warned = world.run({"device": B})["warnings"]
    assert warned == [
        "osd.0 is down and its disk is missing. If a new disk replaces it, set 'replaces: [0]' on the entry of that disk;"
        " otherwise remove it with state: absent and osds: [0]."
    ]
    old = world.osds[0]["uuid"]
    config = [{"device": A, "replaces": [0]}, {"device": B}]
    predicted = world.run(*config, check=True)
    assert predicted["changes"] == [{"action": "destroy", "osd": 0}, {"action": "create", "device": A}]
    assert predicted["diff"]["before"]["osd.0"] == {"up": False, "in": True, "device": "missing"}
    world.run(*config)
    assert world.writes == [f"POST {OSD}/0/out", f"DELETE {OSD}/0", f"POST {OSD} dev={A}"]
    assert world.osds[0]["up"]
    assert world.osds[0]["uuid"] != old
    # the word stays in the inventory, and the new OSD has the old number
    again = world.run(*config)
    assert (again["changed"], world.writes) == (False, [])


def test_without_the_word_the_dead_one_stays(world: OsdWorld) -> None:
    die(world)
    world.run({"device": A})
    assert world.writes == [f"POST {OSD} dev={A}"]
    assert sorted(world.osds) == [0, 1, 2, 3, 4]


def test_replacing_is_refused_for_what_is_not_dead(world: OsdWorld) -> None:
    world.disk("sdc")
    new = "/dev/disk/by-id/ata-SDC"
    assert "osd.0 is still running" in world.run({"device": new, "replaces": [0]})["msg"]
    world.osds[0]["up"], world.units[0] = False, "inactive"
    assert f"osd.0 still has its disk, {A}" in world.run({"device": new, "replaces": [0]})["msg"]
    world.osds[2]["up"] = False
    assert "osd.2 is on pve2, not on pve1" in world.run({"device": new, "replaces": [2]})["msg"]
    assert world.writes == []
    # a number that nobody has is no reason to stop: the run before may have removed it
    assert [one["action"] for one in world.run({"device": new, "replaces": [9]}, check=True)["changes"]] == ["create"]


def test_the_last_copy_is_not_given_up(world: OsdWorld) -> None:
    die(world)
    world.states = [{"state_name": "active+clean", "count": 6}, {"state_name": "down", "count": 2}]
    result = world.run({"device": A, "replaces": [0]})
    assert "all placement groups to be active; last seen: 2 down" in result["msg"]
    assert "last copy" in result["msg"]
    assert world.writes == [f"POST {OSD}/0/out"]
    world.run({"device": A, "replaces": [0]}, force=[0])
    assert world.writes == [f"DELETE {OSD}/0", f"POST {OSD} dev={A}"]


def test_outdated_states_do_not_give_up_a_dead_osd(world: OsdWorld) -> None:
    die(world)
    world.manager = False
    assert "no active manager" in world.run({"device": A, "replaces": [0]})["msg"]
    assert 0 in world.osds


def shared_db(world: OsdWorld, free: int = 0) -> list[dict[str, Any]]:
    """osd.0 is dead, and has its DB next to that of osd.1. The entries that replace it."""
    die(world)
    fast = world.shared("sdc", GROUP, [0, 1], size=30, free=free)
    return [{"device": B, "db_device": fast}, {"device": A, "db_device": fast, "db_size": 30, "replaces": [0]}]


def test_replacement_frees_only_its_own_db_volume(world: OsdWorld) -> None:
    config = shared_db(world)
    fast, old, kept = config[0]["db_device"], world.osds[0]["uuid"], world.lvm["lvs"][1]
    predicted = world.run(*config, check=True)
    assert predicted["changes"] == [
        {"action": "destroy", "osd": 0, "frees": fast},
        {"action": "create", "device": A, "db_device": fast},
    ]
    assert world.run(*config)["changes"] == predicted["changes"]
    assert world.writes == [
        f"POST {OSD}/0/out",
        f"ceph-volume lvm zap --destroy --osd-fsid {old}",
        f"DELETE {OSD}/0",
        f"POST {OSD} db_dev={fast} db_dev_size=30.0 dev={A}",
    ]
    assert kept in world.lvm["lvs"]
    assert world.run(*config)["changed"] is False


def test_freed_db_volume_counts_once(world: OsdWorld) -> None:
    config = shared_db(world, free=5)
    config[1]["db_size"] = 36
    assert "need 36 GiB together, but only 35.0 GiB are free" in world.run(*config)["msg"]


def test_db_volume_stays_while_data_is_missing(world: OsdWorld) -> None:
    config = shared_db(world)
    world.states = [{"state_name": "down", "count": 8}]
    assert "last copy" in world.run(*config)["msg"]
    assert world.writes == [f"POST {OSD}/0/out"]


def test_killed_while_freeing_a_db_volume(world: OsdWorld) -> None:
    config = shared_db(world)
    world.kill_at = 3
    with pytest.raises(Killed):
        world.run(*config)
    world.kill_at = None
    assert world.run(*config)["changed"] is True
    assert [row["up"] for row in world.osds.values()] == [True] * 4


def test_dead_osd_with_a_shared_db_is_named_and_removable(world: OsdWorld) -> None:
    config = shared_db(world)
    assert "set 'replaces: [0]'" in world.run(config[0])["warnings"][0]
    absent(world, osds=[0])
    assert (sorted(world.osds), len(world.lvm["lvs"])) == ([1, 2, 3], 1)


def test_replacement_reuses_a_db_disk_of_its_own(world: OsdWorld) -> None:
    die(world)
    fast = world.disk("sdc", label(world.osds[0]["uuid"], number=0, fsid=FSID, role="bluefs db"))
    assert world.run({"device": A, "db_device": fast, "replaces": [0]})["changed"] is True
    assert world.writes[1:3] == ["PUT /nodes/pve1/disks/wipedisk disk=/dev/sdc", f"DELETE {OSD}/0"]


def test_advice_never_removes_a_disk_that_others_use(world: OsdWorld) -> None:
    stopped, running = world.osd(4, up=False), world.osd(5)
    logical = {f"osd-block-{stopped}": tags(stopped, 4), f"osd-block-{running}": tags(running, 5)}
    world.disk("sdc", volumes(GROUP, logical))
    message = world.run({"device": world.disk("sdd"), "replaces": [4]})["msg"]
    assert "also holds osd.5" in message
    assert "Remove the disk" not in message


def test_degraded_data_is_no_reason_to_wait(world: OsdWorld) -> None:
    """With as many hosts as copies, the data cannot be whole before the new disk is there."""
    die(world)
    world.states = [{"state_name": "active+undersized+degraded", "count": 8}]
    assert world.run({"device": A, "replaces": [0]})["changed"] is True


def test_killed_while_replacing(world: OsdWorld) -> None:
    row = dict(world.osds[0])
    for at in range(1, 20):
        world.osds[0] = dict(row)
        die(world)
        world.steps, world.kill_at = 0, at
        try:
            world.run({"device": A, "replaces": [0]})
        except Killed:
            world.kill_at = None
            assert not world.run({"device": A, "replaces": [0]})["failed"], at
        else:
            assert at > 8
            return
        assert sorted(world.osds) == [0, 1, 2, 3], at
        assert world.run({"device": A, "replaces": [0]})["changed"] is False, at
    raise AssertionError("it was always killed")


def test_a_dead_osd_without_a_successor(world: OsdWorld) -> None:
    die(world)
    world.unsafe[0] = "missing_stats"
    assert "osd.0 to be safe to destroy; last seen: osd.0 has not reported" in absent(world, osds=[0])["msg"]
    world.unsafe.clear()
    absent(world, osds=[0])
    assert world.writes == [f"DELETE {OSD}/0"]
    assert absent(world, osds=[0])["changed"] is False


def test_a_number_removes_only_what_is_dead(world: OsdWorld) -> None:
    """Numbers are given anew; one that is left in an inventory must not hit the next OSD."""
    result = absent(world, osds=[1, 2])
    assert f"osds: osd.1 still has its disk, {B}" in result["msg"]
    assert "osds: osd.2 is on pve2, not on pve1" in result["msg"]
    assert world.writes == []
