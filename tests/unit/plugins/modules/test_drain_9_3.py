# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests leave a node with Proxmox VE 9.3 while other nodes still have 9.2."""

from __future__ import annotations

import pytest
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
