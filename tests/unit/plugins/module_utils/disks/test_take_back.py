# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A reinstalled node takes back the storage on its own disks, and no other."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError, InputError, NotInstalled
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import converge
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.file_systems import FileSystem
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.take_back import LIST
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import changes

from .fake_disks import FOREIGN, A, B, FakeApi, Shelf, listing, one, wanted
from .test_zpool_import import SCAN

UNIT = "mnt-pve-data.mount"
PLACE = "/mnt/pve/data"
LISTING = " ".join(LIST.words)
ZFS = {"what": "zfs", "text": "ZFS", "pool": "tank", "uuid": "77", "host": "pve3", "exported": False}
LVM = {"what": "lvm", "text": "LVM", "volume_group": "thin", "logical_volumes": ["thin"], "host": "pve3"}
EXT4 = {"what": "filesystem", "text": "filesystem ext4", "type": "ext4", "uuid": "1234"}
BTRFS = {**EXT4, "type": "btrfs", "label": "data"}
HELD = {"what": "held", "text": "used by logical volume", "kind": "logical volume"}
POOL, THIN, DIRECTORY = one("tank", type="zfs"), one("thin", type="lvmthin"), one("data", type="ext4")
STORAGE = {"storage": "guests", "type": "zfspool", "pool": "tank/guests", "nodes": "pve2,pve3"}


class Node(FakeApi):
    storages = ()

    def get(self, path):
        return list(self.storages) if path == "/storage" else super().get(path)


@pytest.fixture
def api():
    return Node()


@pytest.fixture
def disks(tmp_path):
    found = Shelf(root=tmp_path)
    found.last_mounted = b""
    found.devices = SimpleNamespace(read=lambda _device, _offset, size: found.last_mounted.ljust(size, b"\0"))
    found.machine.packages = lambda names: dict.fromkeys(names, "2.3")
    found.cli.answers = {SCAN: listing(status=FOREIGN), "unshare": "images\n", "systemd-escape": f"{UNIT}\n"}
    return found


def applied(api, disks, *config):
    """The lines of the plan."""
    planned = converge.plan(api, disks, wanted(*config), reinstalled="pve3")
    assert planned.missing == []
    for step in planned.steps:
        step.run(disks.machine)
    return list(changes({"changes": [step.summary() for step in planned.steps]}))


def refusal(api, disks, item):
    with pytest.raises(InputError) as error:
        converge.plan(api, disks, wanted(item), reinstalled="pve3")
    assert all(line.startswith((LISTING, SCAN)) for line in disks.cli.asked)
    return str(error.value)


@pytest.mark.parametrize(
    "host, transport", [("pve3", "sata"), ("PVE3.example.org", "sata"), (None, "sata"), ("pve3", "fc")]
)
def test_own_pool_is_imported_with_force(api, disks, host, transport):
    disks.put("A", {**ZFS, "host": host}, transport=transport)
    assert applied(api, disks, POOL) == ["import ZFS pool tank"]
    assert disks.cli.asked == [SCAN, f"{SCAN} -f 77"]


@pytest.mark.parametrize(
    "contents, item", [(ZFS, POOL), (LVM, THIN), (LVM, one("thin", type="lvm"))], ids=["zfs", "lvmthin", "lvm"]
)
def test_what_another_host_has_used_is_refused(api, disks, contents, item):
    api.groups = ["thin"]
    disks.put("A", {**contents, "host": "pve30"})
    assert f"config[{item['name']}].devices: {A} was last used by pve30, not by pve3" in refusal(api, disks, item)


def test_every_disk_of_a_pool_counts(api, disks):
    disks.put("A", ZFS)
    disks.put("B", {**ZFS, "host": "pve1"})
    assert f"{B} was last used by pve1" in refusal(api, disks, {**POOL, "log": [B]})


def test_consent_imports_the_pool_of_another_host(api, disks):
    disks.put("A", {**ZFS, "host": "pve1"})
    pool = FileSystem.from_config(POOL, {"force_import": ["tank"]})
    (step,) = converge.plan(api, disks, [pool], reinstalled="pve3").steps
    assert step.summary()["forced"]


def test_system_id_outweighs_the_last_change(api, disks):
    disks.put("A", {**LVM, "system_id": "pve1"})
    assert "last used by pve1" in refusal(api, disks, THIN)
    disks.put("A", {**LVM, "system_id": "pve3", "host": "rescue"})
    (warning,) = converge.plan(api, disks, wanted(THIN), reinstalled="pve3").warnings
    assert "system_id_source" in warning.hint


@pytest.mark.parametrize(
    "contents, item",
    [
        ({**ZFS, "host": None}, POOL),
        ({**LVM, "host": None}, THIN),
        (EXT4, DIRECTORY),
        (BTRFS, one("data", type="btrfs")),
    ],
)
def test_lun_without_a_host_is_refused(api, disks, contents, item):
    disks.put("A", contents, transport="iscsi")
    assert "nothing on it shows that it was pve3's" in refusal(api, disks, item)


def test_multipath_disk_counts_as_a_lun(api, disks):
    disks.put("A", {**ZFS, "host": None}, {**HELD, "kind": "multipath device"}, transport="sas")
    assert "is a LUN" in refusal(api, disks, POOL)


def test_thin_pool_is_activated_once(api, disks):
    api.groups = ["thin"]
    disks.put("A", LVM)
    assert applied(api, disks, THIN) == ["activate LVM-thin pool thin"]
    disks.put("A", LVM, HELD)
    assert applied(api, disks, THIN) == []
    assert disks.cli.asked == ["lvchange --activate y thin/thin"]


def test_volume_group_is_known_before_the_installation(disks):
    disks.put("A", LVM)
    assert applied(None, disks, one("thin", type="lvm")) == []


@pytest.mark.parametrize("kind, options", [("ext4", "ro,noload"), ("xfs", "ro,norecovery,nouuid")])
def test_file_system_is_seen_read_only_and_then_mounted(api, disks, tmp_path, kind, options):
    disks.put("A", {"what": "partition", "text": "partition"}, {**EXT4, "type": kind})
    disks.last_mounted = PLACE.encode()
    (tmp_path / "mnt/pve/data/images").mkdir(parents=True)
    assert applied(api, disks, one("data", type=kind)) == [f"mount {kind} file system {PLACE}"]
    assert disks.cli.asked == [
        f"{LISTING} {kind} {options} /dev/sdA1",
        f"systemd-escape --path --suffix=mount {PLACE}",
        f"mount -t {kind} /dev/sdA1 {PLACE}",
        "systemctl daemon-reload",
    ]
    text = (tmp_path / "etc/systemd/system" / UNIT).read_text()
    assert f"What=/dev/disk/by-uuid/1234\nWhere={PLACE}\nType={kind}\n" in text
    assert "Description=Mount storage 'data' under /mnt/pve\n" in text


def test_btrfs_mirror_is_mounted(api, disks):
    disks.put("A", BTRFS)
    disks.put("B", BTRFS)
    assert applied(api, disks, one("data", A, B, type="btrfs", raidlevel="mirror")) == [
        f"mount btrfs file system {PLACE}"
    ]
    assert f"mount -t btrfs /dev/sdA1 {PLACE}" in disks.cli.asked


def test_mounted_file_system_only_gets_its_unit(api, disks, tmp_path):
    disks.put("A", EXT4, {"what": "mounted", "text": "mounted", "places": [PLACE]}, transport="iscsi")
    applied(api, disks, DIRECTORY)
    assert {line.split()[0] for line in disks.cli.asked} == {"systemd-escape", "systemctl"}
    assert (tmp_path / "etc/systemd/system" / UNIT).exists()


def _with_a_file(disks):
    disks.machine.path(PLACE).mkdir(parents=True)
    disks.machine.path(f"{PLACE}/file").touch()


@pytest.mark.parametrize(
    "change, message",
    [
        (lambda disks: disks.put("A", {**EXT4, "type": "xfs"}), "is not empty"),
        (lambda disks: disks.put("A", EXT4, {**EXT4, "uuid": "5"}), "is not empty"),
        (
            lambda disks: disks.put("A", EXT4, {"what": "mounted", "text": "mounted", "places": ["/srv"]}),
            "is not empty",
        ),
        (lambda disks: disks.put("A", EXT4, boot=True), "is not empty"),
        (lambda disks: disks.put("B", EXT4), "not unique"),
        (lambda disks: setattr(disks, "last_mounted", b"/mnt/pve/other"), "was last mounted on /mnt/pve/other"),
        (lambda disks: disks.cli.answers.update(unshare="etc\nusr\n"), "none of the directories"),
        (
            lambda disks: disks.cli.answers.update(unshare=CliError(["mount"], 32, "", "bad superblock")),
            "bad superblock",
        ),
        (_with_a_file, "would hide its contents"),
    ],
)
def test_other_file_system_is_refused(api, disks, change, message):
    disks.put("A", EXT4)
    change(disks)
    assert message in refusal(api, disks, DIRECTORY)


@pytest.mark.parametrize(
    "contents, item, message",
    [
        ({**ZFS, "pool": "other"}, POOL, "is not empty"),
        ({**LVM, "volume_group": "other"}, THIN, "is not empty"),
        ({**LVM, "logical_volumes": ["vm-100-disk-0"]}, THIN, "has no thin pool thin"),
        ({**BTRFS, "label": "other"}, one("data", type="btrfs"), "is not empty"),
        (LVM, one("thin", type="zfs"), "is not empty"),
    ],
)
def test_other_name_or_kind_is_refused(api, disks, contents, item, message):
    disks.put("A", contents)
    assert message in refusal(api, disks, item)


def test_empty_disk_is_set_up(api, disks):
    disks.put("A")
    assert converge.plan(api, disks, wanted(POOL), reinstalled="pve3").missing == wanted(POOL)


def test_pool_that_only_a_storage_names_is_imported(api, disks):
    api.storages = [STORAGE]
    disks.put("A", ZFS)
    assert applied(api, disks) == ["import ZFS pool tank"]
    assert applied(api, disks, POOL) == ["import ZFS pool tank"]
    api.trees = {"tank": {}}
    assert applied(api, disks) == []


@pytest.mark.parametrize("change", [{"nodes": "pve2"}, {"disable": 1}, {"pool": "other"}, {"type": "rbd"}])
def test_pool_without_a_storage_here_stays(api, disks, change):
    api.storages = [{**STORAGE, **change}]
    disks.put("A", ZFS)
    assert applied(api, disks) == []


@pytest.mark.parametrize("host, steps, warnings", [("pve3", 1, 0), ("pve2", 0, 1)])
def test_pool_of_a_declared_dataset_needs_no_storage(api, disks, host, steps, warnings):
    disks.put("A", {**ZFS, "host": host})
    assert converge.plan(api, disks, [], reinstalled="pve3").steps == []
    planned = converge.plan(api, disks, [], reinstalled="pve3", pools=["tank", "lost"])
    assert (len(planned.steps), len(planned.warnings)) == (steps, warnings)


def test_unlisted_pool_of_another_host_is_a_warning(api, disks):
    api.storages = [STORAGE]
    disks.put("A", {**ZFS, "host": "pve2"})
    planned = converge.plan(api, disks, [], reinstalled="pve3")
    assert planned.steps == []
    assert [f"{A} was last used by pve2" in one.problem for one in planned.warnings] == [True]


@pytest.mark.parametrize("exported", [True, False])
def test_label_tells_of_the_need_for_force_before_zfs_is_installed(disks, exported):
    disks.put("A", {**ZFS, "exported": exported})
    disks.cli.answers[SCAN] = NotInstalled("zpool")
    pool = FileSystem.from_config(POOL, {"allow_import": ["tank"]})
    if exported:
        assert len(converge.plan(None, disks, [pool]).steps) == 1
    else:
        with pytest.raises(InputError, match="pve_storage_force_import"):
            converge.plan(None, disks, [pool])


@pytest.mark.parametrize(
    "contents, item, taken_back, is_named",
    [
        (EXT4, DIRECTORY, "pve3", True),
        (ZFS, POOL, "pve3", True),
        (EXT4, DIRECTORY, "pve2", False),
        (EXT4, POOL, "pve3", False),
    ],
)
def test_other_runs_name_the_unfinished_recovery(api, disks, monkeypatch, contents, item, taken_back, is_named):
    monkeypatch.setattr(type(disks.machine), "hostname", "pve3")
    record = disks.machine.path(losses.PATH)
    record.parent.mkdir(parents=True)
    record.write_text(json.dumps({"format": 1, "rejoining": {taken_back: True}, "guests": {}, "pins": []}))
    disks.put("A", contents)
    with pytest.raises(InputError) as error:
        converge.plan(api, disks, wanted(item))
    for text in ("holds the data of pve3", "recover.yml -e pve_recover_node=pve3"):
        assert (text in str(error.value)) is is_named
