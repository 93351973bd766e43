"""ceph_osd on real disks with real daemons: used disks, kills in the middle of a creation, and a dead disk."""

from __future__ import annotations

import os
import random

import pytest
from ceph_under_test import Ceph, wait_for
from osd_under_test import (
    EMPTY,
    KILLER,
    NODE,
    call,
    device,
    entries,
    gone,
    has_answer,
    made,
    node,
    pull_the_plug,
    rows,
    start,
)
from pve_rehearsal.rack import disks as names
from site_under_test import Running

USED = {12: "ext4", 13: "partition", 14: "LVM", 15: "OSD"}
POOL = "ledger"


@pytest.fixture(name="ceph", scope="module")
def fixture_ceph():
    with node("ceph-osd", os.environ.get("RACK_RELEASE", "trixie")) as made:
        yield made


def ends(ceph: Ceph, index: int) -> str:
    """Hash of the first and the last 16 MiB of a disk."""
    path = names.device_name(index)
    return ceph.run(NODE, f"(head -c 16M {path}; tail -c 16M {path}) | sha256sum")


def creations(ceph: Ceph) -> int:
    return ceph.site.writes(NODE).count(f"POST /nodes/{NODE}/ceph/osd")


def test_used_disks_are_refused(ceph: Ceph):
    before = {index: ends(ceph, index) for index in USED}
    for check in (True, False):
        result = call(ceph, check=check, config=entries(ceph, [0, *USED]))
        assert result["failed"]
        assert len(result["problems"]) == len(USED)
        for index, word in USED.items():
            assert [text for text in result["problems"] if device(ceph, index) in text and word in text], result
    assert {index: ends(ceph, index) for index in USED} == before
    assert rows(ceph) == {}


def test_an_osd_of_an_unknown_cluster_is_never_wiped(ceph: Ceph):
    before = ends(ceph, 15)
    config = [{"device": device(ceph, 15), "wipe": True}]
    result = call(ceph, config=config, allow_wipe=True)
    assert result["failed"]
    # the second line of its label
    uuid = ceph.run(NODE, f"head -n 2 {device(ceph, 15)}").splitlines()[1]
    assert [device(ceph, 15) in text and uuid in text for text in result["problems"]] == [True], result
    assert rows(ceph) == {}
    assert ends(ceph, 15) == before


def test_both_words_wipe(ceph: Ceph):
    config = [{"device": device(ceph, index), "wipe": True} for index in (13, 14)]
    before = ends(ceph, 13)
    assert ["allow_wipe" in text for text in call(ceph, config=config)["problems"]] == [True, True]
    assert [one["action"] for one in made(ceph, check=True, config=config, allow_wipe=True)["changes"]] == [
        *("wipe", "wipe", "create", "create")
    ]
    assert ends(ceph, 13) == before
    assert made(ceph, config=config, allow_wipe=True)["changed"]
    assert len(rows(ceph)) == 2
    assert made(ceph, config=config, allow_wipe=True)["changed"] is False
    gone(ceph, (13, 14))


@pytest.mark.parametrize("how", ["everything", "plug"])
def test_killed_in_the_middle(ceph: Ceph, how: str):
    """Ansible, the module, Proxmox's task and what it runs are killed, or the plug is pulled; the next run is enough."""
    config = entries(ceph, EMPTY[:3])
    config[2]["db_device"] = device(ceph, 3)
    moment = round(random.uniform(0, 15), 1)
    print(f"{how}, {moment} s after the first request")
    asked = creations(ceph)
    with Running(start(ceph, config=config)) as running:
        running.until(lambda: creations(ceph) > asked, "the first request", 120, interval=1)
        running.ends_within(moment)
    if how == "everything":
        ceph.site.run(NODE, ["python3", "-c", KILLER])
    else:
        pull_the_plug(ceph)
    wait_for(lambda: has_answer(ceph), "an answer of Ceph", 120)
    print({number: (row["state"], row["uuid"]) for number, row in rows(ceph).items()})
    result = made(ceph, config=config)
    print([one["action"] for one in result["changes"]] if "changes" in result else result)
    assert sorted(rows(ceph)) == [0, 1, 2], "no number is lost or doubled"
    assert all(row["up"] and row["in"] for row in rows(ceph).values())
    assert made(ceph, config=config)["changed"] is False
    gone(ceph, EMPTY[:3])


def test_a_dead_disk(ceph: Ceph):
    """What was written is there afterwards; the new disk has another name, in the same bay."""
    config = entries(ceph, EMPTY[:4])
    made(ceph, config=config)
    ceph.run(NODE, f"ceph osd pool create {POOL} 8 8 replicated osds; ceph osd pool set {POOL} size 3")
    ceph.run(NODE, "mkdir -p /root/o; for n in 1 2 3 4 5 6; do head -c 3M /dev/urandom > /root/o/$n; done")
    ceph.run(NODE, f"cd /root/o; sha256sum * > /root/sums; for n in *; do rados -p {POOL} put object-$n $n; done")
    check = (
        f"cd /root/o; for n in 1 2 3 4 5 6; do rados -p {POOL} get object-$n $n; done; sha256sum -c --quiet /root/sums"
    )
    path = device(ceph, 1)
    number = next(one["id"] for one in made(ceph, state="gathered")["osds"] if one["device"] == path)
    before = rows(ceph)
    ceph.run(NODE, f"systemctl kill -s KILL ceph-osd@{number}; systemctl stop ceph-osd@{number}")
    ceph.run(NODE, f"blkdiscard --force {path}; ln -s $(readlink -f {path}) {path}-new; rm {path}")
    wait_for(lambda: not rows(ceph)[number]["up"], "the end of the OSD", 120)
    config[1] = {"device": f"{path}-new"}
    config[1]["replaces"] = [number]
    changes = made(ceph, config=config)["changes"]
    assert [one["action"] for one in changes] == ["destroy", "create"]
    ceph.settle(seconds=300)
    after = rows(ceph)
    assert sorted(after) == sorted(before)
    assert [key for key in after if after[key]["uuid"] != before[key]["uuid"]] == [number]
    ceph.run(NODE, check)
    assert made(ceph, config=config)["changed"] is False
    ceph.run(NODE, f"ln -s $(readlink -f {path}-new) {path}; rm {path}-new")


def test_one_is_emptied_and_goes(ceph: Ceph):
    """After the one before: four OSDs, three copies."""
    assert len(rows(ceph)) == 4
    result = made(ceph, config=entries(ceph, [0]), state="absent", cleanup=True, drain_timeout=300)
    assert [one["action"] for one in result["changes"]] == ["destroy"]
    assert len(rows(ceph)) == 3
    assert ceph.run(NODE, f"wipefs --noheadings {device(ceph, 0)}") == ""
    ceph.settle()
    # three copies on three OSDs: no further one can go
    refused = call(ceph, config=entries(ceph, [1]), state="absent", drain_timeout=5)
    assert [text for text in refused["problems"] if POOL in text], refused
    assert [(row["up"], row["in"]) for row in rows(ceph).values()] == [(1, 1)] * 3
    ceph.run(NODE, "ceph config set mon mon_allow_pool_delete true")
    ceph.run(NODE, f"ceph osd pool rm {POOL} {POOL} --yes-i-really-really-mean-it")
    gone(ceph, EMPTY[:4])
