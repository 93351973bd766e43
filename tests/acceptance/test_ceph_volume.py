"""ceph_osd with the real ceph-volume, LVM and dm-crypt, which containers do not have. Each test continues the one before."""

from __future__ import annotations

import json
import uuid

import pytest
from ceph_under_test import Ceph, wait_for
from osd_under_test import KILLER, NODE, call, device, first_monitor, made, rows, start
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import PATIENCE, ROOT, Running, Site

pytestmark = pytest.mark.qemu

SPEC = ROOT / "tests/rack/specs/ceph_volume.yml"
# The disks
PLAIN, ENCRYPTED, DATABASES, DOUBLE, NEW, FOREIGN = range(6)
POOL = "ledger"
# For an emulated machine
SECONDS = 1200


@pytest.fixture(name="ceph", scope="module")
def fixture_ceph():
    with Rack.running(load_spec(SPEC, "ceph-volume", "trixie")) as rack:
        ceph = Ceph(Site(rack))
        ceph.site.converge("--tags", "host", "-e", json.dumps(PATIENCE))
        first_monitor(ceph)
        yield ceph


def with_database(ceph, index, **more):
    return {"device": device(ceph, index), "db_device": device(ceph, DATABASES), "db_size": 1, **more}


def both(ceph):
    return [with_database(ceph, PLAIN), with_database(ceph, ENCRYPTED, encrypted=True)]


def converged(ceph, **options):
    """The actions of a run that check mode has predicted, and that leaves nothing to do."""
    options |= {"timeout": SECONDS, "drain_timeout": SECONDS}
    predicted = made(ceph, check=True, **options)["changes"]
    done = made(ceph, **options)["changes"]
    assert done == predicted
    assert made(ceph, **options)["changes"] == []
    return [one["action"] for one in done]


def volumes(ceph, index):
    """The tags of each logical volume on a disk."""
    path = ceph.run(NODE, f"realpath {device(ceph, index)}").strip()
    report = json.loads(ceph.site.run(NODE, ["lvs", "--reportformat", "json", "-o", "lv_tags,devices"]))
    found = [row["lv_tags"] for row in report["report"][0]["lv"] if row["devices"].startswith(f"{path}(")]
    return [dict(tag.partition("=")[::2] for tag in tags.split(",") if tag) for tags in found]


def numbers(ceph, index):
    """The OSDs that have a volume on a disk."""
    return sorted(int(tags["ceph.osd_id"]) for tags in volumes(ceph, index))


def running(ceph):
    return sorted(number for number, row in rows(ceph).items() if row["up"] and row["in"])


def signatures(ceph, index):
    return ceph.run(NODE, f"wipefs --noheadings {device(ceph, index)}")


def decrypted(ceph):
    return ceph.run(NODE, "lsblk --noheadings -o TYPE").split().count("crypt")


def assert_data_is_whole(ceph):
    ceph.settle(seconds=SECONDS)
    ceph.run(NODE, f"rados -p {POOL} get object /root/again && cmp /root/object /root/again")


def test_osds_share_a_disk_for_their_databases(ceph):
    assert converged(ceph, config=both(ceph)) == ["create", "create"]
    assert [numbers(ceph, index) for index in (PLAIN, ENCRYPTED, DATABASES)] == [[0], [1], [0, 1]]
    assert (running(ceph), decrypted(ceph)) == ([0, 1], 2)
    gathered = made(ceph, state="gathered")["gathered"]
    found = {(one["device"], one["db_device"], one.get("encrypted", False)) for one in gathered}
    assert found == {(one["device"], one["db_device"], one.get("encrypted", False)) for one in both(ceph)}

    ceph.run(NODE, f"ceph osd pool create {POOL} 4 4 replicated osds --size 2 --autoscale-mode off")
    ceph.run(NODE, f"head -c 3M /dev/urandom > /root/object; timeout {SECONDS} rados -p {POOL} put object /root/object")
    assert_data_is_whole(ceph)


def test_an_osd_without_its_directory_is_activated(ceph):
    """As after a new installation of its node."""
    ceph.run(NODE, "systemctl stop ceph-osd@1 && umount /var/lib/ceph/osd/ceph-1 && rmdir /var/lib/ceph/osd/ceph-1")
    ceph.run(NODE, "lsblk --list --noheadings -o TYPE,NAME | sed -n 's/^crypt *//p' | xargs -n 1 cryptsetup close")
    wait_for(lambda: running(ceph) == [0], "the end of osd.1", SECONDS)
    assert converged(ceph, config=both(ceph)) == ["start"]
    assert running(ceph) == [0, 1]


def test_the_osds_of_a_reinstalled_node_are_taken_back(ceph):
    """The monitor has to stay, so the test removes what a new installation lacks."""
    before = {number: row["uuid"] for number, row in rows(ceph).items()}
    units = "/etc/systemd/system/multi-user.target.wants/ceph-volume@lvm-*"
    ceph.run(NODE, "systemctl disable --runtime --now ceph-osd@0 ceph-osd@1")
    ceph.run(NODE, f"umount /var/lib/ceph/osd/ceph-? && rmdir /var/lib/ceph/osd/ceph-? && rm {units}")
    ceph.run(NODE, "lsblk --list --noheadings -o TYPE,NAME | sed -n 's/^crypt *//p' | xargs -n 1 cryptsetup close")
    ceph.run(NODE, "vgchange --activate n")
    wait_for(lambda: running(ceph) == [], "the end of both OSDs", SECONDS)
    ceph.run(NODE, "rm /etc/ceph/ceph.conf")
    assert converged(ceph, config=both(ceph), take_back_from=NODE) == ["start", "start"]
    assert {number: row["uuid"] for number, row in rows(ceph).items()} == before
    assert (running(ceph), decrypted(ceph), len(ceph.run(NODE, f"ls {units}").split())) == ([0, 1], 2, 2)
    assert_data_is_whole(ceph)


def test_a_kill_between_two_osds_of_a_disk_is_continued(ceph):
    config = [{"device": device(ceph, DOUBLE), "osds_per_device": 2}]
    second = "until pgrep -f -- '[-]-mkfs.* -i 3 '; do sleep 0.5; done"
    with Running(start(ceph, config=config, timeout=SECONDS), SECONDS) as run:
        run.until(lambda: ceph.command(NODE, ["timeout", "30", "sh", "-c", second])[1] == 0, "a second OSD", SECONDS)
        run.interrupt()
    ceph.site.run(NODE, ["python3", "-c", KILLER])
    wait_for(lambda: running(ceph) == [0, 1, 2], "the first OSD of the disk", SECONDS)
    before = rows(ceph)
    assert converged(ceph, config=config) == ["clean", "complete"]
    assert (numbers(ceph, DOUBLE), running(ceph)) == ([2, 3], [0, 1, 2, 3])
    assert [number for number, row in rows(ceph).items() if row["uuid"] != before[number]["uuid"]] == [3]
    assert_data_is_whole(ceph)


def test_a_namesake_from_another_cluster_prevents_a_removal(ceph):
    """Proxmox would zap both, because it only passes the number."""
    group, osd, path = f"ceph-{uuid.uuid4()}", uuid.uuid4(), device(ceph, FOREIGN)
    tags = {"osd_id": 1, "osd_fsid": osd, "cluster_fsid": uuid.uuid4(), "type": "block"}
    words = " ".join(f"--addtag ceph.{name}={value}" for name, value in tags.items())
    ceph.run(NODE, f"vgcreate {group} {path} && lvcreate -l 100%FREE -n osd-block-{osd} {words} {group}")
    try:
        result = call(ceph, config=[{"device": device(ceph, ENCRYPTED)}], state="absent", cleanup=True)
        assert result["failed"] and [path in text for text in result["problems"]] == [True], result
        assert (numbers(ceph, FOREIGN), running(ceph)) == ([1], [0, 1, 2, 3])
    finally:
        ceph.run(NODE, f"vgremove -f {group} && pvremove {path}")


def test_a_removal_leaves_the_database_of_the_neighbor(ceph):
    config = [{"device": device(ceph, ENCRYPTED)}]
    assert converged(ceph, config=config, state="absent", cleanup=True) == ["destroy"]
    assert (signatures(ceph, ENCRYPTED), decrypted(ceph), numbers(ceph, DATABASES)) == ("", 0, [0])
    since = rows(ceph)[0]["up_from"]
    ceph.run(NODE, "systemctl restart ceph-osd@0")
    wait_for(lambda: rows(ceph)[0]["up_from"] > since, "the return of osd.0", SECONDS)
    assert_data_is_whole(ceph)


def test_a_disk_that_was_pulled_out_is_replaced(ceph):
    """The kernel keeps the mapping of its volume, and its database is still there."""
    before = rows(ceph)[0]["uuid"]
    ceph.run(NODE, f"echo 1 > /sys/block/$(basename $(realpath {device(ceph, PLAIN)}))/device/delete")
    ceph.run(NODE, "systemctl kill -s KILL ceph-osd@0; systemctl stop ceph-osd@0")
    wait_for(lambda: running(ceph) == [2, 3], "the end of osd.0", SECONDS)
    assert converged(ceph, config=[with_database(ceph, NEW, replaces=[0])]) == ["destroy", "create"]
    after = rows(ceph)[0]["uuid"]
    assert after != before
    assert [tags["ceph.osd_fsid"] for index in (NEW, DATABASES) for tags in volumes(ceph, index)] == [after, after]
    assert_data_is_whole(ceph)


def test_a_disk_is_only_wiped_with_cleanup(ceph):
    # only two OSDs stay
    ceph.run(NODE, "ceph osd pool set .mgr size 2")
    config = [{"device": device(ceph, NEW)}]
    assert converged(ceph, config=config, state="absent") == ["destroy"]
    assert volumes(ceph, NEW) == [{}]
    assert converged(ceph, config=config, state="absent", cleanup=True) == ["wipe"]
    assert (signatures(ceph, NEW), running(ceph)) == ("", [2, 3])
    assert_data_is_whole(ceph)
