"""The user's own tasks in single phases. test_plan.py has them in a whole run, with an approved plan."""

from __future__ import annotations

import json
import os

import logging_hooks
import pytest
from ansible_collections.baremetal.proxmox.tests.infra.run import ROOT, ansible, raw

pytestmark = pytest.mark.skipif(os.environ["RACK_RELEASE"] != "trixie", reason="hooks run in the scenario default")


@pytest.fixture
def log(tmp_path):
    return tmp_path / "log"


@pytest.fixture
def hooks(log):
    return logging_hooks.write(log)


def play(name, hooks, *more, **variables):
    given = json.dumps({"pve_task_hooks": hooks, **variables}, default=str)
    return ansible("ansible-playbook", f"playbooks/{name}.yml", "-e", given, *more)


@pytest.mark.parametrize("how", [("access",), ("site", "--tags", "access")], ids=["playbook", "tag"])
def test_a_single_phase_runs_only_its_own_hooks(hooks, log, how):
    play(how[0], [*hooks, {"after": "storage", "tasks": hooks[0]["tasks"]}], *how[1:])
    assert logging_hooks.list_runs(log) == [(("before", "access"), {"pve1", "pve2", "pve3"})]


def test_approval_is_checked_again_after_another_run(tmp_path):
    """A hook starts the other run between the check of the plan and the first change."""
    ours, theirs = ([{"groupid": "rivals", "comment": comment}] for comment in ("ours", "theirs"))
    arguments = json.dumps({"config": theirs})
    argv = ["ansible", "-i", "inventories/rack", "pve1", "-m", "baremetal.proxmox.group", "-a", arguments]
    task = {"ansible.builtin.command": {"argv": argv, "chdir": str(ROOT)}, "delegate_to": "localhost", "become": False}
    file, plan = tmp_path / "other.yml", tmp_path / "plan.json"
    file.write_text(json.dumps([{**task, "run_once": True}]))
    hooks = [{"before": "access", "tasks": str(file)}]
    variables = {"pve_access_groups": ours, "pve_access_users": [], "pve_access_acls": [], "pve_access_tokens": []}
    raw("pve1", "pvesh create /access/groups --groupid rivals --comment ours")
    try:
        play("plan", hooks, "--tags", "access", pve_plan_file=plan, **variables)
        with pytest.raises(AssertionError, match=r"(?s)so the run stops here.*rivals.*Waiting for the run"):
            play("site", hooks, "--tags", "access", pve_plan_approved=plan, **variables)
        assert "theirs" in raw("pve1", "grep rivals /etc/pve/user.cfg")
    finally:
        raw("pve1", "pvesh delete /access/groups/rivals")
