# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""site.yml repairs networking.service, and no playbook reboots a host without it."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.apt.debian import PYTHON
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import POSITION
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import catalog
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import member

STEPS = catalog.load_all().steps
FOUND = {"packages": [], "unfinished": False, "reboot_required": ["a new kernel"]}
BLOCKED = {**FOUND, "reboot_obstacle": "networking.service is disabled"}
# The steps that reboot, and the one before each that refuses or repairs
GUARDS = {
    "reboot.node": "reboot.enter",
    "upgrade.reboot": "upgrade.enter",
    "server_upgrade.restart": "server_upgrade.restart",
    "server_settings.reboot": "backup_server.packages",
}


def step(name, node=None, **variables):
    own = {"inventory_hostname": "pve1", "ansible_play_hosts": ["pve1"], "__pve_read": {"node": node}}
    return task(Run(own | variables, DataLoader()), name)


def test_each_reboot_has_a_guard():
    assert {name for name, one in STEPS.items() if one.module == "ansible.builtin.reboot"} == GUARDS.keys()
    assert POSITION["backup_server.install"] < POSITION["server_settings.reboot"]
    for name in ("reboot.enter", "upgrade.enter"):
        (call,) = step(name, member(1)).calls
        assert (STEPS[name].module, call.arguments["state"], call.arguments["step"]) == (
            "cluster_gate",
            "entered",
            "reboot",
        )


@pytest.mark.parametrize("name", ["upgrade.drain", "server_upgrade.restart"])
@pytest.mark.parametrize("result", ["__pve_upgrade_found", "__pve_upgrade_done"])
def test_an_upgrade_stops_before_the_drain_or_the_reboot(name, result):
    assert len(step(name, **{result: FOUND}).calls) == 1
    refused = step(name, **{result: BLOCKED})
    assert (refused.calls, refused.problems) == ([], ["pve1 is not rebooted: networking.service is disabled."])
    assert step(name, **{result: BLOCKED}, pve_upgrade_reboot="never").problems == []


def host(record=None, **changes):
    node = {**member(1), "cpu": {"virtual": True, "vendor": None}, "python": dict.fromkeys(PYTHON, "2.0"), **changes}
    node["unfinished"] = {name: name == record for name in ("install", "kernel", "backup_server")}
    return node | {"packages": {"proxmox-backup-server": "4.2.3"}}


@pytest.mark.parametrize("name", ["host.packages", "backup_server.packages"])
def test_an_existing_host_is_repaired(name):
    assert [call for call in step(name, host()).calls if "networking" in call.arguments] == []
    call = step(name, host(networking_repairs=["purge", "enable"])).calls[0]
    assert call.arguments == {"networking": True}
    assert list(map(str, call.changes)) == ["purge the remains of ifupdown", "enable networking at boot"]


@pytest.mark.parametrize(("name", "record"), [("host.install", "install"), ("backup_server.install", "backup_server")])
def test_an_installation_ends_with_the_repair(name, record):
    (call,) = step(name, host(record)).calls
    assert call.arguments["networking"] is True
