# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""In a run from an inventory, hints name variables."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import variables
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Present, Wanted
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.plan import Planner
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps import consents
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.model import Call

PLUGINS = Path(__file__).parents[4] / "plugins"


@pytest.fixture(name="texts", scope="module")
def fixture_texts():
    """All strings in the code of the modules."""
    found = []
    for file in PLUGINS.glob("module_utils/**/*.py"):
        found += [str(one.value) for one in ast.walk(ast.parse(file.read_text())) if isinstance(one, ast.Constant)]
    return "\n".join(found)


@pytest.fixture(name="from_step")
def fixture_from_step():
    with variables.of_call(consents.with_variables("resources", Call())):
        yield


@pytest.mark.parametrize("state", ["overridden", "deleted"])
@pytest.mark.parametrize("module", consents.REMOVALS)
def test_refused_removal_names_the_variable(module, state):
    resource = batch.runners([module])[module].resource
    label = next(iter(resource.variants))
    key = "700 old.iso" if resource.scope else "700"
    listed = [Wanted(key, f"{module}[700]", label, {})] if state == "deleted" else []
    present = {key: Present(key, label, {}, {"name": "old", "applications": []})}
    with variables.of_call({}), pytest.raises(Refused, match=r"set allow_remove: \['700"):
        Planner(resource, state, lambda: None).plan(listed, present)
    given = consents.with_variables("resources", Call())
    with variables.of_call(given), pytest.raises(Refused, match=rf"add to {consents.REMOVALS[module]}: \['700"):
        Planner(resource, state, lambda: None).plan(listed, present)


@pytest.mark.usefixtures("from_step")
def test_comparison_of_an_operation_leaves_the_variables_of_the_resources():
    with variables.of_call({variables.KEY: {"timeout": "pve_recover_timeout"}}):
        assert variables.name("timeout") == "pve_recover_timeout"
    assert variables.name("timeout") == "timeout"
    assert variables.advise_consent("allow_rebuild", "7 old") == "add to pve_guest_rebuild: ['7 old']"


@pytest.mark.slow
def test_no_hint_is_left_with_a_switch_of_a_module(texts):
    # allow_move is a key of a pool, and no step rolls a guest back. Only a task is told of allow_last.
    assert set(re.findall(r"\b[Ss]et (allow_\w+)", texts)) <= {
        "allow_remove",
        "allow_move",
        "allow_rollback",
        "allow_last",
    }


def test_each_variable_of_a_consent_exists():
    assert set(consents.VARIABLES.values()) - SPECS.options.keys() == set()


@pytest.mark.slow
def test_no_hint_overwrites_a_list_of_consents(texts):
    assert re.findall(r"\bset (?:pve|pbs)_\w+: \[(?!\])", texts) == []
