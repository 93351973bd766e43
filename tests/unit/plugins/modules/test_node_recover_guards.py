# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A recovery touches no guest and no volume that it cannot see, or that has changed since its plan."""

import json

from ansible_collections.baremetal.proxmox.plugins.module_utils.recover import moving
from pvestandin import faults, guests
from pvestandin.storage import space

from .lost_node import fixture_site  # noqa: F401
from .test_goals import after, with_recovered_guest
from .test_node_recover_return import fail_over, manage


def with_stranded_guest(site):
    """HA has put VM 110 on pve1, but its replica is on pve2."""
    site.add_vm(110, "shop", "tank")
    site.replicate("110-0", "pve2")
    manage(site, 110, "pve3:3,pve1:2,pve2:1")
    fail_over(site)
    assert site.node_of(110) == "pve1"


def move_file(site, vmid, source, target):
    (site.pve / f"nodes/{source}/qemu-server/{vmid}.conf").rename(site.pve / f"nodes/{target}/qemu-server/{vmid}.conf")


def list_owners(site, vmid):
    return [file.parts[-3] for file in site.pve.glob(f"nodes/*/qemu-server/{vmid}.conf")]


def deactivate(site, monkeypatch, node, storage):
    def send(method, path, params, timeout):
        answer = real_send(method, path, params, timeout)
        if path in ("/cluster/resources", f"/nodes/{node}/storage"):
            for row in answer:
                if row.get("storage") == storage and row.get("node", node) == node:
                    row.update(status="unknown", active=0)
        return [] if path == f"/nodes/{node}/storage/{storage}/content" else answer

    real_send = site.send
    monkeypatch.setattr(site, "send", send)


def before_the_move(monkeypatch, event):
    def require_idle(*arguments):
        event()
        real_require_idle(*arguments)

    real_require_idle = moving.Mover._require_idle
    monkeypatch.setattr(moving.Mover, "_require_idle", require_idle)


def test_guest_that_has_started_since_the_plan_is_not_moved(site, monkeypatch):
    def start():
        with site.on("pve1"):
            guests.switch("110", True)

    with_stranded_guest(site)
    before_the_move(monkeypatch, start)
    assert "it runs on pve1" in site.recover()["msg"]
    assert (list_owners(site, 110), site.runs(110)) == (["pve1"], True)


def test_stranded_guest_that_has_moved_since_the_plan_is_left_alone(site, monkeypatch):
    with_stranded_guest(site)
    before_the_move(monkeypatch, lambda: move_file(site, 110, "pve1", "pve2"))
    assert "it has left pve1 meanwhile" in site.recover()["msg"]
    assert (list_owners(site, 110), site.runs(110)) == (["pve2"], False)


def test_guest_that_has_left_the_lost_node_since_the_plan_is_not_restored(site, monkeypatch):
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.kill("pve3")
    after(monkeypatch, moving.Mover, "_prepare", lambda: move_file(site, 103, "pve3", "pve2"))
    assert "it has left pve3 meanwhile" in site.recover()["msg"]
    assert (list_owners(site, 103), site.writes) == (["pve2"], [])


def test_restore_does_not_begin_on_a_storage_that_has_filled_up_since_the_plan(site, monkeypatch):
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.kill("pve3")
    before = site.read("nodes/pve3/qemu-server/103.conf")
    after(monkeypatch, moving.Mover, "_prepare", lambda: site.write(space.FILE, json.dumps({"tank": 1})))
    assert "on the storage tank of pve1, which has" in site.recover()["msg"]
    assert (site.read("nodes/pve3/qemu-server/103.conf"), site.writes) == (before, [])


def test_restore_does_not_begin_on_a_node_that_has_failed_since_the_plan(site, monkeypatch):
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.set_bridges("pve1")
    site.kill("pve3")
    before = site.read("nodes/pve3/qemu-server/103.conf")
    after(monkeypatch, moving.Mover, "_prepare", lambda: site.kill("pve2"))
    assert "VM 103 wiki is not back: pve2 is offline" in site.recover()["msg"]
    assert (site.read("nodes/pve3/qemu-server/103.conf"), site.writes) == (before, [])


def test_older_backup_does_not_replace_a_replica_on_an_inactive_storage(site, monkeypatch):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2")
    site.back_up(102)
    site.kill("pve3")
    deactivate(site, monkeypatch, "pve2", "tank")
    (guest,) = site.recover()["guests"]
    assert "pve2 may have tank:vm-102-disk-0, but that storage is inactive" in guest["text"]
    assert (guest["action"], site.node_of(102), site.volumes("pve1")) == ("stay", "pve3", [])


def test_older_backup_does_not_replace_a_replica_on_an_offline_node(site):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2")
    site.back_up(102)
    site.kill("pve3")
    site.kill("pve2")
    (guest,) = site.recover()["guests"]
    assert "pve2 may have tank:vm-102-disk-0, but it is offline" in guest["text"]
    assert (guest["action"], site.node_of(102), site.volumes("pve1")) == ("stay", "pve3", [])


def test_job_stays_paused_while_the_storage_of_the_old_volumes_is_inactive(site, monkeypatch):
    with_recovered_guest(site)
    site.set_offline()
    deactivate(site, monkeypatch, "pve3", "tank")
    assert "on pve3 cannot be set aside: the storage tank is inactive" in site.recover()["msg"]
    assert site.job("102-0")["disable"] and site.record().guests["102"].outdated == ["pve3"]


def test_guest_that_does_not_start_fails_the_recovery(site, monkeypatch):
    site.add_vm(101, "web", "nas")
    site.kill("pve3")
    monkeypatch.setattr(faults, "task_failure", {"qmstart": "no hugepages"}.get)
    result = site.recover()
    assert f"it does not start on {site.node_of(101)}: no hugepages" in result["msg"]
    assert site.record().guests["101"].start


def test_node_that_is_taken_back_is_not_removed(site):
    site.kill("pve3")
    before = site.read("corosync.conf")
    assert "a node that is taken back cannot be removed" in site.recover(state="rejoining", remove=["pve3"])["msg"]
    assert (site.writes, site.read("corosync.conf")) == ([], before)


def test_node_outside_a_cluster_takes_no_guest(site):
    site.add_vm(101, "web", "nas")
    site.kill("pve3")
    (site.pve / "corosync.conf").unlink()
    site.write(".members", json.dumps({"nodename": "pve1", "version": 0}))
    assert "pve1 is not in a cluster" in site.recover()["msg"]
    assert (list_owners(site, 101), site.writes) == (["pve3"], [])
