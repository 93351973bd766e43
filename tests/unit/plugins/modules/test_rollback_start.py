# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Proxmox starts a guest after its rollback in a second task, which can fail on its own."""

from __future__ import annotations

from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_rollback import GuestRollback
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started

from . import backup_site
from .test_vm_lock import lock_out, timeout_of

site = backup_site.fixture_site
VM = "/nodes/pve1/qemu/130"


def test_failed_start_warns_only_in_its_own_rollback(site, monkeypatch):
    site.call("POST", "/nodes/pve1/qemu", vmid=130, name="app")
    site.call("POST", f"{VM}/snapshot", snapname="before")
    send = site.send

    def with_start_task(method, path, params, timeout):
        if not path.endswith("/rollback"):
            return send(method, path, params, timeout)
        assert params == {"start": "1"}
        upid = send(method, path, {}, timeout)
        send("POST", f"{VM}/status/start", {}, timeout)
        return upid

    def roll_back():
        guests = [{"vmid": 130, "snapshot": "before", "start": True}]
        result = site.run(started(GuestRollback), guests=guests, allow_rollback=["130 app"])
        return result["changed"], result["warnings"], site.running()

    monkeypatch.setattr(site, "send", with_start_task)
    lock_out(site, "qmstart", 130, 1)
    assert roll_back() == (True, [f"VM 130 app was rolled back, but has not started: {timeout_of(130)}"], [])
    assert roll_back() == (True, [], [130])
