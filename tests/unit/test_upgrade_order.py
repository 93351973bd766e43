"""The plays of upgrade.yml after its first search, on hosts whose Python only answers from a file."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import yaml
from site_playbook import ROOT, Play, Run

pytestmark = pytest.mark.slow
PLAYS = ("Fix the versions", "Upgrade the nodes", "Upgrade the backup servers")
FAILURE = {"failed": True, "msg": "404 Not Found"}


def answer(*updates: str) -> dict[str, Any]:
    packages = dict.fromkeys(updates, "1.1")
    return {
        "packages": [{"name": name, "from": "1.0", "to": "1.1"} for name in updates],
        "versions": [{"release": "trixie", "packages": packages, "previous": dict.fromkeys(updates, "1.0")}],
        "unfinished": False,
        "reboot_required": [],
    }


def upgrade(play: Play, directory: Path, *, node: Any, server: Any, has_hook: bool, is_approved: bool) -> Run:
    """The first search has found nothing on the node. From then on, the hosts give these answers. None is off."""
    hosts: dict[str, Any] = {}
    for name, result in (("pve1", node), ("pbs1", server)):
        python = directory / name
        python.write_text(f"#!/bin/sh\ncat > /dev/null\necho '{json.dumps(result)}'\n")
        python.chmod(0o755)
        connection = {"ansible_connection": "local" if result else "ssh", "ansible_python_interpreter": str(python)}
        hosts[name[:3]] = {"hosts": {name: connection}}
    (directory / "hosts.yml").write_text(yaml.safe_dump(hosts))
    extra: dict[str, Any] = {"ansible_become": False, "ansible_pipelining": True}
    if has_hook:
        (directory / "hook.yml").write_text("- debug: {msg: released}")
        extra["pve_task_hooks"] = [{"before": "upgrade_node", "tasks": str(directory / "hook.yml")}]
    if is_approved:
        line = {"id": "upgrade.unchanged", "release": "trixie", "old": {}, "new": {}}
        lines = [{**line, "host": "pve1", "role": "node"}, {**line, "host": "pbs1", "role": "backup server"}]
        (directory / "plan.json").write_text(json.dumps(lines))
        extra["pve_upgrade_plan_approved"] = str(directory / "plan.json")
    facts = {"__pve_upgrade_found": answer(), "__pve_upgrade_backups": {"skipped": True}}
    plays = [{"hosts": "pve", "gather_facts": False, "tasks": [{"set_fact": facts}]}]
    plays += [one for one in yaml.safe_load((ROOT / "playbooks/upgrade.yml").read_text()) if one["name"] in PLAYS]
    (directory / "play.yml").write_text(yaml.safe_dump(plays, sort_keys=False))
    return play(directory / "hosts.yml", "-v", "-e", json.dumps(extra), playbook=str(directory / "play.yml"))


def list_steps(run: Run) -> list[str]:
    return [line.split()[2].rstrip(":") for line in run.output.splitlines() if line.startswith("<pve1> step ")]


@pytest.mark.parametrize("is_approved", [False, True])
def test_update_that_a_hook_has_released(play: Play, tmp_path: Path, is_approved: bool) -> None:
    run = upgrade(play, tmp_path, node=answer("labdriver"), server=answer(), has_hook=True, is_approved=is_approved)
    assert run.code == 0, run.output
    assert ("upgrade.packages" in list_steps(run)) is not is_approved, run.output
    warning = "pve1: after its hooks, the node has updates that this run does not install: labdriver 1.1."
    assert run.warned(warning) is is_approved


@pytest.mark.parametrize("is_approved", [False, True])
def test_broken_repository_of_a_backup_server(play: Play, tmp_path: Path, is_approved: bool) -> None:
    run = upgrade(play, tmp_path, node=answer(), server=FAILURE, has_hook=False, is_approved=is_approved)
    assert run.code == 2, run.output
    assert list_steps(run) == ([] if is_approved else ["upgrade.restore"]), run.output
    assert ("PLAY [Upgrade the backup servers]" in run.output) is not is_approved


def test_backup_server_that_is_off_does_not_hold_up_the_nodes(play: Play, tmp_path: Path) -> None:
    run = upgrade(play, tmp_path, node=answer(), server=None, has_hook=False, is_approved=False)
    assert (run.code, list_steps(run)) == (4, ["upgrade.restore"]), run.output
    assert "UNREACHABLE" in run.output.partition("PLAY [Upgrade the backup servers]")[2]
