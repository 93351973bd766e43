# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which host does what in shutdown.yml and startup.yml."""

import json
import socket

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

NODES = ["pve1", "pve2", "pve3"]
HOSTS = [*NODES, "pbs1", "s3"]
BMC = {"address": "bmc1", "username": "admin", "password": "secret"}


class Hostvars(dict):
    raw_get = dict.__getitem__


def run(host, off=(), play=HOSTS, **variables):
    common = {"groups": {"pve": NODES}, "pve_ceph_mons": ["pve2"], "pve_ceph_rgw": ["s3"], **variables}
    found = {
        name: {"up": False, "error": "no route"} if name in off else {"up": True, "hostname": name} for name in HOSTS
    }
    hostvars = Hostvars(
        {
            name: {
                "inventory_hostname": name,
                "inventory_hostname_short": name,
                "__pve_power_found": found[name],
                **common,
            }
            for name in HOSTS
        }
    )
    return Run({**hostvars[host], "hostvars": hostvars, "ansible_play_hosts": play}, DataLoader())


def test_monitors_go_off_after_the_other_nodes_and_gateways_stay_on():
    def wave(name):
        given = {"__pve_power_wave": name, "pve_power_others": ["pbs1"]}
        return [host for host in HOSTS if decided(run(host, **given), "shutdown.its_turn")]

    assert wave("nodes without monitors") == ["pve1", "pve3"]
    assert wave("nodes with monitors") == ["pve2"]
    assert wave("other hosts") == ["pbs1"]


def test_gateways_are_stopped_and_started():
    assert decided(run("pve1"), "shutdown.others") == ["s3"]
    assert [host for host in HOSTS if task(run(host), "shutdown.clients").calls] == [*NODES, "s3"]
    assert [call.arguments["state"] for call in task(run("s3"), "startup.ready").calls] == ["ready"]
    assert task(run("s3", __pve_power_still={"up": False}), "shutdown.clients").calls == []


def test_one_reachable_node_acts_for_the_cluster():
    calls = {host: task(run(host, off=["pve2"]), "shutdown.cluster").calls for host in HOSTS}
    assert [host for host in HOSTS if calls[host]] == ["pve1"]
    assert calls["pve1"][0].arguments["nodes"] == ["pve1", "pve3"]


def test_bad_requests():
    assert task(run("pve1", play=["pve1", "s3"], pve_power_others=["pbs9"]), "shutdown.request").problems == [
        "pve1: pve_power_others: pbs9 is not a host of the inventory.",
        "--limit leaves out pve2, pve3. A cluster is stopped and started as a whole.",
        "pve_power_confirm: required. To shut the cluster down, run with -e pve_power_confirm=CLUSTER_NAME.",
    ]
    assert task(run("pve3", pve_power_offline=["pve3"]), "shutdown.reach").problems == [
        "pve3: pve_power_offline: this host is on."
    ]


def test_a_node_that_comes_back_stops_the_shutdown():
    assert [host for host in HOSTS if task(run(host, off=["pve3", "pbs1"]), "shutdown.absent").calls] == ["pve3"]
    assert task(run("pve3", off=["pve3"], __pve_shutdown_absent={"up": False}), "shutdown.returned").problems == []
    [problem] = task(run("pve3", off=["pve3"], __pve_shutdown_absent={"up": True}), "shutdown.returned").problems
    assert problem.startswith("pve3 was off when this run began, but is on now")


def test_silence_is_not_taken_for_a_shutdown():
    assert "No node answers" in task(run("pve1", off=NODES), "shutdown.reach").problems[0]
    told = run("pve1", off=NODES, __pve_power_bmc={"machine": {"power": "off"}})
    assert task(told, "shutdown.reach").problems == []


def test_controller_is_not_turned_off():
    given = run("pve1")
    given.own.memory["__pve_power_found"] = {"up": True, "controller": True}
    assert "pve1 is the controller" in task(given, "shutdown.reach").problems[0]


def test_power_comes_from_either_bmc_or_the_button():
    own = task(run("pve1", off=NODES, pve_power_bmc=BMC, pve_install_bmc_address="old"), "startup.power")
    assert own.calls[0].arguments == {**BMC, "power": "on"}
    installed = task(run("pve1", off=NODES, pve_install_bmc_address="old"), "startup.power")
    assert installed.calls[0].arguments["address"] == "old"
    assert "Press its power button" in task(run("pve1", off=NODES), "startup.power").notes[0]
    assert task(run("pve1", pve_power_bmc=BMC), "startup.power").calls == []


@pytest.mark.slow
def test_a_bmc_that_fails_does_not_end_the_startup(play, tmp_path):
    """pve2 has no BMC, so only pve1 fails."""
    tasks = [
        {"set_fact": {"__pve_power_found": {"up": False}}},
        {"import_role": {"name": "baremetal.proxmox.pve_power", "tasks_from": "turn_on", "rolespec_validate": False}},
        {"debug": {"msg": "waiting for {{ inventory_hostname }}"}},
    ]
    only = {"hosts": "pve", "gather_facts": False, "any_errors_fatal": True, "tasks": tasks}
    (tmp_path / "play.yml").write_text(json.dumps([only]))
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        # without its CA, the module fails at once
        bmc = {**BMC, "address": f"127.0.0.1:{deaf.getsockname()[1]}", "ca_path": str(tmp_path / "missing.pem")}
        hosts = {"pve1": {"pve_power_bmc": bmc}, "pve2": {}}
        (tmp_path / "hosts.json").write_text(json.dumps({"pve": {"hosts": hosts}}))
        run = play(tmp_path / "hosts.json", playbook=str(tmp_path / "play.yml"))
    assert run.code == 0 and "The BMC has not turned pve1 on" in run.output, run.output
    assert "waiting for pve1" in run.output and "waiting for pve2" in run.output
