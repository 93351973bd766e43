# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""No realm sends passwords to a server that nobody has verified, unless its item says so."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.realms import Realm
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Present
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import _without_defaults
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Team
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_contract import CASES, Subject

CORP = {"realm": "corp", "type": "ldap", "server1": "ldap.example.org", "base_dn": "dc=example", "user_attr": "uid"}


@pytest.fixture(params=["realm", "pbs_realm"])
def apply(request, tmp_path, monkeypatch):
    subject = Subject(request.param, CASES[request.param].releases[-1], tmp_path, monkeypatch)
    return lambda state="merged", **given: subject.start([{**CORP, **given}], state=state)


def read_connection(result):
    (realm,) = (one for one in result["after"] if one["realm"] == "corp")
    return realm.get("mode", "ldap"), realm.get("verify", False)


@pytest.mark.parametrize(
    ("given", "connection"),
    [
        ({}, ("ldaps", True)),
        ({"port": 389}, ("ldap+starttls", True)),
        ({"port": 3268}, ("ldap+starttls", True)),
        ({"mode": "ldap+starttls"}, ("ldap+starttls", True)),
        ({"verify": False}, ("ldaps", False)),
        ({"mode": "ldap"}, ("ldap", False)),
    ],
)
def test_new_realm_is_verified_and_stays_so(apply, given, connection):
    assert read_connection(apply(**given)) == connection
    assert not apply("replaced", **given)["changed"]


@pytest.mark.parametrize("present", [{"mode": "ldap"}, {"verify": False}])
def test_unverified_realm_is_only_changed_if_its_item_decides(apply, present):
    apply(**present)
    assert (apply()["failed"], apply()["changed"]) == (False, False)
    assert "To accept the risk" in apply(comment="Edited")["msg"]
    assert apply(comment="Edited", **present)["changed"]
    assert read_connection(apply(mode="ldaps", verify=True)) == ("ldaps", True)


@pytest.mark.parametrize(("stored", "consent"), [({}, {"mode": "ldap"}), ({"mode": "ldaps"}, {"verify": False})])
def test_gathered_realm_has_its_consent(stored, consent):
    item = _without_defaults(Realm(), Present("corp", "ldap", {"server1": "ldap.example.org", **stored}, {}))
    assert item.items() >= consent.items()


def test_unverified_realm_does_not_stop_a_recovery(tmp_path, monkeypatch):
    team = Team(tmp_path, monkeypatch)
    team.site({"pve_access_realms": [{**CORP, "mode": "ldap"}]})
    edited = {"pve_access_realms": [{**CORP, "comment": "Edited"}]}
    assert "To accept the risk" in team.held_back(edited)
    assert len(team.site({**edited, "__pve_builds": True})) == 1
    assert "To accept the risk" in team.warned
