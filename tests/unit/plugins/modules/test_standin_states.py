# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the stand-in says of paused VMs, of guests with a running task, and of the guests of a dead node."""

import time

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from pvestandin import peers

STORAGES = (
    "rbd: ceph\n\tpool ceph\n\tcontent images,rootdir\n\nzfspool: tank\n\tpool tank\n\tcontent images\n\n"
    "dir: backup\n\tpath /srv/backup\n\tcontent backup\n"
)
VM, CT = "/nodes/pve2/qemu/100", "/nodes/pve2/lxc/200"


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    made = Cluster(tmp_path, monkeypatch, STORAGES)
    made.task("POST", "/nodes/pve2/qemu", vmid=100, scsi0="ceph:1")
    made.write("nodes/pve2/lxc/200.conf", "rootfs: ceph:vm-200-disk-0,size=1G\n")
    return made


def resources(cluster, key):
    peers.forget()
    return {row["vmid"]: row[key] for row in cluster.call("GET", "/cluster/resources", type="vm") if key in row}


def service(cluster):
    entry = cluster.call("GET", "/cluster/ha/status/manager_status")["manager_status"]["service_status"]["vm:100"]
    return entry["node"], entry["state"]


@pytest.mark.parametrize("reason", ["paused", "io-error"])
def test_a_paused_vm(cluster, reason):
    cluster.task("POST", f"{VM}/status/start")
    cluster.pause(100) if reason == "io-error" else cluster.task("POST", f"{VM}/status/suspend")
    (short,), (full,) = (cluster.call("GET", "/nodes/pve2/qemu", full=full) for full in (0, 1))
    for row in (full, cluster.call("GET", f"{VM}/status/current")):
        assert (row["status"], row["qmpstatus"]) == ("running", reason)
    assert (short["status"], "qmpstatus" in short, resources(cluster, "status")[100]) == ("running", False, reason)
    cluster.task("POST", f"{VM}/status/resume")
    assert resources(cluster, "status")[100] == "running"


@pytest.mark.parametrize(
    ("method", "path", "params", "task", "locks"),
    [
        ("POST", "/nodes/pve2/vzdump", {"vmid": "100", "storage": "backup"}, "vzdump 100", {100: "backup"}),
        ("POST", f"{VM}/migrate", {"target": "pve3"}, "qmigrate 100", {100: "migrate"}),
        ("POST", f"{CT}/migrate", {"target": "pve3"}, "vzmigrate 200", {200: "migrate"}),
        ("POST", f"{VM}/clone", {"newid": 101}, "qmclone 100", {101: "clone"}),
        ("POST", f"{CT}/clone", {"newid": 201}, "vzclone 200", {200: "disk", 201: "create"}),
        ("POST", f"{VM}/snapshot", {"snapname": "one"}, "qmsnapshot 100", {100: "snapshot"}),
        ("POST", "/nodes/pve2/qemu", {"vmid": 102}, "qmcreate 102", {102: "create"}),
        ("DELETE", VM, {}, "qmdestroy 100", {100: "destroyed"}),
    ],
)
def test_a_task_is_active_while_it_has_its_lock(cluster, method, path, params, task, locks):
    def look():
        rows = [row for kind in ("qemu", "lxc") for row in cluster.call("GET", f"/nodes/pve2/{kind}")]
        assert {row["vmid"]: row["lock"] for row in rows if "lock" in row} == resources(cluster, "lock")
        active = cluster.call("GET", "/nodes/pve2/tasks", source="active")
        everywhere = [row["upid"] for row in cluster.call("GET", "/cluster/tasks") if "endtime" not in row]
        assert everywhere == [row["upid"] for row in active]
        return [f"{row['type']} {row['id']}" for row in active], resources(cluster, "lock")

    assert cluster.during(look, method, path, **params) == ([task], locks)
    assert look() == ([], {})


def test_guests_of_a_dead_node_keep_their_status_for_five_minutes(cluster):
    cluster.task("POST", f"{VM}/status/start")
    cluster.kill("pve2", 290)
    assert resources(cluster, "status") == {100: "running", 200: "stopped"}
    cluster.kill("pve2", 310)
    assert resources(cluster, "status") == {100: "unknown", 200: "unknown"}


def test_a_service_without_another_node_stays_in_recovery(cluster):
    cluster.write("ha/resources.cfg", "vm: 100\n")
    cluster.write("ha/rules.cfg", "node-affinity: home\n\tresources vm:100\n\tnodes pve2\n\tstrict 1\n")
    cluster.start_ha()
    cluster.rounds(2)
    for seconds, state in ((50, "started"), (70, "fence"), (130, "recovery")):
        cluster.kill("pve2", seconds)
        cluster.rounds(2)
        assert service(cluster) == ("pve2", state)
    cluster.write("nodes/pve2/qemu-server/100.conf", cluster.read("nodes/pve2/qemu-server/100.conf") + "lock: backup\n")
    cluster.write("ha/rules.cfg", "")
    cluster.rounds(2)
    assert (service(cluster), cluster.runs(100)) == (("pve1", "started"), True)


def test_a_job_fails_when_it_is_due_and_its_target_is_dead(cluster, monkeypatch):
    def job_after(seconds):
        monkeypatch.setattr(time, "time", lambda: start + seconds)
        cluster.call("GET", "/nodes/pve2/replication")
        return cluster.call("GET", "/nodes/pve2/replication")[0]

    start = time.time()
    cluster.task("POST", f"{VM}/config", scsi1="tank:1")
    cluster.call("POST", "/cluster/replication", id="100-0", type="local", target="pve3")
    assert job_after(0)["fail_count"] == 0
    cluster.kill("pve3")
    failed = job_after(1000)
    assert (failed["fail_count"], failed["next_sync"]) == (1, 0)
    cluster.set_offline()
    assert job_after(1400)["fail_count"] == 0
