# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where Proxmox Backup Server ignores a request, refuses it, or does more than was asked."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.access import Acl, User
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.datastores import Datastore
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.jobs import SyncJob, VerifyJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.settings import (
    Remote,
    S3Endpoint,
    TrafficControl,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn

STORE = "datastore: store1\n\tpath /srv/store1\n"
S3 = {"id": "cloud", "endpoint": "s3.example.org", "access_key": "access", "secret_key": "canary"}
REMOTE = {"name": "away", "host": "pbs2.example.org", "auth_id": "sync@pbs", "password": "canary"}
SYNC = {"id": "copy", "store": "store1", "remote": "away", "remote_store": "far1"}
RULE = {"name": "office", "network": ["192.0.2.0/24"], "rate_in": "1 MB"}
COLD = {"name": "cold", "path": "/srv/cold", "backend": {"type": "s3", "client": "cloud", "bucket": "backups"}}
PASSWORD = {"password": "the new password", "update_password": "always"}
TOKEN = {"api_host": "pbs1.example.org", "api_token_id": "ann@pbs!ci", "api_token_secret": "canary"}


@pytest.fixture
def server(tmp_path, monkeypatch, request):
    made = BackupStandIn(tmp_path / "server", monkeypatch, getattr(request, "param", "4.1"))
    made.write("datastore.cfg", STORE)
    made.call("POST", "/access/users", userid="ann@pbs")
    return made


def converge(server, resource, item, **more):
    """The writes of a run after which nothing is left to do."""
    result = server.module(resource, config=[item], **more)
    assert not result["failed"], result["msg"]
    writes = server.writes
    assert server.module(resource, config=[item], **more)["changed"] is False
    return writes


def refusal(server, resource, *items, **more):
    result = server.module(resource, config=list(items), **more)
    assert (result["failed"], server.writes) == (True, [])
    return result["msg"]


@pytest.mark.parametrize("server", ["3.2", "3.4", "4.2"], indirect=True)
def test_removed_user_leaves_no_permissions(server):
    server.call("POST", "/access/users", userid="joann@pbs")
    server.call("POST", "/access/users/ann@pbs/token/ci")
    for who in ("ann@pbs", "ann@pbs!ci", "joann@pbs"):
        server.call("PUT", "/access/acl", path="/", role="Admin", auth_id=who)
    writes = converge(server, User, {"userid": "ann@pbs"}, state="deleted")
    tokens = ["/access/users/ann@pbs/token/ci"] if server.call("GET", "/version")["version"] == "3.2" else []
    assert [path for _method, path, _form in writes] == ["/access/acl", "/access/acl", *tokens, "/access/users/ann@pbs"]
    assert [row["ugid"] for row in server.call("GET", "/access/acl")] == ["joann@pbs"]


def test_password_has_its_own_call(server):
    assert server.module(User, config=[{"userid": "ann@pbs", **PASSWORD}])["changed"]
    assert server.writes == [("PUT", "/access/password", {"userid": "ann@pbs", "password": PASSWORD["password"]})]
    assert "API token cannot change" in refusal(server, User, {"userid": "ann@pbs", **PASSWORD}, **TOKEN)


def test_user_of_the_connection_keeps_its_access(server):
    assert server.module(User, config=[], state="overridden", **TOKEN)["changed"] is False
    assert "would lose access" in refusal(server, User, {"userid": "ann@pbs", "enable": False}, **TOKEN)


def test_no_access_beside_another_role_is_refused(server):
    entries = [{"path": "/", "ugid": "ann@pbs", "roleid": role} for role in ("NoAccess", "Audit")]
    assert "NoAccess is listed for the same path" in refusal(server, Acl, *entries)


@pytest.mark.parametrize(
    ("server", "resource", "item", "message"),
    [
        ("4.1", SyncJob, {**SYNC, "worker_threads": 2}, "Server 4.1.8 or later"),
        ("4.1", Remote, {**REMOTE, "use_node_proxy": True}, "Server 4.1.6 or later"),
        ("4.1", S3Endpoint, {**S3, "provider_quirks": ["delete-objects-via-delete-object"]}, "Server 4.1.6 or later"),
        ("4.0", S3Endpoint, {**S3, "rate_in": "1 MB"}, "Server 4.0.21 or later"),
        ("4.0", TrafficControl, {**RULE, "users": ["ann@pbs"]}, "Server 4.0.21 or later"),
        ("4.0", VerifyJob, {"id": "all", "store": "store1", "read_threads": 2}, "Server 4.0.20 or later"),
        ("3.4", Datastore, {"name": "store1", "tuning": {"default_verification_workers": 2}}, "Server 4.0.22 or later"),
        ("4.2", TrafficControl, {**RULE, "users": ["ann@pbs!ci"]}, "users: expected a user"),
        ("4.2", TrafficControl, {**RULE, "network": ["192.0.2.1"]}, "expected a network"),
        ("4.2", S3Endpoint, {**S3, "endpoint": "https://s3.example.org"}, "without scheme, port and path"),
        ("4.2", SyncJob, {**SYNC, "unmount_on_done": True}, "only valid with run_on_mount"),
        ("4.2", SyncJob, {**SYNC, "sync_direction": "push", "resync_corrupt": True}, "only valid for sync_direction"),
        ("4.2", SyncJob, {**SYNC, "group_filter": ["group:100"]}, "expected a group"),
        ("4.2", Datastore, {**COLD, "backend": {"type": "s3", "client": "cloud"}}, "backend.bucket: required"),
        ("4.2", Datastore, {"name": "store1", "maintenance_mode": "type=delete"}, "one of read-only, offline"),
        (
            "4.2",
            Datastore,
            {"name": "store1", "maintenance_mode": {"type": "offline", "message": "back at 5, maybe"}},
            "comma",
        ),
        ("4.2", User, {"userid": "root@pam", **PASSWORD}, "only be changed in the realm pbs"),
    ],
    indirect=["server"],
)
def test_refused_before_any_write(server, resource, item, message):
    assert message in refusal(server, resource, item)


def test_put_rate_limit_changes_only_with_recreate(server):
    converge(server, S3Endpoint, {**S3, "put_rate_limit": 10})
    assert "cannot change put_rate_limit from 10 to 20" in refusal(server, S3Endpoint, {**S3, "put_rate_limit": 20})
    converge(server, S3Endpoint, {**S3, "put_rate_limit": 20, "recreate": True})
    assert server.call("GET", "/config/s3/cloud")["put-rate-limit"] == 20


def test_rate_is_rounded_like_the_server_does(server):
    assert converge(server, TrafficControl, {**RULE, "rate_in": "1.0625 GiB"})[0][2]["rate-in"] == "1.063 GiB"


def test_push_is_never_sent_with_resync_corrupt(server):
    push = {**SYNC, "sync_direction": "push"}
    assert len(converge(server, SyncJob, {**push, "id": "new", "resync_corrupt": False})) == 1
    converge(server, SyncJob, {**SYNC, "resync_corrupt": True})
    assert converge(server, SyncJob, push, state="replaced")[1][2] == {"resync-corrupt": "0"}


def test_update_of_a_job_repeats_its_schedule(server):
    converge(server, SyncJob, {**SYNC, "schedule": "daily"})
    assert converge(server, SyncJob, {"id": "copy", "comment": "Site 2"})[0][2]["schedule"] == "daily"


def test_reused_bucket_does_not_erase_local_chunks(server, tmp_path):
    converge(server, S3Endpoint, S3)
    (tmp_path / ".chunks").mkdir()
    reused = {**COLD, "reuse_datastore": True}
    assert "erases the chunks" in refusal(server, Datastore, {**reused, "path": str(tmp_path)})
    assert converge(server, Datastore, {**reused, "overwrite_in_use": True})[0][2]["overwrite-in-use"] == "1"


def test_reuse_is_not_advised_for_a_cache(server, tmp_path):
    converge(server, S3Endpoint, S3)
    cache = tmp_path / "cold"
    # as the module sees it, and as the server does
    for path in (cache, server.root / cache.relative_to("/")):
        (path / ".chunks").mkdir(parents=True)
    assert "Use an empty directory" in server.module(Datastore, config=[{**COLD, "path": str(cache)}])["msg"]


@pytest.mark.parametrize("allowed", [[], ["store2"]])
def test_datastore_is_only_removed_by_name(server, allowed):
    message = refusal(server, Datastore, {"name": "store1"}, state="deleted", allow_remove=allowed)
    assert "set allow_remove: ['store1']" in message


def test_busy_datastore_is_not_removed(server):
    counts = server.root / "run/proxmox-backup/active-operations/store1"
    counts.parent.mkdir(parents=True)
    counts.write_text('{"read": 0, "write": 1}')
    assert "in use" in refusal(server, Datastore, {"name": "store1"}, state="deleted", allow_remove=["store1"])


def test_half_removed_datastore_is_reported(server):
    server.write("datastore.cfg", f"{STORE}\tmaintenance-mode type=delete\n")
    assert "its removal has failed" in refusal(server, Datastore, {"name": "store1"})


@pytest.mark.parametrize("line", ["maintenance-mode type=unmount", "notification-mode legacy-sendmail"])
def test_replaced_keeps_what_the_server_has_set(server, line):
    server.write("datastore.cfg", f"{STORE}\t{line}\n")
    assert converge(server, Datastore, {"name": "store1", "backend": {"type": "filesystem"}}, state="replaced") == []
