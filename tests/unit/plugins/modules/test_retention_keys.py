# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A retention is set as a whole, but drops no key that somebody else has set."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Team

ALL = ("storage", "backup")
REFUSAL = "would prune the backups of keep_monthly: 12, which no earlier run has listed"
BOTH = {"keep_daily": 7, "keep_monthly": 12}


def of_storage(retention, **more):
    return {"pve_storage_definitions": [{"storage": "local", "prune_backups": retention}], **more}


def of_job(retention, **more):
    job = {"id": "nightly", "storage": "local", "all": True, "schedule": "21:00", "prune_backups": retention}
    return {"pve_backup_jobs": [job], **more}


PATHS = {of_storage: "/storage/local", of_job: "/cluster/backup/nightly"}


@pytest.fixture(name="team")
def fixture_team(tmp_path, monkeypatch):
    return Team(tmp_path, monkeypatch)


def add_monthly_by_hand(team, site):
    team.site(site({"keep_daily": 7}), only=ALL)
    team.call("PUT", PATHS[site], **{"prune-backups": "keep-daily=7,keep-monthly=12"})


def has_monthly(team, site):
    return "monthly" in str(team.call("GET", PATHS[site])["prune-backups"])


@pytest.mark.parametrize("site", PATHS)
def test_key_of_somebody_else_is_not_dropped(team, site):
    add_monthly_by_hand(team, site)
    for _attempt in range(2):
        result = team.attempt(site({"keep_daily": 14}), only=ALL)
        assert (REFUSAL in result["msg"], team.writes) == (True, [])


@pytest.mark.parametrize("site", PATHS)
@pytest.mark.parametrize(
    ("retention", "more"),
    [
        ({"keep_daily": 14, "keep_monthly": 0}, {}),
        ("keep-daily=14,keep-monthly=0", {}),
        ({"keep_all": True}, {}),
        ({"keep_daily": 14}, {"pve_storage_state": "replaced", "pve_backup_jobs_state": "replaced"}),
    ],
)
def test_explicit_order_drops_it(team, site, retention, more):
    add_monthly_by_hand(team, site)
    team.site(site(retention, **more), only=ALL)
    assert not has_monthly(team, site)


@pytest.mark.parametrize("site", PATHS)
def test_listed_key_is_dropped(team, site):
    add_monthly_by_hand(team, site)
    assert team.site(site(BOTH), only=ALL) == []
    team.site(site({"keep_daily": 14}), only=ALL)
    assert (has_monthly(team, site), team.warned) == (False, "")


def test_numbers_replace_keep_all_without_a_warning(team):
    team.site(of_storage({"keep_all": True}), only=ALL)
    assert len(team.site(of_storage({"keep_last": 3}), only=ALL)) == 1
    assert team.warned == ""


def test_recovery_keeps_the_key(team):
    add_monthly_by_hand(team, of_storage)
    team.site(of_storage({"keep_daily": 14}, __pve_builds=True), only=ALL)
    assert has_monthly(team, of_storage)


def test_tasks_and_the_inventory_know_what_a_task_has_listed(team):
    assert team.module(Storage, config=[{"storage": "local", "prune_backups": BOTH}])["changed"]
    assert len(team.site(of_storage({"keep_daily": 14}), only=ALL, check=True)) == 1
    assert team.module(Storage, config=[{"storage": "local", "prune_backups": {"keep_daily": 14}}])["changed"]
