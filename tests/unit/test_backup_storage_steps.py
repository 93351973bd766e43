# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keys, addresses and permissions of the storages on backup servers, from the inventory to the calls."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.phases import backup, file_backup, survivors
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.phases import guest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.model import Problem
from test_backup_inventories import GUESTS, STORAGE, TOKEN, WIKI, host

ACME = {"ansible_host": "192.0.2.31", "pbs_server_certificate_domains": [{"domain": "pbs1.example.org"}]}
SERVERS = {"results": [{"item": "pbs1", "fingerprint": "AA"}]}
OLD = {"defined": True, "secret": "works", "server": "192.0.2.31", "datastore": "store1"}
POWER = {"path": "/datastore/store1/rack", "ugid": "prod@pbs", "roleid": "DatastorePowerUser"}


def node(storage=(), known=(), results=(), cluster=(), **servers):
    cluster = {"pve_backup_storages": [STORAGE | dict(storage)], **dict(cluster)}
    answers = {"__pve_backup_servers": SERVERS, "__pve_backup_known": {"storages": {"pbs": dict(known)}}}
    return host("pve1", cluster, answers | dict(results), **servers)


def define(given):
    (call,) = backup.storages(given)
    (definition,) = call.arguments["config"]
    return definition["server"], definition["fingerprint"], definition.get("recreate", False)


def list_revoked(calls):
    entries = [entry for call in calls for entry in call.arguments["config"]["pbs_acl"]["config"]]
    return [(entry["ugid"], entry["roleid"]) for entry in entries if entry.get("state") == "absent"]


@pytest.fixture(name="key")
def fixture_key(tmp_path, monkeypatch):
    monkeypatch.setenv("PVE_LASTING_DIRECTORY", str(tmp_path))
    return tmp_path / "my secrets/rack.key"


@pytest.mark.parametrize("known", [{}, {"encryption_key": "e5:99"}])
def test_no_key_is_generated_in_a_temporary_directory(known):
    problems = list(backup.check(node({"encryption_key_file": "/tmp/no-such-home/rack.key"}, known)))
    assert ["could not be kept: it is in a temporary directory" in problem for problem in problems] == [True] * (
        not known
    )


@pytest.mark.parametrize(("keys", "text"), [(["e5:99"], "need the key e5:99"), (None, "may have encrypted"), ([], "")])
def test_no_key_is_generated_beside_encrypted_backups(key, keys, text):
    storage, place = {"encryption_key_file": str(key)}, {"store": "store1", "ns": "rack"}
    (call,) = backup.existing_keys(node(storage))
    assert (call.on, call.arguments) == ("pbs1", {"namespaces": [place]})
    answer = {"__pve_backup_existing_keys": {"results": [{"item": "pbs1", "namespaces": [place | {"keys": keys}]}]}}
    assert [text in problem for problem in backup.check(node(storage, results=answer))] == [True] * bool(text)


@pytest.mark.parametrize("has_master_key", [False, True])
def test_missing_master_key_is_not_ignored(key, has_master_key):
    known = OLD | {"encryption_key": "e5:99", "has_master_key": has_master_key}
    problems = backup.check(node({"master_pubkey_file": str(key)}, known))
    assert ["does not exist" in problem for problem in problems] == [True] * (not has_master_key)


def test_server_is_not_asked_if_there_is_a_key(key):
    storage = {"encryption_key_file": str(key)}
    assert list(backup.existing_keys(node(storage, {"encryption_key": "e5:99"}))) == []
    key.parent.mkdir()
    key.write_text(json.dumps({"data": "canary", "fingerprint": "e5:99"}))
    assert list(backup.existing_keys(node(storage))) == []


def test_run_that_saves_a_key_says_how_to_keep_it(key, tmp_path):
    storage, saved = {"encryption_key_file": str(key)}, {"__pve_backup_keys": {"results": [{"item": "pbs"}]}}
    assert list(backup.new_keys(node(storage, results=saved))) == []
    key.parent.mkdir()
    key.write_text("canary")
    (tmp_path / ".git").mkdir()
    (note,) = backup.new_keys(node(storage, results=saved))
    assert "no backup can be restored" in note
    assert f"ansible-vault encrypt '{key}' && git add --force '{key}'" in note
    assert list(backup.new_keys(node(storage))) == []


@pytest.mark.parametrize(
    ("storage", "known", "expected"),
    [
        ({}, {}, ("pbs1.example.org", None, False)),
        ({}, OLD, ("pbs1.example.org", None, True)),
        ({}, OLD | {"datastore": "other"}, ("pbs1.example.org", None, False)),
        ({"server": "PBS1.example.org"}, {}, ("PBS1.example.org", None, False)),
        ({"pin": True}, OLD, ("192.0.2.31", "AA", False)),
        ({"server": "192.0.2.31"}, OLD, ("192.0.2.31", "AA", False)),
    ],
)
def test_acme_certificate_is_not_pinned(storage, known, expected):
    assert define(node(storage, known, pbs1=ACME)) == expected


def test_other_certificates_are_pinned():
    assert define(node()) == ("192.0.2.31", "AA", False)


def test_new_storage_outside_the_acme_domains_is_refused():
    (problem,) = backup.check(node({"server": "10.0.0.1"}, pbs1=ACME))
    assert "or set pin: true" in problem
    assert list(backup.check(node({"server": "10.0.0.1", "pin": True}, pbs1=ACME))) == []


def test_storage_stays_if_the_domain_cannot_be_reached():
    given = node(known=OLD | {"secret": "unreachable"}, pbs1=ACME)
    (problem,) = backup.check(given)
    assert "To stay at 192.0.2.31, set pin: true" in problem
    assert list(backup.storages(given)) == []


def test_cluster_loses_the_right_to_prune():
    both = [("prod@pbs", "DatastorePowerUser"), ("prod@pbs!pbs", "DatastorePowerUser")]
    assert list_revoked(backup.accounts(node())) == both
    assert list_revoked(backup.accounts(node({"prune_backups": "keep-last=3"}))) == []
    assert list_revoked(backup.accounts(node(pbs1={"pbs_server_acls": [POWER]}))) == both[1:]


def test_user_keeps_the_right_to_prune_for_its_other_storage():
    second = STORAGE | {"storage": "second", "prune_backups": "keep-last=3"}
    given = node(cluster={"pve_backup_storages": [STORAGE, second]})
    assert list_revoked(backup.accounts(given)) == [("prod@pbs!pbs", "DatastorePowerUser")]


@pytest.mark.parametrize(
    ("notes", "cluster", "is_problem"),
    [("wiki", {}, True), ("", {}, True), ("other", {}, False), ("wiki", {"pve_restore_exclude": [120]}, False)],
)
def test_plan_of_a_new_cluster_marks_the_guests_with_backups(notes, cluster, is_problem):
    saved = {"vmid": 120, "type": "lxc", "time": 9, "size": 1, "notes": notes, "damaged": False, "fingerprint": None}
    namespace = {"store": "store1", "ns": "rack", "backups": [saved | {"owner": "prod@pbs!pbs"}]}
    results = {"__pve_survivors": {"results": [{"item": "pbs1", "namespaces": [namespace]}]}}
    (text,) = survivors.notes(host("pve1", cluster, results), {"container 120"})
    assert (isinstance(text, Problem), "playbooks/restore.yml" in text) == (is_problem, True)


def test_backup_server_in_a_guest_is_created_anew():
    cluster = {"pve_guests": [GUESTS[0] | {"address": "192.0.2.31/24"}, GUESTS[1]]}
    assert guest.modules(host("pve1", cluster))["container"]["ignore_backups"] == ["120"]


ONLY_WIKI = WIKI | {"guests": ["wiki"]}
ABSENT = {"name": "old", "guests": ["wiki"], "state": "absent"}


@pytest.mark.parametrize(
    ("cluster", "revokes"),
    [
        ({"pve_backup_files": [ABSENT]}, True),
        ({"pve_backup_files": [ONLY_WIKI | {"storage": None, "nfs": "nas:/a", "keep": 2}]}, True),
        ({"pve_backup_files": [ONLY_WIKI], "pve_guests": [GUESTS[0] | {"state": "absent"}]}, True),
        ({"pve_backup_files": [ABSENT, ONLY_WIKI]}, False),
    ],
)
def test_guest_loses_its_permissions_with_its_last_job(cluster, revokes):
    revoked = [("prod-files@pbs", "DatastoreBackup"), (TOKEN, "DatastoreBackup")]
    assert list_revoked(file_backup.accounts(host("pve1", cluster))) == revoked * revokes
