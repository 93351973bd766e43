"""What all roles do in one way."""

from __future__ import annotations

import importlib
import re
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import options_of
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import POSITION, STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS

ROLES = Path(__file__).parents[2] / "roles"


def test_apt_installs_only_what_needs_its_other_options():
    """The module apt would fail after an interruption, and does not say which repository it cannot reach."""
    users = {name for name, step in STEPS.items() if step.module == "ansible.builtin.apt"}
    assert users - {"host.unattended_upgrades", "reboot.debian_kernel"} == {
        "network.packages",
        "server_network.packages",
    }
    for name in ("network.packages", "server_network.packages"):
        assert list(STEPS.values())[POSITION[name] - 1].module == "packages"
    assert [file for file in ROLES.glob("*/tasks/*.yml") if "ansible.builtin.apt:" in file.read_text()] == []


def test_python_is_bootstrapped_in_one_place():
    raw = [file for file in ROLES.glob("*/tasks/*.yml") if "ansible.builtin.raw:" in file.read_text()]
    assert raw == [ROLES / "pve_host" / "tasks" / "python.yml"]


def list_filled(file):
    """Return the variables that the steps of a file pass on with fill()."""
    name = ".".join(file.relative_to(ROLES.parent).with_suffix("").parts)
    steps = importlib.import_module(f"ansible_collections.baremetal.proxmox.{name}")
    kinds = [getattr(steps, kind) for kind in re.findall(r"\.fill\(\s*[^,]+,\s*([A-Z]\w+)", file.read_text())]
    return {variable for kind in kinds for option in options_of(kind).values() for variable in option.variables}


@pytest.mark.parametrize("phase", ["accept", "alerts", "cluster", "drill", "gather", "restore", "security"])
def test_phase_that_lists_its_variables_leaves_none_out(phase):
    """These pass only some variables on as they are, so they cannot take the names from their modules."""
    role, utils = f"pve_{phase}", ROLES.parent / "plugins/plugin_utils"
    own = next(utils.glob(f"*/phases/{phase}.py")).read_text()
    files = [
        *utils.glob("*/phases/*.py"),
        *utils.glob("steps/*.py"),
        *ROLES.glob(f"{role}/tasks/*.yml"),
        *ROLES.parent.glob("playbooks/*.yml"),
    ]
    named = {word for file in files if file.name != "consents.py" for word in re.findall(r"\w+", file.read_text())}
    named |= {f"{role}_{word}" for word in re.findall(r'"(\w+)"', own)}
    for file in utils.glob("*/phases/*.py"):
        named |= list_filled(file)
    assert {variable for variable, owner in SPECS.roles.items() if owner == role} - named == set()


def test_no_description_repeats_its_words():
    repeated = re.compile(r"(?<!\S)((?:\S+ ){3,20}?)\1")
    texts = {
        file.parts[-3]: " ".join(file.read_text().split()) + " " for file in ROLES.glob("*/meta/argument_specs.yml")
    }
    assert [(role, words) for role, text in texts.items() for words in repeated.findall(text)] == []
