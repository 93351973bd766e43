"""The inventories that were written for the last release keep working, except for the intended breaks."""

import re
import runpy
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import deprecated
from validate_in_process import judge

ROOT = Path(__file__).parents[2]
RELEASE = "40c4bdbd"
# By inventory, a regular expression for each error that it gets on purpose. Each needs an entry under breaking_changes.
# For example: "tests/inventories/good/access.yml": [r"pve_access_realms\[corp\]\.mode: "]
INTENDED_BREAKS = {}


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    if subprocess.run(["git", "cat-file", "-e", RELEASE], cwd=ROOT, capture_output=True, check=False).returncode:
        pytest.skip("needs a clone with the commit of the last release")
    directory = tmp_path_factory.mktemp(RELEASE)
    command = ["git", "archive", RELEASE, "inventories", "tests/inventories", "roles/*/defaults/main.yml"]
    archive = subprocess.run(command, cwd=ROOT, capture_output=True, check=True).stdout
    subprocess.run(["tar", "-x"], cwd=directory, input=archive, check=True)
    return directory


def list_inventories(release):
    """Return the examples, and the good inventories of the tests that need neither options nor lookups."""
    names = [str(file.parent.relative_to(release)) for file in release.glob("inventories/*/hosts.yml")]
    for name, options in runpy.run_path(str(release / "tests/inventories/corpus.py"))["GOOD"].items():
        if not options and name != "templates.yml":
            names.append(f"tests/inventories/good/{name}")
    return names


def test_released_inventories_validate(release):
    names = list_inventories(release)
    assert {"inventories/three_node", *INTENDED_BREAKS} <= set(names)
    unintended, missing = [], []
    for name in names:
        errors, patterns = judge(release / name).errors, INTENDED_BREAKS.get(name, ())
        for error in errors:
            if not any(re.search(pattern, error) for pattern in patterns):
                unintended.append(f"{name}: {error}")
        for pattern in patterns:
            if not any(re.search(pattern, error) for error in errors):
                missing.append(f"{name}: {pattern}")
    assert (unintended, missing) == ([], [])


def test_released_defaults_can_be_referred_to(release, tmp_path):
    names = [name for file in release.glob("roles/*/defaults/main.yml") for name in yaml.safe_load(file.read_text())]
    undefined = ", ".join(f"'{name}' if {name} is undefined or {name} is none else ''" for name in names)
    verdict = with_variables(tmp_path, pve_host_swappiness=f"{{{{ [{undefined}] | select | join(' ') or 10 }}}}")
    assert verdict.errors == []


def with_variables(tmp_path, **variables):
    inventory = yaml.safe_load((ROOT / "tests/inventories/good/single.yml").read_text())
    inventory.setdefault("all", {}).setdefault("vars", {}).update(variables)
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory))
    return judge(tmp_path / "hosts.yml")


@pytest.mark.parametrize(("old", "new"), deprecated.VARIABLES.items())
def test_deprecated_variable_is_validated_under_its_own_name(tmp_path, old, new):
    verdict = with_variables(tmp_path, **{old: []})
    assert (verdict.errors, verdict.warnings) == ([], [f"pve1: {old}: deprecated. Rename it to `{new}`"])
    assert with_variables(tmp_path, **{old: [7]}).errors[0].startswith(f"pve1: {old}[0]")
    assert "would be ignored" in with_variables(tmp_path, **{old: [], new: []}).errors[0]


def test_results_of_an_earlier_play_are_no_unknown_variables(tmp_path):
    assert with_variables(tmp_path, pve_access_result={}, **dict.fromkeys(deprecated.RESULTS, 1)).errors == []


def test_deprecated_keys_of_a_finding(tmp_path):
    (finding,) = with_variables(tmp_path, pve_host_swappiness="much").findings
    keys = {"variable": "pve_host_swappiness", "expected": "an integer", "found": "'much'", "advice": ""}
    assert deprecated.finding_keys(finding) == keys


def test_deprecated_names_are_documented():
    page = (ROOT / "docs/deprecated.md").read_text()
    assert [
        old for old, new in (deprecated.VARIABLES | deprecated.RESULTS).items() if f"`{old}` | `{new}" not in page
    ] == []
