# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the gate refuses because of Ceph, running tasks, or something that happens while it waits."""

import errno
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import ceph_record
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import Holder, State
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_cluster_gate as gate

cluster, fixture_api, _machine = gate.cluster, gate.fixture_api, gate._machine
WARNING = {"checks": {"OSD_DOWN": {"severity": "HEALTH_WARN", "summary": {"message": "1 osds down"}}}}


def ceph(**changed):
    """A healthy Ceph with a monitor on each node."""
    monitors = [{"name": node} for node in gate.NODES]
    answers = {
        "osd tree": {"nodes": []},
        "osd metadata": [],
        "osd dump": {"osds": []},
        "mon dump": {"mons": monitors},
        "mon ok-to-stop ids=pve1": None,
        "quorum_status": {"quorum_names": list(gate.NODES), "monmap": {"mons": monitors}},
        "status": {"pgmap": {"num_pgs": 8, "pgs_by_state": [{"state_name": "active+clean", "count": 8}]}},
        "health detail=detail": {"checks": {}},
    }
    return FakeCeph(answers | changed)


def refusal(cluster, step="reboot"):
    result = cluster.gate("entered", step=step, patience=0)
    assert result.get("failed"), result
    assert (cluster.api.writes, cluster.record.read().steps) == ([], {})
    return result["msg"]


def on_asking_for_tasks(cluster, answer):
    send = cluster.api.send
    cluster.patch.setattr(
        cluster.api,
        "send",
        lambda method, path, *rest: answer() or [] if path == "/nodes/pve1/tasks" else send(method, path, *rest),
    )


@pytest.mark.parametrize("step", ["reboot", "network", "restart"])
def test_step_needs_a_healthy_ceph(cluster, step):
    cluster.ceph = ceph(**{"health detail=detail": WARNING})
    assert "OSD_DOWN: 1 osds down" in refusal(cluster, step)
    assert cluster.record.read() == State()
    cluster.passes("entered", step=step, accept=["OSD_DOWN"])


def test_step_stays_open_until_ceph_is_healthy(cluster):
    cluster.passes("entered", step="reboot")
    cluster.ceph = ceph(**{"health detail=detail": WARNING})
    assert "OSD_DOWN" in cluster.gate("left", patience=0)["msg"]
    assert list(cluster.record.read().steps) == ["pve1"]


def test_reboot_of_a_monitor_that_ceph_needs(cluster):
    cluster.ceph = ceph(**{"mon ok-to-stop ids=pve1": CephError("mon ok-to-stop", errno.EBUSY, "not enough monitors")})
    assert "Ceph to spare the monitor pve1" in refusal(cluster)


def test_reboot_during_an_upgrade_of_ceph(cluster):
    ceph_record.Record("squid", noout=True).save(cluster.machine)
    assert "the upgrade of Ceph to squid is unfinished" in refusal(cluster)


def test_reboot_during_a_backup(cluster):
    on_asking_for_tasks(cluster, lambda: [{"type": "vzdump", "id": "110"}])
    assert "vzdump 110" in refusal(cluster)


def test_node_fails_while_the_gate_waits(cluster):
    on_asking_for_tasks(cluster, lambda: cluster.members(2, 3))
    assert "the cluster has 1 votes, and needs 2" in refusal(cluster)


def test_lock_is_lost_while_the_gate_waits(cluster):
    def take_over():
        with cluster.record.edit() as state:
            state.holder = Holder("second", "alice", "upgrade", time.time(), time.time())

    on_asking_for_tasks(cluster, take_over)
    assert "held by alice" in refusal(cluster)


@pytest.mark.parametrize("state", ["disabled", "masked"])
def test_reboot_without_networking_at_boot(cluster, state):
    cluster.machine.cli.networking = state
    for options in ({}, {"force": True}, {"check": True}):
        assert "would boot without a network" in cluster.gate("entered", step="reboot", **options)["msg"]
    assert (cluster.api.writes, cluster.record.read().steps) == ([], {})
    cluster.passes("entered", step="restart")
