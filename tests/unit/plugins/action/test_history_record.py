"""What the controller sends to the history. A script stands in the place of each host's Python, and keeps its input."""

import json
import os
import re
import shlex
import signal
import subprocess

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common.checkout import read_head
from site_playbook import ROOT

PLAYBOOK = """
- hosts: STEP_HOSTS
  gather_facts: false
  vars:
    pve_host_unattended_upgrades: absent
    __pve_read:
      node: {proxmox: {installed: true}, cluster: {member: false}, packages: {unattended-upgrades: '2.9'}}
  tasks:
    - baremetal.proxmox.step: {name: STEP_NAME}
- hosts: pve1
  gather_facts: false
  tasks:
    - baremetal.proxmox.history_record:
"""
EVENT = json.dumps({"call": 1, "number": 0, "time": 0, "state": "done", "subject": "datastore main"})
UNSAVED = {"changed": True, "history_receipt": {"unsafe": [EVENT]}}


def site(directory, step, answers, script=""):
    lines = []
    for host, answer in answers.items():
        python = directory / host
        python.write_text(f"#!/bin/sh\ncat >> {python}.log\n{script}\necho {shlex.quote(json.dumps(answer))}\n")
        python.chmod(0o755)
        lines += [f"[{host[:3]}]", f"{host} ansible_connection=local ansible_python_interpreter={python}"]
    (directory / "hosts").write_text("\n".join([*lines, "[all:vars]", "pve_guest_state=overridden"]))
    (directory / "play.yml").write_text(PLAYBOOK.replace("STEP_NAME", step).replace("STEP_HOSTS", ",".join(answers)))
    return os.path.relpath(directory / "play.yml", ROOT / "playbooks")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("step", "answers", "states"),
    [
        ("resources.cluster", {"pve1": {"changed": False}}, []),
        ("host.unattended_upgrades", {"pve1": {"changed": True, "safe": True}}, ["begun", "done", "run succeeded"]),
        ("resources.cluster", {"pve1": {**UNSAVED, "failed": True}}, ["done", "run failed"]),
        ("resources.cluster", {"pve1": {"changed": False}, "pbs1": UNSAVED}, ["done", "run succeeded"]),
        (
            "resources.cluster",
            {"pve1": {"changed": False}, "pbs1": {**UNSAVED, "failed": True}},
            ["done", "run failed"],
        ),
    ],
    ids=["no change", "module of Ansible", "failure", "backup server", "failure elsewhere"],
)
def test_events_that_reach_the_node(play, tmp_path, step, answers, states):
    run = play(tmp_path / "hosts", "-v", playbook=site(tmp_path, step, answers), ANSIBLE_PIPELINING="1")
    sent = (tmp_path / "pve1.log").read_text().replace("\\", "")
    assert sorted(re.findall(r'"state":"([\w ]+)"', sent)) == states, run.output
    assert "history_receipt" not in run.output


@pytest.mark.slow
def test_import_in_the_middle_records_no_end(play, tmp_path):
    playbook = site(tmp_path, "host.unattended_upgrades", {"pve1": {"changed": True, "safe": True}})
    (tmp_path / "play.yml").rename(tmp_path / "inner.yml")
    (tmp_path / "part.yml").write_text("- import_playbook: inner.yml")
    (tmp_path / "play.yml").write_text("- {import_playbook: part.yml, vars: {pve_history_end: false}}")
    run = play(tmp_path / "hosts", playbook=playbook, ANSIBLE_PIPELINING="1")
    sent = (tmp_path / "pve1.log").read_text().replace("\\", "")
    assert (run.code, re.findall(r'"state":"([\w ]+)"', sent)) == (0, ["begun", "done"]), run.output


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answers", "options", "ends"),
    [
        ({"pve1": UNSAVED}, [], ["run succeeded"]),
        ({"pve1": {**UNSAVED, "failed": True}}, [], ["run failed"]),
        ({"pve1": {"changed": False}}, [], []),
        ({"pve1": UNSAVED}, ["--check"], []),
        ({"pve2": {"failed": True}, "pve1": UNSAVED}, [], ["run failed"]),
    ],
    ids=["change", "failure", "no change", "check mode", "failure elsewhere"],
)
def test_ad_hoc_command_records_its_end(tmp_path, answers, options, ends):
    site(tmp_path, "", answers)
    command = ["ansible", "-i", tmp_path / "hosts", "--forks=1", "all", "-m", "baremetal.proxmox.group", *options]
    environment = os.environ | {"ANSIBLE_PIPELINING": "1"}
    run = subprocess.run(command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    sent = (tmp_path / "pve1.log").read_text().replace("\\", "")
    assert re.findall(r'"state":"(run \w+)"', sent) == ends, run.stdout + run.stderr


@pytest.mark.slow
def test_ctrl_c_says_what_to_do(tmp_path):
    fifo = tmp_path / "fifo"
    os.mkfifo(fifo)
    site(tmp_path, "resources.cluster", {"pve1": {}}, f"cat {fifo}")
    command = ["env", "--default-signal=INT", "ansible-playbook", "-i", tmp_path / "hosts", tmp_path / "play.yml"]
    options = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(command, cwd=ROOT, text=True, start_new_session=True, **options) as process:
        with fifo.open("w"):
            os.killpg(process.pid, signal.SIGINT)
        output = process.communicate(timeout=60)[0]
    assert "a step may still be running" in output
    assert "baremetal.proxmox.history" in output


def test_commit_and_tree(tmp_path, monkeypatch):
    monkeypatch.setenv("GIT_CEILING_DIRECTORIES", str(tmp_path.parent))
    inventory = tmp_path / "inventory"
    inventory.mkdir()
    assert read_head(inventory) == {}
    git = ["git", "-C", tmp_path, "-c", "user.name=test", "-c", "user.email=test@example.org"]
    subprocess.run([*git, "init", "-q"], check=True)
    subprocess.run([*git, "commit", "-qm", "empty", "--allow-empty"], check=True)
    (tmp_path / "report.html").touch()
    commit = subprocess.check_output([*git, "rev-parse", "HEAD"], text=True).strip()
    assert read_head(inventory) == {"commit": commit, "tree": "clean"}
    (inventory / "more.yml").touch()
    assert read_head(inventory)["tree"] == "dirty"
