# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A setting that an existing pool or OSD lacks fails a run at its end, and neither a recovery nor an upgrade."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import variables
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Consumer, Policy
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.table import Examination
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules.node_storage import NodeStorage
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.phases import verify_disks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.storage.phases import storage
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Team

from .test_storage_steps import POOL, calls, host

FOUND = {"mismatches": [{"subject": "tank", "option": "ashift", "problem": "it has 9", "hint": "Correct it"}]}
ID = "mismatch/pve1/tank/ashift"
LOCAL = {"pve_storage_local": [{**POOL, "ashift": 12}]}


def test_playbook_without_a_verification_lets_the_module_fail():
    (call,) = calls("storage.disks", **LOCAL, __pve_storage_disks=FOUND)
    assert call["on_mismatch"] == "fail"


@pytest.mark.parametrize("run", [{"__pve_site": True}, {"__pve_builds": True}, {"pve_verify_known": {ID: "old"}}])
def test_other_work_goes_on(run):
    (call,) = calls("storage.disks", **LOCAL, **run, __pve_storage_disks={**FOUND, "changes": ["replace"]})
    assert call["on_mismatch"] == "warn"


@pytest.mark.parametrize(
    ("run", "fails"),
    [
        ({"__pve_site": True, "__pve_compared": FOUND}, True),
        ({"__pve_site": True, "__pve_compared": FOUND, "__pve_storage_disks": FOUND}, True),
        ({"__pve_site": True, "__pve_ceph_osds": FOUND}, True),
        ({"__pve_verify_disks": {"results": [{"item": "pve1", **FOUND}]}}, True),
        ({"__pve_site": True, "__pve_builds": True, "__pve_storage_disks": FOUND}, False),
    ],
)
def test_verification_fails_unless_it_ends_a_recovery(run, fails):
    own, examination = host(**run), Examination(Consumer.VERIFY, Policy(is_deploying="__pve_site" in run))
    verify_disks.examine(own, [own], examination)
    assert [one.id for one in examination.problems if one.fails] == [ID] * fails


@pytest.mark.parametrize(
    ("run", "asks"),
    [
        (LOCAL, True),
        ({"pve_storage_local": [POOL]}, False),
        ({"pve_storage_local": [{**POOL, "type": "xfs"}]}, True),
        ({**LOCAL, "__pve_site": True}, False),
        ({**LOCAL, "__pve_upgraded": True}, False),
    ],
)
def test_only_verify_asks_the_modules(run, asks):
    asked = verify_disks.ask(host(**run, ansible_play_hosts=["pve1"]), ["pve1"])
    assert [list(call.arguments["steps"][0]["modules"]) for call in asked] == [["node_storage"]] * asks


def test_comparison_returns_what_its_modules_have_found(tmp_path, monkeypatch):
    monkeypatch.setattr(NodeStorage, "converge", lambda _own, _module: {"changed": False, **FOUND})
    (call,) = verify_disks.ask(host(**LOCAL, ansible_play_hosts=["pve1"]), ["pve1"])
    result = Team(tmp_path, monkeypatch).run_module(planned_changes, **call.arguments)
    assert (result["planned"], result["mismatches"]) == ([], FOUND["mismatches"])


def test_modules_know_the_variable_of_the_disks():
    own = host(**LOCAL, ansible_play_hosts=["pve1"])
    (asked,) = verify_disks.ask(own, ["pve1"])
    assert asked.arguments["steps"][0]["modules"]["node_storage"][variables.KEY]["config"] == "pve_storage_local"
    (surveyed,) = storage.survey(own)
    assert surveyed.with_variables[variables.KEY]["config"] == "pve_storage_local"
