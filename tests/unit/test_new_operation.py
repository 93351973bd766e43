"""The operation and the step of the recipes, added to a copy of the collection: everything else follows from them."""

import json
import re

import pytest
import yaml
from collection_copy import RECIPES, ROOT, attempt, copied, run

PLUGINS = "ansible_collections.baremetal.proxmox.plugins"
# The call of the step, as the comparison makes it
PLAN = f"""
import sys
from ansible.module_utils.testing import patch_module_args
from ansible.parsing.dataloader import DataLoader
from {PLUGINS}.modules import planned_changes
from {PLUGINS}.plugin_utils.steps.context import Run
from {PLUGINS}.plugin_utils.catalog.registry import STEPS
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
    text = RECIPES.partition("## Add an operation")[2]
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
    assert (
        "| `host.greeting` | `node_greeting` | `host/phases/host.py` |"
        in (copy / "roles/pve_host/README.md").read_text()
    )


@pytest.mark.parametrize(("present", "lines"), [("", ["write the greeting"]), ("Welcome to pve1", [])])
def test_plan(copy, tmp_path, present, lines):
    (file := tmp_path / "motd").write_text(present)
    planned = json.loads(run(copy, "-c", PLAN, str(file)))["planned"]
    assert [(one["id"], one["change"]) for one in planned] == [("host.greeting", line) for line in lines]


def test_lock(copy):
    assert "node_greeting" in yaml.safe_load((copy / "meta/runtime.yml").read_text())["plugin_routing"]["modules"]
    assert [len(json.loads(run(copy, "-c", LOCK, name))) for name in ("node_greeting", "node_settings")] == [1, 0]


@pytest.fixture
def append(copy):
    """Return a function that adds text to a file of the copy until the test ends."""
    originals = {}

    def add(path, text):
        file = copy / path
        originals.setdefault(file, file.read_text())
        file.write_text(f"{file.read_text()}\n{text}")

    yield add
    for file, text in originals.items():
        file.write_text(text)


def add_step(append, phase, name, file=None):
    append(
        next(ROOT.glob(f"plugins/plugin_utils/*/phases/{phase}.py")).relative_to(ROOT),
        f'@PHASE.step("node_greeting")\ndef {name}(host):\n    yield Call()\n',
    )
    if file:
        indent = "    " if file.startswith("playbooks/") else ""
        append(file, f"{indent}- name: New\n{indent}  baremetal.proxmox.step: {{name: {phase}.{name}}}\n")


@pytest.mark.parametrize("options", [[], ["--check"]])
def test_generator_names_each_step_that_would_not_run(copy, append, options):
    add_step(append, "storage", "zfs_dataset", "roles/pve_storage/tasks/main.yml")
    add_step(append, "firewall", "extra", "roles/pve_firewall/tasks/main.yml")
    add_step(append, "drill", "extra", "roles/pve_drill/tasks/main.yml")
    add_step(append, "ha", "forgotten")
    add_step(append, "sdn", "only_in_site", "playbooks/resources.yml")
    append("roles/pve_ha/tasks/main.yml", "- name: New\n  baremetal.proxmox.step: {name: ha.mistyped}\n")
    # these two are right
    add_step(append, "storage", "included", "roles/pve_storage/tasks/disks.yml")
    add_step(append, "restore", "extra", "roles/pve_restore/tasks/main.yml")

    done = attempt(copy, "tools/generate.py", *options)

    assert (done.returncode, done.stdout) == (1, "")
    assert sorted(line.partition(". ")[0] for line in done.stderr.splitlines()) == [
        "playbooks/drill.yml: the step drill.extra has no task, so drill.yml would not run it",
        "playbooks/resources.yml: the playbook of no single phase runs the step sdn.only_in_site",
        "playbooks/resources.yml: the step firewall.extra has no task, so site.yml would not run it",
        "playbooks/resources.yml: the step storage.zfs_dataset has no task, so site.yml would not run it",
        "roles/pve_ha/tasks/main.yml: the step ha.forgotten has no task",
        "roles/pve_ha/tasks/main.yml: there is no step ha.mistyped",
    ]


def test_generator_refuses_two_orders_of_the_same_steps(copy, append):
    append("roles/pve_mapping/tasks/main.yml", "- name: New\n  baremetal.proxmox.step: {name: sdn.prepare}\n")
    done = attempt(copy, "tools/generate.py", "--check")
    assert "roles/pve_mapping/tasks/main.yml: resources.cluster runs before sdn.prepare, but after it" in done.stderr


def test_registry_keeps_a_step_that_the_order_lacks(copy, append):
    add_step(append, "storage", "zfs_dataset")
    add_step(append, "restore", "extra")
    names = run(copy, "-c", f"from {PLUGINS}.plugin_utils.catalog.registry import STEPS; print(*STEPS)").split()
    assert "storage.zfs_dataset" in names
    assert "restore.extra" not in names
