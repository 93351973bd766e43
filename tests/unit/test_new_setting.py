"""The host setting of the recipes, added to a copy of the collection, and the mistakes that such a change may have."""

import json
import re

import pytest
import yaml
from collection_copy import RECIPES, ROOT, attempt, copied, run

PLUGINS = "ansible_collections.baremetal.proxmox.plugins"
OPTIONS, SETTINGS = "plugins/module_utils/host/options.py", "plugins/module_utils/host/settings.py"
PHASE = "plugins/plugin_utils/host/phases/host.py"
# From the variable to the file and back
ROUND_TRIP = f"""
import json, sys
from pathlib import Path
from ansible.module_utils.testing import patch_module_args
from ansible.parsing.dataloader import DataLoader
from {PLUGINS}.module_utils.gather import host as gather
from {PLUGINS}.module_utils.gather.resources import Found
from {PLUGINS}.module_utils.machine.machine import Machine
from {PLUGINS}.module_utils.host.modules import node_settings as operation
from {PLUGINS}.modules import planned_changes
from {PLUGINS}.plugin_utils.steps.context import Run
from {PLUGINS}.plugin_utils.catalog.registry import STEPS
from {PLUGINS}.plugin_utils.plan import comparison

machine = Machine(Path(sys.argv[1]))
if len(sys.argv) == 2:
    gather.settings(machine, found := Found())
    sys.exit(print(json.dumps(found.variables)))
operation.Machine, operation.require_root = lambda: machine, lambda: None
variables = {{"inventory_hostname": "pve1", "ansible_play_hosts": [], "pve_host_journal_size": sys.argv[2]}}
variables["__pve_seen"] = {{"node": {{"cluster": {{"member": True}}}}}}
step = STEPS["host.settings"]
(call,) = step.work(Run(variables, DataLoader()).own)
with patch_module_args({{"steps": [comparison.entry_for(step, call)], "host": "pve1"}}):
    planned_changes.main()
"""


def replace(file, old, new):
    text = file.read_text()
    assert old in text
    file.write_text(text.replace(old, new, 1))


@pytest.fixture(scope="module")
def copy(tmp_path_factory):
    root = copied(tmp_path_factory)
    text = RECIPES.partition("## Add a setting of a host")[2].partition("\n## ")[0]
    field, setting = re.findall(r"(?s)```python\n(.*?)```", text)
    replace(root / OPTIONS, "class HostOptions:\n", field)
    replace(root / SETTINGS, "SETTINGS = (", f"{setting}\nSETTINGS = (JournalSize(),")
    run(root, "tools/generate.py")
    return root


@pytest.fixture
def edit(copy):
    """Return a function that changes a file of the copy until the test ends."""
    originals = {}

    def change(path, old, new):
        originals.setdefault(copy / path, (copy / path).read_text())
        replace(copy / path, old, new)

    yield change
    for file, text in originals.items():
        file.write_text(text)


def test_role_and_module_document_it(copy):
    role = yaml.safe_load((copy / "roles/pve_host/meta/argument_specs.yml").read_text())["argument_specs"]["main"]
    text = "The most that the journal may use on disk, such as V(1G)."
    assert role["options"]["pve_host_journal_size"] == {"type": "str", "description": text}
    assert text in (copy / "plugins/modules/node_settings.py").read_text()
    assert "`pve_host_journal_size`" in (copy / "docs/variables/pve_host.md").read_text()


def test_validation_refuses_what_the_module_would(copy, tmp_path):
    hosts = {"pve1": {"ansible_host": "192.0.2.11", "pve_host_journal_size": "much"}}
    (tmp_path / "hosts.yml").write_text(json.dumps({"pve": {"hosts": hosts}}))
    done = attempt(copy, "-m", "ansible", "playbook", "-i", str(tmp_path / "hosts.yml"), "playbooks/validate.yml")
    message = "pve_host_journal_size: expected a size such as 1G, found 'much'"
    assert message in " ".join((done.stdout + done.stderr).split())
    (line,) = json.loads(run(copy, "-c", ROUND_TRIP, str(tmp_path), "much"))["planned"]
    assert (line["kind"], line["change"]) == ("problem", message)


def test_plan_and_gathering(copy, tmp_path):
    (line,) = json.loads(run(copy, "-c", ROUND_TRIP, str(tmp_path), "1G"))["planned"]
    assert (line["id"], line["kind"]) == ("host.settings", "change")
    assert "journal" in line["change"]
    file = tmp_path / "etc/systemd/journald.conf.d/baremetal-proxmox.conf"
    file.parent.mkdir(parents=True)
    file.write_text("# Written by Ansible (baremetal.proxmox); changes here are lost.\n[Journal]\nSystemMaxUse=1G\n")
    assert json.loads(run(copy, "-c", ROUND_TRIP, str(tmp_path), "1G"))["planned"] == []
    assert json.loads(run(copy, "-c", ROUND_TRIP, str(tmp_path))) == {"pve_host_journal_size": "1G"}


@pytest.mark.parametrize(
    ("path", "old", "new", "message"),
    [
        (SETTINGS, "def gather(", "def other(", "without an implementation for abstract method 'gather'"),
        (PHASE, '"pve_host_microcode"', '"pve_host_microkode"', "no role has the variable pve_host_microkode"),
        (
            "roles/pve_host/defaults/main.yml",
            "---\n",
            "---\npve_host_swappiness: 1\n",
            "default of pve_host_swappiness",
        ),
        ("roles/pve_host/meta/argument_specs.yml", "default: 900", "default: 901", "roles/pve_host/defaults/main.yml"),
    ],
    ids=["no gather", "misspelled variable", "default in defaults", "default in the spec"],
)
def test_generator_rejects(copy, edit, path, old, new, message):
    edit(path, old, new)
    done = attempt(copy, "tools/generate.py", "--check")
    assert done.returncode == 1
    assert message in done.stderr


@pytest.mark.slow
def test_mypy_rejects_a_misspelled_option_of_a_step(copy, edit):
    edit(PHASE, "arguments(SettingsOptions, config=", "arguments(SettingsOptions, konfig=")
    done = attempt(copy, "-m", "mypy", f"--config-file={ROOT}/pyproject.toml", "--cache-dir=/dev/null", PHASE)
    assert 'Unexpected keyword argument "konfig"' in done.stdout
