"""The stand-in's backups hold the guests' data, and its restores leave behind what Proxmox's do."""

from __future__ import annotations

import itertools
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import backup_rig
import pytest
from pvestandin.pbsclient import crypt

NODE = "/nodes/pve1"
DATA = bytes(510) + b"\x55\xaa" + os.urandom(1 << 20)
VMIDS = itertools.count(100)
everywhere = pytest.mark.parametrize("storage", ["backup", "pbs"])


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with backup_rig.running(tmp_path_factory.mktemp("backups")) as made:
        yield made


def config(site, vmid, kind="qemu"):
    found = site.data("GET", f"{NODE}/{kind}/{vmid}/config")
    return {key: value for key, value in found.items() if key != "digest"}


def machine(site, data=DATA, **settings):
    vmid = next(VMIDS)
    given = {"vmid": vmid, "name": "web", "scsi0": "guests:1", "net0": "virtio,bridge=vmbr0", "agent": 1, **settings}
    site.task("POST", f"{NODE}/qemu", given)
    site.disk(config(site, vmid)["scsi0"]).write_bytes(data)
    return vmid


def container(site, **settings):
    vmid = next(VMIDS)
    site.task(
        "POST", f"{NODE}/lxc", {"vmid": vmid, "ostemplate": backup_rig.TEMPLATE, "rootfs": "guests:1", **settings}
    )
    return vmid


def backups(site, storage, vmid):
    return site.data("GET", f"{NODE}/storage/{storage}/content", {"vmid": vmid, "content": "backup"})


def back_up(site, storage, vmid, **options):
    site.task("POST", f"{NODE}/vzdump", {"vmid": vmid, "storage": storage, **options})
    return backups(site, storage, vmid)[-1]["volid"]


def restore(site, kind, vmid, volid, **options):
    source = {"archive": volid} if kind == "qemu" else {"ostemplate": volid, "restore": 1, "storage": "guests"}
    return site.data("POST", f"{NODE}/{kind}", {"vmid": vmid, **source, **options})


def volumes(site, vmid):
    return [one["volid"] for one in site.data("GET", f"{NODE}/storage/guests/content", {"vmid": vmid})]


def head(site, vmid):
    with site.disk(config(site, vmid)["scsi0"]).open("rb") as disk:
        return disk.read(len(DATA))


@everywhere
def test_copy_has_data_firewall_and_new_identity(site, storage):
    vmid, copy = machine(site, scsi1="guests:1,backup=0"), next(VMIDS)
    site.data("POST", f"{NODE}/qemu/{vmid}/firewall/rules", {"type": "in", "action": "DROP"})
    volid = back_up(site, storage, vmid, **{"notes-template": "{{guestname}} on {{node}}", "protected": 1})
    (listed,) = backups(site, storage, vmid)
    assert (listed["notes"], listed["protected"], listed["subtype"]) == ("web on pve1", 1, "qemu")
    assert site.result(restore(site, "qemu", copy, volid, unique=1, storage="other", name="copy", start=1))[0] == "OK"
    old, new = config(site, vmid), config(site, copy)
    assert head(site, copy) == DATA
    assert (new["name"], new["scsi0"]) == ("copy", f"other:{copy}/vm-{copy}-disk-0.raw,size=1G")
    assert "scsi1" not in new and "lock" not in new
    assert all(old[key] != new[key] for key in ("net0", "smbios1", "vmgenid"))
    assert site.data("GET", f"{NODE}/qemu/{copy}/firewall/rules")[0]["action"] == "DROP"
    assert site.data("POST", f"{NODE}/qemu/{copy}/agent/ping") == {"result": {}}


def test_replaced_machine_keeps_other_disks_as_unused(site):
    vmid = machine(site)
    volid = back_up(site, "backup", vmid)
    site.data("PUT", f"{NODE}/qemu/{vmid}/config", {"scsi1": "guests:1"})
    site.disk(config(site, vmid)["scsi0"]).write_bytes(b"later")
    assert site.result(restore(site, "qemu", vmid, volid, force=1))[0] == "OK"
    assert (head(site, vmid), config(site, vmid)["unused0"]) == (DATA, f"guests:{vmid}/vm-{vmid}-disk-1.raw")


@everywhere
def test_damaged_backup_destroys_the_guest_it_replaces(site, storage):
    vm, ct = machine(site), container(site)
    for kind, vmid in (("qemu", vm), ("lxc", ct)):
        volid = back_up(site, storage, vmid)
        site.damage(volid)
        assert "size=1G" in site.data("GET", f"{NODE}/vzdump/extractconfig", {"volume": volid})
        ended, log = site.result(restore(site, kind, vmid, volid, force=1))
        assert "failed: exit code" in ended and "checksum" in log
        assert volumes(site, vmid) == []
    assert config(site, vm) == {"memory": "128"}
    assert site.call("GET", f"{NODE}/lxc/{ct}/config")[0] == 500


def test_wrong_key_changes_no_guest(site):
    vm, ct, new = machine(site), container(site), next(VMIDS)
    saved = {"qemu": (vm, back_up(site, "pbs", vm)), "lxc": (ct, back_up(site, "pbs", ct))}
    file = site.pve / "priv/storage/pbs.enc"
    key = file.read_text()
    assert backups(site, "pbs", vm)[0]["encrypted"] == site.data("GET", "/storage/pbs")["encryption-key"]
    assert not any(DATA[600:632] in chunk.read_bytes() for chunk in site.datastore.glob(".chunks/*/*"))
    file.write_text(crypt.new_key())
    try:
        for kind, (vmid, volid) in saved.items():
            before = config(site, vmid, kind)
            assert "Error: wrong key" in site.call("GET", f"{NODE}/vzdump/extractconfig", {"volume": volid})[1]
            assert "Error: wrong key" in site.result(restore(site, kind, vmid, volid, force=1))[1]
            assert config(site, vmid, kind) == before
        assert site.result(restore(site, "qemu", new, saved["qemu"][1]))[0] != "OK"
        assert config(site, new) == {}
    finally:
        file.write_text(key)


def test_snapshot_of_another_owner_or_time_is_refused(site):
    vmid = container(site)
    volid = back_up(site, "pbs", vmid)
    missing = f"{volid.rpartition('/')[0]}/2020-01-01T00:00:00Z"
    assert "does not exist" in site.call("GET", f"{NODE}/vzdump/extractconfig", {"volume": missing})[1]
    (site.datastore / f"ns/site/ct/{vmid}/owner").write_text("other@pbs\n")
    assert backups(site, "pbs", vmid) == []
    assert "owner check failed" in site.call("GET", f"{NODE}/vzdump/extractconfig", {"volume": volid})[1]
    assert "owner check failed" in site.result(site.data("POST", f"{NODE}/vzdump", {"vmid": vmid, "storage": "pbs"}))[1]


def test_full_storage_fails_a_restore(site):
    volid, new = back_up(site, "backup", container(site)), next(VMIDS)
    site.limit(other=0)
    try:
        assert site.data("GET", f"{NODE}/storage/other/status")["avail"] == 0
        assert "No space left" in site.result(restore(site, "lxc", new, volid, storage="other"))[1]
    finally:
        site.limit()
    assert site.data("GET", "/cluster/nextid", {"vmid": new}) == str(new)


def paused(site, task, start):
    site.pause(task, 60)
    upid, deadline = start(), time.monotonic() + 30
    while "paused" not in json.dumps(site.data("GET", f"{NODE}/tasks/{upid}/log")):
        assert time.monotonic() < deadline
        time.sleep(0.05)
    return upid


def test_killed_restore_leaves_lock_and_unreferenced_volume(site):
    volid, new = back_up(site, "pbs", machine(site)), next(VMIDS)
    upid = paused(site, "qmrestore", lambda: restore(site, "qemu", new, volid))
    os.kill(int(upid.split(":")[2], 16), signal.SIGKILL)
    assert site.result(upid)[0] == "unexpected status"
    assert config(site, new) == {"lock": "create", "memory": "128"}
    assert volumes(site, new) == [f"guests:{new}/vm-{new}-disk-0.raw"]
    assert site.result(site.data("DELETE", f"{NODE}/qemu/{new}"))[0] == "VM is locked (create)"
    assert site.call("DELETE", f"{NODE}/qemu/{new}", {"skiplock": 1})[0] == 400
    assert site.command("pve1", ["qm", "unlock", str(new)]) == ("", 0)
    site.task("DELETE", f"{NODE}/qemu/{new}", {"destroy-unreferenced-disks": 1})
    assert volumes(site, new) == []


def test_stopped_restore_cleans_up(site):
    volid, new = back_up(site, "pbs", container(site)), next(VMIDS)
    upid = paused(site, "vzrestore", lambda: restore(site, "lxc", new, volid))
    assert config(site, new, "lxc") == {"lock": "create"}
    site.data("DELETE", f"{NODE}/tasks/{upid}")
    assert site.result(upid)[0] == f"unable to restore CT {new} - interrupted by signal"
    assert (volumes(site, new), site.call("GET", f"{NODE}/lxc/{new}/config")[0]) == ([], 500)


def test_given_rootfs_drops_the_other_mount_points(site):
    volid, new = back_up(site, "pbs", container(site, mp0="guests:1,mp=/data,backup=1", hostname="db")), next(VMIDS)
    assert site.result(restore(site, "lxc", new, volid, rootfs="other:2", memory=64))[0] == "OK"
    found = config(site, new, "lxc")
    assert (found["rootfs"], found["hostname"], found["memory"]) == (
        f"other:{new}/vm-{new}-disk-0.raw,size=2G",
        "db",
        64,
    )
    assert "mp0" not in found


def test_template_is_restored_as_one(site):
    vmid, new = machine(site), next(VMIDS)
    site.task("POST", f"{NODE}/qemu/{vmid}/template")
    assert site.result(restore(site, "qemu", new, back_up(site, "backup", vmid)))[0] == "OK"
    assert (config(site, new)["template"], volumes(site, new)) == (1, [f"guests:{new}/base-{new}-disk-0.raw"])
    assert head(site, new) == DATA


@everywhere
def test_retention_spares_protected_backups(site, storage):
    vmid = container(site)
    kept = [back_up(site, storage, vmid, protected=1)]
    back_up(site, storage, vmid)
    kept.append(back_up(site, storage, vmid, **{"prune-backups": "keep-last=1"}))
    assert [one["volid"] for one in backups(site, storage, vmid)] == kept
    assert "protected" in site.result(site.data("DELETE", f"{NODE}/storage/{storage}/content/{kept[0]}"))[0]
    site.data("PUT", f"{NODE}/storage/{storage}/content/{kept[0]}", {"protected": 0, "notes": "old"})
    assert site.data("GET", f"{NODE}/storage/{storage}/content/{kept[0]}")["notes"] == "old"
    site.task("DELETE", f"{NODE}/storage/{storage}/content/{kept[0]}")
    assert [one["volid"] for one in backups(site, storage, vmid)] == kept[1:]


def test_disk_without_boot_sector_has_no_agent(site):
    vmid = machine(site, b"garbage" * 100, start=1)
    assert site.call("POST", f"{NODE}/qemu/{vmid}/agent/ping")[1] == "QEMU guest agent is not running"


def test_purge_removes_guest_from_jobs_and_ha(site):
    vmid, other = container(site), container(site)
    site.data("POST", "/cluster/backup", {"id": "job", "schedule": "daily", "vmid": f"{vmid},{other}"})
    site.data("POST", "/cluster/ha/resources", {"sid": f"ct:{vmid}", "state": "stopped"})
    site.task("DELETE", f"{NODE}/lxc/{vmid}", {"purge": 1})
    assert (site.data("GET", "/cluster/backup/job")["vmid"], site.data("GET", "/cluster/ha/resources")) == (
        str(other),
        [],
    )


def test_client_backs_up_restores_and_prunes_files(site, tmp_path: Path):
    def client(*words):
        code = "import sys; from pvestandin.pbsclient.command import main; sys.exit(main())"
        environment = {**site.environment("pve1"), **site.client_environment, "HOME": str(tmp_path)}
        command = [sys.executable, "-c", code, *map(str, words), "--ns", "site"]
        return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)

    source, key = tmp_path / "source", ("--keyfile", site.pve / "priv/storage/pbs.enc")
    (source / "cache").mkdir(parents=True)
    (source / "data").write_bytes(DATA)
    for when in (1000, 2000):
        words = ("--backup-id", "app", "--backup-time", when, "--exclude", "/cache", *key)
        assert client("backup", f"app.pxar:{source}", *words).returncode == 0
    assert client("prune", "host/app", "--keep-last", 1).returncode == 0
    listed = json.loads(client("snapshot", "list", "host/app", "--output-format", "json").stdout)
    assert [one["backup-time"] for one in listed] == [2000]
    assert "Error: missing key" in client("restore", "host/app", "app.pxar", tmp_path / "target").stderr
    assert client("restore", "host/app", "app.pxar", tmp_path / "target", *key).returncode == 0
    assert {file.name: file.read_bytes() for file in (tmp_path / "target").iterdir()} == {"data": DATA}


def test_unreachable_server_fails_lists_and_backups(tmp_path):
    with backup_rig.running(tmp_path) as site:
        vmid = container(site)
        volid = back_up(site, "pbs", vmid)
        site.stop_server()
        assert "Can't connect to" in site.call("GET", f"{NODE}/storage/pbs/content")[1]
        assert (
            "could not activate"
            in site.result(site.data("POST", f"{NODE}/vzdump", {"vmid": vmid, "storage": "pbs"}))[0]
        )
        assert "error connecting" in site.result(restore(site, "lxc", vmid, volid, force=1))[1]
        assert "rootfs" in config(site, vmid, "lxc")
