# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two people apply one inventory from their own checkouts."""

import json
import re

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
        assert "141 in `vms` of pool prod" in team.held_back(inventory(ben, 120))
        assert BEHIND in team.warned
    page = team.plan(inventory(ben, 120))
    # the user, too, if the checkout may have had it
    assert [one["kind"] for one in team.lines] == ["problem"] * (1 + diverged)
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
    for _run in range(2):
        message = team.held_back(outdated)
        assert ("user u141@pve" in message, "VM 141" in message, "pve_guest_remove" in message) == (True, True, False)


def test_member_alone_keeps_a_newer_checkout_behind(team, ana, ben):
    team.create_by_hand(200)
    ana.commit()
    team.site(inventory(ana, 120, pve_access_pools=[{"poolid": "prod", "vms": [120, 200]}]))
    ben.commit()
    for _run in range(2):
        assert "200 in `vms` of pool prod" in team.held_back(inventory(ben, 120))


def test_checkout_from_before_a_removal_is_behind(team, ana, ben):
    ana.commit()
    team.site(inventory(ana, 120, pve_access_users=[{"userid": "u120@pve", "state": "absent"}]))
    assert f"x {BEHIND}" in team.plan(inventory(ben, 120))
    assert "undo what that has done to user u120@pve" in team.held_back(inventory(ben, 120))
    assert BEHIND in team.plan(inventory(ben, 120))


def test_each_of_two_branches_is_behind_the_other(team, ana, ben):
    for clone, vmid in ((ana, 141), (ben, 142)):
        clone.commit()
        result = team.attempt(inventory(clone, 120, vmid))
        assert (result["failed"], team.pools()[vmid]) == (clone is ben, "prod")
        assert f"create user u{vmid}@pve" in result["done"]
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


def names(*users):
    return [{"userid": f"{name}@pve"} for name in users]


def as_written_by_0_6_0(file):
    data = json.loads(file.read_text())
    data["revisions"] = [{key: one[key] for key in one if key != "added"} for one in data["revisions"][-1:]]
    data["members"]["user"] = {"bob@pve": {"groups": ["admins"]}}
    later = ("format", "holders", "disabled", "digests", "edits")
    file.write_text(json.dumps({key: data[key] for key in data if key not in later}))


@pytest.mark.parametrize("state", ["merged", "replaced", "overridden"])
@pytest.mark.parametrize("has_old_record", [False, True])
def test_administrator_is_removed_after_a_squash(team, ana, ben, state, has_old_record):
    def users(clone, groups, *others):
        listed = [{"userid": "bob@pve", "groups": groups}, *names("u120", *others)]
        more = {"pve_access_groups": [{"groupid": "admins"}], "pve_access_state": state}
        return inventory(clone, 120, pve_access_users=listed, **more)

    team.site(users(ana, ["admins"]))
    ana.commit()
    team.site(users(ana, ["admins"], "carol"))
    ben.commit()
    consent = {}
    if has_old_record:
        as_written_by_0_6_0(team.record)
        consent = {"pve_superseded_commits": re.search(r"commits=(\w+)", team.held_back(users(ben, [], "carol")))[1]}
    assert team.site({**users(ben, [], "carol"), **consent}) == ["update user bob@pve: groups -admins"]
    assert BEHIND not in team.plan(users(ben, [], "carol"))


def test_squashed_branch_holds_back_nothing_that_is_older(team, ana, ben):
    for vmids in ((141,), (141, 142)):
        ana.commit()
        team.site(inventory(ana, 120, *vmids))
    ben.commit()
    current = inventory(ben, 141, 142, pve_access_state="overridden")
    page = team.plan(current)
    assert (BEHIND in page, "{vmid: 120, state: absent}" in page) == (False, True)
    assert sorted(team.site(current)) == ["delete user u120@pve", "update pool prod: vms -120"]
    assert "update pool prod: vms -142" in team.site(inventory(ben, 141))
    assert BEHIND in team.plan(inventory(ana, 120, 141, 142))


def test_open_branch_only_holds_back_its_own_additions(team, ana, ben):
    ana.commit()
    team.site(inventory(ana, 120, 141))
    ben.commit()
    current = inventory(ben, 120, pve_access_users=[], pve_access_state="overridden")
    result = team.attempt(current)
    assert (result["failed"], result["done"]) == (True, ["delete user u120@pve"])
    assert OFFER not in team.plan(current)


@pytest.mark.parametrize("has_old_record", [False, True])
@pytest.mark.parametrize("is_committed", [False, True])
def test_command_of_the_message_ends_the_state(team, ana, ben, has_old_record, is_committed):
    if is_committed:
        ana.commit()
    else:
        (ana.directory / "guests.yml").touch()
    team.site(inventory(ana, 120, 141))
    if has_old_record:
        as_written_by_0_6_0(team.record)
    message = team.held_back(inventory(ben, 120))
    team.plan(inventory(ben, 120))
    assert set(message.removesuffix(". Nothing was changed.").splitlines()) <= {one["change"] for one in team.lines}
    variable, commits = re.search(r"ansible-playbook \S+ -e (\w+)=(\w+)", message).groups()
    team.held_back(inventory(ben, 120, **{variable: "0123456789"}))
    withdrawn = [] if has_old_record else ["update user u141@pve: enable yes → no"]
    assert team.site(inventory(ben, 120, **{variable: commits})) == [*withdrawn, "update pool prod: vms -141"]
    page = team.plan(inventory(ben, 120))
    assert (BEHIND in page, OFFER in page, team.lines) == (False, True, [])


def test_guest_of_a_colleague_stays_after_a_forced_push(team, ana, ben):
    ana.git("switch", "--create", "topic")
    ana.commit()
    team.site(inventory(ana, 120, 141))
    ben.git("fetch")
    ana.commit("--amend")
    ben.git("fetch")
    ben.commit()
    assert OFFER not in team.plan(inventory(ben, 120))


def test_uncommitted_guest_of_a_colleague_outlasts_later_commits(team, ana, ben):
    (ana.directory / "guests.yml").touch()
    team.site(inventory(ana, 120, 141))
    ben.commit()
    team.held_back(inventory(ben, 120))
    assert OFFER not in team.plan(inventory(ben, 120))
    assert BEHIND not in team.plan(inventory(ben, 120, 141))


def test_long_history_keeps_the_open_branch_of_a_colleague(team, ana, ben):
    def users(clone, *listed):
        return {**clone.variables, "pve_inventory_name": "team", "pve_access_users": names(*listed)}

    team.site(users(ben, "first"))
    ana.commit()
    team.site(users(ana, "first", "carol"))
    for count in range(1, 36):
        ben.commit()
        assert team.attempt(users(ben, "first", *range(count)))["done"] == [f"create user {count - 1}@pve"]
    assert len(json.loads(team.record.with_name("2.json").read_text())["revisions"]) == 32
    result = team.attempt({**users(ben, *range(1, 35)), "pve_access_state": "overridden"})
    assert sorted(result["done"]) == ["delete user 0@pve", "delete user first@pve", "delete user u120@pve"]
    assert "user carol@pve" in result["msg"]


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


def test_uncommitted_squash_does_not_credit_a_guest_to_the_commit_before_it(team, ana, ben, tmp_path):
    ana.commit()
    team.site(inventory(ana, 120, 141))
    ben.commit()
    carl = Clone(tmp_path / "carl", ben)
    (ben.directory / "guests.yml").touch()
    team.site(inventory(ben, 120, 141))
    assert "pve_guest_remove" not in team.plan(inventory(carl, 120))


def test_uncommitted_guest_in_a_record_of_0_6_0_outlasts_a_colleagues_commit(team, ana, ben):
    (ana.directory / "guests.yml").touch()
    team.site(inventory(ana, 120, 141))
    as_written_by_0_6_0(team.record)
    ben.commit()
    assert "pve_guest_remove" not in team.plan(inventory(ben, 120))
