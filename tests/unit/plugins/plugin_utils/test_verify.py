# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Consumer
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.table import Examination
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.findings import examine_cluster
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.summary import summary_lines
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import BARE, installed, member, node


def failures(nodes, cluster_name, ha_guests=(), results=None):
    examination = Examination(Consumer.VERIFY)
    examine_cluster(examination, nodes, cluster_name, ha_guests, results or {}, names={})
    return [str(one) for one in examination.problems if one.fails]


def rack(**changes):
    return {"pve1": member(1, **changes), "pve2": member(2), "pve3": member(3)}


def pool(name, state="ONLINE", disks=(), errors=None, scan=None):
    rows = [dict(zip(("disk", "state", "errors", "reason"), disk, strict=True)) for disk in disks]
    return {"pool": name, "state": state, "scan": scan, "errors": errors, "disks": rows}


OFFLINE = [{"name": f"pve{n}", "nodeid": n, "online": n != 3, "address": "", "links": {}} for n in (1, 2, 3)]
CASES = {
    "all is well": (rack(), []),
    "no quorum": (
        rack(cluster__quorate=False, cluster__votes={"expected": 3, "total": 1}),
        ["pve1: no quorum (1 of 3 votes)"],
    ),
    "no corosync": (
        rack(cluster__quorate=False, cluster__votes={"expected": None, "total": None}),
        ["pve1: no quorum (corosync is not running)"],
    ),
    "a renamed NIC": (
        rack(missing_nics=["no NIC `eno9`, which vmbr0 needs"], missing_nic_names=["eno9"]),
        ["pve1: no NIC `eno9`, which vmbr0 needs"],
    ),
    "read-only": (rack(cluster__writable=False), ["pve1: /etc/pve is read-only"]),
    "one offline": (rack(cluster__nodes=OFFLINE), ["pve1: pve3 is offline"]),
    "a node of the cluster that the inventory does not know": (
        {"pve1": member(1, cluster__nodes=OFFLINE)},
        ["pve1: pve3 is offline"],
    ),
    "one missing": (rack(cluster__nodes=OFFLINE[:2]), ["pve1: pve3 is not in the cluster"]),
    "a link down": (
        rack(cluster__links=[{"number": 1, "address": "10.9.0.1", "peers": [{"nodeid": 2, "connected": False}]}]),
        ["pve1: corosync link 1 (10.9.0.1) to pve2 is disconnected"],
    ),
    "a service down": (
        rack(services={"pveproxy": "failed", "corosync": "active"}),
        ["pve1: service pveproxy is not running (failed)"],
    ),
    "a storage down, a disabled one does not count": (
        rack(
            storage=[
                {"storage": "nas", "type": "nfs", "enabled": True, "active": False, "error": "not online"},
                {"storage": "old", "type": "nfs", "enabled": False, "active": False, "error": None},
            ]
        ),
        ["pve1: storage nas is inactive: not online"],
    ),
    "a service that is switched off there": (
        rack(services={"pve-ha-lrm": "inactive", "pvescheduler": "inactive"}, disabled=["pve-ha-lrm", "pvescheduler"]),
        ["pve1: service pvescheduler is not running (inactive)"],
    ),
    "a service that reloads": (rack(services={"pve-firewall": "reloading"}), []),
    "no API": (
        rack(api__answers=False, api__error="refused"),
        ["pve1: the API does not answer on port 8006: refused"],
    ),
    "a call that fails": (
        rack(api__error="GET /nodes/pve1/sdn/zones: malformed JSON string (HTTP 500)"),
        ["pve1: API call failed: GET /nodes/pve1/sdn/zones: malformed JSON string (HTTP 500)"],
    ),
    "an expired certificate": (
        rack(api__certificates={"pve-root-ca.pem": 3000, "pve-ssl.pem": -3, "pveproxy-ssl.pem": 2}),
        ["pve1: certificate pve-ssl.pem has expired. Renew it (pvecm updatecerts --force)"],
    ),
    "SDN": (
        rack(
            sdn=[
                {"zone": "fine", "status": "available", "error": None},
                {"zone": "lab", "status": "error", "error": "vnet1: missing"},
                {
                    "zone": "new",
                    "status": "pending",
                    "error": "local sdn network configuration is too old, please reload",
                },
            ]
        ),
        [
            "pve1: SDN zone lab is in state error: vnet1: missing",
            "pve1: SDN zone new is in state pending: local sdn network configuration is too old, please reload",
        ],
    ),
    "replication": (
        rack(replication=[{"id": "110-0", "error": None}, {"id": "111-0", "error": "no route to host"}]),
        ["pve1: replication job 111-0 failed: no route to host"],
    ),
    "a full disk": (
        rack(
            filesystems=[
                {"path": "/", "size": 2**30, "free": 2**20, "free_inodes": 9, "read_only": False},
                {"path": "/boot", "size": 9, "free": 9, "free_inodes": 9, "read_only": True},
            ]
        ),
        ["pve1: file system / is full", "pve1: file system /boot is read-only"],
    ),
    "a disk that will fail": (
        rack(failing_disks=["/dev/disk/by-id/ata-A"]),
        ["pve1: SMART predicts the failure of /dev/disk/by-id/ata-A. Replace the disk"],
    ),
    "thin pools that are almost full": (
        rack(
            thin_pools=[
                {"pool": "pve/data", "data_percent": 89.9, "metadata_percent": 96.25},
                {"pool": "ssd/ssd", "data_percent": 90.0, "metadata_percent": 1.0},
            ]
        ),
        [
            "pve1: metadata of the LVM-thin pool pve/data is 96% full. Extend it (lvextend --poolmetadatasize +1G pve/data)",
            "pve1: data of the LVM-thin pool ssd/ssd is 90% full. Delete or move disks of guests, or extend it (lvextend)",
        ],
    ),
    "ZFS": (
        rack(
            zfs=[
                pool("fine"),
                pool(
                    "tank",
                    "DEGRADED",
                    [
                        ("ata-A", "UNAVAIL", 0, None),
                        ("ata-B", "FAULTED", 9, "too many errors"),
                        ("ata-C", "ONLINE", 3, None),
                    ],
                    errors="2 data errors, use '-v' for a list",
                ),
                pool("lost", "SUSPENDED"),
                pool("repaired", "DEGRADED", scan="resilver in progress since Wed Dec 23 12:00:00 2026"),
            ]
        ),
        [
            "pve1: ZFS pool tank: ata-A is UNAVAIL. To replace it, put the new disk in its place in pve_storage_local",
            "pve1: ZFS pool tank: ata-B is FAULTED (too many errors). To replace it, put the new disk in its place in"
            " pve_storage_local",
            "pve1: ZFS pool tank: ata-C had 3 errors. Check its cable and SMART data, then run 'zpool clear tank'",
            "pve1: ZFS pool tank: 2 data errors. Restore the files that 'zpool status -v tank' lists, then scrub the pool",
            "pve1: ZFS pool lost: state SUSPENDED. Check 'zpool status lost'",
        ],
    ),
    "a node that the QDevice does not know": (
        rack(cluster__qdevice={"state": "NR", "votes": 3}, cluster__votes={"expected": 7, "total": 7}),
        [
            "pve1: not registered with the QDevice, which has 3 of 7 votes. Start corosync-qdevice on this node, or remove the"
            " QDevice and set it up again (pvecm qdevice)"
        ],
    ),
    "a QDevice that votes": (rack(cluster__qdevice={"state": "A,V,NMW", "votes": 1}), []),
    "a QDevice that does not vote": (
        rack(cluster__qdevice={"state": "A,NV,NMW", "votes": 1}),
        ["pve1: the QDevice does not vote. Check its QNetd host (corosync-qdevice-tool -s)"],
    ),
    "silent": ({"pve1": None}, ["pve1: unreachable over SSH"]),
    "bare": ({"pve1": BARE}, ["pve1: Proxmox VE is not installed"]),
    "outside": ({"pve1": installed(1)}, ["pve1: not in the cluster 'prod'"]),
    "mixed releases": (
        rack(proxmox__release="8.4"),
        ["the nodes have different major releases of Proxmox VE: pve1 8.4, pve2 9.2, pve3 9.2"],
    ),
    "every finding, not just the first": (
        {"pve1": None, "pve2": BARE, "pve3": member(3, api__answers=False)},
        [
            "pve1: unreachable over SSH",
            "pve2: Proxmox VE is not installed",
            "pve3: the API does not answer on port 8006",
        ],
    ),
}


@pytest.mark.parametrize("nodes, findings", CASES.values(), ids=CASES.keys())
def test_findings(nodes, findings):
    assert failures(nodes, "prod") == findings


GUESTS = [{"sid": f"vm:{110 + n}", "node": "pve1", "state": state} for n, state in enumerate(["started", "error"])]


def test_ha_is_asked_of_the_first_node_that_answers():
    nodes = {"pve1": member(1, ha=[], api__answers=False), "pve2": member(2, ha=GUESTS), "pve3": member(3)}
    assert failures(nodes, "prod", ["vm:110", "vm:112"]) == [
        "pve1: the API does not answer on port 8006",
        "pve2: vm:112 is not an HA resource",
        "pve2: HA resource vm:111 on pve1 is in state error",
    ]


def test_disarmed_ha_fails():
    [problem] = failures(rack(ha_disarmed=True), "prod")
    assert problem.startswith("pve1: HA is disarmed")


def lrm(node, state):
    return {"role": "lrm", "node": node, "state": state}


DEAD = "old timestamp - dead?"
FROZEN = [{"sid": "vm:113", "node": "pve2", "state": "freeze"}]
QUEUED = [{"sid": "vm:113", "node": "pve2", "state": "queued"}]
MASTER = {"role": "master", "node": "pve3", "state": DEAD}
HA_CASES = {
    "a dead LRM, a frozen guest": (
        rack(ha=FROZEN, ha_managers=[lrm("pve1", "active"), lrm("pve2", DEAD)]),
        [
            "pve1: HA resource vm:113 on pve2 is in state freeze",
            "pve2: pve-ha-lrm is in state 'old timestamp - dead?'. Check journalctl -u pve-ha-lrm",
        ],
    ),
    "idle, in maintenance, removed": (
        rack(ha_managers=[lrm("pve1", "idle"), lrm("pve2", "maintenance mode"), lrm("gone", DEAD)]),
        [],
    ),
    "an LRM that was disabled because there is no HA": (
        rack(disabled=["pve-ha-lrm", "pve-ha-crm"], ha_managers=[lrm("pve1", DEAD)]),
        [],
    ),
    "a node that is off has no LRM": (
        rack(cluster__nodes=OFFLINE, ha_managers=[lrm("pve3", DEAD)]),
        ["pve1: pve3 is offline"],
    ),
    "a dead master": (
        rack(ha=GUESTS[:1], ha_managers=[MASTER]),
        ["pve3: pve-ha-crm is in state 'old timestamp - dead?'. Check journalctl -u pve-ha-crm"],
    ),
    "no master yet for the first guest": (rack(ha=QUEUED, ha_managers=[MASTER]), []),
}


@pytest.mark.parametrize("nodes, findings", HA_CASES.values(), ids=HA_CASES.keys())
def test_ha_managers(nodes, findings):
    assert failures(nodes, "prod") == findings


def test_ha_without_any_answer():
    assert failures({"pve1": None}, "prod", ["vm:110"]) == ["pve1: unreachable over SSH"]


def test_why_a_node_could_not_be_read():
    results = {
        "pve1": {"failed": True, "msg": "/etc/pve/.members: no answer within 10 s"},
        "pve2": {"unreachable": True, "failed": True, "msg": "No route to host"},
        "pve3": {"failed": True, "msg": "Task failed: Timed out after 180 second(s).", "timedout": {"period": 180}},
    }
    assert failures(dict.fromkeys(results), "prod", results=results) == [
        "pve1: /etc/pve/.members: no answer within 10 s",
        "pve2: unreachable over SSH",
        "pve3: no answer within 180 s. The SSH login or a file system hangs. If it is /etc/pve, restart pve-cluster",
    ]


def test_a_node_without_a_cluster():
    assert failures({"pve1": installed(1)}, "") == []


def test_summary():
    nodes = rack(ha=GUESTS[:1], api__certificates={"pve-ssl.pem": 14, "pveproxy-ssl.pem": 13})
    nodes["pve2"]["memory"] = {"total": 65536, "promised": 2560}
    assert summary_lines(nodes, {}) == [
        "Cluster  prod: quorate, 3 of 3 votes",
        "Node     pve1: Proxmox VE 9.2.11, https://10.99.0.11:8006",
        "Node     pve2: Proxmox VE 9.2.11, https://10.99.0.12:8006",
        "Node     pve3: Proxmox VE 9.2.11, https://10.99.0.13:8006",
        "Memory   pve2: 2.5 of 64 GiB allocated to guests",
        "Link     0 of pve1: 10.98.0.11, 2 of 2 peers",
        "Link     0 of pve2: 10.98.0.12, 2 of 2 peers",
        "Link     0 of pve3: 10.98.0.13, 2 of 2 peers",
        "Storage  local (dir): active",
        "Expires  pveproxy-ssl.pem of pve1: in 13 days",
        "HA       vm:110 on pve1: started",
        "Log in   as root@pam, with the root password of the node",
    ]


def test_summary_of_a_bare_rack():
    assert summary_lines({"pve1": node(), "pve2": None}, {}) == ["No Proxmox VE node yet."]
