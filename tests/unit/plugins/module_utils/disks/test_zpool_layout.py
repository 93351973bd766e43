# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A RAID level or an ashift that an existing pool lacks is reported."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.converge import plan

from .fake_disks import link
from .test_zpool_extension import item, pool, shelf


@pytest.mark.parametrize(
    ("groups", "given", "differs"),
    [
        (["A", "B"], item("AB", "mirror"), True),
        (["raidz1:ABCD"], item("ABCD", "raidz2"), True),
        (["mirror:AB", "mirror:CD"], item("ABCD", "mirror"), True),
        (["mirror:ABCD"], item("ABCD", "raid10"), True),
        (["mirror:AB", "C"], item("AB", "mirror"), True),
        (["mirror:AB", "mirror:CD"], item("ACBD", "raid10"), False),
        (["mirror:AB", "mirror:CD"], item("AB", "mirror"), False),
        (["raidz1:ABC", "raidz1:DEF"], item("ABCDEF", "raidz", vdevs=2), False),
        (["mirror:AB"], item("A", None), False),
        (["A"], item("AB", "mirror"), False),
    ],
)
def test_raid_level_is_compared(groups, given, differs):
    found = plan(pool(*groups), shelf(*groups), [given]).mismatches
    assert [(one.subject, one.option) for one in found] == [("tank", "raidlevel")] * differs


@pytest.mark.parametrize(("ashift", "differs"), [(12, False), (13, True)])
@pytest.mark.parametrize(("group", "level", "of_disk"), [("mirror:AB", "mirror", 9), ("A", None, 12)])
def test_ashift_is_that_of_the_top_level_vdevs(group, level, of_disk, ashift, differs):
    disks = shelf(group)
    rows = [("root-0", 0, "-"), ("mirror-0", 12, "-"), ("ata-A", of_disk, f"{link('A')}-part1"), ("log", 9, "/dev/x")]
    disks.cli.answers["zpool get"] = "".join(
        f"{name}\tashift\t{value}\n{name}\tpath\t{path}\n" for name, value, path in rows
    )
    given = item(group.rpartition(":")[2], level, ashift=ashift)
    assert [one.option for one in plan(pool(group), disks, [given]).mismatches] == ["ashift"] * differs
