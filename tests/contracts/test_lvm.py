"""LVM on a kernel with device mapper. The fakes are OsdWorld's reports and the disk images that it writes."""

from __future__ import annotations

import base64
import contextlib
import gzip
import uuid

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd import apply, disks
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware import lvm
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Command
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import OsdWorld, tags

from .programs import Node
from .spare_disks import spare_disks

GROUP = "ceph-0a0a0a0a-1b1b-4c2c-8d3d-4e4e4e4e4e4e"
OSD = str(uuid.UUID(int=7))
TAGS = tags(OSD, 0, "db")
SIZE = 256 << 20


class Fake:
    """A group with a volume for the DB of an OSD, and as much free."""

    def __init__(self, root):
        self.world = OsdWorld(root, None)
        self.world.osd(0, up=False, uuid=OSD)
        self.world.shared("sdc", GROUP, [0], size=1, free=1)
        (self.row,) = self.world.lvm["lvs"]
        self.row["lv_size"] = self.world.lvm["pvs"][0]["vg_free"] = str(SIZE)
        self.machine, self.device, self.volume = self.world.tree.machine, "/dev/sdc", self.row["lv_name"]

    def head(self):
        return self.world.bytes("sdc")

    @contextlib.contextmanager
    def opened(self):
        self.row["lv_device_open"] = "1"
        yield
        self.row["lv_device_open"] = "0"


class Real:
    def __init__(self, rack, root):
        self.node, self.volume = Node(rack), f"osd-db-{OSD}"
        self.machine = Machine(root, self.node)
        self.device = self.node.sh(f"realpath {spare_disks(rack)[0]}").strip()
        # The disk has 1 GiB. These are exactly 128 extents after the metadata.
        self.node.sh(
            f"pvcreate --yes --setphysicalvolumesize 513m {self.device}; vgcreate {GROUP} {self.device}\n"
            f"lvcreate --yes -L 256m -n {self.volume} --addtag {' --addtag '.join(TAGS)} {GROUP}; udevadm settle"
        )

    def head(self):
        return gzip.decompress(base64.b64decode(self.node.sh(f"head -c 1M {self.device} | gzip | base64 -w 0")))

    def opened(self):
        return self.node.beside(f"held = open('/dev/{GROUP}/{self.volume}')")


@pytest.fixture
def disk(side, request, tmp_path):
    if side == "fake":
        yield Fake(tmp_path)
        return
    real = Real(request.getfixturevalue("rack"), tmp_path)
    yield real
    real.node.sh(f"udevadm settle; vgremove --yes {GROUP}; pvremove {real.device}; udevadm settle")


def group(disk):
    return disks.VolumeGroups.read(disk.machine).get(GROUP)


def test_report_and_metadata(disk):
    found = group(disk)
    assert (found.devices, found.free, found.open) == ((disk.device,), SIZE, ())
    assert found.sizes == {disk.volume: SIZE}
    assert sorted(found.tags[disk.volume].split(",")) == sorted(TAGS)
    head = disk.head()
    physical = lvm.read_physical_volume(lambda offset, size: head[offset : offset + size])
    assert (physical.group, sorted(physical.volumes[disk.volume])) == (GROUP, sorted(TAGS))


def test_open_volume_is_reported(disk):
    """It keeps the disk from being wiped. With --readonly, LVM does not ask the kernel."""
    with disk.opened():
        assert group(disk).open == (disk.volume,)
        rows = disks._rows(disk.machine, Command((*disks.LVS.words, "--readonly")), "lv")
    assert [row["lv_device_open"] for row in rows if row["vg_name"] == GROUP] == ["-1"]


def test_only_a_closed_volume_is_deactivated_or_removed(disk):
    calls = [(apply.DEACTIVATE, {"group": GROUP}), (apply.LVREMOVE, {"volume": f"{GROUP}/{disk.volume}"})]
    with disk.opened():
        for command, given in calls:
            with pytest.raises(CliError) as caught:
                disk.machine.cli.run(command, **given)
            assert caught.value.rc == 5
    assert group(disk).free == SIZE
    for command, given in calls:
        disk.machine.cli.run(command, **given)
    assert (group(disk).free, group(disk).tags) == (2 * SIZE, {})
