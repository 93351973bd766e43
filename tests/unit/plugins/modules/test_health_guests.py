# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The health checks of guests: what they name, and what is no fault."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from dataclasses import dataclass

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import table
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Fault, Rows, Severity
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.sources import declared
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.sources.source import Machines, Sources
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.plugins.modules import node_info
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.phases import verify

from .health_faults import FAULTS, failing_job, replicated, stray
from .health_rack import DAY, NODES, Rack, verdict

SITE = {"__pve_site": True}
DISK = "scsi0: tank:vm-200-disk-0,size=1G"
INACTIVE = {"storage": [{"storage": "tank", "type": "zfspool", "enabled": 1, "active": 0}]}


@pytest.fixture
def rack(tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch)


def said(rack, **variables):
    """All findings, warnings and notes, apart from those about backups."""
    found = verdict(rack.host(**variables))
    remarks = [line for line in found["summary"] if line.startswith(("Warning", "Note"))]
    return [line for line in found["findings"] + remarks if "No backup job" not in line]


def has_volumes(box, *volumes, storage="tank"):
    box.api[f"storage/{storage}/content"] = [{"volid": f"{storage}:{name}"} for name in volumes]


def wants(running=True):
    return {"pve_guests": [{"name": "g200", "kind": "vm", "vmid": 200, "running": running}]}


def test_the_verification_asks_for_all_that_node_info_has(rack):
    assert verify.PHASE.asks(rack.host())["gather"] == [*node_info.PARTS, "health"]


@pytest.mark.parametrize("name", ["volume/200", "paused/200", "host-key/pve2", "unmounted/usb/pve2", "stray/pve2/200"])
@pytest.mark.parametrize("run", [SITE, {"__pve_upgraded": True}])
def test_a_failure_of_verify_only_warns_after_a_deployment(rack, name, run):
    words, plant = FAULTS[name]
    plant(rack)
    assert verdict(rack.host())["ids"] == [name]
    found = verdict(rack.host(**run))
    assert found["passed"] and any(words in line for line in found["summary"])


def test_a_paused_vm_fails_a_deployment_that_wants_it_to_run(rack):
    FAULTS["paused/200"][1](rack)
    assert verdict(rack.host(**SITE, **wants()))["ids"] == ["paused/200"]
    assert verdict(rack.host(**SITE, pve_guests=[{"name": "g200", "kind": "vm", "vmid": 200}]))["passed"]


def test_paused_vms_share_their_cause_and_command(rack):
    for vmid in (200, 201):
        rack.add_guest(vmid, f"scsi0: tank:vm-{vmid}-disk-0", kind="qemu", status="io-error")
    has_volumes(rack.pve2, "vm-200-disk-0", "vm-201-disk-0")
    assert said(rack) == [
        "pve2: after an I/O error, QEMU has paused VM 200 g200, VM 201 g201. Free or repair tank, and then run"
        " 'for id in 200 201; do qm resume $id; done'"
    ]


@pytest.mark.parametrize(("listed", "now"), [("io-error", "running"), ("paused", "paused"), ("stopped", "running")])
def test_an_outdated_status_and_a_suspended_vm_are_no_faults(rack, listed, now):
    rack.add_guest(200, "onboot: 1", kind="qemu", status=listed)
    rack.add_task("qmstart", 200)
    rack.pve2.api["qemu"] = [{"vmid": 200, "status": "running", "qmpstatus": now}]
    assert said(rack) == []


@pytest.mark.parametrize(
    ("lock", "task", "vmid", "node"),
    [
        ("backup", "vzdump", 200, "pve2"),
        ("backup", "vzdump", "", "pve2"),
        ("migrate", "qmigrate", 200, "pve2"),
        ("migrate", "qmigrate", 200, "pve1"),
        ("create", "qmrestore", 200, "pve2"),
        ("clone", "qmclone", 9000, "pve2"),
        ("disk", "move_volume", "199-mp0>200-mp1", "pve2"),
        ("snapshot-delete", "qmdelsnapshot", 200, "pve2"),
    ],
)
def test_a_lock_is_a_fault_only_after_its_task(rack, lock, task, vmid, node):
    rack.add_guest(200, f"onboot: 1\nlock: {lock}", kind="qemu", status="stopped")
    rack.add_task(task, vmid, None, node=node)
    assert said(rack) == []
    rack.boxes[node].api["tasks"], rack.api["/cluster/tasks"] = [], []
    (line,) = said(rack)
    assert f"lock '{lock}' of VM 200 g200. As a result: VM 200 g200 is off. Run 'qm unlock 200'" in line


@pytest.mark.parametrize(("task", "vmid"), [("vncproxy", 200), ("vzdump", 201), ("qmclone", 201)])
def test_other_tasks_explain_no_lock(rack, task, vmid):
    rack.add_guest(200, "lock: backup", kind="qemu")
    rack.add_task(task, vmid, None)
    assert len(said(rack)) == 1


def test_the_migration_of_a_dead_node_explains_no_lock(rack):
    rack.add_guest(200, "lock: migrate", kind="qemu")
    rack.add_task("qmigrate", 200, None, node="pve3")
    rack.off = {"pve3"}
    assert any("lock 'migrate'" in line for line in said(rack))


def test_a_hibernated_vm_and_the_lock_of_a_snapshot_section_are_no_faults(rack):
    rack.add_guest(200, "onboot: 1\nlock: suspended", kind="qemu", status="stopped")
    rack.add_guest(201, "\n[before]\nlock: backup\nscsi0: tank:vm-201-disk-0", kind="qemu")
    assert said(rack) == []


@pytest.mark.parametrize(
    ("tasks", "words"),
    [
        ([("qmstart", "OK")], "a crash, or a shutdown from inside, has stopped VM 200 g200. Run 'qm start 200'"),
        ([("qmstop", "OK"), ("qmstart", "no memory")], "the last start has failed (no memory) of VM 200"),
        ([("qmstart", "OK"), ("qmigrate", "migration aborted")], "a crash"),
        ([("qmstart", "OK"), ("vzdump", "OK")], "a crash"),
        ([("qmstart", "OK"), ("qmstop", "OK")], ""),
        ([("qmstart", "OK"), ("qmshutdown", "got timeout")], ""),
        ([("qmstart", "OK"), ("qmrollback", "OK")], ""),
        ([("qmstart", "OK"), ("qmreboot", None)], ""),
        ([("qmcreate", "OK")], ""),
        ([("qmrestore", "WARNINGS: 1")], ""),
    ],
)
def test_the_last_task_tells_why_a_guest_is_off(rack, tasks, words):
    rack.add_guest(200, "onboot: 1", kind="qemu", status="stopped")
    for task, status in tasks:
        rack.add_task(task, 200, status)
    assert [words in line for line in said(rack)] == [True] * bool(words)
    assert verdict(rack.host())["passed"]
    assert verdict(rack.host(**wants()))["passed"] is not bool(words)


@pytest.mark.parametrize(("age", "faults"), [(900, 1), (100, 0)])
def test_a_guest_that_has_arrived_since_the_boot_need_not_run(rack, age, faults):
    rack.add_guest(200, "onboot: 1", status="stopped")
    rack.add_task("startall", age=600)
    path = "/etc/pve/nodes/pve2/lxc/200.conf"
    rack.pve2.put(path, rack.files.pop(path))
    os.utime(rack.pve2.path(path), (rack.now - age, rack.now - age))
    assert len(said(rack)) == faults


def test_no_guest_has_to_run_while_the_node_starts_them(rack):
    FAULTS["stopped/200"][1](rack)
    rack.pve2.starting = {"pve-guests"}
    assert said(rack) == []


@pytest.mark.parametrize(
    ("config", "row"), [("", {}), ("onboot: 1\ntemplate: 1", {}), ("onboot: 1", {"hastate": "stopped"})]
)
def test_guests_that_need_not_run(rack, config, row):
    rack.add_guest(200, config, kind="qemu", status="stopped", **row)
    rack.add_task("qmstart", 200)
    assert said(rack) == []


def test_a_stop_on_purpose_only_warns_if_the_inventory_wants_the_guest_to_run(rack):
    rack.add_guest(200, kind="qemu", status="stopped")
    rack.add_task("qmstop", 200)
    (line,) = said(rack, **wants())
    assert line.startswith("Warning") and "'running: true'" in line
    assert said(rack, **wants(running=False)) == said(rack, pve_guests=[{"name": "g200", "kind": "tank"}]) == []


@pytest.mark.parametrize(
    ("config", "volumes", "lost"),
    [
        (DISK, ["vm-200-disk-0"], ""),
        ("scsi0: file=tank:vm-200-disk-0", [], "scsi0"),
        ("efidisk0: tank:vm-200-disk-0\nvmstate: tank:vm-200-state-a", ["vm-200-disk-0"], "vmstate"),
        ("ide2: tank:vm-200-cloudinit,media=cdrom\nide0: none,media=cdrom\nunused0: tank:vm-200-disk-3", [], ""),
        ("[PENDING]\nscsi1: tank:vm-200-disk-1", [], ""),
        ("scsi0: tank:base-9000-disk-0/vm-200-disk-0", ["base-9000-disk-0", "base-9000-disk-0/vm-200-disk-0"], ""),
        ("scsi0: tank:base-9000-disk-0/vm-200-disk-0", ["base-9000-disk-0", "vm-200-disk-0"], ""),
        ("scsi0: tank:base-9000-disk-0/vm-200-disk-0", ["base-9000-disk-0/vm-200-disk-0"], "scsi0"),
        ("scsi0: tank:pm-5a1b_200", [], ""),
    ],
)
def test_which_volumes_a_guest_needs(rack, config, volumes, lost):
    rack.add_guest(200, config, kind="qemu")
    has_volumes(rack.pve2, *volumes)
    assert [f"({lost})" in line for line in verdict(rack.host())["findings"]] == [True] * bool(lost)


@pytest.mark.parametrize(
    ("volumes", "words"),
    [
        (
            ["base-9000-disk-0/vm-200-disk-0"],
            "is a linked clone of 9000, and lacks its base tank:base-9000-disk-0 (scsi0)",
        ),
        (["base-9000-disk-0"], "has lost tank:base-9000-disk-0/vm-200-disk-0 (scsi0)"),
        ([], "has lost tank:base-9000-disk-0/vm-200-disk-0 (scsi0)"),
    ],
)
def test_a_linked_clone_is_told_which_part_it_lacks(rack, volumes, words):
    rack.add_guest(200, "scsi0: tank:base-9000-disk-0/vm-200-disk-0", kind="qemu")
    has_volumes(rack.pve2, *volumes)
    (line,) = verdict(rack.host())["findings"]
    assert words in line


@pytest.mark.parametrize("status", ["running", "stopped"])
def test_a_running_guest_may_still_have_its_lost_volume_open(rack, status):
    rack.add_guest(200, DISK, kind="qemu", status=status)
    (line,) = verdict(rack.host())["findings"]
    assert ("Do not stop it" in line) is (status == "running")


def test_a_storage_does_not_list_the_content_that_it_does_not_allow(rack):
    rack.storages[0]["content"] = "rootdir"
    rack.add_guest(200, DISK, kind="qemu")
    assert verdict(rack.host())["passed"]


@pytest.mark.parametrize(
    ("task", "fails"), [("qmmove", False), ("qmdestroy", False), ("vzdump", True), ("qmstart", True)]
)
def test_a_task_may_have_freed_a_volume(rack, task, fails):
    rack.add_guest(200, DISK, kind="qemu")
    rack.add_task(task, 200, None)
    assert verdict(rack.host())["passed"] is not fails


def test_a_volume_that_is_detached_during_the_listing_is_not_lost(rack):
    rack.add_guest(200, DISK, kind="qemu")
    rack.pve2.api["storage/tank/content"] = lambda: (
        rack.files.update({"/etc/pve/nodes/pve2/qemu-server/200.conf": "name: a"}) or []
    )
    assert said(rack) == []


def directory(rack):
    rack.storages.append({"storage": "files", "type": "dir", "path": "/files", "content": "images,iso"})
    for box in rack.boxes.values():
        has_volumes(box, storage="files")


def test_the_files_of_a_directory_are_read_without_the_api(rack):
    directory(rack)
    clone = "9000/base-9000-disk-0.qcow2/200/vm-200-disk-0.qcow2"
    rack.add_guest(9000, "template: 1\nscsi0: files:9000/base-9000-disk-0.qcow2", kind="qemu", status="stopped")
    rack.add_guest(200, f"scsi0: files:{clone}\nide2: files:iso/a.iso,media=cdrom", kind="qemu")
    for name in ("images/9000/base-9000-disk-0.qcow2", "images/200/vm-200-disk-0.qcow2", "template/iso/a.iso"):
        rack.pve2.put(f"files/{name}", "")
    assert said(rack) == []
    assert ("pve2", "/nodes/pve2/storage/files/content") not in rack.requests
    rack.pve2.path("/files/images/9000/base-9000-disk-0.qcow2").unlink()
    rack.pve2.path("/files/template/iso/a.iso").unlink()
    assert verdict(rack.host())["ids"] == ["volume/200", "volume/9000"]
    assert "files:iso/a.iso does not exist" in said(rack)[2]


def test_an_inactive_storage_is_told_once_with_its_reason_and_its_guests(rack):
    for node, vmid in (("pve1", 201), ("pve2", 200)):
        rack.add_guest(vmid, f"scsi0: tank:vm-{vmid}-disk-0", kind="qemu", node=node)
    rack.api |= {**INACTIVE, "storage/tank/content": ApiError(500, "GET", "/content", "zfs error: no such pool\n")}
    assert said(rack) == [
        "pve1, pve2, pve3: storage tank is inactive: zfs error: no such pool. As a result: these guests lack it: VM 201 g201;"
        " these guests lack it: VM 200 g200. Make it available, or move the volumes. See 'pvesm status'"
    ]
    assert verdict(rack.host())["ids"] == [f"inactive/tank/{node}" for node in NODES]
    rack.titles()
    assert "As a result:\n\n- pve1: storage tank is inactive, and these guests need it: VM 201" in rack.sent[0]["text"]


def test_a_storage_that_hangs_or_fails_hides_no_loss_on_another(rack):
    rack.storages[:0] = [
        {"storage": "slow", "type": "rbd", "content": "images"},
        {"storage": "nfs", "type": "nfs", "path": "/mnt/pve/nfs", "content": "images"},
    ]
    rack.add_guest(200, f"scsi1: slow:vm-200-disk-0\nscsi2: nfs:200/vm-200-disk-0.raw\n{DISK}", kind="qemu")
    rack.pve2.hanging = {"/mnt/pve/nfs"}
    rack.api |= {"storage/nfs/content": [], "storage/slow/content": []}
    rack.pve2.api["storage/slow/content"] = ApiError(500, "GET", "/content", "rbd error")
    lines = said(rack)
    assert [line.split(". ")[0] for line in lines] == [
        "pve2: storage nfs is inactive: /mnt/pve/nfs does not respond",
        "pve2: VM 200 g200 has lost tank:vm-200-disk-0 (scsi0)",
        "Warning: pve2: cannot list the volumes of storage slow: GET /content: rbd error (HTTP 500)",
    ]
    assert ("pve2", "/nodes/pve2/storage/nfs/content") not in rack.requests


@pytest.mark.parametrize(
    ("config", "words"),
    [
        ("scsi0: gone:vm-200-disk-0", "storage gone is not defined, and these guests need it: VM 200 g200"),
        ("scsi0: far:vm-200-disk-0", "storage far is not enabled on this node"),
        ("hostpci0: mapping=gpu", "pci mapping gpu has no entry for this node"),
        ("usb0: mapping=key", ""),
        ("net0: virtio=BC:24:11:00:00:01,bridge=down", "bridge down does not exist"),
        ("net0: virtio=BC:24:11:00:00:01,bridge=vmbr0", ""),
        ("template: 1\nnet0: virtio=BC:24:11:00:00:01,bridge=down", ""),
    ],
)
def test_what_a_node_lacks_for_a_guest(rack, config, words):
    rack.storages.append({"storage": "far", "type": "zfspool", "content": "images", "nodes": "pve20"})
    rack.api["/cluster/mapping/pci"] = [{"id": "gpu", "map": ["node=pve20,path=0000:01:00"]}]
    rack.api["/cluster/mapping/usb"] = [{"id": "key", "map": ["id=1:2,node=pve2"]}]
    rack.api["network"] = [{"iface": "down"}]
    rack.pve2.put("sys/class/net/vmbr0", "")
    rack.add_guest(200, config, kind="qemu")
    assert [words in line for line in said(rack)] == [True] * bool(words)


@pytest.mark.parametrize(
    ("node", "config", "job", "task", "is_orphan"),
    [
        ("pve2", "", None, None, True),
        ("pve2", "unused0: tank:vm-200-disk-0", None, None, False),
        ("pve2", "[old]\nscsi0: tank:vm-200-disk-0", None, None, False),
        ("pve2", "scsi0: tank:vm-200-disk-01", None, None, True),
        ("pve1", DISK, None, None, True),
        ("pve1", DISK, {"target": "pve2"}, None, False),
        ("pve1", DISK, {"target": "pve1", "source": "pve2"}, None, False),
        ("pve1", DISK, {"target": "pve3", "source": "pve1"}, None, True),
        ("pve1", DISK, None, "qmigrate", False),
        ("pve2", "lock: create", None, "qmrestore", False),
    ],
)
def test_which_volumes_have_no_owner(rack, node, config, job, task, is_orphan):
    rack.add_guest(200, config, kind="qemu", node=node)
    has_volumes(rack.pve2, "vm-200-disk-0")
    rack.api["/cluster/replication"] = [{"id": "200-0", "guest": 200, **job}] if job else []
    if task:
        rack.add_task(task, 200, None, node=node)
    notes = [line for line in said(rack) if line.startswith("Note")]
    assert notes == ["Note: pve2: no guest owns tank:vm-200-disk-0. Look at the data before you remove it"] * is_orphan


def test_a_volume_that_a_recovery_keeps_is_no_orphan(rack):
    rack.add_guest(200, DISK, kind="qemu", node="pve1")
    has_volumes(rack.pve2, "vm-200-disk-0")
    losses.LOSSES.write(rack.pve2, losses.State(guests={"200": losses.Affected("pve2", outdated=["pve2"])}))
    assert not [line for line in said(rack) if "no guest owns" in line]


def test_a_shared_storage_has_one_note_without_the_volumes_that_other_guests_use(rack):
    rack.storages[0]["shared"] = 1
    rack.add_guest(200, "scsi0: tank:vm-999-disk-0", kind="qemu")
    for box in rack.boxes.values():
        has_volumes(box, "vm-999-disk-0", "vm-999-disk-1")
    assert said(rack) == ["Note: no guest owns tank:vm-999-disk-1. Look at the data before you remove it"]
    assert said(rack, pve_verify_known={"orphans/tank": "another cluster"}) == []


def dead_node(rack, status):
    rack.add_guest(200, "onboot: 1", status=status)
    rack.add_guest(201, "onboot: 1", status="stopped" if status == "running" else status)
    rack.add_task("vzshutdown", 201)
    rack.add_guest(202, "template: 1", status=status)
    rack.add_guest(203, status=status)
    failing_job(target="pve2", error="command 'ssh' failed")(rack)
    rack.off = {"pve2"}


@pytest.mark.parametrize(
    ("status", "words"),
    [
        ("running", "these guests are down: container 200 g200, container 203 g203;"),
        (
            "unknown",
            "down: container 200 g200; these guests cannot run, and may have been off before: container 203 g203;",
        ),
    ],
)
def test_a_dead_node_names_its_guests_first(rack, status, words):
    dead_node(rack, status)
    (line,) = said(rack)
    assert line.startswith("pve2 is offline. As a result: these guests") and words in line
    assert "replication job 100-0 fails" in line and "ssh" not in line
    (title,) = rack.titles()
    assert title == "rack: pve2 is offline" and words.rstrip(";") in rack.sent[0]["text"]


def test_the_guests_of_a_node_that_still_answers_are_not_down(rack):
    dead_node(rack, "running")
    rack.cut_off = {"pve2"}
    assert "guests are down" not in str(said(rack))


@pytest.mark.parametrize(
    ("statuses", "age", "faults"),
    [(["no", "no", "no"], 10, 1), (["no", "no", "OK"], 10, 0), (["no", "no"], 10, 0), (["no"] * 3, 900, 0)],
)
def test_ha_keeps_failing_only_while_it_tries(rack, statuses, age, faults):
    rack.add_guest(200, hastate="started")
    for status in statuses:
        rack.add_task("vzstart", 200, status, age=age)
    assert len(said(rack)) == faults


NO_STORAGE = "storage 'fast' is not available on node 'pve1'"


def refused_move(rack, exit_code=255, times=3):
    """What the LRM of Proxmox VE 9.2 leaves, while it also fails to move a container."""
    rack.add_guest(200, kind="qemu", hastate="migrate")
    result = {"sid": "vm:200", "exit_code": exit_code, "state": "migrate"}
    rack.files["/etc/pve/nodes/pve2/lrm_status"] = json.dumps({"results": {"VwLcx1B67zYlfA4jMQEwMg": result}})
    rack.add_task("vzmigrate", 201, "migration aborted")
    others = "migration aborted\nservice ct:201 not moved (migration error)\n"
    rack.pve2.programs["journalctl"] = f"{NO_STORAGE}\n" * times + others * 3


def test_ha_keeps_failing_to_move_a_vm_without_a_task(rack):
    refused_move(rack)
    (line,) = said(rack)
    assert f"HA keeps failing to migrate VM 200 g200: {NO_STORAGE}. " in line
    assert "journalctl -u pve-ha-lrm" in line


@pytest.mark.parametrize("given", [{"times": 2}, {"exit_code": 0}])
def test_a_move_that_was_not_refused_three_times_is_no_fault(rack, given):
    refused_move(rack, **given)
    assert said(rack) == []


def test_a_refused_move_is_over_once_its_task_runs(rack):
    refused_move(rack)
    rack.add_task("qmigrate", 200, None, age=0)
    assert said(rack) == []
    assert "journalctl" not in rack.pve2.calls


def test_a_missing_bridge_explains_the_failed_starts_of_ha(rack):
    rack.add_guest(200, "net0: virtio,bridge=vmbr9", kind="qemu", status="stopped", hastate="started")
    for age in (30, 20, 10):
        rack.add_task("qmstart", 200, "bridge 'vmbr9' does not exist", age=age)
    (line,) = said(rack)
    assert "need it: VM 200 g200. As a result: HA keeps failing to start VM 200 g200. " in line


def test_the_calls_do_not_grow_with_the_guests(rack):
    def count(vmids):
        for vmid in vmids:
            rack.add_guest(
                vmid,
                f"onboot: 1\nlock: migrate\nrootfs: tank:subvol-{vmid}-disk-0\nnet0: bridge=b{vmid}",
                status="unknown",
            )
        rack.requests.clear()
        rack.host()
        return len([path for node, path in rack.requests if node == "pve2"])

    assert count(range(200, 202)) == count(range(202, 260))


def test_the_watch_lists_only_the_storages_of_guests_and_once_an_hour(rack):
    rack.add_guest(200, DISK, kind="qemu")
    has_volumes(rack.pve2, "vm-200-disk-0")
    rack.titles(59)
    assert [one for one in rack.requests if one[1].endswith("tank/content")] == [
        ("pve2", "/nodes/pve2/storage/tank/content")
    ]


def test_the_watch_does_not_end_a_loss_while_the_storage_fails(rack):
    FAULTS["volume/200"][1](rack)
    assert len(rack.titles()) == 1
    rack.pve2.api["storage/tank/content"] = ApiError(500, "GET", "/content", "zfs error")
    rack.now += 3600
    assert not [title for title in rack.titles() if "Resolved" in title]


@pytest.mark.parametrize(
    ("more", "mounts", "faults"),
    [
        ({}, "", 1),
        ({"is_mountpoint": "yes"}, "", 0),
        ({"disable": 1}, "", 0),
        ({"path": "/mnt/usb2"}, "", 0),
        ({}, "/dev/sdb /mnt/usb ext4", 0),
    ],
)
def test_which_directories_lack_their_mount(rack, more, mounts, faults):
    FAULTS["unmounted/usb/pve2"][1](rack)
    rack.storages[-1] |= more
    rack.pve2.files["/proc/mounts"] = mounts
    assert len(said(rack)) == faults


def test_a_mount_point_may_be_a_link(rack):
    FAULTS["unmounted/usb/pve2"][1](rack)
    rack.pve2.put("media/usb/.keep", "")
    rack.pve2.path("/mnt").symlink_to("media")
    rack.pve2.files["/proc/mounts"] = "/dev/sdb /media/usb ext4"
    assert said(rack) == []


def test_packages_are_not_unfinished_while_apt_works(rack):
    FAULTS["packages/pve2"][1](rack)
    rack.pve2.put("var/lib/dpkg/lock-frontend", "")
    code = (
        "import os, sys; os.lockf(os.open(sys.argv[1], os.O_WRONLY), os.F_LOCK, 0); print(flush=True); sys.stdin.read()"
    )
    arguments = [sys.executable, "-c", code, rack.pve2.path("/var/lib/dpkg/lock-frontend")]
    with subprocess.Popen(arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.readline()
        assert said(rack) == []
    assert len(said(rack)) == 1


def test_a_vm_without_any_configuration_fails_with_its_process(rack):
    rack.pve2.put("var/run/qemu-server/200.pid", "700\n")
    rack.pve2.put("proc/700/cmdline", "/usr/bin/kvm\0-pidfile\0/var/run/qemu-server/200.pid\0")
    rack.pve2.put("etc/pve/nodes/pve2/config", "")
    (line,) = verdict(rack.host())["findings"]
    assert line.startswith("pve2: VM 200 runs here, although no node has its configuration. Put its configuration back")
    assert "'kill 700' on pve2" in line


@pytest.mark.parametrize("owner", ["pve1", None])
@pytest.mark.parametrize("shared", [0, 1])
def test_the_volumes_of_a_stray_guest_are_not_called_unowned(rack, shared, owner):
    stray(rack, owner)
    rack.storages[0]["shared"] = shared
    for box in rack.boxes.values() if shared else [rack.pve2]:
        has_volumes(box, "subvol-200-disk-0", "subvol-300-disk-0")
    (note,) = [line for line in said(rack) if line.startswith("Note")]
    assert "no guest owns tank:subvol-300-disk-0. " in note


@pytest.mark.parametrize(
    ("state", "words"),
    [
        ({}, ""),
        ({"disable": 1}, "is disabled, and the replica of container 200 g200 on pve3 is from 2027-01-15 07:59 UTC"),
        ({"disable": 1, "last_sync": 0}, "is disabled, and it has never copied container 200 g200 to pve3"),
        ({"disable": 1, "remove_job": "full", "next_sync": 1}, ""),
        ({"next_sync": 0}, "has a schedule without a next run"),
        ({"next_sync": 18 * 10**8 - 600}, ""),
        ({"next_sync": 18 * 10**8 - 7200}, "is overdue"),
        ({"next_sync": 18 * 10**8 - 7200, "pid": 700}, ""),
        ({"next_sync": 18 * 10**8 - 2 * DAY, "pid": 700}, "is overdue"),
        ({"next_sync": 900, "last_try": 0, "last_sync": 0}, ""),
        ({"next_sync": 900, "last_try": 0}, ""),
        ({"last_try": 1.8e9 - 6 * DAY, "last_sync": 1.8e9 - 6 * DAY, "schedule": "sun 01:00"}, ""),
    ],
)
def test_which_replicas_are_stale(rack, state, words):
    replicated(rack, **state)
    assert [line.startswith("Warning: pve2: ") and words in line for line in said(rack)] == [True] * bool(words)


def test_a_new_job_that_has_not_run_for_hours_is_overdue(rack):
    replicated(rack, is_there=False, next_sync=900, last_try=0, last_sync=0)
    rack.pve2.put("etc/pve/replication.cfg", rack.files.pop("/etc/pve/replication.cfg"))
    os.utime(rack.pve2.path("/etc/pve/replication.cfg"), (rack.now - 7200, rack.now - 7200))
    (line,) = said(rack)
    assert "200-0 is overdue, and it has never copied" in line


def record(rack, origin, **affected):
    guests = {"200": {"origin": origin, "parked": None, **affected}}
    rack.files[losses.PATH] = json.dumps({"format": 1, "rejoining": {origin: False}, "guests": guests, "pins": []})


def test_a_job_that_a_recovery_has_paused_is_only_reported_as_that_recovery(rack):
    replicated(rack, is_there=False, disable=1)
    record(rack, "pve3", jobs=["200-0"], outdated=["pve3"])
    (line,) = said(rack)
    assert "its recovery has not ended" in line


@pytest.mark.parametrize(
    ("config", "state", "is_missing"),
    [
        ("rootfs: tank:subvol-200-disk-0", {}, True),
        ("rootfs: tank:basevol-9000-disk-0/subvol-200-disk-0", {}, True),
        ("mp0: tank:subvol-200-disk-0,mp=/a", {}, True),
        ("mp0: tank:subvol-200-disk-0,mp=/a,replicate=0", {}, False),
        ("unused0: tank:subvol-200-disk-0", {}, False),
        ("rootfs: tank:subvol-200-disk-0", {"pid": 700}, False),
        ("rootfs: tank:subvol-200-disk-0", {"last_sync": 0}, False),
    ],
)
def test_which_volumes_a_replica_needs(rack, config, state, is_missing):
    replicated(rack, config, is_there=False, **state)
    assert ["cannot fail over to it" in line for line in said(rack)] == [True] * is_missing


def test_a_replica_is_not_missing_while_its_node_cannot_be_asked(rack):
    replicated(rack, is_there=False)
    rack.api["/nodes/pve3/storage/tank/content"] = ApiError(500, "GET", "/content", "zfs error")
    (line,) = said(rack)
    assert "pve3: cannot list the volumes" in line
    rack.off = {"pve3"}
    rack.requests.clear()
    assert "replica" not in str(said(rack))
    assert ("pve2", "/nodes/pve3/storage/tank/content") not in rack.requests


def test_without_jobs_replicas_cost_no_call(rack):
    rack.host()
    assert rack.requests.count(("pve2", "/nodes/pve2/replication")) == 0


@pytest.mark.parametrize(
    ("kind", "disk", "faults"), [("lxc", 1000, 1), ("lxc", 930, 1), ("lxc", 890, 0), ("lxc", 0, 0), ("qemu", 1000, 0)]
)
def test_which_root_volumes_are_full(rack, kind, disk, faults):
    rack.add_guest(200, kind=kind, disk=disk, maxdisk=1000)
    assert [line.startswith("Warning: pve2: the root volume") for line in said(rack)] == [True] * faults


CLOUD_INIT = "ide2: tank:vm-200-cloudinit,media=cdrom\ncicustom: user=files:snippets/plain"


@pytest.mark.parametrize(
    ("config", "words"),
    [
        ("hookscript: files:snippets/script", ""),
        ("hookscript: files:snippets/gone", "files:snippets/gone does not exist"),
        ("hookscript: files:snippets/plain", "files:snippets/plain is not executable"),
        ("hookscript: moved:snippets/script", "moved:snippets/script does not exist"),
        ("hookscript: moved:snippets/other", ""),
        ("template: 1\nhookscript: files:snippets/gone", ""),
        ("[old]\nhookscript: files:snippets/gone", ""),
        (CLOUD_INIT, ""),
        (f"{CLOUD_INIT},vendor=files:snippets/gone", "files:snippets/gone does not exist"),
        ("cicustom: user=files:snippets/gone", ""),
    ],
)
def test_which_snippets_a_start_needs(rack, config, words):
    rack.storages.append({"storage": "files", "type": "dir", "path": "/files", "content": "snippets"})
    rack.storages.append({**rack.storages[-1], "storage": "moved", "content-dirs": "iso=a,snippets=hooks"})
    for name, mode in (("snippets/script", 0o755), ("snippets/plain", 0o644), ("hooks/other", 0o700)):
        rack.pve2.put(f"files/{name}", "")
        rack.pve2.path(f"/files/{name}").chmod(mode)
    rack.add_guest(200, config, kind="qemu")
    assert [line.startswith(f"Warning: pve2: {words}") for line in said(rack)] == [True] * bool(words)


def test_a_snippet_on_a_mount_that_hangs_is_not_missing(rack):
    rack.add_guest(200, "hookscript: nas:snippets/hook.sh")
    assert "hook.sh does not exist" in str(said(rack))
    rack.pve2.hanging = {"/mnt/pve/nas"}
    assert "hook.sh" not in str(said(rack))


@pytest.mark.parametrize(
    ("guest", "affected", "words"),
    [
        ({"status": "stopped"}, {"start": True}, "these guests are down: container 200 g200"),
        ({"status": "stopped"}, {"start": None}, "may have been off before: container 200 g200"),
        ({"status": "stopped"}, {"start": False}, ""),
        ({"status": "stopped", "hastate": "stopped"}, {"start": True}, ""),
        ({"status": "stopped", "node": "pve1"}, {"start": True}, "these guests are down: container 200 g200"),
        ({"status": "running", "node": "pve1"}, {"start": True}, ""),
        (None, {"start": True, "parked": {"file": "/etc/pve/nodes/pve2/lxc/200.conf"}}, "are down: guest 200"),
        (None, {"start": True}, ""),
    ],
)
def test_a_guest_is_down_until_its_recovery_has_started_it(rack, guest, affected, words):
    if guest:
        rack.add_guest(200, **guest)
    record(rack, "pve2", **affected)
    rack.off = {"pve2"}
    (line,) = said(rack)
    assert words in line and ("these guests" in line) is bool(words)


def test_a_damaged_record_of_losses_hides_no_guest_that_is_down(rack):
    dead_node(rack, "running")
    rack.files[losses.PATH] = "{"
    assert "these guests are down: container 200 g200" in said(rack)[0]


@pytest.mark.parametrize("kind", ["rbd", "zfspool", "zfs"])
def test_a_flattened_clone_needs_no_base(rack, kind):
    rack.storages[0]["type"] = kind
    rack.add_guest(200, "scsi0: tank:base-9000-disk-0/vm-200-disk-0", kind="qemu")
    has_volumes(rack.pve2, "vm-200-disk-0")
    assert said(rack) == []


@pytest.mark.parametrize(("row", "fails"), [({}, False), ({"parent": "snap-a-vm-200-disk-0.qcow2"}, True)])
def test_a_file_without_a_backing_file_needs_no_base(rack, row, fails):
    directory(rack)
    rack.add_guest(200, "scsi0: files:9000/base-9000-disk-0.qcow2/200/vm-200-disk-0.qcow2", kind="qemu")
    rack.pve2.api["storage/files/content"] = [{"volid": "files:200/vm-200-disk-0.qcow2", **row}]
    assert verdict(rack.host())["passed"] is not fails


@pytest.mark.parametrize(
    ("name", "fails"), [("scsi-36001405aa", False), ("wwn-0x6001405aa", False), ("scsi-36001405bb", True)]
)
def test_a_lun_is_found_by_its_name_whatever_its_numbers(rack, name, fails):
    rack.storages.append({"storage": "san", "type": "iscsi", "content": "images"})
    for box in rack.boxes.values():
        has_volumes(box, "0.0.2.scsi-36001405aa", storage="san")
    rack.pve2.put("dev/disk/by-id/wwn-0x6001405aa", "")
    rack.add_guest(200, f"scsi0: san:0.0.1.{name}", kind="qemu")
    assert verdict(rack.host())["ids"] == ["volume/200"] * fails


def test_the_files_of_a_volume_chain_have_an_owner(rack):
    directory(rack)
    rack.add_guest(200, "scsi0: files:200/vm-200-disk-0.qcow2", kind="qemu")
    for name in ("vm-200-disk-0", "snap-before-vm-200-disk-0", "vm-200-disk-1"):
        rack.pve2.put(f"files/images/200/{name}.qcow2", "")
    (note,) = said(rack)
    assert "no guest owns files:200/vm-200-disk-1.qcow2. " in note


@pytest.mark.parametrize("lock", ["snapshot", "snapshot-delete"])
@pytest.mark.parametrize(("kind", "vmid", "faults"), [("lxc", "", 0), ("lxc", 201, 1), ("qemu", "", 1)])
def test_a_backup_job_explains_the_snapshot_locks_of_a_container(rack, lock, kind, vmid, faults):
    rack.add_guest(200, f"lock: {lock}", kind=kind)
    rack.add_task("vzdump", vmid, None)
    assert len(said(rack)) == faults


@dataclass
class Conntrack:
    entries: int


@pytest.mark.parametrize(
    ("machines", "names"), [(Machines.ALL, ["pve2", "pbs1"]), (Machines.NODES, ["pve2"]), (Machines.SERVERS, ["pbs1"])]
)
def test_a_reading_that_is_declared_once_reaches_each_consumer_on_its_machines(rack, monkeypatch, machines, names):
    """As in docs/development/recipes.md."""
    sources, rows = Sources(), Rows()

    @sources.add("conntrack", Conntrack, on=machines)
    def collect(probe):
        yield Conntrack(int(probe.machine.read("/proc/sys/net/netfilter/nf_conntrack_count") or 0))

    @rows.add("conntrack/{node}", Conntrack, title="Full", advice="Extend it", severity=Severity.WARNING)
    def judge(reading, _context):
        if reading.entries:
            yield Fault("the table is full")

    monkeypatch.setattr(declared, "SOURCES", (*declared.SOURCES, *sources))
    monkeypatch.setattr(table, "TABLE", (*table.TABLE, *rows))
    for box in (rack.pve2, rack.pbs1):
        box.files["/proc/sys/net/netfilter/nf_conntrack_count"] = "9"
    assert said(rack) == [f"Warning: {name}: the table is full" for name in names]
    assert len(rack.titles()) == len(names)
