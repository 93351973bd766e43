"""The inventories of the last release and the names in its manual keep working, except for the intended breaks."""

import re
import runpy
import subprocess
from pathlib import Path

import pytest
import yaml
from public_names import list_names, list_shown_names
from validate_in_process import judge

ROOT = Path(__file__).parents[2]
RELEASE = "40c4bdbd"
# By inventory, a regular expression for each error that it gets on purpose. Each needs an entry under breaking_changes.
# For example: "tests/inventories/good/access.yml": [r"pve_access_realms\[corp\]\.mode: "]
INTENDED_BREAKS = {"tests/inventories/good/datacenter.yml": [r"pve_ha_watchdog: this variable has been removed"]}
# Each needs an entry under removed_features, and includes the options below it
REMOVED_NAMES = {
    "module ceph_info",
    "module kernel_command_line",
    "module node_remove recover",
    "role pve_host dpkg",
    "variable pbs_server_tokens_made",
    "variable pve_access_tokens_made",
    "variable pve_ceph_config",
    "variable pve_ha_watchdog",
    "variable pve_mapping_config",
    "variable pve_preflight",
    "variable pve_storage_config",
}
_PATHS = "README.md docs inventories playbooks plugins/doc_fragments plugins/modules roles schemas tests/inventories"


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    if subprocess.run(["git", "cat-file", "-e", RELEASE], cwd=ROOT, capture_output=True, check=False).returncode:
        pytest.skip("needs a clone with the commit of the last release")
    directory = tmp_path_factory.mktemp(RELEASE)
    command = ["git", "archive", RELEASE, *_PATHS.split()]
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


def test_names_in_the_manual_exist(release):
    shown = list_shown_names(release)
    examples = {"module vm config disks", "module vm api_host", "variable pve_guests vmid", "playbook site", "tag ceph"}
    assert {*examples, "role pve_ha", "module planned_changes"} <= shown
    gone = shown - list_names(ROOT)
    assert {name for name in gone if name.rpartition(" ")[0] not in gone} == REMOVED_NAMES


def with_variables(tmp_path, **variables):
    inventory = yaml.safe_load((ROOT / "tests/inventories/good/single.yml").read_text())
    inventory.setdefault("all", {}).setdefault("vars", {}).update(variables)
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory))
    return judge(tmp_path / "hosts.yml")


def test_results_of_an_earlier_play_are_no_unknown_variables(tmp_path):
    assert with_variables(tmp_path, pve_access_result={}, pbs_server_result={}).errors == []
