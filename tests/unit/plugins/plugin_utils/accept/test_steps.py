# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the tasks of accept.yml do after earlier answers."""

from __future__ import annotations

import json

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept import stages
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run, variable_of

from .racks import rack

BMC = {"address": "bmc3.example.org", "username": "root", "password": "secret"}
CONFIRMED = {"pve_accept_confirm": "prod", "ansible_run_tags": ["failure"], "ansible_skip_tags": []}
LOST = {"unreachable": True, "msg": "no route"}
CANARY = {"ha_canary": {"results": [{"seconds": 1}] * 3}}


class HostVars(dict):
    raw_get = dict.get


def step(name, host, serial=None, variables=None, tags=("failure",), left=(), registered=None, **answers):
    """C(answers): by host and step. C(left): hosts on which a task has failed."""
    site = rack(confirm="prod", burn_in_minutes=1)
    plan = {"stages": json.loads(json.dumps(stages.plan(site, list(tags), list(tags))))}
    hostvars = HostVars()
    for node in site.nodes:
        node.seen["system"]["serial"] = serial if node.name == host else f"SN-{node.name}"
        node.seen["peers"] = len(site.nodes)
        given = {"plan": plan, "survey": {"node": node.seen}, **answers.get(node.name, {})}
        hostvars[node.name] = {variable_of(f"accept.{key}"): one for key, one in given.items()}
        hostvars[node.name] |= {"inventory_hostname": node.name, "pve_host_name": node.name, **(variables or {})}
        hostvars[node.name] |= (registered or {}).get(node.name, {})
    shared = {"hostvars": hostvars, "ansible_play_hosts_all": site.names, "groups": {"pve": site.names}}
    shared["ansible_play_hosts"] = [name for name in site.names if name not in left]
    return task(Run({**hostvars[host], **shared}, DataLoader()), f"accept.{name}")


@pytest.mark.parametrize(("gate", "count"), [({"changes": []}, 6), ({"msg": "Ceph is not healthy"}, 0), ({}, 0)])
def test_no_link_goes_down_without_the_gate(gate, count):
    assert len(step("link", "pve1", pve1={"enter": gate}).calls) == count


@pytest.mark.parametrize(("name", "host"), [("enter", "pve2"), ("reset_gate", "pve3")])
@pytest.mark.parametrize("returned", [True, False])
def test_a_link_that_stays_down_ends_the_faults(name, host, returned):
    found = step(name, host, pve1={"link": {"results": [{"item": "lan0", "returned": returned}]}, **CANARY})
    assert (len(found.calls), found.problems) == ((1, []) if returned else (0, ["pve1 lan0 has not come back"]))


@pytest.mark.parametrize(("name", "host"), [("enter", "pve2"), ("reset_gate", "pve3")])
@pytest.mark.parametrize(
    "given",
    [
        {"pve1": {"link": {"results": [{"item": "lan0", **LOST}]}, **CANARY}},
        {"pve1": {"leave": LOST, **CANARY}},
        {"pve1": {"latency": LOST, **CANARY}},
        {"pve1": {"kept": {"networks": [{"receive": {}, "load": LOST}]}, **CANARY}},
        {"pve1": CANARY, "left": ["pve1"]},
    ],
)
def test_a_node_that_is_lost_ends_the_faults(name, host, given):
    found = step(name, host, tags=["network", "disks", "failure"], **given)
    assert (found.calls, found.problems) == ([], ["pve1 was lost during the tests"])


@pytest.mark.parametrize("name", ["latency", "burn"])
def test_the_disks_of_a_node_that_may_have_rebooted_are_left_alone(name):
    assert step(name, "pve1", tags=["disks"], pve2={"tools": LOST}).calls
    assert not step(name, "pve1", tags=["disks"], pve1={"tools": LOST}).calls


def test_the_result_has_a_node_on_which_a_task_has_failed():
    cluster = {"cluster": {"cluster": rack().cluster}}
    found = step("verdict", "pve2", tags=stages.STAGES, left=["pve1"], pve1=cluster).calls[0].returns["result"]
    assert "pve1: not all is cleared up" in " ".join(found["errors"])
    assert {one["status"] for one in found["stages"] if one["name"] != "sameness"} == {"incomplete"}


@pytest.mark.parametrize(("name", "host"), [("enter", "pve3"), ("reset_gate", "pve3")])
def test_only_one_node_waits_for_a_cluster_that_is_ill(name, host):
    found = step(name, host, pve1={"enter": {"msg": "Ceph is not healthy"}, **CANARY})
    assert (found.calls, found.problems) == ([], ["the gate has refused an earlier step"])


def test_ha_gets_no_canary_after_the_end_of_the_faults():
    armed = {"arm": {"changes": []}}
    assert len(step("ha_canary", "pve1", pve1=armed).calls) == 3
    refused = {**armed, "enter": {"msg": "Ceph is not healthy"}}
    assert step("ha_canary", "pve1", pve1=refused).calls == []
    assert step("reset_gate", "pve3", pve1=refused).problems == ["the gate has refused an earlier step"]


def test_each_step_of_the_reset_needs_the_one_before():
    assert not step("reset_gate", "pve3", pve1={"ha_canary": {"results": [{"seconds": 1}, {"msg": "no"}]}}).calls
    assert not step("watch", "pve1", pve3={"reset_gate": {"msg": "no quorum"}}).calls
    assert step("watch", "pve1", pve3={"reset_gate": {"changes": []}}).calls
    assert not step("reset", "pve3", pve1={"watch": {"msg": "pve3 has guests"}}).calls
    assert [bool(step("reset", host, pve1={"watch": {"watching": True}}).calls) for host in ("pve2", "pve3")] == [
        False,
        True,
    ]


@pytest.mark.parametrize(("serial", "by"), [("X7", "bmc"), (None, "reset")])
def test_a_bmc_only_resets_a_machine_with_a_known_serial_number(serial, by):
    given = {"variables": {"pve_power_bmc": BMC}, "pve1": {"watch": {"watching": True}}}
    made = {
        name: calls[0].arguments for name in ("bmc", "reset") if (calls := step(name, "pve3", serial, **given).calls)
    }
    assert list(made) == [by] and made[by].get("serial") == serial


@pytest.mark.parametrize(
    ("serial", "identity", "reason"),
    [
        *(
            (one, {}, "it has no serial number of its own")
            for one in ("0123456789", "123456", "9876543210", "1111", "N/A")
        ),
        ("SN-pve1", {}, "pve1 has the same serial number"),
        ("X7", {"msg": "BMC bmc3 belongs to another machine"}, "BMC bmc3 belongs to another machine"),
    ],
)
def test_a_node_resets_itself_if_its_bmc_is_in_doubt(serial, identity, reason):
    given = {
        "variables": {"pve_install_bmc_address": "bmc3", "pve_install_serial": "Y8", **CONFIRMED},
        "pve1": {"watch": {"watching": True}, "cluster": {"cluster": rack().cluster}},
        "pve3": {"identity": identity},
    }
    assert [len(step(name, "pve3", serial, **given).calls) for name in ("bmc", "reset")] == [0, 1]
    lines = step("plan", "pve3", serial, **given).calls[0].returns["lines"]
    assert f"pve3 resets itself, without its BMC: {reason}" in lines


def test_the_bmc_is_asked_for_the_number_that_the_node_reports():
    variables = {"pve_install_bmc_address": "bmc3", "pve_install_serial": "Y8", **CONFIRMED}
    (call,) = step("identity", "pve3", "X7", variables).calls
    assert call.arguments == {"address": "bmc3", "serial": "X7", "validate_certs": True, "reset": False}
    assert not step("identity", "pve3", "X7", {**variables, "ansible_run_tags": ["disks"]}).calls


def test_ha_is_not_disarmed_if_the_timer_has_failed():
    assert len(step("timer", "pve2").calls) == 1
    found = step("enter", "pve1", pve1={"timer": {"msg": "disk full"}})
    assert not found.calls and "disk full" in found.problems[0]


@pytest.mark.parametrize(("text", "is_refused"), [('{"format": 99}', True), ("damaged", False)])
def test_result_of_a_later_release_is_not_overwritten(tmp_path, text, is_refused):
    file = tmp_path / "acceptance.json"
    file.write_text(text)
    variables = {"pve_accept_files": [str(file)], "ansible_run_tags": ["sameness"], "ansible_skip_tags": []}
    problems = step("plan", "pve1", variables=variables, tags=["sameness"]).problems
    assert [f"pve_accept_files: {file} has format 99" in problem for problem in problems] == [True] * is_refused
