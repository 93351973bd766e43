"""ZFS on a kernel that has it. The fakes are the answers and trees of fake_disks."""

from __future__ import annotations

import dataclasses

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware import zfs
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import takeover, zpool_import
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.disks import fake_disks
from pve_rehearsal.standin.pvestandin import volumes

from .programs import Node
from .spare_disks import spare_disks

POOL = "contract"
SCAN = " ".join(zpool_import.SCAN.words)
# udev reads a partition table again when zpool has written it, which can remove the partition just as zpool opens it
UNWATCHED = """
mkdir -p /run/udev/rules.d
printf 'KERNEL=="%s", OPTIONS:="nowatch"\\n' $(basename -a $(realpath {0})) > /run/udev/rules.d/99-contract.rules
udevadm control --reload
udevadm trigger --settle {0}
"""


class Fake:
    def __init__(self, root):
        shelf = fake_disks.Shelf("AB", root=root)
        self.machine, self.answers = shelf.machine, shelf.cli.answers
        self.devices, self.guid = [fake_disks.A, fake_disks.B], "77"

    def create(self, level):
        self.level = level
        self.vdevs = fake_disks.layout("mirror:AB") if level else fake_disks.layout("A", "B")

    def abandon(self):
        self.answers[SCAN] = fake_disks.listing(name=POOL, status=fake_disks.FOREIGN)
        self.answers[f"{SCAN} {self.guid}"] = CliError(["zpool"], 1, "", fake_disks.IN_USE)
        self.answers["zfs list"] = fake_disks.datasets(f"baremetal-inspect-{POOL}", f"/{POOL}")

    def lose_first_disk(self):
        self.answers[SCAN] = fake_disks.listing(name=POOL, state="DEGRADED" if self.level else "UNAVAIL")
        self.vdevs = [fake_disks.vdev("mirror-0", fake_disks.gone("65", fake_disks.A), *fake_disks.layout("B"))]

    def tree(self):
        return fake_disks.tree(POOL, *self.vdevs)

    def guids(self):
        return ["65", "66"]


class Real:
    def __init__(self, rack, root, monkeypatch):
        self.node, self.devices = Node(rack), spare_disks(rack)
        self.node.sh(UNWATCHED.format(" ".join(self.devices)))
        self.machine = Machine(root, self.node)
        monkeypatch.setattr(volumes, "_zpool", lambda *words: self.node.answer(["zpool", *words]).text)

    def create(self, level):
        self.node.sh(f"zpool create -m /{POOL} {POOL} {level} {' '.join(self.devices)}; udevadm settle")
        self.guid = self.node.sh(f"zpool get -Hp -o value guid {POOL}").strip()
        self._guids = [
            word for word in self.node.sh(f"zpool status -g {POOL}").split() if word.isdigit() and word != "0"
        ]

    def abandon(self):
        """As a lost installation leaves it: marked as active, with another host ID."""
        self.node.sh(
            f"zpool export {POOL}; [ -e /etc/hostid ] || zgenhostid; mv /etc/hostid /run/hostid; zgenhostid 0c0ffee0\n"
            "trap 'mv /run/hostid /etc/hostid' EXIT\n"
            f"{SCAN} {POOL}; zpool export -F {POOL}; udevadm settle"
        )

    def lose_first_disk(self):
        self.node.sh(f"zpool export {POOL}; udevadm settle")
        self.wipe(self.devices[0])

    def tree(self):
        """As the API reads it from zpool status."""
        return volumes.pool(POOL)

    def guids(self):
        return self._guids[-2:]

    def wipe(self, device):
        self.node.sh(f"[ ! -e {device}-part1 ] || wipefs -aq {device}-part1; wipefs -aq {device}; udevadm settle")


@pytest.fixture
def pool(side, request, tmp_path, monkeypatch):
    if side == "fake":
        yield Fake(tmp_path)
        return
    real = Real(request.getfixturevalue("rack"), tmp_path, monkeypatch)
    yield real
    real.node.sh(f"if zpool list {POOL}; then zpool destroy {POOL}; fi; udevadm settle")
    for device in real.devices:
        real.wipe(device)


def wanted(pool, *consents):
    (system,) = fake_disks.wanted(fake_disks.one(POOL, *pool.devices, type="zfs", raidlevel="mirror"))
    return dataclasses.replace(system, consents=frozenset(consents))


def obstacle(pool, *consents):
    finding = zpool_import._refusal(pool.machine, wanted(pool, *consents), pool.guid)
    return finding and str(finding)


def test_members_of_a_mirror(pool):
    pool.create("mirror")
    (vdev,) = zfs.vdevs(pool.tree())
    assert (vdev.name, vdev.level) == ("mirror-0", "mirror")
    assert [(one.disk, one.healthy, one.missing, one.errors) for one in vdev.members] == [
        (device, True, False, 0) for device in pool.devices
    ]
    assert [zfs.guid(pool.machine, POOL, one) for one in vdev.members] == pool.guids()
    assert zfs.health(pool.tree())["errors"] is None


def test_mirror_without_a_disk_is_imported(pool):
    pool.create("mirror")
    pool.lose_first_disk()
    assert obstacle(pool) is None
    zpool_import.Import(wanted(pool), pool.guid).run(pool.machine)
    lost, kept = zfs.members(pool.tree())
    assert (lost.disk, lost.state, lost.missing, kept.healthy) == (pool.devices[0], "UNAVAIL", True, True)
    assert zfs.guid(pool.machine, POOL, lost) == pool.guids()[0]


def test_stripe_without_a_disk_is_refused(pool):
    pool.create("")
    assert [vdev.level for vdev in zfs.vdevs(pool.tree())] == ["single", "single"]
    pool.lose_first_disk()
    assert "UNAVAIL" in obstacle(pool, "force_import")


def test_pool_of_another_host_needs_force(pool):
    pool.create("mirror")
    pool.abandon()
    assert "force_import" in obstacle(pool)
    assert obstacle(pool, "force_import") is None
    with pytest.raises(CliError, match="force_import"):
        zpool_import.Import(wanted(pool), pool.guid).run(pool.machine)
    # a look at its datasets does not make it this host's
    assert f"on /{POOL}," in str(takeover._refusal(pool.machine, wanted(pool), pool.guid))
    assert "force_import" in obstacle(pool)
    zpool_import.Import(wanted(pool, "force_import"), pool.guid).run(pool.machine)
    assert [one.healthy for one in zfs.members(pool.tree())] == [True, True]
