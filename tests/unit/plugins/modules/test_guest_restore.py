# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restores from a directory. Those from a backup server are in tests/conformance/test_restores.py."""

from __future__ import annotations

import itertools
import json
import os
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.planning import RestorePlan
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.restorer import Restorer
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.backup_site import (
    Killed,
    fixture_site,  # noqa: F401
)
from pvestandin import guests as played
from pvestandin import maintenance

REPLACE = {"allow_replace": ["110 web"]}
DISK = "guests/images/110/vm-110-disk-0.raw"
ROOTFS = "guests/images/120/vm-120-disk-0.raw"


def append(site, vmid, text):
    name = f"nodes/pve1/{'qemu-server' if vmid < 120 else 'lxc'}/{vmid}.conf"
    site.write(name, site.read(name) + text)


def test_lost_guests_come_back_in_their_order(site):
    web, dns = site.saved(110), site.saved(120)
    site.lose(110, 120)
    guests = ({"vmid": 110, "node": "pve1"}, {"name": "dns", "node": "pve2"})
    predicted = site.restore(*guests, check=True)
    assert (site.writes, site.guests()) == ([], {})
    result = site.restore(*guests)
    assert site.writes == [
        ("POST", "/nodes/pve1/qemu", {"vmid": "110", "archive": web}),
        ("POST", "/nodes/pve2/lxc", {"vmid": "120", "storage": "guests", "ostemplate": dns, "restore": "1"}),
        ("POST", "/nodes/pve2/lxc/120/status/start", {}),
        ("POST", "/nodes/pve1/qemu/110/status/start", {}),
    ]
    assert (result["changes"], result["diff"]) == (predicted["changes"], predicted["diff"])
    assert site.holds(110) and not site.journal().restores
    again = site.restore(*guests)
    assert (again["changed"], site.writes, [one["vmid"] for one in again["kept"]]) == (False, [], [110, 120])


@pytest.mark.parametrize("moved_after", ["start", "restore"])
def test_start_follows_a_guest_that_ha_moves(site, monkeypatch, moved_after):
    site.saved(120)
    site.lose(120)
    send, finish = site.send, Restorer.finish

    def move():
        maintenance.move("lxc", "pve1", "120", "pve2")
        played.switch("120", True)

    def answer(method, path, params, timeout):
        found = send(method, path, params, timeout)
        if method == "POST" and path.endswith("/start"):
            move()
        return found

    if moved_after == "start":
        monkeypatch.setattr(site, "send", answer)
    else:
        monkeypatch.setattr(Restorer, "finish", lambda *given: (finish(*given), move()))
    result = site.restore({"vmid": 120, "node": "pve1"})
    assert not result.get("failed"), result
    assert (site.running(), site.journal().restores) == ([120], {})


@pytest.mark.parametrize(("state", "actions"), [("started", ["replace", "start"]), ("stopped", ["replace"])])
def test_guest_that_ha_is_about_to_start_counts_as_running(site, state, actions):
    site.saved(110)
    site.write("ha/resources.cfg", f"vm: 110\n\tstate {state}\n")
    assert site.running() == []
    assert [one["action"] for one in site.restore(110, check=True, **REPLACE)["changes"]] == actions


def test_guest_that_exists_needs_no_backup(site):
    assert [one["vmid"] for one in site.restore(110, {"vmid": 120, "name": "dns"})["kept"]] == [110, 120]


def test_choice_of_the_backup(site):
    old, middle, new = (site.saved(110, days) for days in (5, 3, 1))
    site.lose(110)
    limit = time.strftime("%Y-%m-%d %H:%M", time.gmtime(time.time() - 2 * 86400))

    def chosen(item, **options):
        return site.restore(item, check=True, **options)["changes"][0]["backup"]

    assert [chosen(110), chosen(110, before=limit), chosen({"vmid": 110, "before": limit})] == [new, middle, middle]
    assert chosen({"backup": old}, before=limit) == old


@pytest.mark.parametrize(
    ("storage", "options", "warns"),
    [
        ("", {}, True),
        ("\tnodes pve2\n\tshared 1\n", {}, True),
        ("\tshared 1\n", {}, False),
        ("\tnodes pve1\n", {}, False),
        ("\tdisable\n", {}, False),
        ("", {"backup_storage": "backup"}, False),
    ],
)
def test_storage_of_an_offline_node_is_warned_of(site, storage, options, warns):
    volume = site.saved(110)
    site.lose(110)
    site.write("storage.cfg", f"{site.read('storage.cfg')}\ndir: dumps\n\tpath /srv/dumps\n\tcontent backup\n{storage}")
    assert not site.restore(110, check=True, **options).get("warnings")
    members = json.loads(site.read(".members"))
    members["nodelist"]["pve2"]["online"] = 0
    site.write(".members", json.dumps(members))
    result = site.restore(110, check=True, **options)
    assert result["changes"][0]["backup"] == volume
    assert list(result.get("warnings", ())) == warns * [
        "pve2 is offline, so the backups on its storage dumps are left out. They may be newer than the chosen ones."
    ]


def test_beside_its_original_it_stays_off(site):
    volume, before = site.saved(110), site.guests()
    site.restore({"name": "web", "new_vmid": 510, "node": "pve1"}, storages={"*": "other"})
    assert site.writes == [
        (
            "POST",
            "/nodes/pve1/qemu",
            {"vmid": "510", "storage": "other", "archive": volume, "unique": "1", "onboot": "0"},
        )
    ]
    assert site.holds(510, storage="other") and "BC:24:11:00:00:01" not in site.guests()[510]
    assert site.guests()[110] == before[110]


def test_each_volume_goes_to_its_own_storage(site):
    append(
        site,
        120,
        "mp0: other:120/vm-120-disk-1.raw,mp=/srv,backup=1,size=8G\nmp1: /mnt,mp=/mnt\ntags: back-to-pve2;x\n",
    )
    site.saved(120)
    site.lose(120)
    site.restore({"vmid": 120, "node": "pve1", "start": False})
    assert site.writes[0][2]["storage"] == "other"
    assert site.writes[1:] == [
        ("POST", "/nodes/pve1/lxc/120/move_volume", {"storage": "guests", "delete": "1", "volume": "rootfs"}),
        ("PUT", "/nodes/pve1/lxc/120/config", {"tags": "x"}),
    ]
    config = site.call("GET", "/nodes/pve1/lxc/120/config")
    assert [config[slot].partition(":")[0] for slot in ("rootfs", "mp0", "mp1")] == ["guests", "other", "/mnt,mp=/mnt"]


def test_guests_that_only_the_backups_know(site):
    site.saved(110, days=30)
    site.saved(120)
    site.lose(110, 120)
    assert [one["vmid"] for one in site.restore(all=True, exclude=[110], check=True)["changes"]] == [120, 120]
    result = site.restore(all=True)
    assert (sorted(site.guests()), site.running()) == ([110, 120], [120])
    assert "onboot: 0" in site.guests()[110] and "much older" in result["warnings"][0]
    assert not site.restore(all=True)["changed"]


def test_guests_are_spread_and_kept_apart(site):
    site.saved(110)
    site.saved(120)
    site.lose(110, 120)
    for first, second in itertools.permutations(("pve1", "pve2")):
        result = site.restore({"vmid": 110, "apart_from": [120]}, {"vmid": 120, "node": first}, check=True)
        assert {one["vmid"]: one["node"] for one in result["changes"][:2]} == {120: first, 110: second}


def test_deferred_start(site):
    volume = site.saved(110)
    site.lose(110)
    site.restore(110, defer_start=True)
    assert site.running() == []
    assert site.restore(110, check=True, defer_start=True)["resumed"] == [
        {"vmid": 110, "backup": volume, "start": True}
    ]
    assert not site.restore()["changed"]
    assert site.restore({"vmid": 110, "backup": volume})["changes"] == [{"action": "start", "vmid": 110, "name": "web"}]
    assert (site.running(), site.journal().restores) == ([110], {})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("item", "options", "text"),
    [
        ({"vmid": 111}, {}, "guests[111]: no storage has a backup of the VMID 111"),
        ({"name": "wep"}, {}, "guests[wep]: no guest or readable backup with the name `wep` (did you mean `web`?)"),
        ({"name": ""}, {}, "vmid, name or backup is required"),
        ({"vmid": 110, "name": "shop"}, {}, "is of the VM web, not of shop"),
        ({"vmid": 110, "backup": "backup:backup/x"}, {}, "guests[110].backup: no backup"),
        ({"vmid": 110, "backup": ""}, {}, "guests[110].backup: no backup"),
        ({"vmid": 110, "before": "2001-01-01"}, {}, "guests[110].before: the oldest one is the backup of"),
        ({"vmid": 110}, {"before": "friday"}, "before: expected a time such as"),
        ({"vmid": 110}, {"before": ""}, "before: expected a time such as"),
        ({"vmid": 110, "new_vmid": 120}, {}, "the VMID 120 is taken by the container dns on pve1"),
        ({"vmid": 110, "new_vmid": 120}, {"allow_replace": ["120"]}, "the VMID 120 is taken"),
        ({"vmid": 110, "new_vmid": 120}, {"allow_replace": ["120 dns"]}, "a VM cannot replace container 120 dns"),
        ({"vmid": 110, "new_vmid": 0}, {}, "expected a VMID from 100"),
        ({"vmid": 110, "new_vmid": 520}, {}, "the VMID 520 is listed twice"),
        ({"vmid": 110, "node": "pve9"}, {}, "guests[110].node: no node `pve9`"),
        ({"vmid": 110}, {"storages": {"guests": "othr"}}, "no storage `othr` (did you mean `other`?)"),
        ({"vmid": 110}, {"storages": {"guests": "backup"}}, "does not take the content images"),
        ({"vmid": 110}, {"storages": {"guests": ""}}, "storages.guests: expected the name of a storage"),
        ({"vmid": 110}, {"backup_storage": "pbs"}, "backup_storage: no storage for backups `pbs`"),
    ],
)
def test_nothing_is_restored_if_anything_is_wrong(site, item, options, text):
    site.saved(110)
    site.saved(120)
    site.lose(110)
    assert text in site.restore({"vmid": 120, "new_vmid": 520}, item, **options)["msg"]
    assert site.writes == []


@pytest.mark.parametrize(
    ("item", "options", "text"),
    [
        pytest.param({"name": "wep"}, {}, "no guest or readable backup with the name `wep`", id="unknown_name"),
        pytest.param({"vmid": 110, "backup": "backup:backup/x"}, REPLACE, "backup: no backup", id="unknown_backup"),
        pytest.param({"vmid": 110, "before": "2001-01-01"}, REPLACE, "the oldest one is the backup", id="too_early"),
        pytest.param({"vmid": 110, "new_vmid": 120}, {}, "is taken by the container dns", id="taken"),
        pytest.param(
            {"vmid": 110, "new_vmid": 120}, {"allow_replace": ["120 dns"]}, "a VM cannot replace", id="other_kind"
        ),
        pytest.param({"vmid": 110, "new_vmid": 510, "node": "pve9"}, {}, "no node `pve9`", id="unknown_node"),
    ],
)
def test_backup_and_target_are_not_guessed(site, item, options, text):
    site.saved(110)
    assert text in site.restore(item, **options)["msg"]
    assert site.writes == []


def test_backup_that_is_named_is_not_restored_against_a_time_limit(site):
    item = {"vmid": 110, "backup": site.saved(110), "before": "2001-01-01"}
    assert "before: cannot be combined with backup" in site.restore(item, **REPLACE)["msg"]
    assert site.writes == []


def test_two_backups_do_not_get_the_same_vmid(site):
    site.saved(110)
    site.saved(120)
    result = site.restore({"vmid": 110, "new_vmid": 510}, {"vmid": 120, "new_vmid": 510})
    assert "the VMID 510 is listed twice" in result["msg"]
    assert site.writes == []


def test_older_backup_is_not_restored_while_a_storage_cannot_be_listed(site):
    site.saved(110, days=5)
    site.add_unreadable_storage("dumps")
    assert "the backups on dumps cannot be listed" in site.restore(110, **REPLACE)["msg"]
    assert site.writes == []


def test_guest_whose_disk_another_one_uses_is_not_replaced(site):
    site.saved(110)
    site.write("nodes/pve1/qemu-server/111.conf", "name: twin\nscsi1: guests:110/vm-110-disk-0.raw,shared=1\n")
    loss = "the restore would destroy guests:110/vm-110-disk-0.raw, which VM 111 twin uses as scsi1"
    for check in (True, False):
        assert loss in site.restore(110, check=check, **REPLACE)["msg"]
    assert site.writes == []
    both = {"allow_replace": ["110 web", "111 twin"], "check": True}
    assert loss in site.restore(110, **both)["msg"]
    result = site.restore(110, {"vmid": 110, "new_vmid": 111}, **both)
    assert [one["action"] for one in result["changes"]][:2] == ["replace", "replace"]


def test_full_storage(site):
    site.saved(110)
    site.lose(110)
    site.write("standin-space.json", '{"guests": 0}')
    assert "on the storage guests of pve2, which has 0 B left" in site.restore(110)["msg"]
    assert site.writes == []
    result = site.restore(110, check_space=False)
    assert "could not be restored" in result["msg"] and "No space left" in result["msg"]
    assert (sorted(site.guests()), site.volumes(), site.journal().restores) == ([120], [ROOTFS], {})


def test_failure_leaves_what_the_vmid_had_before(site):
    """A disk that has survived its configuration, and permissions and rules that wait for the guest."""
    site.damage(site.saved(110))
    (site.pve / "nodes/pve1/qemu-server/110.conf").unlink()
    site.write("firewall/110.fw", "[OPTIONS]\nenable: 1\n")
    site.write("user.cfg", "acl:1:/vms/110:root@pam:PVEVMUser:\n")
    assert site.restore({"vmid": 110, "node": "pve1"})["failed"]
    assert (sorted(site.guests()), site.volumes()) == ([120], [DISK, ROOTFS]) and site.holds(110)
    assert "enable" in site.read("firewall/110.fw") and "/vms/110" in site.read("user.cfg")


def test_replacement_is_tried_first(site):
    volume = site.saved(110)
    site.disk(110).write_bytes(b"later")
    site.call("POST", "/nodes/pve1/qemu/110/status/start")
    assert not site.restore(110, allow_replace=["110 dns", "120 web"])["changed"]
    result = site.restore(110, **REPLACE)
    assert [call[:2] for call in site.writes[:2]] == [
        ("POST", "/nodes/pve1/qemu"),
        ("DELETE", "/nodes/pve1/qemu/9000000"),
    ]
    assert site.writes[2:] == [
        ("POST", "/nodes/pve1/qemu/110/status/shutdown", {"forceStop": "1", "timeout": "60"}),
        ("POST", "/nodes/pve1/qemu", {"vmid": "110", "archive": volume, "force": "1"}),
        ("POST", "/nodes/pve1/qemu/110/status/start", {}),
    ]
    assert result["changes"][0].changes[0].effects == ("destroys", "interrupts")
    assert site.holds(110) and site.volumes() == [DISK, ROOTFS]


def test_damaged_backup_replaces_nothing(site):
    site.damage(site.saved(110))
    site.disk(110).write_bytes(b"later")
    site.call("POST", "/nodes/pve1/qemu/110/status/start")
    before = site.guests()
    assert "failed, and the guest is unchanged" in site.restore(110, **REPLACE)["msg"]
    assert (site.guests(), site.volumes(), site.running()) == (before, [DISK, ROOTFS], [110])
    assert site.disk(110).read_bytes() == b"later"


@pytest.mark.parametrize(
    ("line", "text"),
    [
        ("protection: 1", "container 120 dns is protected"),
        ("template: 1", "is a template"),
        ("lock: backup", "is locked (backup)"),
        ("mp0: guests:120/vm-120-disk-1.raw,mp=/srv,size=1G", "mp0 of container 120 dns is not in the backup"),
        ("unused0: guests:120/vm-120-disk-1.raw", "unused0 of container 120 dns is not in the backup"),
    ],
)
def test_what_is_not_replaced(site, line, text):
    site.saved(120)
    append(site, 120, f"{line}\n")
    assert text in site.restore(120, allow_replace=["120 dns"])["msg"]
    assert site.writes == []


def test_volume_that_was_not_backed_up_is_named(site):
    append(site, 120, "mp0: guests:120/vm-120-disk-1.raw,mp=/srv,size=1G\n")
    site.saved(120)
    site.lose(120)
    assert site.restore(120)["warnings"] == ["guests[120]: mp0 (/srv) was not backed up, and comes back empty."]


def test_one_guest_that_does_not_start_holds_up_no_other(site, monkeypatch):
    site.saved(110)
    site.saved(120)
    site.lose(110, 120)
    with monkeypatch.context() as patched:
        patched.setattr("pvestandin.faults.task_failure", {"vzstart": "no bridge"}.get)
        result = site.restore(110, 120)
    assert "guest 120 dns is restored, but does not start: no bridge" in result["msg"]
    assert (result["changed"], site.running()) == (True, [110])
    assert site.restore(110, 120)["changes"] == [{"action": "start", "vmid": 120, "name": "dns"}]


@pytest.mark.slow
@pytest.mark.parametrize("options", [{}, REPLACE], ids=["lost", "replaced"])
def test_killed_after_every_change(site, options):
    site.saved(110)
    site.call("POST", "/nodes/pve1/qemu/110/status/start")
    for fuse in itertools.count():
        if options:
            site.disk(110).write_bytes(b"later")
        else:
            site.call("POST", "/nodes/pve1/qemu/110/status/stop")
            site.lose(110)
        site.fuse = fuse
        try:
            site.restore({"vmid": 110, "node": "pve1"}, **options)
        except Killed:
            result = site.restore({"vmid": 110, "node": "pve1"}, **options)
            assert not result["failed"], (fuse, result)
        assert (sorted(site.guests()), site.volumes(), site.running()) == ([110, 120], [DISK, ROOTFS], [110]), fuse
        assert site.holds(110) and not site.journal().restores
        if site.fuse is not None:
            break
    assert fuse > 4


@pytest.mark.parametrize(("options", "skip"), [({}, 0), (REPLACE, 0), (REPLACE, 1)], ids=["lost", "trial", "replaced"])
def test_killed_with_its_task(site, options, skip):
    site.saved(110)
    if not options:
        site.lose(110)
    site.kill_next_task(skip)
    with pytest.raises(Killed):
        site.restore({"vmid": 110, "node": "pve1"}, **options)
    assert set(site.volumes()) - {ROOTFS}
    predicted = site.restore({"vmid": 110, "node": "pve1"}, **options, check=True)
    result = site.restore({"vmid": 110, "node": "pve1"}, **options)
    assert result["changes"] == predicted["changes"]
    assert result["changes"][0]["action"] == "remove the interrupted restore of"
    assert (sorted(site.guests()), site.volumes()) == ([110, 120], [DISK, ROOTFS]) and site.holds(110)


def test_start_of_a_guest_that_a_killed_restore_has_stopped_is_a_change(site, monkeypatch):
    def stop_and_die(restorer, entry):
        stop(restorer, entry)
        raise Killed

    stop = Restorer.stop
    site.saved(110)
    site.call("POST", "/nodes/pve1/qemu/110/status/start")
    monkeypatch.setattr(Restorer, "stop", stop_and_die)
    with pytest.raises(Killed):
        site.restore(110, **REPLACE)
    predicted, result = site.restore(check=True), site.restore()
    assert result["changes"] == predicted["changes"] == [{"action": "undo the interrupted restore of", "vmid": 110}]
    assert (result["changed"], site.running()) == (True, [110])


def test_guest_that_has_taken_the_place_of_a_killed_restore_stays(site):
    site.saved(110)
    site.lose(110)
    site.kill_next_task()
    with pytest.raises(Killed):
        site.restore({"vmid": 110, "node": "pve1"})
    site.write("nodes/pve1/qemu-server/110.conf", "name: shop\nscsi0: guests:110/vm-110-disk-0.raw,size=1M\n")
    assert not site.restore()["changed"]
    assert ("shop" in site.guests()[110], site.volumes(), site.journal().restores) == (True, [DISK, ROOTFS], {})


def test_volume_that_proxmox_did_not_list_stays(site):
    """A storage only for containers hides the volumes of a VMID until that has a configuration."""
    site.write("storage.cfg", site.read("storage.cfg").replace("images,rootdir", "rootdir", 1))
    site.saved(120)
    site.disk(120).parent.mkdir(exist_ok=True)
    site.disk(120).write_bytes(site.data)
    (site.pve / "nodes/pve1/lxc/120.conf").unlink()
    site.kill_next_task()
    with pytest.raises(Killed):
        site.restore({"vmid": 120, "node": "pve1"})
    result = site.restore()
    assert (sorted(site.guests()), site.writes) == ([110], []) and site.holds(120)
    assert "VMID 120 may have left volumes on guests" in result["warnings"][0]


def test_failed_restore_that_the_task_list_still_shows_as_running(site, monkeypatch):
    """The list only changes when pvedaemon or pvestatd has noticed the end."""
    site.damage(site.saved(110))
    site.lose(110)
    send = site.send

    def late(method, path, params, timeout):
        answer = send(method, path, params, timeout)
        for row in answer if path.endswith("/tasks") else ():
            row.pop("endtime", None)
            row["status"] = "RUNNING"
        return answer

    monkeypatch.setattr(site, "send", late)
    assert "could not be restored" in site.restore({"vmid": 110, "node": "pve1"})["msg"]
    assert (sorted(site.guests()), site.journal().restores) == ([120], {})


def test_failed_restore_of_somebody_else_is_not_cleaned_up(site, monkeypatch):
    """Since the kill, the VMID has got a disk that no backup has, and that the other restore has left alone."""

    def die(_restorer, _entry):
        raise Killed

    site.damage(volume := site.saved(110))
    site.lose(110)
    with monkeypatch.context() as patched, pytest.raises(Killed):
        patched.setattr(Restorer, "settle", die)
        site.restore({"vmid": 110, "node": "pve1"})
    site.disk(110).parent.mkdir(exist_ok=True)
    site.disk(110, number=7).write_bytes(site.data)
    site.call("POST", "/nodes/pve1/qemu", vmid=110, archive=volume, force=1)
    assert not site.restore()["changed"]
    assert site.holds(110, number=7) and not site.journal().restores


def test_backup_that_is_still_being_written_is_not_the_latest(site, monkeypatch):
    volume = site.saved(110)
    site.lose(110)
    send = site.send
    unfinished = {"volid": "backup:backup/vm/110/2099-01-01T00:00:00Z", "ctime": 4070908800, "format": "pbs-vm"}

    def listing(method, path, params, timeout):
        answer = send(method, path, params, timeout)
        return [*answer, {**answer[0], **unfinished, "size": 1}] if path.endswith("/backup/content") else answer

    monkeypatch.setattr(site, "send", listing)
    assert site.restore(110, check=True)["changes"][0]["backup"] == volume


def test_guests_that_wait_for_their_start_take_little_room_in_the_journal(site):
    """Those of a whole site have to fit into one file of pmxcfs."""
    site.saved(110)
    site.lose(110)
    site.restore({"vmid": 110, "node": "pve1"}, defer_start=True)
    assert site.journal().restores[110].restored and site.journal().restores[110].tasks == []


def test_failed_container_leaves_the_firewall_rules_of_its_vmid(site):
    site.damage(site.saved(120))
    site.lose(120)
    site.write("firewall/120.fw", "[OPTIONS]\nenable: 1\n")
    assert "could not be restored" in site.restore({"vmid": 120, "node": "pve1"})["msg"]
    assert site.read("firewall/120.fw") == "[OPTIONS]\nenable: 1\n"


def test_firewall_rules_come_back_with_the_only_mode_that_pmxcfs_allows(site, monkeypatch):
    """cfs_fuse_chmod in pmxcfs.c"""
    site.damage(site.saved(120))
    site.lose(120)
    site.write("firewall/120.fw", "[OPTIONS]\nenable: 1\n")
    allowed = os.fchmod

    def fchmod(handle, mode):
        if "/firewall/" in os.readlink(f"/proc/self/fd/{handle}") and mode != 0o640:
            raise PermissionError(1, "Operation not permitted")
        allowed(handle, mode)

    monkeypatch.setattr(os, "fchmod", fchmod)
    assert "could not be restored" in site.restore({"vmid": 120, "node": "pve1"})["msg"]
    assert site.read("firewall/120.fw") == "[OPTIONS]\nenable: 1\n"


def test_vmid_that_is_now_used_on_another_node_is_left_alone(site):
    """What the entry knows about tasks and volumes only holds for its own node."""
    volume = site.saved(110)
    site.lose(110)
    site.kill_next_task()
    with pytest.raises(Killed):
        site.restore({"vmid": 110, "node": "pve1"})
    (site.pve / "nodes/pve1/qemu-server/110.conf").unlink()
    site.disk(110, number=7).write_bytes(site.data)
    site.damage(volume)
    site.call("POST", "/nodes/pve2/qemu", vmid=110, archive=volume)
    assert not site.restore()["changed"]
    assert 110 in site.guests() and site.holds(110, number=7) and not site.journal().restores


def test_guest_is_not_replaced_if_the_controller_goes_during_the_trial(site, monkeypatch):
    site.saved(110)
    site.disk(110).write_bytes(b"later")
    site.call("POST", "/nodes/pve1/qemu/110/status/start")
    monkeypatch.setattr(reader, "abandoned", lambda: bool(site.writes))
    assert "Ansible is no longer connected" in site.restore(110, **REPLACE)["msg"]
    assert [call[:2] for call in site.writes] == [("POST", "/nodes/pve1/qemu"), ("DELETE", "/nodes/pve1/qemu/9000000")]
    assert (site.disk(110).read_bytes(), site.journal().restores) == (b"later", {})


def describe_backup(site, monkeypatch, volume, **details):
    """What only a backup server says about a backup."""

    def send(method, path, params, timeout):
        answer = real_send(method, path, params, timeout)
        if path.endswith("/backup/content"):
            return [row | details if row["volid"] == volume else row for row in answer]
        return answer

    real_send = site.send
    monkeypatch.setattr(site, "send", send)


def test_guest_is_not_replaced_by_a_backup_that_failed_its_verification(site, monkeypatch):
    older, latest = site.saved(110, days=2), site.saved(110, days=1)
    describe_backup(site, monkeypatch, latest, verification={"state": "failed"})
    message = site.restore(110, **REPLACE)["msg"]
    assert f"it has failed its verification. For the one before it, set backup: {older}" in message
    assert (site.writes, site.holds(110)) == ([], True)


def test_guest_is_not_replaced_by_a_backup_without_its_key(site, monkeypatch):
    describe_backup(site, monkeypatch, site.saved(110), encrypted="1")
    assert "it is encrypted, and the storage backup has no key" in site.restore(110, **REPLACE)["msg"]
    assert (site.writes, site.holds(110)) == ([], True)


def test_guest_is_not_replaced_on_a_node_that_cannot_read_the_backup(site):
    site.saved(110)
    site.write("storage.cfg", site.read("storage.cfg").replace("content backup\n", "content backup\n\tnodes pve2\n"))
    assert "pve1 cannot read the backup of" in site.restore(110, **REPLACE)["msg"]
    assert (site.writes, site.holds(110)) == ([], True)


def test_name_of_two_guests_replaces_neither(site):
    site.call("PUT", "/nodes/pve1/lxc/120/config", hostname="web")
    site.saved(110)
    site.saved(120)
    result = site.restore({"name": "web"}, allow_replace=["110 web", "120 web"])
    assert "the guests 110, 120 have this name" in result["msg"] and site.writes == []


def test_container_is_not_replaced_by_a_backup_without_a_root_volume(site, monkeypatch):
    def send(method, path, params, timeout):
        answer = real_send(method, path, params, timeout)
        is_config = path.endswith("/extractconfig")
        return answer.replace("guests:120/vm-120-disk-0.raw", "/srv/root") if is_config else answer

    site.saved(120)
    real_send = site.send
    monkeypatch.setattr(site, "send", send)
    message = site.restore(120, allow_replace=["120 dns"])["msg"]
    assert "its root file system was no volume of a storage" in message and site.writes == []


def test_cloud_init_drive_of_a_lost_vm_makes_way(site):
    site.call("PUT", "/nodes/pve1/qemu/110/config", ide2="guests:cloudinit")
    site.saved(110)
    (site.pve / "nodes/pve1/qemu-server/110.conf").unlink()
    result = site.restore({"vmid": 110, "node": "pve1"})
    assert not result["failed"], result["msg"]
    assert "vm-110-cloudinit" in site.guests()[110]
    assert DISK in site.volumes()


def test_cloud_init_drive_of_a_new_owner_of_the_vmid_stays(site, monkeypatch):
    site.call("PUT", "/nodes/pve1/qemu/110/config", ide2="guests:cloudinit")
    site.saved(110)
    file, make = site.pve / "nodes/pve1/qemu-server/110.conf", RestorePlan.make
    text, before = file.read_text(), site.volumes()
    file.unlink()
    monkeypatch.setattr(RestorePlan, "make", lambda plan: (make(plan), file.write_text(text))[0])
    assert site.restore({"vmid": 110, "node": "pve1"})["failed"]
    assert site.volumes() == before
