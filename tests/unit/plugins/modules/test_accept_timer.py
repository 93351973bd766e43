# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The timer that arms HA after a killed run, on the cluster of test_cluster_gate.py."""

import os
import subprocess
import sys
import time
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import rearm
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.modules import accept_cleanup, accept_timer
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import locking
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import identity, lock, shutdown_record
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import Disruption, Record, State
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output

from .test_cluster_gate import ARM, DISARM, _machine, cluster, fixture_api  # noqa: F401


@pytest.fixture(name="site")
def fixture_site(cluster, monkeypatch):  # noqa: F811
    cluster.commands = []

    def run(command, **given):
        if command.words[0] != "systemctl":
            return cluster.command(command, **given)
        cluster.commands.append(" ".join(command.argv(given)[1:]))
        return Output([], 0, "")

    monkeypatch.setattr(cluster.machine.cli, "run", run)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(rearm, "Deadline", lambda _seconds: lock.Deadline(5, sleep=lambda _seconds: None))
    for module in (accept_timer, accept_cleanup):
        monkeypatch.setattr(module, "Machine", lambda: cluster.machine)
    return cluster


def start(site, **arguments):
    return site.api.run(lambda _connect: accept_timer.AcceptTimer().run(), **arguments)["changed"]


def clean(site):
    return site.api.run(lambda _connect: accept_cleanup.AcceptCleanup().run())["changed"]


def kill(site, silence=lock.LEASE + 1):
    site.passes("locked")
    start(site)
    site.passes("entered", step="network", timeout=1800)
    with site.record.edit() as state:
        state.holder.renewed -= silence
    site.patch.delenv(identity.VARIABLE)


def fire(site):
    site.api.writes.clear()
    return rearm.attempt(site.machine, lambda: Api(Client(site.api))), site.api.writes


def test_timer_is_enabled_once_and_removed_by_the_cleanup(site):
    assert start(site, check=True) and not site.machine.lstat(rearm.HOME)
    assert [start(site), start(site)] == [True, False]
    assert site.commands == ["daemon-reload", f"enable --now {rearm.UNIT}.timer"]
    # with nothing but the standard library
    program = [sys.executable, "-E", "-S", "-c", "from collection.accept.rearm import main"]
    subprocess.run(program, cwd=site.machine.path(rearm.HOME), check=True)
    assert clean(site)
    assert site.commands[-2:] == [f"disable --now {rearm.UNIT}.timer", "daemon-reload"]
    assert not any(map(site.machine.lstat, (rearm.HOME, rearm.TIMER, rearm.SERVICE)))


def test_ha_is_armed_after_a_kill(site):
    kill(site)
    assert not clean(site)
    assert fire(site) == (True, [ARM])
    assert site.record.read() == State()
    assert fire(site) == (True, [])


def test_stopped_services_are_started_before_9_2(site):
    site.old.add("pve2")
    kill(site)
    assert len(site.stopped) == 6
    assert fire(site)[0] and not site.stopped


def test_timer_waits_for_a_live_run(site):
    kill(site, silence=60)
    assert fire(site) == (False, [])


def test_timer_waits_for_the_step_of_another_run(site):
    kill(site)
    with site.record.edit() as state:
        state.steps["pve2"] = Disruption("network", "second", time.time() + 60)
    assert fire(site) == (False, [])


def test_timer_gives_way_to_a_run_that_wakes_up_meanwhile(site, monkeypatch):
    def renew(*_arguments):
        with site.record.edit() as state:
            state.holder.renewed = time.time()

    kill(site)
    steps = site.record.read().steps
    monkeypatch.setattr(rearm.Arming, "await_stranded", renew)
    assert fire(site) == (False, [])
    assert steps and site.record.read().steps == steps


def test_timer_waits_for_quorum(site, monkeypatch):
    kill(site)
    with monkeypatch.context() as patch:
        patch.setattr(Record, "writable", False)
        assert fire(site) == (False, [])
    assert fire(site) == (True, [ARM])


@pytest.mark.slow
def test_timer_waits_for_an_offline_node_with_ha_guests(site):
    site.api.write("nodes/pve3/qemu-server/333.conf", "name: db\n")
    site.api.write("ha/resources.cfg", "vm: 333\n")
    kill(site)
    site.members(2, 3)
    with pytest.raises(ProxmoxError, match="offline nodes: pve3"):
        fire(site)
    assert site.api.writes == []
    site.api.send(*ARM, 5)
    assert fire(site)[0] and site.record.read().ha is None


def test_the_gate_does_not_arm_ha_over_such_a_node_either(site):
    site.api.write("nodes/pve3/qemu-server/333.conf", "name: db\n")
    site.api.write("ha/resources.cfg", "vm: 333\n")
    site.passes("locked")
    site.passes("entered", step="network")
    site.passes("left")
    site.members(2, 3)
    assert "offline nodes: pve3" in site.gate("unlocked", patience=0)["msg"]
    assert site.record.read().ha is not None


def test_an_offline_node_without_ha_guests_is_no_obstacle(site):
    kill(site)
    site.members(2, 3)
    assert fire(site) == (True, [ARM])


def test_ha_that_the_administrator_has_disarmed_stays_so(site):
    site.api.send(*DISARM, 5)
    kill(site)
    assert fire(site) == (True, [])


def test_ha_stays_disarmed_after_a_shutdown(site):
    kill(site)
    site.machine.path(shutdown_record.PATH).write_text("{}")
    assert fire(site) == (True, [])


def test_each_operation_that_asks_for_its_run_is_told():
    """Otherwise, every call is a run of its own."""
    sources = {path.stem: path.read_text() for path in Path(accept_timer.__file__).parents[2].glob("*/modules/*.py")}
    asking = [name for name, text in sources.items() if "Run.current()" in text]
    assert "accept_timer" in asking
    assert [name for name in asking if name not in locking.NAMES] == []
