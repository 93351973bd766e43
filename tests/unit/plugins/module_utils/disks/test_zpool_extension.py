# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A pool only grows with consent, by empty disks, and by vdevs like those that it has."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import spec_of
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.options import DatastoreDisk
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.converge import create, plan
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.file_systems import (
    FileSystem,
    check,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import with_effects

from .fake_disks import A, B, C, FakeApi, FakeDisks, Shelf, disk, layout, link, tree, vdev, wanted
from .test_zpool import BOOT

GET = "zpool get -Hp -o name,property,value guid,path tank all-vdevs"


def item(letters, raidlevel, allowed=("tank",), **more):
    config = {"name": "tank", "type": "zfs", "raidlevel": raidlevel, "devices": list(map(link, letters)), **more}
    return FileSystem.from_config(config, {"allow_extend": allowed})


def pool(*groups, **classes):
    return FakeApi(trees={"tank": tree("tank", *layout(*groups), **classes)})


def shelf(*groups):
    pooled = "".join(group.rpartition(":")[2] for group in groups)
    return Shelf(pooled, "".join(sorted(set("ABCDEF") - set(pooled))))


def commands(api, disks, one):
    for step in plan(api, disks, [one]).steps:
        step.run(disks.machine)
    return [line.replace(link(""), "") for line in disks.cli.asked if line != GET]


def refusal(api, disks, one):
    with pytest.raises(InputError) as error:
        commands(api, disks, one)
    assert disks.cli.asked == []
    (problem,) = error.value.fields["problems"]
    return problem.replace(link(""), "")


@pytest.mark.parametrize(
    ("before", "one", "expected", "after"),
    [
        (["A"], item("AB", "mirror"), ["attach tank 65 B"], ["mirror:AB"]),
        (["mirror:AB"], item("CAB", "mirror"), ["attach tank 65 C"], ["mirror:ABC"]),
        (["mirror:AB"], item("ABCD", "raid10"), ["add tank mirror C D"], ["mirror:AB", "mirror:CD"]),
        (["A"], item("CDAB", "raid10"), ["attach tank 65 B", "add tank mirror C D"], ["mirror:AB", "mirror:CD"]),
        (["A", "B"], item("ACBD", "raid10"), ["attach tank 65 C", "attach tank 66 D"], ["mirror:AC", "mirror:BD"]),
        (["raidz1:ABC"], item("ABCDEF", "raidz", vdevs=2), ["add tank raidz D E F"], ["raidz1:ABC", "raidz1:DEF"]),
    ],
)
def test_extension(before, one, expected, after):
    assert commands(pool(*before), shelf(*before), one) == [f"zpool {line}" for line in expected]
    assert commands(pool(*after), shelf(*after), one) == []


@pytest.mark.parametrize("allowed", [(), ("other",), None])
def test_consent_names_the_pool(allowed):
    assert refusal(pool("A"), shelf("A"), item("ABCD", "raid10", allowed)) == (
        "config[tank].devices: the run would attach B as a mirror of A and add C, D as a mirror vdev, which cannot be"
        " undone. If that is intended, add to pve_storage_allow_extend: [tank] (option allow_extend of the module)"
    )


def test_lines_of_the_plan():
    steps = plan(pool("A"), shelf("A"), [item("ABCD", "raid10")]).steps
    assert list(with_effects({"changes": [step.summary() for step in steps]})) == [
        (f"attach disk {B} to ZFS pool tank", ("moves data",)),
        (f"extend ZFS pool tank by a mirror of {C}, {link('D')}", ()),
    ]


@pytest.mark.parametrize(
    ("before", "one", "problem"),
    [
        (["mirror:ABC"], item("ABCDEF", "raid10"), "A, B would be one vdev, but the pool has mirror of A, B, C"),
        (["mirror:AB"], item("ACBD", "raid10"), "A, C would be one vdev"),
        (["raidz2:ABCD"], item("ABCDEF", "raid10"), "A, B would be one vdev"),
        (["mirror:ABC"], item("ABCDEF", "raidz", vdevs=2), "the pool has a mirror vdev, which cannot become raidz"),
        (["raidz1:ABC"], item("ABCDEF", "mirror", vdevs=2), "the pool has a raidz vdev, which cannot become mirror"),
        (["raidz1:ABC"], item("ABCD", "raidz"), "D would widen a raidz vdev"),
        (["A"], item("AB", "single"), "expected one disk for single, found 2"),
        (["mirror:AB"], item("ACDE", "raid10", replace_healthy=True), "more disks than the pool, but lacks B"),
        (["mirror:AB"], item("ABCX", "raid10"), "no disk X"),
        (["mirror:AB"], item("ABX", "mirror"), "no disk X"),
    ],
)
def test_refusals(before, one, problem):
    assert problem in refusal(pool(*before), shelf(*before), one)


def test_unsuitable_disks():
    api, disks = pool("mirror:AB"), shelf("mirror:AB")
    disks.put("C", {"what": "filesystem", "text": "filesystem ext4"})
    assert "C is not empty" in refusal(api, disks, item("ABCD", "raid10"))
    small = Shelf()
    small.put("A", {"what": "zfs", "pool": "tank"}, {"what": "partition", "type": "ZFS", "size": 2 << 30})
    small.put("C", size=1 << 30)
    assert "C is smaller than A" in refusal(pool("A"), small, item("AC", "mirror"))
    twice = item("", "raid10", devices=[A, B, link("D"), "/dev/disk/by-id/wwn-D"])
    assert "are the same disk" in refusal(api, disks, twice)


def test_list_that_changed_nothing_before_still_does():
    """Neither the level nor the order was compared, and a disk that does not exist was ignored."""
    api, disks = pool("mirror:AB", "mirror:CD"), shelf("mirror:AB", "mirror:CD")
    planned = plan(api, disks, [item("ACBDX", "raidz", ())])
    assert (planned.steps, [one.problem for one in planned.warnings]) == ([], [f"no disk {link('X')}"])


def test_backup_server_does_not_extend():
    config = {"name": "tank", "filesystem": "zfs", "raidlevel": "mirror", "devices": [A, B, C]}
    assert "does not extend pools" in refusal(pool("mirror:AB"), shelf("mirror:AB"), *wanted(config))


def test_backup_server_adds_a_special_mirror():
    config = {"name": "tank", "filesystem": "zfs", "raidlevel": "mirror", "devices": [A, B], "special": [C, link("D")]}
    assert config.keys() <= spec_of(DatastoreDisk).keys()
    added = commands(pool("mirror:AB"), shelf("mirror:AB"), *wanted(config))
    assert added == ["zpool add tank special mirror C D"]


def test_special_vdev_grows_with_the_mirror():
    one = item("AB", "mirror", special=[C, link("D")])
    assert commands(pool("A", special=layout("C")), shelf("A", "C"), one) == [
        "zpool attach tank 65 B",
        "zpool attach tank 67 D",
    ]


@pytest.mark.parametrize("allowed", [(), ("other",)])
def test_first_special_vdev_requires_consent(allowed):
    one = item("AB", "mirror", allowed, special=[C, link("D")], log=[link("E")], cache=[link("F")])
    problem = refusal(pool("mirror:AB"), shelf("mirror:AB"), one)
    assert "would add C, D as a special vdev" in problem
    assert "add to pve_storage_allow_extend: [tank]" in problem
    assert plan(FakeApi(), Shelf("", "ABCDEF"), [one]).warnings == []


def test_special_vdev_is_added_with_consent():
    one = item("AB", "mirror", special=[C, link("D")], log=[link("E")], cache=[link("F")])
    planned = plan(pool("mirror:AB"), shelf("mirror:AB"), [one])
    assert ([step.option for step in planned.steps], planned.warnings) == (["log", "cache", "special"], [])


def test_boot_pool_gets_no_mirror_that_cannot_boot():
    disks = shelf("A")
    disks.find(A).facts["boot"] = True
    assert "has an EFI system partition to copy" in refusal(pool("A"), disks, item("AB", "mirror"))


def test_boot_pool_gets_a_bootable_mirror_but_no_vdev(tmp_path):
    (tmp_path / "etc/kernel").mkdir(parents=True)
    (tmp_path / "etc/kernel/proxmox-boot-uuids").write_text("AAAA-BBBB\n")
    api = FakeApi(trees={"tank": tree("tank", vdev(f"{B}-part3"))})
    disks = FakeDisks(BOOT, disk(A), disk(C), disk(link("D")), root=tmp_path)
    assert "the node boots from this pool" in refusal(api, disks, item("BCAD", "raid10"))
    disks.cli.answers["zpool get"] = f"b\tguid\t3\nb\tpath\t{B}-part3\n"
    assert commands(api, disks, item("BC", "mirror")) == [
        "sgdisk --replicate=C /dev/sdc",
        "sgdisk --randomize-guids C",
        "udevadm settle --exit-if-exists=C-part2",
        "udevadm settle --exit-if-exists=C-part3",
        "proxmox-boot-tool format C-part2",
        "proxmox-boot-tool clean",
        "proxmox-boot-tool init C-part2",
        "zpool attach tank 3 C-part3",
    ]


def test_new_pool_with_two_vdevs():
    api, disks, one = FakeApi(), shelf(), item("ABCDEF", "raidz", (), vdevs=2)
    create(api, disks, [one])
    assert api.calls == [
        ("/nodes/{node}/disks/zfs", {"name": "tank", "devices": "/dev/sdA,/dev/sdB,/dev/sdC", "raidlevel": "raidz"})
    ]
    assert commands(api, disks, one) == ["zpool add tank raidz D E F"]


@pytest.mark.parametrize(
    ("one", "problem"),
    [
        (item("ABCDE", "raidz", vdevs=2), "vdevs: 5 disks cannot be split into 2 equal vdevs"),
        (item("ABC", "raidz", vdevs=0), "vdevs: 3 disks cannot be split into 0 equal vdevs"),
        (item("AB", "mirror", vdevs=2), "devices: expected at least 2 disks for mirror in each vdev, found 1"),
        (item("ABCD", "raid10", vdevs=2), "vdevs: only valid for the raidlevels mirror, raidz, raidz2, raidz3"),
        (item("A", None, type="lvm", vdevs=1), "vdevs: only valid for zfs"),
    ],
)
def test_invalid_vdevs(one, problem):
    assert list(map(str, check([one]))) == [f"[tank].{problem}"]
