# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keys of a storage on a backup server, and the test backup that proves them."""

import base64
import json
import os
import time
from types import SimpleNamespace

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import backup_proof, master_key
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups import file_backup
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.modules import storage_pbs_test
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.options import FileBackupOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Change, Present
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import read_options, spec_of
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.modules import pbs_test_cleanup
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources import storage_keys
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.phases import backup
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient, run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.pbs_pair import (  # noqa: F401  pylint: disable=unused-import
    TOKEN,
    fixture_pair,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_backup_plan import findings_of, plan
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519, rsa

from pbsstandin import lay, stores  # isort: skip
from pvestandin.pbsclient import crypt  # isort: skip

PEM, SPKI = serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo


def public(bits, variant=1, form=SPKI):
    """Only the length of the modulus matters, and finding primes takes seconds."""
    return rsa.RSAPublicNumbers(65537, 2 ** (bits - 1) + variant).public_key().public_bytes(PEM, form).decode()


def encoded(text):
    return base64.b64encode(text.encode()).decode()


@pytest.fixture(name="site")
def fixture_site(pair, monkeypatch):
    monkeypatch.setattr(storage_keys, "Machine", lambda: pair.machine)
    pair.grant()
    pair.secrets = pair.root / "etc/pve/priv/storage"
    pair.storage = lambda **more: pair.node.module(Storage, config=[{"storage": "pbs", **more}])
    monkeypatch.setattr(storage_pbs_test, "Machine", lambda: pair.machine)

    def start(connect):
        monkeypatch.setattr(storage_pbs_test, "Client", SimpleNamespace(local=lambda reads: connect(None)))
        storage_pbs_test.StoragePbsTest().run()

    pair.test = lambda **more: pair.node.run(start, **{"storages": ["pbs"], **more})
    pair.groups = lambda: [
        one["backup-id"] for one in pair.pbs.call("GET", "/admin/datastore/store1/groups", ns="site")
    ]
    pair.state = lambda: backup_proof.state(pair.machine, pair.node.call("GET", "/storage/pbs"), active=True)
    assert pair.storage(**pair.definition, encryption_key="autogen", master_pubkey=encoded(public(3072)))["changed"]
    return pair


@pytest.mark.parametrize(
    ("text", "bits"),
    [
        (public(2048), 2048),
        (public(4096), 4096),
        (public(3072, form=serialization.PublicFormat.PKCS1), 3072),
        (ed25519.Ed25519PrivateKey.generate().public_key().public_bytes(PEM, SPKI).decode(), None),
        (public(3072)[:200] + "\n-----END PUBLIC KEY-----", None),
        ("", None),
    ],
    ids=["2048", "4096", "pkcs1", "ed25519", "truncated", "empty"],
)
def test_size_of_a_master_key(text, bits):
    assert master_key.bits(text) == bits


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        (public(2048), "has 2048 bits"),
        ("-----BEGIN PRIVATE KEY-----\ncanary", "is a private key"),
        ("ssh-rsa AAAA", "no RSA public key"),
        (public(3072), "only valid for an encrypted storage"),
        (None, "does not exist"),
    ],
    ids=["short", "private", "ssh", "unencrypted", "missing"],
)
def test_role_refuses_unusable_master_key(tmp_path, text, problem):
    if text:
        (tmp_path / "master.pem").write_text(text)
    item = {"storage": "pbs", "host": "pbs1", "datastore": "store1", "master_pubkey_file": str(tmp_path / "master.pem")}
    found = findings_of(plan(item, known={}))
    assert [
        one for one in found if one.startswith("pve1: pve_backup_storages[pbs].master_pubkey_file") and problem in one
    ]
    assert "canary" not in str(found)


def test_module_refuses_short_master_key(site):
    result = site.storage(master_pubkey=encoded(public(2048)))
    assert ("has 2048 bits" in result["msg"], site.node.writes) == (True, [])


def test_replaced_master_key_is_applied_once(site):
    key, new = (site.secrets / "pbs.enc").read_text(), public(3072, 3)
    assert not site.storage(master_pubkey=encoded(public(3072)))["changed"]
    assert site.storage(master_pubkey=encoded(new))["changed"]
    assert (site.secrets / "pbs.master.pem").read_text().strip() == new.strip()
    assert not site.storage(master_pubkey=encoded(new))["changed"]
    assert (site.secrets / "pbs.enc").read_text() == key


@pytest.mark.parametrize("key", [crypt.new_key(), None], ids=["replaced", "unset"])
def test_dropped_encryption_key_is_saved(site, key):
    old = (site.secrets / "pbs.enc").read_text().strip()
    assert site.storage(encryption_key=key, update_password="always")["changed"]
    assert [one.read_text().strip() for one in site.secrets.glob("pbs.enc.*")] == [old]


def test_absent_storage_keeps_its_encryption_key(site):
    old = (site.secrets / "pbs.enc").read_text().strip()
    config = [{"storage": "pbs", "state": "absent"}]
    remote = {"api_host": "pve.example.org", "api_token_id": "root@pam!ci", "api_token_secret": "unused"}
    assert "encryption key would be lost" in site.node.module(Storage, config=config, **remote)["msg"]
    assert site.node.module(Storage, config=config)["changed"]
    assert [one.read_text().strip() for one in site.secrets.glob("pbs.enc*")] == [old]


@pytest.mark.parametrize(("raw", "effects"), [({"encryption-key": "aa"}, ["destroys"]), ({}, [])])
def test_plan_marks_a_replaced_encryption_key(raw, effects):
    change = Change("update", "pbs", None, Present("pbs", "pbs", {}, raw), {"encryption-key": "{}"})
    assert list(Storage().effects(change)) == effects


def test_recreated_storage_keeps_secret_and_keys(site):
    def stored():
        return [(site.secrets / f"pbs.{kind}").read_text().strip() for kind in ("pw", "enc", "master.pem")]

    before = stored()
    result = site.storage(server="localhost", recreate=True, encryption_key="autogen")
    assert [call[0] for call in site.node.writes] == ["DELETE", "POST"], result
    assert stored() == before
    assert before[0] not in json.dumps(result)
    assert json.loads(before[1])["data"] not in json.dumps(result)
    assert not site.storage(server="localhost", recreate=True)["changed"]


def test_failed_recreation_leaves_a_copy_of_the_key(site):
    old = (site.secrets / "pbs.enc").read_text().strip()
    assert site.storage(server="localhost", fingerprint=":".join(["00"] * 32), recreate=True)["failed"]
    assert [one.read_text().strip() for one in site.secrets.glob("pbs.enc*")] == [old]


def test_storage_is_tested_once_for_each_setup(site, monkeypatch):
    assert (site.test(check=True)["tested"], site.groups(), site.state()["tested"]) == (["pbs"], [], False)
    assert site.test() == {"failed": False, "changed": False, "tested": ["pbs"], "warnings": []}
    (snapshot,) = site.pbs.call("GET", "/admin/datastore/store1/snapshots", ns="site")
    assert snapshot["fingerprint"] == site.node.call("GET", "/storage/pbs")["encryption-key"]
    assert (site.state()["tested"], site.test()["tested"]) == (True, [])
    site.storage(master_pubkey=encoded(public(4096)))
    assert (site.state()["tested"], site.test()["tested"]) == (False, ["pbs"])

    lay.snapshots(stores.lookup("store1"), "host", "baremetal-proxmox-test-mine", [1000], ns="site")

    def start(_connect):
        client = FakeClient(site.pbs, product=BACKUP_SERVER)
        monkeypatch.setattr(pbs_test_cleanup, "Client", SimpleNamespace(backup_server=lambda _module: client))
        pbs_test_cleanup.PbsTestCleanup().run()

    for check, removed, left in ((True, 2, 3), (False, 2, 1), (False, 0, 1)):
        arguments = {"namespaces": [{"store": "store1", "ns": "site"}], "_ansible_check_mode": check}
        result = run_module(monkeypatch, start, arguments, transport=site.pbs)
        assert (len(result["removed"]), len(site.groups())) == (removed, left)
        assert result.get("done", []) == [f"remove test backup {name}" for name in result["removed"]]
    assert [one for one in (site.root / "srv/store1/.chunks").rglob("*") if one.is_file()] == []


@pytest.mark.parametrize(
    ("file", "text", "reason"),
    [
        ("master.pem", public(2048), "has 2048 bits"),
        ("master.pem", "no key", "the test backup has failed: error:1E08010C"),
        ("pw", "wrong", "authentication failed"),
        ("enc", None, "pbs.enc does not exist"),
    ],
    ids=["short", "garbage", "secret", "key"],
)
def test_broken_setup_fails_and_stays_unproven(site, file, text, reason):
    (site.secrets / f"pbs.{file}").unlink()
    if text:
        (site.secrets / f"pbs.{file}").write_text(text)
    assert reason in site.test()["msg"]
    assert not site.state()["tested"]


def test_stand_in_client_fails_with_a_short_master_key():
    with pytest.raises(crypt.ClientError, match="data too large for key size"):
        crypt.check_master(public(2048))


def test_backup_waits_for_permissions_on_a_new_namespace(site):
    site.pbs.call("POST", "/admin/datastore/store1/namespace", name="second")
    site.storage(namespace="second")
    site.cache(1.5)
    for who in ("site@pbs", TOKEN):
        site.pbs.call("PUT", "/access/acl", path="/datastore/store1/second", role="DatastoreBackup", auth_id=who)
    assert site.test()["tested"] == ["pbs"]


def test_unknown_storage_is_refused(site):
    assert "no storage of the type pbs `local`" in site.test(storages=["local"])["msg"]


@pytest.mark.parametrize(("age", "proven"), [(50, True), (500, False), (-500, False)])
def test_backup_since_the_last_change_counts_without_a_record(site, age, proven):
    for file in site.secrets.iterdir():
        os.utime(file, (time.time() - 100,) * 2)
    lay.snapshots(stores.lookup("store1"), "vm", "100", [int(time.time()) - age], ns="site", owner=TOKEN)
    assert site.state()["tested"] is proven


@pytest.mark.parametrize(
    ("item", "state", "found"),
    [
        ({}, {}, "storage pbs has not passed a test backup"),
        ({}, {"tested": True}, None),
        ({"disable": True}, {"enabled": False}, None),
        ({"storage": "other"}, {}, None),
        ({"storage": "other"}, {"master_key_error": "short"}, "master key of the storage pbs: short"),
    ],
)
def test_verification_reports_unproven_storage(item, state, found):
    config = [{"storage": "pbs", "host": "pbs1", "datastore": "store1", **item}]
    variables = {"inventory_hostname": "pve1", "inventory_hostname_short": "pve1", "hostvars": {}}
    host = Run({**variables, "pve_backup_storages": config}, DataLoader()).own
    storage = {"storage": "pbs", "enabled": True, "tested": False, "master_key_error": None, **state}
    findings = backup.unproven(host, {"pve1": {"storage": [storage]}, "pve2": {}}, skipped=False)
    assert [found in one for one in findings] == ([True] if found else [])


def test_file_job_of_a_guest_is_tested_until_it_passes(site):
    def run(command, **given):
        return site.machine.cli.run(command, **given) if command.words[0] == "env" else Output([], 0, "")

    def converge(**more):
        job = {"name": "data", "paths": ["/srv"], "repository": f"{TOKEN}@127.0.0.1:{port}:store1", "namespace": "site"}
        job |= {"secret": site.definition["password"], "fingerprint": site.definition["fingerprint"], "test": True}
        params = (
            ArgumentSpecValidator(spec_of(FileBackupOptions)).validate({"config": [job | more]}).validated_parameters
        )
        machine = Machine(site.root, SimpleNamespace(run=run))
        return file_backup.schedule_jobs(machine, read_options(FileBackupOptions, params), check_mode=False)["tested"]

    port = site.definition["port"]
    for _run in range(2):
        with pytest.raises(ProxmoxError, match="file backup data: the test backup has failed: authentication failed"):
            converge(secret="wrong")
    assert (converge(), converge(), len(site.groups())) == (["data"], [], 1)
    assert converge(encryption_key=crypt.new_key()) == ["data"]
    converge(state="absent")
    assert list((site.root / "etc/baremetal-file-backup").iterdir()) == []
