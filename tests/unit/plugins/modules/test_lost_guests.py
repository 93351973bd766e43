# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run puts no empty guest in the place of one that has backups."""

import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Team, vms

SITE = {"pve_guest_vms": vms(120)}
REFUSAL = "VM 120 g120 is missing, but has a backup of"


def at(seconds):
    return time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(time.time() + seconds))


@pytest.fixture(name="team")
def fixture_team(tmp_path, monkeypatch):
    """VM 120 had a backup when somebody deleted it."""
    team = Team(tmp_path, monkeypatch)
    team.site(SITE)
    team.task("POST", "/nodes/pve1/vzdump", vmid="120", storage="local")
    team.task("DELETE", "/nodes/pve1/qemu/120")
    return team


def hide_backups(team, monkeypatch, path_end="/content"):
    send = team.send

    def failing(method, path, params, timeout):
        if path.endswith(path_end) and (params.get("content") == "backup" or "volume" in params):
            raise ApiError(500, method, path, "connection refused")
        return send(method, path, params, timeout)

    monkeypatch.setattr(team, "send", failing)


def test_guest_with_backups_is_refused(team):
    message = team.held_back(SITE)
    assert REFUSAL in message
    assert "playbooks/restore.yml -e pve_restore_guests=120" in message
    assert REFUSAL in team.plan(SITE)
    assert [line["kind"] for line in team.lines] == ["problem"]


def test_rebuild_after_the_last_backup_is_a_consent(team):
    assert REFUSAL in team.held_back({"pve_guest_vms": vms(120, rebuild=at(0))})
    assert REFUSAL in team.held_back({"pve_guest_vms": vms(120, rebuild=at(0)), "pve_guest_rebuild": ["120 other"]})
    assert REFUSAL in team.held_back({"pve_guest_vms": vms(120, rebuild=at(-3600)), "pve_guest_rebuild": ["120 g120"]})
    site = {"pve_guest_vms": vms(120, rebuild=at(0)), "pve_guest_rebuild": ["120 g120"]}
    assert [line.split()[0] for line in team.site(site)] == ["protect", "create"]
    assert team.site(site) == []


@pytest.mark.parametrize(
    "site",
    [
        SITE | {"pve_restore_exclude": [120]},
        SITE | {"pve_guest_protect_backups": False},
        {"pve_guest_vms": [{**vms(120)[0], "name": "other"}]},
    ],
)
def test_excluded_or_other_guest_is_created(team, site):
    team.site(site)
    assert list(team.pools()) == [120]


@pytest.mark.parametrize("path_end", ["/content", "/extractconfig"])
def test_unreadable_backups_only_refuse_a_guest_that_has_existed(team, monkeypatch, path_end):
    hide_backups(team, monkeypatch, path_end)
    assert "VM 120 g120 has existed and may have backups" in team.held_back(SITE)
    team.site({"pve_guest_vms": [{**vms(120)[0], "name": "other"}, *vms(130)]})
    assert list(team.pools()) == [120, 130]


def test_recovery_skips_the_lost_guest(team):
    pools = [{"poolid": "prod", "vms": [120]}]
    team.site({"pve_guest_vms": vms(120, 130), "pve_access_pools": pools, "__pve_builds": True})
    assert list(team.pools()) == [130]
    assert REFUSAL in team.warned
