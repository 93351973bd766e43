# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A restore is the repair of a guest that HA has given up on."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_restore import GuestRestore
from pvestandin import ha_power, maintenance

from .lost_node import fixture_site  # noqa: F401
from .test_node_recover_return import manage, resource


@pytest.fixture(autouse=True)
def _failed_guest(site):
    site.add_vm(101, "web", "tank", start=False, node="pve1")
    site.back_up(101)
    manage(site, 101)
    site.rounds(2)
    site.call("POST", "/nodes/pve1/qemu/101/status/stop")
    site.rounds(3)
    site.call("PUT", "/cluster/ha/resources/vm:101", state="started")
    maintenance.note_step("vm:101", ha_power.ERROR)
    site.rounds(1)


def restore(site, *, start):
    options = {"guests": [{"vmid": 101, "start": start}], "allow_replace": ["101 web"]}
    return site.run(lambda connect: GuestRestore(connect).run(), **options)


def read_state(site):
    return site.call("GET", "/nodes/pve1/qemu/101/status/current")["ha"]["state"]


def test_restored_guest_leaves_the_error_state_and_starts(site):
    result = restore(site, start=True)
    assert not result.get("failed"), result["msg"]
    assert site.runs(101)
    assert (resource(site, 101)["state"], read_state(site)) == ("started", "started")


def test_guest_that_is_not_started_keeps_its_state(site):
    assert not restore(site, start=False).get("failed")
    assert read_state(site) == "error"
