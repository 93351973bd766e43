# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Disks of ZFS pools: dead ones are replaced, healthy ones only on request, and no disk with data is touched."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware.zfs import health
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.converge import create, plan

from .fake_disks import A, B, C, D, FakeApi, FakeDisks, disk, gone, in_pool, mounted, one, tree, vdev, wanted

PART = "-part1"
GONE = gone("5141213111023", A)
HEALTHY_B = vdev(f"{B}{PART}")


def mirror(*members: dict[str, Any], state: str = "DEGRADED", **classes: Any) -> FakeApi:
    return FakeApi(trees={"tank": tree("tank", vdev("mirror-0", *members), state=state, **classes)})


def run(api: FakeApi, disks: FakeDisks, *devices: str, **more: Any) -> list[str]:
    """The commands that change the pool, and none in the second run."""
    item = {"type": "zfs", "raidlevel": "mirror", **more}
    planned = plan(api, disks, wanted(one("tank", *devices, **item)))
    for step in planned.steps:
        step.run(disks.machine)
    return disks.cli.asked


def refusal(api: FakeApi, disks: FakeDisks, *devices: str, **more: Any) -> list[str]:
    with pytest.raises(InputError) as error:
        run(api, disks, *devices, **more)
    assert disks.cli.asked == []
    return error.value.fields["problems"]


def test_a_dead_disk_is_replaced_by_the_one_that_takes_its_place():
    assert run(mirror(GONE, HEALTHY_B), FakeDisks(in_pool(B), disk(C)), C, B) == [
        f"zpool replace tank 5141213111023 {C}"
    ]


def test_a_disk_that_fails_is_identified_by_its_guid():
    """Its name leads to a partition, which zpool takes for a whole disk (zfs_strcmp_pathname)."""
    disks = FakeDisks(in_pool(A), in_pool(B), disk(C))
    disks.cli.answers["zpool get"] = "".join(
        f"{name}\tguid\t{guid}\n{name}\tpath\t{path}\n"
        for name, guid, path in [
            ("root-0", 1, "-"),
            ("mirror-0", 2, "-"),
            ("ata-A", 3, f"{A}{PART}"),
            ("ata-B", 4, f"{B}{PART}"),
        ]
    )
    failing = vdev(f"{A}{PART}", state="FAULTED", msg="too many errors", errors=12)
    assert run(mirror(failing, HEALTHY_B), disks, C, B) == [
        "zpool get -Hp -o name,property,value guid,path tank all-vdevs",
        f"zpool replace tank 3 {C}",
    ]


def test_a_new_disk_in_the_same_slot_has_the_same_name():
    assert run(mirror(GONE, HEALTHY_B), FakeDisks(disk(A), in_pool(B)), A, B) == [
        f"zpool replace tank 5141213111023 {A}"
    ]


REPLACING = vdev("replacing-0", GONE, vdev(f"{C}{PART}", msg="(resilvering)"), state="DEGRADED")


@pytest.mark.parametrize(
    "members, disks, devices",
    [
        ([vdev(f"{A}{PART}"), HEALTHY_B], [in_pool(A), in_pool(B)], [A, B]),
        # the new one does not have all data yet
        ([REPLACING, HEALTHY_B], [in_pool(B), in_pool(C)], [C, B]),
        # still listed, whether it is dead, has lost its label, or has been replaced by hand
        ([GONE, HEALTHY_B], [in_pool(B)], [A, B]),
        (
            [GONE, HEALTHY_B],
            [disk(A, {"device": "/dev/sdb", "what": "partition_table", "text": "gpt"}), in_pool(B)],
            [A, B],
        ),
        ([REPLACING, HEALTHY_B], [in_pool(B), in_pool(C)], [A, B]),
        # a spare stands in
        ([vdev("spare-0", GONE, vdev(f"{D}{PART}")), HEALTHY_B], [in_pool(B), in_pool(D)], [A, B]),
    ],
)
def test_nothing_to_do(members: list[dict[str, Any]], disks: list[Any], devices: list[str]):
    assert run(mirror(*members), FakeDisks(*disks), *devices) == []


def test_a_healthy_disk_is_replaced_on_request_only():
    disks = FakeDisks(in_pool(A), in_pool(B), disk(C))
    api = mirror(vdev(f"{A}{PART}"), HEALTHY_B, state="ONLINE")
    assert refusal(api, disks, C, B) == [
        f"config[tank].devices: {C} would replace {A}, which is healthy. Set replace_healthy: true to replace it"
    ]
    disks.cli.answers["zpool get"] = f"ata-A\tguid\t3\nata-A\tpath\t{A}{PART}\n"
    assert run(api, disks, C, B, replace_healthy=True)[-1] == f"zpool replace tank 3 {C}"


def test_what_stands_against_a_replacement():
    api = mirror(GONE, HEALTHY_B)
    assert refusal(api, FakeDisks(in_pool(B), mounted(C, "/srv")), C, B) == [
        f"config[tank].devices: {C} is not empty: /dev/nvme0n11: mounted on /srv. This module never wipes a disk"
    ]
    assert refusal(mirror(GONE, HEALTHY_B, state="SUSPENDED"), FakeDisks(in_pool(B), disk(C)), C, B) == [
        "config[tank].devices: the pool is SUSPENDED, so no disk can be replaced. Check 'zpool status tank'"
    ]
    assert refusal(api, FakeDisks(in_pool(B), disk(C)), A, B, C) == [
        "config[tank].devices: the pool is DEGRADED, so it cannot be extended."
        " To replace a disk, put the new one in its place. Extend the pool when it is healthy"
    ]


BOOT = disk(
    B,
    {"device": "/dev/sdc2", "what": "partition", "text": "", "number": 2, "type": "EFI system"},
    {"device": "/dev/sdc3", "what": "partition", "text": "", "number": 3, "type": "ZFS"},
    {"device": "/dev/sdc3", "what": "zfs", "text": "ZFS, pool tank", "pool": "tank"},
)
BOOT.facts["boot"] = True


def test_a_disk_that_the_node_boots_from(tmp_path: Path):
    """As in the manual (local-zfs.adoc), but the pool comes last, so that it has no disk without a boot loader."""
    gone = vdev("5141213111023", state="UNAVAIL", msg=f"was {A}-part3")
    api = mirror(gone, vdev(f"{B}-part3"))
    why = "Follow 'Changing a failed bootable device' in the manual of Proxmox VE"
    assert refusal(api, FakeDisks(BOOT, disk(C), root=tmp_path), C, B) == [
        "config[tank].devices: the node boots from this pool, but proxmox-boot-tool does not manage the boot loader of this"
        f" node. {why}"
    ]
    (tmp_path / "etc/kernel").mkdir(parents=True)
    (tmp_path / "etc/kernel/proxmox-boot-uuids").write_text("AAAA-BBBB\n")
    small = disk(C)
    small.facts["size"] -= 1
    assert refusal(api, FakeDisks(BOOT, small, root=tmp_path), C, B) == [
        f"config[tank].devices: the node boots from this pool, but {C} is smaller than {B}. {why}"
    ]
    (tmp_path / "boot/grub").mkdir(parents=True)
    (tmp_path / "boot/grub/grub.cfg").touch()
    assert run(api, FakeDisks(BOOT, disk(C), root=tmp_path), C, B) == [
        f"sgdisk --replicate={C} /dev/sdc",
        f"sgdisk --randomize-guids {C}",
        f"udevadm settle --exit-if-exists={C}-part2",
        f"udevadm settle --exit-if-exists={C}-part3",
        f"proxmox-boot-tool format {C}-part2",
        "proxmox-boot-tool clean",
        f"proxmox-boot-tool init {C}-part2 grub",
        f"zpool replace tank 5141213111023 {C}-part3",
    ]
    # dead, and still listed
    assert run(api, FakeDisks(BOOT, root=tmp_path), A, B) == []


@pytest.mark.parametrize("formatted", [False, True])
def test_interrupted_boot_disk_is_completed(tmp_path, monkeypatch, formatted):
    api = mirror(vdev("5141213111023", state="UNAVAIL", msg=f"was {A}-part3"), vdev(f"{B}-part3"))
    (tmp_path / "etc/kernel").mkdir(parents=True)
    (tmp_path / "etc/kernel/proxmox-boot-uuids").write_text("AAAA-BBBB\n")
    left = [{**part, "device": f"/dev/nvme0n1p{part['number']}"} for part in BOOT.contents[:2]]
    left += [{"device": "/dev/nvme0n1p2", "what": "filesystem", "text": "vfat", "type": "vfat"}] * formatted
    data = {"device": "/dev/nvme0n1p3", "what": "filesystem", "text": "ext4", "type": "ext4"}

    def disks(*contents):
        return FakeDisks(BOOT, disk(C, *contents), root=tmp_path)

    def power_cut(*_arguments, **_options):
        raise KeyboardInterrupt

    assert "is not empty" in refusal(api, disks(*left), C, B)[0]
    first = disks()
    monkeypatch.setattr(first.cli, "run", power_cut)
    with pytest.raises(KeyboardInterrupt):
        run(api, first, C, B)
    assert "is not empty" in refusal(api, disks(*left, data), C, B)[0]
    commands = run(api, disks(*left), C, B)
    assert (f"proxmox-boot-tool format {C}-part2" in commands) != formatted
    assert commands[-2:] == [f"proxmox-boot-tool init {C}-part2", f"zpool replace tank 5141213111023 {C}-part3"]
    assert "is not empty" in refusal(api, disks(*left), C, B)[0]


def test_a_new_disk_with_a_wrong_name_is_a_warning():
    """A degraded pool does not stop the run: its dead disk may be listed by another of its names."""
    planned = plan(
        mirror(GONE, HEALTHY_B),
        FakeDisks(in_pool(B), disk(C)),
        wanted(one("tank", D, B, type="zfs", raidlevel="mirror")),
    )
    assert planned.steps == []
    assert list(map(str, planned.warnings)) == [f"config[tank].devices: no disk {D}. Empty disks: {C}"]
    # one that left the pool earlier still has its data
    planned = plan(
        mirror(GONE, HEALTHY_B),
        FakeDisks(in_pool(B), in_pool(D)),
        wanted(one("tank", D, B, type="zfs", raidlevel="mirror")),
    )
    [warning] = planned.warnings
    assert str(warning).startswith(f"config[tank].devices: {D} is not empty: /dev/sdd1: ZFS, pool tank")


def test_log_and_cache_devices_are_added_and_special_ones_to_a_new_pool():
    letters = [f"/dev/disk/by-id/nvme-{letter}" for letter in "KLMST"]
    cache, log1, log2, special1, special2 = letters
    disks = FakeDisks(in_pool(A), in_pool(B), *(new_disk(link) for link in letters))
    classes = {"log": [log1, log2], "cache": [cache], "special": [special1, special2]}
    members = vdev(f"{A}{PART}"), HEALTHY_B
    expected = [
        f"zpool add tank log mirror {log1} {log2}",
        f"zpool add tank cache {cache}",
        f"zpool add tank special mirror {special1} {special2}",
    ]
    removable = {"log": classes["log"], "cache": classes["cache"]}
    assert run(mirror(*members, state="ONLINE"), disks, A, B, **removable) == expected[:2]
    present = {"logs": [vdev("mirror-1", vdev(log1), vdev(log2))], "cache": [vdev(cache)]}
    disks.cli.asked.clear()
    assert run(mirror(*members, state="ONLINE", **present), disks, A, B, **removable) == []
    # to a new pool
    disks = FakeDisks(disk(A), disk(B), *(new_disk(link) for link in letters))
    assert run(FakeApi(), disks, A, B, **classes) == expected


def new_disk(link: str) -> Any:
    found = disk(A)
    return type(found)(link, {**found.facts, "stable_id": link}, ())


def test_draid():
    item = {"type": "zfs", "raidlevel": "draid", "draid": {"data": 1, "spares": 1}, "special": [D]}
    api, disks = FakeApi(), FakeDisks(disk(A), disk(B), disk(C), disk(D))
    with pytest.raises(InputError, match=r"\[tank\].special: expected 2 disks, as redundant as draid, found 1"):
        plan(api, disks, wanted(one("tank", A, B, C, **item)))
    del item["special"]
    create(api, disks, plan(api, disks, wanted(one("tank", A, B, C, **item))).missing)
    assert api.calls == [
        (
            "/nodes/{node}/disks/zfs",
            {
                "name": "tank",
                "devices": "/dev/sdb,/dev/sdc,/dev/nvme0n1",
                "raidlevel": "draid",
                "draid-config": "data=1,spares=1",
            },
        )
    ]


def test_health():
    answer = tree(
        "tank",
        vdev("mirror-0", REPLACING, vdev(f"{B}{PART}", errors=2), state="DEGRADED"),
        vdev("mirror-1", vdev("/dev/sdd1", state="FAULTED", msg="too many errors", errors=1.2), vdev("/dev/nvme0n1p1")),
        state="DEGRADED",
        spares=[vdev("/dev/sdf1", state="AVAIL")],
    )
    assert health({**answer, "scan": "scrub canceled", "errors": "1 data errors, use '-v' for a list"}) == {
        "pool": "tank",
        "state": "DEGRADED",
        "scan": "scrub canceled",
        "errors": "1 data errors, use '-v' for a list",
        "disks": [
            {"disk": C, "state": "ONLINE", "errors": 0, "reason": None},
            {"disk": B, "state": "ONLINE", "errors": 2, "reason": None},
            {"disk": "/dev/sdd", "state": "FAULTED", "errors": 1, "reason": "too many errors"},
            {"disk": "/dev/nvme0n1", "state": "ONLINE", "errors": 0, "reason": None},
        ],
        "spares": [{"disk": "/dev/sdf", "state": "AVAIL", "errors": 0, "reason": None}],
    }


@pytest.mark.parametrize("state", ["DEGRADED", "FAULTED"])
def test_boot_disk_with_errors_is_the_model_for_a_new_one(tmp_path, state):
    (tmp_path / "etc/kernel").mkdir(parents=True)
    (tmp_path / "etc/kernel/proxmox-boot-uuids").write_text("AAAA-BBBB\n")
    ill = vdev(f"{B}-part3", state=state, msg="too many errors")
    api = mirror(gone("5141213111023", A), ill, vdev(f"{D}{PART}"))
    commands = run(api, FakeDisks(BOOT, in_pool(D), disk(C), root=tmp_path), C, B, D)
    assert commands[0] == f"sgdisk --replicate={C} /dev/sdc"
    assert commands[-2:] == [f"proxmox-boot-tool init {C}-part2", f"zpool replace tank 5141213111023 {C}-part3"]


@pytest.mark.parametrize(
    ("has_flag", "root", "is_refused"),
    [(True, "", True), (False, "tank/ROOT/pve-1", True), (False, "tank2/ROOT", False)],
)
def test_boot_pool_gets_no_disk_without_a_boot_loader(tmp_path, has_flag, root, is_refused):
    (tmp_path / "proc").mkdir()
    (tmp_path / "proc/mounts").write_text(f"{root} / zfs rw 0 0\ntank /tank zfs rw 0 0\n")
    disks = FakeDisks(in_pool(B), disk(C), root=tmp_path)
    disks.find(B).facts["boot"] = has_flag
    if is_refused:
        [problem] = refusal(mirror(GONE, HEALTHY_B), disks, C, B)
        assert "none of its readable disks has an EFI system partition to copy" in problem
    else:
        assert run(mirror(GONE, HEALTHY_B), disks, C, B) == [f"zpool replace tank 5141213111023 {C}"]
