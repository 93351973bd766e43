# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A QDevice stays while a node is taken back, and is set up again afterwards."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.cluster.phases import cluster, qdevice
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import POSTPONED, READ, SEEN
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_members import alone, node, run

ADDRESS = "192.0.2.20"
MANAGED = {"pve_cluster_qdevice": "pbs1", "pve_cluster_qdevice_address": ADDRESS}
TAKEN_BACK = {"__pve_recover_situation": {"rejoining": ["pve3"]}}


def served(number, state="A,V,NMW"):
    return node(number, qdevice={"address": ADDRESS, "state": state, "votes": 1})


def joining(second, **variables):
    return run({"pve1": served(1), "pve2": second, "pve3": alone(3)}, variable=READ, pve_cluster_links=[], **variables)


@pytest.mark.parametrize("second", [served(2), alone(2)], ids=["alone", "beside a new node"])
def test_the_qdevice_is_left_alone_until_the_node_is_back(second):
    current = joining(second, **MANAGED, **TAKEN_BACK)
    assert task(current, "cluster.qdevice_survey").calls == task(current, "cluster.qdevice").calls == []
    assert decided(current, "cluster.joiners")[0] == "pve3"


def test_the_qdevice_is_looked_for_before_a_new_node_joins():
    assert task(joining(served(2), **MANAGED), "cluster.qdevice_survey").calls


def test_a_qdevice_outside_of_the_inventory_is_named():
    (note,) = task(joining(served(2), **TAKEN_BACK), "cluster.qdevice").notes
    assert "pve3" in note and f"pvecm qdevice setup {ADDRESS}" in note


@pytest.mark.parametrize(("state", "postponed", "calls"), [("A,V,NMW", [], 0), ("NR", [], 1), ("NR", ["pve3"], 0)])
def test_the_plan_sets_the_qdevice_up_for_any_node_that_lacks_it(state, postponed, calls):
    variables = {"pve_cluster_members": ["pve1", "pve2"], "pve_cluster_links": [], POSTPONED: {"hosts": postponed}}
    planning = run({"pve1": served(1), "pve2": served(2, state)}, variable=SEEN, **MANAGED, **variables)
    planning.planning = True
    assert len(list(qdevice.vote(planning.own))) == calls


def test_the_plan_sets_up_a_qdevice_that_was_removed_by_hand():
    variables = {"pve_cluster_members": ["pve1", "pve2"], "pve_cluster_links": [], **MANAGED}
    planning = run({"pve1": node(1, qdevice=None), "pve2": node(2, qdevice=None)}, variable=SEEN, **variables)
    planning.planning = True
    assert [call.arguments for call in qdevice.vote(planning.own)] == [{"address": ADDRESS}]


def test_a_third_node_takes_the_place_of_the_qdevice():
    """It goes before the join, and does not come back."""
    answers = {"pve1": served(1), "pve2": served(2), "pve3": alone(3)}
    planning = run(answers, variable=SEEN, pve_cluster_links=[], **MANAGED)
    planning.planning = True
    assert [call.arguments for call in cluster.qdevice(planning.own)] == [{"state": "absent"}]
    assert list(qdevice.vote(planning.own)) == []
    assert [call.arguments for call in qdevice.vote(joining(served(2), **MANAGED).own)] == [{"state": "absent"}]


KEYS = ["ssh-rsa AAAAone root@pve1", "ssh-rsa AAAAtwo root@pve2"]


def with_keys(variable, **variables):
    answers = {f"pve{number}": node(number, root_keys=[KEYS[number - 1]]) for number in (1, 2)}
    return run(answers, variable=variable, pve_cluster_members=["pve1", "pve2"], **MANAGED, **variables)


def test_the_keys_of_all_nodes_leave_the_qnetd_host():
    (call,) = task(with_keys(READ), "qdevice.logout").calls
    assert (call.on, call.arguments) == ("pbs1", {"revoke": KEYS})


def test_the_key_of_a_node_that_is_the_controller_stays(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / ".ssh").mkdir()
    (tmp_path / ".ssh/id_rsa.pub").write_text(f"{KEYS[0]}\n")
    assert task(with_keys(READ), "qdevice.logout").calls[0].arguments == {"revoke": KEYS[1:]}


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        ({"changes": [{"item": "the SSH key of root@pve1"}]}, ["remove the SSH key of root@pve1"]),
        ({"changes": []}, []),
        ({"unreachable": True}, ["pbs1 cannot be read, so it may still let the nodes log in as root"]),
    ],
)
def test_the_plan_has_the_keys_on_a_host_outside_of_the_run(answer, expected):
    planning = with_keys(SEEN)
    assert decided(planning, "qnetd.keys") == ["pbs1"]
    planning.variables["__pve_qnetd_keys"] = {"results": [answer]}
    planning.planning = True
    assert [one if isinstance(one, str) else str(one.changes[0]) for one in qdevice.logout(planning.own)] == expected


@pytest.mark.parametrize("differs", [False, True])
def test_a_node_only_gets_the_login_for_a_setup(differs):
    assert decided(with_keys(READ, __pve_qdevice_survey={"differs": differs}), "qdevice.sets_up") is differs
