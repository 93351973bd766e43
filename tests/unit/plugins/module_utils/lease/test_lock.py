# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lease in the record, on a directory in place of pmxcfs."""

import functools
import multiprocessing
import os
import subprocess
import time
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.action import node_module
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import lock
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import VARIABLE, Run
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import PATH, Disruption, Holder, Record
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common import runs

FORK = multiprocessing.get_context("fork")


@pytest.fixture
def record(tmp_path):
    for name in ("priv", "local"):
        (tmp_path / "etc/pve" / name).mkdir(parents=True)
    return Record(Machine(tmp_path))


@pytest.fixture
def clock(record, monkeypatch):
    """The run "first" took the cluster at 0 s. Waiting moves the time."""

    class Clock:
        now, tick = 0, staticmethod(lambda: None)

        def time(self):
            return self.now

        def sleep(self, seconds):
            self.now += seconds
            self.tick()

    found = Clock()
    monkeypatch.setattr(lock, "time", found)
    monkeypatch.setattr(lock, "Deadline", functools.partial(Deadline, clock=found.time, sleep=found.sleep))
    with record.edit() as state:
        state.holder = Holder("first", "ops@desk", "upgrade", 0, 0, "desk", "7-1", ["upgrade"])
    return found


def take(record, monkeypatch, run, **options):
    monkeypatch.setenv(VARIABLE, run.encode())
    with lock.held(record.machine, "test", **options):
        return record.read().holder.id


def test_refusal_names_holder_time_and_reason(record, clock, monkeypatch):
    with pytest.raises(lock.Held, match=r"held by ops@desk since 1970-01-01 00:00:00 UTC \(upgrade\)"):
        take(record, monkeypatch, Run("second", "ops@desk", "desk"))
    assert clock.now == 0


def test_other_controller_is_refused_at_the_first_sign_of_life(record, clock, monkeypatch):
    def renew():
        with record.edit() as state:
            state.holder.renewed = clock.now // 5 * 5

    clock.tick = renew
    with pytest.raises(lock.Held):
        take(record, monkeypatch, Run("second", "awx"))
    assert clock.now == 5


@pytest.mark.parametrize(("steps", "seconds"), [({}, 181), ({"pve1": Disruption("reboot", "first", 900)}, 901)])
def test_silent_run_is_taken_over_and_then_refused(record, clock, monkeypatch, steps, seconds):
    with record.edit() as state:
        state.steps = steps
    monkeypatch.setenv(VARIABLE, Run("second", "awx").encode())
    with lock.held(record.machine, "test"), monkeypatch.context() as first:
        assert clock.now == seconds
        first.setenv(VARIABLE, Run("first", "ops@desk").encode())
        with pytest.raises(lock.Held, match="awx"):
            lock.require(record.read())
    assert record.read().steps == steps


@pytest.mark.parametrize(("workers", "seconds"), [({}, 0), ({"elsewhere 1 a": 0}, 45)])
def test_dead_run_is_taken_over_after_its_last_module(record, clock, monkeypatch, workers, seconds):
    with record.edit() as state:
        state.holder.workers = workers
    assert take(record, monkeypatch, Run("second", "ops@desk", "desk", ended="first")) == "second"
    assert clock.now == seconds
    assert list(record.machine.path("/etc/pve/priv").rglob("*")) == [record.machine.path("/etc/pve/priv/lock")]


@pytest.mark.parametrize(("alone", "seconds"), [(False, 0), (True, 45)])
def test_modules_of_one_run_share_the_lease(record, clock, monkeypatch, alone, seconds):
    with record.edit() as state:
        state.holder.workers = {"elsewhere 1 a": 0}
    take(record, monkeypatch, Run("first", "ops@desk", "desk"), alone=alone)
    assert (clock.now, record.read().holder.holds) == (seconds, ["upgrade"])


def test_work_waits_for_the_reboot_of_a_dead_run(record, clock, monkeypatch):
    with record.edit() as state:
        state.steps["pve2"] = Disruption("reboot", "first", 100)
    take(record, monkeypatch, Run("second", "ops@desk", "desk", ended="first"))
    assert clock.now == 100


def test_lease_counts_without_quorum(record, clock, monkeypatch):
    record.machine.path("/etc/pve/local").chmod(0o555)
    with pytest.raises(lock.Held):
        take(record, monkeypatch, Run("second", "ops@desk", "desk"))


def test_working_module_renews_the_lease(record, monkeypatch):
    monkeypatch.setattr(lock, "BEAT", 0.01)
    with lock.held(record.machine, "test"):
        begun = time.time()
        assert Deadline(10).until("a renewal", lambda: (record.read().holder.renewed > begun, True), interval=0.01)


def test_one_of_many_simultaneous_runs_wins(record):
    barrier = FORK.Barrier(6, timeout=60)

    def compete(number):
        os.environ[VARIABLE] = Run(str(number), "ops", "desk").encode()
        barrier.wait()
        try:
            with lock.held(Machine(record.machine.root), "test"):
                barrier.wait()
        except lock.Held:
            barrier.wait()
            os._exit(7)

    processes = [FORK.Process(target=compete, args=(number,)) for number in range(6)]
    for process in processes:
        process.start()
    for process in processes:
        process.join()
    assert sorted(process.exitcode for process in processes) == [0, 7, 7, 7, 7, 7]


@pytest.mark.parametrize(
    ("text", "error"), [("{", "is damaged"), ("[]", "is damaged"), ('{"format": 2}', "newer release")]
)
def test_unreadable_record_is_kept(record, text, error):
    record.machine.path(PATH).write_text(text)
    with pytest.raises(ProxmoxError, match=error), record.edit():
        pass
    assert record.machine.read(PATH) == text


def test_controller_knows_whether_its_runs_are_alive():
    run = runs.this_run({})
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as other:
        holder = {"controller": run.controller, "process": runs._process(other.pid)}
        assert not runs.has_ended(holder, run)
        assert runs.has_ended({**holder, "process": f"{other.pid}-1"}, run)
    assert runs.has_ended(holder, run)
    assert not runs.has_ended({**holder, "controller": "another"}, run)


@pytest.mark.parametrize(
    ("holders", "attempts"),
    [
        (["alive"], [""]),
        (["dead", "dead"], ["", "dead"]),
        # The module of a run that was killed while it waited gets the lock first
        (["dead", "dead too", None], ["", "dead", "dead too"]),
        (["dead", "alive"], ["", "dead"]),
    ],
)
def test_lock_is_only_taken_from_a_run_that_has_ended(monkeypatch, holders, attempts):
    run, sent = runs.this_run({}), []

    def answer(action, **_options):
        monkeypatch.setenv(VARIABLE, action._task.environment[-1][VARIABLE])
        name = holders[len(sent)]
        sent.append(Run.current().ended)
        holder = {"id": name, "controller": run.controller, "process": run.process + "0" * (name != "alive")}
        return {"failed": True, "holder": holder} if name else {}

    monkeypatch.setattr(runs.ActionBase, "_execute_module", answer)
    action = node_module.ActionModule.__new__(node_module.ActionModule)
    action._task = SimpleNamespace(action="baremetal.proxmox.cluster_gate", environment=[])
    result = runs.PartOfRun._execute_module(action, task_vars={})
    assert (sent, result) == (attempts, {"failed": True} if holders[-1] else {})


def test_changes_before_a_second_attempt_are_reported(monkeypatch):
    run = runs.this_run({})
    holder = {"id": "dead", "controller": run.controller, "process": f"{run.process}0"}
    answers = [
        {"failed": True, "holder": holder, "changed": True, "done": ["create container 106"]},
        {"failed": True, "msg": "Not rebuilt. Nothing was changed."},
    ]
    monkeypatch.setattr(runs.ActionBase, "_execute_module", lambda *_arguments, **_options: answers.pop(0))
    action = node_module.ActionModule.__new__(node_module.ActionModule)
    action._task = SimpleNamespace(action="baremetal.proxmox.resources", environment=[])
    result = runs.PartOfRun._execute_module(action, task_vars={})
    assert result == {"failed": True, "changed": True, "done": ["create container 106"], "msg": "Not rebuilt."}


def test_owner_stays_text(monkeypatch):
    run = runs.this_run({"awx_job_id": 7, "awx_user_name": "{{ x }}'$(y)"})
    assert not set(run.encode()) & set("{}'$ ")
    monkeypatch.setenv(VARIABLE, run.encode())
    assert Run.current().owner == "{{ x }}'$(y) (AWX job 7)"
