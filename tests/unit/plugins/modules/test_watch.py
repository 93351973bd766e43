# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rounds of the watch on three nodes that share /etc/pve, and on a backup server."""

import json
import signal
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import readings, sending, watch, watch_setup
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError, ProxmoxError, Timeout
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.formats import NewerFormat
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.trouble import Trouble
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import (
    Disarmed,
    Disruption,
    Holder,
    Maintenance,
    Record,
)

from .health_faults import BOND, DISARMED, FAULTS, HA, NO_MONITOR, THIN, UNREAD, expires
from .health_rack import DAY, Rack, refused

# Written by the watch of 0.3.0 on this rack, after it had sent the message about each fault
LEDGERS = json.loads((Path(__file__).parents[3] / "stored/0.3.0/monitor-ledger/by-fault.json").read_text())


@pytest.fixture
def rack(tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch)


def plant(rack, *names):
    for name in names:
        (UNREAD.get(name) or FAULTS[name][1])(rack)


def test_a_healthy_rack_sends_only_one_heartbeat_in_each_round(rack):
    assert (rack.titles(15), rack.beats) == ([], 15)
    assert rack.requests.count(("pve2", "/version")) == 3
    assert (rack.pve2.calls.count("lvs"), rack.pve2.calls.count("smartctl")) == (3, 1)


@pytest.mark.slow
@pytest.mark.parametrize("name", LEDGERS)
def test_an_update_sends_only_the_end_of_an_open_problem(rack, name):
    plant(rack, name)
    rack.now = LEDGERS[name]["time"] + 900
    rack.pve1.put(LEDGERS[name]["path"], json.dumps(LEDGERS[name]["ledger"]))
    assert rack.titles() == []
    rack.heal()
    rack.now += 900
    (title,) = rack.titles()
    assert "Resolved" in title


def test_a_node_that_is_off_is_one_message_and_its_end_waits_for_ceph(rack):
    rack.off = {"pve1"}
    assert (rack.titles(), rack.beats) == (["rack: pve1 is offline"], 4)
    rack.off, rack.checks = set(), {"PG_DEGRADED": "HEALTH_WARN"}
    assert rack.titles() == []
    rack.checks = {}
    assert rack.titles() == ["rack: Resolved: pve1 is offline"]


def test_the_end_of_an_outage_does_not_wait_for_an_older_problem(rack):
    rack.backup = None
    assert rack.titles() == []
    rack.off = {"pve1"}
    assert rack.titles() == ["rack: pve1 is offline"]
    rack.off = set()
    assert rack.titles() == ["rack: Resolved: pve1 is offline"]


def test_a_problem_that_outlasts_its_cause_is_told(rack):
    rack.osds_down = {1}
    (begun,) = rack.titles()
    assert "pve2: osd.1 is down" in begun
    rack.osds_down, rack.checks = set(), {"PG_DEGRADED": "HEALTH_WARN"}
    assert [title.split(": ")[1] for title in sorted(rack.titles(33))] == ["Ceph", "Resolved"]


def test_a_short_problem_is_not_told(rack):
    plant(rack, "osd/1", "service/pve2/pvescheduler", "api/pve2", "inactive/nas/pve1")
    assert rack.titles(1) == []
    rack.heal()
    assert rack.titles() == []


def test_nothing_ends_while_it_cannot_be_read(rack):
    plant(rack, "osd/1", "smart/pve2/sda")
    rack.titles()
    rack.ceph, rack.pve2.programs["smartctl"] = NO_MONITOR, {"power_mode": "STANDBY"}
    rack.now += 900
    (title,) = rack.titles()
    assert "cannot read ceph" in title


def test_the_last_node_reports_the_lost_quorum(rack):
    rack.off = {"pve1", "pve2"}
    assert rack.titles() == ["rack: pve3: no quorum (1 of 3 votes); pve1 is offline; pve2 is offline"]
    assert rack.beats == 0
    rack.off = set()
    assert [title.split(": ")[1] for title in rack.titles()] == ["Resolved"]


def test_a_storage_that_hovers_around_the_limit_is_one_problem(rack):
    found = []
    for rack.nas["disk"] in (90, 84, 86, 84):
        found += rack.titles()
    assert found == ["rack: Storage nas is 90% full"]


def test_a_storage_that_all_nodes_lose_is_one_message(rack):
    plant(rack, "unread/backups")
    (begun,) = rack.titles()
    assert "storage nas is inactive" in begun
    rack.heal()
    assert len(rack.titles(8)) == 1


@pytest.mark.parametrize(
    ("task", "messages"), [("UPID:pbs1:verificationjob:store1", 0), ("UPID:pbs1:verify:store1", 1)]
)
def test_damage_is_told_unless_the_server_has(rack, task, messages):
    rack.backup["verification"] = {"state": "failed", "upid": task}
    assert len(rack.titles()) == messages
    rack.heal()
    rack.now += 900
    assert rack.titles() == ["rack: Resolved: The backup nas:backup/ct/100 is damaged"]


def test_a_message_that_no_target_took_stops_the_heartbeat_and_is_sent_again(rack):
    plant(rack, "service/pve2/pvescheduler")
    rack.titles(2)
    rack.beats = 0
    for name in ("pve2", "pve3", "pve1"):
        rack.now += 60
        rack.boxes[name].programs["perl"] = "ERROR: could not notify via target `mail`: no route"
        with pytest.raises(ProxmoxError, match="no route"):
            rack.round_on(name)
        rack.boxes[name].programs = {}
    assert rack.beats == 0
    assert len(rack.titles()) == 1 and rack.beats


@pytest.mark.parametrize("name", ["unread/thin-pools/pve2", "api/pve2", "watch/pve2", "unread/ceph"])
def test_no_node_beats_while_one_cannot_read(rack, name):
    plant(rack, name)
    rack.titles()
    assert (rack.titles(2), rack.beats) == ([], 0)
    rack.heal()
    rack.watching = list(rack.boxes)
    rack.titles()
    assert rack.beats >= 2


def test_a_dead_api_is_told_as_its_stopped_service(rack):
    rack.titles(1)
    rack.pve1.stopped, rack.pve1.api = {"pveproxy"}, {"/version": refused("/version")}
    assert rack.titles(6) == ["rack: pve1: service pveproxy is not running (inactive)"]


@pytest.mark.parametrize("output", [signal.pause, "no JSON"])
def test_a_reader_that_hangs_or_crashes_silences_no_other(rack, monkeypatch, output):
    monkeypatch.setattr(readings, "AREA_SECONDS", 0.5)
    rack.pve2.programs["lvs"] = output
    plant(rack, "smart/pve2/sda")
    rack.titles(3)
    assert "cannot read thin-pools" in rack.sent[0]["text"] and "SMART predicts" in rack.sent[0]["text"]


def test_a_read_only_disk_is_told_once_although_it_has_the_ledger(rack):
    plant(rack, "smart/pbs1/sda")
    rack.pbs1.path("/var/lib").rmdir()
    for _round in range(5):
        rack.now += 60
        with pytest.raises(FileNotFoundError):
            rack.round_on("pbs1")
    assert len(rack.sent) == 1
    rack.pbs1.path("/var/lib").mkdir()
    assert rack.titles() == []


def test_ledger_of_a_later_release_stays_and_the_problem_is_told_once(rack):
    plant(rack, "smart/pbs1/sda")
    rack.pbs1.put(watch.OWN, '{"format": 99}')
    for _round in range(5):
        rack.now += 60
        with pytest.raises(NewerFormat, match="has format 99"):
            rack.round_on("pbs1")
    assert (len(rack.sent), rack.pbs1.read(watch.OWN)) == (1, '{"format": 99}')


def test_our_own_work_is_silent_until_its_run_is_interrupted(rack):
    with Record(rack.pve1).edit() as state:
        state.holder, state.ha = Holder("run", "root", "network", rack.now, rack.now), Disarmed()
        state.steps["pve2"] = Disruption("network", "run", rack.now + 600)
    rack.pve1.stopped = {"pve-ha-lrm", "pve-ha-crm"}
    plant(rack, "ha-disarmed", "link/0", "bond/pve2/bond0", "api/pve2", "service/pve2/pvescheduler", "osd/1")
    assert (rack.titles(), rack.beats) == ([], 4)
    rack.off = {"pve2"}
    assert rack.titles() == []
    rack.heal()
    rack.api = DISARMED
    rack.now += 900
    (title,) = rack.titles()
    assert "HA is disarmed" in title


def test_maintenance_excuses_only_its_node(rack):
    with Record(rack.pve1).edit() as state:
        state.nodes["pve2"] = Maintenance("root", "upgrade", rack.now)
    rack.off, rack.pve3.stopped = {"pve2"}, {"pvestatd"}
    assert rack.titles() == ["rack: pve3: service pvestatd is not running (inactive)"]


def test_the_program_has_the_modules_that_are_imported_late():
    assert {"collection/ceph/info.py", "collection/hardware/smart.py"} <= watch_setup.sources().keys()


def test_a_shutdown_is_silent(rack):
    plant(rack, "shutdown", "quorum")
    assert (rack.titles(), rack.beats) == ([], 0)


def test_proxmox_gets_time_to_renew_its_certificate(rack):
    expires("pve2", "pve-ssl.pem", 13)(rack)
    assert rack.titles() == []
    rack.now += 2 * DAY
    assert rack.titles() == ["rack: pve2: certificate pve-ssl.pem expires in 11 days"]


def test_a_server_that_is_a_node(rack):
    rack.servers, rack.off = {"pve2"}, set()
    rack.watching.remove("pbs1")
    rack.store["avail"] = 0
    (title,) = rack.titles()
    assert title.startswith("rack: pve2: datastore store1 is full")


def test_a_datastore_in_maintenance_is_silent(rack):
    rack.pbs1.files["/etc/proxmox-backup/datastore.cfg"] += "\tmaintenance-mode offline\n"
    rack.store["error"] = "offline maintenance mode"
    assert rack.titles() == []


def test_a_vanished_card_is_one_message(rack):
    plant(rack, "bond/pve3/bond0")
    rack.pve3.programs["ip"] = [{"ifname": "e1"}]
    assert rack.titles() == ["rack: pve3: bond bond0 has 1 of 2 links: e2 is missing"]


@pytest.mark.parametrize(("link", "words"), [("down", "is down"), ("up", "is not in the LACP group")])
def test_a_bond_without_a_file_in_proc(rack, link, words):
    rack.pve2.path(BOND).unlink()
    rack.pve2.put("/sys/class/net/bond0/bonding/slaves", "e1 e2\n")
    rack.pve2.put("/sys/class/net/bond0/bonding/ad_aggregator", "1\n")
    for number, state in enumerate(("up", link), 1):
        rack.pve2.put(f"/sys/class/net/e{number}/bonding_slave/mii_status", f"{state}\n")
        rack.pve2.put(f"/sys/class/net/e{number}/bonding_slave/ad_aggregator_id", f"{number}\n")
    assert rack.titles() == [f"rack: pve2: bond bond0 has 1 of 2 links: e2 {words}"]


def test_a_title_names_a_backup_server_once():
    trouble = Trouble("datastore/pbs1/", "pbs1: datastore a is full")
    assert sending.message("pbs1", "pbs1", [trouble], ended=True)["title"] == "pbs1: Resolved: datastore a is full"


def test_the_name_of_a_guest_stays_one_line_of_data(rack):
    trouble = Trouble("backup/1/", "No backup within 1d of 1 a\r\nBcc: b {{x}}")
    sending.send(rack.pve1, sending.message("rack", "pve1", [trouble], ended=False))
    assert rack.sent[0]["title"] == "rack: No backup within 1d of 1 a  Bcc: b {{x}}"
    assert "Bcc" not in str(rack.pve1.argv)


@pytest.mark.parametrize("name", ["unread/ceph", "qdevice", "link/0", "ha/ct:100"])
def test_a_node_in_maintenance_hides_no_problem_of_the_cluster(rack, name):
    with Record(rack.pve1).edit() as state:
        state.nodes["pve1"] = Maintenance("root", "new fans", rack.now)
    plant(rack, name)
    rack.pve1.qdevice, rack.pve1.lost_peers = rack.pve2.qdevice, rack.pve2.lost_peers
    assert len(rack.titles(6)) == 1
    assert f"\n{name}: " in rack.sent[0]["text"]


@pytest.mark.parametrize("name", ["damaged/nas:backup/ct/100", "future/nas"])
def test_an_accepted_storage_hides_no_bad_backup_on_another(rack, name):
    usb = {"storage": "usb", "node": "pve1", "content": "backup", "plugintype": "dir", "status": "unknown"}
    rack.api["/cluster/resources"] = [*rack._get("/cluster/resources"), {"type": "storage", **usb}]
    rack.pve1.api["storage"] = [{"storage": "usb", "type": "dir", "enabled": 1}]
    rack.config["known"] = {"inactive/usb": "in the safe"}
    plant(rack, name)
    (title,) = rack.titles(5)
    assert FAULTS[name][0] in title
    rack.requests.clear()
    assert (rack.titles(), rack.beats) == ([], 4)
    assert not [path for _node, path in rack.requests if path.endswith("/content")]


@pytest.mark.parametrize(
    ("name", "program", "trace"),
    [
        ("thin-pool/pve2/pve/data/metadata", "lvs", "/dev/mapper/pve-data_tmeta"),
        ("zfs/pbs1/tank/state", "zpool", "/proc/spl/kstat/zfs/tank/state"),
    ],
)
def test_a_failing_program_ends_no_problem_and_only_counts_with_pools(rack, name, program, trace):
    box, error = rack.boxes[name.split("/")[1]], CliError([program], 5, stderr="I/O error")
    box.programs[program] = error
    assert rack.titles() == []
    box.put(trace, "")
    plant(rack, name)
    assert len(rack.titles(8)) == 1
    box.programs[program] = error
    (title,) = rack.titles(8)
    assert "cannot read" in title and "I/O error" in title


def test_a_row_that_crashes_silences_no_other(rack):
    rack.store["used"] = "many"
    plant(rack, "smart/pbs1/sda")
    rack.titles()
    assert "cannot read datastores" in rack.sent[0]["text"] and "SMART predicts" in rack.sent[0]["text"]


@pytest.mark.parametrize("damage", [{"seen": {}}, {"seen": {"ceph": None}}, {"first": "x"}, {"seen": {"ha": 1}}])
def test_a_damaged_ledger_is_replaced(rack, damage):
    incident = {"trouble": {"key": "osd/1/", "text": "down"}, "first": 1, "seen": {"ceph": 1}, **damage}
    rack.pve1.put(watch.SHARED, json.dumps({"format": 1, "read": {"ceph": 1}, "incidents": {"osd/1/": incident}}))
    plant(rack, "osd/1")
    assert rack.titles() == ["rack: pve2: osd.1 is down and in"]


def test_problems_begin_and_end_after_the_clock_was_set_back(rack):
    plant(rack, "osd/1")
    rack.titles()
    plant(rack, "service/pve2/pvescheduler")
    rack.titles(1)
    rack.now -= 3000
    rack.osds_down = set()
    assert sorted(rack.titles()) == [
        "rack: Resolved: pve2: osd.1 is down and in",
        "rack: pve2: service pvescheduler is not running (inactive)",
    ]


def test_a_target_that_hangs_gets_one_attempt_in_a_round(rack):
    plant(rack, "backup/100")
    rack.pve1.programs["perl"] = Timeout("perl", 50)
    with pytest.raises(Timeout):
        rack.round_on("pve1")
    assert rack.pve1.calls.count("perl") == 1


def test_a_read_only_root_is_told_once_without_the_lock(rack, monkeypatch):
    locked = watch.cfs.locked
    monkeypatch.setattr(watch.cfs, "locked", lambda root, name: locked(root, name, 0))
    rack.pve2.put(watch.cfs.LOCKS, "")
    plant(rack, "filesystem/pve2/root")
    for _round in range(5):
        rack.now += 60
        with pytest.raises(Timeout):
            rack.round_on("pve2")
    assert (len(rack.sent), rack.beats) == (1, 0)


def test_a_pool_and_an_estimate_that_hover_around_their_limits_are_told_once(rack):
    found = []
    for percent, days in ((90, 29), (89, 32), (91, 28)):
        rack.pve2.programs["lvs"] = {"report": [{"lv": [{**THIN, "metadata_percent": percent}]}]}
        rack.store["estimated-full-date"] = rack.now + days * DAY
        found += rack.titles(8)
    assert len(found) == 2


def test_a_single_node_without_ceph_with_idle_ha_and_a_disabled_storage(rack):
    rack.watching, rack.files = ["pve1"], {}
    for path in ("/etc/pve/ceph.conf", "/run/corosync.pid", "/proc/7/comm"):
        rack.pve1.path(path).unlink()
    rack.pve1.stopped, rack.ceph = {"corosync"}, NO_MONITOR
    rack.api[HA] = [{"type": "master", "node": "pve1", "status": "pve1 (old timestamp - dead?, last year)"}]
    rack.api["storage"] = [{"storage": "old", "type": "nfs", "enabled": 0, "active": 0}]
    assert (rack.titles(), rack.beats) == ([], 4)
    rack.pve1.stopped.add("pvestatd")
    (title,) = rack.titles()
    assert "pvestatd is not running" in title
