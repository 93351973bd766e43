# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The exact calls of the modules that test targets, hand a fingerprint over, and review accounts and backup servers."""

import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import mail, proof
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.modules import storage_pbs_fingerprint
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import backup_server
from ansible_collections.baremetal.proxmox.plugins.module_utils.security import accounts
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report import access, servers
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient, FakeTransport
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import judged
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import Box

API = "/cluster/notifications"
TARGETS = ("GET", f"{API}/targets", {}, [{"name": "chat", "type": "webhook"}, {"name": "mail", "type": "sendmail"}])
OLD, NEW = ":".join(["AA"] * 32), ":".join(["BB"] * 32)


@pytest.fixture
def box(tmp_path):
    return Box(tmp_path / "root")


def calling(work, *calls, **options):
    transport = FakeTransport(calls)
    result = work(FakeClient(transport, **options))
    transport.finished()
    return result


def send(box, name, *calls, check=False):
    box.path("/etc/pve/priv").mkdir(parents=True, exist_ok=True)
    return calling(lambda client: proof.Proof(client, box).run([name], force=False, check=check), *calls)


def test_a_target_is_tested_until_it_passes_and_again_after_a_change(box):
    box.put("/etc/pve/notifications.cfg", "webhook: chat\n\turl a\n")
    post = ("POST", f"{API}/targets/chat/test", {})
    assert send(box, "chat", check=True)["tested"] == ["chat"]
    assert send(box, "chat", TARGETS, (*post, ApiError(500, "POST", "", "refused")))["failures"] == {"chat": "refused"}
    assert send(box, "chat", TARGETS, (*post, None))["failures"] == {}
    assert not send(box, "chat")["changed"]
    box.put("/etc/pve/priv/notifications.cfg", "webhook: chat\n\tsecret b\n")
    assert send(box, "chat", TARGETS, (*post, None))["changed"]


@pytest.mark.parametrize(
    ("status", "failure"), [("sent (250 ok)", None), ("deferred (535 no)", "ops@example.org: deferred: 535 no")]
)
def test_a_mail_counts_when_the_relay_has_it(box, status, failure):
    box.put(mail.MAIN)
    box.cli.answers["journalctl"] = f"A1: to=<ops@example.org>, relay=smtp[192.0.2.1]:587, dsn=2.0.0, status={status}\n"
    post = ("POST", f"{API}/targets/mail/test", {}, None)
    target = ("GET", f"{API}/endpoints/sendmail/mail", {}, {"mailto": ["ops@example.org"]})
    assert send(box, "mail", TARGETS, post, target)["failures"].get("mail") == failure


@pytest.mark.parametrize("check", [False, True])
def test_only_storages_with_the_old_fingerprint_get_the_new_one(check):
    rows = [{"storage": "a", "fingerprint": OLD.lower()}, {"storage": "b", "fingerprint": NEW}, {"storage": "c"}]
    calls = [
        ("GET", "/storage", {"type": "pbs"}, rows),
        *([] if check else [("PUT", "/storage/a", {"fingerprint": NEW}, None)]),
    ]
    result = calling(lambda client: storage_pbs_fingerprint.replace(client, OLD, NEW, check=check), *calls)
    assert result["diff"] == {"before": {"a": OLD}, "after": {"a": NEW}}


def test_review_of_the_accounts():
    users = [
        {"userid": "root@pam"},
        {"userid": "alice@pve", "groups": "admins", "tokens": [{"tokenid": "a"}, {"tokenid": "b", "expire": 2e9}]},
        {"userid": "bob@pve", "groups": "admins", "enable": 0},
        {"userid": "carol@sso", "groups": "admins"},
        {"userid": "dave@sso"},
    ]
    acls = [
        {"path": "/", "type": "group", "ugid": "admins", "roleid": "Administrator"},
        {"path": "/vms", "type": "user", "ugid": "dave@sso", "roleid": "PVEAuditor"},
    ]
    factors = [
        {"userid": "root@pam", "entries": [{"type": "totp"}]},
        {"userid": "alice@pve", "entries": [{"type": "recovery"}]},
    ]
    found = calling(
        accounts.read,
        ("GET", "/access/users", {"full": "1"}, users),
        ("GET", "/access/acl", {}, acls),
        ("GET", "/access/domains", {}, [{"realm": "sso", "type": "openid"}]),
        ("GET", "/access/roles", {}, [{"roleid": "Administrator", "privs": "Sys.Audit,Permissions.Modify"}]),
        ("GET", "/access/tfa", {}, factors),
    )
    assert access.review(
        found, [{"userid": "alice@pve"}], [{"path": "vms/", "ugid": "dave@sso", "roleid": "PVEAuditor"}]
    ) == {
        "without_second_factor": ["alice@pve"],
        "tokens_without_expiry": ["alice@pve!a"],
        "undeclared_users": ["bob@pve", "carol@sso"],
        "undeclared_acls": ["admins has Administrator on /"],
    }


def test_health_of_a_backup_server():
    now = time.time()
    usage = [
        {"store": "one", "used": 90, "avail": 10, "estimated-full-date": now + 10 * 86400},
        {"store": "two", "error": "offline maintenance mode"},
    ]
    snapshot = {"backup-type": "vm", "backup-id": "100", "backup-time": 0, "verification": {"state": "failed"}}
    failed = {"store": "one", "last-run-state": "no space", "last-run-endtime": now}
    health = calling(
        backup_server.read,
        ("GET", "/nodes/localhost/certificates/info", {}, [{"notafter": now + 1e9}]),
        ("GET", "/status/datastore-usage", {}, usage),
        ("GET", "/admin/datastore/one/namespace", {}, [{"ns": "rack"}]),
        ("GET", "/admin/datastore/one/snapshots", {"ns": "rack"}, [snapshot]),
        ("GET", "/admin/datastore", {}, [{"store": "one"}]),
        ("GET", "/admin/gc", {}, [{**failed, "schedule": "daily"}]),
        (
            "GET",
            "/admin/prune",
            {},
            [{"id": "p", "store": "one", "schedule": "daily", "last-run-state": "WARNINGS: 1"}],
        ),
        ("GET", "/admin/verify", {}, [{**failed, "id": "by-hand"}]),
        ("GET", "/version", {}, {"version": "4.2", "release": "3"}),
        ("GET", "/admin/sync", {"sync-direction": "all"}, []),
        product=BACKUP_SERVER,
    )
    assert list(judged.sentences(servers.readings(health, ["two"], now), now, "pbs1")) == [
        "pbs1: datastore one has damaged backups: rack/vm/100/1970-01-01T00:00:00Z",
        "pbs1: garbage collection one has failed: no space",
    ]
    assert "pbs1: datastore two cannot be read: offline maintenance mode" in judged.sentences(
        servers.readings(health, [], now), now, "pbs1"
    )
    assert list(judged.sentences(servers.readings(health, [], now), now, "pbs1", fails=False)) == [
        "pbs1: datastore one is 90% full",
        "pbs1: datastore one will be full in 10 days",
        "pbs1: prune job p has ended with WARNINGS: 1. Run `proxmox-backup-manager task list --all`",
        "pbs1: verification job by-hand, which has no schedule, has failed: no space",
    ]
