# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What recover.yml concludes from the answers of the nodes, and when it changes nothing."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.cluster.inventory_edits import list_edits
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps import rejoining
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import READ, Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.upgrade import request

NODES = ["pve1", "pve2", "pve3"]
LOGIN, SITUATION = "__pve_recover_login", "__pve_recover_situation"
NEW_KEY = {"up": False, "host_key": {"fingerprint": "SHA256:new", "file": "/etc/ssh/key.pub", "listed": False}}
ALONE = {"node": {"cluster": {"member": False, "name": None, "unfinished": None, "authkey_sha256": None}}}
BMC = {"address": "192.0.2.203", "username": "admin", "password": "secret"}


class HostVars(dict):
    raw_get = dict.__getitem__


def member(*offline, **more):
    nodes = [{"name": name, "online": name not in offline} for name in NODES]
    cluster = {
        "member": True,
        "name": "prod",
        "quorate": True,
        "unfinished": None,
        "nodes": nodes,
        "lost": list(offline),
    }
    return {"node": {"cluster": {**cluster, **more}}}


def with_stray(kind):
    strays = [{"kind": kind, "vmid": "104", "pid": 4711, "node": "pve2"}]
    return {LOGIN: {"up": True}, READ: {"node": {**member()["node"], "strays": strays}}}


def run_of(host="pve1", *, check=False, lost=None, survivor=None, play=NODES, **given):
    common = {"groups": {"pve": NODES}, "pve_cluster_name": "prod", "pve_recover_node": "pve3", **given}
    hosts = HostVars({name: {**common, "inventory_hostname": name, "inventory_hostname_short": name} for name in NODES})
    for name in NODES[:2]:
        hosts[name][READ] = survivor or member("pve3")
    hosts["pve3"] |= lost or {LOGIN: {"up": False, "error": "No route to host"}}
    return Run({**hosts[host], "hostvars": hosts, "ansible_play_hosts": play}, DataLoader(), check_mode=check)


def after_survey(host="pve1", **given):
    (call,) = task(run_of(**given), "recover.situation").calls
    return run_of(host, **given, **{SITUATION: call.returns})


@pytest.mark.parametrize(
    ("given", "problem"),
    [
        ({"pve_recover_node": ""}, "pve_recover_node: required"),
        ({"pve_recover_confirm": "pve2"}, "pve_recover_confirm: expected the lost nodes (pve3), found pve2"),
        ({"pve_recover_node": "pve2,pve3", "pve_recover_confirm": "pve3"}, "expected the lost nodes (pve2, pve3)"),
        ({"pve_recover_remove": "yes"}, "pve_recover_remove: no lost node `yes`"),
        ({"play": ["pve1"]}, "--limit leaves out pve2."),
    ],
)
def test_a_wrong_request(given, problem):
    (found,) = task(run_of(**given), "recover.request").problems
    assert problem in found


@pytest.mark.parametrize(
    ("given", "situation", "is_rejoining"),
    [
        ({}, "does not answer", False),
        ({"lost": {LOGIN: {"up": True}, READ: ALONE}}, "was installed anew", True),
        ({"lost": {LOGIN: {"up": True}, READ: {"rc": 127}}}, "was installed anew", True),
        ({"lost": {LOGIN: NEW_KEY}}, "was installed anew", True),
        ({"survivor": member()}, "is online", False),
        ({"survivor": member(rejoining=["pve3"])}, "is online", True),
    ],
)
def test_the_situation(given, situation, is_rejoining):
    run = after_survey("pve3", **given)
    assert (run.own.answer("recover.situation")["nodes"], rejoining.is_rejoining(run.own)) == (
        {"pve3": situation},
        is_rejoining,
    )


@pytest.mark.parametrize(
    ("given", "problem"),
    [
        ({"lost": {LOGIN: {"up": True}, READ: member("pve1", "pve2")}}, "only cut off from the cluster"),
        ({"lost": {LOGIN: {"up": False, "error": "Permission denied (publickey)."}}}, "systemctl status pve-cluster"),
        ({"lost": with_stray("lxc"), "survivor": member()}, "container 104 still runs on pve3"),
        ({"lost": with_stray("qemu"), "survivor": member()}, "Stop it on pve3 with 'kill 4711'"),
        ({"lost": with_stray("lxc"), "survivor": member()}, "unmap its disks"),
        (
            {"lost": {LOGIN: {"up": False, "error": "Permission denied (publickey)."}}},
            "pve3 is on, but refuses the login",
        ),
        ({"lost": {LOGIN: NEW_KEY}, "pve_recover_confirm": "pve3"}, "ssh-keygen -lf /etc/ssh/key.pub"),
        ({"lost": {LOGIN: NEW_KEY}, "pve_recover_remove": "pve3"}, "pve3 answers with a new installation"),
        (
            {"lost": {LOGIN: NEW_KEY}, "pve_recover_node": "pve2,pve3", "survivor": member("pve2", "pve3")},
            "pve2 does not",
        ),
        ({"lost": {LOGIN: {"up": True}, READ: {"msg": "/etc/pve hangs"}}}, "cannot be read (/etc/pve hangs)"),
        ({"survivor": ALONE}, "no member of the cluster answers besides pve3"),
    ],
)
def test_a_situation_that_stops_the_run(given, problem):
    (found,) = task(run_of(**given), "recover.situation").problems
    assert problem in found


@pytest.mark.parametrize(
    ("confirm", "check", "acts"), [("", False, False), ("pve3", True, False), ("pve3", False, True)]
)
def test_nothing_changes_without_the_confirmation(confirm, check, acts):
    given = {"pve_recover_confirm": confirm, "check": check, "pve_power_bmc": BMC, "pve_recover_host_key": "SHA256:new"}
    run = after_survey("pve3", **given)
    assert (decided(run, "recover.acts"), decided(run, "recover.previews")) == (acts, True)
    assert [call.arguments["power"] for call in task(run, "recover.cut_power").calls] == ["off"] * acts
    assert task(run, "recover.login").calls[0].arguments["host_keys"] == ["SHA256:new"] * bool(confirm)
    assert bool(task(run, "recover.page").problems) == (not confirm)


@pytest.mark.parametrize("answer", [member("pve1", "pve2"), {"msg": "/etc/pve hangs"}], ids=["read", "unreadable"])
def test_no_advice_to_turn_off_the_side_that_may_have_quorum(answer):
    run = run_of(lost={LOGIN: {"up": True}, READ: answer}, survivor=member("pve3", quorate=False))
    (found,) = task(run, "recover.situation").problems
    assert "quorum" in found and "turn it off" not in found


def test_only_a_bmc_says_that_a_node_is_off():
    lines = task(after_survey(check=True), "recover.page").notes
    assert lines[0] == "pve3 does not answer." and lines[1].startswith("Make sure that pve3 is off.")
    confirmed = {"__pve_recover_cut_power": {"machine": {}}, "pve_power_bmc": BMC, "pve_recover_confirm": "pve3"}
    assert task(after_survey("pve3", **confirmed), "recover.dark").notes == ["pve3 is off, as its BMC confirms."]


UNTRUSTED = {"msg": "BMC 192.0.2.203 has a certificate that is not trusted."}
SILENT = {"msg": "BMC 192.0.2.203 does not answer.", "silent": True}
ON = {"machine": {"power": "on"}}


@pytest.mark.parametrize(("confirm", "check"), [("", False), ("", True), ("pve3", True), ("pve3", False)])
@pytest.mark.parametrize("answer", [UNTRUSTED, SILENT | {"silent": False}])
def test_bmc_that_answers_but_fails_stops_the_recovery(confirm, check, answer):
    run = after_survey(pve_power_bmc=BMC, __pve_recover_bmc=answer, pve_recover_confirm=confirm, check=check)
    (problem,) = task(run, "recover.page").problems
    assert answer["msg"] in problem and "-e pve_power_offline=pve3" in problem
    assert "will cut" not in problem


@pytest.mark.parametrize(
    ("answer", "line"),
    [
        (ON, "The BMC of pve3 will cut its power."),
        ({"machine": {"power": "off"}}, "pve3 is off, as its BMC confirms."),
        (SILENT, "The BMC of pve3 does not answer either. Make sure that pve3 is off."),
    ],
)
def test_preview_logs_in_to_the_bmc(answer, line):
    (call,) = task(after_survey("pve3", pve_power_bmc=BMC, check=True), "recover.bmc").calls
    assert "power" not in call.arguments
    found = task(after_survey(pve_power_bmc=BMC, __pve_recover_bmc=answer, check=True), "recover.page")
    assert (found.problems, found.notes[1].startswith(line)) == ([], True)


@pytest.mark.parametrize(
    ("login", "cut", "stops"), [(ON, {"msg": "Timed out: it is on"}, True), (ON, SILENT, True), (SILENT, {}, False)]
)
def test_bmc_that_has_answered_must_cut_the_power(login, cut, stops):
    answers = {"__pve_recover_bmc": login, "__pve_recover_cut_power": cut}
    run = after_survey("pve3", pve_power_bmc=BMC, pve_recover_confirm="pve3", **answers)
    assert bool(task(run, "recover.dark").problems) is stops


@pytest.mark.parametrize(
    ("named", "is_extra", "stops"), [("pve3", True, False), ("pve2", True, True), ("pve3", False, True)]
)
def test_node_that_was_turned_off_by_hand(monkeypatch, named, is_extra, stops):
    monkeypatch.setattr(request, "load_extra_vars", lambda _loader: {"pve_power_offline": named} if is_extra else {})
    answers = {"__pve_recover_bmc": UNTRUSTED, "__pve_recover_cut_power": UNTRUSTED}
    run = after_survey("pve3", pve_power_bmc=BMC, pve_recover_confirm="pve3", pve_power_offline=named, **answers)
    assert [bool(task(run, f"recover.{step}").problems) for step in ("page", "dark")] == [stops, stops]


def test_addresses_of_a_node_that_is_back_are_not_probed():
    run = after_survey(survivor=member(), pve_host_address="192.0.2.3", pve_recover_confirm="pve3")
    (call,) = task(run, "recover.guests").calls
    assert call.arguments["addresses"] == [] and decided(run, "recover.previews")


def test_preview_of_a_healthy_node_invites_no_run():
    run = after_survey(check=True, survivor=member("pve2"), __pve_recover_preview={"unnamed": ["pve2"]})
    text = "\n".join(task(run, "recover.page").notes)
    assert "pve2 is offline" in text and "nothing to recover" in text and "To go on" not in text


DOWN = {"vmid": 104, "name": "notes", "down": True, "text": "VM 104 notes stays down"}
ENDED = {"guests": [DOWN], "other_changes": []}


@pytest.mark.parametrize(
    ("result", "failing_step"),
    [
        (ENDED, None),
        ({**ENDED, "unfinished": ["a timeout"], "msg": "a timeout"}, "verdict"),
        ({"guests": [DOWN], "msg": "The removal is refused"}, "failure"),
    ],
)
def test_each_guest_has_its_line_before_the_run_fails(result, failing_step):
    run = after_survey(pve_recover_confirm="pve3", __pve_recover_guests=result)
    assert "VM 104 notes stays down." in task(run, "recover.outcome").notes
    steps = {name: task(run, f"recover.{name}") for name in ("failure", "verdict")}
    assert [name for name, step in steps.items() if step.problems] == [failing_step] * bool(failing_step)
    assert "notes (104)" in str([*steps["verdict"].notes, *steps["verdict"].problems])


def test_run_for_the_wrong_node_fails():
    result = {"guests": [], "other_changes": [], "unnamed": ["pve2"]}
    (found,) = task(after_survey(survivor=member("pve2"), __pve_recover_guests=result), "recover.verdict").problems
    assert "pve2 is offline" in found


def test_the_module_gets_what_the_inventory_knows():
    given = {
        "pve_network_interfaces": [
            {"name": "vmbr0", "type": "bridge", "addresses": ["198.51.100.3/24"], "gateway": "198.51.100.1"}
        ],
        "pve_guests": [
            {"name": "web", "kind": "vm", "vmid": 110},
            {"name": "old", "kind": "vm", "vmid": 111, "running": False},
        ],
        "pve_recover_exclude": "110, db",
    }
    (call,) = task(after_survey(**given), "recover.guests").calls
    assert "198.51.100.3/24" in call.arguments["addresses"] and "198.51.100.1" not in call.arguments["addresses"]
    assert [call.arguments[name] for name in ("nodes", "running", "exclude")] == [["pve3"], ["110"], ["110", "db"]]
    assert task(after_survey("pve2", **given), "recover.guests").calls == []


@pytest.mark.parametrize(
    ("given", "is_refused"),
    [({}, True), ({"survivor": member("pve3", lost=[])}, False), ({SITUATION: {"rejoining": ["pve3"]}}, False)],
    ids=["installed anew", "interrupted join", "confirmed"],
)
def test_other_playbooks_name_the_command(given, is_refused):
    problems = task(run_of(lost={READ: ALONE}, **given), "preflight.reinstalled").problems
    assert ["recover.yml -e pve_recover_node=pve3" in one for one in problems] == [True] * is_refused


def test_the_edits_after_a_removal():
    variables = {
        "pve_ceph_mons": ["pve1", "pve3", "pve33"],
        "pve_datacenter_replication_jobs": [{"id": "106-0", "target": "pve2"}, {"id": "107-0", "target": "pve2"}],
        "pve_guests": [{"name": "files", "node": "pve3"}, {"name": "notes"}, {"name": "db", "node": "pve1"}],
        "pve_ha_placement": [{"name": "web", "nodes": ["pve3:2", "pve1:1"]}],
    }
    result = {
        "locations": [{"vmid": 106, "name": "files", "node": "pve2"}, {"vmid": 107, "name": "db", "node": "pve1"}],
        "changes": [
            {"action": "delete", "item": "replication job 106-0"},
            {"action": "give up", "vmid": 109, "name": "notes"},
        ],
    }
    variables["pve_ha_guests"] = [{"sid": "ct:106"}, {"sid": "ct:109"}]
    variables["pve_guests"].append({"name": "earlier", "node": "pve3"})
    assert list_edits(variables, ["pve3"], ["pve3"], result) == [
        "remove the host pve3 from all groups",
        "pve_ceph_mons: remove the node",
        "pve_datacenter_replication_jobs[106-0]: the job is deleted. Remove it, or give it another target",
        "pve_guests[files].node: set it to pve2",
        "pve_guests[notes]: restore its data or remove it. Otherwise, site.yml creates it empty",
        "pve_guests[earlier]: restore its data or remove it. Otherwise, site.yml creates it empty",
        "pve_ha_guests[ct:109]: remove it, because its guest is lost",
        "pve_ha_placement[web].nodes: remove the node",
    ]


def test_a_failover_that_the_first_call_has_found_has_its_line():
    guests = [
        {"vmid": 112, "action": "failed_over", "text": "runs"},
        {"vmid": 113, "action": "keep", "text": "a forecast"},
    ]
    run = after_survey(pve_recover_confirm="pve3", __pve_recover_guests={}, __pve_recover_hold={"guests": guests})
    assert task(run, "recover.outcome").notes[0] == "runs."
    assert "a forecast." not in task(run, "recover.outcome").notes


@pytest.mark.parametrize("step", ["new_names", "outcome"])
@pytest.mark.parametrize("own_name", [None, "iqn.2026-01.org.example:pve3"])
def test_new_names_on_a_san_are_told(step, own_name):
    initiators = [
        {"type": "nvmeof", "name": "nqn.new", "storages": ["fast"]},
        {"type": "iscsi", "name": "iqn.new", "storages": ["san"]},
    ]
    lost = {
        LOGIN: {"up": True},
        READ: {"node": {}, "rc": 127},
        "__pve_recover_initiators": {"node": {"initiators": initiators}},
    }
    given = {"lost": lost, **({"pve_host_iscsi_initiator": own_name} if own_name else {})}
    asked = [name for name in NODES if task(after_survey(name, **given), "recover.initiators").calls]
    assert asked == ["pve3"]
    notes = task(after_survey(**given), f"recover.{step}").notes
    assert notes[0].startswith("pve3 has the new NVMe host NQN nqn.new. If the target of fast has")
    assert len(notes) == (1 if own_name else 2)
