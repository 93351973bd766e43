"""The tasks of the QDevice take the node's key back, also if the setup fails. A script answers in place of each module."""

import base64
import json
import re

import yaml

ANSWER = {"changed": True, "content": base64.b64encode(b"ssh-rsa AAAA root@pve1").decode(), "encoding": "base64"}
# The first call of that module is the survey, and the second is the setup
PYTHON = """#!/bin/sh
touch "$0.calls"
found=$(grep -c cluster_qdevice) && echo >> "$0.calls"
if [ "$found" != 0 ] && [ "$(wc -l < "$0.calls")" = 2 ]; then
  echo '{"failed": true, "msg": "pvecm has failed"}'; else echo 'ANSWER'; fi
"""


def test_failed_setup_leaves_no_key(play, tmp_path):
    hosts = {}
    for name in ("pve1", "pve2", "pbs1"):
        (tmp_path / name).write_text(PYTHON.replace("ANSWER", json.dumps(ANSWER)))
        (tmp_path / name).chmod(0o755)
        hosts[name] = {"ansible_connection": "local", "ansible_python_interpreter": str(tmp_path / name)}
    variables = {"pve_cluster_qdevice": "pbs1", "pve_cluster_qdevice_address": "192.0.2.20", "ansible_pipelining": True}
    inventory = {"all": {"hosts": hosts, "vars": variables}, "pve": {"hosts": {"pve1": None, "pve2": None}}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory))
    task = {"include_role": {"name": "baremetal.proxmox.pve_cluster", "tasks_from": "qdevice"}}
    plays = [{"hosts": "pve", "gather_facts": False, "any_errors_fatal": True, "tasks": [task]}]
    (tmp_path / "play.yml").write_text(yaml.safe_dump(plays))
    run = play(tmp_path / "hosts.yml", "-v", playbook=str(tmp_path / "play.yml"))
    assert (run.code, "pvecm has failed" in run.output) == (2, True), run.output
    steps = re.findall(r"<pve1> step qdevice\.(login|vote|logout)", run.output)
    assert steps == ["login", "vote", "logout"], run.output
