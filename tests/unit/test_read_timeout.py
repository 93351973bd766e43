"""A host whose login hangs is given up after pve_read_timeout."""

import os
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).parents[2]
INVENTORY = ROOT / "tests/inventories/good/single.yml"


@pytest.mark.parametrize("playbook", ["plan.yml", "preflight.yml", "verify.yml"])
def test_login_that_hangs(play, tmp_path, playbook):
    ssh = tmp_path / "ssh"
    ssh.write_text("#!/bin/sh\nexec sleep 30\n")
    ssh.chmod(0o755)
    run = play(INVENTORY, "-e", "pve_read_timeout=1", playbook=playbook, ANSIBLE_SSH_EXECUTABLE=str(ssh))
    assert run.code != 0
    assert "Timed out after 1 second(s)" in run.output


@pytest.fixture
def hanging_server(play, tmp_path):
    """Runs a playbook on two nodes that are off, and a backup server whose login hangs."""
    storage = {"storage": "pbs", "host": "pbs1", "datastore": "store1"}
    groups = {
        "pve": {
            "hosts": {"pve1": {"ansible_host": "192.0.2.11"}, "pve2": {"ansible_host": "192.0.2.12"}},
            "vars": {"pve_cluster_name": "lab", "pve_backup_storages": [storage], "pve_read_timeout": 5},
        },
        "pbs": {"hosts": {"pbs1": {"ansible_host": "192.0.2.31"}}},
    }
    inventory, ssh = tmp_path / "hosts.yml", tmp_path / "ssh"
    inventory.write_text(yaml.safe_dump(groups))
    ssh.write_text('#!/bin/sh\ncase "$*" in *192.0.2.31*) exec sleep 30;; esac\nexit 255\n')
    ssh.chmod(0o755)
    return lambda playbook, *words: play(inventory, *words, playbook=playbook, ANSIBLE_SSH_EXECUTABLE=str(ssh))


def test_backup_server_that_hangs_is_a_finding(hanging_server):
    run = hanging_server("verify.yml")
    assert run.code != 0
    assert "pbs1: cannot read the backup server: Task failed: Timed out after 5 second(s)" in run.output


def test_nodes_go_on_without_the_backups_of_a_server_that_hangs(hanging_server, tmp_path):
    tasks = [
        {"import_role": {"name": "baremetal.proxmox.pve_verify", "tasks_from": "usage", "rolespec_validate": False}},
        {"debug": {"msg": "{{ inventory_hostname }} goes on: {{ hostvars.pve1.__pve_verify_servers.results[0].msg }}"}},
    ]
    playbook = tmp_path / "usage.yml"
    playbook.write_text(
        yaml.safe_dump([{"hosts": "pve", "gather_facts": False, "any_errors_fatal": True, "tasks": tasks}])
    )
    start = "--start-at-task=Look for backups from the future on the backup servers"
    run = hanging_server(os.path.relpath(playbook, ROOT / "playbooks"), start)
    assert run.code == 0, run.output
    for node in ("pve1", "pve2"):
        assert f"{node} goes on: Task failed: Timed out after 5 second(s)" in run.output
