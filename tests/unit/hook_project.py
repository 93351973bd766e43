"""Runs hooks with plan: true through the real plays. The hosts are directories, and their comparison is given."""

import json
import os
import sys
from dataclasses import dataclass
from pathlib import Path

import forked_playbook
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import private_paths
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.hooks.phases import hooks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import remark
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_ill_cluster import node

ROOT = Path(__file__).parents[2]
HOOK = {"after": "host", "tasks": "hooks/site.yml", "plan": True}
VAULT = VaultLib([("default", VaultSecret(b"password"))])
SECRETS = {name: f"{name}-7f3a91bc" for name in ("inline", "filed", "copied", "included", "of-role", "quiet", "former")}

# Stands in for the modules that would read or write the real machine
PYTHON = """#!/bin/sh
! grep -qs history_record "$1" || {{ echo history >> {path}/history; exec echo {{}}; }}
case "$1" in *AnsiballZ_setup.py) exec cat {path}/setup.json;; esac
! grep -qs private_paths "$1" || exec cat {path}/node_info.json
exec {python} "$@"
"""


def encrypted(text):
    return VAULT.encrypt(text).decode()


@dataclass
class Result:
    code: int
    output: str
    lines: list
    # whether the phase after the hook would compare its hosts again
    compares_again: bool = False

    def of(self, task, host="pve1"):
        (found,) = [one for one in self.lines if f'"{task}"' in one["change"] and one["host"] == host]
        return found


class Project:
    def __init__(self, path, tasks, hosts=("pve1",)):
        self.path, self.hosts, self.hooks = path, hosts, [HOOK]
        self.facts = {"ansible_os_family": "Debian", "ansible_vmbr0.10": {"device": "vmbr0.10"}}
        self.seen = {name: node(1) for name in hosts}
        self.write("hooks/site.yml", tasks)
        self.write("password", "password")
        for name in hosts:
            (path / name).mkdir()

    def write(self, name, content):
        (self.path / name).parent.mkdir(parents=True, exist_ok=True)
        (self.path / name).write_text(content)

    def list_private_paths(self):
        """As if the project were a directory that all users may enter."""
        found = private_paths.read(Machine(self.path))
        return {"paths": [f"/srv{path}" for path in found.paths], "links": {str(self.path): "/srv"}}

    def plays(self, deploy):
        compare = yaml.safe_load((ROOT / "playbooks/compare.yml").read_text())
        computing = [task for task in compare[-1]["tasks"] if task.get("register") == "__pve_plan"]
        preview, compute = compare[-2], {**compare[-1], "tasks": computing}
        given = {"__pve_seen": "{{ seen }}", "__pve_compared": "{{ compared }}"}
        for task in preview["tasks"]:
            if name := task.get("ansible.builtin.import_tasks"):
                task["ansible.builtin.import_tasks"] = str(ROOT / "playbooks" / name)
        first = {"hosts": "pve", "gather_facts": False, "tasks": [{"set_fact": given}]}
        host_play = yaml.safe_load((ROOT / "playbooks/host.yml").read_text())[0]
        after = [task for task in host_play["tasks"] if task["name"] == "Run the hooks after the phase"]
        content = "{{ {'lines': __pve_plan.lines, 'again': lookup('baremetal.proxmox.due', 'cluster')} | to_json }}"
        save = {"copy": {"content": content, "dest": str(self.path / "result.json")}, "changed_when": False}
        last = {**host_play, "vars": {"__pve_site": True}, "tasks": [*after * deploy, {**save, "run_once": True}]}
        return [first, preview, compute, last]

    def run(self, *words, deploy=False, callback="default", observed=True):
        texts = [hooks.describe(hook, "after", self.path / hook["tasks"]) for hook in self.hooks]
        hosts = {}
        for name in self.hosts:
            declared = [remark(STEPS["after_host.tasks"], name, text, "unknown") for text in texts]
            compared = {"planned": [], "declared": declared}
            hosts[name] = {"seen": self.seen[name], "compared": compared, "home": str(self.path / name)}
        self.write("setup.json", json.dumps({"ansible_facts": self.facts}))
        self.write("node_info.json", json.dumps({"node": {"private_paths": self.list_private_paths()}}))
        self.write("python", PYTHON.format(path=self.path, python=sys.executable))
        (self.path / "python").chmod(0o755)
        common = {"ansible_connection": "local", "ansible_become": False, "ansible_pipelining": False}
        common |= {"ansible_python_interpreter": str(self.path / "python"), "pve_cluster_name": "rack"}
        common |= {"pve_task_hooks": self.hooks}
        self.write("hosts.yml", json.dumps({"pve": {"hosts": hosts, "vars": common}}))
        self.write("play.yml", json.dumps(self.plays(deploy)))
        self.write("result.json", '{"lines": []}')
        environment = {
            **os.environ,
            "ANSIBLE_STDOUT_CALLBACK": callback,
            "ANSIBLE_CALLBACKS_ENABLED": "baremetal.proxmox.hooks" if observed else "baremetal.proxmox.summary",
            "ANSIBLE_REMOTE_TEMP": str(self.path / "remote"),
        }
        arguments = ["-i", "hosts.yml", "--vault-password-file", "password", "play.yml", *words]
        done = forked_playbook.run(arguments, cwd=self.path, environment=environment, timeout=300)
        assert "Failure using method" not in done.stderr, done.stderr
        saved = json.loads((self.path / "result.json").read_text())
        return Result(done.returncode, done.stdout + done.stderr, saved["lines"], bool(saved.get("again")))

    def passed(self, *words, **options):
        result = self.run(*words, **options)
        assert result.code == 0, result.output
        return result
