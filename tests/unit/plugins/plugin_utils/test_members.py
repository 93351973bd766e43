# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host that has not joined never speaks for the cluster."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.summary import summary_lines
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import comparison
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import SEEN, Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import member

NODES, OFF, READ = ["pve1", "pve2", "pve3"], {"unreachable": True}, "__pve_members_read"
TOKEN = {"tokenid": "robot@pve!ci", "secret_file": "/root/ci.token"}


class Hosts(dict):
    raw_get = dict.get


def node(number, **cluster):
    found = member(number)
    return {"node": {**found, "cluster": {**found["cluster"], "name": "prod", **cluster}}}


def alone(number):
    return node(number, member=False, name=None, nodes=[], quorate=False)


def run(answers, own="pve1", play=NODES, check=False, variable=READ, **variables):
    common = {
        "groups": {"pve": NODES},
        "ansible_run_tags": ["all"],
        "ansible_skip_tags": [],
        "pve_cluster_name": "prod",
    }
    common |= {"pve_access_members": NODES, "pve_cluster_members": NODES, "pve_ceph_members": NODES, **variables}
    hosts = Hosts({name: {"inventory_hostname": name, "pve_host_name": name, **common} for name in NODES})
    for name, answer in answers.items():
        if name in play:
            hosts[name][variable] = answer
    others = [{**answer, "item": name} for name, answer in answers.items() if name not in play]
    hosts[play[0]]["__pve_others" if variable == SEEN else "__pve_members_others"] = {"results": others}
    of_play = {"ansible_play_hosts": list(play), "ansible_play_hosts_all": list(play), "hostvars": hosts}
    return Run({**hosts[own], **of_play}, DataLoader(), check_mode=check)


def leaving(answers, play=NODES, **variables):
    return [name for name in play if decided(run(answers, name, play, **variables), "members.leaves")]


WELL = {name: node(number) for number, name in enumerate(NODES, 1)}
REINSTALLED = WELL | {"pve1": alone(1)}
NEW = {name: alone(number) for number, name in enumerate(NODES, 1)}


@pytest.mark.parametrize(
    ("answers", "expected"),
    [
        (WELL, []),
        (REINSTALLED, ["pve1"]),
        (REINSTALLED | {"pve2": OFF}, ["pve1"]),
        (WELL | {"pve3": alone(3)}, ["pve3"]),
        (WELL | {"pve1": node(1, name="lab")}, ["pve1"]),
        ({name: node(1, quorate=False) for name in NODES}, []),
        (WELL | {"pve3": OFF}, []),
        (NEW, []),
    ],
)
def test_plays_go_on_without_hosts_that_have_not_joined(answers, expected):
    assert leaving(answers) == expected
    checked = task(run(answers), "members.check")
    warnings = [text for call in checked.calls for text in call.returns["warnings"]]
    assert (checked.problems, [text.split()[0] for text in warnings]) == ([], expected)


def test_any_cluster_counts_without_a_name():
    assert leaving(REINSTALLED, pve_cluster_name=None) == ["pve1"]


def test_limit_to_a_host_that_has_not_joined_stops():
    assert [call.on for call in task(run({"pve1": alone(1)}, play=["pve1"]), "members.others").calls] == NODES[1:]
    (problem,) = task(run(REINSTALLED, play=["pve1"]), "members.check").problems
    assert problem.startswith("pve1: pve_cluster_name: ") and "(pve2, pve3)" in problem


def test_a_member_in_the_play_needs_no_other_node():
    assert not task(run({"pve2": node(2)}, "pve2", ["pve2"]), "members.others").calls
    assert not decided(run({"pve2": node(2)}, "pve2", ["pve2"]), "members.unknown")


def test_playbook_for_single_hosts_serves_a_new_one_with_limit():
    assert not task(run(REINSTALLED, play=["pve1"], __pve_per_host=True), "members.check").problems
    assert leaving(REINSTALLED, ["pve1"], __pve_per_host=True) == []
    assert leaving(REINSTALLED, __pve_per_host=True) == ["pve1"]


@pytest.mark.parametrize("step", ["members.check", "members.check_first"])
def test_nodes_without_an_answer_may_be_the_cluster(step):
    (problem,) = task(run({"pve1": alone(1), "pve2": OFF, "pve3": OFF}), step).problems
    assert "pve2, pve3 cannot be asked" in problem


def test_role_refuses_a_first_host_that_has_not_joined():
    assert decided(run({}), "members.first_unknown")
    (problem,) = task(run(REINSTALLED), "members.check_first").problems
    assert "limit the play to pve2, pve3" in problem
    assert not task(run(WELL | {"pve3": alone(3)}), "members.check_first").problems


def test_check_mode_of_site_keeps_the_predictions_for_a_later_host():
    site = {"check": True, "__pve_site": True}
    assert leaving(REINSTALLED | {"pve3": alone(3)}, **site) == ["pve1"]
    assert not task(run(REINSTALLED, play=["pve1"], **site), "members.check").problems
    assert task(run(REINSTALLED, play=["pve1"], ansible_run_tags=["access"], **site), "members.check").problems


def test_hosts_are_only_asked_until_they_are_known_as_members():
    assert decided(run({}), "members.unknown")
    assert decided(run(REINSTALLED), "members.unknown")
    assert not decided(run(WELL, variable=SEEN), "members.unknown")
    assert not decided(run(WELL | {"pve3": OFF}), "members.unknown")


def test_end_of_the_run_is_recorded_on_a_member():
    assert decided(run(REINSTALLED), "members.speaker") == "pve2"


def test_gather_reads_the_cluster_on_a_member():
    variables = {"pve_gather_groups": {"pve": NODES}, "pve_gather_directory": "site"}
    readers = [name for name in NODES if "cluster" in decided(run(REINSTALLED, name, **variables), "gather.parts")]
    assert readers == ["pve2"]


def test_tokens_are_not_managed_while_the_host_with_their_files_is_no_member():
    without = run(REINSTALLED, "pve2", NODES[1:], pve_access_tokens=[TOKEN])
    without.only = ["access"]
    assert decided(without, "resources.keeper") == "pve2"
    (problem,) = task(without, "resources.cluster").problems
    assert problem.startswith("pve1: pve_access_tokens: ")


def compared_steps(name, play=NODES):
    variables = {"pve_access_users": [{"userid": "carol@pve"}], "ansible_run_tags": ["access"]}
    lines, entries = comparison.describe(run(REINSTALLED, name, play, variable=SEEN, **variables).own)
    return [line["change"] for line in lines], {entry["id"] for entry in entries}


def test_plan_compares_the_cluster_on_a_member():
    assert [name for name in NODES if "resources.cluster" in compared_steps(name)[1]] == ["pve2"]


@pytest.mark.parametrize(
    ("answers", "play", "tags", "joining"),
    [
        (NEW, NODES, ["all"], NODES),
        (NEW, ["pve1", "pve2"], ["all"], ["pve1", "pve2"]),
        (NEW, NODES, ["guest"], None),
        (WELL | {"pve3": alone(3)}, NODES, ["all"], ["pve3"]),
        (WELL, NODES, ["all"], None),
    ],
)
def test_plan_knows_the_nodes_that_the_run_joins(monkeypatch, answers, play, tags, joining):
    monkeypatch.setattr(comparison, "describe", lambda _host: ([], []))
    (call,) = comparison.check(run(answers, play=play, variable=SEEN, ansible_run_tags=tags).own)
    assert call.arguments.get("joining") == joining


def test_plan_that_is_limited_to_a_new_host_does_not_compare_the_cluster():
    lines, steps = compared_steps("pve1", ["pve1"])
    assert "resources.cluster" not in steps
    assert "the settings of the whole cluster, because no member is part of this run" in lines


def test_verification_does_not_miss_the_ha_resources_on_a_new_host():
    managed = [{"sid": "ct:101", "node": "pve2", "state": "started"}]
    answers = {
        name: {"node": {**one["node"], "ha": [] if name == "pve1" else managed}} for name, one in REINSTALLED.items()
    }
    variables = {"pve_verify_members": NODES, "pve_ha_guests": [{"sid": "ct:101"}], "__pve_site": True}
    (call,) = task(run(answers, variable="__pve_verify", **variables), "verify.verdict").calls
    assert any(text.startswith("pve1") for text in call.returns["findings"])
    assert not [text for text in call.returns["findings"] if "ct:101" in text]
    assert summary_lines({name: one["node"] for name, one in answers.items()}, {})[0].startswith("Cluster  prod")
