# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A plan on its way through a workflow of AWX: what the approver sees, and what the deployment gets."""

import json

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, artifacts, tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line, remark
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from awx_job import ROOT, WORKFLOW, handed_over, launch

STEP = STEPS["resources.cluster"]
OPEN = remark(STEPS["backup.storages"], "pve1", "connect the storage pbs", "unknown")
PROBLEM = remark(STEP, "pve1", "no storage tank", "problem")
RETYPED = ["", "0644", "off", "02:30", "1.10", "~", "2027-03-01", "2027-03-01T04:00:00Z", ".nan", "7\n", "{{ 1 }}"]
UNREADABLE = ["*", "=", "<<", "0000-00-00", "no\n"]
COMPARED = {"__pve_compared": {"planned": [], "declared": []}}


def update(value, subject="group night", effects=(), name=""):
    return line(STEP, "pve1", Change("update", subject, effects, {"comment": "old"}, {"comment": value}, name=name))


def run(variables):
    own = {"inventory_hostname": "pve1", "groups": {}, "ansible_play_hosts_all": ["pve1"]}
    return Run({**own, **COMPARED, **variables}, DataLoader())


def refusal(returned, now):
    return approval.refusal(run(handed_over(returned)).own, now)


@pytest.mark.parametrize("text", RETYPED + UNREADABLE)
def test_workflow_deploys_its_own_plan(text):
    lines = [update(text, name=text), update({text: [text], "a": 1}, "group day"), OPEN]
    assert refusal(artifacts.of(lines, WORKFLOW), lines) == []


@pytest.mark.parametrize("text", RETYPED)
def test_list_of_an_earlier_release_still_matches(text):
    lines = [update(text, name=text), update([{"b": text, "100": 1}], "group day"), OPEN]
    assert refusal({"proxmox_plan": lines}, lines) == []
    assert refusal({"proxmox_plan": lines}, lines[1:]) == []
    assert refusal({"proxmox_plan": lines}, [update("other", name=text)])


@pytest.mark.parametrize(
    ("approved", "now"), [("0644", "420"), ("off", "no"), ("1.10", "1.1"), ("", None), ("*", "* ")]
)
def test_change_after_the_approval_is_refused_although_yaml_reads_the_same(approved, now):
    assert refusal(artifacts.of([update(approved)], WORKFLOW), [update(now)])


def test_text_does_not_widen_a_list_that_was_shortened():
    returned = {**artifacts.of([OPEN, update("new")], WORKFLOW), "proxmox_plan": [OPEN]}
    assert refusal(returned, [OPEN]) == []
    assert refusal(returned, [update("new")])


@pytest.mark.parametrize("value", ["", "plan.json", {}, [1], [{"host": "pve1"}]])
def test_artifact_that_is_no_plan_is_refused(value):
    with pytest.raises(InputError, match="proxmox_plan is not a plan"):
        refusal({**artifacts.of([OPEN], WORKFLOW), "proxmox_plan": value}, [])


@pytest.mark.parametrize(
    ("one", "job", "fails"), [(PROBLEM, WORKFLOW, True), (PROBLEM, {}, False), (OPEN, WORKFLOW, False)]
)
def test_only_a_job_fails_if_the_deployment_would(one, job, fails):
    assert bool(tasks.task(run({"__pve_plan": {"lines": [one]}, **job}), "compare.verdict").problems) is fails


def test_approver_sees_the_whole_plan_with_the_verdict_first(tmp_path):
    lines = [update(RETYPED[number % len(RETYPED)], f"group g{number:03}") for number in range(120)]
    lines += [update("'\"" * 400), update("x", "vm 200", ("interrupts",)), PROBLEM]
    (tmp_path / "plan.json").write_text(json.dumps({"lines": lines}))
    facts = {**COMPARED, "__pve_plan": f"{{{{ lookup('file', '{tmp_path}/plan.json') | from_json }}}}"}
    last = yaml.safe_load((ROOT / "playbooks/plan.yml").read_text())[-1]
    job = launch(tmp_path, [{**last, "pre_tasks": [{"set_fact": facts}]}], WORKFLOW)
    page = job.output.partition("PLAY RECAP")[0]
    first = ["site.yml would fail: 1 problem", "! vm 200", "x no storage tank"]
    places = [page.index(text) for text in (*first, *(one["subject"] for one in lines[:121]))]
    assert places == sorted(places)
    assert "…" not in job.output
    assert job.code == 2
    assert job.artifacts["proxmox_plan"] == [{"format": 2, **line} for line in lines]
    assert refusal(job.artifacts, lines) == []
    assert refusal(job.artifacts, [update("420", "group g001")])


@pytest.mark.parametrize(("commit", "hooks", "refused"), [("b2", 1, True), ("a1", 1, False), ("b2", 0, False)])
def test_hooks_only_run_from_the_commit_of_the_plan(commit, hooks, refused):
    lines = [OPEN, *[remark(STEPS["after_host.tasks"], "pve1", "run a.yml after host", "unknown")] * hooks]
    returned = artifacts.of(lines, {**WORKFLOW, "awx_project_revision": "a1" * 20})
    said = refusal({**returned, "awx_project_revision": commit * 20}, lines)
    assert ["another commit" in text for text in said[:1]] == [True] * refused
