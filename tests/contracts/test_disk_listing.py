"""The stand-in's list of disks, from sysfs, udev, lsblk and LVM. The fake is that of the stand-in's unit tests."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.rehearsal.tests.standin.api.disk_programs import EFI, GIB, DiskPrograms

from .programs import Node
from .spare_disks import spare_disks

STANDIN = Path(__file__).parents[2] / "rehearsal/src/pve_rehearsal/standin"
FOLDER = "/run/contract-disks"
GROUP = "contract"
LIST = "import json; from pvestandin import disks; print(json.dumps(disks.listed(smart=False, partitions=True)))"


class Fake:
    name = "sdb"

    def __init__(self, root, monkeypatch):
        monkeypatch.syspath_prepend(STANDIN)
        monkeypatch.setenv("PVE_STANDIN_ROOT", str(root))
        from pvestandin import disks

        self.disks, self.programs = disks, DiskPrograms(root)
        monkeypatch.setattr(disks, "run", self.programs.run)
        self.link = "/dev/disk/by-id/scsi-ONE"
        udev = f"E: ID_SERIAL_SHORT=ONE\nE: DEVLINKS=/dev/disk/by-path/x {self.link}\n"
        self.programs.disk(self.name, gib=1, udev=udev)

    def format(self):
        self.programs.format(self.name, "ext4")

    def mount(self):
        self.programs.mount(self.name)

    def partition(self):
        self.programs.disk(self.name, f"{self.name}1", f"{self.name}2")
        self.programs.format(f"{self.name}1", "vfat", EFI)

    def volume_group(self):
        self.programs.physical_volume(self.name)

    def volume(self, name, *tags):
        self.programs.logical_volume(self.name, name, *tags)

    def listed(self):
        return self.disks.listed(smart=False, partitions=True)


class Real:
    def __init__(self, rack):
        self.node, self.link = Node(rack), spare_disks(rack)[0]
        self.device = self.node.sh(f"realpath {self.link}").strip()
        self.name = Path(self.device).name
        self.undo = [f"rm -r {FOLDER}", f"wipefs -aq {self.device}"]
        archive = subprocess.check_output(["tar", "-cC", STANDIN, "--exclude=__pycache__", "pvestandin"])
        self.node.sh(f"mkdir -p {FOLDER}/mounted")
        rack.exec(self.node.name, ["tar", "-xC", FOLDER], input=archive, check=True)

    def do(self, script, undo=None):
        self.node.sh(f"{script}; udevadm settle")
        if undo:
            self.undo.append(undo)

    def format(self):
        self.do(f"mkfs.ext4 -q {self.device}")

    def mount(self):
        self.do(f"mount {self.device} {FOLDER}/mounted", f"umount {self.device}")

    def partition(self):
        self.do(f"sgdisk -n 1:0:+64M -t 1:{EFI} -n 2:0:+64M {self.device}")
        self.do(f"mkfs.vfat {self.device}1", f"wipefs -aq {self.device}1")

    def volume_group(self):
        self.do(f"vgcreate {GROUP} {self.device}", f"vgremove --yes {GROUP}")

    def volume(self, name, *tags):
        self.do(f"lvcreate --yes -L 8m -n {name} --addtag {' --addtag '.join(tags)} {GROUP}")

    def listed(self):
        return json.loads(self.node.sh(f"PYTHONPATH={FOLDER} python3 -c '{LIST}'"))


@pytest.fixture
def disk(side, request, tmp_path, monkeypatch):
    if side == "fake":
        yield Fake(tmp_path, monkeypatch)
        return
    real = Real(request.getfixturevalue("rack"))
    yield real
    for script in reversed(real.undo):
        real.do(script)


def facts(disk, *keys, suffix=""):
    found = disk.listed()[disk.name + suffix]
    return tuple(found.get(key) for key in keys)


def test_empty_disk(disk):
    found = disk.listed()[disk.name]
    assert (found["devpath"], found["size"], found["gpt"], found["osdid"]) == (f"/dev/{disk.name}", GIB, 0, -1)
    assert found["by_id_link"] == disk.link
    assert disk.link.endswith(found["serial"])
    assert "used" not in found


def test_file_system(disk):
    disk.format()
    assert facts(disk, "used", "mounted") == ("ext4", None)
    disk.mount()
    assert facts(disk, "used", "mounted") == ("ext4", 1)


def test_partitions(disk):
    disk.partition()
    assert facts(disk, "used", "gpt") == ("partitions", 1)
    assert facts(disk, "used", "parent", suffix="1") == ("EFI", f"/dev/{disk.name}")
    assert facts(disk, "used", "type", suffix="2") == (None, "partition")


def test_volumes_of_osds(disk):
    disk.volume_group()
    assert facts(disk, "used", "osdid") == ("LVM", -1)
    disk.volume("osd-block-1", "ceph.osd_id=3", "ceph.encrypted=1")
    disk.volume("osd-block-2", "ceph.osd_id=4")
    disk.volume("osd-db-3", "ceph.osd_id=5")
    assert facts(disk, "used", "osdid-list", "bluestore", "osdencrypted", "db") == ("LVM", ["3", "4"], 1, 1, 1)
