"""The changelog of a release lists the modules and roles that have its version as their version_added."""

import re
import runpy
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).parents[2]
RELEASES = yaml.safe_load((ROOT / "changelogs/changelog.yaml").read_text())["releases"]
generated = runpy.run_path(str(ROOT / "tools/generated.py"))


def declared(path):
    return re.search(r"(?m)^ *version_added: (\S+)$", path.read_text())[1]


@pytest.mark.parametrize("version", RELEASES)
def test_no_module_joins_a_release_afterwards(version):
    modules = {path.stem for path in ROOT.glob("plugins/modules/[a-z]*.py") if declared(path) == version}
    assert modules == {module["name"] for module in RELEASES[version].get("modules", [])}


@pytest.mark.parametrize("version", RELEASES)
def test_no_role_joins_a_release_afterwards(version):
    specs = {
        path.parents[1].name: yaml.safe_load(path.read_text()) for path in ROOT.glob("roles/*/meta/argument_specs.yml")
    }
    roles = {name for name, spec in specs.items() if spec["argument_specs"]["main"].get("version_added") == version}
    assert roles == {role["name"] for role in RELEASES[version].get("objects", {}).get("role", [])}


@pytest.mark.parametrize(
    "version, released, coming",
    [("0.2.0", ["0.2.0"], "0.3.0"), ("0.3.0", ["0.2.0"], "0.3.0"), ("1.9.2", ["1.9.0", "1.9.2"], "1.10.0")],
)
def test_new_module_gets_the_coming_version(tmp_path, version, released, coming):
    (tmp_path / "changelogs").mkdir()
    (tmp_path / "galaxy.yml").write_text(yaml.safe_dump({"version": version}))
    (tmp_path / "changelogs/changelog.yaml").write_text(yaml.safe_dump({"releases": {one: {} for one in released}}))
    assert generated["coming_version"](tmp_path) == coming
