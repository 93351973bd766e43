# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs that write resources take turns."""

import threading
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import lock, turn, turn_record
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import Run
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.record import Holder
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.turn import Busy, Overtaken, Request, Turn
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common.turns import writes_resources

CHANGED = {"changed": True}


class Cluster:
    def __init__(self, root):
        for name in ("priv/lock", "local"):
            (root / "etc/pve" / name).mkdir(parents=True)
        self.machine, self.warnings = Machine(root), []
        self.file = self.machine.path(turn_record.PATH)

    def turn(self, name, announce=True, **request):
        return Turn(self.machine, Run(name, f"{name}@desk"), Request(announce=announce, **request))

    def work(self, name, make=lambda: CHANGED, **request):
        return self.turn(name, **request).work(make, self.warnings.append)


@pytest.fixture
def cluster(tmp_path):
    return Cluster(tmp_path)


def test_second_run_names_the_first(cluster):
    with pytest.raises(Busy, match="Waiting for the run that one@desk started at"):
        cluster.work("one", lambda: cluster.work("two"))
    assert cluster.work("two") == CHANGED


def test_modules_of_one_run_work_side_by_side(cluster):
    def both():
        cluster.work("one")
        with pytest.raises(Busy):
            cluster.turn("two").wait()
        return CHANGED

    assert cluster.work("one", both) == CHANGED


def test_runs_never_overlap(cluster, monkeypatch):
    monkeypatch.setattr(turn, "PAUSE", 0)
    holders, start = [], threading.Barrier(4)

    def run(name):
        def make():
            holders.append({name} | {turn_record.read(cluster.machine).holder.id for _read in range(200)})
            return CHANGED

        start.wait()
        cluster.work(name, make, announce=False)

    threads = [threading.Thread(target=run, args=(name,)) for name in "abcd"]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert sorted(map(sorted, holders)) == [["a"], ["b"], ["c"], ["d"]]


def test_run_keeps_its_turn_between_modules_only_against_a_run_under_way(cluster, monkeypatch):
    cluster.work("one")
    with pytest.raises(Busy):
        cluster.work("two", age=5)
    assert (cluster.work("later"), cluster.warnings) == (CHANGED, [])
    monkeypatch.setattr(turn, "PAUSE", 0)
    cluster.work("two", age=5)
    assert "later@desk has changed the cluster during this run" in cluster.warnings[0]


def test_approval_holds_until_another_run_changes_something(cluster):
    cluster.work("earlier")
    mark = cluster.turn("one").wait()
    cluster.work("one", compared=mark)
    cluster.work("idle", dict)
    cluster.work("one", compared=mark)
    cluster.work("two")
    with pytest.raises(Overtaken, match="two@desk has changed"):
        cluster.work("one", pytest.fail, compared=mark)
    cluster.work("one", compared=cluster.turn("one").wait())
    with pytest.raises(Overtaken):
        cluster.work("one", pytest.fail, compared=mark)


@pytest.mark.parametrize("changed", [False, True])
def test_failure_frees_the_turn(cluster, changed):
    def fail():
        raise ProxmoxError("refused", changed=changed)

    with pytest.raises(ProxmoxError, match="refused"):
        cluster.work("one", fail)
    assert bool(cluster.turn("two").wait()) == cluster.file.exists() == changed


def test_killed_run_counts_as_a_change(cluster):
    then = time.time() - lock.SILENCE
    with turn_record.edit(cluster.machine) as turns:
        turns.holder = Holder("killed", "killed@desk", "resources", then, then, workers={"other 1 a": then})
    with pytest.raises(Overtaken, match="killed@desk"):
        cluster.work("two", compared="")
    assert cluster.work("two", compared=cluster.turn("two").wait()) == CHANGED


def test_upgrade_keeps_nobody_from_writing(cluster):
    with lock.leased(cluster.machine, "upgrade"):
        assert cluster.work("one") == CHANGED


@pytest.mark.parametrize("text", ["", "{", "[]", '{"holder": {"id": 1}, "last": null, "earlier": ""}'])
def test_damaged_record_stops_nothing(cluster, text):
    cluster.file.write_text(text)
    assert cluster.work("one") == CHANGED
    assert turn_record.read(cluster.machine).last.id == "one"


def test_record_that_cannot_be_written_is_a_warning(cluster):
    cluster.file.mkdir()
    assert cluster.work("one") == CHANGED
    assert "cannot be written" in cluster.warnings[0]


@pytest.mark.parametrize("compared", [None, "", "a-1.5 b-2"])
def test_request_reaches_the_module(monkeypatch, compared):
    request = Request(3.5, True, compared)
    monkeypatch.setenv(turn.VARIABLE, request.encode())
    assert Request.current() == request


def test_reading_takes_no_turn():
    assert writes_resources("user", {})
    assert writes_resources("resources", {"config": {"vm": {"state": "gathered"}, "user": {}}})
    assert not writes_resources("resources", {"config": {"vm": {"state": "gathered"}}})
    assert not writes_resources("user", {"api_host": "pve1"})
    assert not writes_resources("node_info", {})
