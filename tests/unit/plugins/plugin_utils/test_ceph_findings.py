# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Consumer
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.table import Examination
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.findings import examine_ceph
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.layout import Daemons
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.summary import summary_lines
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.cephs import check, healthy, osd
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import member

HOSTS = ["a", "b", "c"]
NAMES = {"a": "pve1", "b": "pve2", "c": "pve3"}
SILENT = healthy(answers=False, error="ceph quorum_status: no answer (ETIMEDOUT)")
OUT = [{"name": "pve1", "in_quorum": True}, {"name": "pve2", "in_quorum": False}]

CASES = {
    "healthy": ({}, []),
    "a monitor out of quorum and one that is not there": (
        {"mons": OUT},
        [
            "b: pve_ceph_mons: the monitor is not in quorum",
            "c: pve_ceph_mons: there is no monitor on this host",
        ],
    ),
    "a monitor out of quorum that nobody asked for": (
        {"mons": [*healthy()["mons"], {"name": "pve9", "in_quorum": False}]},
        ["pve9: pve_ceph_mons: the monitor is not in quorum"],
    ),
    "no manager": (
        {"mgrs": []},
        [
            *(f"{host}: pve_ceph_mgrs: there is no manager on this host" for host in HOSTS),
            "Ceph: no active manager",
        ],
    ),
    "one metadata server": (
        {"mds": healthy()["mds"][:1]},
        ["b: pve_ceph_mds: there is no metadata server on this host"],
    ),
    "no object gateway": (
        {"rgw": []},
        ["a: pve_ceph_rgw: there is no running object gateway on this host"],
    ),
    "OSDs down, out and destroyed": (
        {"osds": [osd(0, up=False), osd(1, **{"in": False}), osd(2, up=False, destroyed=True)]},
        [
            "pve1: osd.0 is down and in",
            "pve2: osd.1 is up and out",
        ],
    ),
    "a file system without its server": (
        {"filesystems": [{"name": "cephfs", "max_mds": 2, "active": ["pve1"]}]},
        ["Ceph: file system cephfs: expected 2 active metadata servers, found pve1"],
    ),
    "two versions": (
        {"versions": {"ceph version 19": 1, "ceph version 18": 5}},
        ["Ceph: daemons run different versions: ceph version 18, ceph version 19"],
    ),
    "checks, of which one is accepted and one is muted": (
        {"health": {"status": "HEALTH_WARN", "checks": [check("A"), check("B"), check("C", muted=True)]}},
        ["Ceph: B: about B"],
    ),
}


def failures(cephs, wanted, accept=()):
    examination = Examination(Consumer.VERIFY)
    examine_ceph(examination, cephs, NAMES, wanted, accept)
    return [str(one) for one in examination.problems if one.fails]


def findings(*cephs: dict) -> list[str]:
    known = dict(zip(HOSTS, cephs * 3 if len(cephs) == 1 else cephs, strict=True))
    return failures(known, Daemons(HOSTS, HOSTS, HOSTS[:2], HOSTS[:1]), accept=["A"])


@pytest.mark.parametrize("changes, expected", CASES.values(), ids=CASES.keys())
def test_findings(changes, expected):
    assert findings(healthy(**changes)) == expected


def test_a_node_that_gets_no_answer_does_not_hide_what_others_know():
    out = healthy(mons=OUT)
    assert findings(SILENT, out, out) == [
        "a: Ceph does not answer: ceph quorum_status: no answer (ETIMEDOUT)",
        "b: pve_ceph_mons: the monitor is not in quorum",
        "c: pve_ceph_mons: there is no monitor on this host",
    ]


def test_an_object_gateway_outside_of_the_cluster():
    def found(*hosts: str) -> list[str]:
        gateways = [{"name": host, "host": host} for host in hosts]
        return failures({"a": healthy(rgw=gateways)}, Daemons(HOSTS, rgw=["a", "s3"]))

    assert found("pve1", "gateway") == []
    assert found("pve1") == ["Ceph: pve_ceph_rgw: 0 of 1 object gateways run (s3)"]


def test_nobody_gets_an_answer():
    assert len(findings(SILENT)) == 3
    assert findings({}, {}, {}) == ["Ceph: no node answers"]


def test_ceph_is_not_there():
    none = healthy(installed=False, answers=False)
    assert findings(none, healthy(), {}) == ["a: Ceph is not installed"]


def test_summary():
    warned = healthy(health={"status": "HEALTH_WARN", "checks": [check("A"), check("B", muted=True)]})
    lines = summary_lines({"a": member(1)}, {"a": SILENT, "b": {}, "c": warned})
    assert [line for line in lines if line.startswith(("Ceph", "Pool", "S3"))] == [
        "Ceph     HEALTH_WARN (A)",
        "Ceph     3 of 3 monitors in quorum, manager pve1 and 2 standbys",
        "Ceph     6 of 6 OSDs up and in",
        "Pool     vms: replicated, 3/2",
        "CephFS   cephfs: active on pve1, 1 standby",
        "S3       object gateways on pve1",
    ]
