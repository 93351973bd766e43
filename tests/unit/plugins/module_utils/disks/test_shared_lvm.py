# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A volume group is created once and only on an empty LUN. The signatures are read by the real wipefs."""

import contextlib
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import storage as gather
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware import lvm
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import shared_lvm
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules import storage_shared_lvm
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import changes

from ..node.hardware import world

WWID = "3600144f028f88a0000005037a95d0001"
SINGLE, MULTIPATH = f"/dev/disk/by-id/scsi-{WWID}", f"/dev/disk/by-id/dm-uuid-mpath-{WWID}"
IMAGE = world.stored("lvm")
GROUP = lvm.read_physical_volume(lambda offset, size: IMAGE[offset : offset + size]).group
STORAGE = {"storage": "guests", "type": "lvm", "vgname": GROUP, "content": "rootdir,images", "shared": True}
CREATED = [f"create volume group {GROUP} on LUN {WWID}", "create storage guests"]


class San(world.Tree):
    """A node and its API."""

    client = SimpleNamespace(installed=True, close=lambda: None)

    def __init__(self, root):
        super().__init__(root)
        (root / "etc/pve/priv").mkdir(parents=True)
        self.storages, self.posts, self.warnings, self.groups = [], [], [], {}
        self.tools.answers = {f"vgcreate {GROUP} {name}": "" for name in (SINGLE, MULTIPATH)}

    def lun(self, content=b"", paths=1):
        for number, name in enumerate(("sda", "sdb")[:paths]):
            ids = () if number else (f"by-id/scsi-{WWID}",)
            self.disk(name, f"8:{number}", f"host{number}", content=content, ids=ids, device__wwid=f"naa.{WWID[1:]}")

    def get(self, path):
        if path == "/nodes":
            return [{"node": name, "status": "online"} for name in ("pve1", "pve2")]
        return self.storages if path == "/storage" else {"children": self.groups.get(path.split("/")[2], [])}

    def post(self, path, **params):
        assert self.machine.path(f"/etc/pve/priv/lock/{shared_lvm.LOCK}").is_dir()
        self.posts.append((path, params))

    @property
    def writes(self):
        return [*(line for line in self.tools.asked if not line.startswith(("wipefs --no-act", "blkid"))), *self.posts]

    def run(self, check=False, **more):
        params = {"config": [{"name": "guests", "wwid": WWID, "vgname": GROUP, **more}]}
        module = SimpleNamespace(params=params, check_mode=check, warn=self.warnings.append)
        result = storage_shared_lvm.StorageSharedLvm(lambda reads: self.client, self.machine, self.devices).converge(
            module
        )
        return list(changes(result))

    def refusal(self, **more):
        with pytest.raises(InputError) as error:
            self.run(**more)
        assert self.writes == []
        return str(error.value)


@pytest.fixture
def san(tmp_path, monkeypatch):
    found = San(tmp_path)
    monkeypatch.setattr(storage_shared_lvm, "Api", lambda client: found)
    monkeypatch.setattr(shared_lvm, "PATIENCE", 0)
    return found


def test_empty_lun(san):
    san.lun()
    assert (san.run(check=True), san.writes) == (CREATED, [])
    assert (san.run(), san.writes) == (CREATED, [f"vgcreate {GROUP} {SINGLE}", ("/storage", STORAGE)])


def test_existing_volume_group_is_adopted_once(san):
    san.lun(IMAGE)
    assert san.run() == CREATED[1:]
    san.storages = [STORAGE]
    assert (san.run(), san.writes) == ([], [("/storage", STORAGE)])
    assert ["No host outside this cluster may use it" in one for one in san.warnings] == [True]


def test_node_that_gets_the_lock_second_writes_nothing(san, monkeypatch):
    @contextlib.contextmanager
    def after_another_node(_root, _name):
        san.image("sda", IMAGE, 64 * world.MIB)
        san.storages = [STORAGE]
        yield

    san.lun()
    monkeypatch.setattr(shared_lvm.cfs, "locked", after_another_node)
    assert (san.run(), san.writes) == ([], [])


def test_several_paths_need_multipath(san):
    san.lun(paths=2)
    assert "2 paths, but no multipath device. Add it to pve_host_multipath_wwids" in san.refusal()
    san.write("/etc/multipath/wwids", f"/{WWID}/")
    assert "does not see the LUN" in san.refusal()
    san.disk("dm-0", "253:0", "virtual", ids=(f"by-id/dm-uuid-mpath-{WWID}",))
    assert (san.run(), san.writes[0]) == (CREATED, f"vgcreate {GROUP} {MULTIPATH}")


@pytest.mark.parametrize(
    ("content", "found"),
    [(world.luks(), "encrypted"), (b"\0" * 5000 + b"data", "data without a signature"), (IMAGE, "LVM physical volume")],
    ids=["luks", "raw", "lvm"],
)
def test_lun_with_data_is_refused(san, content, found):
    san.lun(content)
    assert f"config[guests].wwid: {SINGLE} is not empty: {found}" in san.refusal(vgname="other")


def test_unreadable_lun_is_refused(san):
    san.lun()
    san.devices.broken.add("/dev/sda")
    assert "cannot be read" in san.refusal()


def test_name_of_a_volume_group_on_another_node_is_refused(san):
    san.lun()
    san.groups["pve2"] = [{"name": GROUP}]
    assert f"a volume group {GROUP} exists on pve2" in san.refusal()


@pytest.mark.parametrize(
    ("other", "problem"),
    [
        ({"storage": "old"}, "the storage old already uses the volume group"),
        ({"type": "lvmthin"}, "of type lvmthin"),
        ({"vgname": "pve"}, "uses the volume group pve"),
    ],
)
def test_conflicting_storage_is_refused(san, other, problem):
    san.lun(IMAGE)
    san.storages = [STORAGE | other]
    assert problem in san.refusal()


def test_lun_that_is_not_connected(san):
    assert san.run(check=True) == CREATED
    assert f"this node does not see the LUN {WWID}" in san.refusal()
    san.storages = [STORAGE]
    assert (san.run(), san.writes, len(san.warnings)) == ([], [], 2)


@pytest.mark.parametrize("option", ["name", "wwid", "vgname"])
@pytest.mark.parametrize("value", ["", "--force", "../../sda", f"'{WWID}'", "a b", f"{WWID}\n"])
def test_malformed_names(san, option, value):
    san.lun()
    assert f"].{option}: expected" in san.refusal(**{option: value})


def test_gather(san):
    san.lun(IMAGE)
    san.groups["{node}"] = [{"name": GROUP, "children": [{"name": "/dev/sda"}]}]
    san.storages = [STORAGE, STORAGE | {"storage": "far", "vgname": "far"}]
    found = Found()
    gather.shared(san, san.machine, san.devices, found)
    assert found.variables == {"pve_storage_shared": [{"name": "guests", "wwid": WWID, "vgname": GROUP}]}
    assert found.notes == [
        "pve_storage_shared: the volume group of far is left out and stays as it is: this node does not see it"
    ]
