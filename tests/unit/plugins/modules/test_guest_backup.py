# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups that are taken now, and those that a new or removed guest has."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.modules.guest_backup import GuestBackup
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import units
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Invalid
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.backup_site import fixture_site  # noqa: F401

DUMP = {"storage": "backup", "mode": "snapshot", "compress": "zstd", "remove": "0", "notes-template": "{{guestname}}"}


def test_backup_with_notes_and_protection(site):
    options = {"max_age": "1h", "notes": "{{vmid}} \\d\nsecond line", "protected": True}
    predicted = site.backup(110, **options, check=True)
    assert site.writes == []
    result = site.backup(110, **options)
    (backup,) = result["backups"]
    assert site.writes == [
        ("POST", "/nodes/pve1/vzdump", {"vmid": "110", **DUMP, "protected": "1"}),
        ("PUT", f"/nodes/pve1/storage/backup/content/{backup['backup']}", {"notes": options["notes"]}),
    ]
    assert result["changes"] == predicted["changes"] == [{"action": "back up", "vmid": 110, "name": "web"}]
    assert result["diff"] == predicted["diff"]
    again = site.backup(110, **options)
    assert (again["changed"], again["backups"], site.writes) == (False, [backup], [])
    assert site.backup(110, max_age="1h", protected=False)["changed"]
    assert site.writes == [("PUT", f"/nodes/pve1/storage/backup/content/{backup['backup']}", {"protected": "0"})]


def test_only_a_young_backup_of_this_guest_counts(site):
    site.saved(110, days=2)
    assert not site.backup(110, max_age="3d")["changed"]
    assert site.backup(110, max_age="1d", check=True)["changed"]
    site.call("PUT", "/nodes/pve1/qemu/110/config", name="successor")
    assert site.backup(110, max_age="3d", check=True)["changed"]


def test_running_guests_need_a_backup(site):
    site.call("POST", "/nodes/pve1/qemu/110/status/start")
    site.saved(110, days=2)
    result = site.backup(running=True, max_age="1d", create=False, storage=None)
    (problem,) = result["problems"]
    assert problem.startswith("guests[110]: VM 110 web has no usable backup that is younger than 1d (the latest")
    assert [one["vmid"] for one in site.backup(running=True, max_age="1d")["changes"]] == [110]
    assert not site.backup(running=True, max_age="1d", create=False, storage=None)["failed"]


@pytest.mark.parametrize(
    ("vmid", "options", "text"),
    [
        (110, {"storage": "bakup"}, "storage: no storage for backups `bakup` (did you mean `backup`?)"),
        (110, {"storage": "guests"}, "no storage for backups `guests`"),
        (110, {"storage": " "}, "storage: required"),
        (110, {"max_age": "24"}, "max_age: expected an age such as"),
        (110, {"max_age": ""}, "max_age: expected an age such as"),
        (110, {"create": False}, "max_age: required"),
        (111, {}, "guests[111]: no guest `111`"),
    ],
)
def test_refusals(site, vmid, options, text):
    assert text in site.backup(120, vmid, **options)["msg"]
    assert site.writes == []


def test_no_backup_begins_if_a_node_cannot_use_the_storage(site):
    site.call("PUT", "/storage/backup", nodes="pve2")
    assert "VM 110 web is on pve1, which cannot use the storage backup" in site.backup(110)["msg"]
    assert site.writes == []


def test_full_storage_keeps_the_older_backup(site):
    volume = site.saved(110, days=1)
    site.write("standin-space.json", '{"backup": 0}')
    result = site.backup(110)
    assert result["failed"] and "VM 110 web" in result["msg"]
    assert [one["volid"] for one in site.call("GET", "/nodes/pve1/storage/backup/content")] == [volume]


def test_an_empty_successor_protects_the_backup(site):
    site.saved(110, days=2)
    volume = site.saved(110, days=1)
    site.lose(110)
    new = {"config": [{"vmid": 110, "name": "web", "node": "pve1"}], "protect_backups": True}
    new["ignore_backups"] = [110]
    predicted = site.module(VirtualMachine, check=True, **new)
    assert site.writes == []
    result = site.module(VirtualMachine, **new)
    assert [call[:2] for call in site.writes] == [
        ("PUT", f"/nodes/pve1/storage/backup/content/{volume}"),
        ("POST", "/nodes/pve1/qemu"),
    ]
    assert (result["changes"], result["restorable"]) == (predicted["changes"], predicted["restorable"])
    assert "playbooks/restore.yml" in result["warnings"][0]
    assert "110 web is created empty, but has a " in result["warnings"][0]
    rows = site.call("GET", "/nodes/pve1/storage/backup/content")
    assert [one["volid"] for one in rows if one.get("protected")] == [volume]
    assert not site.module(VirtualMachine, **new)["changed"]


def test_another_guest_with_the_vmid_protects_nothing(site):
    site.saved(110)
    site.lose(110)
    result = site.module(VirtualMachine, config=[{"vmid": 110, "name": "shop"}], protect_backups=True)
    assert ([call[0] for call in site.writes], result["warnings"]) == (["POST"], [])


def test_removal_requires_a_backup(site):
    removal = {"config": [{"vmid": 110}], "state": "deleted", "allow_remove": ["110 web"]}
    site.saved(110, days=2)
    assert (
        "no usable backup that is younger than 1d" in site.module(VirtualMachine, **removal, require_backup="1d")["msg"]
    )
    assert "require_backup: expected an age" in site.module(VirtualMachine, **removal, require_backup="")["msg"]
    assert site.holds(110)
    assert site.module(VirtualMachine, **removal, require_backup="3d")["changed"]
    assert 110 not in site.guests()


@pytest.mark.parametrize(("text", "seconds"), [("90m", 5400), (" 12 Hours", 43200), ("7D", 604800), ("0h", 0)])
def test_ages(text, seconds):
    assert units.read_age(text) == seconds


@pytest.mark.parametrize("text", ["", "7", "1M", "-1d", "1.5d", "1 month", "7d 2h", True])
def test_unclear_ages(text):
    with pytest.raises(Invalid):
        units.read_age(text)


@pytest.mark.parametrize(
    "text", ["2026-11-21", "2026-11-21T00:00:00Z", "2026-11-21 00:00 UTC", "2026-11-21T01:00+01:00"]
)
def test_moments(text):
    assert units.read_moment(text) == 1795219200


@pytest.mark.parametrize("text", ["", "yesterday", "21.11.2026", "20261121", "2026-13-01", "2026-11-21+01:00"])
def test_unclear_moments(text):
    with pytest.raises(Invalid):
        units.read_moment(text)


def test_a_full_retention_neither_stops_the_backup_nor_prunes(site):
    site.saved(110, days=2)
    site.call("PUT", "/storage/backup", **{"prune-backups": "keep-last=2"})
    site.backup(110)
    assert site.writes == [("POST", "/nodes/pve1/vzdump", {"vmid": "110", **DUMP})]
    site.saved(120, days=2)
    site.saved(120, days=1)
    assert not site.backup(120)["failed"]
    assert site.writes == [("POST", "/nodes/pve1/vzdump", {"vmid": "120", **DUMP, "prune-backups": "keep-all=1"})]
    assert len(site.call("GET", "/nodes/pve1/storage/backup/content", vmid=120)) == 3


@pytest.mark.parametrize(
    ("guests", "vmids"),
    [
        ([110, 120], [110, 120]),
        (["110", {"vmid": 120}], [110, 120]),
        ("110, 120", [110, 120]),
        (110, [110]),
        (["vmid=110", '{"vmid": 120}'], [110, 120]),
        ("vmid=110", [110]),
    ],
)
def test_forms_of_the_list(site, guests, vmids):
    result = site.run(started(GuestBackup), guests=guests, storage="backup", check=True)
    assert [one["vmid"] for one in result["changes"]] == vmids


@pytest.mark.parametrize("guests", [["web"], [True], [None], [[110]], [110.5], "", True])
def test_item_that_is_no_vmid_is_refused(site, guests):
    result = site.run(started(GuestBackup), guests=guests, storage="backup")
    assert "argument 'vmid'" in result["msg"]
    assert site.writes == []


def test_drill_and_restore_take_plain_vmids(site):
    site.saved(110)
    assert [one["vmid"] for one in site.drill(110, check=True)["changes"]] == [110]
    assert [one["vmid"] for one in site.restore(110, allow_replace=["110 web"], check=True)["changes"]] == [110]


def test_no_backup_begins_without_a_controller(site, lose_controller):
    lose_controller()
    assert "no longer connected" in site.backup(110, max_age="1h")["msg"] and site.writes == []


def test_no_empty_successor_while_the_backup_cannot_be_protected(site, monkeypatch):
    def send(method, path, params, timeout):
        if "protected" in params:
            raise ApiError(500, method, path, "read-only file system")
        return real_send(method, path, params, timeout)

    site.saved(110)
    site.lose(110)
    real_send = site.send
    monkeypatch.setattr(site, "send", send)
    config = [{"vmid": 110, "name": "web", "node": "pve1"}]
    result = site.module(VirtualMachine, config=config, protect_backups=True, ignore_backups=[110])
    assert "cannot be protected: read-only file system" in result["msg"]
    assert (site.writes, 110 in site.guests()) == ([], False)


def test_task_that_leaves_no_backup_is_no_success(site, monkeypatch):
    def send(method, path, params, timeout):
        """As for a guest that has just left the node, the task ends well without it."""
        return real_send(method, path, {**params, "vmid": "120"} if path.endswith("/vzdump") else params, timeout)

    site.saved(110, days=2)
    real_send = site.send
    monkeypatch.setattr(site, "send", send)
    assert "backup has no new backup" in site.backup(110)["msg"]
