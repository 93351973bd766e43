"""What was released keeps working: its names, and the inventories that were written for it."""

import runpy
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import deprecated
from validate_in_process import judge

ROOT = Path(__file__).parents[2]
RELEASES = ("add0aad", "cb563da", "0a91c72c", "f0e9c5bc", "d2fa45c7", "5655a062", "bb499d31")
RELEASED = set((ROOT / "tests/unit/public_names.txt").read_text().splitlines())
public_names = runpy.run_path(str(ROOT / "tools/public_names.py"))["public_names"]


@pytest.fixture(scope="module", params=RELEASES)
def release(request, tmp_path_factory):
    if subprocess.run(["git", "cat-file", "-e", request.param], cwd=ROOT, capture_output=True, check=False).returncode:
        pytest.skip("needs a clone with the history of the releases")
    directory = tmp_path_factory.mktemp(request.param)
    archive = subprocess.run(["git", "archive", request.param], cwd=ROOT, capture_output=True, check=True).stdout
    subprocess.run(["tar", "-x"], cwd=directory, input=archive, check=True)
    return directory


def test_no_public_name_disappears():
    assert RELEASED - public_names(ROOT) == {f"variable {old}" for old in deprecated.VARIABLES}


def test_list_has_the_names_of_each_release(release):
    assert public_names(release) - RELEASED == set()


def test_released_inventories_validate(release, play):
    inventories = [file.parent for file in release.glob("inventories/*/hosts.yml")]
    assert inventories
    options = runpy.run_path(str(release / "tests/inventories/corpus.py"))["GOOD"]
    # its lookups need a real run
    run = play(release / "tests/inventories/good/templates.yml", *options.pop("templates.yml"), playbook="validate.yml")
    assert run.code == 0, run.output
    inventories += [release / "tests/inventories/good" / name for name in options if not options[name]]
    # Proxmox VE has never taken this entry of the inventory
    wildcard = (
        "pve1, pve2: pve_certificate_domains[*.example.org].domain: Proxmox VE does not order wildcard certificates."
        " Name each domain, or upload the certificate"
    )
    found = {one.name: errors for one in inventories if (errors := judge(one).errors)}
    certificates = [one for one in inventories if one.name == "certificate.yml"]
    assert found == {one.name: [wildcard] for one in certificates if "*.example.org" in one.read_text()}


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
