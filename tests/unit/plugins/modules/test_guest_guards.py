# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guards that protect a guest from what happens beside a run: another administrator, a backup, or another task."""

import itertools
import os
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_rebuild import VM, Site, asked
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_many_guests import estate_in, fail

LONG_AGO = 10**9


@pytest.fixture
def site(tmp_path, monkeypatch):
    return Site(tmp_path, monkeypatch)


@pytest.fixture
def estate(tmp_path, monkeypatch):
    return estate_in(tmp_path, monkeypatch)


def test_rebuild_keeps_a_guest_that_replaced_the_recorded_one(site, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(time, "time", lambda: LONG_AGO)
        site.converge(VM | {"running": False})
    site.task("DELETE", site.path(310))
    site.task("POST", "/nodes/pve2/qemu", vmid="310", name="shop", scsi0="tank:3", net0="virtio,bridge=vmbr0")
    uuid = site.config(310)["smbios1"]

    result = site.converge(asked(VM))

    assert site.config(310)["smbios1"] == uuid
    assert "DELETE /nodes/pve2/qemu/310" not in site.calls()
    assert "is not rebuilt, because its age is unknown" in str(result["warnings"])


def test_rebuild_stops_if_the_guest_has_migrated_since_the_survey(site, monkeypatch):
    earlier = VM | {"name": "mail", "vmid": 309}
    site.converge(earlier)
    site.in_service(VM | {"running": False})
    send = site.send
    after_migration = []

    def state():
        replicas = site.call("GET", "/nodes/pve2/storage/tank/content", vmid="310")
        volumes = site.call("GET", "/nodes/pve1/storage/tank/content", vmid="310")
        return site.kept(), site.snapshots(), volumes, replicas

    def migrate_during_earlier_rebuild(method, path, params, timeout):
        if (method, path) == ("DELETE", "/nodes/pve2/qemu/309"):
            site.task("POST", "/nodes/pve2/qemu/310/migrate", target="pve1")
            after_migration.append(state())
        return send(method, path, params, timeout)

    monkeypatch.setattr(site, "send", migrate_during_earlier_rebuild)
    result = site.attempt(asked(earlier), asked(VM), allow=["309 mail", "310 shop"])

    assert [call for call in site.calls() if "310" in call] == []
    assert [state()] == after_migration
    assert result["failed"]
    assert "it has moved to pve1" in result["msg"]


def test_rebuild_waits_for_a_backup_before_it_touches_the_guest(site, monkeypatch):
    site.in_service(VM)
    file = site.pve / "nodes/pve2/qemu-server/310.conf"
    unlocked = file.read_text()
    file.write_text(f"lock: backup\n{unlocked}")
    os.utime(file, (LONG_AGO, LONG_AGO))
    send = site.send
    polls_left = 3
    writes_during_backup = []

    def with_running_backup(method, path, params, timeout):
        nonlocal polls_left
        if polls_left and method != "GET":
            writes_during_backup.append(f"{method} {path}")
        if polls_left and path == "/nodes/pve2/tasks" and params.get("typefilter") == "vzdump":
            polls_left -= 1
            if not polls_left:
                file.write_text(unlocked)
            return [{"type": "vzdump", "id": ""}]
        return send(method, path, params, timeout)

    monkeypatch.setattr(site, "send", with_running_backup)
    result = site.attempt(asked(VM))

    assert writes_during_backup == []
    assert (polls_left, result.get("rebuilt")) == (0, [310]), result.get("msg")


def test_removal_waits_for_a_creation_that_fails_late(estate, monkeypatch):
    estate.apply(VirtualMachine, {"vmid": 110, "name": "old", "node": "pve1"})
    fail(monkeypatch, "qmcreate", ["late fault"])
    estate.polls = itertools.repeat(12)
    config = [{"vmid": 120, "name": "new", "node": "pve1"}, {"vmid": 110, "state": "absent"}]

    result = estate.module(VirtualMachine, config=config, allow_remove=["110 old"], workers=2)

    assert "late fault" in result["msg"]
    assert estate.begun("qmdestroy") == []
    assert estate.config(110)["name"] == "old"


@pytest.mark.parametrize(("storage", "at_once"), [("lvm: san\n\tvgname san", 1), ("dir: san\n\tpath /srv/san", 2)])
def test_clones_to_other_nodes_take_turns_on_shared_lvm(estate, storage, at_once):
    """A clone to another node deactivates the volumes of the template. Files need no activation."""
    estate.write("storage.cfg", f"{estate.read('storage.cfg')}{storage}\n\tcontent images\n\tshared 1\n")
    volume = "base-800-disk-0" if storage.startswith("lvm") else "800/base-800-disk-0.raw"
    estate.write("nodes/pve1/qemu-server/800.conf", f"scsi0: san:{volume},size=1M\ntemplate: 1\n")
    estate.polls = itertools.repeat(8)

    estate.apply(VirtualMachine, *({"vmid": vmid, "clone": 800, "node": "pve2", "full": True} for vmid in (101, 102)))

    assert sorted(estate.begun("qmclone")) == ["101", "102"]
    assert estate.most(kind="qmclone") == at_once


def test_guest_that_vanishes_before_its_update_is_created_again(estate, monkeypatch):
    estate.apply(VirtualMachine, {"vmid": 100, "name": "a"})
    send = estate.send

    def remove_first(method, path, params, timeout):
        if method != "GET" and path.endswith("/100/config"):
            estate.task("DELETE", estate.path(100))
        return send(method, path, params, timeout)

    monkeypatch.setattr(estate, "send", remove_first)
    result = estate.module(VirtualMachine, config=[{"vmid": 100, "name": "a", "cores": 2}])
    assert (result.get("msg"), estate.node_of(100), str(estate.config(100)["cores"])) == (None, "pve1", "2")
