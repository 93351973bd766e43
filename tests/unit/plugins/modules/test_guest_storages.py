# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests on a directory, LVM, LVM-thin and ZFS: what check mode lets pass, the run completes."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import ReplicationJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_migrate import GuestMigrate
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_rollback import GuestRollback
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.snapshot import Snapshot
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.backup_site import fixture_site  # noqa: F401
from pvestandin import devices, dispatch

STORAGES = (
    "dir: files\n\tpath /srv/files",
    "lvm: thick\n\tvgname thick",
    "lvmthin: local-lvm\n\tvgname pve\n\tthinpool data",
    "zfspool: local-zfs\n\tpool tank",
)
RESOURCES = {
    "vm": VirtualMachine,
    "container": Container,
    "replication_job": ReplicationJob,
    "guest_snapshot": Snapshot,
}
OPERATIONS = {"guest_migrate": GuestMigrate, "guest_rollback": GuestRollback}
# Runs on two nodes with Proxmox VE 9.2. Where a module refused, "call" was sent anyway, and "error" is from Proxmox's answer.
RECORDED = [json.loads(line) for line in Path(__file__).with_name("guest_storages_9.2.jsonl").read_text().splitlines()]
ZVOL, THIN = "scsi0: local-zfs:vm-300-disk-0,size=1G", "scsi0: local-lvm:vm-300-disk-0,size=1G"
DATASET = "rootfs: local-zfs:subvol-300-disk-0,size=1G"


@pytest.fixture(autouse=True)
def _storages(site):
    site.lose(110, 120)
    for directory in ("tank", "srv/files"):
        (site.root / directory).mkdir()
    site.write(
        "storage.cfg", site.read("storage.cfg") + "".join(f"\n{one}\n\tcontent images,rootdir\n" for one in STORAGES)
    )


def guest(site, *lines, vmid=300, node="pve1"):
    """Write a configuration, and return the guest's path."""
    kind, folder, title = ("lxc", "lxc", "hostname") if "rootfs" in lines[0] else ("qemu", "qemu-server", "name")
    site.write(f"nodes/{node}/{folder}/{vmid}.conf", "\n".join([f"{title}: g{vmid}", *lines, ""]))
    return f"/nodes/{node}/{kind}/{vmid}"


def run(site, module, **arguments):
    if module in RESOURCES:
        return site.module(RESOURCES[module], **arguments)
    return site.run(started(OPERATIONS[module]), **arguments)


def refusal(site, module, **arguments):
    predicted, result = run(site, module, check=True, **arguments), run(site, module, **arguments)
    assert (predicted["failed"], result["failed"], site.writes) == (True, True, [])
    return result["msg"]


def applied(site, module, **arguments):
    """Return the calls of a run, after which a second one has nothing to do."""
    predicted, result = run(site, module, check=True, **arguments), run(site, module, **arguments)
    writes = site.writes
    assert not result["failed"], result["msg"]
    assert predicted["changed"] == result["changed"] == bool(writes)
    assert not run(site, module, **arguments)["changed"]
    return writes


def failure(site, method, path, params):
    answer = dispatch.answer(dispatch.Call(method, path, params, "root@pam"))
    logs = [log.read_text() for log in site.root.glob("var/log/pve/tasks/*/UPID*")]
    return "".join([str(answer.message), *(log for log in logs if "TASK ERROR" in log)])


def write_recorded_guests(site, kind, storage):
    if storage == "unlimited":
        guest(site, "rootfs: local-zfs:subvol-114-disk-0,size=0T", vmid=114, node="pve2")
        guest(site, "rootfs: files:115/subvol-115-disk-0.subvol,size=0T", vmid=115, node="pve2")
        return
    number = ["files", "thick", "local-lvm", "local-zfs"].index(storage)
    for first in (100, 120) if kind == "qemu" else (110, 130):
        vmid = first + number
        volume = devices.allocated(kind, storage, str(vmid), set(), form="qcow2" if kind == "qemu" else None)
        if kind == "qemu":
            guest(site, f"scsi0: {volume},size=10001K", vmid=vmid)
        else:
            guest(site, f"rootfs: {volume},size=17M", vmid=vmid, node="pve2")


@pytest.mark.slow
@pytest.mark.parametrize("chain", sorted({step["chain"] for step in RECORDED}))
def test_modules_and_standin_agree_with_proxmox(site, chain):
    write_recorded_guests(site, *chain.split())
    for step in (one for one in RECORDED if one["chain"] == chain):
        if step["result"] == "refused":
            refusal(site, step["module"], **step["args"])
            assert step["error"] in failure(site, *step["call"])
        elif step["module"] == "guest_rollback":
            assert run(site, step["module"], **step["args"])["changed"]
        elif chain == "lxc local-zfs" and "move_volumes" in str(step["args"]):
            # Proxmox allows it, and then fails to replicate
            assert "replication job 113-0 will fail" in refusal(site, step["module"], **step["args"])
            site.write("replication.cfg", "")
            assert applied(site, step["module"], **step["args"])
        else:
            assert bool(applied(site, step["module"], **step["args"])) == (step["result"] == "changed"), step


@pytest.mark.parametrize(
    ("module", "disk"), [("vm", "scsi0: files:300/vm-300-disk-0.raw,size=1M"), ("container", DATASET)]
)
def test_template_is_only_removed_with_its_linked_clones(site, module, disk):
    path = guest(site, disk)
    site.call("POST", f"{path}/template")
    applied(site, module, config=[{"vmid": 301, "name": "copy", "clone": 300}])
    removal = {"state": "deleted", "allow_remove": ["300 g300", "301 copy"]}
    assert "use its volumes: 301" in refusal(site, module, config=[{"vmid": 300}], **removal)
    writes = applied(site, module, config=[{"vmid": 300}, {"vmid": 301}], **removal)
    assert [call[:2] for call in writes] == [("DELETE", path.replace("300", "301")), ("DELETE", path)]


@pytest.mark.parametrize(
    "item",
    [
        {"vmid": 300, "rootfs": {"storage": "thick"}, "move_volumes": True},
        {"vmid": 301, "clone": 300, "storage": "thick"},
    ],
)
def test_unlimited_volume_is_not_copied_to_lvm(site, item):
    guest(site, DATASET.replace("1G", "0T"))
    assert "size limit" in refusal(site, "container", config=[item])


def test_new_volume_of_a_container_is_rounded_up(site):
    guest(site, DATASET)
    mount = {"storage": "local-lvm", "size": "2.3G", "mp": "/srv"}
    applied(site, "container", config=[{"vmid": 300, "mounts": {"mp0": mount}}])
    assert "size=2356M" in site.guests()[300]


@pytest.mark.parametrize(("size", "grows"), [("14M", False), ("16M", False), ("17M", True)])
def test_disk_only_grows_beyond_its_extents(site, size, grows):
    guest(site, THIN.replace("1G", "13M"))
    assert bool(applied(site, "vm", config=[{"vmid": 300, "disks": {"scsi0": {"size": size}}}])) is grows


def test_running_vm_changes_its_type_of_storage(site):
    site.call("POST", f"{guest(site, ZVOL)}/status/start")
    assert applied(site, "guest_migrate", guests=[{"vmid": 300, "node": "pve2", "storage": "thick"}])


@pytest.mark.parametrize(
    ("line", "storage", "reason"),
    [
        ("tpmstate0: local-zfs:vm-300-disk-1,size=4M", "thick", "cannot migrate tpmstate0"),
        ("ide2: local-zfs:vm-300-cloudinit,media=cdrom", "thick", "cannot migrate ide2"),
        ("unused0: local-zfs:vm-300-disk-1", "thick", "cannot migrate local-zfs:vm-300-disk-1"),
        ("scsi1: /dev/sdx", None, "scsi1 is the device /dev/sdx"),
        ("scsi1: thick:vm-999-disk-0", None, "volume of guest 999"),
        ("cores: 1", "backup", "does not have the content type images"),
    ],
)
def test_live_migration_does_not_take_every_volume(site, line, storage, reason):
    site.call("POST", f"{guest(site, ZVOL, line)}/status/start")
    assert reason in refusal(site, "guest_migrate", guests=[{"vmid": 300, "node": "pve2", "storage": storage}])


@pytest.mark.parametrize(("disk", "helps"), [(ZVOL, True), (THIN, False), (THIN.replace("scsi0", "rootfs"), False)])
def test_shutdown_is_only_advised_where_snapshots_migrate(site, disk, helps):
    path = guest(site, disk)
    site.call("POST", f"{path}/snapshot", snapname="monday")
    site.call("POST", f"{path}/status/start")
    message = refusal(site, "guest_migrate", guests=[{"vmid": 300, "node": "pve2"}], restart=True)
    assert "snapshots (monday)" in message and ("shut the VM down" in message) is helps


def test_template_on_lvm_gets_a_full_clone_in_the_same_run(site):
    template = {"vmid": 300, "template": True, "disks": {"scsi0": {"storage": "thick", "size": "1G"}}}
    writes = applied(site, "vm", config=[template, {"vmid": 301, "clone": 300}])
    assert ("POST", "/nodes/pve1/qemu/300/clone", {"newid": "301", "full": "1"}) in writes


def test_clone_of_a_container_on_lvm_cannot_become_a_template(site):
    guest(site, DATASET)
    config = [{"vmid": 301, "clone": 300, "storage": "thick", "template": True}]
    assert "has no container templates" in refusal(site, "container", config=config)


def test_template_is_not_removed_under_a_new_linked_clone(site):
    site.call("POST", f"{guest(site, ZVOL)}/template")
    config = [{"vmid": 300, "state": "absent"}, {"vmid": 301, "clone": 300}]
    assert "which this run removes" in refusal(site, "vm", config=config, allow_remove=["300 g300"])


@pytest.mark.parametrize(
    ("module", "options", "reason"),
    [
        ("vm", {"disks": {"scsi1": {"storage": "local-zfs", "format": "qcow2"}}}, "cannot hold qcow2"),
        ("vm", {"disks": {"scsi1": {"storage": "files"}}}, "replicate: false"),
        ("vm", {"disks": {"scsi0": {"storage": "thick", "ssd": True}}, "move_volumes": True}, "replicate: false"),
        ("vm", {"disks": {"scsi0": {"storage": "backup"}}, "move_volumes": True}, "content type images"),
        ("vm", {"efidisk": {"storage": "thick"}}, "Choose a ZFS storage."),
        ("container", {"mounts": {"mp0": {"source": "/srv", "mp": "/a"}}}, "replicate: false"),
        ("container", {"mounts": {"mp0": {"source": "/srv", "mp": "/a"}}, "template": True}, "a template cannot have"),
        ("container", {"mounts": {"mp0": {"storage": "thick", "size": "0G", "mp": "/a"}}}, "without a size limit"),
    ],
)
def test_volumes_of_a_replicated_guest_are_checked(site, module, options, reason):
    guest(site, ZVOL if module == "vm" else DATASET)
    site.call("POST", "/cluster/replication", id="300-0", type="local", target="pve2")
    assert reason in refusal(site, module, config=[{"vmid": 300, **options}])


@pytest.mark.parametrize(
    "disk",
    [{"storage": "guests"}, {"storage": "thick", "replicate": False}, {"storage": "thick", "media": "cloudinit"}],
)
def test_replicated_vm_takes_what_its_job_skips(site, disk):
    guest(site, ZVOL)
    site.call("POST", "/cluster/replication", id="300-0", type="local", target="pve2")
    assert applied(site, "vm", config=[{"vmid": 300, "disks": {"scsi1": disk}}])


def test_job_for_a_guest_on_lvm_is_refused(site):
    guest(site, THIN)
    assert "scsi0 of guest 300" in refusal(
        site, "replication_job", config=[{"id": "300-0", "type": "local", "target": "pve2"}]
    )


@pytest.mark.parametrize(
    ("lines", "reason"), [([DATASET.replace("1G", "0T")], "no size limit"), ([DATASET, "template: 1"], "of a template")]
)
def test_restore_to_an_unfit_storage_is_refused(site, lines, reason):
    guest(site, *lines)
    site.backup(300)
    result = site.restore({"vmid": 300, "new_vmid": 301}, storages={"*": "thick"}, check=True)
    assert reason in result["msg"]


def test_bind_mount_is_neither_cloned_nor_replicated(site):
    guest(site, DATASET, "mp0: /srv,mp=/srv")
    assert "mp0 of its source" in refusal(site, "container", config=[{"vmid": 301, "clone": 300}])
    job = {"id": "300-0", "type": "local", "target": "pve2"}
    assert "is the path /srv" in refusal(site, "replication_job", config=[job])


def test_container_is_only_cloned_after_it_has_stopped(site):
    site.call("POST", f"{guest(site, DATASET)}/status/start")
    clone = {"vmid": 301, "clone": 300}
    assert "running container" in refusal(site, "container", config=[clone])
    assert applied(site, "container", config=[{"vmid": 300, "running": False}, clone])


@pytest.mark.parametrize("item", [{"vmid": 300, "move_volumes": True}, {"vmid": 301, "clone": 300}])
def test_unlimited_volume_gets_no_size_in_a_directory(site, item):
    guest(site, DATASET.replace("1G", "0T"))
    config = [{**item, "rootfs": {"storage": "files", "size": "2G"}}]
    assert "cannot resize" in refusal(site, "container", config=config)


def test_tpm_state_on_lvm_does_not_prevent_a_linked_clone(site):
    path = guest(site, ZVOL, "tpmstate0: thick:vm-300-disk-0,size=4M")
    site.call("POST", f"{path}/template")
    assert applied(site, "vm", config=[{"vmid": 301, "clone": 300}]) == [("POST", f"{path}/clone", {"newid": "301"})]
