# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A recovery ends despite stale signs of life, and fails only for what a later run may still achieve."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.control import power
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import wait
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Consumer
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.sources import node as node_sources
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.table import Examination
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.losses import State
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover import holds
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving import signs_of_life
from pvestandin import configs, maintenance
from pvestandin.storage import records

from .lost_node import HOUR, fixture_site  # noqa: F401
from .test_node_recover import with_four_guests
from .test_node_recover_return import fail_over, manage, resource, with_failed_over_guest
from .test_node_recover_twice import break_listing, damage_backup


def watch(site, monkeypatch, address, seconds):
    """A client has the image of VM 101 open, and times out so many seconds after the first question."""

    def of_images(_view, guest):
        timeouts.append(wait.Deadline(seconds))
        if guest.vmid == "101" and timeouts[0].left > 0:
            yield signs_of_life.Watcher(address, "vms:vm-101-disk-0", guest.title)

    timeouts = []
    site.add_vm(101, "db", "nas")
    site.add_vm(102, "web", "nas")
    site.kill("pve3")
    monkeypatch.setattr(signs_of_life, "of_images", of_images)


@pytest.mark.parametrize("check", [True, False])
def test_stale_watcher_is_waited_for(site, monkeypatch, check):
    watch(site, monkeypatch, "192.0.2.3", 35)
    result = site.recover(check=check)
    assert result.get("msg") is None and [guest["action"] for guest in result["guests"]] == ["move", "move"]


def test_lasting_watcher_refuses(site, monkeypatch):
    watch(site, monkeypatch, "198.51.100.3", HOUR)
    assert "pve3 is not off: 198.51.100.3 has vms:vm-101-disk-0" in site.recover()["msg"] and site.writes == []


@pytest.mark.parametrize(
    ("address", "options", "name"),
    [
        ("192.0.2.1", {}, "pve1"),
        ("203.0.113.2", {}, "pve2"),
        ("203.0.113.9", {"ignore_addresses": ["203.0.113.9"]}, "that"),
    ],
    ids=["corosync's address", "Ceph's address", "another machine"],
)
def test_watcher_elsewhere_only_holds_back_its_guest(site, monkeypatch, address, options, name):
    with (site.base / "pve2/etc/network/interfaces").open("a") as interfaces:
        interfaces.write("auto ceph\niface ceph inet static\n\taddress 203.0.113.2/24\n\tbridge-ports none\n")
    watch(site, monkeypatch, address, HOUR)
    assert f"unmap what uses it on {name}" in site.recover(guests=["101", "102"], **options)["msg"]
    assert (site.node_of(101), site.runs(102)) == ("pve3", True)
    assert site.recover(exclude=["101"], **options).get("msg") is None


def test_stopped_guest_of_ha_leaves_a_node_that_died_in_maintenance(site):
    site.add_vm(101, "web", "nas", start=False)
    site.start_ha()
    site.call("POST", "/cluster/ha/resources", sid="vm:101", state="stopped")
    maintenance.ask("enable", "pve3")
    site.rounds(6)
    site.kill("pve3", 600)
    assert site.recover()["guests"][0]["action"] == "move"
    assert site.node_of(101) != "pve3" and not site.runs(101) and resource(site, 101)["state"] == "stopped"


def test_same_command_works_when_one_of_two_nodes_is_back(site):
    site.add_vm(101, "web", "nas")
    site.kill("pve3")
    site.answering = {"192.0.2.2"}
    result = site.recover(nodes=["pve2", "pve3"], addresses=["192.0.2.2", "192.0.2.3"])
    assert result.get("msg") is None and site.runs(101)


@pytest.mark.parametrize("rule", [{}, {"nodes": "pve3", "strict": 1}], ids=["free", "held by a rule"])
def test_guest_of_ha_without_any_copy_is_no_promise(site, rule):
    site.add_vm(106, "shop", "tank")
    manage(site, 106, **rule)
    site.kill("pve3", 600)
    preview = site.recover(check=True, remove=["pve3"])
    (guest,) = preview["guests"]
    assert "No copy of it has survived" in guest["text"] and "rescued" not in guest["text"] and guest["down"]
    assert "can still be recovered" not in str(preview.get("warnings"))


def test_guests_without_a_copy_or_left_out_are_named_and_fail_nothing(site):
    with_four_guests(site)
    site.write("nodes/pve3/qemu-server/105.conf", "name: gpu\nhostpci0: 0000:01:00.0\n")
    site.write("nodes/pve3/qemu-server/106.conf", "name: huge\nmemory: 99999999\n")
    result = site.recover(exclude=["103"])
    assert result.get("msg") is None
    assert [guest["vmid"] for guest in result["guests"] if guest["down"]] == [103, 104, 105, 106]


@pytest.mark.parametrize(
    "hinder",
    [lambda site, monkeypatch: break_listing(site, monkeypatch, "storage/backup"), lambda site, _: damage_backup(site)],
)
def test_guest_that_may_still_return_fails_the_run_after_the_others(site, monkeypatch, hinder):
    site.add_vm(101, "cloud", "nas")
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.kill("pve3")
    hinder(site, monkeypatch)
    result = site.recover()
    (unfinished,) = result["unfinished"]
    assert result["failed"] and result["changed"] and unfinished.startswith("VM 103 wiki")
    assert "leave a guest down" in result["msg"]
    assert [("runs on" in guest["text"], guest["down"]) for guest in result["guests"]] == [(True, False), (False, True)]


def test_timeout_of_ha_fails_the_run(site):
    site.add_vm(101, "web", "nas")
    manage(site, 101)
    site.kill("pve3")
    assert "VM 101 web is left to HA. It is still on pve3" in site.recover(timeout=20)["msg"]


def test_guest_that_ha_cannot_start_fails_the_run(site):
    site.add_vm(101, "web", "nas")
    manage(site, 101)
    site.kill("pve3", 600)
    (site.base / "nas/images/101/vm-101-disk-0.raw").unlink()
    assert "It has not started" in site.recover()["msg"] and not site.runs(101)


def test_node_is_not_removed_while_ha_has_not_moved_its_guest(site):
    site.add_vm(101, "web", "nas")
    manage(site, 101)
    site.kill("pve3")
    assert "The removal is refused" in site.recover(remove=["pve3"], timeout=20)["msg"]
    assert "pve3" in site.read("corosync.conf") and site.node_of(101) == "pve3"


def test_guest_is_not_moved_from_a_node_that_has_come_back_since_the_plan(site, monkeypatch):
    def hold(*arguments):
        real_hold(*arguments)
        site.set_offline()

    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2")
    site.kill("pve3")
    real_hold = holds.hold
    monkeypatch.setattr(holds, "hold", hold)
    assert "pve3 has come back" in site.recover()["msg"] and site.node_of(102) == "pve3"


@pytest.mark.parametrize(("refused", "done"), [("rename", []), ("destroy", ["rename"])])
def test_volume_that_cannot_be_set_aside_fails_the_run_and_loses_nothing(site, refused, done):
    with_failed_over_guest(site)
    site.recover()
    site.set_offline()
    site.refused_verbs = {refused}
    result = site.recover()
    assert "cannot be set aside" in result["msg"] and site.job("101-0")["disable"] == 1
    assert "leave a guest down" not in result["msg"]
    assert ([command[1] for command in site.zfs], result["changed"]) == (done, bool(done))
    site.refused_verbs = set()
    assert site.recover().get("msg") is None and site.record() == State()
    assert [command[1] for command in site.zfs] == ["rename", "destroy"]


def test_offline_node_that_nobody_has_named_is_reported(site):
    site.kill("pve3")
    assert site.recover(nodes=["pve2"])["unnamed"] == ["pve3"]
    site.recover()
    assert site.recover(nodes=["pve2"])["unnamed"] == []


def test_original_volume_beats_a_backup_that_is_newer_than_the_last_replication(site):
    site.add_vm(110, "shop", "tank")
    site.replicate("110-0", "pve1", 2 * HOUR)
    site.back_up(110, HOUR)
    manage(site, 110, "pve3:2,pve1:1", strict=1)
    site.task("DELETE", "/nodes/pve1/storage/tank/content/tank:vm-110-disk-0")
    fail_over(site)
    site.schedule()
    site.recover(exclude=["110"])
    site.set_offline()
    (guest,) = site.recover()["guests"]
    assert (guest["source"], site.node_of(110), site.runs(110)) == ("disk", "pve3", True)


def test_guest_that_stays_down_in_the_ha_state_error_is_given_back(site):
    """A run has noted its HA state, and has failed before it took the guest from HA."""
    site.add_vm(110, "shop", "tank")
    manage(site, 110, "pve3:2,pve1:1", strict=1)
    fail_over(site)
    site.rounds(12)
    assert json.loads(site.read("ha/manager_status"))["service_status"]["vm:110"]["state"] == "error"
    record = {"format": 1, "rejoining": {"pve3": False}, "guests": {"110": {"origin": "pve3", "ha_state": "started"}}}
    site.write(losses.PATH.removeprefix("/etc/pve/"), json.dumps(record))
    result = site.recover()
    assert not result["failed"], result["msg"]
    assert site.record().guests["110"].ha_state == "" and "state started" in site.read("ha/resources.cfg")
    assert ("return", "VM 110 shop to HA") in [(one["action"], one.get("item")) for one in result["changes"]]


def test_recovery_says_that_it_waits_for_the_offline_node_of_a_guest(site):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2")
    site.kill("pve3")
    site.recover()
    site.set_offline()
    site.kill("pve2")
    assert "the recovery of pve3 cannot end before that of pve2, which has VM 102" in " ".join(
        site.recover()["warnings"]
    )


def test_volume_that_a_guest_has_left_behind_is_not_called_a_replica(site):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2")
    site.kill("pve3")
    site.recover()
    site.schedule()
    site.set_offline()
    site.kill("pve2")
    assert "runs on pve3, from its old volume, last replicated at" in site.preview(nodes=["pve2"])[102]["text"]


def test_error_from_before_the_pause_of_a_job_fails_no_health_check(site):
    with_failed_over_guest(site)
    site.recover()
    jobs = [{"id": name, "error": "No route to host", "target": "pve3"} for name in ("101-0", "102-0")]
    probe = SimpleNamespace(machine=site.machine, ask=lambda _part: {"replication": jobs})
    examination = Examination(Consumer.VERIFY)
    for reading in node_sources.replication(probe):
        examination.judge(reading, "pve1")
    assert [problem.id for problem in examination.problems] == ["replication/102-0"]


@pytest.mark.parametrize(
    ("slot", "value", "is_dropped"),
    [
        ("efidisk0", "tank:vm-101-disk-7,size=4M", True),
        ("ide2", "local:iso/tools.iso,media=cdrom", True),
        ("ide2", "none,media=cdrom", False),
    ],
)
def test_pending_drive_that_the_new_node_lacks_is_dropped(site, slot, value, is_dropped):
    site.add_vm(101, "db", "nas")
    file = "nodes/pve3/qemu-server/101.conf"
    site.write(file, f"{site.read(file)}\n[PENDING]\ncores: 2\n{slot}: {value}\n")
    site.kill("pve3")
    assert (f"Its pending {slot} is dropped" in site.preview()[101]["text"]) is is_dropped
    assert site.recover().get("msg") is None and site.runs(101)
    assert (slot not in site.config(101)) is is_dropped and site.config(101)["cores"] == 2


def test_guest_that_does_not_start_is_still_told_where_its_data_is_from(site, monkeypatch):
    def refuse(_api, _guest):
        raise ProxmoxError("got timeout")

    with_four_guests(site)
    monkeypatch.setattr(power, "start", refuse)
    texts = {guest["vmid"]: guest["text"] for guest in site.recover()["guests"]}
    assert f"is not back: got timeout. It is on {site.node_of(102)} now, from the replica of" in texts[102]


def test_vm_without_its_disks_has_no_process_for_a_backup(site):
    site.add_vm(101, "db", "tank", start=False, node="pve1")
    configs.set_lock("qemu", "pve1", "101", "backup")
    records.drop("tank:vm-101-disk-0", "pve1")
    assert site.call("GET", f"{site.path(101)}/status/current")["status"] == "stopped"
