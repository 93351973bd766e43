# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of upgrade.yml: from the preview to a file or an artifact, and from there to the calls of a later run."""

from __future__ import annotations

import json

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, tasks, updates
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.upgrade import request
from awx_job import ROOT, WORKFLOW, handed_over, launch

KERNEL = "proxmox-kernel-6.8.12-9-pve-signed"
SITE_LINE = line(STEPS["resources.cluster"], "pve1", Change("create", "group night"))


def preview(packages, previous):
    changed = [{"name": name, "from": old, "to": packages[name]} for name, old in previous.items() if name in packages]
    versions = [{"release": "trixie", "packages": packages, "previous": previous}]
    return {"packages": changed, "unfinished": False, "reboot_required": [], "versions": versions}


FIRST = preview(
    {"pve-manager": "9.2.11", "jq": "1.10", "libnew": "1"}, {"pve-manager": "9.2.10", "libnew": None, "old": "3"}
)
SECOND = preview({"pve-manager": "9.2.11", "jq": "1.9", "ceph": "19"}, {})
SERVER = preview({"proxmox-backup-server": "4.2.3"}, {"proxmox-backup-server": "4.2.2"})
TEST_CLUSTER = {
    "pve1": {"__pve_upgrade_found": FIRST, "__pve_upgrade_kernel_forecast": {"removed": {KERNEL: "6.8.12-9"}}},
    "pve2": {"__pve_upgrade_found": SECOND},
    "pbs1": {"__pve_upgrade_others": SERVER},
}


class HostVariables(dict):
    raw_get = dict.__getitem__


EXTRA_VARIABLES = {}


@pytest.fixture(autouse=True)
def fixture_extra_variables(monkeypatch):
    monkeypatch.setattr(request, "load_extra_vars", lambda _loader: EXTRA_VARIABLES)


def run(own, hosts, *, check_mode=False, **extra):
    """The names of the hosts tell their groups."""
    groups = {group: [name for name in hosts if name.startswith(group)] for group in ("pve", "pbs")}
    groups["__pve_gateways"] = [name for name in hosts if name.startswith("s3")]
    groups |= extra.pop("groups", {})
    EXTRA_VARIABLES.clear()
    EXTRA_VARIABLES.update(extra)
    every = {name: {"inventory_hostname": name, "groups": groups, **given, **extra} for name, given in hosts.items()}
    variables = {**every[own], "hostvars": HostVariables(every), "ansible_play_hosts": list(hosts)}
    return Run(variables, DataLoader(), check_mode=check_mode)


def calls(step, own, hosts, **extra):
    return [dict(call.arguments) for call in tasks.task(run(own, hosts, **extra), step).calls]


@pytest.fixture(name="saved")
def fixture_saved(tmp_path):
    (copy,) = calls("upgrade_plan.file", "pve1", TEST_CLUSTER, pve_upgrade_plan_file=f"{tmp_path}/updates.json")
    (tmp_path / "updates.json").write_text(copy["content"])
    return copy["dest"]


def test_each_host_gets_its_own_versions(saved):
    for name, step, result in (("pve1", "look", FIRST), ("pve2", "look", SECOND), ("pbs1", "others", SERVER)):
        (call,) = calls(f"upgrade.{step}", name, {key: {} for key in TEST_CLUSTER}, pve_upgrade_plan_approved=saved)
        assert call == {"accept": [], "versions": result["versions"], "unlisted": "keep"}


@pytest.mark.parametrize("name", ["approved", "file"])
@pytest.mark.parametrize("value", ["plan.json", ""])
def test_variables_of_site_yml_are_refused(name, value):
    given, hint = {f"pve_plan_{name}": value}, f"For an upgrade, use pve_upgrade_plan_{name}"
    for hosts, extra in (({"pve1": given}, {}), ({"pve1": {}, "pbs1": given}, {}), ({"pve1": {}}, given)):
        (problem,) = tasks.task(run("pve1", hosts, **extra), "upgrade.variables").problems
        assert hint in problem
    with pytest.raises(InputError, match=hint):
        calls("upgrade.look", "pve1", {"pve1": given})


def test_pve_plan_fail_only_causes_a_warning():
    assert tasks.task(run("pve1", TEST_CLUSTER, pve_plan_fail=True), "upgrade.variables").problems == []
    task = tasks.task(run("pve1", TEST_CLUSTER, pve_plan_fail=True), "upgrade_plan.verdict")
    assert (task.problems, "pve_upgrade_plan_fail" in task.calls[0].returns["warnings"][0]) == ([], True)


def test_other_host_gets_the_newest_versions_of_its_role(saved):
    task = tasks.task(run("pve7", {"pve7": {}}, pve_upgrade_plan_approved=saved), "upgrade.look")
    packages = {"pve-manager": "9.2.11", "jq": "1.10", "libnew": "1", "ceph": "19"}
    assert task.calls[0].arguments["versions"] == [
        {"release": "trixie", "packages": packages, "previous": {"old": "3"}}
    ]
    assert task.notes == ["pve7 is not in the approved plan, and gets the versions of pve1, pve2"]


def test_approval_of_the_nodes_binds_a_host_of_a_role_that_the_plan_lacks(saved):
    with pytest.raises(InputError, match=r"s3: pve_upgrade_plan_approved: .* has no object gateway"):
        calls("upgrade.others", "s3", {"pve1": {"pve_upgrade_plan_approved": saved}, "s3": {}})


@pytest.mark.parametrize(
    ("step", "host", "more"),
    [
        ("upgrade.download", "pve1", {"download_only": True}),
        ("upgrade.confirm", "pve1", {"download_only": True}),
        ("upgrade.packages", "pve1", {}),
        ("upgrade.download_others", "pbs1", {"download_only": True}),
        ("server_upgrade.install", "pbs1", {}),
    ],
)
def test_later_steps_get_what_the_search_has_found(step, host, more):
    versions = (FIRST if host == "pve1" else SERVER)["versions"]
    assert calls(step, host, TEST_CLUSTER, pve_upgrade_unlisted="upgrade") == [
        {"accept": [], "versions": versions, **more}
    ]


def test_gateway_only_upgrades_its_daemon():
    assert calls("upgrade.others", "s3", {"s3": {}}) == [{"only": ["radosgw"]}]
    assert calls("upgrade.gateway", "s3", {"s3": {"__pve_upgrade_others": SECOND}}) == []
    expected = [{"only": ["radosgw"], "versions": FIRST["versions"]}]
    assert calls("upgrade.gateway", "s3", {"s3": {"__pve_upgrade_others": FIRST}}) == expected


def test_server_is_only_asked_again_if_it_was_off():
    off = {"pbs1": {"__pve_upgrade_others": {"unreachable": True}}}
    assert calls("server_upgrade.updates", "pbs1", TEST_CLUSTER) == calls("upgrade.download_others", "pbs1", off) == []
    assert calls("server_upgrade.updates", "pbs1", off) == [{"accept": []}]


def test_interrupted_node_does_not_wait_for_the_downloads_of_others():
    interrupted = {"__pve_interrupted": ["pve2"]}
    assert calls("upgrade.download", "pve1", TEST_CLUSTER, groups=interrupted) == []
    assert calls("upgrade.confirm", "pve1", TEST_CLUSTER, groups=interrupted)[0]["download_only"]


def test_kernels_are_removed_on_request_and_as_approved(saved):
    hosts = {"pve1": {}, "pve2": {}}
    assert calls("upgrade.kernels", "pve1", hosts, pve_upgrade_plan_approved=saved) == []
    assert calls("upgrade.kernels", "pve1", hosts, pve_upgrade_remove_kernels="true") == [{}]
    for name, only in (("pve1", [KERNEL]), ("pve2", [])):
        found = calls("upgrade.kernels", name, hosts, pve_upgrade_remove_kernels=True, pve_upgrade_plan_approved=saved)
        assert found == [{"only": only}]


@pytest.mark.parametrize(
    ("content", "named"),
    [
        (None, "cannot be read"),
        *((text, "is not a plan of upgrade.yml") for text in ("", "{}", "[1]")),
        (lambda text: text.replace('"1.10"', "1.10"), "jq: expected a version in quotes"),
        (lambda text: text.replace('"jq"', '"jq *"'), "expected a package name"),
        (lambda text: text.replace('"release"', '"suite"'), "is not a plan of upgrade.yml"),
    ],
)
def test_unusable_file_is_refused(saved, tmp_path, content, named):
    file = tmp_path / "other.json"
    if content is not None:
        file.write_text(content((tmp_path / "updates.json").read_text()) if callable(content) else content)
    with pytest.raises(InputError, match=f"pve_upgrade_plan_approved: '{file}'.*{named}"):
        calls("upgrade.look", "pve1", {"pve1": {}}, pve_upgrade_plan_approved=str(file))


@pytest.mark.parametrize("content", [[], [SITE_LINE]])
def test_plan_of_site_yml_is_neither_used_nor_overwritten(tmp_path, content):
    file = tmp_path / "plan.json"
    file.write_text(json.dumps(content))
    with pytest.raises(InputError, match=r"is not a plan of upgrade\.yml"):
        calls("upgrade.look", "pve1", {"pve1": {}}, pve_upgrade_plan_approved=str(file))
    assert tasks.task(run("pve1", TEST_CLUSTER, pve_upgrade_plan_file=str(file)), "upgrade_plan.destination").problems


def test_variables_may_be_in_the_inventory_of_the_nodes(saved):
    own = {"pve_upgrade_plan_file": saved, "pve_upgrade_plan_approved": saved}
    hosts = {**TEST_CLUSTER, "pve1": {**TEST_CLUSTER["pve1"], **own}}
    assert calls("upgrade_plan.file", "pve1", hosts)[0]["dest"] == saved
    assert calls("upgrade.others", "pbs1", hosts)[0]["versions"] == SERVER["versions"]


def test_plan_is_not_saved_without_a_server_that_has_failed(saved):
    hosts = {**TEST_CLUSTER, "pbs1": {"__pve_upgrade_others": {"failed": True}}}
    assert calls("upgrade_plan.file", "pve1", hosts, pve_upgrade_plan_file=saved) == []


def test_empty_approval_is_not_taken_for_none():
    with pytest.raises(InputError, match="pve_upgrade_plan_approved"):
        calls("upgrade.look", "pve1", {"pve1": {}}, pve_upgrade_plan_approved="")


def test_plans_of_the_two_playbooks_do_not_approve_each_other(saved):
    assert approval.beyond(run("pve1", {"pve1": {}}, pve_plan_approved=saved).own, [SITE_LINE]) == [SITE_LINE]
    assert calls("upgrade.look", "pve1", {"pve1": {}}, proxmox_plan=[SITE_LINE]) == [{"accept": []}]


def test_different_new_versions_are_named_before_the_first_drain():
    assert calls("upgrade_plan.differences", "pve1", TEST_CLUSTER) == []
    later = {"__pve_upgrade_found": preview({"pve-manager": "9.3.0"}, {"pve-manager": "9.2.10"})}
    (call,) = tasks.task(run("pve1", {**TEST_CLUSTER, "pve3": later}), "upgrade_plan.differences").calls
    assert "pve-manager (9.2.11 on pve1, pve2; 9.3.0 on pve3)" in call.returns["warnings"][0]


@pytest.mark.parametrize(("host", "fails"), [("pve1", True), ("pve2", False)])
def test_plan_fail_reports_pending_updates(host, fails):
    task = tasks.task(run(host, {host: TEST_CLUSTER[host]}, pve_upgrade_plan_fail=True), "upgrade_plan.verdict")
    assert bool(task.problems) is fails


@pytest.mark.slow
def test_workflow_installs_what_its_approver_saw(tmp_path):
    packages = {f"lib{number:03}": "1.10" for number in range(150)}
    found = preview(packages, dict.fromkeys(packages, "1.1"))
    (tmp_path / "found.json").write_text(json.dumps(found))
    facts = {"__pve_upgrade_found": f"{{{{ lookup('file', '{tmp_path}/found.json') | from_json }}}}"}
    plays = yaml.safe_load((ROOT / "playbooks/upgrade.yml").read_text())
    (fixing,) = (play for play in plays if play["name"] == "Fix the versions")
    variables = {**WORKFLOW, "pve_upgrade_plan_file": f"{tmp_path}/updates.json"}
    job = launch(tmp_path, [{**fixing, "become": False, "pre_tasks": [{"set_fact": facts}]}], variables, "--check")
    assert job.code == 0, job.output
    shown = ["upgrade.yml would change pve1, pve2.", *(f"{name} 1.1 → 1.10" for name in packages)]
    places = [job.output.index(text) for text in shown]
    assert places == sorted(places)
    for given in (
        {**handed_over(job.artifacts), "pve_upgrade_plan_approved": "older.json"},
        {"pve_upgrade_plan_approved": variables["pve_upgrade_plan_file"]},
    ):
        assert calls("upgrade.look", "pve2", {"pve2": {}}, **given)[0]["versions"] == found["versions"]


def previewed(forecasts, **extra):
    found = {**preview({KERNEL: "6.8.12-9"}, {KERNEL: None}), "running_kernel": "6.8.12-8-pve"}
    found["reboot_required"] = [f"{KERNEL} 6.8.12-9"]
    hosts = {
        name: {"__pve_upgrade_found": found, "__pve_upgrade_drain_forecast": one} for name, one in forecasts.items()
    }
    current = run("pve1", hosts, check_mode=True, **extra)
    assert len(tasks.task(current, "upgrade.drain_forecast").calls) == 1
    (message,) = updates.messages(current.own)
    return " ".join(" ".join(message["lines"]).split()), tasks.task(current, "upgrade_plan.verdict").problems


def test_preview_has_the_reason_of_a_reboot_and_what_happens_to_guests():
    moves = [
        {"vmid": 110, "name": "web", "action": "migrate", "to": "pve2"},
        {"vmid": 120, "name": "dns", "action": "stop"},
    ]
    text, problems = previewed({"pve1": {"kept": [], "interrupted": [120], "changes": moves}})
    assert "pve1: migrate guest 110 web to pve2 until the node is upgraded ! stop guest 120 dns" in text
    assert f"! reboot: {KERNEL} 6.8.12-9 will be installed, kernel 6.8.12-8-pve is running (interrupts)" in text
    assert problems == []
    text, problems = previewed({"pve1": {"kept": [130], "interrupted": [], "changes": []}})
    assert "Do that yourself, because guests 130 keep running" in text and "!" not in text


def test_preview_names_the_guests_in_the_way_on_all_nodes():
    forecasts = {}
    for number in (1, 2, 3):
        problem = f"guests[10{number}]: container 10{number} is running. Allow its interruption with pve_upgrade_guests"
        forecasts[f"pve{number}"] = {"msg": problem, "problems": [problem]}
    forecasts["pve3"]["problems"].append("guests[200]: VM 200 is locked (backup)")
    text, problems = previewed(forecasts, pve_upgrade_guests={"*": "migrate"})
    assert [f"x container 10{number} is running" in text for number in (1, 2, 3)] == [True] * 3
    assert 'pve_upgrade_guests: {"101": "interrupt", "102": "interrupt", "103": "interrupt", "*": "migrate"}' in text
    assert problems == ["upgrade.yml would fail: 4 problems, marked with x."]


@pytest.mark.slow
def test_refusal_of_one_node_does_not_end_the_search(tmp_path):
    """A mistyped variable makes the step fail on both, before its module runs."""
    plays = yaml.safe_load((ROOT / "playbooks/upgrade.yml").read_text())
    search, fixing = plays[1:3]
    (forecast,) = (task for task in search["tasks"] if task["name"] == "Look for guests that are in the way")
    facts = {"set_fact": {"__pve_upgrade_found": preview({"jq": "2"}, {"jq": "1"})}}
    chosen = [{**search, "become": False, "tasks": [facts, forecast]}, {**fixing, "become": False}]
    job = launch(tmp_path, chosen, {"pve_upgrade_quorum": "perhaps"}, "--check")
    assert job.code == 2
    assert "upgrade.yml would fail: 2 problems, marked with x." in job.output
