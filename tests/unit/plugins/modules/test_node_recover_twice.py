# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A recovery in which something else goes wrong, too: a second node, a listing, a backup."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.guest import Guest
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.losses import State
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Killed
from pvestandin import faults

from .lost_node import HOUR, fixture_site  # noqa: F401
from .test_node_recover import die
from .test_node_recover_return import fail_over, manage, resource


def strand(site, storage="tank", *, replica_age=None, backup_age=None):
    """HA puts VM 110 on pve1, which has nothing of it."""
    site.add_vm(110, "shop", storage)
    if replica_age:
        site.replicate("110-0", "pve2", replica_age)
    if backup_age:
        site.back_up(110, backup_age)
    manage(site, 110, "pve3:3,pve1:2,pve2:1")
    site.call("PUT", "/cluster/ha/resources/vm:110", max_relocate=0)
    fail_over(site)
    assert site.node_of(110) == "pve1"


def break_listing(site, monkeypatch, broken):
    def send(method, path, params, timeout):
        if path.endswith(f"{broken}/content"):
            raise ApiError(500, method, path, "got timeout")
        return real_send(method, path, params, timeout)

    real_send = site.send
    monkeypatch.setattr(site, "send", send)


def damage_backup(site):
    (file,) = site.base.glob("backup/dump/*.vma")
    file.write_bytes(file.read_bytes()[:-1])


@pytest.mark.parametrize(("storage", "ages"), [("local", {}), ("tank", {"replica_age": 2 * HOUR, "backup_age": HOUR})])
def test_a_stranded_guest_that_has_waited_gets_its_own_disks(site, storage, ages):
    strand(site, storage, **ages)
    site.recover(exclude=["110"])
    site.set_offline()
    assert site.recover(exclude=["110"])["kept"] == {}
    (guest,) = site.recover()["guests"]
    assert (guest["source"], site.node_of(110), site.runs(110), site.zfs) == ("disk", "pve3", True, [])
    assert site.record() == State()


def test_a_failed_restore_costs_neither_the_replica_nor_ha(site):
    strand(site, replica_age=2 * HOUR, backup_age=HOUR)
    damage_backup(site)
    assert "VM 110 shop is not back" in site.recover()["msg"]
    site.recover(exclude=["110"])
    assert (site.volumes("pve2"), site.zfs, resource(site, 110)["state"]) == (["tank:vm-110-disk-0"], [], "started")


def test_a_storage_that_does_not_answer_has_lost_nothing(site, monkeypatch):
    site.add_vm(110, "shop", "tank", node="pve2", start=False)
    site.back_up(110)
    site.call("POST", "/cluster/ha/resources", sid="vm:110", state="stopped")
    site.kill("pve3")
    break_listing(site, monkeypatch, "pve2/storage/tank")
    assert "pve2 may have tank:vm-110-disk-0" in site.recover()["guests"][0]["text"] and site.writes == []


@pytest.mark.parametrize(("age", "action"), [(HOUR, "move"), (30 * 24 * HOUR, "stay")])
def test_an_old_replica_waits_for_backups_that_cannot_be_listed(site, monkeypatch, age, action):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2", age)
    site.kill("pve3")
    break_listing(site, monkeypatch, "storage/backup")
    assert site.preview()[102]["action"] == action


@pytest.mark.parametrize("seconds", [0, HOUR])
def test_a_guest_loses_a_second_node(site, seconds):
    site.add_vm(102, "files", "tank", onboot=1)
    site.replicate("102-0", "pve1", HOUR)
    site.replicate("102-1", "pve2", 60)
    site.kill("pve3")
    site.recover()
    site.kill("pve2", seconds)
    site.recover(nodes=["pve2"])
    assert (site.node_of(102), site.runs(102)) == ("pve1", True)
    assert {site.job(name)["target"] for name in ("102-0", "102-1") if site.job(name).get("disable")} == {
        "pve2",
        "pve3",
    }
    site.set_offline("pve2")
    assert list(site.recover()["kept"]) == ["pve3"]
    assert [site.job(name)["target"] for name in ("102-0", "102-1") if site.job(name).get("disable")] == ["pve2"]
    site.set_offline()
    assert list(site.recover(nodes=["pve2"])["kept"]) == ["pve2"] and site.record() == State()


def test_a_recovery_that_waits_for_another_one_says_so(site):
    site.add_vm(102, "files", "tank", onboot=1)
    site.replicate("102-0", "pve2", 60)
    site.kill("pve3")
    site.recover()
    site.kill("pve2")
    site.recover(nodes=["pve2"])
    site.set_offline("pve2")
    assert "the recovery of pve3 cannot end before that of pve2" in " ".join(site.recover()["warnings"])


def test_failback_waits_for_the_last_of_two_nodes(site):
    site.add_vm(101, "web", "nas", node="pve1")
    manage(site, 101, "pve2:3,pve3:2,pve1:1")
    site.set_offline("pve2", "pve3")
    site.recover(nodes=["pve2", "pve3"], state="rejoining")
    site.set_offline("pve3")
    site.recover(nodes=["pve2"])
    assert resource(site, 101)["failback"] == 0
    site.set_offline()
    site.recover()
    assert "failback" not in resource(site, 101)


def test_disks_that_have_changed_slots_keep_their_data(site):
    site.add_vm(103, "wiki", "tank", "local", ide2="nas:cloudinit")
    site.back_up(103)
    file, before = site.pve / "nodes/pve3/qemu-server/103.conf", site.config(103)
    file.write_text(file.read_text().replace("scsi0:", "virtio0:").replace("scsi1:", "scsi0:"))
    site.kill("pve3")
    assert site.recover().get("msg") is None
    config = site.config(103)
    assert [config[slot].partition(":")[0] for slot in ("virtio0", "scsi0", "ide2")] == ["tank", "local", "nas"]
    assert config["vmgenid"] != before["vmgenid"] and "unused0" not in config and site.runs(103)


def test_a_guest_that_was_frozen_for_a_reboot_is_recovered(site):
    site.add_vm(101, "web", "nas")
    manage(site, 101)
    site.kill("pve3")
    site.write(
        "nodes/pve3/lrm_status", json.dumps({**json.loads(site.read("nodes/pve3/lrm_status")), "mode": "restart"})
    )
    assert site.recover()["guests"][0]["action"] == "move"
    assert site.runs(101) and resource(site, 101)["state"] == "started"


def test_the_node_of_a_restore_dies_too(site, monkeypatch):
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.kill("pve3")
    site.set_bridges("pve1")
    with monkeypatch.context() as dying, pytest.raises(Killed):
        dying.setattr(faults, "pause", die)
        site.recover()
    site.kill("pve2")
    site.set_bridges("pve1", "vmbr0")
    assert "has to wait for pve2" in " ".join(site.recover()["warnings"])
    site.recover(nodes=["pve2", "pve3"])
    assert (site.node_of(103), site.runs(103), site.config(103)["name"]) == ("pve1", True, "wiki")


def test_a_storage_that_hangs_holds_up_no_other(site, monkeypatch):
    def send(method, path, params, timeout):
        asks_all = path.endswith("/status") or (path.endswith("/storage") and "content" not in params)
        assert not (asks_all and path.startswith("/nodes/") and "/storage" in path), f"{path} would hang"
        assert not path.endswith("/storage/nas/content"), f"{path} would hang"
        answer = real_send(method, path, params, timeout)
        for row in answer if path == "/cluster/resources" else ():
            if row["node"] != "pve3":
                row["status"] = "unknown"
        return answer

    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.kill("pve3")
    real_send = site.send
    monkeypatch.setattr(site, "send", send)
    assert site.recover().get("msg") is None and site.runs(103)


def test_a_failed_restore_does_not_make_a_guest_count_as_stopped(site, monkeypatch):
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.kill("pve3")
    site.recover(exclude=["103"])
    monkeypatch.setattr(Guest, "from_row", lambda row, read=Guest.from_row: read({**row, "status": "stopped"}))
    site.recover()
    assert site.runs(103)


def test_a_task_that_proxmox_fails_to_begin_is_requested_again(site, monkeypatch):
    def send(method, path, params, timeout):
        if method == "POST" and next(first, False):
            raise ApiError(500, method, path, "got no worker upid - start worker failed")
        return real_send(method, path, params, timeout)

    site.add_vm(101, "cloud", "nas")
    site.kill("pve3")
    first, real_send = iter([True]), site.send
    monkeypatch.setattr(site, "send", send)
    assert site.recover().get("msg") is None and site.runs(101)
