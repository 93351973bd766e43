"""The operation and the step of CONTRIBUTING.md, added to a copy of the collection: everything else follows from them."""

import json
import re

import pytest
import yaml
from collection_copy import ROOT, copied, run

PLUGINS = "ansible_collections.baremetal.proxmox.plugins"
# The call of the step, as the comparison makes it
PLAN = f"""
import sys
from ansible.module_utils.testing import patch_module_args
from ansible.parsing.dataloader import DataLoader
from {PLUGINS}.modules import planned_changes
from {PLUGINS}.plugin_utils.phases.context import Run
from {PLUGINS}.plugin_utils.phases.registry import STEPS
from {PLUGINS}.plugin_utils.plan import comparison

step = STEPS["host.greeting"]
(call,) = step.work(Run({{"inventory_hostname": "pve1"}}, DataLoader()).own)
call.arguments["path"] = sys.argv[1]
with patch_module_args({{"steps": [comparison.entry_for(step, call)], "host": "pve1"}}):
    planned_changes.main()
"""
# The environment that the action gives a module
LOCK = f"""
import json, sys
from types import SimpleNamespace
from ansible.plugins.action import ActionBase
from {PLUGINS}.plugin_utils.common.runs import PartOfRun

class Node(ActionBase):
    def run(self): ...
    def _execute_module(self):
        return {{"environment": self._task.environment}}

class Action(PartOfRun, Node):
    def __init__(self):
        self._task = SimpleNamespace(action=f"baremetal.proxmox.{{sys.argv[1]}}", environment=[])

print(json.dumps(Action()._execute_module()["environment"]))
"""


@pytest.fixture(scope="module")
def copy(tmp_path_factory):
    root = copied(tmp_path_factory)
    text = (ROOT / "CONTRIBUTING.md").read_text().partition("## Add an operation")[2].partition("## Rules")[0]
    examples = re.findall(r"(?s)`((?:plugins|roles)/\S+)`:\n\n```\w+\n(.*?)```", text)
    assert len(examples) == 3
    for path, code in examples:
        with (root / path).open("a") as file:
            file.write(f"\n{code}")
    run(root, "tools/generate.py")
    return root


def test_module(copy, tmp_path):
    arguments = json.dumps({"text": "Hello", "path": str(tmp_path / "motd")})
    command = [
        "-m",
        "ansible",
        "adhoc",
        "localhost",
        "--check",
        "-m",
        "baremetal.proxmox.node_greeting",
        "-a",
        arguments,
    ]
    assert "write the greeting" in run(copy, *command)
    assert not (tmp_path / "motd").exists()


def test_documentation(copy):
    shown = json.loads(run(copy, "-m", "ansible", "doc", "--json", "baremetal.proxmox.node_greeting"))
    documentation = shown["baremetal.proxmox.node_greeting"]["doc"]
    assert documentation["options"]["path"] == {"description": "Its file.", "type": "path", "default": "/etc/motd"}
    assert "lock of the cluster" in documentation["notes"][-1]
    assert "`node_greeting`" in (copy / "README.md").read_text()
    assert "| `host.greeting` | `node_greeting` | `phases/host.py` |" in (copy / "roles/pve_host/README.md").read_text()


@pytest.mark.parametrize(("present", "lines"), [("", ["write the greeting"]), ("Welcome to pve1", [])])
def test_plan(copy, tmp_path, present, lines):
    (file := tmp_path / "motd").write_text(present)
    planned = json.loads(run(copy, "-c", PLAN, str(file)))["planned"]
    assert [(one["id"], one["change"]) for one in planned] == [("host.greeting", line) for line in lines]


def test_lock(copy):
    assert "node_greeting" in yaml.safe_load((copy / "meta/runtime.yml").read_text())["plugin_routing"]["modules"]
    assert [len(json.loads(run(copy, "-c", LOCK, name))) for name in ("node_greeting", "node_settings")] == [1, 0]
