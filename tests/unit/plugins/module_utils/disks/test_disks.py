# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Disks of one machine: only empty ones, all refusals at once, and what is there is recognised."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd.disks import Disk
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError, TaskError
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.converge import (
    create,
    plan,
    publish,
    storages,
    unlisted,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.file_systems import check

from .fake_disks import A, B, C, FakeApi, FakeDisks, disk, in_pool, mounted, one, tree, vdev, wanted


def test_an_empty_disk_is_made_by_its_name_of_today():
    api = FakeApi()
    disks = FakeDisks(disk(A), disk(C))
    missing = plan(api, disks, wanted(one(), one("fast", C, filesystem="xfs"))).missing
    assert api.calls == []
    create(api, disks, missing)
    assert api.calls == [
        ("/nodes/{node}/disks/directory", {"name": "store1", "disk": "sdb", "filesystem": "ext4"}),
        ("/nodes/{node}/disks/directory", {"name": "fast", "disk": "nvme0n1", "filesystem": "xfs"}),
    ]
    assert missing[0].summary() == {
        "name": "store1",
        "path": "/mnt/datastore/store1",
        "devices": [A],
        "filesystem": "ext4",
    }


def test_a_pool_of_several_disks():
    api = FakeApi()
    disks = FakeDisks(disk(A), disk(B))
    create(api, disks, plan(api, disks, wanted(one("tank", A, B, filesystem="zfs", raidlevel="mirror"))).missing)
    assert api.calls == [
        ("/nodes/{node}/disks/zfs", {"name": "tank", "devices": "sdb,sdc", "raidlevel": "mirror"}),
    ]


def test_the_disks_of_a_node():
    """Proxmox VE wants paths where Proxmox Backup Server wants names."""
    api = FakeApi(groups=["old"])
    group = disk(B, {"device": "/dev/sdc", "what": "lvm", "text": "LVM", "volume_group": "old", "logical_volumes": []})
    disks = FakeDisks(disk(A), group, disk(C))
    config = [
        one("thin", A, type="lvmthin"),
        one("old", B, type="lvmthin"),
        one("tank", C, type="zfs", ashift=13, compression="zstd"),
    ]
    missing = plan(api, disks, wanted(*config)).missing
    create(api, disks, missing)
    assert api.calls == [
        ("/nodes/{node}/disks/lvmthin", {"name": "thin", "device": "/dev/sdb"}),
        (
            "/nodes/{node}/disks/zfs",
            {"name": "tank", "devices": "/dev/nvme0n1", "raidlevel": "single", "ashift": 13, "compression": "zstd"},
        ),
    ]
    assert missing[0].summary() == {"name": "thin", "devices": [A], "filesystem": "lvmthin"}
    create(api, disks, wanted(one("dump", A, type="xfs"), one("plain", A, type="lvm")))
    assert api.calls[2:] == [
        ("/nodes/{node}/disks/directory", {"name": "dump", "device": "/dev/sdb", "filesystem": "xfs"}),
        ("/nodes/{node}/disks/lvm", {"name": "plain", "device": "/dev/sdb"}),
    ]


def test_what_is_there_is_left_alone_and_a_running_task_is_awaited():
    api = FakeApi(directories=["store1"])
    assert plan(api, FakeDisks(mounted(A, "/mnt/datastore/store1")), wanted(one())).missing == []
    assert len(api.awaited) == 1
    api = FakeApi(trees={"tank": tree("tank", vdev(f"{A}-part1"))})
    planned = plan(api, FakeDisks(in_pool(A)), wanted(one("tank", filesystem="zfs")))
    assert (planned.missing, planned.steps) == ([], [])


@pytest.mark.parametrize(("directories", "waits"), [(["store1"], 0), ([], 1)])
def test_comparison_only_awaits_tasks_if_something_is_missing(directories, waits):
    api = FakeApi(directories=directories)
    api.only_compares = True
    plan(api, FakeDisks(mounted(A, "/mnt/datastore/store1") if directories else disk(A)), wanted(one()))
    assert len(api.awaited) == waits


def test_without_a_server_the_disks_are_looked_at_all_the_same():
    assert len(plan(None, FakeDisks(disk(A)), wanted(one())).missing) == 1
    with pytest.raises(InputError, match=r"ata-A is not empty: /dev/sdb1: mounted on /srv"):
        plan(None, FakeDisks(mounted(A, "/srv")), wanted(one()))


def test_everything_that_stands_against_it_is_told_at_once():
    unknown = disk(C, empty=False)
    unknown = Disk(unknown.path, {**unknown.facts, "empty": None, "reason": "cannot be read"}, ())
    disks = FakeDisks(mounted(A, "/srv"), mounted(B, "/mnt/datastore/other"), unknown)
    config = [one(), one("other", "/dev/disk/by-id/ata-Y"), one("third", C), one("fourth", "/dev/disk/by-id/ata-Z")]
    api = FakeApi(directories=["other"])
    with pytest.raises(InputError) as error:
        plan(api, disks, wanted(*config))
    assert error.value.fields["problems"] == [
        f"config[store1].devices: {A} is not empty: /dev/sdb1: mounted on /srv. This module never wipes a disk",
        f"config[other].devices: the storage already exists on {B}, but the inventory lists /dev/disk/by-id/ata-Y",
        f"config[third].devices: {C} is not empty: cannot be read. This module never wipes a disk",
        "config[fourth].devices: no disk /dev/disk/by-id/ata-Z. Empty disks: none",
    ]
    assert api.calls == []


def test_a_place_that_is_not_mounted_is_no_place():
    with pytest.raises(InputError, match="exists, but is not mounted on /mnt/datastore/store1"):
        plan(FakeApi(directories=["store1"]), FakeDisks(disk(A)), wanted(one()))


def test_a_task_that_fails_says_which_disk_and_that_something_was_done():
    api = FakeApi(failure=TaskError("UPID:x", "mkfs failed"))
    disks = FakeDisks(disk(A))
    with pytest.raises(
        TaskError, match=r"config\[store1\]: task .* mkfs failed\. Check /dev/disk/by-id/ata-A"
    ) as error:
        create(api, disks, plan(api, disks, wanted(one())).missing)
    assert error.value.fields["changed"] is True


@pytest.mark.parametrize(
    "config, told",
    [
        ([one("a"), one("a", B)], "[a]: listed twice"),
        ([one("a"), one("b")], f"[b].devices: {A} is listed twice"),
        ([one("a", A, B)], "[a].devices: expected one disk for ext4, found 2"),
        (
            [one("a", raidlevel="mirror")],
            "[a].raidlevel: only valid for zfs",
        ),
        (
            [one("a", A, filesystem="zfs", raidlevel="mirror")],
            "[a].devices: expected at least 2 disks for mirror, found 1",
        ),
        (
            [one("a", A, B, filesystem="zfs")],
            "[a].devices: expected one disk for single, found 2",
        ),
    ],
)
def test_lists_that_are_no_good(config: list[dict[str, Any]], told: str):
    assert [str(finding) for finding in check(wanted(*config))] == [told]


class Cluster(FakeApi):
    """With its storages."""

    client = SimpleNamespace(node="pve2")
    storages: tuple[dict[str, str], ...] = ()

    def get(self, path: str) -> Any:
        return list(self.storages) if path == "/storage" else super().get(path)

    def put(self, path: str, **params: Any) -> None:
        self.calls.append((path, params))


def test_a_storage_of_the_cluster_is_extended_to_this_node():
    api = Cluster()
    api.storages = (
        {"storage": "tank", "type": "zfspool", "nodes": "pve1,pve3"},
        {"storage": "everywhere", "type": "zfspool"},
    )
    items = wanted(one("tank", A, type="zfs"), one("everywhere", B, type="zfs"), one("thin", C, type="lvmthin"))
    known = storages(api, items)
    publish(api, unlisted("pve2", items, known), known)
    assert api.calls == [
        ("/storage/tank", {"nodes": "pve1,pve2,pve3"}),
        (
            "/storage",
            {
                "storage": "thin",
                "type": "lvmthin",
                "vgname": "thin",
                "thinpool": "thin",
                "content": "rootdir,images",
                "nodes": "pve2",
            },
        ),
    ]
    with pytest.raises(InputError, match="the cluster has a storage of this name, of type zfspool"):
        plan(api, FakeDisks(disk(A)), wanted(one("tank", A, type="lvm")), known)
