"""A host or service that does not answer is reported, and does not end the run for the other hosts."""

import json
import re
import socket

import pytest
import yaml

NODES = {f"pve{number}": {"ansible_host": f"192.0.2.1{number}"} for number in (1, 2, 3)}
STORAGE = {"storage": "pbs", "host": "pbs1", "datastore": "store1"}
SERVER = {"ansible_host": "192.0.2.31", "pbs_server_datastores": [{"name": "store1", "path": "/srv/store1"}]}


@pytest.fixture
def inventory(tmp_path):
    groups = {
        "pve": {"hosts": NODES, "vars": {"pve_cluster_name": "lab", "pve_backup_storages": [STORAGE]}},
        "pbs": {"hosts": {"pbs1": SERVER}},
    }
    path = tmp_path / "hosts.yml"
    path.write_text(yaml.safe_dump(groups))
    return path


def test_verification_names_the_backup_server(play, inventory):
    run = play(inventory, playbook="verify.yml")
    assert run.code != 0
    assert "pbs1: cannot read the backup server" in run.output


def test_restore_goes_on_to_its_checks(play, inventory):
    run = play(inventory, "-e", '{"pve_restore_guests": []}', playbook="restore.yml")
    assert run.code != 0
    assert "pve_restore_guests: names no guest" in run.output


def reached_the_comparison(run):
    """The hosts for which that task has a result."""
    output = run.output.partition("TASK [Compare the host with the inventory]")[2].partition("\nTASK [")[0]
    return set(re.findall(r"(?m)^\w+: \[(\w+)\]", output))


def test_plan_keeps_all_hosts_if_netbox_does_not_answer(play, inventory):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        given = {
            "pve_guest_netbox": {"url": f"http://127.0.0.1:{closed.getsockname()[1]}", "token": "secret"},
            "pve_networks": {"lan": {"cidr": "192.0.2.0/24"}},
            "pve_guests": [
                {"name": "web", "kind": "vm", "vmid": 100, "network": "lan", "address": "netbox", "storage": "local"}
            ],
        }
        run = play(inventory, "-v", "-e", json.dumps(given), playbook="plan.yml")
    assert reached_the_comparison(run) == {"pve1", "pve2", "pve3", "pbs1"}, run.output
    assert "Connection refused" in run.output


def test_plan_keeps_all_hosts_if_a_node_outside_the_limit_hangs(play, inventory, tmp_path):
    ssh = tmp_path / "ssh"
    ssh.write_text('#!/bin/sh\ncase "$*" in *192.0.2.13*) exec sleep 30;; esac\nexit 255\n')
    ssh.chmod(0o755)
    words = ["--limit", "pve1,pve2", "-e", "pve_read_timeout=5"]
    run = play(inventory, *words, playbook="plan.yml", ANSIBLE_SSH_EXECUTABLE=str(ssh))
    assert "Some nodes outside --limit cannot be read" in run.output
    assert reached_the_comparison(run) == {"pve1", "pve2"}, run.output
