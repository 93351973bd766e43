# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.cluster.plan import plan_cluster
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import installed, member

HALF = {"cluster__unfinished": "join", "cluster__name": "prod"}
LISTED = [{"name": "pve1"}, {"name": "pve3"}]
PLANS = {
    "the first creates, the others join in order": (
        {"a": installed(1), "b": installed(2), "c": installed(3)},
        ("a", [], ["b", "c"]),
    ),
    "a running cluster stays as it is": (
        {"a": member(1), "b": member(2), "c": member(3)},
        ("a", ["a", "b", "c"], []),
    ),
    "a fourth machine joins through the first member": (
        {"a": member(1), "b": member(2), "d": installed(4)},
        ("a", ["a", "b"], ["d"]),
    ),
    "a new first machine joins and does not create": (
        {"a": installed(1), "b": member(2), "c": member(3)},
        ("b", ["b", "c"], ["a"]),
    ),
    "the seed is a member with quorum": (
        {"a": member(1, cluster__quorate=False), "b": member(2), "c": installed(3)},
        ("b", ["a", "b"], ["c"]),
    ),
    "a cut-off create is finished by the machine that began it": (
        {"a": installed(1), "b": installed(2, **HALF)},
        ("b", [], ["a"]),
    ),
    "a cut-off join is finished": (
        {"a": member(1), "b": installed(2, **HALF), "c": installed(3)},
        ("a", ["a"], ["b", "c"]),
    ),
    "a cut-off join that took the quorum away is finished first": (
        {"a": member(1, 1, cluster__quorate=False), "b": installed(2), "c": installed(3, **HALF)},
        ("a", ["a"], ["c", "b"]),
    ),
    "a node that is listed without knowing it gives the quorum back": (
        {"a": member(1, cluster__quorate=False, cluster__nodes=LISTED), "b": installed(2), "c": installed(3)},
        ("a", ["a"], ["c", "b"]),
    ),
    "a member that gives no answer does not stop the others": (
        {"a": None, "b": member(2), "c": installed(3)},
        ("b", ["b"], ["c"]),
    ),
    "one machine alone": ({"a": installed(1)}, ("a", [], [])),
}


def plan_of(nodes, name, hosts=None, links=None):
    return plan_cluster(nodes, name, hosts or list(nodes), links or {})


def findings_of(plan):
    return list(map(str, plan.findings))


@pytest.mark.parametrize("nodes, expected", PLANS.values(), ids=PLANS.keys())
def test_plan(nodes, expected):
    plan = plan_of(nodes, "prod")
    assert (plan.seed, plan.members, plan.joiners) == expected
    assert findings_of(plan) == []


FINDINGS = {
    "a member of another cluster": (
        {"a": member(1), "b": member(2, cluster__name="lab")},
        "prod",
        ["b: pve_cluster_name: this node is in the cluster 'lab', not 'prod'"],
    ),
    "a half-made other cluster": (
        {"a": installed(1, cluster__name="lab", cluster__unfinished="join")},
        "prod",
        ["a: pve_cluster_name: this node is in the cluster 'lab', not 'prod'"],
    ),
    "two clusters of one name": (
        {"a": member(1), "b": member(2, cluster__authkey_sha256="k2")},
        "prod",
        ["pve_cluster_name: 2 different clusters are named 'prod': a and b"],
    ),
    "nothing is created while a member is silent": (
        {"a": installed(1), "b": None},
        "prod",
        ["pve_cluster_members: unreachable: b. All members have to be reachable before the cluster 'prod' is created"],
    ),
    "no quorum to join": (
        {"a": member(1, 1, cluster__quorate=False), "b": installed(2)},
        "prod",
        ["pve_cluster_members: b cannot join 'prod': no quorum on a"],
    ),
    "one node name twice": (
        {"a": installed(1), "b": installed(1)},
        "prod",
        ["pve_host_name: several hosts are named 'pve1': a, b"],
    ),
    "a name that Proxmox refuses": (
        {"a": installed(1)},
        "my_cluster",
        [
            "pve_cluster_name: expected at most 15 letters, digits and hyphens,"
            " not beginning or ending with a hyphen, found 'my_cluster'"
        ],
    ),
    "a name that is too long": (
        {"a": installed(1)},
        "sixteen-letters-",
        [
            "pve_cluster_name: expected at most 15 letters, digits and hyphens,"
            " not beginning or ending with a hyphen, found 'sixteen-letters-'"
        ],
    ),
}


@pytest.mark.parametrize("nodes, name, findings", FINDINGS.values(), ids=FINDINGS.keys())
def test_findings(nodes, name, findings):
    assert findings_of(plan_of(nodes, name)) == findings


ALONE = {
    "cluster__quorate": False,
    "cluster__nodes": [{"name": f"pve{n}", "votes": 1, "online": n == 1} for n in (1, 2, 3)],
    "cluster__votes": {"expected": 3, "total": 1},
}


def test_members_that_this_run_cannot_start():
    """Else the module would wait for them."""
    nodes = {"a": member(1, **ALONE), "b": None, "c": None}
    lost = ["pve_cluster_members: no quorum in the cluster 'prod': pve2, pve3 offline. Start these nodes and try again"]
    assert findings_of(plan_of(nodes, "prod", ["a"])) == lost
    assert findings_of(plan_of({**nodes, "b": member(2, **ALONE)}, "prod", ["a"])) == lost


def test_members_that_this_run_starts():
    nodes = {"a": member(1, **ALONE), "b": member(2, **ALONE), "c": None}
    assert findings_of(plan_of(nodes, "prod", ["a", "b"])) == []


def test_a_qdevice_has_votes_too():
    alone = {**ALONE, "cluster__votes": {"expected": 5, "total": 1}}
    nodes = {"a": member(1, **alone), "b": None, "c": None}
    assert findings_of(plan_of(nodes, "prod", ["a"])) == []


def test_the_creator_must_take_part():
    plan = plan_of({"a": installed(1), "b": installed(2), "c": installed(3)}, "prod", ["b"])
    assert findings_of(plan) == [
        "pve_cluster_members: a creates the cluster 'prod', but is not in this run (b). Check --limit"
    ]


def test_who_does_not_take_part_does_not_join():
    plan = plan_of({"a": member(1), "b": installed(2), "c": installed(3)}, "prod", ["c"])
    assert (plan.seed, plan.joiners, findings_of(plan)) == ("a", ["c"], [])


def test_names_only_if_all_were_read():
    assert plan_of({"a": member(1), "b": member(2)}, "prod").names == ["pve1", "pve2"]
    assert plan_of({"a": member(1), "b": {}}, "prod").names == []


def test_links_are_those_of_members_that_state_them():
    links = [{"number": 0, "address": "192.0.2.1"}]
    plan = plan_of({"a": member(1), "b": member(2), "c": installed(3)}, "prod", links={"a": links, "b": [], "c": links})
    assert plan.links == [{"name": "pve1", "links": links}]
