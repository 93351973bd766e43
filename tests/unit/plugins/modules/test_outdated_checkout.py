# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two people apply one inventory from their own checkouts."""

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Clone, Team, vms

pytestmark = pytest.mark.slow
BEHIND = "This checkout is behind"
OFFER = "state: absent"


def inventory(clone, *vmids, **more):
    return {
        "pve_guest_vms": vms(*vmids),
        "pve_access_users": [{"userid": f"u{vmid}@pve"} for vmid in vmids],
        "pve_access_pools": [{"poolid": "prod", "vms": list(vmids)}],
        **clone.variables,
        **more,
    }


@pytest.fixture
def ana(tmp_path):
    return Clone(tmp_path / "ana")


@pytest.fixture
def ben(tmp_path, ana):
    return Clone(tmp_path / "ben", ana)


@pytest.fixture
def team(tmp_path, monkeypatch, ana, ben):
    found = Team(tmp_path, monkeypatch)
    found.site(inventory(ana, 120))
    return found


@pytest.mark.parametrize("diverged", [False, True])
def test_new_objects_of_a_colleague_stay(team, ana, ben, diverged):
    commit = ana.commit()
    team.site(inventory(ana, 120, 141))
    if diverged:
        ben.commit()
    for _run in range(2):
        assert team.site(inventory(ben, 120)) == []
        assert BEHIND in team.warned
    page = team.plan(inventory(ben, 120))
    assert f"has applied commit {commit}," in page
    assert "Not in this checkout, but on pve1: user u141@pve vm 141 (g141)" in page
    assert (OFFER in page, "pve_guest_remove" in page) == (False, False)
    ben.git("pull", "--rebase")
    page = team.plan(inventory(ben, 120))
    assert (BEHIND in page, OFFER in page) == (False, True)


def test_overridden_removes_nothing_that_the_checkout_lacks(team, ana, ben):
    ana.commit()
    team.site(inventory(ana, 120, 141))
    outdated = inventory(ben, 120, pve_access_state="overridden", pve_guest_state="overridden")
    assert (team.site(outdated), team.site(outdated)) == ([], [])
    assert "u141@pve are not listed, but kept because this checkout is behind" in team.warned


def test_member_alone_keeps_a_newer_checkout_behind(team, ana, ben):
    team.create_by_hand(200)
    ana.commit()
    team.site(inventory(ana, 120, pve_access_pools=[{"poolid": "prod", "vms": [120, 200]}]))
    ben.commit()
    assert [team.site(inventory(ben, 120)) for _run in range(2)] == [[], []]


def test_checkout_from_before_a_removal_is_behind(team, ana, ben):
    ana.commit()
    team.site(inventory(ana, 120, pve_access_users=[{"userid": "u120@pve", "state": "absent"}]))
    assert f"create user u120@pve {BEHIND}" in team.plan(inventory(ben, 120))
    team.site(inventory(ben, 120))
    assert BEHIND in team.plan(inventory(ben, 120))


def test_each_of_two_branches_is_behind_the_other(team, ana, ben):
    for clone, vmid in ((ana, 141), (ben, 142)):
        clone.commit()
        team.site(inventory(clone, 120, vmid))
    page = team.plan(inventory(ana, 120, 141))
    assert (BEHIND in page, OFFER in page) == (True, False)


def test_uncommitted_additions_of_a_colleague_stay(team, ana, ben):
    (ana.directory / "guests.yml").touch()
    team.site(inventory(ana, 120))
    assert BEHIND not in team.plan(inventory(ben, 120))
    team.site(inventory(ana, 120, 141))
    assert "has applied uncommitted changes" in team.plan(inventory(ben, 120))
    assert OFFER in team.plan(inventory(ana, 120))


def test_amended_commit_is_not_missing(team, ana):
    ana.commit()
    team.site(inventory(ana, 120, 141))
    ana.commit("--amend")
    assert OFFER in team.plan(inventory(ana, 120))
    ana.git("reset", "--hard", "HEAD~1")
    assert BEHIND in team.plan(inventory(ana, 120))


def test_squashed_commit_is_replaced_by_a_complete_run(team, ana, ben):
    ana.commit()
    team.site(inventory(ana, 120, 141))
    ben.commit()
    team.site(inventory(ben, 120, 141))
    assert BEHIND not in team.plan(inventory(ben, 120, 141))


def test_shallow_clone_is_only_behind_later_commits(team, tmp_path, ana):
    ana.commit()
    runner = Clone(tmp_path / "ci", ana, "--depth=1")
    assert BEHIND not in team.plan(inventory(runner, 120))
    ana.commit()
    team.site(inventory(ana, 120))
    assert BEHIND in team.plan(inventory(runner, 120))


def test_awx_and_a_directory_without_git_are_never_behind(team, tmp_path, ana, ben):
    job = {"awx_job_id": 7, "awx_project_revision": ana.commit()}
    team.site(inventory(ana, 120, 141, **job))
    assert "AWX job 7 has applied" in team.plan(inventory(ben, 120))
    for variables in (job, {"inventory_dir": str(tmp_path / "none")}):
        assert OFFER in team.plan(inventory(ben, 120, **variables))


def test_second_inventory_leaves_the_record_of_the_first(team, ana):
    before = team.record.read_text()
    second = inventory(ana, 120, pve_inventory_name="other", pve_guest_vms=vms(150))
    assert OFFER not in team.plan(second)
    team.site(second)
    assert "`other` gets a record of its own" in team.warned
    assert team.record.read_text() == before
