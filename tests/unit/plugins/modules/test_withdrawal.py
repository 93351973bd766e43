# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an inventory has granted and no longer declares is taken back, and nothing else is."""

import json
import re
import socket
from types import SimpleNamespace

import pytest
import yaml
from ansible import template
from ansible.utils.vars import load_extra_vars
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall import lockout, rules
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.tracking import record
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes, resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import comparison
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import tracking
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources.phases import resources as phase
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.security.phases import security
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.shipping.subjects import reduced
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.model import Call
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Clone, Team, vms
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_security import key
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_tracking import Site
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_absent_items import run_with

TAGS = ("guest", "access", "firewall")
ALICE, BOB = {"userid": "alice@pve"}, {"userid": "bob@pve"}
ADMIN = {"path": "/", "ugid": "alice@pve", "roleid": "Administrator"}
AUDITOR = {**ADMIN, "roleid": "PVEAuditor"}
TOKEN = {"tokenid": "bob@pve!ci"}
HTTP = {"type": "in", "action": "ACCEPT", "macro": "HTTP", "source": "203.0.113.0/24"}
PING = {"type": "in", "action": "ACCEPT", "macro": "Ping"}
NO_HTTP = {**HTTP, "action": "DROP"}
PATHS = {
    "cluster": "/cluster/firewall/rules",
    "node": "/nodes/pve1/firewall/rules",
    "guest": "/nodes/pve1/qemu/120/firewall/rules",
}


class Office(Team):
    def run_site(self, variables, only=TAGS):
        """Apply the lists of the cluster and of its node, and return the lines of the run."""
        done = self.site(variables, only=only)
        host, _call = self.describe(variables, only=only)
        step = phase.NODE.steps["node_options.node"]
        for call in step.work(host):
            result = self.run_module(resources, **reduced("resources", tracking.recorded(host, step, call).arguments))
            assert not result["failed"], result["msg"]
            done += result.get("done", [])
        return done

    def refusal(self, variables):
        stored = self.record.read_text()
        result = self.attempt(variables, only=TAGS)
        assert (result["failed"], self.writes, self.record.read_text()) == (True, [], stored), result
        return result["msg"]

    def roles(self):
        return sorted(f"{row['ugid']} {row['roleid']}" for row in self.call("GET", "/access/acl"))

    def account(self, name):
        return self.call("GET", f"/access/users/{name}")

    def rules(self, place):
        return [rules.shown(row) for row in self.call("GET", PATHS[place])]

    def forget_grants(self):
        """Leave the record as release 0.7.0 has written it."""
        data = json.loads(self.record.read_text())
        earlier = ("name", "sources", "declared", "former", "members", "without_members", "revisions")
        self.record.write_text(json.dumps({key: data[key] for key in earlier}))


def access(*acls, users=(ALICE,), **more):
    return {"pve_access_users": list(users), "pve_access_acls": list(acls), **more}


def firewall(place, *listed):
    if place == "guest":
        return {
            "pve_guest_vms": vms(120),
            "pve_guest_firewalls": [{"vmid": 120, "enable": False, "rules": list(listed)}],
        }
    return {"pve_firewall_rules" if place == "cluster" else "pve_firewall_node_rules": list(listed)}


@pytest.fixture
def office(tmp_path, monkeypatch):
    return Office(tmp_path, monkeypatch)


@pytest.fixture
def staffed(office):
    office.run_site(access(ADMIN))
    return office


@pytest.mark.parametrize("state", ["merged", "replaced"])
def test_edited_role_and_deleted_lines_are_withdrawn(office, state):
    bob = {**BOB, "email": "bob@example.org"}
    office.run_site(access(ADMIN, {**ADMIN, "ugid": "bob@pve"}, users=[ALICE, bob], pve_access_tokens=[TOKEN]))
    office.call("POST", "/access/users", userid="eve@pve")
    office.call("PUT", "/access/acl", path="/", users="eve@pve", roles="PVEAdmin")
    edited = access(AUDITOR, pve_access_tokens=[], pve_access_state=state)
    page = office.plan(edited)
    assert (len(office.lines), "No longer in the inventory" in page) == (5, False)
    assert len(office.run_site(edited)) == 5
    assert office.roles() == ["alice@pve PVEAuditor", "eve@pve PVEAdmin"]
    found = office.account("bob@pve")
    assert (found["enable"], found["email"], found.get("tokens") or {}) == (0, "bob@example.org", {})
    assert office.account("eve@pve")["enable"] == 1
    assert (office.run_site(edited), office.warned) == ([], "")
    assert "No longer in the inventory" not in office.plan(edited)


def test_what_is_granted_again_by_hand_stays(staffed):
    staffed.run_site(access(users=[]))
    staffed.call("PUT", "/access/users/alice@pve", enable=1)
    staffed.call("PUT", "/access/acl", path="/", users="alice@pve", roles="Administrator")
    assert (staffed.run_site(access(users=[])), staffed.roles()) == ([], ["alice@pve Administrator"])


@pytest.mark.parametrize("was_enabled", [True, False])
def test_user_who_returns_is_only_enabled_if_a_run_has_disabled_them(staffed, was_enabled):
    staffed.call("PUT", "/access/users/alice@pve", enable=int(was_enabled))
    for variables in (access(users=[]), access(users=[]), access()):
        staffed.run_site(variables)
    assert staffed.account("alice@pve")["enable"] == was_enabled
    staffed.call("PUT", "/access/users/alice@pve", enable=0)
    assert staffed.run_site(access()) == []


def test_groups_leave_with_their_option(office):
    groups = {"pve_access_groups": [{"groupid": "admins"}, {"groupid": "guests"}]}
    office.run_site(access(users=[{**ALICE, "groups": ["admins"]}], **groups))
    office.call("PUT", "/access/users/alice@pve", groups="admins,guests")
    assert office.run_site(access(**groups)) == ["update user alice@pve: groups -admins"]
    assert office.account("alice@pve")["groups"] == ["guests"]


def test_root_is_never_disabled(office):
    office.run_site(access(users=[{"userid": "root@pam", "email": "root@example.org"}]))
    assert office.run_site(access(users=[])) == []


def test_token_that_an_acl_entry_names_is_refused(office):
    entry = {**AUDITOR, "ugid": TOKEN["tokenid"]}
    office.run_site(access(entry, users=[BOB], pve_access_tokens=[TOKEN]))
    assert "still names it" in office.refusal(access(entry, users=[BOB], pve_access_tokens=[]))


@pytest.mark.parametrize("place", PATHS)
@pytest.mark.parametrize("edited", [NO_HTTP, {**HTTP, "source": "203.0.113.8/29"}])
def test_edited_rule_takes_the_place_of_the_old_one(office, place, edited):
    office.run_site(firewall(place, HTTP))
    office.call("POST", PATHS[place], type="in", action="ACCEPT", macro="SSH", enable=1)
    office.run_site(firewall(place, edited))
    assert office.rules(place) == ["in ACCEPT SSH", rules.shown(edited)]
    assert office.run_site(firewall(place, edited)) == []
    office.run_site(firewall(place))
    assert office.rules(place) == ["in ACCEPT SSH"]


def test_withdrawal_does_not_lock_the_controller_out(office, monkeypatch):
    ssh = {**HTTP, "macro": "SSH"}
    web = {"type": "in", "action": "ACCEPT", "proto": "tcp", "dport": "8006"}
    office.run_site(firewall("cluster", ssh, web))
    office.call("PUT", "/cluster/firewall/options", enable=1)
    monkeypatch.setattr(lockout, "needed", lambda _api: ({"203.0.113.9"}, {22}))
    result = office.attempt(firewall("cluster", web), only=TAGS)
    assert (result["failed"], office.writes, "203.0.113.9" in result["msg"]) == (True, [], True)


def test_guest_that_leaves_the_inventory_keeps_its_rules(office):
    office.run_site(firewall("guest", HTTP))
    assert office.run_site({"pve_guest_vms": [], "pve_guest_firewalls": []}) == []
    office.run_site(firewall("guest", PING))
    assert office.rules("guest") == ["in ACCEPT Ping"]


@pytest.mark.parametrize("handle", ["vm 120", "guest_firewall 120"])
def test_guest_without_its_firewall_is_refused_until_it_is_handed_over(office, handle):
    office.run_site(firewall("guest", HTTP))
    without = {"pve_guest_vms": vms(120), "pve_guest_firewalls": []}
    assert 'pve_untracked: ["guest_firewall 120"]' in office.refusal(without)
    for variables in ({**without, "pve_untracked": [handle]}, without):
        assert office.run_site(variables) == []
    assert office.rules("guest") == [rules.shown(HTTP)]


def test_missing_variable_is_refused_before_any_change(staffed):
    staffed.run_site({"pve_access_users": [ALICE]}, only=["guest"])
    message = staffed.refusal({"pve_access_users": [ALICE, BOB]})
    assert "pve_access_acls is no longer defined" in message
    staffed.plan({"pve_access_users": [ALICE]})
    assert [one["kind"] for one in staffed.lines] == ["problem"]
    (line,) = re.findall(r"(?m)^ +(- .*)$", message)
    staffed.run_site(access(*yaml.safe_load(line)))
    assert (staffed.roles(), staffed.run_site({"pve_access_users": [ALICE]})) == ([], [])


def test_missing_variable_is_no_problem_once_its_objects_are_gone(staffed):
    staffed.call("PUT", "/access/acl", path="/", users="alice@pve", roles="Administrator", delete=1)
    assert staffed.run_site({"pve_access_users": [ALICE], "pve_access_state": "merged"}) == []


def trusted(text):
    return template.trust_as_template(text)


def test_missing_part_of_a_list_is_refused(office):
    joined = {"pve_access_users": [ALICE], "pve_access_acls": trusted("{{ ours + theirs | default([]) }}")}
    office.run_site({**joined, "ours": [AUDITOR], "theirs": [ADMIN]})
    assert "theirs is no longer defined" in office.refusal({**joined, "ours": [AUDITOR]})
    office.run_site(access(AUDITOR))
    assert office.roles() == ["alice@pve PVEAuditor"]


@pytest.mark.parametrize("is_renamed", [False, True])
def test_missing_file_is_refused_although_another_sets_the_variable(office, tmp_path, is_renamed):
    folder = tmp_path / "inventory/group_vars"
    folder.mkdir(parents=True)
    for name in ("all.yml", "pve.yml"):
        (folder / name).write_text("pve_access_acls: []\n")
    place = {"ansible_inventory_sources": [str(folder.parent)]}
    office.run_site(access(ADMIN, **place))
    (folder / "pve.yml").rename(folder / "pve.yaml" if is_renamed else tmp_path / "pve.yml")
    if is_renamed:
        office.run_site(access(**place))
        assert office.roles() == []
    else:
        assert "a file that has set pve_access_acls is missing" in office.refusal(access(**place))


class HostVariables(dict):
    raw_get = dict.__getitem__


@pytest.mark.parametrize("source", ["extra variable", "play", "set_fact"])
def test_list_from_outside_the_inventory_withdraws_nothing(staffed, monkeypatch, source):
    replaced = access(AUDITOR)
    hostvars = HostVariables(pve1=access(ADMIN) if source == "play" else dict(replaced))
    facts = {"pve1": {"pve_access_acls": []}} if source == "set_fact" else {}
    hostvars._variable_manager = SimpleNamespace(_nonpersistent_fact_cache=facts, _vars_cache={})
    with monkeypatch.context() as patch:
        extra = {"pve_access_acls" if source == "extra variable" else "other": []}
        patch.setattr(load_extra_vars, "extra_vars", extra, raising=False)
        staffed.site({**replaced, "hostvars": hostvars})
    assert "pve_access_acls does not come from the inventory" in staffed.warned
    assert staffed.site(access(ADMIN)) == []
    assert staffed.roles() == ["alice@pve Administrator", "alice@pve PVEAuditor"]


@pytest.mark.parametrize(("key", "is_withdrawn"), [("password", True), ("userid", False)])
def test_extra_variable_only_counts_where_it_says_who_has_access(office, monkeypatch, key, is_withdrawn):
    office.run_site(access(users=[ALICE, BOB]))
    monkeypatch.setattr(load_extra_vars, "extra_vars", {"given": "alice@pve"}, raising=False)
    office.site(access(users=[{**ALICE, key: trusted("{{ given }}")}], given="alice@pve"))
    assert office.account("bob@pve")["enable"] != is_withdrawn


def test_missing_list_of_ssh_keys_is_refused(office):
    def ask(**variables):
        request = tracking.recording(office.describe(variables)[0], tracking.NODE, [])
        return office.run_module(planned_changes, steps=[], tracking=[request])["refusals"]

    assert ask(pve_security_ssh_keys=[key(1), key(2)]) == ask(pve_security_ssh_keys=[key(1)]) == []
    (refusal,) = ask()
    assert "ssh_key admin1 has left the inventory, but pve_security_ssh_keys is no longer defined" in refusal
    assert ask(pve_untracked=["ssh_key admin1"]) == ask() == []


def test_replaced_list_of_ssh_keys_is_not_exclusive(tmp_path, monkeypatch):
    (tmp_path / "hosts.yml").write_text("pve_security_ssh_keys: []\n")
    run = run_with(ansible_inventory_sources=[str(tmp_path / "hosts.yml")], pve_security_ssh_keys=[key(1)])
    assert [call.arguments.get("exclusive") for call in security.machine(run.own)] == [True]
    monkeypatch.setattr(load_extra_vars, "extra_vars", {"pve_security_ssh_keys": []}, raising=False)
    assert [call.arguments.get("exclusive") for call in security.machine(run.own)] == [False]


def test_tags_postpone_a_withdrawal(staffed):
    staffed.run_site(access(), only=["guest", "firewall"])
    assert staffed.roles() == ["alice@pve Administrator"]
    staffed.run_site(access())
    assert staffed.roles() == []


@pytest.mark.parametrize("difference", ["path", "controller"])
def test_resemblance_withdraws_nothing(office, monkeypatch, difference):
    office.run_site(access(ADMIN, users=[ALICE, BOB]))
    other = access(users=[ALICE, BOB])
    if difference == "path":
        other["ansible_inventory_sources"] = ["/other"]
    else:
        monkeypatch.setattr(socket, "gethostname", lambda: "another")
    assert "pve_inventory_name" in office.refusal(other)
    assert office.run_site({**other, "pve_inventory_name": "other"}) == []


def pool(*vmids, **more):
    return {"pve_guest_vms": vms(120, 130), "pve_access_pools": [{"poolid": "prod", "vms": list(vmids)}], **more}


def test_resemblance_takes_no_member_out(office):
    office.site(pool(120, 130))
    copy = {"ansible_inventory_sources": ["/other"]}
    assert "130 in `vms` of pool prod. An inventory that resembles" in office.held_back(pool(120, **copy))
    assert office.site(pool(120, pve_inventory_name="rack", **copy)) == ["update pool prod: vms -130"]


def test_replaced_list_takes_no_member_out(office, tmp_path, monkeypatch):
    (tmp_path / "hosts.yml").write_text("pve_access_pools: []\n")
    place = {"ansible_inventory_sources": [str(tmp_path / "hosts.yml")]}
    office.site(pool(120, **place))
    with monkeypatch.context() as patch:
        patch.setattr(load_extra_vars, "extra_vars", {"pve_access_pools": []}, raising=False)
        assert office.site(pool(130, **place)) == ["update pool prod: vms +130"]
    assert office.site(pool(120, **place)) == []


def test_named_inventory_is_the_same_at_any_path(office):
    office.run_site(access(ADMIN))
    office.run_site(access(ADMIN, pve_inventory_name="rack"))
    office.run_site(access(pve_inventory_name="rack", ansible_inventory_sources=["/other"]))
    assert office.roles() == []


def test_record_of_an_earlier_name_keeps_no_grant_in_silence(office):
    office.run_site(access(ADMIN, pve_inventory_name="old"))
    office.site(access(ADMIN, pve_inventory_name="new"))
    assert office.warned == ""
    assert f"{office.record} declares it" in office.refusal(access(pve_inventory_name="new"))
    office.record.unlink()
    office.run_site(access(pve_inventory_name="new"))
    assert office.roles() == []


def test_grant_that_leaves_with_the_name_is_named(office):
    office.run_site(access(ADMIN, pve_inventory_name="old"))
    assert office.site(access(pve_inventory_name="new")) == []
    assert re.search("under the name `old`.*: acl / alice@pve Administrator", office.warned)


@pytest.mark.parametrize("obstacle", ["tags", "failure"])
def test_item_that_no_run_has_reached_is_not_withdrawn(office, obstacle):
    office.run_site(access())
    office.call("PUT", "/access/acl", path="/", users="alice@pve", roles="Administrator")
    if obstacle == "tags":
        office.run_site(access(ADMIN), only=["guest"])
    else:
        assert office.attempt(access(ADMIN, pve_access_roles=[{"roleid": "PVEReserved"}]))["failed"]
    assert (office.run_site(access()), office.roles()) == ([], ["alice@pve Administrator"])


def test_grant_of_a_run_that_has_failed_later_is_withdrawn(office):
    assert office.attempt(access(ADMIN, **firewall("cluster", {**HTTP, "source": "+unknown"})), only=TAGS)["failed"]
    assert office.roles() == ["alice@pve Administrator"]
    office.run_site(access(AUDITOR))
    assert office.roles() == ["alice@pve PVEAuditor"]


def test_token_is_withdrawn_after_its_permissions(office):
    office.run_site(access({**ADMIN, "ugid": TOKEN["tokenid"]}, users=[BOB], pve_access_tokens=[TOKEN]))
    assert len(office.run_site(access(users=[BOB], pve_access_tokens=[]))) == 2
    assert TOKEN["tokenid"] not in (office.pve / "user.cfg").read_text()


def test_what_another_inventory_declares_stays(staffed):
    staffed.run_site(access(ADMIN, pve_inventory_name="other", ansible_inventory_sources=["/other"]))
    assert staffed.site(access()) == []
    assert "another inventory declares it" in staffed.warned


@pytest.mark.parametrize("options", [(), ("--depth=1",)])
def test_every_clone_is_the_same_inventory(office, tmp_path, options):
    origin = Clone(tmp_path / "origin")
    office.run_site(access(ADMIN, **Clone(tmp_path / "ana", origin).variables))
    origin.commit()
    office.run_site(access(AUDITOR, **Clone(tmp_path / "ben", origin, *options).variables))
    assert office.roles() == ["alice@pve PVEAuditor"]


def test_inventories_that_git_ignores_are_not_the_same(office, tmp_path):
    ana = Clone(tmp_path / "ana")
    ben = Clone(tmp_path / "ben", ana)
    for clone in (ana, ben):
        (clone.directory / ".gitignore").write_text("*\n")
    office.run_site(access(ADMIN, users=[ALICE, BOB], **ana.variables))
    assert "nothing proves" in office.refusal(access(users=[ALICE, BOB], **ben.variables))


def test_first_run_after_an_earlier_release_only_lists_what_was_dropped(staffed):
    staffed.forget_grants()
    for _run in range(2):
        staffed.site(access(AUDITOR))
        assert '{"path": "/", "ugid": "alice@pve", "roleid": "Administrator", "state": "absent"}' in staffed.warned
    (handles,) = re.findall(r"pve_untracked: (\[.*\])", staffed.warned)
    for variables in (access(AUDITOR, pve_untracked=json.loads(handles)), access()):
        staffed.site(variables)
        assert staffed.warned == ""
    assert staffed.roles() == ["alice@pve Administrator"]


def test_backup_server_takes_back_all_but_what_the_storages_need(tmp_path, monkeypatch):
    server = Site("pbs_acl", tmp_path, monkeypatch)

    def apply(*users, tokens=(), acls=()):
        lists = {"pbs_server_users": list(users), "pbs_server_tokens": list(tokens), "pbs_server_acls": list(acls)}
        storages = [{"storage": "pbs", "host": "pve1", "datastore": "store1"}]
        run = run_with(pve_backup_storages=storages, pve_backup_user="rack@pbs", ansible_host="192.0.2.9", **lists)
        run.variables["hostvars"] = HostVariables(pve1=run.variables)
        step = STEPS["backup_server.configuration"]
        (call,) = (one for one in step.work(run.own) if isinstance(one, Call))

        def start(connect):
            with monkeypatch.context() as patch:
                patch.setattr(batch.Connections, "client", lambda own, _runner: connect(own.module))
                resources.main()

        result = server.subject.api.run(start, **reduced("resources", tracking.recorded(run.own, step, call).arguments))
        assert not result["failed"], result["msg"]
        return result.get("done", [])

    entry = {"path": "/", "ugid": "eva@pbs", "roleid": "Admin"}
    apply({"userid": "eva@pbs"}, {"userid": "rack@pbs"}, tokens=[{"tokenid": "eva@pbs!ci"}], acls=[entry])
    assert sorted(line.split(":")[0] for line in apply()) == [
        "delete pbs_acl / eva@pbs Admin",
        "delete pbs_token eva@pbs!ci",
        "update pbs_user eva@pbs",
    ]


@pytest.mark.parametrize(("shared", "fails"), [(False, True), (True, False)])
def test_dropped_object_is_drift(shared, fails):
    compared = {"planned": [], "undeclared": [{"former": True, "shared": shared}, {"former": False, "shared": False}]}
    run = run_with(pve_plan_fail=True, __pve_plan={"lines": []}, __pve_compared=compared)
    assert bool(list(comparison.verdict(run.own))) == fails


def test_untracked_hands_a_grant_over(staffed):
    for variables in (access(pve_untracked=["acl / alice@pve Administrator"]), access()):
        assert (staffed.site(variables), staffed.warned) == ([], "")


def test_untracked_rule_may_have_its_macro_as_in_the_inventory(office):
    office.run_site(firewall("cluster", HTTP))
    handle = "firewall_rule in ACCEPT HTTP source=203.0.113.0/24"
    assert office.run_site({**firewall("cluster"), "pve_untracked": [handle]}) == []


def test_doubt_does_not_stop_a_repair(staffed):
    assert staffed.site({"pve_access_users": [ALICE, BOB], "__pve_builds": True}) == ["create user bob@pve"]
    assert "no longer defined" in staffed.refusal({"pve_access_users": [ALICE, BOB]})


def test_record_of_a_later_release_is_left_alone(staffed):
    later = json.dumps({**json.loads(staffed.record.read_text()), "format": record.FORMAT.number + 1})
    staffed.record.write_text(later)
    staffed.site(access(ADMIN, users=[ALICE, BOB]))
    assert ("newer release" in staffed.warned, staffed.record.read_text()) == (True, later)
