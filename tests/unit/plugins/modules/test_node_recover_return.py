# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""HA, and what happens to the lost node pve3 afterwards: it is back, has a new boot disk, or never returns."""

import itertools
import json
import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import ReplicationJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaResource
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.losses import State
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover import run
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving import expected_votes, node_removal
from ansible_collections.baremetal.proxmox.plugins.modules import resources
from pvestandin import faults
from pvestandin.storage import records, space

from .lost_node import fixture_site  # noqa: F401


def manage(site, vmid, nodes=None, **rule):
    site.start_ha()
    site.call("POST", "/cluster/ha/resources", sid=f"vm:{vmid}")
    if nodes:
        site.call(
            "POST",
            "/cluster/ha/rules",
            type="node-affinity",
            rule=f"r{vmid}",
            resources=f"vm:{vmid}",
            nodes=nodes,
            **rule,
        )
    site.rounds(4)


def resource(site, vmid):
    return site.call("GET", f"/cluster/ha/resources/vm:{vmid}")


def fail_over(site):
    site.kill("pve3", 600)
    site.rounds(8)


def with_failed_over_guest(site):
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve1")
    manage(site, 101, "pve3:2,pve1:1")
    fail_over(site)
    site.schedule()
    assert site.node_of(101) == "pve1"


def test_a_guest_of_ha_is_left_to_it(site):
    site.add_vm(101, "web", "nas")
    manage(site, 101)
    site.kill("pve3", 600)
    assert site.recover()["guests"][0]["action"] == "ha"
    assert site.writes == [] and site.node_of(101) != "pve3"


@pytest.mark.parametrize("has_failed_over", [False, True])
def test_a_guest_that_ha_strands_is_rescued(site, has_failed_over):
    site.add_vm(110, "shop", "tank")
    site.replicate("110-0", "pve2")
    manage(site, 110, "pve3:3,pve1:2,pve2:1")
    site.kill("pve3", 600)
    site.rounds(8 * has_failed_over)
    result = site.recover()
    assert result.get("msg") is None
    (guest,) = result["guests"]
    site.rounds(6)
    assert (guest["source"], site.node_of(110), site.runs(110)) == ("replica", "pve2", True)
    assert resource(site, 110)["state"] == "started"


def test_a_strict_rule_is_respected(site):
    site.add_vm(101, "web", "nas")
    manage(site, 101, "pve3", strict=1)
    fail_over(site)
    assert "rule r101 allows no other node" in site.recover()["guests"][0]["text"]


@pytest.mark.parametrize("exists", [False, True], ids=["new", "disabled"])
def test_no_job_begins_to_replicate_to_the_kept_volumes(site, exists):
    site.add_vm(102, "files", "tank")
    site.back_up(102)
    site.kill("pve3")
    site.recover()
    site.set_offline()
    if exists:
        site.write("replication.cfg", f"local: 102-0\n\ttarget pve3\n\tdisable\n\tsource {site.node_of(102)}\n")
    job = {"id": "102-0", "type": "local", "target": "pve3", "disable": False}
    assert "the recovery of pve3 holds it" in site.module(ReplicationJob, config=[job])["warnings"][0]
    assert site.writes == []
    ((kept,),) = site.recover()["kept"].values()
    site.task("DELETE", f"/nodes/pve3/storage/tank/content/{kept}")
    result = site.module(ReplicationJob, config=[job])
    assert result.get("changed"), result


def test_newer_data_outlasts_the_return_of_its_node(site):
    with_failed_over_guest(site)
    site.recover()
    assert (site.job("101-0")["disable"], resource(site, 101)["failback"]) == (1, 0)
    for module, item in (
        (ReplicationJob, {"id": "101-0", "disable": False}),
        (HaResource, {"sid": "vm:101", "failback": True}),
    ):
        assert (
            "the recovery of pve3 holds it" in site.module(module, config=[item])["warnings"][0] and site.writes == []
        )
    site.set_offline()
    site.rounds(6)
    assert site.node_of(101) == "pve1"
    ((kept,),) = site.recover()["kept"].values()
    assert [command[1] for command in site.zfs] == ["rename", "destroy"]
    assert site.volumes("pve3") == ["tank:vm-101-disk-0", kept] and "-kept-" in kept
    assert "disable" not in site.job("101-0") and resource(site, 101).get("failback", 1) and site.record() == State()
    assert not site.recover()["changed"]


def test_the_holds_stay_while_the_volumes_cannot_be_set_aside(site):
    with_failed_over_guest(site)
    site.recover()
    site.set_offline()
    site.has_zfs = False
    assert "cannot be set aside" in site.recover()["warnings"][0]
    assert (site.job("101-0")["disable"], resource(site, 101)["failback"]) == (1, 0)


@pytest.mark.parametrize("way_out", ["space", "listed"])
def test_the_holds_stay_while_the_new_replica_does_not_fit(site, way_out):
    with_failed_over_guest(site)
    site.recover()
    site.set_offline()
    site.write(space.FILE, json.dumps({"tank": 1}))
    result = site.recover()
    assert "the new replica of VM 101 web: it needs" in result["warnings"][0]
    assert "its job stays paused" in " ".join(result["waiting"])
    assert result["kept"]["pve3"]
    assert (site.job("101-0")["disable"], resource(site, 101)["failback"]) == (1, 0)
    if way_out == "space":
        site.write(space.FILE, "{}")
    assert site.recover(guests=["101"] if way_out == "listed" else []).get("msg") is None
    assert not site.job("101-0").get("disable")


def test_hold_of_ha_names_the_error_of_a_failing_job(site, monkeypatch):
    def send(method, path, params, timeout):
        answer = real_send(method, path, params, timeout)
        if (method, path) != ("GET", "/nodes/pve1/replication"):
            return answer
        return [job | {"fail_count": next(failures), "error": "out of space."} for job in answer]

    with_failed_over_guest(site)
    site.recover()
    site.set_offline()
    real_send, failures = site.send, itertools.count(1)
    monkeypatch.setattr(site, "send", send)
    (warning,) = [text for text in site.recover()["warnings"] if "HA keeps its guests away from pve3" in text]
    assert "until replication job 101-0 has succeeded. Job 101-0 fails: out of space. Repair or remove it." in warning
    assert resource(site, 101)["failback"] == 0


def test_a_job_that_always_led_to_the_node_is_left_alone(site):
    site.add_vm(101, "web", "tank", node="pve1")
    site.replicate("101-0", "pve3")
    site.kill("pve3")
    assert not site.recover()["changed"]


def test_a_volume_in_use_is_not_set_aside(site):
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve1")
    site.write(
        "nodes/pve3/qemu-server/102.conf", "name: other\nscsi0: tank:vm-101-disk-0\nhostpci0: 01:00\n", volumes=False
    )
    site.kill("pve3")
    site.recover()
    site.set_offline()
    assert site.recover()["kept"] == {} and site.zfs == []


def test_a_node_with_a_new_boot_disk_keeps_what_has_survived(site):
    site.add_vm(101, "web", "nas")
    site.add_vm(102, "files", "tank")
    site.add_vm(103, "wiki", "local")
    site.add_vm(104, "pinned", "tank")
    site.back_up(102)
    site.back_up(103)
    manage(site, 101, "pve3:2,pve1:1")
    manage(site, 104, "pve3", strict=1)
    fail_over(site)
    for file in (site.base / "pve3/var/lib/vz/images").glob("*/*"):
        file.unlink()
    for record in records.of_storage("local", node="pve3"):
        records.drop(record.volid, "pve3")
    site.answering = {"192.0.2.3"}
    options = {"state": "rejoining", "surviving_storages": ["tank"], "running": ["102", "103"]}
    guests = site.preview(**options)
    assert [(vmid, one["action"], one["node"]) for vmid, one in guests.items()] == [
        (102, "keep", "pve3"),
        (103, "restore", "pve3"),
        (104, "keep", "pve3"),
    ]
    site.write("priv/authorized_keys", "ssh-rsa A root@pve1\nssh-rsa B root@pve3\n")
    site.recover(**options)
    assert site.read("priv/authorized_keys") == "ssh-rsa A root@pve1\n"
    assert not site.recover(**options)["changed"]
    site.set_offline()
    site.rounds(6)
    assert site.node_of(101) != "pve3" and not site.runs(104) and site.record().rejoining == {"pve3": True}
    assert site.recover()["guests"] == list(guests.values())
    site.rounds(8)
    assert [(site.node_of(vmid), site.runs(vmid)) for vmid in range(101, 105)] == [("pve3", True)] * 4
    assert site.record() == State() and resource(site, 104)["state"] == "started"


def test_a_vm_that_does_not_fit_stays_off_when_its_node_is_back(site):
    total = min(row["maxmem"] for row in site.send("GET", "/nodes", {}, 10))
    site.add_vm(102, "files", "local", memory=total // 2**20 - 1)
    site.back_up(102)
    site.kill("pve3")
    for file in (site.base / "pve3/var/lib/vz/images").glob("*/*"):
        file.unlink()
    for record in records.of_storage("local", node="pve3"):
        records.drop(record.volid, "pve3")
    site.answering = {"192.0.2.3"}
    site.recover(state="rejoining", surviving_storages=["tank"], running=["102"])
    site.set_offline()
    (guest,) = site.recover()["guests"]
    assert "has too little free memory" in guest["text"] and not site.runs(102)


def test_a_guest_without_any_copy_keeps_no_record_open(site):
    site.add_vm(102, "files", "local")
    site.kill("pve3")
    for file in (site.base / "pve3/var/lib/vz/images").glob("*/*"):
        file.unlink()
    for record in records.of_storage("local", node="pve3"):
        records.drop(record.volid, "pve3")
    site.recover(state="rejoining", running=["102"])
    site.set_offline()
    assert "No copy of it has survived" in site.recover()["guests"][0]["text"]
    assert site.record() == State()


def test_the_removal_of_a_stale_lock_is_a_change(site):
    site.write("nodes/pve3/qemu-server/101.conf", "name: web\nlock: backup\n")
    site.kill("pve3")
    site.recover(state="rejoining")
    site.set_offline()
    assert site.recover()["other_changes"] == ["repair the configuration of VM 101 web"]


def test_a_node_that_never_returns_is_removed(site):
    with_failed_over_guest(site)
    site.write("nodes/pve3/qemu-server/104.conf", "name: notes\nscsi0: own:vm-104-disk-0\n", volumes=False)
    site.write("storage.cfg", site.read("storage.cfg") + "\nzfspool: own\n\tpool own\n\tnodes pve3\n")
    site.preview(remove=["pve3"])
    assert site.recover(remove=["pve3"]).get("msg") is None
    (kept,) = site.pve.glob("priv/baremetal-proxmox-lost-guests/104-*.conf")
    assert "name: notes" in kept.read_text() and not (site.pve / "nodes/pve3").exists()
    assert "pve3" not in "".join(map(site.read, ("corosync.conf", "storage.cfg", "replication.cfg", "ha/rules.cfg")))
    assert resource(site, 101).get("failback", 1) and site.record() == State()


@pytest.mark.parametrize(
    ("returns_at", "dies_at", "words"),
    [
        ((run.ConfigStash, "settle"), None, "pve3 has come back"),
        ((node_removal.NodeRemoval, "run"), None, "pve3 has come back"),
        ((run.ConfigStash, "settle"), (node_removal.NodeRemoval, "run"), "VM 104 notes can still be recovered"),
    ],
    ids=["before the rescues", "after them", "for a moment"],
)
def test_a_node_that_comes_back_during_the_run_is_not_removed(site, monkeypatch, returns_at, dies_at, words):
    def switch_before(owner, name, *offline):
        method = getattr(owner, name)
        monkeypatch.setattr(owner, name, lambda *arguments: (site.set_offline(*offline), method(*arguments))[1])

    site.add_vm(104, "notes", "tank")
    site.kill("pve3")
    switch_before(*returns_at)
    if dies_at:
        switch_before(*dies_at, "pve3")
    assert words in site.recover(remove=["pve3"])["msg"]
    assert site.node_of(104) == "pve3" and "pve3" in site.read("corosync.conf")


def test_a_guest_with_a_copy_is_not_given_up(site):
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.kill("pve3")
    assert "VM 103 wiki can still be recovered" in site.recover(remove=["pve3"], exclude=["103"])["msg"]
    assert site.node_of(103) == "pve3" and "pve3" in site.read("corosync.conf")


@pytest.mark.parametrize(("remove", "is_lowered"), [([], False), (["pve3"], False), (["pve2", "pve3"], True)])
def test_quorum_is_only_forced_if_all_absent_nodes_are_removed(site, monkeypatch, remove, is_lowered):
    lowered = []
    monkeypatch.setattr(expected_votes, "lower", lambda _machine: lowered.append(site.set_offline("pve2", "pve3")))
    site.set_offline("pve2", "pve3")
    members = json.loads(site.read(".members"))
    site.write(".members", json.dumps({**members, "cluster": {**members["cluster"], "quorate": 0}}))
    result = site.recover(nodes=["pve2", "pve3"], remove=remove)
    assert (bool(lowered), "no quorum without pve2, pve3" in result.get("msg", "")) == (is_lowered, not is_lowered)
    assert ("pve2" in site.read("corosync.conf")) is not is_lowered


@pytest.mark.parametrize("has_old_volume", [False, True])
def test_a_new_job_of_a_guest_that_has_moved_to_its_target_leads_back(site, monkeypatch, has_old_volume):
    def start(connect):
        monkeypatch.setattr(batch.Connections, "client", lambda own, _runner: connect(own.module))
        resources.main()

    site.add_vm(101, "web", "tank", node="pve1")
    if has_old_volume:
        records.put(records.get("tank:vm-101-disk-0", "pve1"), "pve3")
    config = {
        "vm": {"config": [{"vmid": 101, "node": "pve3"}]},
        "replication_job": {"config": [{"id": "101-0", "type": "local", "target": "pve1"}]},
    }
    result = site.run(start, config=config)
    if has_old_volume:
        assert "pve3 already has tank:vm-101-disk-0" in result["msg"] and site.writes == []
    else:
        assert site.job("101-0")["target"] == "pve3" and not site.run(start, config=config)["changed"]


@pytest.mark.parametrize(("lost", "is_removed"), [(["pve3"], False), (["pve2", "pve3"], True)])
def test_the_last_node_does_not_depend_on_a_qdevice(site, monkeypatch, lost, is_removed):
    removals = []
    monkeypatch.setattr(node_removal, "corosync_status", lambda _machine: ([], {"qdevice": {"state": "A,V,NMW"}}))
    monkeypatch.setattr(node_removal.qdevice, "remove", lambda *_arguments: removals.append(site.read("corosync.conf")))
    site.set_offline(*lost)
    site.recover(nodes=lost, remove=lost)
    assert ["pve3" in conf for conf in removals] == [False] * is_removed


def test_the_record_ends_with_the_last_hold_of_a_guest(site):
    """The node was released in an earlier run, while the guest's new node was away."""
    site.add_vm(101, "web", "tank")
    site.back_up(101)
    site.kill("pve3", 600)
    site.recover()
    site.set_offline()
    with losses.LOSSES.edit(site.machine) as state:
        state.rejoining.clear()
    assert site.record().guests["101"].outdated == ["pve3"]
    assert site.recover().get("msg") is None
    assert site.record() == State()


def test_a_job_that_keeps_failing_holds_no_node_without_ha(site, monkeypatch):
    site.add_vm(101, "web", "tank", node="pve1")
    site.replicate("101-0", "pve3")
    site.add_vm(102, "mail", "nas")
    site.kill("pve3", 600)
    site.recover()
    monkeypatch.setattr(faults, "task_failure", lambda kind: "no such pool" if kind.startswith("replication") else None)
    site.set_offline()
    site.call("POST", "/nodes/pve1/replication/101-0/schedule_now")
    site.schedule()
    assert (site.recover()["warnings"], site.record()) == ([], State())


@pytest.mark.parametrize("is_turned", [False, True])
def test_a_guest_that_ha_has_put_on_its_replica_has_a_line(site, is_turned):
    site.add_vm(101, "web", "tank")
    site.add_vm(102, "at-home", "tank", node="pve1")
    site.replicate("101-0", "pve1")
    site.replicate("101-1", "pve2", age=60)
    manage(site, 101, "pve3:2,pve1:1")
    fail_over(site)
    # a new job, which has never run
    site.write("replication.cfg", site.read("replication.cfg") + "\nlocal: 102-0\n\ttarget pve3\n\tsource pve1\n")
    if is_turned:
        site.schedule()
    for result in (site.recover(check=True), site.recover()):
        (guest,) = result["guests"]
        assert re.fullmatch(r"VM 101 web runs on pve1, from the replica of .* old\. HA has recovered it", guest["text"])
        assert (guest["time"], guest["down"]) == (site.replicated["101-0"], False)


def test_a_guest_that_is_left_to_ha_has_the_age_of_its_replica(site):
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve1")
    manage(site, 101, "pve3:2,pve1:1")
    site.kill("pve3", 600)
    assert "is left to HA. On pve1, it goes on from the replica of" in site.preview()[101]["text"]
    (guest,) = site.recover()["guests"]
    assert "It is on pve1 now, from the replica of" in guest["text"] and guest["time"] == site.replicated["101-0"]


def test_no_guest_is_given_up_without_a_controller(site, lose_controller_after):
    site.write("nodes/pve3/qemu-server/104.conf", "name: notes\nscsi0: own:vm-104-disk-0\n", volumes=False)
    site.write("storage.cfg", site.read("storage.cfg") + "\nzfspool: own\n\tpool own\n\tnodes pve3\n")
    site.kill("pve3")
    lose_controller_after(node_removal, "_refuse")
    assert "no longer connected" in site.recover(remove=["pve3"])["msg"]
    assert "name: notes" in site.read("nodes/pve3/qemu-server/104.conf")


def test_the_holds_end_although_a_guest_has_moved_to_a_node_without_a_replica(site):
    site.add_vm(102, "files", "tank", start=False, node="pve2")
    site.replicate("102-1", "pve3")
    site.kill("pve3")
    site.task("POST", "/nodes/pve2/qemu/102/migrate", target="pve1")
    manage(site, 102, "pve1,pve3")
    site.answering = {"192.0.2.3"}
    site.recover(state="rejoining", surviving_storages=["tank"])
    assert site.record().pins
    site.set_offline()
    site.call("POST", "/nodes/pve1/replication/102-1/schedule_now")
    site.schedule()
    site.recover()
    assert site.record() == State()
