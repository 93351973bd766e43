"""The resource of the recipes, added to a copy of the collection in one file: everything else follows from it."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest
import yaml
from collection_copy import RECIPES, ROOT, copied, run

INVENTORY: dict[str, Any] = {
    "pve_access_groups": [{"name": "operators"}],
    "pve_datacenter_notices": [
        {"name": "maintenance", "text": "Friday", "groups": ["operatros"]},
        {"name": "welcome", "severity": "high"},
    ],
}
FINDINGS = """
import json, sys
from pathlib import Path
sys.path[:0] = ["tests/unit"]
from validate_in_process import judge
verdict = judge(Path(sys.argv[1]))
print(json.dumps([*verdict.errors, *verdict.warnings]))
"""
GATHERED = """
import json
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES

class Api:
    exclusion = None

    class client:
        version = (9, 2)

    def get(self, path, **_params):
        return [{"id": "welcome", "text": "Hello", "pinned": 0}] if path == "/cluster/notices" else []

notices = [one for one in resources.of("cluster") if one.module == "notice"]
resources.of = lambda _part: notices
found = resources.read(Api(), "cluster", resources.Found()).variables
print(json.dumps([found, [one.module for one in RESOURCES]]))
"""


@pytest.fixture(scope="module")
def copy(tmp_path_factory: pytest.TempPathFactory) -> Path:
    root = copied(tmp_path_factory)
    place, definition = (
        re.findall(r"`(plugins/\S+\.py)`", RECIPES)[0],
        re.findall(r"```python\n(.*?)```", RECIPES, re.DOTALL)[0],
    )
    (root / place).write_text(definition)
    run(root, "tools/generate.py")
    return root


def test_module_and_documentation(copy: Path) -> None:
    text = (copy / "plugins/modules/notice.py").read_text()
    documentation = yaml.safe_load(re.findall(r'DOCUMENTATION = r"""\n(.*?)"""', text, re.DOTALL)[0])
    assert documentation["short_description"] == "Manage notices"
    assert documentation["options"]["config"]["suboptions"]["text"] == {
        "description": ["Text of the notice.", "Required to create the item."],
        "type": "str",
    }
    role = yaml.safe_load((copy / "roles/pve_datacenter/meta/argument_specs.yml").read_text())
    assert role["argument_specs"]["main"]["options"]["pve_datacenter_notices"]["elements"] == "dict"
    assert (
        "| `pinned` | bool | Show the notice after every login."
        in (copy / "docs/variables/pve_datacenter.md").read_text()
    )
    assert "| Other | `notice` |" in (copy / "README.md").read_text()
    assert "| `pve_datacenter_notices` |" in (copy / "roles/pve_datacenter/README.md").read_text()
    assert "notice" in yaml.safe_load((copy / "meta/runtime.yml").read_text())["action_groups"]["proxmox"]


def test_validation(copy: Path) -> None:
    inventory = yaml.safe_load((ROOT / "tests/inventories/base.yml").read_text())
    inventory["all"]["children"]["pve"].setdefault("vars", {}).update(INVENTORY)
    (copy / "hosts.yml").write_text(yaml.safe_dump(inventory))
    found = "\n".join(json.loads(run(copy, "-c", FINDINGS, "hosts.yml")))
    assert "pve_datacenter_notices[maintenance].groups: no group `operatros` (did you mean `operators`?)" in found
    assert "pve_datacenter_notices[welcome].severity: expected one of info, warning, found 'high'" in found


def test_gathering_and_order(copy: Path) -> None:
    found, order = json.loads(run(copy, "-c", GATHERED))
    assert found == {"pve_datacenter_notices": [{"id": "welcome", "text": "Hello"}]}
    assert order.index("group") < order.index("notice")


def test_contract(copy: Path) -> None:
    tests = "tests/unit/plugins/modules/test_contract.py"
    shown = run(copy, "-m", "pytest", "-q", "-p", "no:cacheprovider", tests, "-k", "notice")
    assert re.search(r"\b(?:[89]|\d\d) passed", shown), shown


def test_site_runs_it(copy: Path) -> None:
    script = """
import json, sys
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
run = Run({"pve_datacenter_notices": [{"id": "welcome"}]}, DataLoader(), only=["datacenter"])
print(json.dumps(task(run, "resources.cluster").calls[0].arguments["config"]["notice"]))
"""
    assert json.loads(run(copy, "-c", script)) == {"config": [{"id": "welcome"}], "state": "merged"}
