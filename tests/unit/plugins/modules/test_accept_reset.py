# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The reset of a node: what accept_info reads for it, what accept_fault does, and what accept_watch sees."""

from __future__ import annotations

import os
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import background, probes, reset
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.modules import accept_info, accept_watch
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.modules.accept_fault import AcceptFault
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import record
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call, FakeCli, conf

from . import backup_site

# The workers of pytest-xdist have a thread
pytestmark = pytest.mark.filterwarnings("ignore:.*multi-threaded.*:DeprecationWarning")
site = backup_site.fixture_site
REBOOT = (
    "systemd-run --quiet --collect --timer-property=AccuracySec=100ms --unit baremetal-proxmox-accept-reset"
    " --on-active 3 reboot --force --no-sync --no-wtmp"
)


@pytest.fixture
def short_pauses():
    """The probes run in threads, for which no time can be skipped."""


@pytest.fixture(autouse=True)
def cluster(site, monkeypatch):
    site.write("corosync.conf", conf(2, 1, 2, name="rack"))
    site.machine.cli = FakeCli()
    for module in (accept_info, accept_watch):
        monkeypatch.setattr(module, "Machine", lambda: site.machine)
    monkeypatch.setattr(Client, "local", lambda **_options: Client(site, local=True))
    monkeypatch.setattr(accept_watch.Ceph, "from_module", lambda _module: None)


def test_what_is_read_of_the_cluster(site, monkeypatch):
    asked, send = [], site.send
    monkeypatch.setattr(site, "send", lambda *call: asked.append(" ".join(call[:2])) or send(*call))
    seen = site.run(lambda _connect: accept_info.AcceptInfo().run(), gather="cluster")["cluster"]
    guests, drained = ["GET /cluster/resources"], ["GET /cluster/resources", "GET /cluster/ha/status/manager_status"]
    assert asked == [*guests, "GET /nodes", *drained, "GET /storage"]
    assert (seen["name"], seen["votes"]) == ("rack", {"pve1": 1, "pve2": 1})
    assert seen["links"] == {"pve1": {"0": "10.98.0.11"}, "pve2": {"0": "10.98.0.12"}}
    assert [one["storage"] for one in seen["storages"] if "backup" in one["content"]] == ["backup"]


def fault(site, monkeypatch, *calls, entered=("this", "reboot"), **arguments):
    """C(entered): the run that has passed the gate, and its step."""
    monkeypatch.setattr(Run, "current", lambda: Run("this", "root@admin"))
    if entered:
        with record.Record(site.machine).edit() as state:
            state.steps["pve1"] = record.Disruption(entered[1], entered[0], time.time() + 600)
    site.machine.cli.expected = list(calls)
    given = {"fault": "reset", "confirm": "rack", "with_guests": True} | arguments
    result = site.run(lambda connect: AcceptFault(connect, lambda _module: None).run(), **given)
    assert (site.machine.cli.expected, site.writes) == ([], [])
    return result


def test_the_reset_comes_from_a_timer(site, monkeypatch):
    assert fault(site, monkeypatch, check=True, entered=None)["changed"]
    assert fault(site, monkeypatch, Call(REBOOT))["changed"]


@pytest.mark.parametrize(
    ("wrong", "why"),
    [
        ({"confirm": "pve1"}, "the name of the cluster, rack"),
        ({"confirm": ""}, "the name of the cluster, rack"),
        ({"entered": None}, "has not passed the gate"),
        ({"entered": ("another", "reboot")}, "has not passed the gate"),
        ({"entered": ("this", "network")}, "has not passed the gate"),
        ({"with_guests": False}, "VM 110 web"),
        ({"hold": 46}, "hold"),
    ],
)
def test_no_reset_without_consent(site, monkeypatch, wrong, why):
    assert why in fault(site, monkeypatch, **wrong)["msg"]


def watch(site, step, **arguments):
    return site.run(lambda _connect: accept_watch.AcceptWatch().run(), **{"step": step, "node": "pve2"} | arguments)


@pytest.fixture(name="down")
def fixture_down(tmp_path, monkeypatch):
    """While this file exists, pve2 does not answer. Each attempt meanwhile adds a character to it."""
    down = tmp_path / "down"

    def answers():
        try:
            with down.open("r+") as file:
                file.seek(0, os.SEEK_END)
                file.write(".")
        except FileNotFoundError:
            return True
        return False

    monkeypatch.setattr(probes, "web", lambda address: {"192.0.2.2": answers}[address])
    monkeypatch.setattr(reset, "_SILENCE_SECONDS", 1)
    return down


@pytest.mark.slow
def test_the_watch_measures_how_long_the_node_was_away(site, down):
    assert watch(site, "begin")["watching"]
    down.touch()
    Deadline(60).until("25 attempts", lambda: (down.stat().st_size >= 25, None))
    down.unlink()
    seen = watch(site, "collect")
    assert seen["outages"].keys() == {"node", "cluster"} and seen["unmeasured"] == []
    assert seen["outages"]["node"] >= 2.5 and seen["outages"]["node"] > seen["outages"]["cluster"]
    assert not site.machine.path(background.DIRECTORY).exists()


@pytest.mark.slow
def test_a_node_that_stays_away_has_no_time(site, down):
    watch(site, "begin", timeout=1)
    down.touch()
    assert watch(site, "collect")["outages"]["node"] is None


@pytest.mark.parametrize(
    ("arguments", "why"),
    [
        ({"node": "pve1"}, "VM 110 web"),
        ({"node": "pve1", "with_guests": True}, "not another node"),
        ({"node": "pve9"}, "not another node"),
    ],
)
def test_what_is_not_watched(site, arguments, why):
    assert why in watch(site, "begin", **arguments)["msg"]


@pytest.mark.parametrize("step", ["begin", "collect"])
def test_no_watch_in_check_mode(site, step):
    assert not watch(site, step, check=True)["failed"] and not site.machine.path(background.DIRECTORY).exists()


def test_no_reset_without_a_controller(site, monkeypatch, lose_controller):
    lose_controller()
    assert "no longer connected" in fault(site, monkeypatch)["msg"]
