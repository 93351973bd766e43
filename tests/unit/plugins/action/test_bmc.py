# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The action of bmc with the real module, and a BMC on this machine."""

from types import SimpleNamespace

import pytest
import redfish
from ansible_collections.baremetal.proxmox.plugins.action import bmc as action
from ansible_collections.baremetal.proxmox.plugins.modules import bmc as module
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import progress
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

pytestmark = pytest.mark.slow


@pytest.fixture
def wait(tmp_path, monkeypatch):
    """Waits until a running machine is off, and starts it. Returns the result, the reminders and the writes."""
    monkeypatch.setattr(progress, "REMINDER_SECONDS", 1)
    machine = redfish.Machine("X7")
    machine.running = True

    def execute(self, module_args=None, task_vars=None):
        return run_module(monkeypatch, lambda _connect: module.main(), dict(module_args or self._task.args))

    def run(*, turns_off, **options):
        def display(line):
            said.append(line)
            machine.running = not turns_off

        said, plugin = [], object.__new__(action.ActionModule)
        arguments = {**server.login, "wait_for": "off", "power": "on", **options}
        plugin._task = SimpleNamespace(args=arguments, check_mode=False, async_val=0)
        plugin._display = SimpleNamespace(display=display)
        return plugin._execute_module(task_vars={"inventory_hostname": "pve2"}), said, server.writes

    monkeypatch.setattr(action.RunsOwnModule, "_execute_module", execute)
    with redfish.serve(tmp_path / "bmc", [machine]) as server:
        yield run


def test_the_wait_says_what_it_has_last_seen(wait):
    result, (line,), writes = wait(turns_off=True, timeout=60)
    assert line.startswith("pve2: waiting up to ") and line.endswith(
        "the machine to be off. Last seen by its BMC: it is on"
    )
    assert (result["failed"], result["changed"], len(writes)) == (False, True, 1)


def test_the_time_limit_is_for_the_whole_wait(wait):
    result, _said, writes = wait(turns_off=False, timeout=2)
    assert result["msg"].startswith("waited 2 s for") and "last seen: it is on" in result["msg"] and not writes


def test_another_error_ends_the_wait(wait):
    result, said, _writes = wait(turns_off=False, timeout=60, password="mistyped-secret")
    assert result["failed"] and "last_seen" not in result and not said
