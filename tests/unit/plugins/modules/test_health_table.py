# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each row of the table of health reaches each of its consumers."""

import graphlib

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Consumer
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.known import mistakes
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.table import BY_ID, TABLE
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.phases import verify

from .health_faults import FAULTS, expires
from .health_rack import Rack, report, verdict


@pytest.fixture
def rack(tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch)


def row_of(name):
    return BY_ID[name.partition("/")[0]]


def faults_of(consumer):
    return [name for name in FAULTS if consumer not in row_of(name).left_out]


def test_each_row_has_a_planted_fault_and_its_own_id():
    assert sorted({row_of(name).id for name in FAULTS}) == sorted(row.id for row in TABLE)
    assert list(mistakes(dict.fromkeys(FAULTS, "planted"), ["pve1", "pve2", "pve3", "pbs1"])) == []


def test_rows_have_a_consumer_reasons_and_causes_without_a_cycle():
    assert [row.id for row in TABLE if len(row.left_out) == len(Consumer) or not all(row.left_out.values())] == []
    causes = {row.id: [row_of(one).id for one in row.explained_by] for row in TABLE}
    assert set(graphlib.TopologicalSorter(causes).static_order()) == set(BY_ID)


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in faults_of(Consumer.WATCH) if name != "guests-down/pve2"])
def test_the_watch_sends_a_fault_once_and_then_its_end(rack, name):
    words, plant = FAULTS[name]
    plant(rack)
    if name == "low-memory/pve2":
        assert rack.titles(rounds=9) == []
    (begun,) = rack.titles()
    assert words in begun and "more)" not in begun
    assert f"\n{name}: {row_of(name).advice}" in rack.sent[0]["text"]
    rack.heal()
    rack.watching = list(rack.boxes)
    rack.now += 60 * (row_of(name).rounds - 1)
    (ended,) = rack.titles()
    assert words in ended and "Resolved" in ended


def lines_with(words, host):
    told, page = verdict(host), report(host)
    remarks = [line for line in told["summary"] if line.startswith(("Warning", "Accepted", "Note"))]
    lines = {Consumer.VERIFY: told["findings"] + remarks, Consumer.REPORT: page["problems"] + page["advice"]}
    return {consumer: [line for line in found if words in line] for consumer, found in lines.items()}


@pytest.mark.slow
@pytest.mark.parametrize("name", sorted({*faults_of(Consumer.VERIFY), *faults_of(Consumer.REPORT)}))
def test_verify_and_the_report_show_a_fault_until_it_ends(rack, name):
    words, plant = FAULTS[name]
    plant(rack)
    for consumer, lines in lines_with(words, rack.host()).items():
        assert len(lines) == (consumer not in row_of(name).left_out), consumer
    rack.heal()
    assert not any(lines_with("", rack.host()).values())


@pytest.mark.parametrize("name", ["node/pve2", "inactive/nas/pve1", "storage/nas", "datastore/pbs1/store1", "osd/1"])
def test_all_consumers_accept_a_known_problem_with_its_consequences(rack, name):
    FAULTS[name][1](rack)
    rack.variables["pve_verify_known"] = rack.config["known"] = {name: "in repair"}
    host = rack.host()
    assert verdict(host)["passed"] and verify.all_findings(host) == []
    for (line,) in lines_with("", host).values():
        assert line.startswith(f"Accepted as known ({name}: in repair)")
    assert (rack.titles(), rack.beats) == ([], 4)


@pytest.mark.parametrize(
    ("known", "passed"),
    [("service/pve2", True), ("service/*/pvescheduler", True), ("service/pve", False), ("node", False)],
)
def test_an_id_covers_only_those_below_it(rack, known, passed):
    rack.pve2.stopped = {"pvescheduler"}
    assert verdict(rack.host(pve_verify_known={known: "why"}))["passed"] is passed


@pytest.mark.parametrize(
    ("known", "error"),
    [({"servce/pve2": "why"}, "no check `servce`.*service"), ({"*": "all"}, "no check"), ({"osd/1": " "}, "a reason")],
)
def test_a_mistyped_id_or_an_empty_reason_is_refused(rack, known, error):
    with pytest.raises(ProxmoxError, match=f"pve_verify_known.*{error}"):
        verdict(rack.host(pve_verify_known=known))


@pytest.mark.parametrize(
    "name", ["bond/pve2/bond0", "disk/pve2/sda", "smart/pbs1/sda", "unread/thin-pools/pve2", "backup/100"]
)
def test_warnings_pass_and_show_their_id(rack, name):
    FAULTS[name][1](rack)
    found = verdict(rack.host())
    assert found["passed"] and found["summary"][-1].endswith(f"pve_verify_known: {name}")


def test_the_report_warns_of_a_certificate_that_expires_soon(rack):
    expires("pve2", "pve-ssl.pem", 12)(rack)
    (line,) = report(rack.host())["advice"]
    assert "pve2: certificate pve-ssl.pem expires in 12 days" in line


def test_the_report_shows_accepted_advice_with_its_reason(rack):
    FAULTS["memory"][1](rack)
    (line,) = report(rack.host(pve_verify_known={"memory": "a lab"}))["advice"]
    assert line.startswith("Accepted as known (memory: a lab)")


def test_site_ends_with_one_line_for_a_node_that_is_off(rack):
    rack.off = {"pve2"}
    site = {"__pve_site": True, "__pve_postponed": {"hosts": ["pve2"]}}
    (problem,) = verify.result(rack.host(**site, __pve_verdict=verdict(rack.host(**site))))
    assert problem == (
        "pve2 is offline: all that concerns it is postponed, and the rest is done. Run again when it is back. As a result: its"
        " corosync links are disconnected; unreachable over SSH; its Ceph monitor is not in quorum; its Ceph manager is down;"
        " its OSDs are down; Ceph reports OSD_DOWN; Ceph reports PG_DEGRADED"
    )


def test_an_outage_and_a_hanging_mount_hide_no_other_problem(rack):
    names = ["node/pve2", "inactive/nas/pve1", "ha/ct:100", "ceph/OSD_FULL/severe"]
    for name in names:
        FAULTS[name][1](rack)
    rack.osds_down = {0}
    assert set(verdict(rack.host())["ids"]) == {*names, "osd/0"}
    rack.titles()
    assert all(f"\n{name}: " in rack.sent[0]["text"] for name in (*names, "osd/0"))


@pytest.mark.parametrize(
    ("known", "check"),
    [("osd/1", "MON_CLOCK_SKEW"), ("osd/1", "SLOW_OPS"), ("mon/pve2", "PG_DEGRADED"), ("node/pve2", "FS_DEGRADED")],
)
def test_an_accepted_outage_hides_no_other_trouble_of_ceph(rack, known, check):
    FAULTS[known][1](rack)
    rack.checks = {check: "HEALTH_WARN"}
    rack.variables["pve_verify_known"] = rack.config["known"] = {known: "in repair"}
    assert verdict(rack.host())["ids"] == [f"ceph/{check}"]
    assert rack.titles() == [f"rack: Ceph: {check}: so"]


@pytest.mark.parametrize(("severity", "failures"), [("HEALTH_WARN", 0), ("HEALTH_ERR", 1)])
def test_an_advisory_check_of_ceph_is_reported_and_only_fails_as_an_error(rack, severity, failures):
    rack.checks = {"PG_NOT_DEEP_SCRUBBED": severity}
    host = rack.host()
    assert len(verdict(host)["findings"]) == failures
    assert all(lines_with("PG_NOT_DEEP_SCRUBBED", host).values())
