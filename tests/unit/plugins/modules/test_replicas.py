# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes of replicated guests. VM 110 and container 120 are on ZFS of pve1, and each has a job to pve2."""

from __future__ import annotations

import functools
import itertools
import json
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import ReplicationJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain.modules.node_maintenance import NodeMaintenance
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import checks
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_migrate import GuestMigrate
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_rollback import GuestRollback
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.snapshot import Snapshot
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaResource
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving import references
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.backup_site import (
    Killed,
    fixture_site,  # noqa: F401
)
from pvestandin import faults, peers, replicating
from pvestandin.api import replication
from pvestandin.errors import Failure
from pvestandin.storage import datasets

DISK, ROOTFS = "tank:vm-110-disk-0", "tank:subvol-120-disk-0"
BOTH = ["110 web", "120 dns"]
NO_BASE = f"No common base snapshot on volume(s) {ROOTFS}"


@pytest.fixture(autouse=True)
def _replicated(site, monkeypatch):
    monkeypatch.setattr(checks, "corosync_status", lambda _machine: ([], None))
    storages = "\nlvmthin: thin\n\tvgname pve\n\tthinpool data\n\tcontent images,rootdir\n"
    for pool in ("tank", "flash"):
        (site.root / pool).mkdir()
        storages += f"\nzfspool: {pool}\n\tpool {pool}\n\tcontent images,rootdir\n"
    site.write("storage.cfg", site.read("storage.cfg") + storages)
    site.disk(110).unlink()
    site.disk(120).unlink()
    for vmid, folder, volume in ((110, "qemu-server", DISK), (120, "lxc", ROOTFS)):
        name = f"nodes/pve1/{folder}/{vmid}.conf"
        site.write(name, site.read(name).replace(f"guests:{vmid}/vm-{vmid}-disk-0.raw", volume))
        add_job(site, vmid)
    assert is_replicated(site, 110) and is_replicated(site, 120)


def add_job(site, vmid):
    site.call("POST", "/cluster/replication", id=f"{vmid}-0", type="local", target="pve2")


def job(site, vmid):
    """After a round of the scheduler."""
    site.call("GET", "/nodes/pve1/replication")
    return site.call("GET", "/nodes/pve1/replication", guest=vmid)[0]


def replicas(vmid):
    return {name: ids for name, ids in datasets.read().snapshots["pve2"].items() if f"-{vmid}-" in name}


def is_replicated(site, vmid):
    """The job works, and pve2 has exactly the guest's present volumes."""
    state = job(site, vmid)
    own = {name: datasets.read().snapshots["pve1"].get(name) for name in replicating.replicatable(str(vmid))}
    return not state["fail_count"] and not state.get("disable") and replicas(vmid) == own


def plant(site, vmid, **fault):
    path = site.root / "run/pve-standin/faults.json"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps([{"match": f"replication {vmid}-0", **fault}]))


def run_job(site, vmid):
    site.call("POST", f"/nodes/pve1/replication/{vmid}-0/schedule_now")
    return job(site, vmid)


def start_sending(site, vmid):
    plant(site, vmid, action="delay", seconds=40, times=1)
    assert run_job(site, vmid)["pid"]


def break_job(site, vmid, message=NO_BASE):
    plant(site, vmid, action="task-fail", message=message)
    assert run_job(site, vmid)["fail_count"] == 1


def set_online(site, node, online):
    members = json.loads(site.read(".members"))
    members["nodelist"][node]["online"] = int(online)
    site.write(".members", json.dumps(members))
    peers.forget()


def calls(site):
    return [(method, path) for method, path, _form in site.writes]


def warnings(result):
    assert not result["failed"], result["msg"]
    return " ".join(result["warnings"])


def remove(site, vmid=110, **options):
    kind = VirtualMachine if vmid == 110 else Container
    return site.module(kind, config=[{"vmid": vmid}], state="deleted", allow_remove=BOTH, **options)


def migrate(site, vmid, **options):
    return site.run(started(GuestMigrate), guests=[{"vmid": vmid, "node": "pve2"}], restart=True, **options)


def drain(site, **options):
    return site.run(lambda connect: NodeMaintenance(connect, lambda _module: None).run(), quorum=False, **options)


# -- restores


def test_restore_replaces_the_replica(site):
    site.saved(110)
    predicted = site.restore(110, allow_replace=BOTH, check=True)
    assert (predicted["changes"][0]["replicas"], site.writes) == ({"pve2": [DISK]}, [])
    result = site.restore(110, allow_replace=BOTH)
    assert (warnings(result), result["changes"]) == ("", predicted["changes"])
    assert calls(site) == [
        ("POST", "/nodes/pve1/qemu"),
        ("DELETE", "/nodes/pve1/qemu/9000000"),
        ("PUT", "/cluster/replication/110-0"),
        ("POST", "/nodes/pve1/qemu"),
        ("DELETE", f"/nodes/pve2/storage/tank/content/{DISK}"),
        ("POST", "/nodes/pve1/replication/110-0/schedule_now"),
        ("PUT", "/cluster/replication/110-0"),
    ]
    assert is_replicated(site, 110)


@pytest.mark.slow
@pytest.mark.parametrize("vmid", [110, 120])
def test_restore_waits_for_a_running_job(site, vmid):
    site.saved(vmid)
    start_sending(site, vmid)
    assert warnings(site.restore(vmid, allow_replace=BOTH)) == ""
    assert is_replicated(site, vmid) and len(replicas(vmid)) == 1


def test_damaged_backup_leaves_the_replica(site):
    site.damage(site.saved(110))
    before = replicas(110)
    assert site.restore(110, allow_replace=BOTH)["failed"]
    assert is_replicated(site, 110) and replicas(110) == before


@pytest.mark.parametrize(("vmid", "volume"), [(110, DISK), (120, ROOTFS)])
def test_failed_replacement_keeps_and_names_the_last_copy(site, monkeypatch, vmid, volume):
    def fail(_kind, restored):
        if restored == str(vmid):
            raise Failure("I/O error")

    site.saved(vmid)
    with monkeypatch.context() as broken:
        broken.setattr(faults, "pause", fail)
        message = site.restore(vmid, allow_replace=BOTH)["msg"]
    assert f"lost its configuration. These volumes are left: {volume} on pve2" in message
    assert f"{volume} stays on pve2" in warnings(site.restore(vmid, check=True))
    assert warnings(site.restore(vmid, allow_replace=BOTH)) == ""
    assert is_replicated(site, vmid)


def test_restore_names_the_volume_of_a_lost_configuration(site):
    site.saved(120)
    (site.pve / "nodes/pve1/lxc/120.conf").unlink()
    assert f"pve1 still has {ROOTFS}" in warnings(site.restore(120))


def test_last_copy_of_a_disk_that_the_backup_lacks_survives(site):
    site.call("PUT", "/nodes/pve1/qemu/110/config", scsi1="tank:1,backup=0")
    run_job(site, 110)
    site.saved(110)
    before = replicas(110)
    (site.pve / "nodes/pve1/qemu-server/110.conf").unlink()
    for volume in before:
        datasets.destroy(volume)
    assert "110-0 is left disabled" in warnings(site.restore(110, allow_replace=BOTH))
    assert (job(site, 110)["disable"], replicas(110)) == (1, before)


@pytest.mark.slow
def test_killed_restore_never_leaves_a_job_paused_for_good(site):
    site.saved(110)
    for fuse in itertools.count():
        site.fuse = fuse
        try:
            site.restore(110, allow_replace=BOTH)
        except Killed:
            assert not site.restore(110)["failed"]
            assert is_replicated(site, 110), fuse
        else:
            break
    assert fuse > 7


def test_restore_leaves_a_disabled_job_disabled(site):
    site.saved(110)
    site.call("PUT", "/cluster/replication/110-0", disable=1)
    assert "110-0 is left disabled" in warnings(site.restore(110, allow_replace=BOTH))
    assert (job(site, 110)["disable"], replicas(110)) == (1, {})


def test_restore_names_the_replica_on_an_offline_node(site):
    site.saved(110)
    set_online(site, "pve2", False)
    assert f"{DISK} stays on pve2, because that node is offline" in warnings(site.restore(110, allow_replace=BOTH))
    assert "disable" not in job(site, 110)


def test_restore_keeps_the_replica_of_a_disk_that_survives(site):
    site.call("PUT", "/nodes/pve1/qemu/110/config", scsi1="tank:1,backup=0")
    run_job(site, 110)
    site.saved(110)
    site.restore(110, allow_replace=BOTH)
    assert list(replicas(110)) == ["tank:vm-110-disk-1"]
    assert is_replicated(site, 110)


def test_restore_to_a_storage_without_replication_warns(site):
    site.saved(110)
    site.write("storage.cfg", site.read("storage.cfg").replace("pool flash\n", "pool flash\n\tnodes pve1\n"))
    result = site.restore(110, allow_replace=BOTH, storages={"tank": "flash"}, check=True)
    assert "job 110-0 will fail, because scsi0 goes to flash" in warnings(result)


# -- removals


@pytest.mark.slow
@pytest.mark.parametrize(("vmid", "kind"), [(110, "qemu"), (120, "lxc")])
def test_removal_takes_the_replica_along(site, vmid, kind):
    start_sending(site, vmid)
    assert (warnings(remove(site, vmid, check=True)), site.writes) == ("", [])
    assert warnings(remove(site, vmid)) == ""
    assert site.writes == [
        ("DELETE", f"/cluster/replication/{vmid}-0", {}),
        ("DELETE", f"/nodes/pve1/{kind}/{vmid}", {"purge": "1"}),
    ]
    assert replicas(vmid) == {}


@pytest.mark.slow
@pytest.mark.parametrize("obstacle", ["offline", "failure", "no scheduler", "lost pool", "no privilege", "blind"])
def test_removal_names_a_replica_that_stays(site, monkeypatch, obstacle):
    send = site.send

    def answer(method, path, params, timeout):
        if obstacle == "lost pool" and path == "/nodes/pve1/storage/tank/content":
            return []
        if obstacle == "blind" and path == "/storage":
            return []
        if obstacle == "no privilege" and path == "/cluster/replication/110-0":
            raise ApiError(403, method, path, "Permission check failed (/vms/110, VM.Replicate)")
        return send(method, path, params, timeout)

    monkeypatch.setattr(site, "send", answer)
    set_online(site, "pve2", obstacle != "offline")
    if obstacle == "failure":
        plant(site, 110, action="task-fail")
    if obstacle == "no scheduler":
        monkeypatch.setattr(replication, "_remove_marked", lambda: None)
    assert f"{DISK} stays on pve2" in warnings(remove(site))
    assert (110 in site.guests(), list(replicas(110))) == (False, [DISK])


def test_template_with_a_linked_clone_keeps_its_replica(site):
    site.call("POST", "/nodes/pve1/qemu/110/template")
    run_job(site, 110)
    site.call("POST", "/nodes/pve1/qemu/110/clone", newid=111)
    assert remove(site)["failed"]
    assert is_replicated(site, 110)


def test_locked_guest_keeps_its_replica(site):
    site.call("PUT", "/nodes/pve1/qemu/110/config", lock="snapshot")
    assert remove(site)["failed"]
    assert is_replicated(site, 110)


def test_replica_of_an_earlier_guest_is_named_and_never_deleted(site):
    before = replicas(110)
    site.call("DELETE", "/nodes/pve1/qemu/110", purge=1)
    site.call("POST", "/nodes/pve1/qemu", vmid=110, name="web", scsi0="tank:1")
    result = site.module(ReplicationJob, config=[{"id": "110-0", "type": "local", "target": "pve2"}])
    assert f"pve2 already has {DISK}" in warnings(result)
    assert "No common base snapshot" in job(site, 110)["error"]
    site.saved(110)
    assert "may belong to an earlier guest" in warnings(site.restore(110, allow_replace=BOTH))
    assert "may belong to an earlier guest" in warnings(remove(site))
    assert replicas(110) == before


def test_nothing_deletes_the_replica_while_the_node_of_its_guest_is_dead(site):
    site.saved(110)
    migrate(site, 110)
    set_online(site, "pve2", False)
    assert (remove(site)["failed"], site.writes) == (True, [])
    assert (site.restore(110, allow_replace=BOTH)["failed"], site.writes) == (True, [])
    result = site.module(ReplicationJob, config=[{"id": "110-0"}], state="deleted")
    assert "its replica on pve1 stays" in warnings(result)
    assert site.writes == [("DELETE", "/cluster/replication/110-0", {"keep": "1"})]


def test_removal_of_a_node_names_the_replica_of_a_guest_that_was_given_up(site):
    api = SimpleNamespace(
        host="pve.example", get=functools.partial(site.call, "GET"), client=SimpleNamespace(version=(9, 2))
    )
    found = [one.problem for one in references.find(api, "pve1", {120: "pve2"}) if not isinstance(one, references.Edit)]
    assert found == [f"the replica {DISK} stays on pve2, because it is the last copy of guest 110"]


# -- snapshots and moved volumes


def test_rollback_waits_for_the_job_and_renews_the_replica(site):
    site.call("POST", "/nodes/pve1/qemu/110/snapshot", snapname="before")
    start_sending(site, 110)
    before = replicas(110)
    result = site.run(started(GuestRollback), guests=[{"vmid": 110, "snapshot": "before"}], allow_rollback=BOTH)
    assert warnings(result) == ""
    assert is_replicated(site, 110) and replicas(110) != before


def test_snapshot_removal_waits_for_the_job(site):
    site.call("POST", "/nodes/pve1/qemu/110/snapshot", snapname="before")
    start_sending(site, 110)
    assert (
        warnings(
            site.module(
                Snapshot, config=[{"vmid": 110, "name": "before"}], state="deleted", allow_remove=["110 before"]
            )
        )
        == ""
    )
    assert "[before]" not in site.guests()[110]


def moved(**disk):
    return [{"vmid": 110, "move_volumes": True, "disks": {"scsi0": disk}}]


def test_moved_volume_is_replicated_at_once(site):
    assert warnings(site.module(VirtualMachine, config=moved(storage="flash"))) == ""
    assert is_replicated(site, 110) and "flash:vm-110-disk-0" in replicas(110)


def test_move_that_ends_the_replication_is_refused(site):
    assert "job 110-0 will fail" in site.module(VirtualMachine, config=moved(storage="thin"))["msg"]
    assert site.writes == []
    assert warnings(site.module(VirtualMachine, config=moved(storage="thin", replicate=False), check=True)) == ""
    site.call("PUT", "/cluster/replication/110-0", disable="1")
    result = site.module(VirtualMachine, config=moved(storage="thin"), check=True)
    assert "job 110-0 will fail" in warnings(result)


# -- migrations


def test_migration_waits_for_a_running_job(site):
    start_sending(site, 120)
    assert (warnings(migrate(site, 120)), calls(site)) == ("", [("POST", "/nodes/pve1/lxc/120/migrate")])


@pytest.mark.parametrize("check", [True, False])
def test_failing_job_stops_the_migration_before_it_begins(site, check):
    break_job(site, 120)
    assert NO_BASE in migrate(site, 120, check=check)["msg"]
    assert calls(site) == ([] if check else [("POST", "/nodes/pve1/replication/120-0/schedule_now")])


def test_failure_during_a_reboot_of_the_target_is_no_obstacle(site):
    set_online(site, "pve2", False)
    assert run_job(site, 120)["fail_count"]
    set_online(site, "pve2", True)
    assert "job 120-0 to pve2 has failed" in warnings(migrate(site, 120, check=True))
    assert warnings(migrate(site, 120)) == ""


def test_connection_that_still_fails_is_an_obstacle(site):
    break_job(site, 120, "command '/usr/bin/ssh root@192.0.2.2' failed: exit code 255")
    assert "Nothing was changed" in migrate(site, 120)["msg"]


def test_drain_shuts_a_guest_with_a_failing_job_down_in_place(site):
    for guest in ("qemu/110", "lxc/120"):
        site.call("POST", f"/nodes/pve1/{guest}/status/start")
    break_job(site, 120)
    assert NO_BASE in drain(site)["msg"] and site.running() == [110, 120]
    for check in (True, False):
        result = drain(site, guests={"*": "interrupt"}, check=check)
        assert NO_BASE in warnings(result)
        assert {one["vmid"]: one["action"] for one in result["changes"]} == {110: "migrate", 120: "stop"}


def test_job_that_has_never_succeeded_is_named(site):
    replicating.forget("120")
    assert "120-0 to pve2 has never succeeded" in warnings(migrate(site, 120, check=True))
    replicating.forget("120")
    assert "120-0 has never succeeded" in warnings(site.module(HaResource, config=[{"sid": "ct:120"}], check=True))


def test_ha_names_a_failing_job(site):
    assert warnings(site.module(HaResource, config=[{"sid": "ct:120"}], check=True)) == ""
    break_job(site, 120)
    assert NO_BASE in warnings(site.module(HaResource, config=[{"sid": "ct:120"}], check=True))


def lose_original(site):
    """As after a failover to a node without a replica."""
    send = site.send

    def without_original(method, path, params, timeout):
        return [] if path == "/nodes/pve1/storage/tank/content" else send(method, path, params, timeout)

    site.send = without_original


@pytest.mark.parametrize(
    "removal",
    [{"config": [{"id": "110-0", "state": "absent"}]}, {"config": [{"id": "120-0"}], "state": "overridden"}],
    ids=["absent", "overridden"],
)
@pytest.mark.parametrize("target_online", [True, False])
def test_removal_of_a_job_keeps_the_last_copy(site, removal, target_online):
    lose_original(site)
    set_online(site, "pve2", target_online)
    assert f"stays, because pve1 does not have {DISK}" in warnings(site.module(ReplicationJob, check=True, **removal))
    result = site.module(ReplicationJob, **removal)
    assert f"its replica on pve2 stays, because pve1 does not have {DISK}" in warnings(result)
    assert site.writes == [("DELETE", "/cluster/replication/110-0", {"keep": "1"})]
    set_online(site, "pve2", True)
    site.call("GET", "/nodes/pve1/replication")
    assert list(replicas(110)) == [DISK]


@pytest.mark.parametrize("target_online", [True, False])
def test_removal_of_a_job_keeps_the_replica_of_an_earlier_guest(site, target_online):
    site.call("DELETE", "/nodes/pve1/qemu/110", purge=1)
    site.call("POST", "/nodes/pve1/qemu", vmid=110, name="web", scsi0="tank:1")
    add_job(site, 110)
    set_online(site, "pve2", target_online)
    result = site.module(ReplicationJob, config=[{"id": "110-0"}], state="deleted")
    assert "has never succeeded" in warnings(result)
    assert site.writes == [("DELETE", "/cluster/replication/110-0", {"keep": "1"})]


def test_removal_of_a_working_job_deletes_its_replica(site):
    result = site.module(ReplicationJob, config=[{"id": "110-0"}], state="deleted")
    assert (result["warnings"], site.writes) == ([], [("DELETE", "/cluster/replication/110-0", {})])


@pytest.mark.parametrize("exists", [True, False], ids=["enabled", "created"])
def test_no_job_starts_that_would_delete_the_last_copy(site, exists):
    if exists:
        site.call("PUT", "/cluster/replication/110-0", disable=1)
    else:
        site.call("DELETE", "/cluster/replication/110-0", force=1)
    lose_original(site)
    wanted = {"id": "110-0", "type": "local", "target": "pve2"}
    result = site.module(ReplicationJob, config=[wanted | {"disable": False}])
    assert (result["failed"], site.writes) == (True, [])
    assert f"the job may delete {DISK} on pve2, which pve1 does not have" in result["msg"]
    assert not site.module(ReplicationJob, config=[wanted | {"disable": True}])["failed"]
