# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Situations in which a single check stands between ceph_osd and the loss of data."""

from __future__ import annotations

import json
import uuid

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.verdicts import inactive
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import (
    BUS,
    FSID,
    OsdWorld,
    label,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.node.hardware import world as hardware

OSD = "/nodes/pve1/ceph/osd"
GROUP = "ceph-0a0a0a0a-1b1b-4c2c-8d3d-4e4e4e4e4e4e"
A, B, C = (f"/dev/disk/by-id/ata-SD{letter}" for letter in "ABC")


@pytest.fixture
def world(tmp_path, monkeypatch):
    """osd.0 and osd.1 are on this node, and two other nodes can take their data."""
    made = OsdWorld(tmp_path / "root", monkeypatch)
    for number, name in enumerate(("sda", "sdb")):
        made.disk(name, label(made.osd(number), number=number, fsid=FSID))
    made.osd(2, host="pve2")
    made.osd(3, host="pve3")
    made.pools = [{"pool_name": "vm", "crush_rule": 0, "size": 2}]
    return made


def remove(world, *devices, **options):
    return world.run(*({"device": device} for device in devices), state="absent", **options)


def amend(world, command, change):
    """Let `change` edit Ceph's answer to a command."""
    answers = world.answers()
    answer = answers[command]

    def amended(given):
        found = answer(given)
        change(found)
        return found

    world.answers = lambda: {**answers, command: amended}


def mark(world, device):
    """What an interrupted creation of an OSD leaves."""
    world.tree.write("/var/lib/baremetal-proxmox/ceph-osd.json", json.dumps({device: 64 << 20}))


def test_each_osd_is_checked_again_before_it_stops(world, monkeypatch):
    destroy = world._destroy

    def destroy_and_refill(number, params):
        destroy(number, params)
        world.unsafe[1] = "stored_pgs"

    monkeypatch.setattr(world, "_destroy", destroy_and_refill)
    assert "osd.1 still stores placement groups" in remove(world, A, B)["msg"]
    assert (sorted(world.osds), world.osds[1]["up"]) == ([1, 2, 3], True)


def test_force_applies_only_to_the_named_osd(world):
    world.unsafe[0] = "stored_pgs"
    assert "No OSD was destroyed" in remove(world, A, force=[1])["msg"]
    assert world.writes == [f"POST {OSD}/0/out"]


def test_new_manager_does_not_vouch_for_clean_states(world):
    amend(world, "pg stat", lambda answer: answer.update(pg_ready=False))
    assert "the manager has not heard from all OSDs" in remove(world, A)["msg"]
    assert world.writes == [f"POST {OSD}/0/out"]


@pytest.mark.parametrize(
    ("pgmap", "reason"),
    [
        ({"pgs_by_state": [{"state_name": "stale+active+clean", "count": 8}]}, "8 stale+active+clean"),
        ({"pgs_by_state": [{"state_name": "active+recovery_unfound", "count": 8}]}, "8 active+recovery_unfound"),
        ({"num_pgs": 10}, "2 without a state"),
    ],
    ids=["stale", "unfound", "stateless"],
)
def test_dead_osd_stays_while_data_is_unaccounted_for(world, pgmap, reason):
    world.put("sda", b"")
    world.osds[0]["up"], world.units[0] = False, "failed"
    amend(world, "status", lambda answer: answer["pgmap"].update(pgmap))
    assert reason in world.run({"device": A, "replaces": [0]})["msg"]
    assert world.writes == [f"POST {OSD}/0/out"]


def test_unfound_objects_count_before_the_states_show_them():
    pgmap = {"pgs_by_state": [{"state_name": "active+recovering", "count": 8}], "num_pgs": 8, "unfound_objects": 3}
    assert inactive({"mgrmap": {"available": True}, "pgmap": pgmap}) == "3 objects unfound"


def test_removal_refuses_the_db_disk_of_an_osd(world):
    world.disk("sdc", label(world.osds[0]["uuid"], number=0, fsid=FSID, role="bluefs db"))
    assert "holds the DB or WAL of osd.0" in remove(world, C, cleanup=True)["msg"]
    assert world.writes == []


def test_cleanup_refuses_a_disk_in_use(world):
    world.disk("sdc", label(str(uuid.uuid4()), number=7, fsid=FSID))
    world.tree.devices.busy.add("/dev/sdc")
    assert "the disk cannot be wiped: /dev/sdc is in use" in remove(world, C, cleanup=True)["msg"]
    assert world.writes == []


def test_exported_pool_of_a_storage_is_never_wiped(world):
    world.disk("sdc")
    signatures = {"signatures": [{"type": "zfs_member", "label": "tank"}]}
    world.tree.tools.answers["wipefs --no-act --json /dev/sdc"] = json.dumps(signatures)
    world.tree.write("/etc/pve/storage.cfg", "zfspool: guests\n\tpool tank/guests\n")
    result = world.run({"device": C, "wipe": True}, allow_wipe=True)
    assert "the ZFS pool tank is a Proxmox VE storage" in result["msg"]
    assert world.writes == []


def test_old_mark_does_not_cover_later_contents(world):
    mark(world, world.disk("sdc", hardware.luks()))
    assert "set wipe: true" in world.run({"device": C})["msg"]
    assert world.writes == []


@pytest.mark.parametrize("registered", [False, True])
def test_leftovers_on_a_read_only_disk_are_not_wiped(world, registered):
    identity = world.osd(4, up=False, new=True) if registered else str(uuid.uuid4())
    mark(world, world.disk("sdc", label(identity)))
    world.tree.write(f"/sys/devices/{BUS.format(2)}/block/sdc/ro", 1)
    assert "it is read-only" in world.run({"device": C})["msg"]
    assert world.writes == []


def test_new_osd_is_not_purged_while_a_disk_is_unreadable(world):
    world.requested(world.osd(4, up=False, new=True), "10.99.0.11")
    assert world.run({"device": A}, check=True)["changes"] == [{"action": "purge", "osd": 4}]
    world.disk("sdc")
    world.tree.devices.broken.add("/dev/sdc")
    assert (world.run({"device": A})["changed"], world.writes) == (False, [])


@pytest.mark.parametrize(("is_open", "actions"), [("0", ["forget", "create"]), ("1", ["create"])])
def test_untagged_db_volume_is_only_removed_if_closed(world, is_open, actions):
    world.shared("sdc", GROUP, [0], size=30, free=100)
    untagged = {"lv_name": f"osd-db-{uuid.uuid4()}", "lv_tags": "", "lv_device_open": is_open}
    world.lvm["lvs"].append({**world.lvm["lvs"][0], **untagged})
    result = world.run({"device": world.disk("sdd"), "db_device": C, "db_size": 30})
    assert [one["action"] for one in result["changes"]] == actions
