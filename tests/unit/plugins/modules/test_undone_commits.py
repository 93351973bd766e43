# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A checkout that lacks an applied commit makes no change that would undo it."""

import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.secrecy.masking import HIDDEN
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import comparison
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import checkout, tracking
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import STEP, Clone
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_withdrawal import (
    ADMIN,
    ALICE,
    BOB,
    HTTP,
    NO_HTTP,
    PING,
    Office,
    access,
    firewall,
)

pytestmark = pytest.mark.slow
ABSENT = {"state": "absent"}
FIRST = access(ADMIN, users=[{**ALICE, "password": "first password"}], **firewall("cluster", HTTP))
EDITS = {
    "absent": access({**ADMIN, **ABSENT}, users=[{**ALICE, **ABSENT}]),
    "dropped": {"pve_access_acls": []},
    "password": {"pve_access_users": [{**ALICE, "password": "second password"}]},
    "rule": firewall("cluster", NO_HTTP),
}


@pytest.fixture
def ana(tmp_path):
    return Clone(tmp_path / "ana")


@pytest.fixture
def ben(tmp_path, ana):
    return Clone(tmp_path / "ben", ana)


@pytest.fixture
def office(tmp_path, monkeypatch, ana, ben):
    found = Office(tmp_path, monkeypatch)
    found.run_site({**FIRST, **ana.variables})
    return found


def apply(office, clone, edit):
    clone.commit()
    return office.run_site({**FIRST, **edit, **clone.variables})


@pytest.mark.parametrize("edit", EDITS)
@pytest.mark.parametrize("has_diverged", [False, True])
def test_old_checkout_is_refused(office, ana, ben, edit, has_diverged):
    apply(office, ana, EDITS[edit])
    if has_diverged:
        ben.commit()
    message = office.refusal({**FIRST, **ben.variables})
    assert "A run would undo" in message
    (commits,) = re.findall(r"pve_superseded_commits=(\w+)", message)
    office.run_site({**FIRST, **ben.variables, "pve_superseded_commits": commits})
    assert (office.roles(), office.run_site({**FIRST, **ben.variables})) == (["alice@pve Administrator"], [])


def test_own_edit_of_the_same_item_is_refused(office, ana, ben):
    apply(office, ana, EDITS["absent"])
    ben.commit()
    edited = access(users=[{**ALICE, "comment": "On leave"}])
    assert "user alice@pve" in office.refusal({**FIRST, **edited, **ben.variables})


def test_old_absent_item_does_not_remove_a_returned_object(office, ana, ben):
    apply(office, ana, EDITS["absent"])
    ben.git("pull", "--rebase")
    apply(office, ana, access(users=[]))
    apply(office, ana, {})
    assert "user alice@pve" in office.refusal({**FIRST, **EDITS["absent"], **ben.variables})


def test_squash_takes_the_place_of_the_commit(office, ana, ben, tmp_path):
    carl = Clone(tmp_path / "carl", ana)
    apply(office, ana, EDITS["rule"])
    assert apply(office, ben, {**EDITS["rule"], **EDITS["dropped"]}) == ["delete acl / alice@pve Administrator"]
    carl.commit()
    assert "firewall_rule in ACCEPT http" in office.refusal({**FIRST, **EDITS["dropped"], **carl.variables})
    apply(office, ben, {})
    assert office.rules("cluster") == ["in ACCEPT HTTP source=203.0.113.0/24"]


def test_grant_of_a_missing_commit_is_not_withdrawn(office, ana, ben):
    apply(office, ana, {**firewall("cluster", HTTP, PING), "pve_access_users": [*FIRST["pve_access_users"], BOB]})
    old = {**FIRST, **ben.variables}
    assert office.run_site(old) == []
    assert "in ACCEPT ping" in office.refusal({**old, "pve_firewall_state": "replaced"})
    # it may have had them, and dropped them
    ben.commit()
    result = office.attempt(old, only=["access", "firewall"])
    assert (result["failed"], office.writes) == (True, [])
    assert "Not withdrawn, because this checkout is behind: user bob@pve" in result["msg"]


def test_no_change_is_made_if_the_record_does_not_tell(office, ana, ben):
    apply(office, ana, EDITS["absent"])
    office.forget_grants()
    assert "does not tell" in office.refusal({**FIRST, **ben.variables})


def test_repair_goes_on_without_the_outdated_items(office, ana, ben):
    apply(office, ana, EDITS["absent"])
    more = {"pve_access_groups": [{"groupid": "repair"}], "__pve_builds": True}
    assert office.run_site({**FIRST, **more, **ben.variables}) == ["create group repair"]
    assert "A run would undo" in office.refusal({**FIRST, **ben.variables})


def test_node_is_recorded_while_the_cluster_differs(office, ana):
    host, call = office.describe({**FIRST, **EDITS["dropped"], **ana.variables, "pve_host_swappiness": 10})
    requests = [tracking.recording(host, scope, []) for scope in (tracking.CLUSTER, tracking.NODE)]
    stored = office.record.read_text()
    office.run_module(planned_changes, steps=[comparison.entry_for(STEP, call)], tracking=requests)
    assert "pve_host_swappiness" in (office.record.parents[1] / requests[1]["scope"] / "1.json").read_text()
    assert office.record.read_text() == stored


def test_digests_stay_out_of_the_log(office, ana):
    result = office.attempt({**FIRST, **ana.variables})
    (request,) = result["invocation"]["module_args"]["tracking"]
    assert (request["scope"], request["digests"]) == ("cluster", HIDDEN)


def ask(office, clone, **variables):
    """Return what the record of the node says to the playbook of a single phase."""
    host, _call = office.describe({**FIRST, **variables, **clone.variables})
    (call,) = checkout.ask(host)
    return office.run_module(planned_changes, **call.arguments)["refusals"]


@pytest.mark.parametrize("before", [{}, {"pve_host_swappiness": 30}])
def test_variable_of_a_host_is_not_set_back(office, ana, ben, before):
    ana.commit()
    ask(office, ana, **before)
    ben.git("pull", "--rebase")
    ana.commit()
    assert ask(office, ana, pve_host_swappiness=10, pve_guest_remove=["100 old"]) == []
    ben.commit()
    (refusal,) = ask(office, ben, **before)
    assert "has done to pve_host_swappiness. Update" in refusal
    assert ask(office, ben, pve_host_swappiness=10, pve_host_timezone="UTC") == []
