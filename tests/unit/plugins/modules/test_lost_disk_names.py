# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""SATA disks behind a SAS controller, whose names depend on the udev rules of sg3-utils."""

from __future__ import annotations

import json

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd import disk_safety
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd.disks import Disks
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware import disks as hardware
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.converge import plan
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import OsdWorld
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.disks import fake_disks
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.preflight import racks

BY_ID = "/dev/disk/by-id"
SAS = "pci0000:64/0000:65:00.0/host0/port-0:{0}/end_device-0:{0}/target0:0:{0}/0:0:{0}:0"
RAID = "pci0000:00/0000:02:00.0/host0/target0:0:{0}/0:0:{0}:0"
AHCI = "pci0000:00/0000:00:17.0/ata1/host0/target0:0:{0}/0:0:{0}:0"


def ata(number):
    return f"{BY_ID}/ata-ACME_D120EMAZ-11BLFA0_K7Q2ZC{number}"


def wwn(number):
    return f"{BY_ID}/wwn-0x5000c500a1b2c3d{number}"


def add(world, number, *, rules=True, bus=SAS, serial=None, wwn_of=None):
    digits = f"5000c500a1b2c3d{number if wwn_of is None else wwn_of}"
    names = [f"{BY_ID}/scsi-3{digits}" if rules else ata(number), *([wwn(number)] if wwn_of is None else [])]
    base = world.tree.disk(
        f"sd{'abcdef'[number]}",
        f"8:{16 * number}",
        bus.format(number),
        ids=tuple(name.removeprefix("/dev/disk/") for name in names),
        device__vendor="ATA     ",
        device__model="ACME  D120EMAZ-1",
        device__vpd_pg80=b"\x00\x80\x00\x14" + (serial or f"K7Q2ZC{number}").encode().rjust(20),
    )
    world.tree.write(f"/run/udev/data/b8:{16 * number}", f"E:ID_WWN=0x{digits}")
    return base


def facts(world):
    return hardware.disks(world.tree.machine, world.tree.devices, smart=False)


@pytest.fixture
def world(tmp_path, monkeypatch):
    return OsdWorld(tmp_path / "root", monkeypatch)


@pytest.mark.parametrize(
    ("options", "name"),
    [
        ({"rules": False}, wwn(0)),
        ({"rules": True}, wwn(0)),
        ({"rules": False, "bus": RAID}, wwn(0)),
        ({"rules": False, "bus": AHCI}, ata(0)),
    ],
)
def test_the_chosen_name_exists_with_and_without_the_rules(world, options, name):
    add(world, 0, **options)
    assert facts(world)[0]["stable_id"] == name


def test_a_wwn_that_two_disks_have_is_not_chosen(world):
    add(world, 0, rules=False), add(world, 1, rules=False, wwn_of=0)
    assert [disk["stable_id"] for disk in facts(world)] == [ata(0), ata(1)]


@pytest.mark.parametrize(
    ("rules", "name"),
    [
        (True, ata(1)),
        (False, f"{BY_ID}/scsi-35000c500a1b2c3d1"),
        (True, f"{BY_ID}/scsi-SATA_ACME_D120EMAZ-1_K7Q2ZC1"),
    ],
)
def test_an_osd_is_created_and_found_by_a_name_of_other_rules(world, rules, name):
    add(world, 0, rules=rules), add(world, 1, rules=rules)
    assert world.run({"device": name})["changed"]
    assert world.writes == [f"POST /nodes/pve1/ceph/osd dev={wwn(1)}"]
    assert world.run({"device": name})["changed"] is False


@pytest.mark.parametrize(
    "name", [ata(3), ata(1), f"{BY_ID}/ata-OTHER_K7Q2ZC0", f"{BY_ID}/ata-ACME_K7Q2ZC0", ata(0).replace("_K7", "_")]
)
def test_no_disk_is_guessed(world, name):
    add(world, 0), add(world, 1), add(world, 2, serial="K7Q2ZC1")
    assert "does not exist on this node" in world.run({"device": name})["msg"]
    assert world.writes == []


def test_a_partition_is_found(world):
    world.tree.partition(add(world, 0), 1, "8:1")
    world.tree.link(f"{wwn(0)}-part1", "/dev/sda1")
    assert Disks(world.tree.machine, world.tree.devices).real(f"{ata(0)}-part1") == "/dev/sda1"


@pytest.mark.parametrize("rules", [False, True])
def test_the_mark_of_an_interrupted_creation_outlasts_the_name(world, rules):
    add(world, 0, rules=rules), add(world, 1, rules=rules)
    world.tree.write(disk_safety.STATE, json.dumps({ata(0): 64 << 20}))
    marks, disks = disk_safety.Marks(world.tree.machine), Disks(world.tree.machine, world.tree.devices).all.values()
    assert [marks.has(disk) for disk in disks] == [True, False]
    marks.remove(disks)
    assert marks.read() == {}


def test_zfs_gets_names_that_exist(world):
    for number in range(5):
        add(world, number)
    item = fake_disks.one("tank", *map(ata, range(4)), type="zfs", raidlevel="mirror", vdevs=2, cache=[ata(4)])
    planned = plan(fake_disks.FakeApi(), Disks(world.tree.machine, world.tree.devices), fake_disks.wanted(item))
    world.tree.machine.cli = fake_disks.FakeCli()
    for step in planned.steps:
        step.run(world.tree.machine)
    assert world.tree.machine.cli.asked == [
        f"zpool add tank mirror {wwn(2)} {wwn(3)}",
        f"zpool add tank cache {wwn(4)}",
    ]


@pytest.mark.parametrize(("rules", "checks"), [(True, []), (False, [("warn", "pve1", "disk_name_lasts")])])
def test_the_preflight_finds_the_disk_and_warns_before_its_name_goes(world, rules, checks):
    add(world, 1, rules=rules)
    rack = racks.Rack()
    rack.ceph_hosts = racks.HOSTS
    rack.facts["pve1"]["disks"][1:] = facts(world)
    rack.declared["pve1"] |= {"ceph_osds": [{"device": ata(1)}], "ata_names": [ata(1)]}
    assert rack.found() == checks


@pytest.mark.parametrize(("package", "warned"), [("sg3-utils-udev", [0, 2]), ("pve-manager", [])])
def test_an_upgrade_names_what_it_can_remove(world, package, warned):
    for number in range(3):
        add(world, number, rules=False)
    add(world, 3, rules=False, bus=AHCI)
    variables = {
        "inventory_hostname": "pve1",
        "ansible_play_hosts": ["pve1"],
        "groups": {},
        "pve_ceph_osds": [{"device": ata(0)}, {"device": wwn(1)}, {"device": ata(3)}],
        "pve_guests": [{"name": "nas", "vmid": 100, "scsi1": f"{ata(2)}-part1,backup=0"}],
        "__pve_upgrade_found": {"packages": [{"name": package, "from": None, "to": "1"}]},
        "__pve_upgrade_disks": {"facts": {"disks": facts(world)}},
    }
    run = Run(variables, DataLoader())
    assert len(task(run, "upgrade.disks").calls) == bool(warned)
    notes = task(run, "upgrade.disk_names").notes
    assert [number for number in range(4) if any(ata(number) in one and wwn(number) in one for one in notes)] == warned
