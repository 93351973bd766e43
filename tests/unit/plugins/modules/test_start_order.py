# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whatever starts several guests keeps the same order and the same delays."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.control import start_order
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError

from .every_module import fixture_rack  # noqa: F401

STARTUPS = {101: "up=99", 102: "order=2,up=5", 103: "order=1,up=7", 104: "order=2,up=11", 105: "order=10"}


def after_shutdown(rack):
    assert rack.power("stopped").get("msg") is None
    return lambda: rack.power("started")


def after_restore(rack):
    for vmid in STARTUPS:
        rack.back_up(vmid)
        rack.switch(vmid, is_on=False)
        rack.task("DELETE", rack.path(vmid))
    return lambda: rack.restore(*({"vmid": vmid, "start": True} for vmid in STARTUPS))


def after_drain(rack):
    """Their local disks keep them from moving, so they are shut down."""
    rack.drain(guests={"*": "interrupt"})
    return lambda: rack.drain(state="absent")


def after_recovery(rack):
    (rack.pve / "nodes/pve3/qemu-server/903.conf").unlink()
    for vmid in STARTUPS:
        rack.back_up(vmid)
    rack.kill("pve3")
    return rack.recover


@pytest.mark.parametrize("prepare", [after_shutdown, after_restore, after_drain, after_recovery])
def test_guests_start_in_the_same_groups(rack, monkeypatch, prepare):
    for vmid, startup in STARTUPS.items():
        rack.add_vm(vmid, f"vm{vmid}", "tank", startup=startup)
    start = prepare(rack)
    monkeypatch.setattr(start_order, "time", SimpleNamespace(sleep=lambda delay: rack.writes.append(("", "", delay))))
    assert start().get("msg") is None
    events = [
        path.split("/")[4] if path else delay
        for _method, path, delay in rack.writes
        if path.endswith("/start") or not path
    ]
    assert events in (["103", 7, "102", "104", 11, "105", "101"], ["103", 7, "104", "102", 11, "105", "101"])
    assert all(map(rack.runs, STARTUPS))


def test_failure_of_a_job_beside_the_starts_is_raised():
    def restore():
        raise ProxmoxError("the storage is full")

    with pytest.raises(ProxmoxError, match="the storage is full"):
        start_order.start_in_order(None, [], [start_order.workers.Job("restore", restore)])
