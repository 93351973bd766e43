# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""In a run from an inventory, hints name variables."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.changes import Present, Wanted
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.plan import Planner
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import batch
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases import hints
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation.values import SPECS

PLUGINS = Path(__file__).parents[4] / "plugins"


@pytest.fixture(name="texts", scope="module")
def fixture_texts():
    """All strings in the code of the modules."""
    found = []
    for file in PLUGINS.glob("module_utils/**/*.py"):
        found += [str(one.value) for one in ast.walk(ast.parse(file.read_text())) if isinstance(one, ast.Constant)]
    return "\n".join(found)


@pytest.mark.parametrize("state", ["overridden", "deleted"])
@pytest.mark.parametrize("module", hints.REMOVALS)
def test_refused_removal_names_the_variable(module, state):
    resource = batch.runners([module])[module].resource
    label = next(iter(resource.variants))
    key = "700 old.iso" if resource.scope else "700"
    listed = [Wanted(key, f"{module}[700]", label, {})] if state == "deleted" else []
    with pytest.raises(Refused, match="set allow_remove") as refusal:
        Planner(resource, state, lambda: None).plan(
            listed, {key: Present(key, label, {}, {"name": "old", "applications": []})}
        )
    config = {name: {} for name in hints.REMOVALS if name.startswith("pbs") == module.startswith("pbs")}
    answer = hints.with_variables("resources", {"config": config}, refusal.value.fail_args())
    line = {"id": "a.b", "kind": "problem", "change": refusal.value.fields["problems"][0]}
    plan = hints.with_variables("planned_changes", {"steps": [{"id": "a.b", "modules": config}]}, {"planned": [line]})
    for text in (answer["msg"], answer["problems"][0], plan["planned"][0]["change"]):
        assert f"add to {hints.REMOVALS[module]}: ['700" in text


@pytest.mark.parametrize("option", ["allow_rebuild", "ignore_volumes"])
def test_consent_is_added_to_its_list(option):
    assert (
        hints.with_variables("vm", {}, {"msg": f"set {option}: ['7 old']"})["msg"]
        == f"add to {hints.SWITCHES[option]}: ['7 old']"
    )
    assert (
        hints.with_variables("vm", {}, {"msg": "set allow_lockout: true"})["msg"]
        == "set pve_firewall_allow_lockout: true"
    )


@pytest.mark.slow
def test_no_hint_is_left_with_a_switch_of_a_module(texts):
    reworded = hints.with_variables("any", {}, {"msg": texts})["msg"]
    # allow_move is a key of a pool, and no step rolls a guest back
    assert set(re.findall(r"\b[Ss]et (allow_\w+)", reworded)) == {"allow_remove", "allow_move", "allow_rollback"}


def test_the_tables_match_the_modules_and_the_roles(texts):
    assert [phrase for phrase in hints.PHRASES if phrase not in texts] == []
    assert [name for name in hints.PLACES if not (PLUGINS / f"modules/{name}.py").exists()] == []
    for table in (hints.SWITCHES, hints.REMOVALS, *hints.PLACES.values()):
        assert set(table.values()) - SPECS.options.keys() == set()


def test_an_option_at_the_beginning_becomes_its_variable():
    answer = hints.with_variables("guest_drill", {}, {"msg": "2 problems:\n- spare_vmid: taken\n- got timeout: 5"})
    assert answer["msg"] == "2 problems:\n- pve_drill_spare_vmid: taken\n- got timeout: 5"


def test_changes_keep_their_words():
    answer = {"planned": [{"id": "a.b", "kind": "change", "change": "set allow_lockout"}]}
    assert hints.with_variables("planned_changes", {"steps": []}, answer) == answer
