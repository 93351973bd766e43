# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests of the dead node pve3: which copy they go on with, and where."""

import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ConnectionLost, ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving import signs_of_life
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore import restoring
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_restore import GuestRestore
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Killed
from pvestandin import faults

from .lost_node import HOUR, fixture_site  # noqa: F401


def with_four_guests(site):
    site.add_vm(101, "cloud", "nas")
    site.add_vm(102, "files", "tank")
    site.add_vm(103, "wiki", "tank")
    site.add_vm(104, "notes", "tank")
    site.replicate("102-0", "pve2")
    site.back_up(102)
    site.back_up(103)
    site.kill("pve3")


def outcomes(guests):
    return {vmid: (guest["action"], guest["source"], guest["start"]) for vmid, guest in guests.items()}


def test_each_guest_gets_its_newest_copy(site):
    with_four_guests(site)
    guests = site.preview()
    assert outcomes(guests) == {
        101: ("move", "disk", True),
        102: ("move", "replica", True),
        103: ("restore", "backup", True),
        104: ("stay", None, False),
    }
    assert guests[102]["time"] == site.replicated["102-0"]
    assert guests[103]["time"] == pytest.approx(time.time() - 24 * HOUR, abs=120)
    assert guests[104]["text"] == "VM 104 notes stays down on pve3. Cannot be saved: scsi0. No copy of it has survived"
    result = site.recover()
    assert result.get("msg") is None
    assert result["guests"] == list(guests.values())
    assert [(method, path) for method, path, _form in site.writes] == [
        ("PUT", "/cluster/replication/102-0"),
        ("POST", "/nodes/pve1/qemu"),
        ("POST", "/nodes/pve1/qemu/101/status/start"),
        ("POST", "/nodes/pve2/qemu/102/status/start"),
        ("POST", "/nodes/pve1/qemu/103/status/start"),
    ]
    assert [site.node_of(vmid) for vmid in guests] == [guest["node"] for guest in guests.values()]
    assert [site.runs(vmid) for vmid in guests] == [True, True, True, False]
    assert (site.recover()["changed"], site.writes) == (False, [])


def test_a_backup_beats_an_older_replica_which_is_kept(site):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2", age=48 * HOUR)
    site.back_up(102)
    site.kill("pve3")
    (guest,) = site.recover()["guests"]
    assert (guest["source"], guest["node"]) == ("backup", "pve1")
    assert [volume for volume in site.volumes("pve2") if "-kept-" in volume]
    assert not site.job("102-0").get("disable")


def test_the_newest_of_two_replicas_wins(site):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve1", age=HOUR)
    site.replicate("102-1", "pve2", age=60)
    site.kill("pve3")
    assert site.recover()["guests"][0]["node"] == "pve2"
    assert (site.job("102-0").get("disable"), site.job("102-1")["disable"]) == (None, 1)


@pytest.mark.parametrize(("disabled", "source"), [(0, "replica"), (1, "backup")])
def test_a_replica_of_unknown_age_counts_by_its_job(site, disabled, source):
    with_four_guests(site)
    site.has_zfs = False
    site.call("PUT", "/cluster/replication/102-0", disable=disabled)
    assert site.preview()[102]["source"] == source


def test_a_restore_keeps_surviving_disks_and_the_latest_settings(site):
    site.add_vm(103, "wiki", "tank", "nas", onboot=1)
    site.write("firewall/103.fw", "[OPTIONS]\nenable: 0\n")
    site.back_up(103)
    shared = site.config(103)["scsi1"]
    site.call("PUT", "/nodes/pve3/qemu/103/config", description="new", name="docs", tags="prod")
    site.write("firewall/103.fw", "[OPTIONS]\nenable: 1\n")
    site.kill("pve3")
    assert "scsi0 from the backup of" in site.preview()[103]["text"]
    site.recover()
    config = site.config(103)
    assert (config["scsi1"], config["name"], config["tags"], str(config["onboot"])) == (shared, "docs", "prod", "1")
    assert config["scsi0"].partition(",")[0] in site.volumes(site.node_of(103))
    assert config["unused0"].startswith("nas:") and site.read("firewall/103.fw") == "[OPTIONS]\nenable: 1\n"
    assert site.runs(103)


def test_a_guest_that_would_lose_a_disk_has_to_be_named(site):
    site.add_vm(103, "wiki", "tank", "tank:0.001,backup=0")
    site.back_up(103)
    site.kill("pve3")
    (guest,) = site.recover()["guests"]
    assert (guest["action"], guest["lost"], site.node_of(103)) == ("stay", ["scsi1"], "pve3")
    site.recover(guests=["wiki"])
    assert site.runs(103) and "scsi1" not in site.config(103)


def test_no_older_copy_is_taken_unasked(site):
    with_four_guests(site)
    site.set_bridges("pve2")
    guests = site.preview()
    assert (
        guests[102]["action"] == "stay"
        and "pve2 has newer data, but pve2 lacks the bridge vmbr0" in guests[102]["text"]
    )
    assert site.preview(guests=["102"])[102]["source"] == "backup"


def test_the_backup_of_an_earlier_guest_is_not_restored(site):
    site.add_vm(103, "old", "tank", start=False)
    site.back_up(103)
    site.task("DELETE", "/nodes/pve3/qemu/103")
    site.add_vm(103, "wiki", "tank")
    site.kill("pve3")
    guest = site.preview(guests=["103"])[103]
    assert guest["action"] == "stay" and "of another guest" in guest["text"]


def test_the_node_has_the_storage_and_the_lock_is_gone(site):
    site.add_vm(101, "cloud", "nas", ide2="none,media=cdrom")
    site.call("PUT", "/storage/nas", nodes="pve2,pve3")
    file = site.pve / "nodes/pve3/qemu-server/101.conf"
    file.write_text(file.read_text().replace("none,media", "local:iso/a.iso,media") + "lock: backup\n")
    site.kill("pve3")
    site.recover()
    assert (site.node_of(101), site.runs(101), site.config(101)["ide2"]) == ("pve2", True, "none,media=cdrom")


@pytest.mark.parametrize("line", ["hostpci0: 0000:01:00.0", "scsi1: /dev/sdb", "lock: create", "memory: 99999999"])
def test_what_cannot_run_elsewhere_stays(site, line):
    site.write("nodes/pve3/qemu-server/101.conf", f"name: cloud\nscsi0: nas:101/vm-101-disk-0.raw,size=1M\n{line}\n")
    site.kill("pve3")
    assert site.recover()["guests"][0]["action"] == "stay" and site.node_of(101) == "pve3"


def test_guests_start_in_their_order_and_stopped_ones_stay_so(site):
    site.add_vm(101, "web", "nas")
    site.add_vm(102, "db", "tank", startup="order=1")
    site.add_vm(103, "app", "nas", startup="order=2")
    site.add_vm(104, "spare", "nas", start=False, onboot=1)
    site.back_up(102)
    site.kill("pve3")
    site.recover()
    assert [path.split("/")[4] for _method, path, _form in site.writes if path.endswith("start")] == [
        "102",
        "103",
        "101",
    ]
    assert site.node_of(104) != "pve3"


def test_a_guest_that_waits_is_still_started_later(site):
    with_four_guests(site)
    site.recover(exclude=["wiki"])
    assert site.node_of(103) == "pve3"
    site.kill("pve3", HOUR)
    site.recover(guests=["103"])
    assert site.runs(103)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"nodes": ["pve4"]}, "nodes: no node `pve4`"),
        ({"nodes": ["../pve3"]}, "nodes[0]: expected a node name"),
        ({"nodes": []}, "nodes: expected the name of at least one node"),
        ({"nodes": ["pve1"]}, "on another node than pve1"),
        ({"guests": ["wik"]}, "guests: no guest `wik` (did you mean `wiki`?)"),
        ({"exclude": ["999"]}, "exclude: no guest `999`"),
        ({"remove": ["pve2"]}, "remove: pve2 is not one of the lost nodes"),
        ({"nodes": ["pve2"], "remove": ["pve2"]}, "remove: pve2 is online"),
        ({"workers": 0}, "workers: expected 1 or more"),
    ],
)
def test_bad_input_changes_nothing(site, options, message):
    site.add_vm(103, "wiki", "nas")
    site.kill("pve3")
    assert message in site.recover(**options)["msg"]
    assert (site.writes, site.node_of(103)) == ([], "pve3")


def test_a_node_that_is_online_keeps_its_guests(site):
    site.add_vm(103, "wiki", "nas")
    assert not site.recover()["changed"]
    assert (site.writes, site.node_of(103)) == ([], "pve3")


@pytest.mark.parametrize("address", ["192.0.2.3", "198.51.100.3", "203.0.113.9"], ids=["node", "inventory", "guest"])
def test_an_answer_refuses(site, address):
    site.add_vm(101, "cloud", "nas", ipconfig0="ip=203.0.113.9/24")
    site.kill("pve3")
    site.answering = {address}
    options = {"addresses": ["198.51.100.3/24"]}
    assert f"pve3 is not off: {address} of" in site.recover(**options)["msg"] and site.node_of(101) == "pve3"
    site.recover(ignore_addresses=[address], **options)
    assert site.runs(101)


@pytest.mark.parametrize(("up", "quorum", "sign"), [(1, [], "osd.4 of pve3 as up"), (0, ["pve3"], "monitor of pve3")])
def test_a_daemon_of_ceph_refuses(site, up, quorum, sign):
    site.add_vm(101, "cloud", "nas")
    site.kill("pve3")
    site.ceph = FakeCeph(
        {
            "osd tree": {"nodes": [{"type": "host", "name": "pve3", "children": [4]}]},
            "osd metadata": [],
            "mon dump": {"mons": []},
            "osd dump": {"osds": [{"osd": 3, "up": 1}, {"osd": 4, "up": up}]},
            "quorum_status": {"quorum_names": quorum},
        }
    )
    assert sign in site.recover()["msg"] and site.node_of(101) == "pve3"


@pytest.mark.parametrize(
    ("checks", "settings", "warns"),
    [
        ({"PG_AVAILABILITY": {}}, "", True),
        ({"PG_DEGRADED": {}}, "", False),
        ({"PG_AVAILABILITY": {}}, "\tdisable\n", False),
    ],
)
def test_the_preview_warns_that_a_blocked_pool_holds_up_a_restore(site, checks, settings, warns):
    with_four_guests(site)
    site.write("storage.cfg", site.read("storage.cfg") + f"\nrbd: vms\n\tcontent images\n\tnodes pve3\n{settings}")
    site.ceph = FakeCeph(
        {
            "osd tree": {"nodes": []},
            "osd metadata": [],
            "mon dump": {"mons": []},
            "osd dump": {"osds": []},
            "quorum_status": {"quorum_names": []},
            "health *": {"checks": checks},
        }
    )
    said = str(site.recover(check=True).get("warnings"))
    assert ("VM 103 wiki may hang" in said and "pvesm set vms --disable 1" in said) is warns


def test_a_failed_restore_leaves_the_guest_as_it_was_and_the_others_go_on(site):
    with_four_guests(site)
    before = site.read("nodes/pve3/qemu-server/103.conf")
    (file,) = site.base.glob("backup/dump/*-103-*.vma")
    file.write_bytes(file.read_bytes()[:-1])
    assert "VM 103 wiki is not back" in site.recover()["msg"]
    assert site.read("nodes/pve3/qemu-server/103.conf") == before and site.runs(101) and site.runs(102)


def test_a_restore_does_not_call_a_guest_that_is_down_existing(site):
    with_four_guests(site)
    result = site.run(lambda connect: GuestRestore(connect).run(), guests=[{"name": "wiki"}], check=True)
    assert (
        "VM 103 wiki is down with pve3" in result["msg"]
        and "recover.yml" in result["msg"]
        and "new_vmid" in result["msg"]
    )


def test_a_guest_stays_while_nobody_knows_who_has_its_image_open(site, monkeypatch):
    def silent(*_arguments):
        raise ProxmoxError("rbd cannot tell")

    site.add_vm(101, "cloud", "nas")
    site.kill("pve3")
    watcher = signs_of_life.Watcher("192.0.2.3", "vms:vm-101-disk-0", "VM 101")
    monkeypatch.setattr(signs_of_life, "of_images", lambda *_arguments: [watcher])
    assert "pve3 is not off: 192.0.2.3 has vms:vm-101-disk-0 of VM 101 open" in site.recover()["msg"]
    monkeypatch.setattr(signs_of_life, "of_images", silent)
    assert site.recover()["guests"][0]["action"] == "stay" and site.node_of(101) == "pve3"


@pytest.mark.parametrize("is_carried_out", [False, True])
def test_each_write_may_lose_its_answer(site, monkeypatch, is_carried_out):
    def send(method, path, params, timeout):
        if method == "GET" or (method, path) in dropped:
            return real_send(method, path, params, timeout)
        dropped.add((method, path))
        if is_carried_out:
            real_send(method, path, params, timeout)
        raise ConnectionLost(method, path, "closed", maybe_done=True)

    with_four_guests(site)
    dropped, real_send = set(), site.send
    monkeypatch.setattr(site, "send", send)
    assert site.recover().get("msg") is None and len(site.writes) == 5 + is_carried_out
    assert [site.runs(vmid) for vmid in (101, 102, 103)] == [True] * 3 and site.job("102-0")["disable"] == 1


def die(*_arguments):
    raise Killed


def test_an_interrupted_restore_is_not_replaced_by_an_empty_guest(site, monkeypatch):
    with_four_guests(site)
    monkeypatch.setattr(restoring, "carry_out", die)
    with pytest.raises(Killed):
        site.recover()
    result = site.module(VirtualMachine, config=[{"vmid": 103, "name": "wiki", "node": "pve1"}])
    assert site.writes == [] and "pve_recover_node=pve3" in result["warnings"][0]


@pytest.mark.slow
@pytest.mark.parametrize("fuse", [*range(6), "task"])
def test_a_killed_run_is_completed(site, monkeypatch, fuse):
    with_four_guests(site)
    with monkeypatch.context() as dying:
        if fuse == "task":
            dying.setattr(faults, "pause", die)
        else:
            site.fuse = fuse
        with pytest.raises(Killed):
            site.recover()
    assert site.recover().get("msg") is None
    assert [site.runs(vmid) for vmid in (101, 102, 103, 104)] == [True, True, True, False]
    assert [volume for node in ("pve1", "pve2") for volume in site.volumes(node) if "-103-" in volume] == [
        "tank:vm-103-disk-0"
    ]
    assert site.job("102-0")["disable"] == 1 and not list(site.pve.glob("priv/*-lost-guests/*"))
