# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rack that verify.yml fails is not accepted, in any format."""

from __future__ import annotations

from xml.etree import ElementTree

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept import junit, stages

from .. import test_report
from .racks import rack, run
from .test_output import rendered
from .test_steps import step


def verdict(*storages, usage=None):
    nodes, facts, used = test_report.rack()
    nodes["pve2"]["storage"] += storages
    registered = {}
    for name, node in nodes.items():
        registered[name] = {"__pve_verify": {"node": node}, "__pve_verify_host": {"facts": facts[name]}}
        registered[name]["inventory_hostname_short"] = name
    registered["pve1"]["__pve_verify_used"] = usage or used
    found = step(
        "verdict", "pve1", tags=["sameness"], registered=registered, pve1={"cluster": {"cluster": rack().cluster}}
    )
    return found.calls[0].returns["result"]


def beginning(result, name):
    return rendered(result, name).partition("Acceptance tests")[0]


@pytest.mark.parametrize("name", ["html", "md"])
def test_an_inactive_storage_fails_the_rack(name):
    result = verdict({"storage": "nas", "enabled": True, "active": False})
    assert (result["accepted"], result["errors"]) == (False, ["verify: pve2: storage nas is inactive"])
    assert step("result", "pve1", pve1={"verdict": {"result": result}}).problems == result["errors"]
    assert [one.text for one in ElementTree.fromstring(junit.render(result)).iter("failure")] == result["problems"]
    assert "storage nas is inactive" in beginning(result, name).partition("Has not passed")[2]


@pytest.mark.parametrize("name", ["html", "md"])
def test_a_pass_names_the_stages_that_have_not_run(name):
    result = verdict()
    assert (result["accepted"], result["errors"]) == (True, [])
    assert "Not run: cabling, network" in beginning(result, name).partition("tests that have run")[2]
    whole = beginning(run(rack(confirm="prod"), *stages.STAGES), name)
    assert "Has passed" in whole and "that have run" not in whole


def test_a_cluster_that_cannot_be_read_is_not_accepted():
    result = verdict(usage={"failed": True, "msg": "pvestatd hangs"})
    assert not result["accepted"] and "pvestatd hangs" in result["problems"][0]


def test_junit_has_an_error_if_nothing_was_tested():
    suites = ElementTree.fromstring(junit.render(run(rack(1), "network")))
    assert [one.text for one in suites.iter("error")] == ["No stage has tested anything."]
