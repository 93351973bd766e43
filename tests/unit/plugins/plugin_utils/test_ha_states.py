# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A guest's running and the state of its HA resource are one setting in Proxmox, so the two steps have to agree."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.model import Problem
from ansible_collections.baremetal.proxmox.tests.unit.validate_in_process import judge

from .test_absent_items import GUEST, run_with


@pytest.mark.parametrize("variable", ["pve_guests", "pve_guest_vms"])
@pytest.mark.parametrize(
    ("running", "state", "asked"),
    [
        (False, None, (False, "stopped")),
        (False, "stopped", (False, "stopped")),
        (False, "ignored", (False, "ignored")),
        (True, None, (True, None)),
    ],
)
def test_steps_ask_for_the_same(variable, running, state, asked):
    guest = {**(GUEST if variable == "pve_guests" else {"vmid": 100}), "running": running}
    resource = {"sid": "vm:100", **({"state": state} if state else {})}
    run = run_with(**{variable: [guest]}, pve_ha_guests=[resource])
    (guests,), (ha,) = task(run, "resources.cluster").calls, task(run, "ha.resources").calls
    (item,), lists = guests.arguments["config"]["vm"]["config"], ha.arguments["config"]["ha"]
    default = "stopped" if "vm:100" in lists.get("stopped", ()) else None
    assert (item.get("running"), default or lists["guests"][0].get("state")) == asked


@pytest.mark.parametrize("variable", ["pve_guests", "pve_guest_vms"])
@pytest.mark.parametrize(("running", "state"), [(False, "started"), (True, "disabled")])
@pytest.mark.parametrize("step", ["resources.cluster", "ha.resources"])
def test_contradiction_is_refused(variable, running, state, step):
    guest = {**(GUEST if variable == "pve_guests" else {"vmid": 100}), "running": running}
    run = run_with(**{variable: [guest]}, pve_ha_guests=[{"sid": "vm:100", "state": state}])
    (problem,) = (one for one in STEPS[step].work(run.own) if isinstance(one, Problem))
    assert f"pve_ha_guests[vm:100].state: {state} contradicts running" in str(problem)


def test_state_overrides_a_default():
    resources = [{"sid": "vm:100", "state": "stopped"}]
    run = run_with(pve_guests=[GUEST], pve_guest_defaults={"running": True}, pve_ha_guests=resources)
    (call,) = STEPS["resources.cluster"].work(run.own)
    assert "running" not in call.arguments["config"]["vm"]["config"][0]


@pytest.mark.parametrize(("power", "is_warned"), [({"running": True}, True), ({}, False), ({"running": False}, False)])
def test_contradiction_is_a_warning(tmp_path, power, is_warned):
    variables = {"pve_guests": [{**GUEST, **power}], "pve_ha_guests": [{"sid": "vm:100", "state": "stopped"}]}
    file = tmp_path / "hosts.json"
    file.write_text(json.dumps({"pve": {"hosts": {"pve1": {"ansible_host": "192.0.2.11"}}, "vars": variables}}))
    verdict = judge(file)
    assert verdict.errors == []
    assert (
        any("pve_ha_guests[vm:100].state: stopped contradicts running" in one for one in verdict.warnings) == is_warned
    )
