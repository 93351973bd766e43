# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A member that is cut off does not speak for the cluster, and the messages name it instead of the majority."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.layout import Daemons, Layout, Networks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.members import Members
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.plan import plan_ceph
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.phases import guest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.summary import summary_lines
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import comparison, outlook
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import POSTPONED, SEEN, Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_members import (
    NODES,
    TOKEN,
    WELL,
    leaving,
    node,
    run,
)

SENTENCE = "pve1 is cut off from the cluster 'prod', while pve2, pve3 have quorum"
STILL_ALONE = {"msg": "no quorum", "missing": ["pve2", "pve3"]}


def cut_off(number, votes=1):
    """C(votes): None if corosync does not run."""
    listed = [{**row, "online": row["nodeid"] == number} for row in node(number)["node"]["cluster"]["nodes"]]
    return node(number, quorate=False, writable=False, nodes=listed, votes={"expected": 3, "total": votes})


SPLIT = WELL | {"pve1": cut_off(1)}


def warnings(current, step="members.cuts"):
    checked = task(current, step)
    assert checked.problems == []
    return [text for call in checked.calls for text in call.returns["warnings"]]


def test_playbooks_go_on_without_a_first_host_that_is_cut_off():
    assert leaving(SPLIT) == ["pve1"]
    (warning,) = warnings(run(SPLIT))
    assert warning.startswith(f"{SENTENCE}. It is left out.")
    assert decided(run(SPLIT), "members.speaker") == "pve2"


def test_a_later_host_that_is_cut_off_is_only_named():
    answers = WELL | {"pve3": cut_off(3)}
    assert leaving(answers) == []
    assert warnings(run(answers))[0].startswith("pve3 is cut off")


def test_upgrades_and_shutdowns_skip_no_node():
    assert leaving(SPLIT, __pve_per_host=True) == []
    assert not decided(run(SPLIT), "members.has_not_joined")
    for warning in (*warnings(run(SPLIT, __pve_per_host=True)), *warnings(run(SPLIT), "members.kept_cuts")):
        assert warning.startswith(f"{SENTENCE}. Check")


def test_a_node_that_was_cut_off_is_asked_again():
    assert decided(run(SPLIT, variable=SEEN), "members.unknown")


def test_limit_to_the_node_that_is_cut_off_asks_the_others():
    assert [call.on for call in task(run({"pve1": cut_off(1)}, play=["pve1"]), "members.others").calls] == NODES[1:]
    assert leaving(SPLIT, ["pve1"]) == []
    assert warnings(run(SPLIT, play=["pve1"]))[0].startswith(SENTENCE)


def test_role_warns_of_a_first_host_that_is_cut_off():
    (warning,) = warnings(run(SPLIT), "members.check_first")
    assert warning.startswith(SENTENCE) and warning.endswith("Limit the play to pve2, pve3.")


def test_gather_and_the_summary_read_a_member_with_quorum():
    variables = {"pve_gather_groups": {"pve": NODES}, "pve_gather_directory": "site"}
    assert [name for name in NODES if "cluster" in decided(run(SPLIT, name, **variables), "gather.parts")] == ["pve2"]
    assert "WITHOUT QUORUM" not in summary_lines({name: answer["node"] for name, answer in SPLIT.items()}, {})[0]


def test_ceph_is_managed_on_a_member_with_quorum():
    ceph = {"initialized": True, "answers": True, "mgrs": [], "mds": [], "rgw": [], "osds": [], "fsid": "1"}
    ceph["mons"] = [{"name": name, "in_quorum": True} for name in NODES]
    members = Members({name: answer["node"] for name, answer in SPLIT.items()}, dict.fromkeys(NODES, ceph))
    layout = Layout(Daemons(mons=NODES), Networks("10.97.0.0/24", None))
    assert plan_ceph(members, layout, NODES, early=True).first == "pve2"


def test_tokens_are_not_managed_on_a_host_that_is_cut_off():
    without = run(SPLIT, "pve2", NODES[1:], pve_access_tokens=[TOKEN])
    without.only = ["access"]
    assert decided(without, "resources.keeper") == "pve2"
    assert SENTENCE in task(without, "resources.cluster").problems[0]


def compared(name, play=NODES):
    variables = {"pve_access_users": [{"userid": "carol@pve"}], "ansible_run_tags": ["access"]}
    return [entry["id"] for entry in comparison.describe(run(SPLIT, name, play, variable=SEEN, **variables).own)[1]]


def test_plan_compares_the_cluster_on_a_member_with_quorum():
    assert [name for name in NODES if "resources.cluster" in compared(name)] == ["pve2"]
    assert "resources.cluster" not in compared("pve1", ["pve1"])


def test_plan_skips_the_guests_of_the_node_that_is_cut_off():
    planning = run(SPLIT, "pve2", variable=SEEN)
    planning.planning = True
    assert guest.modules(planning.own)["vm"]["offline"] == "skip"


@pytest.mark.parametrize(("votes", "verdict"), [(1, "site.yml would fail"), (None, "Nothing to do")])
def test_plan_only_expects_a_postponement_if_the_services_of_the_node_run(votes, verdict):
    answers = WELL | {"pve1": cut_off(1, votes)}
    planning = run(answers, variable=SEEN, __pve_compared={"planned": [], "declared": []})
    lines = comparison.collect(planning)
    assert [line["change"].partition(".")[0] for line in lines] == [SENTENCE]
    assert outlook.last_line(lines, [], verified=False).startswith(verdict)


def after_reconnection(own, answer, **variables):
    current = run(SPLIT, own, variable=SEEN, **variables)
    current.variables["hostvars"]["pve1"]["__pve_cluster_reconnect"] = answer
    return task(Run({**current.variables, **current.variables["hostvars"][own]}, current.loader), "cluster.postpone")


def test_site_tries_to_reconnect_the_node():
    assert [name for name in NODES if task(run(SPLIT, name, variable=SEEN), "cluster.reconnect").calls] == ["pve1"]
    assert after_reconnection("pve1", {"changed": True}).calls[0].returns == {"hosts": []}


def test_site_goes_on_without_a_node_that_stays_cut_off():
    earlier = {POSTPONED: {"hosts": ["pbs1"]}}
    assert after_reconnection("pve2", STILL_ALONE, **earlier).calls[0].returns == {"hosts": ["pbs1", "pve1"]}
    leaves = after_reconnection("pve1", STILL_ALONE).calls[0].returns
    assert leaves["unreachable"] and leaves["msg"].startswith(SENTENCE)


def test_a_run_that_would_not_end_with_an_error_stops():
    (problem,) = after_reconnection("pve1", STILL_ALONE, ansible_run_tags=["cluster"]).problems
    assert problem.startswith(SENTENCE)


def test_a_backup_server_learns_from_the_nodes_what_is_postponed():
    nodes = run(SPLIT, **{POSTPONED: {"hosts": ["pve1"]}})
    server = {"inventory_hostname": "pbs1", POSTPONED: {"changed": False}}
    assert Run({**nodes.variables, **server}, nodes.loader).postponed == ["pve1"]
