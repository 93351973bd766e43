# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What both callbacks show of values, crashes and repeated messages, and how a job of ansible-runner ends."""

import os
import subprocess

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common import repeats
from awx_job import ROOT, WORKFLOW, launch

# Ansible runs such modules as they are, in check mode too
MODULES = {
    "crash": "echo Traceback; seq 20; echo Connection closed >&2; exit 1",
    "stop": """. "$1"; echo '{"changed": true, "done": ["stop guest 110"], "warnings": ["'$node': no BMC"]}'""",
}
TASKS = [
    {"debug": {"var": "site"}},
    {"debug": {"var": "inventory_hostname"}},
    {"debug": {"var": "item"}, "loop": [0, 0], "run_once": True},
    {"debug": {"var": "password"}, "no_log": True, "run_once": True},
    {"stop": {"node": "{{ inventory_hostname }}"}},
    {"name": "Crash", "crash": {}, "throttle": 1},
]
VARIABLES = {"site": {"racks": [1, 2]}, "password": "canary"}
PLAY = {"name": "Work", "hosts": "all", "gather_facts": False, "vars": VARIABLES, "tasks": TASKS}
VALUES = """\
Work
  site: {"racks": [1, 2]}
  [pve1] inventory_hostname: pve1
  [pve2] inventory_hostname: pve2
  item: 0
  item: 0
"""


@pytest.fixture
def project(tmp_path):
    library = tmp_path / "project/library"
    library.mkdir(parents=True)
    for name, text in MODULES.items():
        (library / name).write_text(f"#!/bin/sh\n{text}\n")
    return library.parent


def in_a_shell(project, play, *arguments):
    (project / "play.yml").write_text(yaml.safe_dump([play]))
    command = ["ansible-playbook", "-i", "pve1,pve2", "-c", "local", project / "play.yml", *arguments]
    environment = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    return done.stdout + done.stderr


def assert_complete(output):
    assert VALUES in output
    assert "canary" not in output
    assert "  pve1, pve2: stop guest 110\n" in output
    assert "pve1, pve2: no BMC" in output
    assert output.count("no BMC") == output.count("    Traceback\n    1\n") == 1
    assert "    20\n    Connection closed\n  failed  pve2: Crash, as on pve1\n" in output


@pytest.mark.slow
def test_shell_shows_values_and_crashes_and_has_no_summary(project):
    output = in_a_shell(project, PLAY)
    assert_complete(output)
    assert "SUMMARY" not in output


@pytest.mark.slow
def test_job_ends_with_the_same_and_nothing_is_cut(project):
    long = {**PLAY, "name": "Backups", "tasks": [{"debug": {"msg": ["word " * 500, *["a backup"] * 200]}}]}
    job = launch(project.parent, [long, PLAY], WORKFLOW, "--check")
    before, _recap, end = job.output.partition("PLAY RECAP")
    assert "…" in before
    assert (end.count("word"), end.count("a backup")) == (500, 200)
    assert_complete(end)
    assert end.endswith("\nFailed: pve1, pve2")


@pytest.mark.slow
def test_verbose_step_names_its_module(project):
    step = {"baremetal.proxmox.step": {"name": "compare.file"}}
    variables = {"pve_plan_file": str(project / "plan.json"), "__pve_plan": {"lines": []}}
    output = in_a_shell(project, {**PLAY, "hosts": "pve1", "vars": variables, "tasks": [step]}, "-v", "--check")
    assert "<pve1> step compare.file: module ansible.builtin.copy" in output


def test_only_equal_sentences_are_merged():
    said = [("n10", "n10 has no BMC"), ("n2.example.org", "n2 has no BMC"), ("n1", "n10 has no BMC"), ("n3", "n3: off")]
    assert repeats.once(said) == ["n2.example.org, n10: this host has no BMC", "n10 has no BMC", "n3: off"]
