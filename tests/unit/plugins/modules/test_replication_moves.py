# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replication jobs after their guest has moved. VM 110 starts on pve1."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import ReplicationJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import records
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import fixture_api  # noqa: F401
from pvestandin import migration

JOBS = [{"id": "110-0", "type": "local", "target": "pve2"}, {"id": "110-1", "type": "local", "target": "pve3"}]


def migrate(api, old, new):
    migration.migrate("qemu", old, "110", new, False, True, None)


def fail_over(api, old, new):
    path = api.pve / f"nodes/{old}/qemu-server/110.conf"
    api.write(f"nodes/{new}/qemu-server/110.conf", path.read_text())
    path.unlink()


def directions(api):
    return [(row["source"], row["target"]) for row in api.call("GET", "/cluster/replication")]


@pytest.mark.parametrize("move", [migrate, fail_over])
@pytest.mark.parametrize("state", ["merged", "overridden"])
def test_moves_among_the_replicas_are_no_drift(api, move, state):
    api.write(".members", api.read(".members").replace('"online": 0', '"online": 1'))
    api.module(ReplicationJob, config=JOBS)
    for old, new in itertools.pairwise(["pve1", "pve2", "pve3", "pve1"]):
        move(api, old, new)
        result = api.module(ReplicationJob, config=JOBS, state=state)
        assert (result["failed"], result["changed"], result["warnings"], api.writes) == (False, False, [], [])
    assert directions(api) == [("pve1", "pve3"), ("pve1", "pve2")]


def test_a_turned_job_takes_a_new_schedule(api):
    api.module(ReplicationJob, config=JOBS)
    migrate(api, "pve1", "pve2")
    api.module(ReplicationJob, config=[{**JOBS[0], "schedule": "*/5"}])
    assert api.writes == [("PUT", "/cluster/replication/110-0", {"schedule": "*/5"})]


def test_a_target_that_lost_its_replica_is_a_warning(api, monkeypatch):
    monkeypatch.setattr(records, "Machine", lambda: Machine(api.root))
    api.module(ReplicationJob, config=JOBS[:1])
    migrate(api, "pve1", "pve2")
    migrate(api, "pve2", "pve3")
    result = api.module(ReplicationJob, config=JOBS[:1])
    assert (result["failed"], api.writes) == (False, [])
    assert "pve2 has no replica of guest 110: the job leads to pve1" in result["warnings"][0]


def test_a_mistyped_target_is_refused(api):
    api.module(ReplicationJob, config=JOBS)
    assert "no node `pve22`" in api.module(ReplicationJob, config=[{"id": "110-0", "target": "pve22"}])["msg"]


def test_gathering_right_after_a_failover_has_the_new_direction(api):
    api.module(ReplicationJob, config=JOBS)
    fail_over(api, "pve1", "pve2")
    assert [job["target"] for job in api.module(ReplicationJob, state="gathered")["gathered"]] == ["pve1", "pve3"]
