# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup jobs that would remove each other's backups or skip guests, on the stand-in. pve3 is offline."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import BackupJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.storage_run import StorageModule
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.usage import existing_losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_migrate import GuestMigrate
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaResource
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import FILES, fixture_api  # noqa: F401
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_relations import STORAGES, assert_warns

BY_HAND = "vzdump: byhand\n\tschedule 01:00\n\tall 1\n\texclude 120\n\tstorage backup\n"
WEEKLY = "\nvzdump: archive\n\tschedule sat 05:00\n\tvmid 110\n\tstorage backup\n\tprune-backups {}\n"
ON_PVE1 = "vzdump: local\n\tschedule 02:00\n\tvmid 110\n\tnode pve1\n\tstorage other\n"
ARCHIVE = {
    "id": "archive",
    "schedule": "sat 05:00",
    "storage": "backup",
    "vmid": [110],
    "prune_backups": "keep-weekly=8",
}
BOTH = "keep-last=3,keep-weekly=8"


@pytest.fixture(autouse=True)
def _site(api):
    api.write("storage.cfg", FILES["storage.cfg"] + STORAGES)
    api.write("user.cfg", "pool:web::110::\npool:dns::120::\n")


def assert_refuses(api, result, text):
    assert result["failed"]
    assert text in result["msg"]
    assert api.writes == []


def list_problems(api, monkeypatch, modules):
    """Return the lines that the plan marks with x."""

    def start(connect):
        monkeypatch.setattr(batch.Connections, "client", lambda self, _runner: connect(self.module))
        planned_changes.main()

    result = api.run(start, steps=[{"step": "any", "modules": modules}], host="pve1")
    return [line["change"] for line in result["planned"] if line["kind"] == "problem"]


def set_storage(api, settings, **options):
    config = [{"storage": "backup", **settings}]
    return api.run(lambda connect: StorageModule(Storage, connect).run(), config=config, **options)


def migrate(api, **options):
    return api.run(lambda connect: GuestMigrate(connect).run(), check=True, **options)


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ({}, "(keep_weekly: 8) and job byhand with the storage's retention (keep_last: 3) back up guest 110"),
        ({}, "such as {keep_last: 3, keep_weekly: 8}"),
        ({"prune_backups": {"keep_all": True}}, "about 3 to 4 will be kept, the oldest for 3 days"),
        ({"prune_backups": {"keep_last": "3"}}, "such as {keep_last: 3, keep_weekly: 3}"),
        ({"vmid": None, "pool": "web"}, "back up guest 110"),
        ({"vmid": None, "all": True, "node": "pve2"}, "back up the same guests"),
        ({"storage": "alias"}, "to alias and backup"),
        ({"storage": "usb", "vmid": None, "all": True}, "usb is not available on pve2, pve3"),
        ({"storage": "usb", "vmid": None, "all": True, "node": "pve2"}, "usb is not available on pve2,"),
        ({"storage": "other", "vmid": [120], "node": "pve2"}, "only runs on pve2, so it skips guest 120 on pve1"),
    ],
)
def test_job_that_loses_backups_is_refused(api, monkeypatch, options, text):
    api.write("jobs.cfg", BY_HAND)
    assert_refuses(api, api.module(BackupJob, config=[ARCHIVE | options]), text)
    (problem,) = list_problems(api, monkeypatch, {"backup_job": {"config": [ARCHIVE | options]}})
    assert text in problem


@pytest.mark.parametrize(
    ("options", "warning"),
    [
        ({"vmid": [120]}, ""),
        ({"vmid": None, "pool": "dns"}, ""),
        ({"storage": "other"}, ""),
        ({"enabled": False}, ""),
        ({"prune_backups": None}, ""),
        ({"prune_backups": {"keep_last": "3"}, "schedule": "13:00"}, ""),
        ({"prune_backups": None, "storage": "alias", "protected": True}, ""),
        ({"storage": "usb"}, ""),
        ({"storage": "usb", "vmid": None, "all": True, "node": "pve1"}, ""),
        ({"storage": "other", "node": "pve2"}, ""),
        ({"prune_backups": None, "protected": True}, "fails once a guest has 4 protected backups"),
        ({"storage": "other", "remove": False}, "fails once a guest has 8 backups"),
    ],
)
def test_job_that_loses_nothing_is_created(api, options, warning):
    api.write("jobs.cfg", BY_HAND)
    for changes in (True, False):
        result = api.module(BackupJob, config=[ARCHIVE | options])
        assert_warns(result, warning)
        assert result["changed"] is changes


@pytest.mark.parametrize(
    "retentions",
    [
        {"21:00": {"keep_daily": 7}, "*-*-01 03:00": {"keep_monthly": 12}},
        {"21:00": {"keep_last": 4}, "sun": {"keep_last": 4}},
        {"21:00": {"keep_last": 7}, "monthly": {"keep_last": 3}},
        {"hourly": {"keep_last": 6}, "sun": {"keep_daily": 7}, "monthly": {"keep_monthly": 2}},
    ],
)
def test_retention_in_the_hint_is_accepted(api, retentions):
    jobs = [
        {"id": f"job{number}", "storage": "other", "all": True, "schedule": schedule, "prune_backups": keep}
        for number, (schedule, keep) in enumerate(retentions.items())
    ]
    refusal = api.module(BackupJob, config=jobs)
    assert_refuses(api, refusal, "prunes by guest")
    combined = yaml.safe_load(re.search(r"such as (\{.*?\})", refusal["msg"])[1])
    assert_warns(api.module(BackupJob, config=[job | {"prune_backups": combined} for job in jobs]), "")


def test_guest_on_a_node_without_the_storage(api):
    api.write("nodes/pve2/qemu-server/150.conf", "name: far\n")
    config = [ARCHIVE | {"storage": "usb", "vmid": [110, 150]}]
    assert_refuses(api, api.module(BackupJob, config=config), "usb is not available on pve2,")


@pytest.mark.parametrize("change", [{}, {"comment": "old"}, {"schedule": "sun 05:00"}, {"prune_backups": BOTH}])
def test_existing_conflict_blocks_no_other_change(api, change):
    api.write("jobs.cfg", BY_HAND + WEEKLY.format("keep-weekly=8"))
    other = ARCHIVE | {"id": "third", "storage": "other"}
    assert_warns(api.module(BackupJob, config=[ARCHIVE | change, other]), "prunes by guest")


@pytest.mark.parametrize("change", [{"vmid": [110, 111]}, {"prune_backups": "keep-weekly=9"}])
def test_existing_conflict_must_not_grow(api, change):
    api.write("jobs.cfg", BY_HAND + WEEKLY.format("keep-weekly=8"))
    assert_refuses(api, api.module(BackupJob, config=[ARCHIVE | change]), "prunes by guest")


def test_verification_finds_existing_losses(api):
    api.write("jobs.cfg", BY_HAND + WEEKLY.format("keep-weekly=8"))
    (conflict,) = existing_losses.of_cluster(FakeClient(api))
    assert (conflict["job"], "the oldest for" in conflict["problem"]) == ("archive", True)
    api.write("jobs.cfg", BY_HAND)
    assert existing_losses.of_cluster(FakeClient(api)) == []


def test_recovery_brings_conflicting_jobs_back(api):
    api.write("jobs.cfg", BY_HAND)
    result = api.module(BackupJob, config=[ARCHIVE], recovering=True, conflicts={"archive": "pruned twice"})
    assert_warns(result, "prunes by guest")
    assert result["changed"]


def test_conflict_with_another_host_only_refuses_what_affects_pruning(api):
    conflicts = {"archive": "pruned twice"}
    assert_refuses(api, api.module(BackupJob, config=[ARCHIVE], conflicts=conflicts), "config[archive]: pruned twice")
    api.write("jobs.cfg", WEEKLY.format("keep-weekly=8"))
    assert_warns(api.module(BackupJob, config=[ARCHIVE | {"comment": "old"}], conflicts=conflicts), "")


def test_job_that_the_run_removes_does_not_count(api):
    api.write("jobs.cfg", BY_HAND)
    assert_warns(api.module(BackupJob, config=[ARCHIVE], state="overridden"), "")


def test_example_keeps_what_it_says(api):
    assert_warns(api.module(BackupJob, **yaml.safe_load(BackupJob.examples)[0]["baremetal.proxmox.backup_job"]), "")


def test_only_the_first_conflicts_get_a_forecast(api):
    api.write("jobs.cfg", BY_HAND)
    jobs = [ARCHIVE | {"id": f"only{vmid}", "vmid": [vmid]} for vmid in range(200, 205)]
    problems = api.module(BackupJob, config=jobs)["problems"]
    assert ["will be kept" in problem for problem in problems] == [True, True, True, False, False]


@pytest.mark.parametrize(
    ("settings", "text"),
    [
        ({"prune_backups": "keep-last=2,keep-weekly=8"}, "config[backup].prune_backups: job archive"),
        ({"prune_backups": None}, "(keeps all)"),
        ({"nodes": ["pve1"]}, "config[backup].nodes: backup is not available on pve2, pve3"),
    ],
)
def test_storage_must_not_turn_its_jobs_against_each_other(api, settings, text):
    api.write("storage.cfg", api.read("storage.cfg").replace("keep-last=3", BOTH))
    api.write("jobs.cfg", BY_HAND + WEEKLY.format(BOTH))
    assert_refuses(api, set_storage(api, settings), text)


def test_storage_changes_together_with_its_jobs(api, monkeypatch):
    api.write("storage.cfg", api.read("storage.cfg").replace("keep-last=3", BOTH))
    api.write("jobs.cfg", BY_HAND + WEEKLY.format(BOTH))
    longer = {"prune_backups": "keep-last=5,keep-weekly=8"}
    storage, jobs = {"config": [{"storage": "backup", **longer}]}, {"config": [ARCHIVE | longer]}
    assert len(list_problems(api, monkeypatch, {"storage": storage})) == 1
    assert list_problems(api, monkeypatch, {"storage": storage, "backup_job": jobs}) == []
    assert_warns(set_storage(api, longer, backup_jobs=jobs), "")
    assert_warns(api.module(BackupJob, **jobs), "")


def test_migration_away_from_the_only_job_is_refused(api):
    api.write("jobs.cfg", ON_PVE1)
    move = [{"vmid": 110, "node": "pve2"}]
    assert_refuses(api, migrate(api, guests=move), "backup job local would not back up the guest on pve2")
    api.write("jobs.cfg", f"{ON_PVE1}\n{BY_HAND}")
    assert_warns(migrate(api, guests=move), "")


def test_emptying_a_node_and_ha_only_warn(api):
    api.write("jobs.cfg", ON_PVE1)
    for path in ("qemu-server/111.conf", "lxc/120.conf", "lxc/121.conf"):
        (api.root / "etc/pve/nodes/pve1" / path).unlink()
    assert_warns(migrate(api, all_of="pve1"), "backup job local would not back up the guest on pve2")
    api.write("nodes/pve1/qemu-server/110.conf", "name: web\n")
    warnings = api.module(HaResource, config=[{"sid": "vm:110"}], check=True)["warnings"]
    assert any("HA may move the guest to pve2, but backup job local" in warning for warning in warnings)
