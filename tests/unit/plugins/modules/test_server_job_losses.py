# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Prune and sync jobs that would remove the backups of others, on the stand-in of a backup server."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import permission_cache
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.usage import existing_losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.access import Acl
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.jobs import PruneJob, SyncJob
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn

from pbsstandin import lay, stores  # isort: skip

WHOLE = {"id": "whole", "store": "store1", "schedule": "daily"}
RACK = {"id": "rack", "store": "store1", "ns": "rack", "schedule": "daily"}
MIRROR = {"id": "mirror", "store": "store1", "remote_store": "second", "remove_vanished": True}
GRANT = {"path": "/datastore/store1/rack", "ugid": "rack@pbs", "roleid": "DatastoreBackup"}


@pytest.fixture(name="server")
def fixture_server(tmp_path, monkeypatch):
    monkeypatch.setattr(permission_cache, "SECONDS", 0)
    server = BackupStandIn(tmp_path, monkeypatch, "4.2")
    for store in ("store1", "second"):
        server.call("POST", "/config/datastore", name=store, path=f"/srv/{store}")
    server.call("POST", "/access/users", userid="rack@pbs")
    return server


def back_up(store, namespace, **more):
    lay.snapshots(stores.lookup(store), "vm", "100", [1000], ns=namespace, **more)


def grant(server):
    server.call("PUT", "/access/acl", path=GRANT["path"], role=GRANT["roleid"], auth_id=GRANT["ugid"])


def assert_refuses(server, result, text):
    assert result["failed"]
    assert text in result["msg"]
    assert server.writes == []


def assert_changes(result):
    assert not result["failed"], result["msg"]
    assert result["changed"]


def list_conflicts(server):
    conflicts = existing_losses.of_server(FakeClient(server, product=BACKUP_SERVER))
    return [(conflict["type"], conflict["job"]) for conflict in conflicts]


@pytest.mark.parametrize(
    ("outer", "inner"),
    [
        ({"keep_daily": 7}, {"keep_monthly": 12}),
        ({"keep_daily": 7}, {"keep_daily": 8}),
        ({"keep_daily": 30}, {"keep_hourly": 4}),
        ({"keep_daily": 7, "ns": "rack"}, {"keep_daily": 3}),
    ],
)
def test_prune_job_must_not_remove_what_another_keeps(server, outer, inner):
    assert_refuses(server, server.module(PruneJob, config=[WHOLE | outer, RACK | inner]), "use one job with {keep_")
    assert_changes(server.module(PruneJob, config=[RACK | inner]))
    assert_refuses(server, server.module(PruneJob, config=[WHOLE | outer]), "prune the same backups in store1/rack")


@pytest.mark.parametrize(
    ("outer", "inner"),
    [
        ({"keep_daily": 7, "keep_monthly": 12}, {"keep_daily": 3}),
        ({"keep_daily": 30}, {"keep_last": 2, "keep_weekly": 2}),
        ({"keep_daily": 7, "max_depth": 0}, {"keep_monthly": 12}),
        ({"keep_daily": 7, "disable": True}, {"keep_monthly": 12}),
    ],
)
def test_namespace_may_keep_less_than_its_datastore(server, outer, inner):
    assert_changes(server.module(PruneJob, config=[WHOLE | outer, RACK | inner]))
    assert list_conflicts(server) == []


def test_existing_prune_conflict_only_fails_the_verification(server):
    jobs = [WHOLE | {"keep_daily": 7}, RACK | {"keep_monthly": 12}]
    assert_changes(server.module(PruneJob, config=jobs, recovering=True))
    assert list_conflicts(server) == [("prune", "rack")]
    assert_changes(server.module(PruneJob, config=[job | {"schedule": "01:00"} for job in jobs]))
    assert_changes(server.module(PruneJob, config=[jobs[0] | {"max_depth": 0}]))
    assert list_conflicts(server) == []


def test_pull_job_above_the_namespace_of_a_writer(server):
    grant(server)
    assert_refuses(server, server.module(SyncJob, config=[MIRROR]), "can remove the namespace rack with all backups")
    assert_changes(server.module(SyncJob, config=[MIRROR], recovering=True))
    assert list_conflicts(server) == [("sync", "mirror")]
    assert_changes(server.module(SyncJob, config=[MIRROR | {"schedule": "daily"}]))


@pytest.mark.parametrize("more", [{"ns": "copy"}, {"max_depth": 0}, {"remove_vanished": False}, {"owner": "rack@pbs"}])
def test_pull_job_beside_the_namespace_of_a_writer(server, more):
    grant(server)
    assert_changes(server.module(SyncJob, config=[MIRROR | more]))
    assert list_conflicts(server) == []


def test_pull_job_above_a_namespace_that_the_inventory_adds_later(server):
    result = server.module(SyncJob, config=[MIRROR], conflicts={"mirror": "removes rack"})
    assert_refuses(server, result, "config[mirror]: removes rack")


def test_pull_job_above_the_target_of_another(server):
    inner = {"id": "inner", "store": "store1", "ns": "far", "remote_store": "second"}
    assert_refuses(server, server.module(SyncJob, config=[MIRROR, inner]), "can remove the namespace far")
    assert_changes(server.module(SyncJob, config=[MIRROR, inner | {"remote_ns": "far"}]))


def test_new_writer_below_a_pull_job(server):
    assert_changes(server.module(SyncJob, config=[MIRROR]))
    assert_refuses(server, server.module(Acl, config=[GRANT]), "sync job mirror can remove the namespace rack")
    assert_changes(server.module(Acl, config=[GRANT | {"roleid": "DatastoreReader"}], check=True))
    back_up("store1", "rack")
    assert_changes(server.module(Acl, config=[GRANT], check=True))


def test_new_pull_job_above_backups_that_its_source_lacks(server):
    back_up("store1", "old")
    assert_refuses(server, server.module(SyncJob, config=[MIRROR]), "would remove the namespace old with all backups")
    back_up("second", "old")
    assert_changes(server.module(SyncJob, config=[MIRROR]))


@pytest.mark.parametrize(("owner", "is_refused"), [("root@pam", True), ("rack@pbs", False)])
def test_pull_from_an_empty_source(server, owner, is_refused):
    back_up("store1", "", owner=owner)
    result = server.module(SyncJob, config=[MIRROR])
    assert (result["failed"], "would remove their copies" in result.get("msg", "")) == (is_refused, is_refused)


def test_push_to_a_target_that_cannot_be_read(server, monkeypatch):
    server.call("POST", "/config/remote", name="far", host="127.0.0.1", auth_id="copy@pbs", password="secret")
    send = server.send

    def unreachable(method, path, params, timeout):
        if "/scan/" in path:
            raise ApiError(500, method, path, "connection refused")
        return send(method, path, params, timeout)

    monkeypatch.setattr(server, "send", unreachable)
    config = [MIRROR | {"remote": "far", "sync_direction": "push"}]
    assert_refuses(server, server.module(SyncJob, config=config), "cannot tell whether the job would remove")
    assert_changes(server.module(SyncJob, config=config, empty_targets=["mirror"], check=True))
    assert_changes(server.module(SyncJob, config=config, recovering=True, check=True))
    back_up("store1", "")
    assert_changes(server.module(SyncJob, config=config))
