# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules do when the view gets no answer, or a guest cannot go where it should."""

import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.modules.guest_backup import GuestBackup
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, ConnectionLost
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaResource
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph

from .every_module import fixture_rack  # noqa: F401

HOOK = "nas:snippets/prepare.sh"
SNIPPETS = ("/nodes/pve1/storage/nas/content", "/nodes/pve2/storage/nas/content")


def fail(rack, path, error=None):
    def refuse(_answer):
        raise error or ApiError(500, "GET", path, "broken", None)

    rack.edits[path] = refuse


def lose(rack):
    (rack.pve / "nodes/pve3/qemu-server/903.conf").unlink()
    rack.kill("pve3")


def test_error_about_maintenance_ends_the_run(rack):
    rack.add_vm(101, "web", "nas")
    fail(rack, "/cluster/ha/status/manager_status")
    assert ("broken" in rack.migrate(guests=[101], node="pve1")["msg"], rack.writes) == (True, [])


def test_error_about_newer_data_ends_the_run(rack):
    """Even if a second question would get an answer."""
    rack.add_vm(101, "web", "tank")
    rack.replicate("101-0", "pve1")
    rack.put("pve1", losses.PATH[1:], '{"format": 1, "guests": {"101": {"origin": "pve2", "jobs": ["101-1"]}}}')

    def fail_once(_answer):
        del rack.edits["/nodes/pve3/replication"]
        raise ApiError(500, "GET", "replication", "broken", None)

    rack.edits["/nodes/pve3/replication"] = fail_once
    assert ("broken" in rack.migrate(guests=[101], node="pve1")["msg"], rack.writes) == (True, [])


def test_undone_drain_names_the_guest_that_cannot_return(rack):
    rack.add_vm(101, "web", "nas", memory=128)
    rack.add_vm(102, "db", "nas")

    def break_down(_answer):
        del rack.edits["/nodes/pve3/qemu/102/config"]
        rack.configure(101, "lock: backup")
        raise ApiError(500, "PUT", "config", "broken", None)

    rack.edits["/nodes/pve3/qemu/102/config"] = lambda answer: answer or break_down(answer)
    message = rack.drain()["msg"]
    assert rack.node_of(101) == "pve1"
    assert "could not return" in message and "pve3 stays in maintenance" in message


def test_no_container_returns_after_a_failed_start(rack):
    rack.add_vm(101, "web", "tank", startup="order=1")
    rack.add_container(120, startup="order=2")
    rack.drain(guests={"*": "interrupt"})
    away = rack.node_of(120)
    rack.configure(101, "lock: rollback")
    assert "VM 101" in rack.drain(state="absent")["msg"]
    assert (rack.node_of(120), rack.runs(120)) == (away, True) and away != "pve3"


def test_end_of_a_maintenance_asks_no_dead_node(rack):
    rack.add_vm(101, "web", "nas")
    rack.write("ha/resources.cfg", "vm: 101\n")
    rack.start_ha()
    rack.rounds(3)
    rack.drain()
    rack.kill(dead := rack.node_of(101))
    rack.asked.clear()
    result = rack.drain(state="absent", check=True)
    assert (result.get("msg"), [path for path in rack.asked if path.startswith(f"/nodes/{dead}/")]) == (None, [])


def with_hook_script(rack):
    rack.put("pve1", "nas/snippets/prepare.sh")
    rack.add_vm(101, "web", "nas", hookscript=HOOK)
    lose(rack)


def test_recovery_lists_no_snippets_while_ceph_is_silent(rack):
    with_hook_script(rack)
    rack.ceph = FakeCeph({"osd tree": CephError("osd tree", 110, "timed out")})
    assert rack.preview()[101]["start"]
    assert not set(SNIPPETS) & set(rack.asked)


def test_recovery_survives_a_listing_that_hangs(rack):
    with_hook_script(rack)
    for path in SNIPPETS:
        fail(rack, path, ConnectionLost("GET", path, "timed out", maybe_done=True))
    assert (rack.recover().get("msg"), rack.runs(101)) == (None, True)


def test_recovery_sees_a_bridge_that_the_present_node_lacks_too(rack):
    """HA has put the guest on pve1, which has neither its disk nor its bridge."""
    rack.add_vm(101, "web", "tank")
    rack.back_up(101)
    rack.set_bridges("pve1", "vmbr9")
    rack.write("ha/resources.cfg", "vm: 101\n")
    rack.start_ha()
    rack.rounds(3)
    (rack.pve / "nodes/pve3/qemu-server/903.conf").unlink()
    rack.kill("pve3", 600)
    rack.rounds(10)
    assert rack.node_of(101) == "pve1"
    rack.set_bridges("pve2", "vmbr9")
    guest = rack.preview()[101]
    assert (guest["action"], "lacks the bridge vmbr0" in guest["text"]) == ("stay", True)


def test_patience_of_a_startup_limits_the_wait_for_a_backup(rack):
    rack.add_vm(101, "web", "nas")
    rack.power("stopped")
    rack.configure(101, "lock: backup")
    backup = {"upid": "UPID:pve3", "type": "vzdump", "node": "pve3", "starttime": int(time.time())}
    rack.edits["/nodes/pve3/tasks"] = lambda _rows: [backup]
    rack.asked.clear()
    assert "the backup of guest 101" in rack.power("started", patience=30)["msg"]
    assert rack.asked.count("/nodes/pve3/tasks") < 10


def test_damaged_record_of_losses_blocks_no_start_outside_ha(rack):
    rack.add_vm(101, "web", "nas")
    rack.power("stopped")
    rack.put("pve1", losses.PATH[1:], "{")
    assert (rack.power("started").get("msg"), rack.runs(101)) == (None, True)


def test_backup_of_named_and_running_guests(rack):
    for vmid in (101, 102, 103):
        rack.add_vm(vmid, f"vm{vmid}", "nas", start=vmid > 101)
    rack.operate(GuestBackup, guests=[101, 102], running=True, storage="backup")
    assert sorted(form["vmid"] for _method, _path, form in rack.writes) == ["101", "102", "103"]


@pytest.mark.parametrize("target", ["local", "nas"])
def test_migration_refuses_an_inactive_target_storage(rack, target):
    rack.add_vm(101, "web", "tank", start=False)
    wrong = f"storage/pve1/{target}"
    rack.edits["/cluster/resources"] = lambda rows: [
        row | {"status": "unknown"} if row["id"] == wrong else row for row in rows
    ]
    rack.edits["/nodes/pve1/storage"] = lambda rows: [row | {"active": int(row["storage"] != target)} for row in rows]
    result = rack.migrate(guests=[{"vmid": 101, "node": "pve1", "storage": target}])
    assert (f"storage {target} is not active on pve1" in result["msg"], rack.writes) == (True, [])


def test_ha_trusts_the_node_on_which_the_guest_runs(rack):
    """The API knows no bridge in an included file."""
    rack.write("mapping/pci.cfg", "gpu\n\tmap id=8086:1234,node=pve1,path=0000:01:00\n")
    rack.add_vm(101, "web", "nas")
    rack.configure(101, "hostpci0: mapping=gpu")
    rack.set_bridges("pve3", "vmbr9")
    result = rack.module(HaResource, config=[{"sid": "vm:101"}])
    assert (result.get("msg"), [text for text in result["warnings"] if "pve3" in text]) == (None, [])


def test_ha_asks_a_silent_node_only_once(rack):
    for vmid in (101, 102):
        rack.add_vm(vmid, f"vm{vmid}", "nas", cpu="host")
    for path in ("/nodes/pve2/network", "/nodes/pve2/status"):
        fail(rack, path, ConnectionLost("GET", path, "timed out", maybe_done=True))
    result = rack.module(HaResource, config=[{"sid": "vm:101"}, {"sid": "vm:102"}], check=True)
    assert (result["warnings"], sum(path.startswith("/nodes/pve2/") for path in rack.asked)) == ([], 1)
