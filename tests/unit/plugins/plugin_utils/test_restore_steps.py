# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What restore.yml and drill.yml ask of the modules, and what they refuse beforehand."""

import json

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.phases import survivors
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.storages import Server, Storage
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.survivors import Survivors
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import READ, Run

INVENTORY = {
    "pve_guests": [
        {"name": "web", "kind": "vm", "vmid": 110, "node": "pve2"},
        {"name": "old", "kind": "vm", "vmid": 111, "state": "absent"},
    ],
    "pve_guest_containers": [{"vmid": 120, "hostname": "dns", "running": False}],
    "pve_datacenter_replication_jobs": [{"id": "120-0", "target": "pve3"}],
}
KEY = ":".join(["ab"] * 32)


def step(name, *, check=False, **given):
    own = {"inventory_hostname": "pve1", "ansible_play_hosts": ["pve1"], READ: {"node": {"hostname": "pve1"}}}
    return task(Run({**own, **INVENTORY, **given}, DataLoader(), check_mode=check), name)


def planned(**given):
    (call,) = step("restore.plan", **given).calls
    guests = [{key: value for key, value in one.items() if value is not None} for one in call.arguments["guests"]]
    return {**call.arguments, "guests": guests}


def test_whole_site():
    found = planned(pve_restore_exclude="130")
    assert (found["all"], found["exclude"]) == (True, [111, 130])
    assert found["guests"] == [
        {"vmid": 120, "name": "dns", "avoid_nodes": ["pve3"], "start": False},
        {"vmid": 110, "name": "web", "node": "pve2", "start": True},
    ]


@pytest.mark.parametrize("typed", ["web", "110", 110, " web ", "[web]", ["110"], {"name": "web"}, [{"vmid": "110"}]])
def test_one_guest(typed):
    found = planned(pve_restore_guests=typed)
    assert (found["all"], found["guests"]) == (False, [{"vmid": 110, "name": "web", "node": "pve2", "start": True}])


def test_a_node_that_is_off_gets_no_guest():
    class HostVars(dict):
        raw_get = dict.__getitem__

    hosts = HostVars(pve2={"inventory_hostname": "pve2", "pve_host_name": "pve2", READ: {"unreachable": True}})
    found = planned(pve_restore_guests="web", hostvars=hosts, ansible_play_hosts_all=["pve1", "pve2"])
    assert found["guests"] == [{"vmid": 110, "name": "web", "start": True}]


def test_no_host_repeats_the_restores_of_one_that_has_failed():
    class HostVars(dict):
        raw_get = dict.__getitem__

    hosts = HostVars(pve2={"inventory_hostname": "pve2", READ: {"node": {"hostname": "pve2"}}})
    plan = {"changes": [{"vmid": 110, "source": 110, "backup": "pbs:backup/vm/110", "node": "pve2"}]}
    given = {"hostvars": hosts, "ansible_play_hosts_all": ["pve1", "pve2"], "__pve_restore_plan": plan}
    assert not step("restore.guests", **given).calls


def test_guests_come_back_as_ha_wants_them():
    rules = [
        {"name": "a", "how": "apart", "guests": ["vm:110", "vm:140"]},
        {"name": "b", "how": "pin", "guests": ["vm:140"], "nodes": ["pve2:5"]},
    ]
    found = planned(pve_ha_guests=[{"sid": "vm:110"}, {"sid": "vm:140", "state": "stopped"}], pve_ha_placement=rules)
    assert found["guests"][1:] == [
        {"vmid": 110, "name": "web", "node": "pve2", "start": True, "apart_from": [140]},
        {"vmid": 140, "start": False, "apart_from": [110], "avoid_nodes": ["pve1"]},
    ]


def test_a_second_vmid_is_not_started_by_the_inventory():
    assert planned(pve_restore_guests=[{"name": "web", "new_vmid": 510}])["guests"] == [
        {"vmid": 110, "name": "web", "new_vmid": 510}
    ]


@pytest.mark.parametrize(
    "volume", ["pbs:backup/vm/110/2026-11-21T21:00:04Z", "nfs:backup/vzdump-qemu-110-2026_11_21.vma"]
)
def test_named_backup_stands_for_its_guest(volume):
    found = planned(pve_restore_site=True, pve_restore_guests=[{"backup": volume}])
    assert [(one["vmid"], one.get("backup")) for one in found["guests"]] == [(110, volume), (120, None)]


def test_exception_in_the_whole_site():
    found = planned(pve_restore_site=True, pve_restore_guests=[{"name": "web", "before": "2026-11-21"}])
    assert [(one["vmid"], one.get("before")) for one in found["guests"]] == [(110, "2026-11-21"), (120, None)]


@pytest.mark.parametrize(
    "given",
    [{"pve_restore_guests": []}, {"pve_restore_guests": None}, {"pve_restore_site": "no"}, {"ansible_limit": "pve1"}],
)
def test_nothing_never_means_everything(given):
    assert step("restore.choice", pve_cluster_name="prod", pve_restore_confirm="prod", **given).problems


@pytest.mark.parametrize("answer", [{}, *({"pve_restore_confirm": name} for name in ("", None, "lab", "pve1"))])
def test_whole_site_requires_its_name(answer):
    given = {"pve_cluster_name": "prod", **answer}
    (problem,) = step("restore.choice", **given).problems
    assert "run with -e pve_restore_confirm=prod" in problem
    assert not step("restore.choice", check=True, **given).problems


@pytest.mark.parametrize(
    "given",
    [
        {"pve_restore_guests": "web"},
        {"pve_cluster_name": "prod", "pve_restore_confirm": "prod"},
        {"pve_restore_confirm": "pve1", "pve_host_name": "pve1"},
    ],
)
def test_confirmed_site_and_single_guests_are_restored(given):
    assert not step("restore.choice", **given).problems


def test_empty_list_is_named():
    assert "pve_restore_guests: names no guest" in step("restore.choice", pve_restore_guests=[]).problems[0]


def test_chosen_backups_are_shown_with_their_age():
    job = {"action": "restore", "vmid": 110, "source": 110, "name": "web", "node": "pve2", "time": 1, "size": 1}
    (note,) = step("restore.page", __pve_restore_plan={"changes": [{**job, "backup": "pbs:x"}], "kept": []}).notes
    assert note.startswith("restore guest 110 web on pve2: backup of 1970-01-01 00:00 UTC, ")
    assert note.endswith(" days old, 1 B")


def test_check_mode_shows_the_backups_of_a_lost_site(monkeypatch):
    row = {"vmid": 120, "type": "lxc", "time": 1, "size": 1, "notes": "", "damaged": False, "fingerprint": None}
    storage = Storage({"storage": "pbs", "datastore": "store1"}, Server("pbs1"), "rack@pbs")
    found = Survivors(storage, {"backups": [{**row, "owner": storage.token}]})
    monkeypatch.setattr(survivors, "answers", lambda _host: [found])
    monkeypatch.setattr(survivors, "unconnected", lambda _host: [storage])
    restored, lacking = step("restore.keys", check=True).notes
    assert restored.startswith("restore container 120 dns: backup of 1970-01-01 00:00 UTC, ")
    assert lacking == "No backup on these servers: 110 web"


def test_results_of_drills_are_shown():
    passed = {"vmid": 120, "name": "dns", "time": 1, "size": 1, "seconds": 4.5, "booted": True, "error": None}
    failed = {**passed, "vmid": 110, "name": "web", "error": "it does not boot"}
    done = {"__pve_drill_done": {"results": [{"drills": [passed, failed]}]}}
    (note,) = step("drill.page", **done).notes
    assert note.startswith("guest 120 dns: backup of ") and note.endswith("; restored in 4.5 s, booted")
    assert step("drill.verdict", **done).problems == ["The drill of guest 110 web failed: it does not boot"]


def usage(*drills):
    guests = [
        {
            "vmid": 100 + number,
            "name": f"g{number}",
            "node": "pve1",
            "backup": {"time": 1},
            "drill": drill and {"time": drill},
        }
        for number, drill in enumerate(drills)
    ]
    return {"__pve_drill_usage": {"guests": guests, "errors": []}}


def test_those_tested_longest_ago_come_first():
    assert [call.item for call in step("drill.guests", **usage(30, None, 10, 20)).calls] == [101, 102, 103]


@pytest.mark.parametrize(
    ("given", "text"),
    [
        ({**usage(1), "pve_drill_guests": "g1"}, "pve1: pve_drill_guests: no guest `g1`"),
        ({**usage(1), "pve_drill_checks": {"g9": "true"}}, "pve1: pve_drill_checks: no guest `g9`"),
        ({**usage(1), "pve_drill_guests": ""}, "pve1: pve_drill_guests: names no guest"),
        (usage(), "pve1: no guest has a backup"),
    ],
)
def test_drill_of_nothing_fails(given, text):
    assert step("drill.choice", **given).problems[0].startswith(text)


@pytest.mark.parametrize(
    ("content", "owner", "text"),
    [
        (json.dumps({"fingerprint": KEY}), "rack@pbs!pbs", None),
        (
            json.dumps({"fingerprint": KEY}),
            "old@pbs!pbs",
            "belong to old@pbs!pbs, but the cluster logs in as rack@pbs!pbs",
        ),
        (json.dumps({"fingerprint": "cd" + KEY[2:]}), "rack@pbs!pbs", "it is encrypted with the key ab:ab"),
        ("", "rack@pbs!pbs", "contains no Proxmox key"),
        (None, "rack@pbs!pbs", "does not exist, and a new key could read no backup"),
    ],
)
def test_key_and_owner_of_surviving_backups(tmp_path, content, owner, text):
    if content is not None:
        (tmp_path / "key").write_text(content)
    item = {"storage": "pbs", "datastore": "store1", "encryption_key_file": str(tmp_path / "key")}
    row = {"vmid": 110, "type": "qemu", "time": 1, "size": 1, "notes": "", "damaged": False}
    found = Survivors(
        Storage(item, Server("pbs1"), "rack@pbs"), {"backups": [{**row, "owner": owner, "fingerprint": KEY[:23]}]}
    )
    findings = [str(one) for one in found.findings("pve1", list(found.latest().values()))]
    assert [text in one for one in findings] == ([True] if text else [])


def test_site_with_a_proxy_reads_the_cluster_after_the_storages():
    given = {
        "pve_base_proxy": "http://proxy:3128",
        "pve_cluster_name": "prod",
        "groups": {"pve": ["pve1"]},
        "ansible_run_tags": ["all"],
        "ansible_skip_tags": [],
    }
    (call,) = step("base.read", **given).calls
    assert "cluster" in call.arguments["gather"]
    (problem,) = step("base.check", **given, __pve_base_read={"node": {"cluster": {"name": "lab"}}}).problems
    assert "in the cluster 'lab'" in problem


@pytest.mark.parametrize(("word", "vmids"), [("bak", [100, 102]), ("101", [101]), ("g3", [103])])
def test_name_of_several_guests_means_those_with_a_backup(word, vmids):
    known = usage(1, 1, 1, 1)
    guests = known["__pve_drill_usage"]["guests"]
    for guest in guests[:3]:
        guest["name"] = "bak"
    guests[1]["backup"] = guests[3]["backup"] = None
    assert [call.item for call in step("drill.guests", pve_drill_guests=word, **known).calls] == vmids
