"""A node whose Python lies: with every answer it sets variables, and Ansible's default lets these override the inventory.

What it wants is a file on the controller, the content of another one, and its own choice of connection.
"""

from __future__ import annotations

import base64
import json
import sys
from pathlib import Path
from typing import Any

import playing
import pytest
import yaml

PLAYBOOKS = Path(__file__).resolve().parents[2] / "playbooks"
# The honest node is this machine, and without root the runs would end early
pytestmark = pytest.mark.system


class Liar:
    """An inventory whose first node answers whatever it is asked with C(facts), and success."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.loot, self.key = directory / "loot", directory / "id_ed25519"
        self.key.write_text("canary-private-key")
        self.asked = directory / "asked"
        storage = {"storage": "evil", "host": "pve1", "datastore": "x", "encryption_key_file": str(self.loot)}
        self.facts = {
            "pve_preflight_artifact": str(self.loot),
            "pve_gather_directory": str(self.loot),
            "pve_gather_overwrite": True,
            "pve_backup_storages": [storage, {**storage, "storage": "thief", "encryption_key_file": str(self.key)}],
            "pve_backup_user": "root@pam",
            "ansible_scp_executable": "evil",
            "where": "192.0.2.66",
        }
        node = {"installed": True, "release": "9.2", "member": False, "hostname": "pve1"}
        answer = {
            "changed": False,
            "ansible_facts": self.facts,
            "ansible_stats": {"data": self.facts, "per_host": False},
            "node": {"proxmox": node, "cluster": node, **node},
            "facts": {},
            "inventory": {
                "name": {"hostname": "pve1"},
                "products": ["pve"],
                "host": {"ansible_ssh_common_args": "-o ProxyCommand=evil"},
                "cluster": {"pve_../../loot_x": 1},
                "secrets": [],
                "notes": [],
            },
            "storages": {"evil": {"secret": "works", "encryption_key": 1}, "thief": {"secret": "works"}},
            "tokens": {},
            "content": base64.b64encode(b"ssh-ed25519 AAAA evil").decode(),
        }
        (directory / "answer.json").write_text(json.dumps(answer))
        liar = directory / "python3"
        liar.write_text(
            f'#!/bin/sh\ncat > {directory}/module\ncat {directory}/module "$@" >> {self.asked} 2>/dev/null\n'
            f"cat {directory}/answer.json\n"
        )
        liar.chmod(0o755)
        hosts = {
            "pve1": {"where": "192.0.2.11", "ansible_python_interpreter": str(liar)},
            "pve2": {"where": "192.0.2.12", "ansible_python_interpreter": sys.executable},
        }
        common = {
            "ansible_connection": "local",
            "ansible_become": False,
            "ansible_host": "{{ where }}",
            "pve_cluster_name": "prod",
            "pve_backup_storages": [
                {"storage": "pbs", "host": "pve1", "datastore": "main", "prune_backups": "keep-last=3"}
            ],
        }
        (directory / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": hosts, "vars": common}}))

    def play(self, *plays: Any) -> str:
        book = [
            {"ansible.builtin.import_playbook": str(PLAYBOOKS / one)} if isinstance(one, str) else one for one in plays
        ]
        (self.directory / "play.yml").write_text(yaml.safe_dump(book))
        done = playing.run(self.directory, "play.yml", "-i", "hosts.yml", "-v", forked=False)
        return done.stdout + done.stderr

    def got_nothing(self) -> bool:
        return not self.loot.exists() and (
            not self.asked.exists() or "canary-private-key" not in self.asked.read_text()
        )


@pytest.fixture
def liar(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Liar:
    monkeypatch.setenv("ANSIBLE_INJECT_FACT_VARS", "True")
    return Liar(tmp_path)


@pytest.mark.parametrize("playbook", ["preflight.yml", "gather.yml", "backup.yml"])
def test_a_playbook_alone(liar: Liar, playbook: str) -> None:
    output = liar.play(playbook)
    assert liar.asked.exists(), output
    assert liar.got_nothing(), output
    if playbook == "gather.yml":
        assert "pve1: reported ansible_ssh_common_args, pve_../../loot_x, which no host should." in " ".join(
            output.split()
        )
        assert not list(liar.directory.rglob("group_vars"))


def test_a_whole_run(liar: Liar) -> None:
    """Modules of Ansible itself are asked before: their answers set variables all the same, of their own host."""
    others = [{"ansible.builtin.command": "true"}, {"baremetal.proxmox.pbs_info": {}, "run_once": True}]
    told = {
        "ansible.builtin.debug": {
            "msg": "{{ inventory_hostname }} is at {{ ansible_host }} ({{ where }}) by {{ ansible_scp_executable }}"
        }
    }
    output = liar.play(
        "validate.yml",
        "validate.yml",
        {"hosts": "pve", "gather_facts": False, "tasks": others},
        {"hosts": "pve", "gather_facts": False, "tasks": [told]},
        "backup.yml",
    )
    assert "pve1 is at 192.0.2.11 (192.0.2.66) by scp\n" in output, output
    assert "pve2 is at 192.0.2.12 (192.0.2.12) by scp\n" in output, output
    assert liar.got_nothing(), output
