# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import qdevice
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.modules import cluster_qdevice

from ..module_utils.cluster.world import Call, World, conf
from ..module_utils.fake_api import run_module

ADDRESS = "192.0.2.20"
TOOL = "corosync-quorumtool -s"
NODES = (
    "Quorate: Yes\nExpected votes: 3\nTotal votes: 3\n"
    "         1          1    A,V,NMW pve1\n         2          1    {} pve2 (local)\n         0          1            Qdevice\n"
)
SETUP = f"pvecm qdevice setup {ADDRESS} --force 1"
NOT_STARTED = (
    "command 'ssh -o BatchMode=yes -l root 10.99.0.11 -- systemctl start corosync-qdevice' failed: exit code 1"
)
START = "systemctl reset-failed corosync-qdevice; systemctl enable --now corosync-qdevice"
START_PVE1 = f"ssh -o BatchMode=yes -o ConnectTimeout=10 -l root -o HostKeyAlias=pve1 -- 10.99.0.11 sh -c '{START}'"


@pytest.fixture
def world(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> World:
    found = World(tmp_path / "root", monkeypatch)
    monkeypatch.setattr(qdevice, "Machine", lambda: found.machine)
    monkeypatch.setattr(qdevice, "require_root", lambda: None)
    monkeypatch.setattr(qdevice, "corosync_status", lambda _machine: ([], {"qdevice": {"state": "A,V,NMW"}}))
    found.join()
    return found


def configure(world: World) -> None:
    """As pvecm leaves it."""
    for path in ("etc/pve/corosync.conf", "etc/corosync/corosync.conf"):
        text = (world.root / path).read_text()
        device = f"quorum {{\n  device {{\n    model: net\n    net {{\n      host: {ADDRESS}\n    }}\n  }}\n}}\n"
        world.write(path, text + device)


def converge(monkeypatch: Any, world: World, *calls: Call, **arguments: Any) -> dict[str, Any]:
    world.expect(*calls)
    return run_module(monkeypatch, lambda _connect: cluster_qdevice.main(), arguments)


def test_set_up_and_removed(world: World, monkeypatch: Any) -> None:
    assert converge(monkeypatch, world, address=ADDRESS, _ansible_check_mode=True)["changed"]
    assert converge(monkeypatch, world, Call(SETUP, effect=lambda: configure(world)), address=ADDRESS)["changed"]
    registered = Call(TOOL, stdout=NODES.format("A,V,NMW"))
    assert not converge(monkeypatch, world, registered, address=ADDRESS)["changed"]
    left = converge(monkeypatch, world, registered, Call("pvecm qdevice remove"), state="absent")
    assert left["msg"].startswith(f"The QDevice {ADDRESS} is still in the cluster")


def test_a_node_that_joined_later(world: World, monkeypatch: Any) -> None:
    configure(world)
    unregistered = Call(TOOL, stdout=NODES.format("NR"))
    assert converge(monkeypatch, world, unregistered, address=ADDRESS, _ansible_check_mode=True)["changed"]


def test_a_qdevice_that_no_node_has_registered(world: World, monkeypatch: Any) -> None:
    configure(world)
    plain = Call(TOOL, stdout="Quorate: Yes\n         1          1 pve1\n         2          1 pve2 (local)\n")
    assert converge(monkeypatch, world, plain, address=ADDRESS, _ansible_check_mode=True)["changed"]


def test_check_mode_only_warns_of_an_offline_node(world: World, monkeypatch: Any) -> None:
    world.write("etc/pve/corosync.conf", conf(3, 1, 2, 3))
    result = converge(monkeypatch, world, address=ADDRESS, _ansible_check_mode=True)
    assert result["changed"] and "pve3 is not" in result["warnings"][0]


def test_offline_node_is_refused(world: World, monkeypatch: Any) -> None:
    world.write("etc/pve/corosync.conf", conf(3, 1, 2, 3))
    assert (
        "All nodes must be online to change the QDevice, but pve3"
        in converge(monkeypatch, world, address=ADDRESS)["msg"]
    )


def test_daemons_that_pvecm_has_not_started_are_started(world: World, monkeypatch: Any) -> None:
    calls = Call(SETUP, rc=255, stdout=NOT_STARTED), Call(START_PVE1, rc=1), Call(START_PVE1), Call(f"sh -c {START}")
    monkeypatch.setattr(qdevice, "Deadline", lambda seconds: Deadline(seconds, sleep=world.sleep))
    assert converge(monkeypatch, world, *calls, address=ADDRESS)["changed"]
    assert world.cli.expected == []


def test_daemon_that_never_starts_is_named(world: World, monkeypatch: Any) -> None:
    calls = Call(SETUP, rc=255, stdout=NOT_STARTED), Call(START_PVE1, rc=1, stdout="See journalctl")
    message = converge(monkeypatch, world, *calls, address=ADDRESS, timeout=0)["msg"]
    assert "corosync-qdevice to start on pve1" in message and "See journalctl" in message


def test_other_failure_of_the_setup_starts_nothing(world: World, monkeypatch: Any) -> None:
    refused = Call(SETUP, rc=255, stdout="command 'ssh-copy-id' failed: exit code 1")
    assert "ssh-copy-id" in converge(monkeypatch, world, refused, address=ADDRESS)["msg"]


def test_no_qdevice_is_set_up_without_a_controller(world, monkeypatch, lose_controller):
    lose_controller()
    assert "no longer connected" in converge(monkeypatch, world, address=ADDRESS)["msg"]
