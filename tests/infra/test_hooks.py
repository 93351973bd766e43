"""The user's own tasks run at their places, and an approved plan covers them."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.tests.infra.run import ROOT, ansible, raw

pytestmark = pytest.mark.skipif(os.environ["RACK_RELEASE"] != "trixie", reason="hooks run in the scenario default")

PLACES = [("after", "host"), ("before", "backup_server"), ("before", "access"), ("after", "guest_system")]


@pytest.fixture
def log(tmp_path):
    return tmp_path / "log"


@pytest.fixture
def hooks(tmp_path, log):
    found = []
    for moment, phase in PLACES:
        line = {"path": str(log), "line": f"{moment} {phase} {{{{ inventory_hostname }}}}", "create": True}
        task = {"ansible.builtin.lineinfile": line, "delegate_to": "localhost", "become": False, "throttle": 1}
        file = tmp_path / f"{moment}-{phase}.yml"
        file.write_text(json.dumps([task]))
        found.append({moment: phase, "tasks": str(file)})
    return found


def play(name, hooks, *more, **variables):
    given = json.dumps({"pve_task_hooks": hooks, **variables}, default=str)
    return ansible("ansible-playbook", f"playbooks/{name}.yml", "-e", given, *more)


def ran(log):
    """Places in the order of the run, each with its hosts."""
    found = {}
    for line in log.read_text().splitlines():
        moment, phase, host = line.split()
        found.setdefault((moment, phase), set()).add(host)
    return list(found.items())


def test_an_approved_plan_covers_the_hooks(hooks, log, tmp_path):
    plan = tmp_path / "plan.json"
    play("plan", hooks, pve_plan_file=plan)
    planned = {}
    for line in (one for one in json.loads(plan.read_text()) if one["step"] == "hooks"):
        planned.setdefault(tuple(line["change"].split()[2:4]), set()).add(line["host"])
    assert (list(planned), planned["before", "backup_server"]) == (PLACES, {"pbs1"})

    last = Path(hooks[-1]["tasks"])
    approved = last.read_text()
    last.write_text(approved + "\n# edited\n")
    with pytest.raises(AssertionError, match=r"(?s)the approved plan does not have.*guest_system"):
        play("site", hooks, pve_plan_approved=plan)
    assert not log.exists()

    last.write_text(approved)
    play("site", hooks, pve_plan_approved=plan)
    assert ran(log) == list(planned.items())


@pytest.mark.parametrize("how", [("access",), ("site", "--tags", "access")], ids=["playbook", "tag"])
def test_a_single_phase_runs_only_its_own_hooks(hooks, log, how):
    play(how[0], [*hooks, {"after": "storage", "tasks": hooks[0]["tasks"]}], *how[1:])
    assert ran(log) == [(("before", "access"), {"pve1", "pve2", "pve3"})]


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
