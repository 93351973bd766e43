# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The modules for Proxmox Backup Server: the exact calls. rehearsal/tests/standin/pbs has every state of every table."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.repeated import Repeated
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Resource
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.access import User
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.common import BackupServerModule
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.jobs import PruneJob, SyncJob, VerifyJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.settings import (
    Remote,
    S3Endpoint,
    TrafficControl,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import (
    FakeClient,
    FakeTransport,
    run_module,
)

VERSION = ("GET", "/version", {}, {"version": "4.1", "release": "1", "repoid": "x"})
OLD = ("GET", "/version", {}, {"version": "3.4", "release": "8", "repoid": "x"})
DIGEST = "d" * 64


def start(monkeypatch: Any, resource: type[Resource], arguments: dict[str, Any], transport: Any) -> dict[str, Any]:
    def connect(_module: Any) -> FakeClient:
        return FakeClient(transport, product=BACKUP_SERVER)

    return run_module(
        monkeypatch, lambda _connect: BackupServerModule(resource, connect).run(), arguments, transport=transport
    )


def run(monkeypatch: Any, resource: type[Resource], arguments: dict[str, Any], *calls: Any) -> dict[str, Any]:
    fake = FakeTransport(calls)
    result = start(monkeypatch, resource, arguments, fake)
    if not result["failed"]:
        fake.finished()
    return result


def test_what_is_taken_away_is_a_list(monkeypatch: Any) -> None:
    before = {"id": "a-job", "store": "store1", "schedule": "daily", "keep-last": 3, "comment": "x", "digest": DIGEST}
    sent = {"keep-daily": "7", "delete": Repeated(["comment", "keep-last"]), "digest": DIGEST}
    after = {"id": "a-job", "store": "store1", "schedule": "daily", "keep-daily": 7, "digest": "e" * 64}
    result = run(
        monkeypatch,
        PruneJob,
        {"config": [{"id": "a-job", "keep_daily": 7, "keep_last": None, "comment": None}]},
        ("GET", "/config/prune", {}, [before]),
        ("GET", "/config/prune", {}, [before]),
        ("PUT", "/config/prune/a-job", sent, None),
        ("GET", "/config/prune", {}, [after]),
    )
    assert result["changed"] and not result["warnings"]
    assert result["after"] == [{"id": "a-job", "store": "store1", "schedule": "daily", "keep_daily": 7}]


def test_what_cannot_be_taken_away_gets_its_default(monkeypatch: Any) -> None:
    job = {"id": "a-job", "store": "store1", "remote": "away", "remote-store": "far1"}
    before = {**job, "resync-corrupt": True, "schedule": "hourly", "digest": DIGEST}
    sent = {"resync-corrupt": "0", "delete": Repeated(["schedule"]), "digest": DIGEST}
    listing = ("GET", "/config/sync", {"sync-direction": "all"})
    result = run(
        monkeypatch,
        SyncJob,
        {"config": [{"id": "a-job", "store": "store1", "remote": "away", "remote_store": "far1"}], "state": "replaced"},
        VERSION,
        (*listing, [before]),
        (*listing, [before]),
        ("PUT", "/config/sync/a-job", sent, None),
        (*listing, [{**job, "resync-corrupt": False, "digest": "e" * 64}]),
    )
    assert result["changed"] and not result["warnings"]


def test_a_user_is_enabled_again(monkeypatch: Any) -> None:
    before = {"userid": "a@pbs", "enable": False, "expire": 5, "digest": DIGEST}
    result = run(
        monkeypatch,
        User,
        {"config": [{"userid": "a@pbs"}], "state": "replaced"},
        ("GET", "/access/users", {}, [before]),
        ("PUT", "/access/users/a@pbs", {"enable": "1", "expire": "0", "digest": DIGEST}, None),
        ("GET", "/access/users", {}, [{"userid": "a@pbs"}]),
    )
    assert result["changed"]


@pytest.mark.parametrize(
    ("resource", "item", "message"),
    [
        (PruneJob, {"id": "ab"}, "id: expected 3 to 32 letters"),
        (PruneJob, {"id": "abc", "keep_daily": 0}, "keep_daily: expected 1 to"),
        (PruneJob, {"id": "abc", "store": "store1"}, "schedule: required"),
        (VerifyJob, {"id": "abc", "ns": "a//b"}, "ns: expected up to seven names"),
        (SyncJob, {"id": "abc", "group_filter": ["everything"]}, "expected [exclude:]type:vm"),
        (
            SyncJob,
            {"id": "abc", "store": "store1", "remote_store": "store1"},
            "remote_store: the same datastore as store",
        ),
        (
            SyncJob,
            {"id": "abc", "store": "store1", "remote_store": "far1", "remote": "away", "ns": "a/b", "max_depth": 6},
            "max_depth: at most 5, because ns has 2 levels",
        ),
        (Remote, {"name": "abc", "host": "x", "auth_id": "me", "password": "p"}, "auth_id: expected a user"),
        (TrafficControl, {"name": "abc", "network": ["::/0"]}, "limits nothing. Set at least one of rate_in"),
        (TrafficControl, {"name": "abc", "rate_in": "fast"}, "expected a number of bytes such as 10 MB"),
        (User, {"userid": "root"}, "userid: expected a user such as backup@pbs"),
    ],
)
def test_what_is_wrong_is_told_before_anything_is_written(
    monkeypatch: Any, resource: type[Resource], item: dict[str, Any], message: str
) -> None:
    class Nothing:
        def send(self, method: str, path: str, _params: Any, _timeout: float) -> Any:
            assert method == "GET"
            return {"version": "4.1", "release": "1"} if path == "/version" else []

        def close(self) -> None:
            """Nothing is open."""

    result = start(monkeypatch, resource, {"config": [item]}, Nothing())
    assert result["failed"]
    assert message in result["msg"]


def test_what_the_version_does_not_know(monkeypatch: Any) -> None:
    item = {"id": "cloud", "endpoint": "s3.example.org", "access_key": "a", "secret_key": "b"}
    result = run(monkeypatch, S3Endpoint, {"config": [item]}, OLD)
    assert "Proxmox Backup Server 3.4 does not support S3 endpoints" in result["msg"]
    job = {"id": "abc", "store": "store1", "verify_threads": 8}
    result = run(monkeypatch, VerifyJob, {"config": [job]}, ("GET", "/config/verify", {}, []), OLD)
    assert "verify_threads: requires Proxmox Backup Server 4.0" in result["msg"]
