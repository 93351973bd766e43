"""Compares with golden/vms-9.2.jsonl: of each answer, the part that its note is about.

Left out are the calls that need a real QEMU: the import of an OVA file, the guest agent, and the lock of `qm cleanup`.
"""

import backup_rig
import golden
import pytest

CALLS = {call.number: call for call in golden.api_calls(golden.shared(), "vms-9.2.jsonl")}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with backup_rig.running(tmp_path_factory.mktemp("vms"), 3) as made:
        made.data("POST", "/storage", {"type": "dir", "storage": "nas", "path": "/srv/nas", "content": "images,backup"})
        yield made


def assert_same(site, number, *keys):
    def chosen(data):
        if isinstance(data, list):
            data = {row["key"]: row.get("value") for row in data} if "key" in data[0] else data[0]
        return {key: data[key] for key in keys}

    assert chosen(site.data("GET", CALLS[number].path)) == chosen(CALLS[number].answer["data"])


def assert_task_ends_alike(site, number, *call):
    assert site.result(site.data(*call))[0] == CALLS[number].answer["data"]["exitstatus"]


def test_stopped_vm_during_its_backup(site):
    site.task("POST", "/nodes/pve2/qemu", {"vmid": 107, "lock": "backup"})
    assert_same(site, 3, "status", "lock", "qmpstatus")
    assert_task_ends_alike(site, 4, "POST", "/nodes/pve2/qemu/107/status/shutdown")


def test_template_during_its_backup(site):
    site.task("POST", "/nodes/pve1/qemu", {"vmid": 900, "lock": "backup", "template": 1})
    assert_same(site, 1, "status", "lock", "template")


def test_new_volumes_are_raw(site):
    volumes = {"efidisk0": "nas:1,efitype=4m,pre-enrolled-keys=1", "tpmstate0": "nas:1,version=v2.0"}
    volumes["scsi0"] = "nas:0.0625,discard=on,iothread=1"
    site.task("POST", "/nodes/pve2/qemu", {"vmid": 108, **volumes})
    assert_same(site, 11, *volumes)


def test_restore_shrinks_the_tpm_state(site):
    volumes = {"efidisk0": "nas:1,efitype=4m", "tpmstate0": "nas:1,version=v2.0"}
    volumes["scsi0"] = "nas:0.0625,discard=on,iothread=1,format=qcow2"
    site.task("POST", "/nodes/pve3/qemu", {"vmid": 105, "bios": "ovmf", **volumes})
    site.task("POST", "/nodes/pve3/vzdump", {"vmid": 105, "storage": "nas"})
    (backup,) = site.data("GET", "/nodes/pve3/storage/nas/content", {"content": "backup"})
    site.task("POST", "/nodes/pve3/qemu", {"vmid": 505, "archive": backup["volid"], "start": 1})
    assert_same(site, 7, *volumes)
    assert_task_ends_alike(site, 8, "PUT", "/nodes/pve3/qemu/505/resize", {"disk": "tpmstate0", "size": "4M"})


def test_live_migration_notes_the_formats(site):
    volumes = {
        "scsi0": "guests:0.09375,discard=on,iothread=1,format=qcow2",
        "scsi1": "guests:0.03125,discard=on,iothread=1",
    }
    site.task("POST", "/nodes/pve2/qemu", {"vmid": 102, "start": 1, **volumes})
    site.task("POST", "/nodes/pve2/qemu/102/migrate", {"target": "pve3", "online": 1, "with-local-disks": 1})
    assert_same(site, 12, *volumes)
