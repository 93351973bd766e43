# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Users and groups that belong to a directory, and what else real clusters have among their users."""

from __future__ import annotations

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.realms import Realm
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.tokens import Token
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.users import Group, User
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources as gather
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_resources import run

LDAP = "ldap: staff\n\tbase_dn dc=example,dc=org\n\tserver1 192.0.2.30\n\tuser_attr uid\n\tmode ldaps\n\tverify 1\n\n"
OPENID = "openid: staff\n\tclient-id pve\n\tissuer-url https://sso.example.org\n\tgroups-claim groups\n\tgroups-overwrite 1\n"
CREATING = OPENID + "\tautocreate 1\n\tgroups-autocreate 1\n"
JOB = "realm-sync: nightly\n\tschedule daily\n\trealm staff\n\tscope both\n\tremove-vanished acl;entry\n\n"
USERS = """user:root@pam:1:0::::::
user:ann@staff:1:0::::::
user:ben@staff:1:0::::::
user:robot@pve:1:0::::::
token:ben@staff!cli:0:1::
group:ops-staff:ann@staff,ben@staff::
group:local:robot@pve::
acl:1:/:@ops-staff:Administrator:
acl:1:/vms:ben@staff,ben@staff!cli:PVEVMAdmin:
"""


@pytest.fixture(name="api")
def fixture_api(tmp_path, monkeypatch):
    api = StandIn(tmp_path, monkeypatch, "9.2")
    for name, text in (("domains.cfg", LDAP), ("jobs.cfg", JOB), ("user.cfg", USERS)):
        api.write(name, text)
    return api


def gathered(api):
    return gather.read(Api(FakeClient(api)), "cluster", gather.Found())


def members(api, group):
    return sorted(api.call("GET", f"/access/groups/{group}")["members"])


def leave(api):
    api.write("user.cfg", USERS.replace("ann@staff,ben@staff::", "ann@staff::"))


@pytest.mark.parametrize(("realm", "jobs"), [(LDAP, JOB), (LDAP, ""), (CREATING, "")])
def test_gather_leaves_out_what_a_directory_owns(api, realm, jobs):
    api.write("domains.cfg", realm)
    api.write("jobs.cfg", jobs)
    found = gathered(api)
    assert found.variables["pve_access_users"] == [{"userid": "robot@pve", "groups": ["local"]}]
    assert found.variables["pve_access_groups"] == [{"groupid": "local"}]
    assert "ops-staff" in [one["ugid"] for one in found.variables["pve_access_acls"]]
    assert [note.partition(":")[0] for note in found.notes if "realm staff" in note][:2] == [
        "pve_access_groups",
        "pve_access_users",
    ]


def test_gather_leaves_out_rights_that_the_sync_revokes(api):
    found = gathered(api)
    assert [one["ugid"] for one in found.variables["pve_access_acls"]] == ["ops-staff"]
    assert "pve_access_tokens" not in found.variables
    assert any("/vms ben@staff PVEVMAdmin" in note for note in found.notes)
    api.write("jobs.cfg", JOB.replace("acl;entry", "none"))
    assert len(gathered(api).variables["pve_access_acls"]) == 3


def test_gather_keeps_what_denies_access(api):
    api.write("user.cfg", f"{USERS}acl:1:/storage:ben@staff:NoAccess:\n")
    assert {"path": "/storage", "ugid": "ben@staff", "roleid": "NoAccess"} in gathered(api).variables["pve_access_acls"]


def test_gather_leaves_out_rights_of_a_group_that_outlasts_them(api):
    api.write("jobs.cfg", JOB.replace("acl;entry", "acl"))
    assert "pve_access_acls" not in gathered(api).variables


def test_users_and_groups_of_an_openid_realm_that_creates_none_are_ours(api):
    api.write("domains.cfg", OPENID)
    api.write("jobs.cfg", "")
    found = gathered(api).variables
    assert (len(found["pve_access_users"]), len(found["pve_access_groups"])) == (3, 2)
    api.module(User, config=[{"userid": "robot@pve", "groups": ["ops-staff"]}], state="overridden")
    assert members(api, "ops-staff") == ["robot@pve"]


@pytest.mark.parametrize(
    ("realm", "jobs"),
    [(LDAP, f"{JOB.rstrip()}\n\tenabled 0\n"), (f"{LDAP.rstrip()}\n\tsync-defaults-options scope=both\n", "")],
)
def test_realm_that_is_synced_by_hand_gives_no_membership_back(api, realm, jobs):
    api.write("domains.cfg", realm)
    api.write("jobs.cfg", jobs)
    leave(api)
    assert not api.module(User, config=[{"userid": "ben@staff", "groups": ["ops-staff"]}])["changed"]


def test_directory_without_a_sync_is_gathered(api):
    api.write("jobs.cfg", "")
    api.write("user.cfg", USERS.replace("ops-staff", "ops"))
    assert len(gathered(api).variables["pve_access_users"]) == 3


@pytest.mark.parametrize("state", ["merged", "replaced"])
@pytest.mark.parametrize("realm", [LDAP, OPENID])
def test_earlier_inventory_gives_no_membership_back(api, state, realm):
    api.write("domains.cfg", realm)
    leave(api)
    result = api.module(User, config=[{"userid": "ben@staff", "groups": ["ops-staff"]}], state=state)
    assert (result["changed"], members(api, "ops-staff")) == (False, ["ann@staff"])
    assert "ops-staff" in result["warnings"][0]


@pytest.mark.parametrize(
    ("item", "state"), [({"groups": ["local"]}, "merged"), ({"groups": []}, "merged"), ({}, "replaced")]
)
def test_other_groups_change_beside_synced_ones(api, item, state):
    api.call("PUT", "/access/users/ann@staff", groups="ops-staff" if item.get("groups") else "ops-staff,local")
    config = [{"userid": "ann@staff", **item}]
    assert api.module(User, config=config, state=state)["changed"]
    assert members(api, "ops-staff") == ["ann@staff", "ben@staff"]
    assert ("ann@staff" in members(api, "local")) == bool(item.get("groups"))
    assert not api.module(User, config=config, state=state)["changed"]


def test_user_that_the_sync_has_removed_stays_away(api):
    api.call("DELETE", "/access/users/ben@staff")
    result = api.module(User, config=[{"userid": "ben@staff", "groups": ["local"]}])
    assert (result["changed"], api.writes) == (False, [])
    assert "is not created" in result["warnings"][0]


def test_overridden_keeps_what_a_directory_owns(api):
    assert not api.module(User, config=[{"userid": "robot@pve", "groups": ["local"]}], state="overridden")["changed"]
    assert not api.module(Group, config=[{"groupid": "local"}], state="overridden")["changed"]
    assert not api.module(Token, config=[], state="overridden")["changed"]
    assert api.module(User, config=[{"userid": "ben@staff"}], state="deleted")["changed"]


def test_acl_names_a_group_that_is_not_synced_yet(api, monkeypatch):
    api.write("standin-directories.json", json.dumps({"staff": {"ops": ["ann"], "audit": ["cay"]}}))
    config = {
        "realm": {"config": [{"realm": "staff", "sync": "missing"}], "needed": ["audit-staff", "local", "other@pve"]},
        "acl": {"config": [{"path": "/", "ugid": "audit-staff", "roleid": "PVEAuditor"}]},
    }
    predicted = run(api, config, monkeypatch, check=True)
    assert (predicted["changed"], predicted["warnings"], api.writes) == (True, [], [])
    assert run(api, config, monkeypatch)["warnings"] == []
    assert api.writes == [
        ("POST", "/access/domains/staff/sync", {"scope": "both", "remove-vanished": "none"}),
        ("PUT", "/access/acl", {"path": "/", "roles": "PVEAuditor", "groups": "audit-staff"}),
    ]
    assert not run(api, config, monkeypatch)["changed"]


@pytest.mark.parametrize(("sync", "first", "second"), [("never", 0, 0), ("missing", 1, 0), ("always", 1, 1)])
def test_new_realm_is_synced_on_request(api, sync, first, second):
    api.write("standin-directories.json", json.dumps({"lab": {"all": ["dee"]}}))
    realm = {"realm": "lab", "type": "ldap", "server1": "192.0.2.31", "base_dn": "dc=lab", "user_attr": "uid"}
    for count in (first, second):
        result = api.module(Realm, config=[{**realm, "sync": sync, "sync_defaults_options": {"scope": "users"}}])
        assert [form["scope"] for _method, path, form in api.writes if path.endswith("/sync")] == ["users"] * count
        assert result["warnings"] == []


def test_failed_sync_fails_the_run(api):
    assert "Can't contact LDAP server" in api.module(Realm, config=[{"realm": "staff", "sync": "always"}])["msg"]
    assert "not an option of type pve" in api.module(Realm, config=[{"realm": "pve", "sync": "always"}])["msg"]


def test_user_with_an_umlaut_is_edited_and_removed(api):
    user = {"userid": "jörg@pve"}
    api.module(User, config=[user])
    assert "Größe" in str(api.module(User, config=[{**user, "comment": "Größe"}])["after"])
    assert api.writes[0][1] == "/access/users/j%F6rg@pve"
    assert api.module(Token, config=[{"tokenid": "jörg@pve!cli"}])["changed"]
    api.module(User, config=[user], state="deleted")
    assert "jörg" not in api.read("user.cfg")


@pytest.mark.parametrize("exists", [False, True])
def test_refused_write_fails_although_the_user_is_there(api, monkeypatch, exists):
    """The backup server stores a user before it sets the password, and then answers 400."""
    send = api.send

    def half_done(method, path, params, timeout):
        answer = send(method, path, params, timeout)
        if method != "GET" and "password" in params:
            raise ApiError(400, method, path, "change password failed")
        return answer

    if exists:
        api.call("POST", "/access/users", userid="eve@pve")
    monkeypatch.setattr(api, "send", half_done)
    user = {"userid": "eve@pve", "password": "long enough", "update_password": "always" if exists else "on_create"}
    result = api.module(User, config=[user])
    assert result["failed"] and "change password failed" in result["msg"]
    assert exists or (result["changed"] and "exists nevertheless" in result["msg"])


def test_removal_whose_second_call_is_refused_fails(api, monkeypatch):
    def delete(self, api, change, form):
        api.delete(self.address(change.key))
        raise ApiError(500, "DELETE", "/storage/files", "no quorum")

    monkeypatch.setattr(Group, "delete", delete)
    result = api.module(Group, config=[{"groupid": "local"}], state="deleted")
    assert result["failed"] and result["changed"]


def test_password_of_a_system_account_is_a_warning(api):
    result = api.module(User, config=[{"userid": "admin@pam", "password": "long enough"}], check=True)
    assert "replaces the password of the Linux account admin" in result["warnings"][0]


def test_node_without_a_resolver_file_is_gathered(api):
    assert not (api.root / "etc/resolv.conf").exists()
    assert "pve_datacenter_node_dns" not in gather.read(Api(FakeClient(api)), "node", gather.Found()).variables
