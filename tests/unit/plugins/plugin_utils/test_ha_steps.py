# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Only the inventory changes the watchdog of a node."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import SEEN, Run

NODE = {"watchdogs": [{"driver": "ipmi_watchdog", "active": True}], "proxmox": {"installed": True}}


@pytest.mark.parametrize(
    ("given", "modules"),
    [({}, []), ({"pve_host_watchdog": "iTCO_wdt"}, ["iTCO_wdt"])],
)
def test_existing_hardware_watchdog(given, modules):
    variables = {"inventory_hostname": "pve1", "ansible_play_hosts": ["pve1"], SEEN: {"node": NODE}}
    run = Run({**variables, "pve_ha_guests": [{"sid": "vm:100"}], **given}, DataLoader())
    assert [call.arguments["config"]["watchdog"] for call in task(run, "fencing.watchdog").calls] == modules
    check = task(run, "fencing.check")
    assert (check.problems, len(check.notes)) == ([], len(modules))
