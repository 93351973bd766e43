# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a cluster needs on its backup servers, where secrets and keys go, and retention that has one place."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups import storages as backups
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.definitions import (
    new_secrets,
    storage_definitions,
)
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.observed import Observed
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.plan import plan_backups
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.storages import read_storages
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import Values

STORAGE = {"storage": "pbs", "host": "pbs1", "datastore": "store1", "namespace": "site/rack"}
KEY = {"kdf": None, "data": "canary-key", "fingerprint": "e5:99"}
PIN = [{"item": "pbs1", "fingerprint": "AA:BB"}]


@pytest.fixture(autouse=True)
def _lasting_keys(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PVE_LASTING_DIRECTORY", str(tmp_path))


def hosts(server: dict[str, Any] | None = None, **cluster: Any) -> dict[str, Any]:
    return {"pve1": cluster, "pbs1": {"inventory_hostname": "pbs1", "ansible_host": "192.0.2.31", **(server or {})}}


def read(storages, around):
    cluster = around["pve1"].get("pve_cluster_name", "pve1")
    server = backups.Server.read("pbs1", Values("pbs1", around["pbs1"], DataLoader()))
    return read_storages(storages or [STORAGE], {"pbs1": server}, "rack@pbs", cluster)


def plan(*storages, around=None, servers=(), known=None):
    around = around or hosts()
    return plan_backups("pve1", read(storages, around), around["pve1"], Observed.read(servers, known))


def findings_of(found):
    return list(map(str, found.findings))


def key_files_of(found):
    return [(storage.name, storage.key_file) for storage in found.unsaved]


def test_what_a_server_needs():
    found = plan()
    assert findings_of(found) == []
    assert found.accounts["pbs1"] == {
        "pbs_namespace": {"config": [{"store": "store1", "ns": "site"}, {"store": "store1", "ns": "site/rack"}]},
        "pbs_user": {"config": [{"userid": "rack@pbs"}]},
        "pbs_token": {
            "config": [
                {"tokenid": "rack@pbs!pbs", "comment": "Storage pbs of the cluster pve1", "regenerate": "always"}
            ]
        },
        "pbs_acl": {
            "config": [
                {"path": "/datastore/store1/site/rack", "ugid": "rack@pbs", "roleid": "DatastoreBackup"},
                {"path": "/datastore/store1/site/rack", "ugid": "rack@pbs!pbs", "roleid": "DatastoreBackup"},
            ]
        },
    }
    assert found.logins == [{"storage": "pbs", "server": "192.0.2.31", "username": "rack@pbs!pbs"}]


def test_the_root_namespace_does_not_bring_those_of_others_along():
    acls = plan({**STORAGE, "namespace": None}).accounts["pbs1"]["pbs_acl"]["config"]
    assert [(one["path"], one["propagate"]) for one in acls] == [("/datastore/store1", False)] * 2


@pytest.mark.parametrize(
    "storage, jobs",
    [
        ({"prune_backups": {"keep_daily": 7}}, []),
        ({}, [{"id": "nightly", "storage": "pbs", "prune_backups": "keep-last=3"}]),
    ],
)
def test_who_prunes_has_to_be_allowed_to(storage: dict[str, Any], jobs: list[dict[str, Any]]):
    found = plan({**STORAGE, **storage}, around=hosts(pve_backup_jobs=jobs))
    assert {one["roleid"] for one in found.accounts["pbs1"]["pbs_acl"]["config"]} == {"DatastorePowerUser"}
    assert findings_of(found) == []


def test_keeping_everything_is_not_pruning():
    found = plan({**STORAGE, "prune_backups": {"keep_all": True}})
    assert {one["roleid"] for one in found.accounts["pbs1"]["pbs_acl"]["config"]} == {"DatastoreBackup"}


@pytest.mark.parametrize(
    "known, new",
    [
        ({}, ["pbs"]),
        ({"pbs": {"defined": True, "secret": "none"}}, ["pbs"]),
        ({"pbs": {"defined": True, "secret": "refused"}}, ["pbs"]),
        ({"pbs": {"defined": True, "secret": "works"}}, []),
    ],
)
def test_a_secret_is_made_where_none_works(known: dict[str, Any], new: list[str]):
    found = plan(known=known, servers=PIN)
    assert found.new == new
    assert found.accounts["pbs1"]["pbs_token"]["config"][0]["regenerate"] == ("always" if new else "never")
    assert found.logins[0]["fingerprint"] == "AA:BB"


@pytest.mark.parametrize(
    ("comment", "secret", "found"),
    [
        ("Storage pbs of the cluster rack", "none", None),
        ("Storage pbs of the cluster other", "works", None),
        ("Storage pbs of the cluster other", "none", "Storage pbs of the cluster other"),
        ("", "refused", "none"),
    ],
)
def test_a_token_of_somebody_else_gets_no_new_secret(comment: str, secret: str, found: str | None):
    servers = [{**PIN[0], "tokens": {"rack@pbs!pbs": comment}}]
    around = hosts(pve_cluster_name="rack")
    told = findings_of(plan(around=around, servers=servers, known={"pbs": {"defined": False, "secret": secret}}))
    assert told == (
        []
        if found is None
        else [
            "pve1: pve_backup_storages[pbs].token: rack@pbs!pbs on pbs1 was not created for this cluster"
            f" (comment: {found}, expected: Storage pbs of the cluster rack). A new secret would lock out whoever uses it."
            " Choose another user or token, or delete this one"
        ]
    )


def test_a_server_that_cannot_be_reached_stops_the_run():
    told = findings_of(plan(known={"pbs": {"defined": True, "secret": "unreachable", "reason": "no route."}}))
    assert told == ["pve1: pve_backup_storages[pbs].server: cannot reach the backup server at 192.0.2.31: no route"]


def definitions(
    *storages: dict[str, Any], known: dict[str, Any] | None = None, secrets: bool = True
) -> list[dict[str, Any]]:
    accounts = [accounts_on("pbs1", secrets={"rack@pbs!pbs": "canary-secret"}) if secrets else accounts_on("pbs1")]
    return storage_definitions(read(storages, hosts()), Observed.read(PIN, known or {}), new_secrets(accounts))


def accounts_on(server: str, **result: Any) -> dict[str, Any]:
    return {"item": server, "modules": {"pbs_token": result}}


def test_a_new_secret_is_handed_over_and_an_old_one_is_not_needed():
    definition = {
        "storage": "pbs",
        "type": "pbs",
        "server": "192.0.2.31",
        "datastore": "store1",
        "username": "rack@pbs!pbs",
        "content": ["backup"],
        "namespace": "site/rack",
        "fingerprint": "AA:BB",
    }
    assert definitions() == [{**definition, "password": "canary-secret", "update_password": "always"}]
    assert definitions(secrets=False) == [definition]


def test_the_secret_of_another_server_is_not_taken():
    accounts = [accounts_on("pbs2", secrets={"rack@pbs!pbs": "canary-secret"})]
    assert (
        "password"
        not in storage_definitions(read([STORAGE], hosts()), Observed.read(PIN, {}), new_secrets(accounts))[0]
    )


def test_a_certificate_that_nodes_trust_is_not_pinned():
    storage = {**STORAGE, "pin": False, "server": "backup.example.org", "port": 443, "nodes": ["pve1"], "disable": True}
    assert definitions(storage, secrets=False)[0] == {
        "storage": "pbs",
        "type": "pbs",
        "server": "backup.example.org",
        "datastore": "store1",
        "username": "rack@pbs!pbs",
        "content": ["backup"],
        "namespace": "site/rack",
        "port": 443,
        "nodes": ["pve1"],
        "disable": True,
    }
    assert plan(storage, servers=PIN).logins[0] == {
        "storage": "pbs",
        "server": "backup.example.org",
        "username": "rack@pbs!pbs",
        "port": 443,
    }


def test_a_key_is_made_once_saved_and_never_replaced(tmp_path: Path):
    file = tmp_path / "rack.key"
    storage = {**STORAGE, "encryption_key_file": str(file)}
    encrypted = {"pbs": {"defined": True, "secret": "works", "encryption_key": "e5:99"}}

    assert key_files_of(plan(storage)) == [("pbs", str(file))]
    assert definitions(storage)[0]["encryption_key"] == "autogen"
    # the storage is there, and the run ended before the key was saved
    assert key_files_of(plan(storage, known=encrypted)) == [("pbs", str(file))]
    assert "encryption_key" not in definitions(storage, known=encrypted)[0]

    file.write_text(json.dumps(KEY))
    assert key_files_of(plan(storage, known=encrypted)) == []
    assert "encryption_key" not in definitions(storage, known=encrypted)[0]
    # a new cluster gets the old key
    assert json.loads(definitions(storage)[0]["encryption_key"]) == KEY

    file.write_text(json.dumps({**KEY, "fingerprint": "aa:aa"}))
    (told,) = findings_of(plan(storage, known=encrypted))
    assert "expected the cluster's encryption key e5:99, found aa:aa" in told
    assert "canary" not in told


def test_the_key_of_all_keys(tmp_path: Path):
    file = tmp_path / "master.pem"
    storage = {**STORAGE, "master_pubkey_file": str(file)}
    with pytest.raises(InputError, match="cannot be read"):
        definitions(storage)
    file.write_text("PEM")
    assert definitions(storage)[0]["master_pubkey"] == "UEVN"
    assert definitions(storage, known={"pbs": {"defined": True}})[0]["master_pubkey"] == "UEVN"
    file.unlink()
    assert "master_pubkey" not in definitions(storage, known={"pbs": {"defined": True}})[0]


PRUNE = {"id": "rack", "store": "store1", "schedule": "daily", "keep-daily": 7}


@pytest.mark.parametrize(
    "job, covers",
    [
        ({}, True),
        ({"ns": "site"}, True),
        ({"ns": "site/rack", "max_depth": 0}, True),
        ({"ns": "site", "max-depth": 0}, False),
        ({"max_depth": 1}, False),
        ({"ns": "sit"}, False),
        ({"ns": "site/rack/more"}, False),
        ({"store": "store2"}, False),
        ({"disable": True}, False),
        ({"keep-daily": None}, False),
    ],
)
def test_which_prune_jobs_are_about_a_namespace(job: dict[str, Any], covers: bool):
    (storage,) = read([STORAGE], hosts({"pbs_server_prune_jobs": [{**PRUNE, **job}]}))
    assert storage.server.pruning("store1", "site/rack") == (["rack"] if covers else [])


def test_retention_in_two_places_is_refused():
    around = hosts({"pbs_server_prune_jobs": [PRUNE]})
    assert findings_of(plan(around=around)) == []
    (told,) = findings_of(plan({**STORAGE, "prune_backups": {"keep_last": 1}}, around=around))
    assert "is already pruned by pbs_server_prune_jobs[rack] of pbs1" in told


def test_a_host_that_there_is_not():
    (told,) = findings_of(plan({**STORAGE, "host": "pbs9"}))
    assert told == "pve1: pve_backup_storages[pbs].host: no host `pbs9` in the inventory"


@pytest.mark.parametrize(
    "name, value", [("AWX_PRIVATE_DATA_DIR", "/tmp/awx_1"), ("AWX_ISOLATED_DATA_DIR", "/runner/artifacts/1")]
)
def test_a_disposable_job_generates_no_key(name: str, value: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setenv(name, value)
    storage = {**STORAGE, "encryption_key_file": str(tmp_path / "rack.key")}
    (told,) = findings_of(plan(storage, known={}))
    assert "a new key could not be kept: the files of this job are deleted" in told
    with pytest.raises(InputError, match="could not be kept"):
        definitions(storage)
    # a cluster that has a key keeps working, with a warning
    for known in (None, {"pbs": {"secret": "works", "encryption_key": "e5:99"}}):
        found = plan(storage, known=known)
        assert (findings_of(found), key_files_of(found)) == ([], [])
    findings = backups.findings("pve1", read_storages([storage], {}, "rack@pbs"), {})
    assert [one.warning for one in findings if "pbs.enc" in str(one)] == [True]


@pytest.mark.parametrize(
    "name, problem",
    [("empty", "contains no Proxmox key"), ("unmounted/key", "is not writable"), (".", "Is a directory")],
)
def test_an_unusable_key_file_generates_no_key(name: str, problem: str, tmp_path: Path):
    (tmp_path / "empty").touch()
    (tmp_path / "unmounted").symlink_to(tmp_path / "missing")
    storage = {**STORAGE, "encryption_key_file": str(tmp_path / name)}
    (told,) = findings_of(plan(storage, known={}))
    assert problem in told
    with pytest.raises(InputError, match=problem):
        definitions(storage)


def test_switches_as_text():
    assert "fingerprint" not in plan({**STORAGE, "pin": "false"}, servers=PIN).logins[0]
    assert backups.Server("pbs1", prune_jobs=[{**PRUNE, "disable": "yes"}]).pruning("store1", "") == []


@pytest.mark.parametrize("end", ["/", "/.", "/.."])
def test_a_key_file_needs_a_file_name(end: str, tmp_path: Path):
    (told,) = findings_of(plan({**STORAGE, "encryption_key_file": f"{tmp_path}/keys{end}"}))
    assert "expected a file, found the directory" in told


def test_no_key_is_saved_in_the_installed_collection(tmp_path: Path):
    file = tmp_path / "ansible_collections/baremetal/proxmox/playbooks/site.key"
    storage = {**STORAGE, "encryption_key_file": str(file)}
    (told,) = findings_of(plan(storage, known={}))
    assert "inventory_dir" in told
    found = plan(storage, known={"pbs": {"secret": "works", "encryption_key": "e5:99"}})
    assert (findings_of(found), key_files_of(found)) == ([], [])
    # one that is there is still read
    file.parent.mkdir(parents=True)
    file.write_text('{"fingerprint": "e5:99"}')
    wanted = read_storages([storage], {}, "rack@pbs")
    assert (findings_of(plan(storage, known={})), wanted[0].first_key()) == ([], file.read_text())
    assert [one.warning for one in backups.findings("pve1", wanted, {}) if "Move the key" in str(one)] == [True]
