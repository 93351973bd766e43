# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Racks whose nodes are all bad alike fail the stages disks, function and failure. Healthy ones pass with the defaults."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware.disks import parse_smart
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept.model import Limits

from .racks import bond, findings, interfaces, node, rack, run, stage

NVME_LOG = "nvme_smart_health_information_log"
DEVICES = {"nvme": {"transport": "nvme"}, "ssd": {}, "hdd": {"rotational": True}}


def with_ceph(osds, mib, mbit=10000, **limits):
    """C(osds): the medium, class and latency of each OSD of a node."""
    site = rack(nodes=[node(number, disks=len(osds)) for number in (1, 2, 3)], limits=Limits(**limits))
    answers = {("pool", "pve1", ""): {"throughput": {"write": mib, "read": 2 * mib}}}
    for one in site.nodes:
        one.seen["ceph"] = True
        for nic in one.seen["nics"].values():
            nic["speed"] = mbit
        rows = []
        for disk, (medium, kind, ms) in zip(one.seen["disks"], osds, strict=True):
            disk.update(DEVICES[medium])
            rows.append({"name": f"osd.{len(rows)}", "method": "osd", "kind": kind, "devices": disk["name"], "ms": ms})
        answers["osds", one.name, ""] = {"disks": rows}
    return run(site, "disks", answers=answers)


@pytest.mark.parametrize("mbit", [1000, 10000, 25000])
@pytest.mark.parametrize(
    ("osds", "mib"),
    [
        ([("nvme", "ssd", 0.2)], 2200),
        ([("ssd", "ssd", 1.1)], 320),
        ([("hdd", "hdd", 33)], 45),
        ([("hdd", "hdd with a DB device", 9)], 90),
        ([("hdd", "archive", 25)], 45),
        ([("nvme", "ssd", 0.2), ("ssd", "ssd", 1.1), ("hdd", "hdd", 25)], 80),
    ],
)
def test_healthy_osds_pass(osds, mib, mbit):
    assert stage(with_ceph(osds, min(mib, mbit / 18), mbit), "disks")["status"] == "passed"


@pytest.mark.parametrize(
    "osd", [("nvme", "ssd", 4), ("ssd", "ssd", 38), ("ssd", "fast", 12), ("hdd", "ssd", 12), ("hdd", "hdd", 140)]
)
def test_osds_that_are_all_slow_fail_unless_the_limit_is_raised(osd):
    assert list(findings(with_ceph([osd], 400))) == [f"pve{number}/osd.0/latency" for number in (1, 2, 3)]
    assert not findings(with_ceph([osd], 400, disk_nvme_ms=5, disk_ssd_ms=40, disk_hdd_ms=150))


def test_a_slow_majority_is_named():
    found = findings(with_ceph([("ssd", "ssd", ms) for ms in (0.5, 38, 38)], 400))
    assert {name.split("/")[1] for name in found} == {"osd.1", "osd.2"}


@pytest.mark.parametrize(("medium", "mib", "mbit"), [("ssd", 60, 10000), ("ssd", 20, 100), ("hdd", 8, 1000)])
def test_a_slow_pool_fails(medium, mib, mbit):
    assert list(findings(with_ceph([(medium, medium, 1)], mib, mbit))) == ["all/pool/write"]
    assert not findings(with_ceph([(medium, medium, 1)], mib, mbit, pool_mib=0))


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"ms": 8}, ["pve1/sda/latency"]),
        ({"ms": 8, "method": "file"}, []),
        ({"ms": 8, "medium": "hdd"}, []),
        ({"ms": 0.1, "worst_ms": 2500}, ["pve1/sda/stall"]),
    ],
)
def test_the_only_disk_of_its_kind_is_judged(values, expected):
    answers = {("latency", "pve1", ""): {"disks": [{"name": "sda", "method": "raw", "kind": "X1", **values}]}}
    assert list(findings(run(rack(), "disks", answers=answers))) == expected


def ata(number, value, text="", **more):
    return {"ata_smart_attributes": {"table": [{"id": number, "raw": {"value": value, "string": text}, **more}]}}


@pytest.mark.parametrize(
    ("told", "check", "text"),
    [
        (ata(5, 240), "reallocated", "240, expected at most 16"),
        (ata(5, 7 << 32 | 90, "90 (7 0)", name="Reallocated_Sector_Ct"), "reallocated", ": 90,"),
        (ata(197, 2), "pending", "2, expected none"),
        (ata(198, 65536, "65536", name="Offline_Uncorrectable"), "offline_uncorrectable", "65536"),
        (ata(187, 3, name="Reported_Uncorrect"), "uncorrected", ": 3,"),
        (ata(10, 9, name="Spin_Retry_Count", when_failed="now"), "smart", "Spin_Retry_Count"),
        (ata(184, 90, name="End-to-End_Error"), "end_to_end", ": 90,"),
        ({NVME_LOG: {"media_errors": 4}}, "media_errors", ": 4,"),
        ({NVME_LOG: {"percentage_used": 96}}, "wear", "96%"),
        ({NVME_LOG: {"critical_warning": 16}}, "smart", "power-loss"),
        ({NVME_LOG: {"available_spare": 4, "available_spare_threshold": 10}}, "smart", "spare"),
        ({"scsi_grown_defect_list": 77}, "grown_defects", "77"),
        ({"scsi_error_counter_log": {"read": {"total_uncorrected_errors": 5}}}, "uncorrected", ": 5,"),
        ({"temperature": {"current": 71, "drive_trip": 60}}, "smart", "71"),
        ({"smart_status": {"passed": False}}, "smart", "predicts its failure."),
    ],
)
def test_damage_is_named_with_its_counter(told, check, text):
    site, health = rack(), parse_smart({"smart_status": {"passed": True}, **told})
    site.nodes[0].seen["disks"][1]["smart"] = health
    behind = [
        {"name": f"bus0-megaraid-{slot}", "serial": serial, "smart": health}
        for slot, serial in enumerate(("S1sdb", "R"))
    ]
    site.nodes[0].seen["raid_disks"] = behind
    found = findings(run(site, "disks"))
    assert list(found) == [f"pve1/sdb/{check}", f"pve1/bus0-megaraid-1/{check}"]
    assert text in found[f"pve1/sdb/{check}"]


@pytest.mark.parametrize(
    ("told", "result"),
    [
        (ata(5, 3), "passed"),
        (ata(5, 2000 << 32, "0 (2000 0)"), "passed"),
        (ata(187, 9 << 32, str(9 << 32)), "passed"),
        (ata(198, 81234, "0/81234"), "passed"),
        (ata(199, 40), "not judged"),
        (ata(198, 5120, name="Host_Reads_GiB"), "not judged"),
        ({"smart_status": {"passed": True}}, "not judged"),
        ({}, "not judged"),
    ],
)
def test_sound_and_unreadable_disks_have_no_finding(told, result):
    site = rack()
    site.nodes[0].seen["disks"][0]["smart"] = parse_smart(told)
    found = stage(run(site, "disks"), "disks")
    assert (found["status"], found["tables"][0]["rows"][0][1]) == ("passed", result)
    assert ("pve1 sda" in found["notes"][0]) == (result == "not judged")


@pytest.mark.parametrize(("verified", "errors", "text"), [(1, 9, "rose from 2 to 9"), (0, 2, "too slow")])
def test_a_burn_in_fails_without_an_io_error(verified, errors, text):
    site = rack(burn_in_minutes=1)
    site.nodes[0].seen["disks"][0]["smart"] = parse_smart(ata(199, 2))
    burnt = {"name": "sda", "verified": verified, "error": None, "smart": parse_smart(ata(199, errors))}
    found = findings(run(site, "disks", answers={("burn", "pve1", "empty disks: 1 of 1 min"): {"disks": [burnt]}}))
    assert text in found["pve1/sda/burn-in"]


def test_ecc_errors_from_before_the_run():
    site = rack()
    site.nodes[0].seen["ecc"] = {"corrected": 0, "uncorrected": 1}
    site.nodes[1].seen["ecc"] = {}
    result = run(site, "disks")
    assert list(findings(result)) == ["pve1/memory/ecc"]
    assert "counts none on pve2" in " ".join(stage(result, "disks")["notes"])


def test_a_canary_that_cannot_start_does_not_blame_the_storage():
    error = {"msg": "KVM virtualisation configured, but not available."}
    answers = {("canary", "pve1", title): error for title in ("start on pve1", "backup", "restore")}
    result = run(rack(), "function", answers=answers)
    (finding,) = stage(result, "function")["findings"]
    assert "firmware" in finding["cause"] and "storage" not in " ".join(result["errors"])


def test_a_slow_migration_fails():
    answers = {("canary", "pve1", "migrate from pve1 to pve2"): {"seconds": 410.0}}
    assert list(findings(run(rack(), "function", answers=answers))) == ["pve2/migrate/duration"]


def test_nodes_without_a_common_bridge_are_incomplete():
    site = rack(nodes=[node(1), node(2, config=interfaces(2)[3:])])
    assert list(findings(run(site, "function"))) == ["all/bridge"]


def test_a_bond_that_lacks_a_member_fails():
    site = rack(confirm="prod")
    site.nodes[0].seen["bonds"]["bond1"] = bond(["san0"])
    assert list(findings(run(site, "failure"))) == ["pve1/bond1/redundancy"]


def test_corosync_links_on_one_cable_fail():
    nodes = []
    for number in (1, 2, 3):
        addresses = [f"192.0.2.{number}/24", f"203.0.113.{number}/24"]
        nodes.append(node(number, config=[{"name": "vmbr0", "bridge_ports": ["eno1"], "addresses": addresses}]))
    found = findings(run(rack(nodes=nodes, vlans=(), confirm="prod"), "failure"))
    assert list(found) == [f"pve{number}/corosync/redundancy" for number in (1, 2, 3)]


def test_a_reset_without_the_canary_is_incomplete():
    answers = {("watched", "pve1", ""): {"outages": {"node": 100.0}, "unmeasured": [], "canary_node": None}}
    assert list(findings(run(rack(confirm="prod"), "failure", answers=answers))) == ["pve3/reset/canary"]


@pytest.mark.parametrize(
    ("number", "name", "worn"),
    [(233, "Media_Wearout_Indicator", 98), (231, "SSD_Life_Left_Perc", 98), (230, "Media_Wearout_Indicator", None)],
)
def test_wear_of_sata_ssds(number, name, worn):
    table = [{"id": number, "name": name, "value": 2}]
    told = {"smart_status": {"passed": True}, "rotation_rate": 0, "ata_smart_attributes": {"table": table}}
    assert parse_smart(told)["worn_percent"] == worn
