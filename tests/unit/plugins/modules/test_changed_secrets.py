# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A secret that changes in the inventory is applied, and one that does not change is not written."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import records
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.secrets import applied, places
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes, resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.alerts.routes import Routes
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import comparison
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import tracking
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import STEP, Team, vms
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_contract import CASES, Subject
from pvestandin import passwords
from pvestandin.errors import Failure

OLD, NEW, CHOSEN = "leaked-pässword", "fresh-pässword", "chosen-by-alice"
RECORD = "priv/baremetal-proxmox-secrets"


def list_secrets():
    """Yield each item of the contract that has a secret which the API does not tell."""
    for name, case in CASES.items():
        for item in case.items:
            for option in ("password", "token", "secret", "secret_key", "keyring"):
                if item.get(option) and name.partition(".")[0] not in ("container", "sdn"):
                    yield pytest.param(name, item, option, id=f"{name} {item.get('type', '')} {option}")


@pytest.mark.parametrize(("name", "item", "option"), list(list_secrets()))
@pytest.mark.parametrize("api_host", [None, "192.0.2.11"])
def test_changed_secret_is_written_once(tmp_path, monkeypatch, name, item, option, api_host):
    subject = Subject(name, CASES[name].releases[-1], tmp_path / "node", monkeypatch)
    monkeypatch.setattr(records, "Machine", lambda: Machine(subject.api.root))
    remote = {"api_host": api_host, "api_password": "of the API"} if api_host else {}

    def is_written(value, **more):
        value = dict.fromkeys(item[option], value) if isinstance(item[option], dict) else value
        result = subject.start([{**item, option: value, **more}], **remote)
        assert not result["failed"], result["msg"]
        assert NEW not in json.dumps(result, ensure_ascii=False)
        return result["changed"]

    assert not subject.start(CASES[name].items, **remote)["failed"]
    assert [is_written(OLD), is_written(OLD), is_written(NEW, update_password="on_create")] == [True, False, False]
    assert [is_written(NEW), is_written(NEW)] == [True, False]
    needs_record = bool(api_host) or name in ("user", "pbs_user")
    assert any(subject.api.root.rglob(f"*secrets/**/{name}.json")) == needs_record


@pytest.fixture
def team(tmp_path, monkeypatch):
    return Team(tmp_path, monkeypatch)


def alice(password):
    return {"pve_access_users": [{"userid": "alice@pve", "password": password}]}


def logs_in(password):
    try:
        passwords.verify("pve", "alice", password)
    except Failure:
        return False
    return True


def compare_as_site(team, variables):
    """Return the warnings of the comparison, which is all that site.yml does if nothing differs."""
    host, call = team.describe(variables)
    arguments = {"steps": [comparison.entry_for(STEP, call)], "tracking": [tracking.recording(host, "cluster", [])]}
    result = team.run_module(planned_changes, **arguments)
    assert result["planned"] == []
    return result["warnings"]


def test_chosen_password_stays_until_the_inventory_changes(team):
    team.site(alice(OLD))
    team.call("PUT", "/access/password", userid="alice@pve", password=CHOSEN)
    assert (team.site(alice(OLD)), logs_in(CHOSEN)) == ([], True)
    assert "password" in team.plan(alice(NEW))
    team.site(alice(NEW))
    assert list(map(logs_in, (OLD, CHOSEN, NEW))) == [False, False, True]
    file = team.pve / RECORD / "user.json"
    assert (NEW in json.dumps(json.loads(file.read_text()), ensure_ascii=False), file.stat().st_mode & 0o77) == (
        False,
        0,
    )


@pytest.mark.parametrize("present", [OLD, CHOSEN])
def test_existing_user_is_recorded_by_a_run_without_changes(team, present):
    team.call("POST", "/access/users", userid="alice@pve", password=present)
    team.plan(alice(OLD))
    assert not (team.pve / RECORD).exists()
    assert ["alice@pve" in text for text in compare_as_site(team, alice(OLD))] == [True] * (present == CHOSEN)
    assert (compare_as_site(team, alice(OLD)), logs_in(present)) == ([], True)
    team.site(alice(NEW))
    assert logs_in(NEW)


def test_password_is_recognized_in_a_yescrypt_hash(team):
    team.call("POST", "/access/users", userid="alice@pve")
    team.write("priv/shadow.cfg", f"alice:{passwords._crypt(OLD, '$y$j9T$ABCDEFGH$')}:\n")
    assert (logs_in(OLD), compare_as_site(team, alice(OLD))) == (True, [])


def root(password, **more):
    return {"pve_access_users": [{"userid": "root@pam", "password": password, **more}]}


def set_linux_password(team, password):
    (team.root / "etc/shadow").write_text(f"root:{passwords.encrypt(password)}:20000:0:99999:7:::\n")


def test_linux_password_is_not_changed_on_just_one_node(tmp_path, monkeypatch):
    team = Team(tmp_path, monkeypatch, ("pve1", "pve2"))
    set_linux_password(team, OLD)
    team.site(root(OLD))
    assert "would keep working on pve2" in team.held_back(root(NEW))
    set_linux_password(team, NEW)
    assert team.site(root(NEW)) == []


@pytest.mark.parametrize("situation", ["single node", "always", "recovery", "task"])
def test_linux_password_is_changed_where_one_node_is_meant(tmp_path, monkeypatch, situation):
    team = Team(tmp_path, monkeypatch, ("pve1",) if situation == "single node" else ("pve1", "pve2"))
    set_linux_password(team, OLD)
    team.site(root(OLD))
    if situation == "task":
        team.run_module(resources, config={"user": {"config": root(NEW)["pve_access_users"]}})
    elif situation == "always":
        team.site(root(NEW, update_password="always"))
    else:
        team.site({**root(NEW), "__pve_builds": situation == "recovery"})
    hashed = places.read_user_hash(Machine(team.root), "root@pam", {})
    assert applied._has_hash(NEW, hashed)


def test_changed_secret_of_an_alert_webhook_is_written_once(team):
    def is_written(path, token):
        webhook = {"name": "chat", "url": f"https://chat.example.org/{path}", "header": {"Authorization": token}}
        targets = Routes([], [webhook], ["error"]).targets()
        assert team.run_module(resources, config={"notification_target": {"config": targets}})["failed"] is False
        return bool(team.writes)

    assert [is_written("a", "a"), is_written("b", "a"), is_written("b", "b")] == [True, True, True]
    assert not is_written("b", "b")


def test_existing_user_without_a_password_gets_it(team):
    team.call("POST", "/access/users", userid="alice@pve")
    team.site(alice(NEW))
    assert logs_in(NEW)


def test_secret_that_was_changed_by_hand_is_corrected_and_null_removes_it(team):
    realm = {
        "realm": "corp",
        "type": "ldap",
        "server1": "ldap",
        "base_dn": "dc=a",
        "user_attr": "uid",
        "bind_dn": "cn=b",
    }
    team.site({"pve_access_realms": [{**realm, "password": NEW}]})
    team.call("PUT", "/access/domains/corp", password=OLD)
    team.site({"pve_access_realms": [{**realm, "password": NEW}]})
    assert (team.pve / "priv/realm/corp.pw").read_text() == NEW
    team.site({"pve_access_realms": [{**realm, "password": None}]})
    assert not (team.pve / "priv/realm/corp.pw").exists()


def test_cloud_init_password_is_compared_with_its_hash(team, monkeypatch):
    team.site({"pve_guest_vms": vms(120, 121, cipassword=OLD)})
    assert len(team.site({"pve_guest_vms": vms(120, 121, cipassword=NEW)})) == 2
    passwords.check(NEW, places.read_cloud_init_password(Machine(team.root), "120", {"location": "pve1"}))
    # it would take minutes for thousands of guests
    monkeypatch.delattr(applied, "_has_hash")
    assert team.site({"pve_guest_vms": vms(120, 121, cipassword=NEW)}) == []


def test_pending_password_counts_and_that_of_a_snapshot_does_not(team):
    team.write("nodes/pve1/qemu-server/130.conf", "cipassword: a\n\n[PENDING]\ncipassword: b\n\n[old]\ncipassword: c\n")
    assert places.read_cloud_init_password(Machine(team.root), "130", {"location": "pve1"}) == "b"


@pytest.mark.parametrize("key", [{"data": "b2xk", "fingerprint": ":".join(["ab"] * 32)}, {"data": "b2xk"}])
def test_another_encryption_key_is_refused(team, key):
    team.write("storage.cfg", "pbs: vault\n\tserver 192.0.2.9\n\tdatastore a\n\tusername b@pbs\n\tdisable\n")
    with (team.pve / "storage.cfg").open("a") as file:
        file.write(f"\tencryption-key {key.get('fingerprint', 1)}\n")
    team.write("priv/storage/vault.enc", json.dumps(key))

    def attempt(given, **more):
        item = {"storage": "vault", "encryption_key": json.dumps(given), **more}
        return team.attempt({"pve_storage_definitions": [item]}, only=["storage"])

    other = {"data": "bmV3", "fingerprint": ":".join(["cd"] * 32)}
    assert "which the earlier backups need" in attempt(other)["msg"]
    for result in (attempt(key), attempt(other, update_password="on_create")):
        assert (result["failed"], result["changed"]) == (False, False)


@pytest.mark.parametrize(
    ("kind", "option", "file", "stored"),
    [
        ("cifs", "password", "storage/far.pw", "password={}\n"),
        ("esxi", "password", "storage/far.pw", "{}"),
        ("rbd", "keyring", "ceph/far.keyring", "{}\n"),
        ("cephfs", "keyring", "ceph/far.secret", "{}\n"),
    ],
)
def test_secret_of_a_storage_is_read_from_its_file(team, kind, option, file, stored):
    team.write(f"priv/{file}", stored.format(OLD))
    assert Storage.field(option).stored.read(Machine(team.root), "far", {"type": kind}).strip() == OLD


def test_no_record_is_written_into_the_empty_mount_point(tmp_path, monkeypatch):
    monkeypatch.setattr(records, "Machine", lambda: Machine(tmp_path))
    records.Records(SimpleNamespace(host=None, installed=True), "secrets").write("vm", {"applied": {}})
    assert list(tmp_path.iterdir()) == []
