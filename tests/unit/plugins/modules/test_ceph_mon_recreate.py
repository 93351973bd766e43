# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A monitor that does not start is created anew, if it is named and the others have quorum."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_mon import CephMon
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.world import World, quorum

from .test_ceph_mon import CREATED, DONE, NOBODY, START, STORE, UNIT, creates

RESET = f"systemctl reset-failed {UNIT}.service"
NAMED = {"recreate": ["pve1"], "timeout": 20}


@pytest.fixture
def world(tmp_path, monkeypatch):
    """With a damaged store."""
    found = World(tmp_path, monkeypatch).initialize("pve1", "pve2", "pve3")
    found.daemon("mon", state="failed")
    found.on_start[UNIT] = lambda: found.units.update({UNIT: "failed"})
    found.cli.answers["ceph-mon -i pve1 --extract-monmap"] = 134
    found.ceph.answers["quorum_status"] = quorum("pve2", "pve3", out="pve1")
    found.ceph.answers["mon remove *"] = lambda _given: found.ceph.answers.update(quorum_status=quorum("pve2", "pve3"))
    creates(found, "pve2", "pve3")
    return found


def is_untouched(world):
    return (world.root / STORE).exists() and not world.api.calls and set(world.ceph.calls) == {"quorum_status"}


def test_damaged_monitor_is_created_anew(world):
    assert (world.run(CephMon, NAMED, check=True)["actions"], world.quiet()) == (["forget", "create"], True)
    result = world.run(CephMon, NAMED)
    assert (result["actions"], result["monitor"], world.api.calls) == (["forget", "create"], DONE, CREATED)
    assert world.cli.done == [START[0], RESET, START[1], f"systemctl disable {UNIT}.service", RESET]
    assert len(list(world.root.glob("var/lib/ceph/set-aside/mon-pve1-*/store.db"))) == 1
    assert not world.run(CephMon, NAMED)["changed"]


@pytest.mark.parametrize("names", [[], ["pve2"]])
def test_error_names_the_playbook(world, names):
    message = world.run(CephMon, {"recreate": names})["msg"]
    assert "'ansible-playbook playbooks/recover.yml -e pve_recover_node=pve1 --check'" in message
    assert is_untouched(world)


def test_monitor_that_starts_is_kept(world):
    world.on_start[UNIT] = lambda: world.ceph.answers.update(quorum_status=quorum("pve1", "pve2", "pve3"))
    assert world.run(CephMon, NAMED)["actions"] == ["start"]
    assert is_untouched(world)


def test_monitor_that_runs_outside_the_quorum_is_kept(world):
    world.on_start.clear()
    assert "to be in quorum" in world.run(CephMon, NAMED)["msg"]
    assert is_untouched(world)


def test_monitor_is_kept_while_the_others_have_no_quorum(world):
    world.ceph.answers["quorum_status"] = NOBODY
    assert world.run(CephMon, NAMED, check=True)["actions"] == ["start"]
    assert "fails as soon as it starts" in world.run(CephMon, NAMED)["msg"]
    assert is_untouched(world)


def test_new_monitor_that_fails_is_not_created_again(world):
    made = world.api.on["POST ceph/mon/pve1"]

    def fails():
        made()
        world.units[UNIT] = "failed"
        world.ceph.answers["quorum_status"] = quorum("pve2", "pve3", out="pve1")

    world.api.on["POST ceph/mon/pve1"] = fails
    assert "fails as soon as it starts" in world.run(CephMon, NAMED)["msg"]
    assert world.api.calls == CREATED
