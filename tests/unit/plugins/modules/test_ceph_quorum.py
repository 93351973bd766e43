# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Dead monitors leave the map of a survivor: the exact calls, the refusals, and a kill at each call."""

import json
import re
import shutil
import socket

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph import quorum
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_quorum import CephQuorum
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import Killed
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.world import Cli, World
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

UNIT = "ceph-mon@pve1"
MONMAP = "ceph-mon --setuser ceph --setgroup ceph -i pve1"
DEAD = ["pve2", "pve3"]


def address(name):
    return f"192.0.2.{name[-1]}"


class Monitors(Cli):
    """The store of pve1 is a file with the names in its map. C(others) run, and have the same map."""

    def __init__(self, world):
        super().__init__(world)
        self.store = world.root / "var/lib/ceph/mon/ceph-pve1/store.db/CURRENT"
        self.others, self.living, self.kill_at = set(), set(), None

    @property
    def names(self):
        return self.store.read_text().split()

    def run(self, command, *, timeout=60, **given):
        argv = command.argv(given)
        if argv[:2] == ["systemctl", "show"]:
            return super().run(command, **given)
        if argv[-2:] == ["osd", "metadata"]:
            return Output(argv, 0, json.dumps([{"id": one, "hostname": f"pve{one}"} for one in (1, 2, 3)]))
        if argv[:2] == ["ceph", "--admin-daemon"]:
            return Output(argv, 0, self._status(argv))
        if argv[:2] == ["monmaptool", "--print"]:
            names = enumerate(self._file(argv[2]).read_text().split())
            lines = [f"{rank}: [v2:{address(one)}:3300/0,v1:{address(one)}:6789/0] mon.{one}\n" for rank, one in names]
            return Output(argv, 0, "epoch 3\n" + "".join(lines))
        self._change(argv)
        line = " ".join(argv).replace(str(self.world.root), "")
        self.done.append(re.sub(r"\d{8}T\d{6}", "TIME", re.sub(r"\S*/tmp\w{8}\b", "SCRATCH", line)))
        if len(self.done) == self.kill_at:
            raise Killed
        return Output(argv, 0, "")

    def _file(self, path):
        return self.world.root / path

    def _change(self, argv):
        if argv[0] in ("ceph-mon", "cp"):
            assert self.world.units[UNIT] != "active", "the store is open"
        if argv[0] == "systemctl":
            self.world.systemctl(argv[1], UNIT)
        elif argv[0] == "cp":
            shutil.copytree(*argv[-2:])
        elif argv[0] == "monmaptool":
            self._file(argv[1]).write_text(self._file(argv[1]).read_text().replace(argv[3], ""))
        elif "--extract-monmap" in argv:
            shutil.copy(self.store, argv[-1])
        elif "--inject-monmap" in argv:
            shutil.copy(argv[-1], self.store)

    def _status(self, argv):
        assert argv == ["ceph", "--admin-daemon", "/run/ceph/ceph-mon.pve1.asok", "mon_status"]
        if self.world.units[UNIT] != "active":
            raise CliError(argv, 22, "")
        has_quorum = len({"pve1", *self.others} & set(self.names)) * 2 > len(self.names)
        mons = [{"name": one, "public_addrs": {"addrvec": [{"addr": f"{address(one)}:3300"}]}} for one in self.names]
        return json.dumps({"state": "leader" if has_quorum else "probing", "monmap": {"mons": mons}})


@pytest.fixture
def world(tmp_path, monkeypatch):
    found = World(tmp_path, monkeypatch).install()
    found.daemon("mon")
    found.cli = found.machine.cli = Monitors(found)
    found.cli.store.write_text("pve1 pve2 pve3")
    return found


def run(world, without=DEAD, check=False):
    def deadline(seconds):
        return Deadline(seconds, clock=lambda: world.now, sleep=world.sleep)

    operation = CephQuorum(world.machine, world.cli.living.__contains__, deadline)
    arguments = {"without": without, "_ansible_check_mode": check}
    return run_module(world.monkeypatch, lambda _connect: operation.run(), arguments)


def copies(world):
    return [one.read_text() for one in world.root.glob("var/lib/ceph/set-aside/*/store.db/CURRENT")]


def test_dead_monitors_are_removed_once(world):
    predicted = run(world, check=True)
    assert (predicted["changed"], world.cli.done) == (True, [])
    result = run(world)
    assert world.cli.done == [
        f"systemctl stop {UNIT}.service",
        "cp --archive --no-target-directory /var/lib/ceph/mon/ceph-pve1 /var/lib/ceph/set-aside/mon-pve1-copy-TIME.partial",
        "chown -R ceph:ceph SCRATCH",
        f"{MONMAP} --extract-monmap SCRATCH/monmap",
        "monmaptool SCRATCH/monmap --rm pve2",
        "monmaptool SCRATCH/monmap --rm pve3",
        f"{MONMAP} --inject-monmap SCRATCH/monmap",
        f"systemctl reset-failed {UNIT}.service",
        f"systemctl start {UNIT}.service",
        "ceph --connect-timeout 60 --format json osd down 2 3",
    ]
    assert result["diff"] == predicted["diff"] == {"before": {"pve1": ["pve1", *DEAD]}, "after": {"pve1": ["pve1"]}}
    assert (result["removed"], copies(world)) == (DEAD, ["pve1 pve2 pve3"])
    assert (run(world)["changed"], len(world.cli.done)) == (False, 10)


@pytest.mark.parametrize("call", range(1, 11))
def test_killed_run_is_completed(world, call):
    world.cli.kill_at = call
    with pytest.raises(Killed):
        run(world)
    assert not run(world)["failed"]
    assert (world.cli.names, world.units[UNIT], copies(world)) == (["pve1"], "active", ["pve1 pve2 pve3"])
    assert not run(world)["changed"]


def test_stopped_survivor_is_repaired_too(world):
    world.units[UNIT] = "failed"
    assert run(world)["removed"] == DEAD
    assert (world.cli.names, world.units[UNIT]) == (["pve1"], "active")


@pytest.mark.parametrize("state", ["active", "inactive"])
def test_address_that_answers_is_refused(world, state):
    world.units[UNIT] = state
    world.cli.living.add(address("pve3"))
    assert "pve3 at 192.0.2.3" in run(world)["msg"]
    assert (world.cli.names, world.units[UNIT], copies(world)) == (["pve1", *DEAD], state, [])


def test_monitors_with_quorum_stay(world):
    world.cli.others = {"pve2"}
    assert (run(world)["changed"], world.cli.done) == (False, [])


@pytest.mark.parametrize("state", ["active", "inactive"])
def test_survivors_that_are_a_majority_stay(world, state):
    world.units[UNIT] = state
    assert not run(world, ["pve3"])["changed"]
    assert (world.cli.names, world.units[UNIT]) == (["pve1", *DEAD], state)


def test_half_is_no_majority_and_survivors_wait_for_each_other(world):
    world.cli.store.write_text("pve1 pve2 pve3 pve4")
    assert "no quorum among pve1, pve4" in run(world)["msg"]
    assert world.now == 120
    world.cli.others = {"pve4"}
    assert not run(world)["failed"]
    assert copies(world) == ["pve1 pve2 pve3 pve4"]


@pytest.mark.parametrize("path", ["usr/bin/ceph-mon", "var/lib/ceph/mon/ceph-pve1/store.db/CURRENT"])
def test_node_without_a_monitor(world, path):
    (world.root / path).unlink()
    result = run(world)
    assert (result["changed"], result["failed"], world.cli.done) == (False, False, [])


@pytest.mark.parametrize("name", ["pve1", "", "--clobber", "../pve2"])
def test_own_and_malformed_names_are_refused(world, name):
    assert ("without: " if name == "pve1" else "without[2]: ") in run(world, [*DEAD, name])["msg"]
    assert world.cli.done == []


@pytest.mark.parametrize(
    "error, answers", [(ConnectionRefusedError(111, ""), True), (OSError(113, ""), False), (TimeoutError(), False)]
)
def test_machine_that_refuses_the_connection_lives(monkeypatch, error, answers):
    def connect(*_arguments, **_options):
        raise error

    monkeypatch.setattr(socket, "create_connection", connect)
    assert quorum.answers("192.0.2.3") is answers


def test_no_monitor_is_stopped_without_a_controller(world, lose_controller):
    lose_controller()
    assert "no longer connected" in run(world)["msg"] and world.cli.done == []
