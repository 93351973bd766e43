# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A backup server takes over disks with a datastore, and no others."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import converge as module
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.takeover import LOOK
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import changes

from .fake_disks import FOREIGN, A, B, FakeApi, Shelf, datasets, listing, one, wanted
from .test_zpool_import import SCAN

UNIT = "mnt-datastore-store1.mount"
PLACE = "/mnt/datastore/store1"
LOOKING = " ".join(LOOK.words)
PARTITION = {"what": "partition", "text": "partition"}
EXT4 = {"what": "filesystem", "text": "filesystem ext4", "type": "ext4", "uuid": "1234"}
POOL = one("tank", A, B, filesystem="zfs", raidlevel="mirror")
INSPECT = "baremetal-inspect-tank"


@pytest.fixture
def disks(tmp_path):
    found = Shelf(root=tmp_path)
    found.put("A", PARTITION, EXT4)
    found.cli.answers = {"unshare": "/mnt/.chunks\n", "systemd-escape": f"{UNIT}\n"}
    return found


@pytest.fixture
def pool(tmp_path):
    found = Shelf("AB", root=tmp_path)
    found.cli.answers = {SCAN: listing(status=FOREIGN), "unshare": "/mnt/.chunks\n"}
    found.cli.answers["zfs list"] = datasets(INSPECT, "/mnt/datastore/tank")
    return found


def step(disks, item):
    planned = module.plan(FakeApi(), disks, wanted(item))
    assert (planned.missing, len(planned.steps)) == ([], 1)
    return planned.steps[0]


def refusal(disks, item):
    with pytest.raises(InputError) as error:
        module.plan(FakeApi(), disks, wanted(item))
    return str(error.value)


def test_file_system_is_seen_read_only_and_then_mounted(disks, tmp_path):
    found = step(disks, one())
    assert (disks.cli.asked, list(tmp_path.iterdir())) == ([f"{LOOKING} ext4 ro,noload /dev/sdA1"], [])
    assert list(changes({"changes": [found.summary()]})) == [
        f"take over the datastore in {PLACE} with its backups, on {A}"
    ]
    found.run(disks.machine)
    assert disks.cli.asked[2:] == [f"mount -t ext4 /dev/sdA1 {PLACE}", "systemctl daemon-reload"]
    text = (tmp_path / "etc/systemd/system" / UNIT).read_text()
    assert f"What=/dev/disk/by-uuid/1234\nWhere={PLACE}\nType=ext4\n" in text
    assert (tmp_path / "etc/systemd/system/multi-user.target.wants" / UNIT).is_symlink()


def test_only_an_own_mount_is_completed(disks, tmp_path):
    found = step(disks, one())
    disks.put("A", EXT4, {"what": "mounted", "text": "mounted", "places": [PLACE]})
    assert "is not empty" in refusal(disks, one())
    found.run(disks.machine)
    (tmp_path / "etc/systemd/system" / UNIT).unlink()
    disks.cli.asked.clear()
    step(disks, one()).run(disks.machine)
    assert {line.split()[0] for line in disks.cli.asked} == {"systemd-escape", "systemctl"}
    assert (tmp_path / "etc/systemd/system" / UNIT).exists()


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (lambda disks: disks.cli.answers.clear(), "without a datastore"),
        (lambda disks: disks.put("A", {**EXT4, "type": "xfs"}), "set filesystem: xfs"),
        (lambda disks: disks.put("A", {**EXT4, "type": "ntfs"}), "is not empty"),
        (lambda disks: disks.put("A", EXT4, {**EXT4, "uuid": "5"}), "is not empty"),
        (lambda disks: disks.put("A", EXT4, {"what": "raid", "text": "RAID member"}), "is not empty"),
        (lambda disks: disks.put("A", EXT4, transport="iscsi"), "another host may use this LUN"),
        (lambda disks: disks.put("A", EXT4, transport="nvme-rdma"), "another host may use this LUN"),
        (lambda disks: disks.put("B", EXT4), "not unique"),
        (lambda disks: disks.machine.path(f"{PLACE}/vm").mkdir(parents=True), "would hide its contents"),
    ],
)
def test_anything_else_is_refused(disks, change, message):
    change(disks)
    assert message in refusal(disks, one())
    assert all(line.startswith(LOOKING) for line in disks.cli.asked)


def test_node_takes_over_nothing(disks):
    assert "is not empty" in refusal(disks, one(type="ext4"))
    assert disks.cli.asked == []


def test_pool_is_seen_read_only_and_then_imported(pool):
    step(pool, POOL).run(pool.machine)
    assert pool.cli.asked == [
        f"zpool export {INSPECT}",
        SCAN,
        f"{SCAN} -f -N -o readonly=on -o cachefile=none -t 77 {INSPECT}",
        f"zfs list -H -r -t filesystem -o name,mountpoint {INSPECT}",
        f"{LOOKING} zfs ro,zfsutil {INSPECT}",
        f"zpool export {INSPECT}",
        f"{SCAN} -f 77",
    ]


@pytest.mark.parametrize(
    ("answers", "message"),
    [({"unshare": ""}, "without a datastore"), ({"zfs list": datasets(INSPECT, "/mnt/datastore/tank2")}, "outside of")],
)
def test_other_pool_is_exported_and_refused(pool, answers, message):
    pool.cli.answers |= answers
    assert message in refusal(pool, POOL)
    assert pool.cli.asked[-1] == f"zpool export {INSPECT}"
