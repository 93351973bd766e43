# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests leave a node with Proxmox VE 9.3, or are created on it, while other nodes still have 9.2."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_drain import (
    LONG,
    fixture_clock,  # noqa: F401
    target,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import (
    fixture_api,  # noqa: F401
    migrate,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_maintenance import (
    _machine,  # noqa: F401
    run,
)

RELEASE = "9.3"


def make_older(api, *nodes):
    send = api.send

    def answer(method, path, params, timeout):
        if path in [f"/nodes/{node}/version" for node in nodes]:
            return {"version": "9.2.11"}
        return send(method, path, params, timeout)

    api.send = answer


@pytest.mark.parametrize(("older", "newer"), [("pve2", "pve3"), ("pve3", "pve2")])
def test_a_drain_chooses_the_upgraded_node(api, older, newer):
    make_older(api, older)
    result = run(api, **LONG)
    assert (target(result, 110), target(result, 120)) == (newer, newer)


def test_a_drain_without_an_upgraded_node_is_refused(api):
    make_older(api, "pve2", "pve3")
    assert (
        "has Proxmox VE 9.2.11, which would erase the identity of VM 110 web"
        in run(api, guests={"web": "migrate", **LONG["guests"]})["msg"]
    )
    assert api.writes == []


def test_only_guests_with_an_identity_cannot_be_migrated_to_an_older_node(api):
    make_older(api, "pve2")
    api.write("nodes/pve1/qemu-server/110.conf", "name: web\n")
    assert not migrate(api, {"vmid": 110, "node": "pve2"}, check=True)["failed"]
    api.call("PUT", "/nodes/pve1/qemu/110/config", tags="prod")
    assert "Upgrade pve2 first" in migrate(api, {"vmid": 110, "node": "pve2"})["msg"]
    assert api.writes == []


def test_a_clone_for_an_older_node_is_refused_before_any_change(api):
    make_older(api, "pve2")
    config = [{"vmid": 110, "cores": 2}, {"vmid": 140, "clone": 110, "full": True, "node": "pve2"}]
    assert "pve2 has Proxmox VE 9.2.11, which would erase" in api.module(VirtualMachine, config=config)["msg"]
    assert api.writes == []


def test_a_new_guest_outside_the_enforced_range_is_refused_before_any_change(api):
    api.write("datacenter.cfg", "next-id: enforce=1,lower=200,upper=300\n")
    config = [{"vmid": 110, "cores": 2}, {"vmid": 200}, {"vmid": 300}]
    result = api.module(VirtualMachine, config=config)
    assert "config[300].vmid: the datacenter option next-id only allows new VMIDs from 200 to 299" in result["msg"]
    assert api.writes == []
    assert api.module(VirtualMachine, config=config[:2])["created"] == [200]
