# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Only what is declared changes, and no change hides data or takes it from a guest."""

from __future__ import annotations

import time

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import datasets as gather_datasets
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.datasets import declared
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.datasets.options import DatasetOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules import node_datasets
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import Values
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.model import Call
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.disks.fake_zfs import Zfs
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

STORAGES = "/etc/pve/storage.cfg"
CONTAINER = "/etc/pve/local/lxc/140.conf"
GONE = {"name": "tank/a", "state": "absent"}


class Host(Zfs):
    def __init__(self, root, monkeypatch):
        super().__init__(root, "tank", "tank/a")
        self.monkeypatch = monkeypatch
        monkeypatch.setattr(node_datasets, "Machine", lambda: self.machine)

    def module(self, *config, check=False, **options):
        arguments = {"config": list(config), "_ansible_check_mode": check, **options}
        return run_module(self.monkeypatch, lambda _connect: node_datasets.NodeDatasets().run(), arguments)

    def converge(self, *config, **options):
        """Return the commands of a run that check mode has predicted, and that leaves nothing to do."""
        self.changes.clear()
        predicted = self.module(*config, check=True, **options)
        assert (predicted["failed"], self.changes) == (False, []), predicted
        result = self.module(*config, **options)
        assert (result["failed"], result.get("diff")) == (False, predicted["diff"]), result
        assert not self.module(*config, **options)["changed"]
        return self.changes

    def refusal(self, *config, **options):
        """An item that could be created shows that nothing is changed."""
        result = self.module({"name": "tank/0"}, *config, **options)
        assert (result["failed"], self.changes) == (True, []), result
        return result["msg"]

    def plan(self, *config, **options):
        steps = [{"step": "resources", "modules": {"node_datasets": {"config": list(config), **options}}}]
        result = run_module(self.monkeypatch, lambda _connect: planned_changes.main(), {"steps": steps})
        assert self.changes == []
        return result["planned"]


@pytest.fixture
def host(tmp_path, monkeypatch):
    return Host(tmp_path, monkeypatch)


def item(name="tank/a", /, **properties):
    return {"name": name, "properties": properties}


def test_booleans_and_choices_get_the_spelling_of_zfs(host):
    switches = {"atime": "no", "readonly": "true", "exec": 0, "relatime": "Off", "sharenfs": "Yes"}
    others = {"compression": "LZ4", "quota": "None", "normalization": "FORMD", "copies": 1, "sharesmb": "name=Media"}
    (dataset,), findings = declared.parse([item(**switches, **others, **{"a:b": "Yes"})])
    assert findings == []
    spelled = "off on off off on lz4 none formD 1 name=Media Yes"
    assert list(dataset.values.values()) == spelled.split()
    assert host.converge(item(atime="no", compression="LZ4")) == ["zfs set atime=off compression=lz4 tank/a"]


def test_size_without_a_unit_only_warns(host):
    bare = {"quota": 500, "volsize": "32", "userquota@eva": 10, "recordsize": 128}
    meant = {"refquota": 1048576, "reservation": 0, "refreservation": "500B", "userobjquota@eva": 10}
    findings = declared.parse([item(**bare, **meant)])[1]
    assert [(one.path, one.warning) for one in findings] == [(f"[tank/a].properties.{name}", True) for name in bare]
    result = host.module(item("tank/b", quota=500))
    assert (result["failed"], "means 500 bytes" in str(result["warnings"])) == (False, True)


def test_many_datasets_are_not_compared_with_each_other():
    config = [item(f"tank/home/u{number}/mail") for number in range(8000)]
    started = time.process_time()
    findings = declared.parse([*config, {"name": "tank/home/u7", "state": "absent"}, config[9]])[1]
    assert time.process_time() - started < 2
    assert [one.problem for one in findings] == ["listed twice", "its parent tank/home/u7 has state: absent"]


def test_dataset_is_created_with_its_parents(host):
    properties = {"recordsize": "1024k", "atime": False, "quota": "1.5 GiB", "sync": None, "a:b": "x=1; $(y)"}
    assert host.converge(item("tank/b/c d", **properties)) == [
        "zfs create tank/b",
        "zfs create -o recordsize=1M -o atime=off -o quota=1536M -o a:b=x=1; $(y) tank/b/c d",
    ]


@pytest.mark.parametrize(
    ("name", "present", "declared"),
    [
        ("recordsize", "1M", 1048576),
        ("quota", "1G", "1024M"),
        ("quota", "none", 0),
        ("quota", "none", None),
        ("userquota@1000", "1G", "1g"),
        ("acltype", "posix", "posixacl"),
        ("compression", "gzip", "gzip-6"),
        ("atime", "off", False),
        ("xattr", "on", "sa"),
        ("mountpoint", "/srv/a", "/srv//a/"),
        ("encryption", "aes-256-gcm", True),
        ("a:b", "5", 5),
    ],
)
def test_other_spelling_is_no_change(host, name, present, declared):
    host.add("tank/a", **{name: present})
    assert host.converge(item(**{name: declared})) == []


def test_xattr_on_is_dir_before_release_2_3(host):
    host.version = "zfs-2.2.7-pve2"
    host.add("tank/a", xattr="on")
    assert host.converge(item(xattr="dir")) == []
    assert host.converge(item(xattr="sa")) == ["zfs set xattr=sa tank/a"]


def test_only_declared_properties_change(host):
    host.add("tank/a", atime="off", quota="1G", recordsize="16K", refquota="1G", **{"a:b": "c"})
    config = item(quota="2G", recordsize=None, refquota=None, **{"a:b": None, "c:d": None})
    (line,) = host.plan(config)
    assert (line["change"], line["effects"]) == ("update dataset tank/a: a:b, quota, recordsize, refquota", [])
    assert (line["old"]["quota"], line["new"]["quota"], line["new"]["recordsize"]) == ("1G", "2G", "(inherited)")
    assert host.converge(config) == [
        "zfs inherit recordsize tank/a",
        "zfs inherit a:b tank/a",
        "zfs set quota=2G refquota=none tank/a",
    ]
    assert host.datasets["tank/a"]["atime"] == "off"


def test_inherited_value_becomes_local_without_unmounting(host):
    host.add("tank", compression="lz4")
    host.write(CONTAINER, "mp0: /tank/a,mp=/a\n")
    assert host.converge(item(compression="lz4", mountpoint="/tank/a")) == [
        "zfs set -u mountpoint=/tank/a tank/a",
        "zfs set compression=lz4 tank/a",
    ]


def test_volume_is_created_and_only_grows(host):
    assert "block size 16K" in host.refusal(item("tank/v", volsize="1000"))
    assert host.converge(item("tank/v", volsize="1G", refreservation="auto")) == ["zfs create -V 1G tank/v"]
    assert host.converge(item("tank/v", volsize="2G")) == ["zfs set volsize=2G tank/v"]
    host.changes.clear()
    assert "shrinking the volume from 2G" in host.refusal(item("tank/v", volsize="1G"))
    assert "its parent tank/v is a volume" in host.refusal(item("tank/v/a"))
    assert "this volume has no such property" in host.refusal(item("tank/v", quota="1G"))


@pytest.mark.parametrize(
    ("config", "problem"),
    [
        *(
            ([{"name": name}], "expected a dataset")
            for name in ("", "-r", "/tank/a", "tank/a/", "tank/a@b", "tank/..", "a\nb")
        ),
        ([{"name": "tank/subvol-100-disk-0/a"}], "volume of a guest"),
        ([{"name": "tank", "state": "absent"}], "a pool is never destroyed"),
        ([item(), GONE], "listed twice"),
        ([item("tank/a/b"), GONE], "its parent tank/a has state: absent"),
        ([item("tnak/a")], "config[tnak/a].name: no ZFS pool `tnak` (did you mean `tank`?)"),
        ([item(quota="lots")], "config[tank/a].properties.quota: expected a size"),
        ([item(quota="")], "set it to null"),
        ([item(quota=["1G"])], "one line of text"),
        ([item(recsize="1M")], "no property `recsize` (did you mean `recordsize`?)"),
        ([item(atiem=None)], "no property `atiem`"),
        ([item(**{"-o": "x"})], "not the name of a property"),
        ([item(**{"a:b": True})], "in quotes"),
        ([item(atime="sometimes")], "config[tank/a].properties: 'atime' must be one of"),
        ([item(mountpoint="srv")], "an absolute path"),
        ([item(mountpoint="/srv/../etc")], "an absolute path"),
        ([item(volsize=None)], "cannot be reset"),
        ([item(casesensitivity="insensitive")], "only be set when the dataset is created"),
        ([item(quota="16K")], "16K is less than"),
        ([item(refquota="16K")], "16K is less than"),
        ([item("tank/b", encryption="on", keyformat="passphrase")], "cannot type the key"),
        ([item("tank/b", keylocation="https://user:pw@example.org/key")], "Use a key file"),
    ],
)
def test_bad_item_changes_nothing(host, config, problem):
    assert problem in host.refusal(*config)


def test_locked_dataset_gets_no_child_and_stays_unmounted(host):
    host.unmounted.add("tank/a")
    host.add("tank/a", keystatus="unavailable")
    assert "the key of tank/a is not loaded" in host.refusal(item("tank/a/b"))
    result = host.module(item())
    assert not result["changed"] and "not mounted on /tank/a" in result["warnings"][0]


@pytest.mark.parametrize(
    ("file", "config"),
    [
        ("/tank/b/x/file", item("tank/b")),
        ("/tank/b/file", item("tank/b/c")),
        ("/srv/file", item("tank/b", mountpoint="/srv")),
        ("/srv/file", item(mountpoint="/srv")),
        ("/srv", item(mountpoint="/srv")),
    ],
)
def test_mount_hides_no_file(host, file, config):
    host.write(file)
    assert f"would hide {file}" in host.refusal(config)


def test_mount_hides_no_file_of_a_parent_that_moves(host):
    host.write("/tank/a/b/file")
    assert "would hide /tank/a/b/file" in host.refusal(item(mountpoint="/srv"), item("tank/a/b"))


def test_mount_hides_no_other_mount(host):
    host.other_mounts.append("/mnt/nas")
    host.add("tank/a", mountpoint="/srv/a")
    assert "would hide the dataset tank/a" in host.refusal(item("tank/b", mountpoint="/srv"))
    assert "would hide the file system on /mnt/nas" in host.refusal(item("tank/b", mountpoint="/mnt"))
    host.unmounted.add("tank/a")
    assert "would hide the dataset tank/a" in host.refusal(item("tank/b", mountpoint="/srv/a"))


def test_outer_directory_is_mounted_first_and_empty_ones_are_no_data(host):
    host.machine.path("/srv/dump").mkdir(parents=True)
    assert host.converge(item("tank/b", mountpoint="/srv/inner"), item("tank/c", mountpoint="/srv")) == [
        "zfs create -o mountpoint=/srv tank/c",
        "zfs create -o mountpoint=/srv/inner tank/b",
    ]


def test_dataset_moves_with_its_children_before_another_takes_its_place(host):
    host.add("tank/a/b")
    host.write("/tank/a/b/file")
    config = [item("tank/new", mountpoint="/tank/a"), item(mountpoint="/zone")]
    assert [line["effects"] for line in host.plan(*config)] == [["interrupts"], []]
    assert host.converge(*config) == ["zfs set mountpoint=/zone tank/a", "zfs create -o mountpoint=/tank/a tank/new"]


def test_dataset_that_may_mount_again_is_mounted(host):
    host.add("tank/a", canmount="off")
    assert host.converge(item(canmount=True)) == ["zfs set canmount=on tank/a", "zfs mount tank/a"]


VM = "/etc/pve/local/qemu-server/100.conf"
USERS = [
    (CONTAINER, "mp0: /tank/a/media,mp=/media\n", "the container 140 uses /tank/a/media"),
    (CONTAINER, "[pve:pending]\nmp0: mp=/media,volume=/tank/a\n", "the container 140"),
    (CONTAINER, "lxc.mount.entry: /tank/a media none bind 0 0\n", "the container 140"),
    ("/etc/pve/local/qemu-server/100.conf", "scsi0: /tank/a/disk.raw,size=1G\n", "the VM 100"),
    (VM, "tpmstate0: /tank/a/state.raw,size=4M\n", "the VM 100 uses /tank/a/state.raw"),
    (VM, "efidisk0: efitype=4m,file=/tank/a/state.raw\n", "the VM 100 uses /tank/a/state.raw"),
    (VM, "[PENDING]\nefidisk0: /tank/a/state.raw\n", "the VM 100 uses /tank/a/state.raw"),
    (VM, "[before]\nvmstate: /tank/a/state.raw\n", "the VM 100 uses /tank/a/state.raw"),
    (VM, "ide2: /tank/a/debian.iso,media=cdrom\n", "the VM 100 uses /tank/a/debian.iso"),
    (CONTAINER, "dev0: mode=0660,path=/tank/a/device\n", "the container 140 uses /tank/a/device"),
    (CONTAINER, "lxc.mount.entry: /tank/a a none bind\nlxc.mount.entry: /srv b none bind\n", "the container 140"),
    (STORAGES, "dir: files\n\tpath /tank/a/files\n\tnodes pve2,pve1\n", "the storage files"),
    (STORAGES, "zfspool: guests\n\tpool tank/a\n", "the storage guests"),
    ("/etc/proxmox-backup/datastore.cfg", "datastore: store\n\tpath /tank/a\n", "the datastore store"),
    ("/etc/pve/mapping/directory.cfg", "share\n\tmap node=pve1,path=/tank/a\n", "the directory mapping share"),
    (CONTAINER, "lxc.mount.entry: /tank media none rbind 0 0\n", "the container 140 uses /tank"),
    (STORAGES, "dir: files\n\tpath /tank\n\tcontent-dirs backup=/a\n", "the storage files"),
    ("/etc/proxmox-backup/datastore.cfg", "datastore: store\n\tpath /tank\n", "the datastore store"),
    ("/etc/pve/mapping/directory.cfg", "share\n\tmap node=pve1,path=/tank\n", "the directory mapping share"),
    ("/tank/a/images/100/vm-100-disk-0.qcow2", "", "vm-100-disk-0.qcow2 is the volume of a guest"),
]


@pytest.mark.parametrize(("file", "text", "user"), USERS)
@pytest.mark.parametrize(
    "config",
    [item(mountpoint="/srv"), item(mountpoint="none"), item(canmount=False), item("tank", mountpoint="/srv"), GONE],
)
def test_used_dataset_stays(host, file, text, user, config):
    host.write(file, text)
    assert user in host.refusal(config, allow_remove=["tank/a"])


def test_dataset_with_the_backups_of_a_storage_stays(host):
    host.add("tank/dump")
    host.write(STORAGES, "dir: files\n\tpath /tank\n")
    gone = {"name": "tank/dump", "state": "absent"}
    assert "the storage files uses /tank/dump" in host.refusal(gone, allow_remove=["tank/dump"])
    assert host.converge(item(mountpoint="/srv")) == ["zfs set mountpoint=/srv tank/a"]


def test_inheriting_the_same_directory_unmounts(host):
    host.add("tank/a", mountpoint="/tank/a")
    assert [line["effects"] for line in host.plan(item(mountpoint=None))] == [["interrupts"]]
    host.add("tank/a/subvol-100-disk-0")
    assert "would unmount tank/a/subvol-100-disk-0" in host.refusal(item(mountpoint=None))


def test_used_dataset_that_is_no_longer_mounted_at_boot_gets_a_warning(host):
    host.write(STORAGES, "dir: files\n\tpath /tank/a\n")
    assert "will not be mounted at the next boot" in str(host.module(item(canmount="noauto"))["warnings"])


@pytest.mark.parametrize(("device", "is_used"), [("/dev/zd16", True), ("/dev/zd16p1", True), ("/dev/zd160", False)])
def test_volume_is_in_use_under_any_name(host, device, is_used):
    host.add("tank/a", volsize="1G")
    host.machine.path("/dev/zvol/tank").mkdir(parents=True)
    host.machine.path("/dev/zvol/tank/a").symlink_to("../../zd16")
    host.write("/etc/pve/local/qemu-server/100.conf", f"scsi1: {device},size=1G\n")
    assert host.module(GONE, allow_remove=["tank/a"])["failed"] is is_used


def test_mounted_legacy_dataset_is_not_destroyed(host):
    host.add("tank/a", mountpoint="legacy")
    host.write("/proc/self/mounts", "tank /tank zfs rw 0 0\ntank/a /srv zfs rw 0 0\n")
    get = host.get
    host.get = lambda name, key: ("-", "yes") if key == "mounted" else get(name, key)
    assert "legacy mount" in host.refusal(GONE, allow_remove=["tank/a"])


def test_bind_mount_through_a_link_counts(host):
    host.write("/tank/a/file")
    host.machine.path("/media").symlink_to("tank/a")
    host.write(CONTAINER, "mp0: /media,mp=/media\n")
    assert "the container 140 uses /media" in host.refusal(item(mountpoint="/srv"))


def test_users_of_other_places_do_not_count(host):
    host.write(STORAGES, "dir: files\n\tpath /tank/a\n\tnodes pve2\n\nzfspool: tank\n\tpool tank\n")
    host.write(CONTAINER, "mp0: /tank/ab,mp=/tank/a\nmp1: tank:subvol-140-disk-1,mp=/tank/a/b\n")
    assert host.converge(item(mountpoint="/srv")) == ["zfs set mountpoint=/srv tank/a"]


def test_dataset_returns_to_where_its_storage_expects_it(host):
    host.add("tank/a", mountpoint="/elsewhere")
    host.write(STORAGES, "zfspool: guests\n\tpool tank/a\n\tmountpoint /tank/a\n")
    assert host.converge(item(mountpoint=None)) == ["zfs inherit mountpoint tank/a"]


@pytest.mark.parametrize("config", [item(mountpoint="/srv"), GONE])
def test_guest_volumes_system_and_inner_mounts_stay(host, config):
    options = {"allow_remove": ["tank/a"]}
    host.other_mounts.append("/tank/a/nas")
    host.add("tank/a")
    assert "/tank/a/nas is mounted inside it" in host.refusal(config, **options)
    host.other_mounts.clear()
    host.add("tank/a/subvol-100-disk-0")
    assert "subvol-100-disk-0" in host.refusal(config, **options) and "guest" in host.refusal(config, **options)
    del host.datasets["tank/a/subvol-100-disk-0"]
    host.add("tank/a", mountpoint="/")
    assert "operating system" in host.refusal(config, **options)


def test_unknown_users_are_no_yes(host):
    host.write("/usr/bin/pveversion")
    assert "/etc/pve is not mounted" in host.refusal(GONE, allow_remove=["tank/a"])


def test_destruction_needs_each_name(host):
    host.add("tank/a/b")
    host.snapshots["tank/a@daily"] = 0
    both = [GONE, {"name": "tank/a/b", "state": "absent"}]
    assert "set allow_remove: ['tank/a/b']" in host.refusal(*both, allow_remove=["tank/a", "tank"])
    assert "children that are not absent: tank/a/b" in host.refusal(GONE, allow_remove=["tank/a", "tank/a/b"])
    allowed = {"allow_remove": ["tank/a", "tank/a/b"]}
    assert [line["effects"] for line in host.plan(*both, **allowed)] == [["destroys"]] * 2
    assert host.converge(*both, **allowed) == [
        "zfs unmount tank/a/b",
        "zfs destroy tank/a/b",
        "zfs unmount tank/a",
        "zfs destroy tank/a@%",
        "zfs destroy tank/a",
    ]
    assert host.converge(*both, {"name": "nopool/a", "state": "absent"}) == []


def test_held_cloned_and_attached_datasets_are_not_destroyed(host):
    host.snapshots["tank/a@daily"] = 1
    assert "tank/a@daily has a hold" in host.refusal(GONE, allow_remove=["tank/a"])
    host.add("tank/copy", origin="tank/a@daily")
    assert "tank/copy is a clone" in host.refusal(GONE, allow_remove=["tank/a"])
    host.add("tank/a", volsize="1G")
    host.write("/etc/pve/local/qemu-server/100.conf", "scsi1: /dev/zvol/tank/a,size=1G\n")
    assert "the VM 100" in host.refusal(GONE, allow_remove=["tank/a"])


def test_only_check_mode_ignores_a_storage_that_is_to_be_removed(host):
    host.write(STORAGES, "zfspool: guests\n\tpool tank/a\n")
    options = {"allow_remove": ["tank/a"], "removed_storages": ["guests"]}
    assert [line["change"] for line in host.plan(GONE, **options)] == ["destroy dataset tank/a"]
    assert "the storage guests" in host.refusal(GONE, **options)


def test_failure_reports_earlier_changes(host):
    host.failing.add("zfs create tank/c")
    result = host.module(item("tank/b"), item("tank/c"))
    assert result["msg"].startswith("config[tank/c]: ") and result["done"] == ["create dataset tank/b"]


def test_value_that_zfs_does_not_keep_fails(host):
    host.ignored.add("atime")
    assert "still reports" in host.module(item(atime="off"))["msg"]


def test_plan_for_a_new_node_equals_that_for_its_new_pool(host):
    config = [item("fast", atime="off"), item("fast/a/b", quota="1G")]
    host.machine.path("/dev/zfs").unlink()
    early = host.plan(*config, new_pools=["fast"])
    assert "the storage fast" in host.plan(item("fast", mountpoint="/srv"), new_pools=["fast"])[0]["change"]
    host.write("/dev/zfs")
    host.add("fast")
    late = host.plan(*config, new_pools=["fast"])
    assert [(one["change"], one["new"]) for one in early] == [(one["change"], one["new"]) for one in late] != []


def test_datasets_of_a_pool_that_is_to_be_imported_are_open(host):
    storages = [{"storage": "old", "dataset": "old/guests"}]
    (line,) = host.plan(item("old/a"), new_pools=["old"], imported_pools=["old"], storages=storages)
    assert (line["action"], line["new"]) == (
        "pending",
        {"awaits": ["phase storage.disks", "phase backup_server.disks"]},
    )
    result = host.module(item("old/a"), item("tank/b"), imported_pools=["old"])
    assert host.changes == ["zfs create tank/b"] and "old/a" in result["warnings"][0]


@pytest.mark.parametrize(
    ("dataset", "absent"),
    [
        ("tank/a", []),
        ("tank/b", []),
        ("fast", []),
        ("exported/a", []),
        ("tank/c", ["dataset tank/c"]),
        ("slow", ["dataset slow"]),
    ],
)
def test_new_storage_needs_its_dataset(host, dataset, absent):
    host.write(STORAGES, "zfspool: existing\n\tpool gone\n")
    storages = [{"storage": "new", "dataset": dataset}, {"storage": "existing", "dataset": "gone"}]
    lines = host.plan(item("tank/b/c"), storages=storages, new_pools=["fast"])
    assert [line["new"]["absent"] for line in lines if line["kind"] == "problem"] == absent


@pytest.mark.parametrize(
    ("mount", "is_missing"),
    [
        ({"path": "/tank/a"}, False),
        ({"path": "/tank/a/directory"}, False),
        ({"path": "/tank/srv/b"}, False),
        ({"path": "/tank/srv"}, False),
        ({"path": "/tank/nas/a"}, False),
        ({"path": "/opt/not-on-zfs"}, False),
        ({"path": "/tank/c"}, True),
        ({"path": "/tank/srv/b/directory"}, True),
        ({"path": "/tank/c", "here": False}, False),
        ({"path": "/tank/c", "here": False, "vmid": 140}, True),
        ({"path": "/tank/lost", "vmid": 140}, False),
        ({"path": "/tank/c", "vmid": 141}, False),
    ],
)
def test_new_bind_mount_needs_its_directory(host, mount, is_missing):
    host.other_mounts.append("/tank/nas")
    host.add("tank/system", mountpoint="/")
    host.write("/tank/a/directory/file")
    host.write(CONTAINER, "mp0: /tank/lost,mp=/a\n")
    host.write("/etc/pve/nodes/pve2/lxc/141.conf", "")
    lines = host.plan(item("tank/b", mountpoint="/tank/srv/b"), bind_mounts=[{"vmid": 150, "here": True, **mount}])
    assert any(line["action"] == "pending" for line in lines) == is_missing


def test_gathered_datasets_change_nothing(host):
    host.add("tank", compression="lz4")
    host.add("tank/a", quota="1536M", casesensitivity="insensitive", **{"a:b": "true", "a:lines": "one\ntwo"})
    host.add("tank/a/b", casesensitivity="insensitive", **{"a:url": "https://user:secret@example.org"})
    host.add("tank/safe", encryption="aes-256-gcm", encryptionroot="tank/safe", keyformat="hex", keylocation="prompt")
    host.add("tank/swap", volsize="1G", refreservation="1030M")
    host.add("tank/copy", origin="tank/a@daily")
    for name in ("rpool", "rpool/ROOT", "rpool/data", "tank/subvol-100-disk-0", "tank/basevol-900-disk-0"):
        host.add(name)
    host.add("rpool/ROOT/pve-1", mountpoint="/")
    host.add("rpool/data/vm-100-disk-0", volsize="1G")
    found = Found()
    gather_datasets.gather(host.machine, found)
    assert found.variables["pve_storage_datasets"] == [
        {"name": "rpool/data"},
        item("tank", compression="lz4"),
        item(quota="1536M", casesensitivity="insensitive", **{"a:b": "true"}),
        {"name": "tank/a/b"},
        item("tank/safe", encryption="aes-256-gcm", keyformat="hex", keylocation="prompt"),
        item("tank/swap", refreservation="auto", volblocksize="16K", volsize="1G"),
    ]
    assert len(found.notes) == 3 and "user:secret" not in str(found)
    assert host.converge(*found.variables["pve_storage_datasets"]) == []


def test_gathering_goes_on_if_zfs_fails(host, monkeypatch):
    def fail(*_arguments, **_options):
        raise CliError(["zfs", "get"], 1, "", "pool I/O is currently suspended")

    monkeypatch.setattr(host, "run", fail)
    found = Found()
    gather_datasets.gather(host.machine, found)
    assert found.variables == {} and "suspended" in found.notes[0]


@pytest.mark.parametrize(("role", "pools"), [("pve_storage", "pve_storage_local"), ("pbs_server", "pbs_server_disks")])
def test_refusal_names_the_variables_of_the_step(host, role, pools):
    options = Call(Values("pve1", {}, DataLoader()).fill(role, DatasetOptions)).with_variables
    text = host.refusal(GONE, {"name": "other/a"}, **options)
    assert f"{role}_datasets[tank/a]: has state: absent" in text
    assert f"add to {role}_datasets_remove: ['tank/a']" in text
    assert f"declare it in {pools}" in text
