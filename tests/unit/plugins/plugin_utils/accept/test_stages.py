# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept import disks, failure, function, network, stages

from .racks import GIB, findings, node, rack, run, stage

ALL = tuple(stages.STAGES)
WEB = {"node": "pve3", "title": "VM 110 web", "running": True}


def statuses(result):
    return {one["name"]: one["status"] for one in result["stages"]}


def calls(plan, step):
    return [(host, one["arguments"]) for host, some in plan.calls[step].items() for one in some]


def test_a_healthy_rack_passes_all():
    result = run(rack(confirm="prod", burn_in_minutes=7), *ALL)
    assert (result["errors"], statuses(result)) == ([], dict.fromkeys(ALL, "passed"))


@pytest.mark.parametrize("name", [one for one in ALL if one != "sameness"])
def test_without_answers_no_stage_passes(name):
    site = rack(confirm="prod")
    result = stages.result(site, stages.plan(site, [name], [name]), lambda _step, _host: [], {}, [], 0)
    assert statuses(result)[name] == "incomplete" and result["errors"]


def test_one_node_has_nothing_to_compare_with():
    result = run(rack(1), "sameness", "network")
    assert set(statuses(result).values()) == {"not run"} and result["errors"] == ["No stage has tested anything."]


def test_a_known_gap_is_no_error_and_no_pass():
    result = run(rack(absent={"pve4": "it is off"}), "sameness", known={"pve4/*": "in repair"})
    assert (result["errors"], statuses(result)["sameness"]) == ([], "incomplete")


def test_tags():
    assert stages.selected(["all"], ["disks"]) == [one for one in ALL if one != "disks"]
    assert stages.selected(["failure", "cabling"], []) == ["cabling", "failure"]


def test_running_guests_refuse_load_only():
    site = rack()
    site.cluster["guests"].append(WEB)
    plans = stages.plan(site, ALL, ["all"])
    assert [one["state"] for one in plans.values()] == ["", "", "refused", "refused", "", "not run"]
    assert all(not one["calls"] for one in plans.values() if one["state"])
    assert "VM 110 web" in plans["disks"]["refusal"]
    allowed = rack(with_guests=True)
    allowed.cluster["guests"].append(WEB)
    assert not disks.plan(allowed).refusal and not network.plan(allowed).refusal


def test_a_cluster_that_cannot_be_read_may_have_guests():
    site = rack(confirm="prod")
    site.cluster.clear()
    assert [one["state"] for one in stages.plan(site, ALL, ["all"]).values()] == ["", "", *["refused"] * 4]


def test_names_that_the_cluster_lacks():
    site = rack(confirm="test", storage="vm", backup_storage="vms", reset_node="pve9")
    assert [text.partition(":")[0] for text in stages.problems(site, ALL)] == [
        f"pve_accept_{name}" for name in ("storage", "backup_storage", "confirm", "reset_node")
    ]
    assert not list(stages.problems(site, ["cabling"]))


# -- sameness


@pytest.mark.parametrize(
    ("change", "name", "values"),
    [
        (
            lambda seen: seen["memory"].update(total=220 * GIB),
            "pve2/memory",
            "220 GiB, expected 251 GiB as on 2 of 3 nodes",
        ),
        (lambda seen: seen.update(kernel="6.17"), "pve2/kernel", "6.17, expected 7.0.2-6-pve"),
        (lambda seen: seen["system"].update(firmware={"version": "1.9"}), "pve2/firmware", "1.9, expected 2.1"),
        (lambda seen: seen["nics"]["san1"].update(speed=1000), "pve2/san1/speed", "1000 Mbit/s, expected 10000"),
        (lambda seen: seen["disks"].pop(), "pve2/disks", "1 x PM893"),
        (lambda seen: seen["disks"][0].update(firmware="A"), "pve2/PM893/firmware", "A and JXTC, expected JXTC"),
    ],
)
def test_a_node_that_differs(change, name, values):
    site = rack()
    change(site.nodes[1].seen)
    found = findings(run(site, "sameness"))
    assert list(found) == [name] and values in found[name]
    accepted = run(site, "sameness", known={name: "on purpose"})
    assert (accepted["errors"], statuses(accepted)["sameness"]) == ([], "passed")


def test_two_nodes_have_no_majority():
    site = rack(2)
    site.nodes[1].seen["kernel"] = "6.17"
    assert list(findings(run(site, "sameness"))) == ["all/kernel"]


# -- network


def test_each_node_sends_to_the_next():
    sent = [
        (host, one["peer"]) for host, one in calls(network.plan(rack()), "load") if one["address"].startswith("203")
    ]
    assert sent == [("pve1", "203.0.113.2"), ("pve2", "203.0.113.3"), ("pve3", "203.0.113.1")]


@pytest.mark.parametrize(
    ("senders", "subject"),
    [((1, 2), "pve2 san0+san1:"), ((1,), "pve1 san0+san1 to pve2 san0+san1:"), ((1, 2, 3, 4), "all nodes:")],
)
def test_who_is_slow(senders, subject):
    slow = {("load", f"pve{number}", "storage"): {"mbit": 940, "corosync": {}} for number in senders}
    (text,) = findings(run(rack(4), "network", answers=slow)).values()
    assert text.startswith(subject) and "940 Mbit/s, expected at least 7000" in text


@pytest.mark.parametrize(
    ("answer", "name", "status"),
    [
        ({"mbit": 9400, "corosync": {"0": 12.0}}, "pve1/storage/corosync0", "failed"),
        ({"mbit": 9400, "corosync": {"0": None}}, "pve1/storage/corosync0", "incomplete"),
        ({"msg": "stopped", "stopped": "corosync lost link 0"}, "pve1/storage/corosync", "failed"),
        ({"msg": "iperf3 is not installed"}, "pve1/storage/throughput", "incomplete"),
    ],
)
def test_corosync_under_load(answer, name, status):
    result = run(rack(), "network", answers={("load", "pve1", "storage"): answer})
    assert (list(findings(result)), statuses(result)["network"]) == ([name], status)


# -- disks


def measured(*values, kind="PM893"):
    rows = [
        {"name": f"sd{letter}", "method": "raw", "kind": kind, "ms": ms}
        for letter, ms in zip("ab", values, strict=False)
    ]
    return {("latency", "pve2", ""): {"disks": rows}}


def test_a_disk_is_compared_with_its_kind():
    assert list(findings(run(rack(), "disks", answers=measured(0.2, 4)))) == ["pve2/sdb/latency"]
    assert findings(run(rack(), "disks", answers=measured(9, 11, kind="HDD"))) == {}
    assert list(findings(run(rack(), "disks", answers=measured(9, 80, kind="HDD")))) == ["pve2/sdb/latency"]


def test_disks_that_several_nodes_see_are_left_out():
    site = rack()
    site.nodes[0].seen["disks"][1]["wwn"] = site.nodes[2].seen["disks"][0]["wwn"]
    assert [one["skip"] for _host, one in calls(disks.plan(site), "latency")] == [["sdb"], [], ["sda"]]


def test_a_burn_in_runs_in_slices_and_one_bad_slice_counts():
    site = rack(burn_in_minutes=12)
    assert [one["seconds"] for host, one in calls(disks.plan(site), "burn") if host == "pve1"] == [300, 300, 120] * 2
    broken = {"name": "sdb", "serial": "S", "verified": 1, "error": "Input/output error", "smart": None}
    answers = {
        ("burn", "pve1", "memory: 5 of 12 min"): {"memory": {"bytes": GIB, "corrupted": False, "ecc_errors": 3}},
        ("burn", "pve2", "empty disks: 10 of 12 min"): {"disks": [broken]},
        ("burn", "pve3", "memory: 12 of 12 min"): {"msg": "gone"},
    }
    assert list(findings(run(site, "disks", answers=answers))) == [
        "pve1/memory/burn-in",
        "pve2/sdb/burn-in",
        "pve3/memory/burn-in",
    ]


# -- function


def test_the_way_of_the_canary():
    made = [
        (one["action"], one.get("node"), one.get("storage")) for _host, one in calls(function.plan(rack()), "canary")
    ]
    assert made == [
        ("create", "pve1", "vms"),
        ("start", "pve1", None),
        ("migrate", "pve2", None),
        ("start", "pve2", None),
        ("migrate", "pve3", None),
        ("start", "pve3", None),
        ("migrate", "pve1", None),
        ("backup", None, "local"),
        ("restore", None, None),
    ]


def test_what_follows_from_a_failed_migration_is_no_finding():
    failed = {("canary", "pve1", title): {"msg": "no SSH"} for title in ("migrate from pve1 to pve2", "start on pve2")}
    found = stage(run(rack(), "function", answers=failed), "function")
    assert [[one["id"] for one in found[key]] for key in ("findings", "gaps")] == [["pve2/migrate"], ["pve2/start"]]


def test_a_lock_is_not_blamed_on_the_network():
    error = "migration aborted: can't lock file '/var/lock/qemu-server/lock-9000000.conf' - got timeout"
    failed = {("canary", "pve1", "migrate from pve1 to pve2"): {"msg": error}}
    (finding,) = stage(run(rack(), "function", answers=failed), "function")["findings"]
    assert "lock" in finding["cause"] and "network" not in finding["cause"]


def test_a_node_in_maintenance_gets_no_canary():
    site = rack()
    site.cluster["drained"]["pve2"] = "pve2 is in maintenance"
    assert "pve2" not in [one.get("node") for _host, one in calls(function.plan(site), "canary")]
    assert list(findings(run(site, "function"))) == ["pve2/start"]


# -- failure


def test_failure_needs_the_name_and_all_nodes():
    assert stages.plan(rack(), ["failure"], ["failure"])["failure"]["state"] == "refused"
    assert "pve4" in failure.plan(rack(confirm="prod", absent={"pve4": "off"})).refusal


def test_the_node_to_reset():
    site = rack(confirm="prod")
    assert list(failure.plan(site).calls["reset"]) == ["pve3"]
    site.cluster["guests"].append({**WEB, "running": False})
    assert list(failure.plan(site).calls["reset"]) == ["pve2"]
    controller = rack(confirm="prod", nodes=[node(1), node(2), node(3, controller=True)])
    assert list(failure.plan(controller).calls["reset"]) == ["pve2"]


@pytest.mark.parametrize(
    ("site", "why"), [(rack(2, confirm="prod"), "quorum"), (rack(confirm="prod", reset_node="pve3"), "VM 110")]
)
def test_no_node_can_be_spared(site, why):
    site.cluster["guests"].append(WEB)
    assert not {"reset", "ha_canary"} & set(failure.plan(site).calls)
    result = run(site, "failure")
    assert statuses(result)["failure"] == "incomplete" and why in findings(result)["all/reset"]


def test_a_bond_without_an_address_is_tested_with_frames():
    plan = failure.plan(rack(confirm="prod"))
    first = {one["item"]: one["arguments"] for one in plan.calls["link"]["pve1"]}
    assert first["lan0"]["echo"] == {"run": "prod", "bond": "bond0", "vlan": 20}
    assert [one["address"] for one in first["san0"]["peers"]] == ["203.0.113.2", "203.0.113.3"]
    assert [one["ports"] for _host, one in calls(plan, "answer")] == [
        [{"nic": "bond0", "id": 0, "bonded": False, "segments": []}]
    ] * 3
    assert "pve1/lan0/traffic" in findings(run(rack(confirm="prod", vlans=()), "failure"))


def test_what_comes_back_late_or_never():
    answers = {
        ("link", "pve1", "san0"): {"outages": {"traffic": None, "cluster": 12.0}, "unmeasured": [], "returned": False},
        ("enter", "pve2", ""): {"msg": "Ceph is not healthy"},
        ("watched", "pve1", ""): {"outages": {"node": 100.0, "canary": None}, "unmeasured": [], "canary_node": None},
    }
    found = findings(run(rack(confirm="prod"), "failure", answers=answers))
    assert list(found) == ["pve1/san0/failover", "pve1/san0/return", "pve3/reset/canary", "pve2/gate"]
    assert "traffic did not come back, the cluster's file system paused for 12 s" in found["pve1/san0/failover"]


def test_a_reset_that_was_left_out_has_the_reason_of_the_gate():
    answers = {("ha_canary", "pve1", one): {} for one in ("create", "start", "protect")}
    answers["reset_gate", "pve3", ""] = {"msg": "pve1 lan0 has not come back"}
    found = findings(run(rack(confirm="prod"), "failure", answers=answers))
    assert found["pve3/reset"] == "pve3: its reset was not tested: pve1 lan0 has not come back."


def test_a_node_outside_of_the_cluster_may_have_guests():
    site = rack(4, confirm="prod")
    del site.cluster["nodes"]["pve4"]
    assert [one["state"] for one in stages.plan(site, ALL, ["all"]).values()] == [
        "",
        "",
        "refused",
        "refused",
        "",
        "refused",
    ]


def test_a_slow_member_on_standby_does_not_lower_the_limit():
    site = rack()
    for one in site.nodes:
        one.seen["nics"]["san1"]["speed"] = 1000
    slow = {("load", "pve1", "storage"): {"mbit": 900, "corosync": {}}}
    assert list(findings(run(site, "network", answers=slow))) == ["pve1/storage/throughput"]


def test_the_network_of_corosync_is_not_filled():
    site = rack()
    site.networks["storage"]["purposes"] = ["cluster"]
    assert [one["mbit"] for host, one in calls(network.plan(site), "load") if host == "pve1"] == [0, 8050]


@pytest.mark.parametrize(
    ("name", "step", "answer", "expected"),
    [
        ("cabling", "send", {"errors": {"lan0": "boom"}}, "pve3/lan0/send"),
        ("failure", "answer", {"msg": "boom"}, "pve3/responder"),
        ("failure", "booted", {"msg": "boom"}, "pve3/reset/ssh"),
    ],
)
def test_errors_of_supporting_steps_are_reported(name, step, answer, expected):
    found = findings(run(rack(confirm="prod"), name, answers={(step, "pve3", ""): answer}))
    assert list(found) == [expected] and "boom" in found[expected]
