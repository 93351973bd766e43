# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Somebody moves or removes a guest after it has been listed. Its old node gives the same answer for both."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_drain import (
    _machine,  # noqa: F401
    fixture_api,  # noqa: F401
    fixture_clock,  # noqa: F401
    node_of,
)
from pvestandin import guests, maintenance


def before(api, actions):
    """Each action happens once, just before its path is asked for."""
    send = api.send

    def interfering(method, path, *rest):
        actions.pop(path, lambda: None)()
        return send(method, path, *rest)

    api.send = interfering


def gathered(api, resource):
    result = api.module(resource, state="gathered")
    assert not result.get("failed"), result
    return {int(one["vmid"]): one for one in result["gathered"]}


@pytest.mark.parametrize("path", ["/nodes/pve1/qemu", "/nodes/pve1/qemu/110/pending"])
def test_a_migrated_vm_is_not_created_or_started(api, path):
    before(api, {path: lambda: maintenance.move("qemu", "pve1", "110", "pve2")})
    result = api.module(VirtualMachine, config=[{"vmid": 110, "name": "web", "running": True}])
    assert (node_of(110), result["failed"], result.get("changed"), api.writes) == ("pve2", False, False, []), result


def test_a_migrated_container_is_gathered(api):
    everything = gathered(api, Container)
    before(api, {"/nodes/pve1/lxc/120/pending": lambda: maintenance.move("lxc", "pve1", "120", "pve2")})
    assert gathered(api, Container).keys() == everything.keys()
    assert node_of(120) == "pve2"


def test_a_vm_that_moves_twice_is_found(api):
    moves = {
        "/nodes/pve1/qemu/110/pending": lambda: maintenance.move("qemu", "pve1", "110", "pve2"),
        "/nodes/pve2/qemu/110/pending": lambda: maintenance.move("qemu", "pve2", "110", "pve3"),
    }
    before(api, moves)
    assert 110 in gathered(api, VirtualMachine)
    assert node_of(110) == "pve3"


def test_a_removed_vm_is_left_out(api):
    everything = gathered(api, VirtualMachine)

    def remove():
        guests.switch("110", False)
        api.call("DELETE", "/nodes/pve1/qemu/110")

    before(api, {"/nodes/pve1/qemu/110/pending": remove})
    assert everything.keys() - gathered(api, VirtualMachine).keys() == {110}
